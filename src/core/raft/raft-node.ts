import { handleAppendEntriesReply, requestHeartbeat, sendAppends } from './leader.ts';
import type { Tracer } from './check.ts';
import type { Persisted, RaftConfig } from './config.ts';
import { isSameConfiguration, RaftCore } from './core.ts';
import type { Effect, Input } from './inputs-and-effects.ts';
import {
  becomeLeaderIfElected,
  handleElectionTimeout,
  handlePreVote,
  handlePreVoteReply,
  handleRequestVote,
  handleRequestVoteReply,
  handleTimeoutNow,
} from './election.ts';
import { handleInstallSnapshot, handleSnapshotTaken } from './install-snapshot.ts';
import {
  endLeaseWaitIfOver,
  promiseLeaseAfterRestart,
  setLeaseLength,
  setLeaseWaitDeadline,
  stepDownIfLeaseExpired,
} from './lease.ts';
import type { ReadonlyLog } from './log.ts';
import { handleChangeMembership, isRemovalCommitted, leaveJointIfCommitted, promoteIfCaughtUp } from './membership.ts';
import { isTooFarAhead, isWellFormed, type Message, typeOfMalformed } from './message.ts';
import { isForOtherDisk } from './other-disk.ts';
import { handleProposal } from './proposal.ts';
import {
  confirmRounds,
  handleRead,
  handleReadIndex,
  handleReadIndexReply,
  requestReadIndex,
  startRoundIfNeeded,
} from './reads.ts';
import { defaultRules, type Rules } from './rules.ts';
import type { LeaseState, Progress, ReceivedSnapshot, Transfer } from './state.ts';
import { becomeFollower, checkQuorum, handlePartialMessage } from './step-down.ts';
import { checkTransfer, handleTransferLeadership, transferAfterRemoval } from './transfer.ts';
import { assertUnreachable, type Configuration, type DiskId, type NodeId, type Role, type Snapshot } from './types.ts';
import { handleAppendEntries } from './follower.ts';
import { advanceCommit } from './commit.ts';
import { handleInstallSnapshotReply } from './snapshot-sender.ts';

/**
 * One Raft node as a pure, deterministic state machine. It has no clock, timer, randomness or I/O of its own. The host calls
 * {@link step} with the time and the inputs, and executes the effects that it returns. Nodes with the same configuration,
 * disk, seed and inputs return the same effects.
 *
 * The host must do three things:
 * - execute the effects in the order that {@link Effect} requires;
 * - report durable writes with a `persisted` input;
 * - call `step` with a `timer` input at {@link deadlineUs}.
 *
 * All times are in microseconds on one clock of the host, which must never go backwards.
 */
export class RaftNode {
  private readonly core: RaftCore;

  /**
   * Creates a follower from what the disk holds; on an empty disk with term 0, no vote and no entries. `seed` is an unsigned
   * 32-bit integer, which may be the same for all nodes. If the log on disk is invalid, the node halts in its first turn.
   */
  constructor(
    config: RaftConfig,
    persisted: Persisted,
    seed: number,
    nowUs: number,
    rules: Rules = defaultRules,
    tracer?: Tracer,
  ) {
    this.core = new RaftCore(config, persisted, seed, nowUs, rules, tracer);
  }

  /** Call it only between turns. */
  setTracer(tracer: Tracer | undefined): void {
    this.core.tracer = tracer;
  }

  /**
   * Runs one turn: handles the inputs in order and returns the effects. A turn has at most one `persist`, at most one
   * `apply`, which comes last, and at most one AppendEntries for each peer, so that inputs which arrive together share the
   * work. The first turn, which may have no inputs, restores the state machine from the snapshot on disk. A halted node
   * returns nothing.
   */
  step(nowUs: number, inputs: readonly Input[]): readonly Effect[] {
    const { core } = this;
    core.beginTurn(nowUs);
    if (!core.started) start(core);
    for (const input of inputs) {
      if (core.halted !== undefined) break;
      core.tracer?.handle(input);
      handleInput(core, input);
    }
    core.tracer?.handle(undefined);
    if (core.halted === undefined) {
      if (core.role === 'leader') endLeaderTurn(core);
      else if (core.reads.waiting.length > 0) requestReadIndex(core);
    }
    return core.endTurn();
  }

  /** When the node needs a `timer` input: its election deadline or next heartbeat. Infinity once it has halted, and while its timer is stopped. */
  get deadlineUs(): number {
    return this.core.halted === undefined && !this.core.isTimerStopped ? this.core.deadlineUs : Infinity;
  }

  get id(): NodeId {
    return this.core.config.id;
  }

  /** The name of its disk. Undefined for its first disk. */
  get disk(): DiskId | undefined {
    return this.core.config.disk;
  }

  get role(): Role {
    return this.core.role;
  }

  get term(): number {
    return this.core.term;
  }

  /** The node that got this node's vote in the current term. */
  get votedFor(): NodeId | undefined {
    return this.core.votedFor;
  }

  /** The leader of the current term, if this node knows it. */
  get leader(): NodeId | undefined {
    return this.core.leader;
  }

  /** When this node last heard from its leader. */
  get leaderContactUs(): number | undefined {
    return this.core.leaderContactUs;
  }

  get commitIndex(): number {
    return this.core.commitIndex;
  }

  /** The last entry that the node returned in an `apply` effect, or that a `restore` effect contained. */
  get lastApplied(): number {
    return this.core.lastApplied;
  }

  get lastIndex(): number {
    return this.core.log.lastIndex;
  }

  /** The log is durable on this node up to here. */
  get durableIndex(): number {
    return this.core.durability.durableIndex;
  }

  get log(): ReadonlyLog {
    return this.core.log;
  }

  /**
   * The replies to this node's candidacy, its own vote included. A leader keeps those that elected it. On a pre-candidate:
   * the replies to its pre-vote. Empty on a follower.
   */
  get votes(): ReadonlyMap<NodeId, boolean> {
    return this.core.votes;
  }

  /** The active configuration: the latest one in the log, committed or not (thesis 4.1). */
  get configuration(): Configuration {
    return this.core.configuration;
  }

  /** The index of the committed configuration without this node, if a member has reported one since the last contact of a leader. */
  get removedAt(): number | undefined {
    return this.core.removedAt;
  }

  /** The log index of the active configuration. 0 for the one that the node was created with. */
  get configurationIndex(): number {
    return this.core.configurationIndex;
  }

  /** The latest snapshot that the node took or received. */
  get snapshot(): Snapshot | undefined {
    return this.core.snapshot;
  }

  /** The incomplete snapshot that a leader is sending to this node. */
  get receiving(): ReceivedSnapshot | undefined {
    const { receiving, rules, term } = this.core;
    // A node that has campaigned since refuses the other chunks.
    return receiving && rules.compareTerms(receiving.leaderTerm, term) === 'stale' ? undefined : receiving;
  }

  /** This leader's knowledge about a peer. Undefined on other nodes, and for nodes that are not members. */
  progress(peer: NodeId): (Progress & { readonly lastContactUs: number; readonly round: number }) | undefined {
    return this.core.role === 'leader' ? this.core.findPeer(peer) : undefined;
  }

  /** The leadership transfer that this leader has started. */
  get transfer(): Transfer | undefined {
    return this.core.transfer;
  }

  get lease(): Readonly<LeaseState> {
    return this.core.lease;
  }

  /** The number of reads that wait for a confirmation. */
  get waitingReads(): number {
    return this.core.reads.waiting.length;
  }

  /** Why the node stopped: one sentence about the impossible state that it detected. Undefined while it works. */
  get halted(): string | undefined {
    return this.core.halted;
  }
}

function start(core: RaftCore): void {
  core.started = true;
  const { term, votedFor, configuration, deadlineUs, halted, log, rules, snapshot, tracer } = core;
  const { disk } = core.config;
  if (core.observe) {
    const { lastIndex, lastTerm, base } = log;
    core.emit({
      type: 'started',
      term,
      votedFor,
      lastIndex,
      lastTerm,
      configuration,
      deadlineUs,
      ...(disk !== undefined && { disk }),
      ...(snapshot && { snapshot: { index: snapshot.index, term: snapshot.term, bytes: snapshot.data.length } }),
      ...(base.index > 0 && { base }),
    });
  }
  if (halted !== undefined) {
    core.halt(halted);
    return;
  }
  if (snapshot !== undefined) {
    core.addEffect({ type: 'restore', snapshot });
    tracer?.noteDuty(
      'use-snapshot-members',
      isSameConfiguration(core.configurationAt(snapshot.index), snapshot.configuration),
    );
  }
  const result = rules.commitIndexAtStart(core.commitIndex, log.lastIndex);
  tracer?.note('commit-at-start', { snapshotIndex: core.commitIndex, lastIndex: log.lastIndex, result });
  core.commitTo(result, 'commit-at-start');
  promiseLeaseAfterRestart(core);
}

function handleInput(core: RaftCore, input: Input): void {
  switch (input.type) {
    case 'message':
      handleMessage(core, input.from, input.disk, input.message);
      break;
    case 'partial-message':
      handlePartialMessage(core, input.from, input.disk);
      break;
    case 'create-cluster':
      core.initialize(input.configuration);
      break;
    case 'timer':
      handleTimer(core);
      break;
    case 'propose':
      handleProposal(core, input.proposalId, input.command);
      break;
    case 'persisted':
      handlePersisted(core, input.sequence);
      break;
    case 'time-out-now':
      if (core.role !== 'leader') handleElectionTimeout(core);
      else core.tracer?.note('may-campaign', { standing: 'leader', result: false });
      break;
    case 'set-elections':
      core.config = { ...core.config, manualElections: input.isManual };
      if (core.role !== 'leader') core.resetElectionTimer();
      break;
    case 'set-timers':
      core.config = { ...core.config, manualTimers: input.isManual };
      if (core.role === 'leader') core.setDeadline(core.nowUs + core.config.heartbeatUs);
      else core.resetElectionTimer();
      break;
    case 'heartbeat-now':
      if (core.leads()) requestHeartbeat(core);
      break;
    case 'set-timing':
      core.setTiming(input.timing);
      if (input.leaseUs !== undefined) setLeaseLength(core, input.leaseUs);
      break;
    case 'transfer-leadership':
      handleTransferLeadership(core, input.to);
      break;
    case 'change-membership':
      handleChangeMembership(core, input.change);
      break;
    case 'snapshot-taken':
      handleSnapshotTaken(core, input.index, input.data, input.freesSpace);
      break;
    case 'read':
      handleRead(core, input.readId, input.mode);
      break;
    default:
      assertUnreachable(input);
  }
}

function handleTimer(core: RaftCore): void {
  const hasExpired = core.nowUs >= core.deadlineUs && !core.isTimerStopped;
  core.tracer?.note('timer', { isLeader: core.role === 'leader', result: hasExpired });
  if (!hasExpired) return;
  if (core.role === 'leader') requestHeartbeat(core);
  else handleElectionTimeout(core);
}

function handleMessage(core: RaftCore, from: NodeId, disk: DiskId | undefined, message: Message): void {
  if (!isWellFormed(message) || from === core.config.id || typeof from !== 'string' || from === '') {
    core.ignoreImpossible(from, typeOfMalformed(message));
    return;
  }
  if (isTooFarAhead(message, core.term, core.log.lastIndex)) {
    core.ignoreImpossible(from, message.type, 'too-far-ahead');
    return;
  }
  const peer = core.findPeer(from);
  const isMember = peer !== undefined && core.rules.isDiskOfMember(peer.disk, disk);
  const isTransferAfterRemoval =
    message.type === 'timeout-now' && from === core.leader && core.config.transfersWhenRemoved === true;
  if (!isRequest(message) && !isTransferAfterRemoval) {
    if (peer === undefined) core.tracer?.note('member', { from, result: false });
    else if (peer.disk !== disk) core.tracer?.note('member-disk', { from, result: isMember });
    if (!isMember) {
      core.ignore(from, message.type, peer === undefined ? 'not-understood' : 'other-disk');
      return;
    }
  }
  if ('forDisk' in message && isForOtherDisk(core, from, message)) {
    core.ignore(from, message.type, 'own-disk');
    return;
  }
  core.senderDisk = disk;
  switch (message.type) {
    case 'request-vote':
      handleRequestVote(core, from, message, isMember);
      break;
    case 'request-vote-reply':
      handleRequestVoteReply(core, from, message);
      break;
    case 'append-entries':
      handleAppendEntries(core, from, message);
      break;
    case 'append-entries-reply':
      handleAppendEntriesReply(core, from, message);
      break;
    case 'pre-vote':
      handlePreVote(core, from, message, isMember);
      break;
    case 'pre-vote-reply':
      handlePreVoteReply(core, from, message);
      break;
    case 'timeout-now':
      handleTimeoutNow(core, from, message);
      break;
    case 'install-snapshot':
      handleInstallSnapshot(core, from, message);
      break;
    case 'install-snapshot-reply':
      handleInstallSnapshotReply(core, from, message);
      break;
    case 'read-index':
      handleReadIndex(core, from, message);
      break;
    case 'read-index-reply':
      handleReadIndexReply(core, from, message);
      break;
    default:
      assertUnreachable(message);
  }
}

/**
 * Requests are accepted from nodes outside this node's configuration, because it may not know yet that they are members
 * (thesis 4.1). Everything else must come from a peer with the disk that the configuration names.
 */
function isRequest({ type }: Message): boolean {
  if (type === 'request-vote' || type === 'pre-vote') return true;
  return type === 'append-entries' || type === 'install-snapshot';
}

/** Only durable entries and votes of this node count towards a majority, so this can commit entries or win an election. */
function handlePersisted(core: RaftCore, sequence: number): void {
  const { durability } = core;
  if (sequence > durability.sequence) {
    core.halt(`Its disk confirmed write ${sequence}, but the last write was ${durability.sequence}.`);
    return;
  }
  const write = durability.complete(sequence);
  if (write === undefined) return;
  if (core.observe) {
    const { term, votedFor } = write;
    core.emit({ type: 'durable', sequence: write.sequence, term, votedFor, durableIndex: durability.durableIndex });
  }
  if (core.role === 'leader') advanceCommit(core);
  else becomeLeaderIfElected(core);
}

/** A leader first checks whether it may still lead. Then it sends what its peers lack. */
function endLeaderTurn(core: RaftCore): void {
  if (core.config.checkQuorum === true) checkQuorum(core);
  if (core.config.lease !== undefined && core.role === 'leader') stepDownIfLeaseExpired(core);
  if (core.role !== 'leader') return;
  if (endLeaseWaitIfOver(core)) advanceCommit(core);
  if (core.transfer !== undefined) checkTransfer(core);
  if (core.isJoint) leaveJointIfCommitted(core);
  if (core.configuration.joining !== undefined) promoteIfCaughtUp(core);
  const isRemoved = isRemovalCommitted(core);
  // The leader's last message tells the others that its removal is committed.
  if (isRemoved) requestHeartbeat(core);
  const hasNewRound = startRoundIfNeeded(core);
  sendAppends(core);
  // A leader that is the only voter needs no acknowledgement.
  if (hasNewRound) confirmRounds(core);
  if (isRemoved && core.config.transfersWhenRemoved === true) transferAfterRemoval(core);
  if (isRemoved) becomeFollower(core, undefined, 'removed-leader');
  else setLeaseWaitDeadline(core);
}
