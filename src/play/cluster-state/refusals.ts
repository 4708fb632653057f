import type { NodeId } from '../../core/raft/types.ts';
import { causeOf } from '../../core/timeline/causes/causes.ts';
import type { EventBody } from '../../core/timeline/events/event.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import { findIdlePart } from '../../core/timeline/causes/busy-events.ts';
import type { NodeView } from '../../core/timeline/view/view.ts';
import type { ViewContext } from './view-context.ts';

export type VoteCast = Extract<EventBody, { readonly type: 'vote-cast' | 'pre-vote-cast' }>;

/**
 * Returns the voter's own event for the refusal that the candidate has counted. The voter's state may have changed since, so the view
 * cannot tell its reason. Undefined if the timeline does not prove which event it was.
 */
export function findRefusedVote(
  { timeline, view }: Pick<ViewContext, 'timeline' | 'view'>,
  candidate: NodeView,
  voter: NodeId,
): VoteCast | undefined {
  let index = findCount(timeline, view.eventCount, candidate.id, voter);
  for (const type of ['message-received', 'message-sent'] as const) {
    index = index === undefined ? undefined : causeOf(timeline, index);
    if (timeline.at(index ?? -1)?.event.type !== type) return undefined;
  }
  const { actor, event } = timeline.at(causeOf(timeline, index ?? -1) ?? -1) ?? {};
  const isCast = event?.type === 'vote-cast' || event?.type === 'pre-vote-cast';
  return isCast && actor === voter && !event.granted ? event : undefined;
}

/** A campaign begins without votes. A state report brings votes whose events are missing. */
const beforeCounts: ReadonlySet<EventBody['type']> = new Set([
  'became-candidate',
  'became-pre-candidate',
  'state-report',
]);

function findCount(timeline: Timeline, eventCount: number, candidate: NodeId, voter: NodeId): number | undefined {
  for (let index = eventCount - 1; index >= timeline.first; index -= 1) {
    const idle = findIdlePart(timeline, index, candidate);
    if (idle !== undefined) {
      index = idle.first;
      continue;
    }
    const timed = timeline.at(index);
    if (timed?.actor !== candidate) continue;
    if (timed.event.type === 'vote-counted' && timed.event.from === voter) return index;
    if (beforeCounts.has(timed.event.type)) return undefined;
  }
  return undefined;
}
