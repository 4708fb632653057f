import { AdaptiveWindow } from './adaptive-window.ts';
import type { Tracer } from './check.ts';
import { inFlightLimit, type Persisted, type RaftConfig, type RaftTiming } from './config.ts';
import { Durability } from './durability.ts';
import type { Effect } from './inputs-and-effects.ts';
import type { RaftEvent } from './event.ts';
import { ConfigurationHistory, emptyLogPlace, findLogError, Log, sizeOfEntry } from './log.ts';
import type { Sent } from './message.ts';
import { between, createRandom, nextUint32, type Random } from './random.ts';
import type { RuleId } from './rule-catalog.ts';
import type { Rules } from './rules.ts';
import { type LeaseState, Peer, type ReadState, type ReceivedSnapshot, type Transfer } from './state.ts';
import {
  type Configuration,
  type DiskId,
  type Entry,
  UNNAMED_DISK,
  isJoint,
  isVoter,
  type LogPlace,
  membersOf,
  type NodeId,
  type Role,
  type Snapshot,
} from './types.ts';

type PersistEffect = Extract<Effect, { type: 'persist' }>;

/** Leaves room for the read requests of one run. With 32 random bits before them, tokens are still exact integers. */
const TOKENS_PER_START = 2 ** 20;

/**
 * The state of a node, and the operations that keep its parts consistent: term and vote, log and durability, configuration
 * and peers. The protocol (`election.ts`, `leader.ts`, ...) consists of functions over it.
 */
export class RaftCore {
  config: RaftConfig;
  readonly rules: Rules;
  /** Produce events. Code that emits one checks this first, so that a node without observers does not build them. */
  readonly observe: boolean;
  /** Gets the checks behind each decision. */
  tracer: Tracer | undefined;
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;

  halted: string | undefined = undefined;
  started = false;
  term: number;
  votedFor: NodeId | undefined;
  /** The disk with which that candidate asked. Undefined for a disk without a name, and for this node's vote for itself. */
  votedForDisk: DiskId | undefined;
  role: Role = 'follower';
  leader: NodeId | undefined = undefined;
  readonly log: Log;
  readonly durability: Durability;
  snapshot: Snapshot | undefined;
  commitIndex: number;
  lastApplied: number;
  /** With `adaptiveWindows`: follows the bytes that this node commits as a leader. */
  readonly commitWindow = new AdaptiveWindow();
  private readonly configurations: ConfigurationHistory;
  /** The other members: voters, old voters and learners. */
  peers: readonly Peer[] = [];
  /** This node is one of the voters, in a joint configuration one of the new voters. */
  isIncoming = false;
  /** This node is one of the old voters of a joint configuration. */
  isOutgoing = false;
  isJoint = false;
  /** The index of the committed configuration without this node, which a member reported. Undefined once a leader contacts it. */
  removedAt: number | undefined = undefined;
  /** The replies to this node's candidacy, its own vote included. */
  readonly votes = new Map<NodeId, boolean>();
  private readonly random: Random;
  /** The election deadline, or on a leader the next heartbeat. */
  deadlineUs: number;
  /** When the node last heard from a leader of its term. Undefined after a restart and in a new term. */
  leaderContactUs: number | undefined = undefined;
  /** On a leader: until then it need not check whether a majority answers. */
  quorumCheckUs = 0;
  transfer: Transfer | undefined = undefined;
  /** The snapshot that a leader is sending to this node. */
  receiving: ReceivedSnapshot | undefined = undefined;
  readonly reads: ReadState;
  readonly lease: LeaseState = {
    heldUntilUs: 0,
    renewedUs: 0,
    shortestUs: 0,
    givenUp: false,
    promisedUntilUs: 0,
    waitUntilUs: 0,
  };

  // The current turn
  nowUs = 0;
  /** The disk of the node whose message is being handled. */
  senderDisk: DiskId | undefined = undefined;
  /** At the end of the turn the leader sends an append to every peer, even an empty one. */
  heartbeatDue = false;
  private effects: Effect[] = [];
  /** The turn's write. It precedes the effects that wait for it and is completed at the end of the turn. */
  private write: { -readonly [Key in keyof PersistEffect]: PersistEffect[Key] } | undefined = undefined;
  /** The first log index that the turn changed, 0 if none. */
  private changedFrom = 0;
  /** The first index of a log that the turn replaced by a snapshot, 0 if none. */
  private replacedFrom = 0;
  private lastIndexBefore = 0;

  constructor(config: RaftConfig, persisted: Persisted, seed: number, nowUs: number, rules: Rules, tracer?: Tracer) {
    this.config = config;
    this.rules = rules;
    this.observe = config.observe;
    this.tracer = tracer;
    this.maxInflightMessages = inFlightLimit(config);
    this.maxInflightBytes = config.maxInflightBytes ?? Infinity;
    this.term = persisted.term;
    this.votedFor = persisted.votedFor;
    this.votedForDisk = persisted.votedForDisk;
    const { sizeOf } = config;
    const measure = sizeOf && ((entry: Entry): number => sizeOfEntry(sizeOf, entry));
    this.log = new Log(persisted.entries.slice(), persisted.base ?? emptyLogPlace, measure);
    this.durability = new Durability(this.log.lastIndex);
    this.snapshot = persisted.snapshot;
    // The entries that a snapshot replaces are committed and applied.
    this.commitIndex = this.snapshot?.index ?? 0;
    this.lastApplied = this.commitIndex;
    this.configurations = new ConfigurationHistory(config, persisted, rules);
    this.updatePeers();
    this.random = createRandom(seed, 'raft', config.id);
    this.deadlineUs = nowUs + this.drawElectionTimeout();
    // A separate generator keeps the tokens different after a restart without a change to the election timeouts.
    const nextToken = nextUint32(createRandom(seed, 'reads', config.id)) * TOKENS_PER_START;
    this.reads = { round: 0, confirmedRound: 0, open: [], waiting: [], nextToken, asked: undefined };
    const error = findLogError(persisted);
    if (error !== undefined) this.halted = `The log on its disk is invalid: ${error}.`;
  }

  /** The active configuration: the latest one in the log, committed or not (§6, thesis 4.1). */
  get configuration(): Configuration {
    return this.configurations.last.configuration;
  }

  /** The log index of the active configuration, 0 for the one that the node was created with. */
  get configurationIndex(): number {
    return this.configurations.last.index;
  }

  get previousConfiguration(): Configuration {
    return this.configurations.previous.configuration;
  }

  /** The configuration that was active at `index`, which is not before the base of the log. */
  configurationAt(index: number): Configuration {
    return this.configurations.at(index).configuration;
  }

  /** Returns true if this node votes in the configuration. A node with another disk than its member's does not. */
  isVoterIn(configuration: Configuration): boolean {
    const { id, disk } = this.config;
    return isVoter(configuration, id) && this.rules.isDiskOfMember(configuration.disks?.[id], disk);
  }

  /** Undefined for this node and for nodes that are not members. */
  findPeer(id: NodeId): Peer | undefined {
    for (const peer of this.peers) if (peer.id === id) return peer;
    return undefined;
  }

  /** The cluster was created. Does nothing if the node has a configuration already. */
  initialize(configuration: Configuration): void {
    if (this.configurationIndex > 0 || this.configuration.voters.length > 0) return;
    this.configurations.restore({ index: 0, configuration }, this.log.lastIndex);
    this.onConfigurationChanged('cluster-created');
    this.resetElectionTimer();
  }

  beginTurn(nowUs: number): void {
    this.nowUs = nowUs;
    this.effects = [];
    this.lastIndexBefore = this.log.lastIndex;
  }

  /** Completes the turn's write and applies what was committed. Returns the effects of the turn. */
  endTurn(): readonly Effect[] {
    const { effects, write, log } = this;
    this.heartbeatDue = false;
    if (this.halted !== undefined) return effects.filter(({ type }) => type !== 'persist' && type !== 'send');
    if (write !== undefined) {
      write.sequence = this.durability.begin(this.term, this.votedFor, log.lastIndex);
      write.term = this.rules.termToPersist(this.term, log.lastTerm);
      this.tracer?.noteDuty('save-term', write.term === this.term);
      write.votedFor = this.rules.voteToPersist(this.votedFor);
      write.votedForDisk = write.votedFor === undefined ? undefined : this.votedForDisk;
      this.tracer?.noteDuty('save-vote', write.votedFor === this.votedFor);
      if (this.changedFrom > 0) {
        if (this.changedFrom <= this.lastIndexBefore) write.truncateFrom = this.changedFrom;
        write.entries = log.slice(Math.max(this.changedFrom, log.base.index + 1), log.lastIndex);
      }
      if (this.replacedFrom > 0) write.truncateFrom = this.replacedFrom;
      this.write = undefined;
      this.changedFrom = 0;
      this.replacedFrom = 0;
    }
    if (this.lastApplied < this.commitIndex) {
      const until = Math.min(this.commitIndex, this.lastApplied + (this.config.maxAppliedPerStep ?? Infinity));
      effects.push({ type: 'apply', entries: log.slice(this.lastApplied + 1, until) });
      this.lastApplied = until;
    }
    return effects;
  }

  addEffect(effect: Effect): void {
    this.effects.push(effect);
  }

  /** Call this only if `observe` is set. */
  emit(event: RaftEvent): void {
    this.effects.push({ type: 'event', event });
  }

  /** §5.1. A pre-vote names a term that its sender has not entered. */
  compareTerm(messageTerm: number, isPreVote = false): ReturnType<Rules['compareTerms']> {
    const result = this.rules.compareTerms(messageTerm, this.term);
    this.tracer?.note('term', { messageTerm, currentTerm: this.term, isPreVote, result });
    return result;
  }

  /** Returns true if the node answers a message of an older term (§5.1). */
  answersStaleTerm(): boolean {
    const answers = this.rules.repliesToStaleTerm();
    this.tracer?.noteDuty('answer-stale-term', answers);
    return answers;
  }

  /** Returns true if the node does the work of a leader. `isRequest`: a client has asked for it. */
  leads(isRequest = false): boolean {
    const result = this.rules.actsAsLeader(this.role);
    this.tracer?.note('leads', { role: this.role, term: this.term, leader: this.leader, isRequest, result });
    return result;
  }

  /** Ignores a message that no correct node would send. */
  ignoreImpossible(from: NodeId, messageType: string, rule: RuleId = 'not-understood'): void {
    this.tracer?.note('admission', { result: 'impossible' });
    this.ignore(from, messageType, rule);
  }

  /** Reports that a message changed nothing. */
  ignore(from: NodeId, messageType: string, rule: RuleId): void {
    if (this.observe) this.emit({ type: 'message-ignored', from, messageType, rule });
  }

  /** The addressee of a reply to the message that is being handled. */
  get forDisk(): DiskId {
    return this.senderDisk ?? UNNAMED_DISK;
  }

  /** Sends a message that depends on no write, or after the write `afterSequence`. */
  send(to: NodeId, message: Sent, afterSequence = 0): void {
    this.effects.push({ type: 'send', to, message, afterSequence });
  }

  /** Sends a message once the current term and vote are durable. */
  sendAfterVote(to: NodeId, message: Sent): void {
    this.send(to, message, this.findPendingVoteWrite());
  }

  /** The write that must be durable before the node acts on its term and vote, 0 for none. */
  findPendingVoteWrite(): number {
    const { voteSequence, durableSequence } = this.durability;
    const awaited = this.rules.sendAfterWrite(voteSequence, durableSequence);
    this.tracer?.noteDuty('save-before-sending', awaited > 0 || voteSequence <= durableSequence);
    return awaited;
  }

  /** Acknowledges the log up to `index` once it is durable. */
  acknowledge(to: NodeId, message: Sent, index: number): void {
    const sequence = this.durability.sequenceHolding(index);
    const { durableSequence } = this.durability;
    const awaited = this.rules.acknowledgeAfterWrite(sequence, durableSequence);
    this.tracer?.noteDuty('save-before-acknowledging', awaited > 0 || sequence <= durableSequence);
    this.send(to, message, awaited);
  }

  /**
   * Stops the node, because its state is impossible. Writes and sends of this turn are lost, as in a crash. This event is
   * emitted even without observers, because every host must react.
   */
  halt(reason: string): void {
    this.halted = reason;
    this.emit({ type: 'halted', reason });
  }

  setTermAndVote(term: number, votedFor: NodeId | undefined, candidateDisk?: DiskId): void {
    const disk = votedFor === undefined ? undefined : candidateDisk;
    if (term === this.term && votedFor === this.votedFor && disk === this.votedForDisk) return;
    this.term = term;
    this.votedFor = votedFor;
    this.votedForDisk = disk;
    this.openWrite();
    this.durability.onVoteChanged();
  }

  /** Appends at least one entry. `from` is the leader that sent it, undefined on the leader itself. The array is shared from now on. */
  append(entries: readonly Entry[], from: NodeId | undefined): void {
    this.markChanged(this.log.lastIndex + 1);
    this.log.append(entries);
    if (this.observe) this.emit({ type: 'entries-appended', entries, from });
    for (const entry of entries) {
      if (entry.type !== 'configuration') continue;
      const wasJoint = this.isJoint;
      this.configurations.add(entry);
      const becomesJoint = isJoint(entry.configuration);
      const changeRule = becomesJoint ? 'joint-consensus' : 'joint-left';
      this.onConfigurationChanged(wasJoint === becomesJoint ? 'configuration-on-append' : changeRule);
    }
  }

  /** Removes the end of the log, because it conflicts with the log of the leader `by`. Committed entries never conflict. */
  truncateFrom(index: number, by: NodeId): void {
    const { commitIndex, log, term } = this;
    if (index <= commitIndex) {
      this.halt(
        `The log of ${by}, leader of term ${term}, conflicts with entry ${index}, but entries up to ${commitIndex} are committed (§5.4).`,
      );
      return;
    }
    const { lastIndex } = log;
    this.markChanged(index);
    log.truncateFrom(index);
    this.durability.truncateFrom(index);
    if (this.configurations.truncateFrom(index)) this.onConfigurationChanged('configuration-undone');
    if (this.observe) {
      this.emit({ type: 'entries-truncated', fromIndex: index, lastIndex, by, rule: 'overwrite-conflict' });
    }
  }

  /** Stores a snapshot in place of the previous one (§7). The log stays unchanged. */
  saveSnapshot(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.openWrite().snapshot = snapshot;
  }

  /** Removes the log up to the snapshot at `snapshotIndex`, except for the entries that are kept for slow followers (§7). */
  compactLog(snapshotIndex: number, keepsNone = false): void {
    const { log, lastApplied, rules } = this;
    const keepEntries = keepsNone ? 0 : countKept(this, snapshotIndex);
    const index = rules.compactionIndex(snapshotIndex, keepEntries, lastApplied);
    this.tracer?.note('compaction', { snapshotIndex, keepEntries, lastApplied, result: index });
    const term = log.termAt(index);
    if (index <= log.base.index || term === undefined) return;
    const place: LogPlace = { index, term };
    this.openWrite().compactTo = place;
    log.compactTo(place);
    this.configurations.compactTo(index);
    if (this.observe) this.emit({ type: 'log-compacted', index, term, rule: 'snapshot' });
  }

  /** Replaces the whole log and the state machine by a snapshot (Figure 13, steps 7 and 8). */
  replaceLog(snapshot: Snapshot): void {
    const { index, term } = snapshot;
    if (this.replacedFrom === 0) this.replacedFrom = this.log.base.index + 1;
    this.changedFrom = 0;
    this.openWrite().compactTo = { index, term };
    this.log.reset({ index, term });
    // Nothing of the new log is durable yet.
    this.durability.truncateFrom(1);
    this.commitIndex = index;
    this.lastApplied = index;
    this.effects.push({ type: 'restore', snapshot });
  }

  /** Uses the configuration of a received snapshot (§7). */
  restoreConfiguration(snapshot: Snapshot): void {
    const { index } = snapshot;
    const before = this.configuration;
    const configuration = this.rules.configurationAfterSnapshot(snapshot.configuration, this.configurationAt(index));
    this.tracer?.noteDuty('use-snapshot-members', isSameConfiguration(configuration, snapshot.configuration));
    this.configurations.restore({ index, configuration }, this.log.lastIndex);
    if (!isSameConfiguration(this.configuration, before)) this.onConfigurationChanged('configuration-from-snapshot');
  }

  /** Never decreases. Only a broken rule can lead past the end of the log, and that stops the node. */
  commitTo(index: number, rule: RuleId): void {
    const { commitIndex: from, log } = this;
    if (!this.rules.raisesCommitIndex(index, from)) return;
    if (index > log.lastIndex) {
      this.halt(`It had to commit up to entry ${index}, but its log ends at ${log.lastIndex}.`);
      return;
    }
    this.commitIndex = index;
    if (this.role === 'leader' && this.config.adaptiveWindows === true) {
      this.commitWindow.acknowledge(log.bytesBetween(from, index), this.nowUs, this.config.electionTimeoutMinUs);
    }
    // The entries that a snapshot transfer would replace have arrived one by one.
    if (this.receiving !== undefined && this.receiving.index <= index) this.receiving = undefined;
    if (this.observe) this.emit({ type: 'commit-advanced', commitIndex: index, from, rule });
  }

  /** With manual elections only a leader has a timer, for its heartbeats. `deadlineUs` of the other nodes means nothing. */
  get isTimerStopped(): boolean {
    return this.config.manualTimers === true || (this.config.manualElections === true && this.role !== 'leader');
  }

  setDeadline(deadlineUs: number): void {
    if (deadlineUs === this.deadlineUs || this.config.manualTimers === true) return;
    this.deadlineUs = deadlineUs;
    if (this.observe) this.emit({ type: 'timer-set', deadlineUs });
  }

  /** Sets the timer anew, because the old one may be much longer than the new times. */
  setTiming(timing: RaftTiming): void {
    this.config = { ...this.config, ...timing };
    this.quorumCheckUs = 0;
    if (this.role === 'leader') this.setDeadline(Math.min(this.deadlineUs, this.nowUs + timing.heartbeatUs));
    else this.resetElectionTimer();
  }

  /** Each timeout has a new random length, so that split votes are rare and do not repeat (§5.2). */
  resetElectionTimer(): void {
    this.tracer?.resetElectionTimer();
    if (this.config.manualElections === true) return;
    this.setDeadline(this.nowUs + this.drawElectionTimeout());
  }

  private drawElectionTimeout(): number {
    return between(this.random, this.config.electionTimeoutMinUs, this.config.electionTimeoutMaxUs);
  }

  private openWrite(): NonNullable<typeof this.write> {
    if (this.write !== undefined) return this.write;
    const { term, votedFor, votedForDisk } = this;
    this.write = { type: 'persist', sequence: 0, term, votedFor, votedForDisk, truncateFrom: undefined, entries: [] };
    this.effects.push(this.write);
    return this.write;
  }

  private markChanged(index: number): void {
    this.openWrite();
    if (this.changedFrom === 0 || index < this.changedFrom) this.changedFrom = index;
  }

  private onConfigurationChanged(rule: RuleId): void {
    this.updatePeers();
    if (!this.observe) return;
    const { index, configuration } = this.configurations.last;
    this.emit({ type: 'configuration-changed', index, configuration, rule });
  }

  /** Adapts the peers to the active configuration. What is known about remaining peers stays. */
  private updatePeers(): void {
    const { configuration } = this;
    const { voters, outgoing, disks } = configuration;
    const { id: self } = this.config;
    const isVoting = this.isVoterIn(configuration);
    this.isIncoming = isVoting && voters.includes(self);
    this.isOutgoing = isVoting && outgoing.includes(self);
    this.isJoint = isJoint(configuration);
    // The new voters may have another majority.
    this.quorumCheckUs = 0;
    const others = membersOf(configuration).filter((id) => id !== self);
    this.peers = others.map((id) => {
      const disk = disks?.[id];
      const known = this.findPeer(id);
      const peer =
        known !== undefined && known.disk === disk ? known : new Peer(id, disk, this.log.lastIndex + 1, this.nowUs);
      peer.isIncoming = this.rules.countsInQuorum(voters.includes(id));
      peer.isOutgoing = outgoing.includes(id);
      return peer;
    });
  }
}

/** How many entries stay in the log behind a snapshot. Within `keepBytes`, a leader also keeps those that its followers still need. */
function countKept({ config, log, role, peers, nowUs }: RaftCore, snapshotIndex: number): number {
  const { keepEntries = 0, keepBytes = Infinity } = config;
  if (keepBytes === Infinity) return keepEntries;
  // A follower that is catching up would otherwise need the next snapshot as soon as it has this one.
  // A follower is silent while it installs a snapshot, which takes seconds for a large one.
  const isInstalling = ({ sending }: Peer): boolean =>
    sending !== undefined && sending.heldBytes > 0 && sending.snapshot.index >= log.base.index;
  const answering = peers.filter(
    (peer) => role === 'leader' && (nowUs - peer.lastContactUs < config.electionTimeoutMaxUs || isInstalling(peer)),
  );
  const lacking = answering.map(({ sending, matchIndex }) => snapshotIndex - (sending?.snapshot.index ?? matchIndex));
  const wanted = Math.max(keepEntries, ...lacking);
  for (let kept = 0; kept < wanted; kept += 1) {
    const before = snapshotIndex - kept - 1;
    if (before < log.base.index || log.bytesBetween(before, snapshotIndex) > keepBytes) return kept;
  }
  return wanted;
}

export function isSameConfiguration(one: Configuration, other: Configuration): boolean {
  return keyOf(one) === keyOf(other);
}

/** Equal configurations have equal keys, whatever the order of their fields. */
function keyOf({ voters, outgoing, learners, autoLeave, joining = [], disks = {} }: Configuration): string {
  return JSON.stringify([
    voters,
    outgoing,
    learners,
    autoLeave,
    joining,
    Object.entries(disks).sort(([one], [other]) => (one < other ? -1 : 1)),
  ]);
}
