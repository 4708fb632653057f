import type { NodeId } from '../../raft/types.ts';
import type { EventBody, TimelineEvent } from '../events/event.ts';

// A page that continues a stored timeline knows that it was away, and says so with `isPageAway` on its loss of each node. The absence
// ends with the first news that the page records. Each node is then awaited until it reports, or until an action tells more: it was
// killed or paused, or the page has tried it in vain. A sleep and a hole in a recording have no such mark, because their reason is unknown.

export interface Absence {
  /** False while the page is away. */
  readonly isOver: boolean;
  /** The nodes that are out of sight only because the page was away. */
  readonly awaited: readonly NodeId[];
}

/** Returns the same object if the event changes nothing. */
export function followAbsence(absence: Absence | undefined, { actor, event }: TimelineEvent): Absence | undefined {
  if (event.type === 'action' && event.isPageAway === true) {
    const lost = 'node' in event.action ? [event.action.node] : [];
    return { isOver: false, awaited: [...(absence?.awaited ?? []), ...lost] };
  }
  if (absence === undefined) return undefined;
  let known: NodeId | undefined;
  if (event.type === 'action') {
    if ('node' in event.action && event.action.type !== 'revive') known = event.action.node;
  } else if (event.type === 'state-report' || event.type === 'started' || event.type === 'node-left') known = actor;
  else return absence;
  const awaited = absence.awaited.filter((node) => node !== known);
  return awaited.length === 0 ? undefined : { isOver: true, awaited };
}

export function isAway(absence: Absence | undefined): boolean {
  return absence?.isOver === false;
}

export function isAwaited(absence: Absence | undefined, node: NodeId): boolean {
  return absence?.awaited.includes(node) === true;
}

/** An absence is told once, at its `start`. Its `later` parts are the loss of the other nodes, and the return of each. */
export type AbsencePart = 'start' | 'later';

export function findAbsencePart(event: EventBody, before: Absence | undefined): AbsencePart | undefined {
  if (event.type !== 'action') return undefined;
  if (event.isPageAway === true) return isAway(before) ? 'later' : 'start';
  return event.action.type === 'revive' && isAwaited(before, event.action.node) ? 'later' : undefined;
}
