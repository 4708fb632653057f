import { assertUnreachable, type Configuration, isJoint, type NodeId } from '../../raft/types.ts';
import type { MembershipChange, MissingMajority, RefusedChange } from '../../raft/membership-change.ts';
import { missingVotes } from '../view/membership.ts';
import { capitalize, listed } from '../../base/text.ts';

/** Describes a change of the membership as a command, in lower case and without a full stop: `promote n6`. */
export function describeChange(change: MembershipChange): string {
  switch (change.type) {
    case 'add-learner':
      return `add ${change.node} as a learner`;
    case 'add-voter':
      return `add ${change.node} as a voter`;
    case 'promote':
    case 'demote':
    case 'remove':
      return `${change.type} ${change.node}`;
    case 'replace':
      return `re-admit ${change.node} with its new disk`;
    case 'set-voters':
      return `make ${listed(change.voters)} the voters${change.autoLeave ? '' : ' in a joint configuration'}`;
    case 'leave-joint':
      return 'leave the joint configuration';
    default:
      return assertUnreachable(change);
  }
}

/** The effect of each type of change on the cluster, in one sentence. */
export const changeEffects: Readonly<Record<MembershipChange['type'], string>> = {
  'add-learner': 'It receives the log and has no vote until it is promoted (thesis §4.2.1).',
  'add-voter': 'It receives the log first and gets its vote once it has caught up (thesis §4.2.1).',
  promote: 'It has caught up and gets a vote.',
  demote: 'It keeps receiving the log and loses its vote.',
  remove: 'It receives no more messages, and can learn of its removal when it asks for votes (our own rule).',
  replace: 'It has lost what it knew, so it receives the log again and gets its vote back once it has caught up.',
  'set-voters':
    'If more than one voter changes, majorities of both configurations must agree until the new one is in force (§6).',
  'leave-joint': 'Only the new voters decide from now on (§6).',
};

/** Gives the reason why `leader` does not start the change, as the clause of an event. Stories match its words. */
export function describeMembershipRefusal(refusal: RefusedChange, leader: NodeId): string {
  const alternative =
    refusal.missing !== undefined && MAJORITY_REASONS.has(refusal.reason) ? ', or heal the links' : '';
  return explainRefusal(refusal, leader, String, 'start') + alternative;
}

const MAJORITY_REASONS: ReadonlySet<RefusedChange['reason']> = new Set([
  'change-pending',
  'in-joint',
  'no-majority-answers',
]);

/** `remedy` is the verb that says what to do about silent voters. */
function explainRefusal(
  { reason, change, missing }: RefusedChange,
  leader: NodeId,
  nameOf: (node: NodeId) => string,
  remedy: string,
): string {
  const subject = 'node' in change ? change.node : 'it';
  const shortage = missing && describeMissingMajority(missing, nameOf, remedy);
  const because = shortage === undefined ? '' : `: ${shortage}`;
  const isSet = change.type === 'set-voters';
  const role = isSet ? 'they are the voters already' : `${subject} has that role already`;
  const reasons: Readonly<Record<RefusedChange['reason'], string>> = {
    'not-leader': `${leader} is not the leader`,
    transferring: `${leader} is transferring leadership`,
    'change-pending': `the previous change is not committed yet${because}`,
    'nothing-committed': `${leader} has not committed an entry of its term yet`,
    'in-joint':
      because === ''
        ? 'a joint configuration is in force and must be left first'
        : `a joint configuration is in force and cannot be committed${because}`,
    'not-in-joint': 'no joint configuration is in force',
    'no-such-member': `${subject} is not a member`,
    'nothing-changes': change.type === 'replace' ? `the leader knows of no new disk of ${subject}` : role,
    'no-majority-answers': missing
      ? `${describeLostMajority(missing, nameOf, remedy)} (force stops all writes)`
      : 'the voters that answer would not be a majority after it',
    'no-voters-left': 'no voter would be left',
    'learner-behind': `${isSet ? 'a learner among them' : subject} lacks committed entries or does not answer`,
    'voter-behind': 'a majority would need a voter that is still receiving a snapshot; wait until it has caught up',
    'not-connected': `${isSet ? 'a new voter' : subject} is not connected; start it with whitewater serve --join first`,
    'other-cluster': `${subject} belongs to another cluster; start it with an empty data folder first`,
    'not-admitted': `the host has not admitted ${isSet ? 'a new voter' : subject}, or has stopped further joins`,
    'not-understood': 'a name is empty or appears twice, or there are too many',
  };
  return reasons[reason];
}

/** The answer to a command. A silent voter may be down or cut off, so the advice fits both. `nameOf` can add the address of a node. */
export function refusalSentence(
  refusal: RefusedChange,
  leader: NodeId,
  nameOf: (node: NodeId) => string = String,
): string {
  return `${capitalize(explainRefusal(refusal, leader, nameOf, 'restore contact with'))}.`;
}

/** Says who is silent and what to do: `a majority of n1, n2 and n3 must answer, but n2 and n3 do not; start one of them`. */
function describeMissingMajority(
  { voters, silent }: MissingMajority,
  nameOf: (node: NodeId) => string,
  remedy: string,
): string {
  const isOne = silent.length === 1;
  const problem =
    voters.length === 1
      ? `${listed(silent.map(nameOf))} must answer, but does not`
      : `a majority of ${listed(voters)} must answer, but ${listed(silent.map(nameOf))} ${isOne ? 'does' : 'do'} not`;
  return `${problem}; ${remedy} ${someOf(silent.length, missingVotes(voters, silent.length))}`;
}

/** Short enough for the two lines below the client's command line, which cut off the rest. */
function describeLostMajority(
  { voters, silent }: MissingMajority,
  nameOf: (node: NodeId) => string,
  remedy: string,
): string {
  const problem = `${listed(silent.map(nameOf))} ${silent.length === 1 ? 'does' : 'do'} not answer`;
  const some = someOf(silent.length, missingVotes(voters, silent.length));
  return `${problem}, so no majority would be left; ${remedy} ${some} first`;
}

/** The refusal for a menu, in which force is an item of its own, or is not offered. */
export function lostMajoritySentence(missing: MissingMajority): string {
  return `${describeLostMajority(missing, String, 'restore contact with')}.`;
}

/** Warns of what happens if the leader makes the change although it refuses it, in one sentence. */
export function describeForceRisk({ voters, silent }: MissingMajority): string {
  const needed = missingVotes(voters, silent.length);
  const who = needed >= silent.length ? listed(silent) : `${needed === 1 ? 'one' : needed} of ${listed(silent)}`;
  return `Nothing commits until ${who} ${needed === 1 ? 'answers' : 'answer'}, not even the reverse change.`;
}

/** `it`, `them`, `one of them`, `2 of them`. */
function someOf(all: number, needed: number): string {
  if (all === 1) return 'it';
  if (needed >= all) return 'them';
  return `${needed === 1 ? 'one' : needed} of them`;
}

/** Describes a configuration: `voters n1, n2 and n3; learner n4; n5 joining`. */
export function describeConfiguration(configuration: Configuration): string {
  const { voters, outgoing, joining = [] } = configuration;
  const learners = configuration.learners.filter((id) => !joining.includes(id));
  const parts = [
    nameNodes(isJoint(configuration) ? 'new voter' : 'voter', voters),
    ...(isJoint(configuration) ? [nameNodes('old voter', outgoing)] : []),
    ...(learners.length === 0 ? [] : [nameNodes('learner', learners)]),
    ...(joining.length === 0 ? [] : [`${listed(joining)} joining`]),
  ];
  return parts.join('; ');
}

function nameNodes(role: string, nodes: readonly NodeId[]): string {
  return nodes.length === 0 ? `no ${role}s` : `${role}${nodes.length === 1 ? '' : 's'} ${listed(nodes)}`;
}
