import type { NodeId } from '../../raft/types.ts';
import type { EventBody, OpenReason } from './event.ts';

/** The links from a real node that a page has found open. Their event has the action `heal`, but no person is known to have healed them. */
export interface OpenLinks {
  readonly node: NodeId;
  readonly peers: readonly NodeId[];
  readonly reason: OpenReason;
}

export function findOpenLinks(event: EventBody): OpenLinks | undefined {
  if (event.type !== 'action' || event.openReason === undefined || event.action.type !== 'heal') return undefined;
  const { links = [] } = event.action;
  return links[0] && { node: links[0].from, peers: links.map(({ to }) => to), reason: event.openReason };
}
