import type { NodeId } from '../../../../src/core/raft/types.ts';
import type { TrueNode } from './lesson-client.ts';
import type { Look } from './drawn-state.ts';
import { hasMajority, listHaving, listInReach, listMembers, type MachineName, type RoomState } from './room-state.ts';

export interface Truth {
  readonly state: RoomState;
  /** The nodes that answer now. */
  readonly nodes: readonly TrueNode[];
  readonly nodeOf: (machine: MachineName) => NodeId;
}

/** The headlines with which the page says that it does not know. */
const UNKNOWN = /^(No news from|Majority unknown|Reconnecting)/;

const spell = (ids: readonly NodeId[]): string => [...ids].sort().join(', ');
const unless = (holds: boolean, difference: string): readonly string[] => (holds ? [] : [difference]);
const findLeader = ({ nodes }: Truth): TrueNode | undefined => nodes.find(({ role }) => role === 'leader');

/** Says how the nodes differ from what the steps must make of them. */
export function compareNodes(truth: Truth): readonly string[] {
  const { state, nodes, nodeOf } = truth;
  const silent = listHaving(state, 'up').filter((one) => !nodes.some(({ machine }) => machine === one));
  if (silent.length > 0) return silent.map((one) => `The node of ${one} does not answer at the machine's address.`);
  const leader = findLeader(truth);
  if (!hasMajority(state)) return unless(leader === undefined, 'A node leads without a majority.');
  const members = spell(listMembers(state).map(nodeOf));
  return nodes.flatMap(({ id, term, voters, members: all }) => [
    ...unless(term === leader?.term, `${id} has no leader.`),
    ...unless(spell(voters) === members && spell(all) === members, `The members of ${id} are not ${members}.`),
  ]);
}

/**
 * Says how the page differs from nodes that have settled. The page may say "unknown" only of what is out of its reach. `earlier` has the
 * nodes at a moment after the step. The page must have got that far, so a frozen picture fails even if the leader is still the same.
 */
export function comparePage(look: Look, truth: Truth, earlier: readonly TrueNode[]): readonly string[] {
  const reached = listInReach(truth.state);
  const isLive = /^live/i.test(look.clock);
  if (reached.length === 0) {
    return [
      ...unless(!isLive, 'The page says "Live", but reaches no machine.'),
      ...unless(UNKNOWN.test(look.headline) && !saysNoMajority(look), 'The page judges a cluster that it cannot see.'),
    ];
  }
  const hasNews = truth.nodes.some(({ machine }) => reached.includes(machine));
  return [
    ...unless(isLive || !hasNews, 'The page does not say "Live".'),
    ...compareVerdict(look, truth),
    ...(hasNews ? compareMembers(look, truth) : []),
    ...listMembers(truth.state).flatMap((machine) => compareMark(look, truth, machine, earlier)),
  ];
}

function saysNoMajority({ headline, cards }: Look): boolean {
  return [headline, ...cards].some((text) => /^No (majority|quorum)(\.|$)/.test(text));
}

function compareVerdict(look: Look, truth: Truth): readonly string[] {
  const reached = listInReach(truth.state);
  const leader = findLeader(truth);
  const isUnknown = UNKNOWN.test(look.headline);
  if (leader === undefined) {
    const canKnow = reached.length === listMembers(truth.state).length;
    return [
      ...unless(!look.headline.endsWith(' is the leader'), 'The headline names a leader, but no node leads.'),
      ...unless(isUnknown ? !canKnow : saysNoMajority(look), 'The page does not say that the majority is gone.'),
    ];
  }
  const isNamed = look.headline === `${leader.machine} is the leader`;
  return [
    ...unless(!saysNoMajority(look), 'The page says "No majority", but the cluster commits.'),
    ...unless(
      isNamed || (isUnknown && !reached.includes(leader.machine)),
      `The headline does not name ${leader.machine} as the leader.`,
    ),
  ];
}

function compareMembers({ nodes: drawn }: Look, { state, nodes, nodeOf }: Truth): readonly string[] {
  const members = spell(listMembers(state).map(nodeOf));
  // Without a leader, nobody tells a node of the changes that it has missed.
  const allowed = [members, ...nodes.map(({ voters }) => spell(voters))];
  const isRight =
    allowed.includes(spell(drawn.map(({ id }) => id))) && drawn.every(({ membership }) => membership === 'voter');
  return unless(isRight, `The stage does not show exactly the voters ${members}.`);
}

function compareMark(
  look: Look,
  { state, nodes, nodeOf }: Truth,
  machine: MachineName,
  earlier: readonly TrueNode[],
): readonly string[] {
  const id = nodeOf(machine);
  const drawn = look.nodes.find((one) => one.id === id);
  const node = nodes.find((one) => one.id === id);
  if (!listInReach(state).includes(machine)) {
    const isRight = drawn === undefined || drawn.isUnreachable || (drawn.status === 'down' && node === undefined);
    return unless(isRight, `${id} is not drawn as unreachable.`);
  }
  if (drawn === undefined || drawn.isUnreachable) return [`The page does not see ${id}, but can reach its machine.`];
  if (node === undefined) return unless(drawn.status === 'down', `${id} is not drawn as down.`);
  const { commitIndex } = earlier.find((one) => one.id === id) ?? node;
  return [
    ...unless(
      drawn.status === node.role && drawn.term === node.term,
      `${id} is not drawn as ${node.role} in term ${node.term}.`,
    ),
    ...unless(
      drawn.commitIndex >= commitIndex,
      `The picture of ${id} has not reached its commit index ${commitIndex}.`,
    ),
  ];
}
