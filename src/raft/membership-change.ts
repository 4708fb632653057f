import type { Tracer } from './check.ts';
import type { Rules } from './rules.ts';
import {
  assertUnreachable,
  type Configuration,
  type Disks,
  isConfiguration,
  isJoint,
  membersOf,
  type NodeId,
} from './types.ts';

/** A requested change of the cluster's members (§6, thesis 4). */
export type MembershipChange = ChangeOfMembers & {
  /**
   * Start the change even if the voters that answer would not be a majority after it. A new voter votes at once. Left out: the
   * change is refused, and a new voter first catches up.
   */
  readonly force?: true;
  /** The disks of the nodes that the change names, as the host knows them. Nodes without an entry have their first disk. */
  readonly disks?: Disks;
  /** The nodes among them that the host can reach. Only this tells whether a new voter runs. */
  readonly reachable?: readonly NodeId[];
};

type ChangeOfMembers =
  /** Add a node that receives the log without a vote (thesis 4.2.1). */
  | { readonly type: 'add-learner'; readonly node: NodeId }
  /** Add a node, or take a learner, that becomes a voter once it has caught up (thesis 4.2.1). */
  | { readonly type: 'add-voter'; readonly node: NodeId }
  /** Make a learner that has caught up a voter. */
  | { readonly type: 'promote'; readonly node: NodeId }
  /** Make a voter a learner. */
  | { readonly type: 'demote'; readonly node: NodeId }
  /** Remove a voter or a learner. */
  | { readonly type: 'remove'; readonly node: NodeId }
  /** Re-admit a member with its new disk. A voter loses its vote until it has caught up. */
  | { readonly type: 'replace'; readonly node: NodeId }
  /**
   * Replace all voters. Other learners remain. If more than one voter is added or removed, or `autoLeave` is false, the
   * change uses a joint configuration (§6). The leader leaves it automatically, or waits for `leave-joint`.
   */
  | { readonly type: 'set-voters'; readonly voters: readonly NodeId[]; readonly autoLeave: boolean }
  /** End the joint configuration, so that only the new voters decide. */
  | { readonly type: 'leave-joint' };

/** Why a node does not start a membership change. */
export type MembershipRefusal =
  | 'not-leader'
  /** A leadership transfer is in progress. */
  | 'transferring'
  /** The previous change is not committed yet. */
  | 'change-pending'
  /** The leader has not committed an entry of its own term yet. */
  | 'nothing-committed'
  /** The joint configuration must end first. */
  | 'in-joint'
  | 'not-in-joint'
  | 'no-such-member'
  | 'nothing-changes'
  | 'no-voters-left'
  /** The learner lacks committed entries, or has not answered recently. */
  | 'learner-behind'
  /** After the change, the voters that answer would not be a majority. {@link silentVoters} names the others. */
  | 'no-majority-answers'
  /** After the change, a majority would need a voter that is still receiving a snapshot. */
  | 'voter-behind'
  /** A new voter is not connected, so the configuration could not name its disk. Only the host can tell. */
  | 'not-connected'
  /** The node belongs to another cluster. Only the host can tell. */
  | 'other-cluster'
  /** In a cluster between machines, the roster does not let the node join. */
  | 'not-admitted'
  /** Node names are empty, repeated or too many. */
  | 'not-understood';

export interface RefusedChange {
  readonly change: MembershipChange;
  readonly reason: MembershipRefusal;
  /** Set if the reason is that voters do not answer. */
  readonly missing?: MissingMajority;
}

/** A set of voters without a majority that answers. */
export interface MissingMajority {
  readonly voters: readonly NodeId[];
  /** Those among them that do not answer. */
  readonly silent: readonly NodeId[];
}

interface PeerStatus {
  readonly matchIndex: number;
  /** How long ago it answered. */
  readonly silentUs: number;
  /** It lacks only recent entries. */
  readonly isKeepingUp?: boolean;
  readonly needsSnapshot?: boolean;
}

/** The state of a node on which a membership change depends. */
export interface MembershipStatus {
  /** The node itself. */
  readonly id: NodeId;
  readonly isLeader: boolean;
  readonly isTransferring: boolean;
  readonly term: number;
  readonly configuration: Configuration;
  /** The log index of `configuration`. */
  readonly configurationIndex: number;
  readonly commitIndex: number;
  /** The term of the entry at `commitIndex`, undefined if unknown. */
  readonly commitTerm: number | undefined;
  /** Undefined for a node that is not a peer. */
  readonly peer: (id: NodeId) => PeerStatus | undefined;
  readonly timeoutUs: number;
  /** Whether the node refuses changes after which the voters that answer would not be a majority. */
  readonly keepsMajority: boolean;
}

/** Returns the configuration that the change results in, or why the node cannot start the change now. */
export function planMembershipChange(
  status: MembershipStatus,
  change: MembershipChange,
  rules: Rules,
  tracer?: Tracer,
): Configuration | MembershipRefusal {
  const { configuration, configurationIndex: index, commitIndex, commitTerm, term } = status;
  if (!status.isLeader) return 'not-leader';
  // Report what is never possible before what is not possible yet.
  const next = status.isTransferring ? 'transferring' : nextConfiguration(configuration, change, rules, tracer);
  if (typeof next === 'string' || !isConfiguration(next)) {
    const result = typeof next === 'string' ? next : 'not-understood';
    tracer?.note('valid-change', { change, result });
    return result;
  }
  const isPending = rules.isChangePending(index, commitIndex);
  tracer?.note('change-committed', { index, commitIndex, result: !isPending });
  if (isPending) return 'change-pending';
  const hasCommitted = rules.hasCommittedInTerm(commitTerm, term);
  tracer?.note('term-committed', { commitTerm, term, result: hasCommitted });
  if (!hasCommitted) return 'nothing-committed';
  const promoted = next.voters.filter((id) => configuration.learners.includes(id));
  if (!promoted.every((id) => isCaughtUp(status, id, rules, tracer))) return 'learner-behind';
  if (change.force === true || !status.keepsMajority) return next;
  const silent = silentVoters(status, next, change);
  const answers = rules.hasAnsweringMajority(next, silent);
  tracer?.note('majority-answers', { silent, result: answers });
  return answers ? next : 'no-majority-answers';
}

function isCaughtUp(status: MembershipStatus, learner: NodeId, rules: Rules, tracer: Tracer | undefined): boolean {
  const { commitIndex, timeoutUs } = status;
  const peer = status.peer(learner);
  if (peer === undefined) return true;
  const { matchIndex, silentUs } = peer;
  const result = peer.isKeepingUp === true || rules.isCaughtUp(matchIndex, commitIndex, silentUs, timeoutUs);
  tracer?.note('caught-up', { learner, matchIndex, commitIndex, isSilent: silentUs >= timeoutUs, result });
  return result;
}

/**
 * Returns the voters without a majority that cause the refusal: those after the change, or those of the present configuration if
 * that cannot be committed.
 */
export function findMissingMajority(
  status: MembershipStatus,
  change: MembershipChange,
  refusal: MembershipRefusal,
  rules: Rules,
): MissingMajority | undefined {
  let configuration: Configuration | MembershipRefusal = refusal;
  let silent: readonly NodeId[] = [];
  if (refusal === 'no-majority-answers') {
    configuration = nextConfiguration(status.configuration, change, rules);
    if (typeof configuration !== 'string') silent = silentVoters(status, configuration, change);
  } else if (refusal === 'in-joint' || refusal === 'change-pending') {
    ({ configuration } = status);
    // New members get some time for their first answer.
    silent = membersOf(configuration).filter((id) => (status.peer(id)?.silentUs ?? 0) >= status.timeoutUs);
  }
  if (typeof configuration === 'string') return undefined;
  const { voters, outgoing } = configuration;
  const missing = [voters, outgoing].find(
    (set) => !rules.hasAnsweringMajority({ ...configuration, voters: set, outgoing: [] }, silent),
  );
  return missing && { voters: missing, silent: missing.filter((id) => silent.includes(id)) };
}

/** The voters of a configuration that have not answered this leader within the election timeout. */
export function silentVoters(
  { id: self, peer, timeoutUs }: Pick<MembershipStatus, 'id' | 'peer' | 'timeoutUs'>,
  { voters, outgoing }: Configuration,
  { reachable = [] }: Pick<MembershipChange, 'reachable'> = {},
): readonly NodeId[] {
  return [...new Set([...voters, ...outgoing])].filter((id) => {
    if (id === self) return false;
    const known = peer(id);
    return known === undefined ? !reachable.includes(id) : known.matchIndex === 0 || known.silentUs >= timeoutUs;
  });
}

/** `joining`: a learner that the leader promotes once it has caught up. In the order of how much a member takes part. */
const memberRoles = ['none', 'learner', 'joining', 'voter'] as const;
type MemberRole = (typeof memberRoles)[number];
type ChangeOfOne = Exclude<MembershipChange, { readonly type: 'set-voters' | 'leave-joint' }>;

function nextConfiguration(
  configuration: Configuration,
  change: MembershipChange,
  rules: Rules,
  tracer?: Tracer,
): Configuration | MembershipRefusal {
  const { voters, learners, joining = [] } = configuration;
  if (change.type === 'leave-joint') {
    const next = { voters, outgoing: [], learners, autoLeave: false };
    return isJoint(configuration) ? complete(next, joining, configuration, change) : 'not-in-joint';
  }
  if (isJoint(configuration)) return 'in-joint';
  if (change.type === 'set-voters') {
    const next = replaceVoters(configuration, change, rules, tracer);
    return typeof next === 'string' ? next : complete(next, joining, configuration, change);
  }
  const { node } = change;
  const role = roleIn(configuration, node);
  const nextRole = roleAfter(change, role);
  if (role === 'none' && change.type !== 'add-learner' && change.type !== 'add-voter') return 'no-such-member';
  if (isWithoutEffect(configuration, change, role, nextRole, rules)) return 'nothing-changes';
  // The other members keep their order, so that the same changes always give the same lists.
  const withNode = (list: readonly NodeId[], isIn: boolean): readonly NodeId[] => {
    if (!isIn) return list.filter((id) => id !== node);
    return list.includes(node) ? list : [...list, node];
  };
  const next = {
    voters: withNode(voters, nextRole === 'voter'),
    outgoing: [],
    learners: withNode(learners, nextRole === 'learner' || nextRole === 'joining'),
    autoLeave: false,
  };
  if (next.voters.length === 0) return 'no-voters-left';
  return complete(next, withNode(joining, nextRole === 'joining'), configuration, change);
}

function isWithoutEffect(
  { disks }: Configuration,
  change: ChangeOfOne,
  role: MemberRole,
  nextRole: MemberRole,
  rules: Rules,
): boolean {
  const { type, node } = change;
  if (type === 'replace') return rules.isDiskOfMember(disks?.[node], change.disks?.[node]);
  if (type === 'add-learner' || type === 'add-voter') return memberRoles.indexOf(role) >= memberRoles.indexOf(nextRole);
  return role === nextRole;
}

function roleIn({ voters, learners, joining = [] }: Configuration, node: NodeId): MemberRole {
  if (voters.includes(node)) return 'voter';
  if (joining.includes(node)) return 'joining';
  return learners.includes(node) ? 'learner' : 'none';
}

function roleAfter(change: ChangeOfOne, role: MemberRole): MemberRole {
  switch (change.type) {
    case 'add-voter':
      return change.force === true ? 'voter' : 'joining';
    case 'add-learner':
    case 'demote':
      return 'learner';
    case 'promote':
      return 'voter';
    case 'remove':
      return 'none';
    case 'replace':
      return role === 'voter' ? 'joining' : role;
    default:
      return assertUnreachable(change);
  }
}

/** Adds the learners that will be promoted, and the disks: those of new and replaced members are in the change. */
function complete(
  next: Configuration,
  joining: readonly NodeId[],
  before: Configuration,
  change: MembershipChange,
): Configuration {
  const members = membersOf(before);
  const disks: Record<NodeId, string> = {};
  for (const id of membersOf(next)) {
    const isKept = members.includes(id) && !(change.type === 'replace' && change.node === id);
    const disk = (isKept ? before : change).disks?.[id];
    if (disk !== undefined) disks[id] = disk;
  }
  const stillJoining = joining.filter((id) => next.learners.includes(id));
  return {
    voters: next.voters,
    outgoing: next.outgoing,
    learners: next.learners,
    autoLeave: next.autoLeave,
    ...(stillJoining.length > 0 && { joining: stillJoining }),
    ...(Object.keys(disks).length > 0 && { disks }),
  };
}

function replaceVoters(
  { voters, learners }: Configuration,
  change: Extract<MembershipChange, { readonly type: 'set-voters' }>,
  rules: Rules,
  tracer: Tracer | undefined,
): Configuration | MembershipRefusal {
  const next = change.voters;
  if (next.length === 0) return 'no-voters-left';
  const added = next.filter((id) => !voters.includes(id));
  const removed = voters.filter((id) => !next.includes(id));
  const changed = added.length + removed.length;
  if (changed === 0) return 'nothing-changes';
  const usesJoint = !change.autoLeave || rules.needsJoint(changed);
  tracer?.note('needs-joint', { changed, isAsked: !change.autoLeave, result: usesJoint });
  return {
    voters: next,
    outgoing: usesJoint ? voters : [],
    learners: learners.filter((id) => !next.includes(id)),
    autoLeave: usesJoint && change.autoLeave,
  };
}
