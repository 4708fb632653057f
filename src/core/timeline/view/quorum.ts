import type { Tallies } from '../../base/tally.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import { type Rules, rulesOf, type SabotageName } from '../../raft/rules.ts';
import { isUnreported } from './membership.ts';
import type { View } from './view.ts';

type Counting = { readonly view: View };

const knownRules = new WeakMap<readonly SabotageName[], Rules>();

/** Returns the rules by which the nodes decide, the broken ones included. */
export function rulesIn({ sabotages }: Pick<View, 'sabotages'>): Rules {
  if (sabotages === undefined) return rulesOf();
  const rules = knownRules.get(sabotages) ?? rulesOf(sabotages);
  knownRules.set(sabotages, rules);
  return rules;
}

/** Counts the voters for which `agrees` holds, by the rules of the run. A node with another disk than its member's does not count. */
export function tally({ view }: Counting, configuration: Configuration, agrees: (id: NodeId) => boolean): Tallies {
  const rules = rulesIn(view);
  const hasOwnDisk = (id: NodeId): boolean =>
    rules.isDiskOfMember(configuration.disks?.[id], view.nodes[id]?.diskId) || isUnreported(view, configuration, id);
  return tallyVoters(rules, configuration, (id) => agrees(id) && hasOwnDisk(id));
}

/** The fold, the account and the stage all count here. A joint configuration gives two tallies (§6), and one without voters none. */
export function tallyVoters(
  rules: Rules,
  { voters, outgoing, learners }: Configuration,
  counts: (id: NodeId) => boolean,
): Tallies {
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
  context: Counting,
  configuration: Configuration,
  nodes: readonly { readonly id: NodeId }[],
): boolean {
  const ids = new Set(nodes.map(({ id }) => id));
  return isQuorum(tally(context, configuration, (id) => ids.has(id)));
}
