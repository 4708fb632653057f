import type { Tracer } from './check.ts';
import type { MembershipChange, MembershipRefusal, MissingMajority } from './membership-change.ts';
import type { Rules } from './rules.ts';
import {
  assertUnreachable,
  type Configuration,
  type DiskId,
  isConfiguration,
  isJoint,
  membersOf,
  type NodeId,
} from './types.ts';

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
  readonly disk: DiskId | undefined;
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
  const silent = silentVoters(status, next, change, rules);
  const answers = rules.hasAnsweringMajority(next, silent);
  tracer?.note('majority-answers', { silent, result: answers });
  return answers ? next : 'no-majority-answers';
}

const NEVER_HEARD: PeerStatus = { matchIndex: 0, silentUs: Infinity };

/**
 * Returns what the leader knows of a member of `configuration`. Undefined for the leader itself, and for a node that is not a peer yet.
 *
 * A replaced disk can lead until its replacement is committed (thesis 4.2.2). The member with its name is then another node, the new disk
 * (see `isForOtherDisk`). The leader sends nothing to its own name, so that member has acknowledged nothing, and never answers.
 * A promotion would add a voter that may not run, and the cluster could lose its majority. The next leader promotes it instead.
 */
function findProgress(
  status: MembershipStatus,
  { disks }: Configuration,
  id: NodeId,
  rules: Rules,
): PeerStatus | undefined {
  if (id !== status.id) return status.peer(id);
  return rules.isDiskOfMember(disks?.[id], status.disk) ? undefined : NEVER_HEARD;
}

function isCaughtUp(status: MembershipStatus, learner: NodeId, rules: Rules, tracer: Tracer | undefined): boolean {
  const { commitIndex, timeoutUs } = status;
  const peer = findProgress(status, status.configuration, learner, rules);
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
    if (typeof configuration !== 'string') silent = silentVoters(status, configuration, change, rules);
  } else if (refusal === 'in-joint' || refusal === 'change-pending') {
    ({ configuration } = status);
    // New members get some time for their first answer.
    silent = membersOf(configuration).filter(
      (id) => (findProgress(status, status.configuration, id, rules)?.silentUs ?? 0) >= status.timeoutUs,
    );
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
  status: MembershipStatus,
  configuration: Configuration,
  { reachable = [] }: MembershipChange,
  rules: Rules,
): readonly NodeId[] {
  return [...new Set([...configuration.voters, ...configuration.outgoing])].filter((id) => {
    const known = findProgress(status, configuration, id, rules);
    if (known === undefined) return id !== status.id && !reachable.includes(id);
    return known.matchIndex === 0 || known.silentUs >= status.timeoutUs;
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
