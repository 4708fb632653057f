import type { Tallies } from '../../base/tally.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import { isUnreported } from '../view/membership.ts';
import { rulesIn, type Situation } from './situation.ts';

type Counting = Pick<Situation, 'config' | 'view'>;

/**
 * Counts the voters for which `agrees` holds, by the rules of the run. A joint configuration gives two tallies (§6). A node with
 * another disk than its member's does not count.
 */
export function tally(situation: Counting, configuration: Configuration, agrees: (id: NodeId) => boolean): Tallies {
  const { view } = situation;
  const rules = rulesIn(situation);
  const { voters, outgoing, learners, disks } = configuration;
  const counts = (id: NodeId): boolean =>
    agrees(id) && (rules.isDiskOfMember(disks?.[id], view.nodes[id]?.diskId) || isUnreported(view, configuration, id));
  const extra = rules.countsInQuorum(false) ? learners.filter((id) => !voters.includes(id) && counts(id)).length : 0;
  const needsOld = rules.jointQuorumIndex(1, 0) === 0;
  return [needsOld ? outgoing : [], voters]
    .filter((members) => members.length > 0)
    .map((members) => ({
      count: members.filter(counts).length + (members === voters ? extra : 0),
      voters: members.length,
      needed: rules.majoritySize(members.length),
    }));
}

/** How many more voters must count. Infinity if no voters are known. */
export function countMissing(tallies: Tallies): number {
  return tallies.length === 0 ? Infinity : Math.max(0, ...tallies.map(({ count, needed = 0 }) => needed - count));
}

export function isQuorum(tallies: Tallies): boolean {
  return countMissing(tallies) === 0;
}

/** Returns true if these nodes are a quorum of the configuration. */
export function formQuorum(
  situation: Counting,
  configuration: Configuration,
  nodes: readonly { readonly id: NodeId }[],
): boolean {
  const ids = new Set(nodes.map(({ id }) => id));
  return isQuorum(tally(situation, configuration, (id) => ids.has(id)));
}
