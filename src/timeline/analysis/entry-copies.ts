import { majorityOf } from '../../base/majority.ts';
import type { NodeId } from '../../raft/types.ts';
import { hasOtherDisk, presentConfiguration } from '../view/membership.ts';
import { type NodeView, termAt, type View } from '../view/view.ts';

/** How far an entry is from a majority. */
export interface Copies {
  /** The voters that have the entry on disk, running or not. */
  readonly held: number;
  /** The size of a majority. */
  readonly needed: number;
  readonly voters: number;
}

/**
 * Counts the copies of an entry among the voters that the leader of its term knows, or without that leader among the present ones.
 * A joint configuration needs two majorities (§6), so the result is about the set that lacks more copies.
 */
export function countCopies(view: View, index: number, term: number): Copies {
  const leader = Object.values(view.nodes).find((node) => node.role === 'leader' && node.term === term);
  const configuration = leader?.configuration ?? presentConfiguration(view);
  const holds = (id: NodeId): boolean => {
    const node = view.nodes[id];
    return node !== undefined && !hasOtherDisk(view, configuration, id) && hasOnDisk(view, node, index, term);
  };
  const countAmong = (voters: readonly NodeId[]): Copies => ({
    held: voters.filter(holds).length,
    needed: majorityOf(voters.length),
    voters: voters.length,
  });
  const incoming = countAmong(configuration.voters);
  if (configuration.outgoing.length === 0) return incoming;
  const outgoing = countAmong(configuration.outgoing);
  return outgoing.needed - outgoing.held > incoming.needed - incoming.held ? outgoing : incoming;
}

function hasOnDisk({ committed }: View, node: NodeView, index: number, term: number): boolean {
  if (index >= node.base.index) return index <= node.durableIndex && termAt(node, index) === term;
  // A snapshot contains only committed entries.
  return !committed.some((span) => span.from <= index && index <= span.to && span.term !== term);
}
