import type { RaftCore } from './core.ts';
import type { MembershipChange, MembershipRefusal } from './membership-change.ts';
import { findMissingMajority, type MembershipStatus, planMembershipChange, silentVoters } from './plan-change.ts';
import { requestHeartbeat } from './leader.ts';
import { limitLeaseForNewMembers } from './lease.ts';
import { confirmRounds } from './reads.ts';
import type { RuleId } from './rule-catalog.ts';
import type { Rules } from './rules.ts';
import { type Configuration, membersOf } from './types.ts';

/** The leader starts a membership change by appending the new configuration, which is active at once (thesis 4.1). */
export function handleChangeMembership(core: RaftCore, change: MembershipChange): void {
  const status = statusOf(core);
  const planned = core.leads() ? planMembershipChange(status, change, core.rules, core.tracer) : 'not-leader';
  const isBehind = typeof planned !== 'string' && needsVoterBehind(status, planned, change, core.rules);
  if (isBehind) core.tracer?.note('valid-change', { change, result: 'voter-behind' });
  const next = isBehind ? 'voter-behind' : planned;
  if (typeof next === 'string') {
    const missing = findMissingMajority(status, change, next, core.rules);
    const refusal = { type: 'membership-refused', change, reason: next, ...(missing && { missing }) } as const;
    core.addEffect(refusal);
    if (core.observe) core.emit({ ...refusal, rule: refusalRules[next] ?? 'membership' });
    return;
  }
  appendConfiguration(core, next);
}

/** Returns true if the majority of `next` needs a voter that is still receiving a snapshot. */
function needsVoterBehind(
  status: MembershipStatus,
  next: Configuration,
  change: MembershipChange,
  rules: Rules,
): boolean {
  const behind = membersOf(next).filter((id) => status.peer(id)?.needsSnapshot === true);
  if (change.force === true || behind.length === 0) return false;
  return !rules.hasAnsweringMajority(next, [...silentVoters(status, next, change, rules), ...behind]);
}

/** The leader leaves a joint configuration as soon as that is committed (§6), unless it must wait for `leave-joint`. */
export function leaveJointIfCommitted(core: RaftCore): void {
  if (core.configuration.autoLeave) continueChange(core, { type: 'leave-joint' });
}

/** The leader promotes a learner that is to become a voter, once it has caught up (thesis 4.2.1). */
export function promoteIfCaughtUp(core: RaftCore): void {
  for (const node of core.configuration.joining ?? []) if (continueChange(core, { type: 'promote', node })) return;
}

/** Returns true if the leader could take this next step of a change. */
function continueChange(core: RaftCore, change: MembershipChange): boolean {
  core.tracer?.note('next-change', { change, result: true });
  const next = planMembershipChange(statusOf(core), change, core.rules, core.tracer);
  if (typeof next === 'string') return false;
  appendConfiguration(core, next);
  return true;
}

/** Returns true if this leader is not a member any more and its removal is committed (thesis 4.2.2). */
export function isRemovalCommitted(core: RaftCore): boolean {
  if (core.isIncoming || core.isOutgoing) return false;
  const { configurationIndex: index, commitIndex } = core;
  const result = core.rules.stepsDownWhenRemoved(index, commitIndex);
  core.tracer?.note('removal-committed', { index, commitIndex, result });
  return result;
}

function appendConfiguration(core: RaftCore, configuration: Configuration): void {
  const { log, term } = core;
  core.append([{ type: 'configuration', index: log.lastIndex + 1, term, configuration }], undefined);
  limitLeaseForNewMembers(core);
  // The replies so far may be a quorum of the new voters, and no further reply may come.
  confirmRounds(core);
  // New members need the log, even if the change adds no entry that they lack.
  requestHeartbeat(core);
}

function statusOf(core: RaftCore): MembershipStatus {
  const { config, configuration, configurationIndex, commitIndex, log, nowUs, role, term, transfer } = core;
  return {
    id: config.id,
    disk: config.disk,
    isLeader: role === 'leader',
    isTransferring: transfer !== undefined,
    term,
    configuration,
    configurationIndex,
    commitIndex,
    commitTerm: log.termAt(commitIndex),
    peer: (id) => {
      const peer = core.findPeer(id);
      if (peer === undefined) return undefined;
      const isKeepingUp = nowUs - peer.caughtUpToUs < config.electionTimeoutMaxUs;
      const needsSnapshot = config.catchUpRounds === true && peer.state === 'snapshot';
      return { matchIndex: peer.matchIndex, silentUs: nowUs - peer.lastContactUs, isKeepingUp, needsSnapshot };
    },
    timeoutUs: config.electionTimeoutMaxUs,
    keepsMajority: config.keepsMajority === true,
  };
}

/** The rules behind the refusals. All others follow from the rule `membership`. */
const refusalRules: Readonly<Partial<Record<MembershipRefusal, RuleId>>> = {
  'change-pending': 'one-change-at-a-time',
  'nothing-committed': 'commit-before-change',
  'in-joint': 'joint-consensus',
  'not-in-joint': 'joint-consensus',
  'learner-behind': 'learner-caught-up',
  'no-majority-answers': 'majority-answers',
  transferring: 'transfer',
};
