import type { JumpKind, Playground } from './store.ts';

/** Returns the index of the next or previous event of that kind in the run, seen from the moment shown. */
export function findJump(playground: Playground, kind: JumpKind, direction: 1 | -1): number | undefined {
  const { liveTimeline, cursor = liveTimeline.length } = playground;
  if (kind === 'commit') return findCommit(playground, cursor, direction);
  const { leaders, actions, violations } = liveTimeline.outline;
  const indexes = { election: leaders, fault: actions, violation: violations }[kind].map(({ index }) => index);
  return direction === 1 ? indexes.find((index) => index > cursor) : indexes.filter((index) => index < cursor).at(-1);
}

/** Commits are too many for the outline. They are searched among the events that the page holds. */
function findCommit({ timeline }: Playground, cursor: number, direction: 1 | -1): number | undefined {
  for (let index = cursor + direction; index >= timeline.first && index < timeline.length; index += direction) {
    const event = timeline.at(index)?.event;
    // Followers learn of the commit later.
    if (event?.type === 'commit-advanced' && event.rule === 'commit-majority') return index;
  }
  return undefined;
}
