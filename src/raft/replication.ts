import { SNAPSHOT_CHUNK_BYTES } from './config.ts';
import type { RaftCore } from './core.ts';
import { isWaitingForLease, resetLease } from './lease.ts';
import type { AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply } from './message.ts';
import { mayHaveReached, quorumIndex } from './quorum.ts';
import { addRound, echoRound, onLeaderContact, recordRoundAck } from './reads.ts';
import type { RuleId } from './rule-catalog.ts';
import type { Peer, SentSnapshot } from './state.ts';
import { advanceTerm, becomeFollower } from './step-down.ts';
import { completeTransferIfCaughtUp } from './transfer.ts';
import type { Entry, NodeId } from './types.ts';

// The leader's side comes first, then the follower's. `install-snapshot.ts` is the follower's side of snapshots.

/** A candidate won the election (§5.2). It appends a no-op, because it can commit earlier entries only with one of its own (§5.4.2, §8). */
export function becomeLeader(core: RaftCore): void {
  const { log, term, config, reads, rules } = core;
  core.role = 'leader';
  core.leader = config.id;
  const lastIndex = rules.lastIndexAfterElection(log.lastIndex, core.commitIndex);
  if (lastIndex < log.lastIndex) core.truncateFrom(lastIndex + 1, config.id);
  for (const peer of core.peers) peer.reset(log.lastIndex + 1, core.nowUs);
  core.quorumCheckUs = 0;
  if (core.observe) {
    const peers = core.peers.map(({ id }) => id);
    core.emit({ type: 'became-leader', term, lastIndex: log.lastIndex, peers, rule: 'majority' });
  }
  reads.round = 0;
  reads.confirmedRound = 0;
  reads.open.length = 0;
  resetLease(core);
  if (rules.appendsNoOp()) core.append([{ type: 'no-op', index: log.lastIndex + 1, term }], undefined);
  requestHeartbeat(core);
}

/** The leader sends an append to every peer at the end of this turn, even an empty one. */
export function requestHeartbeat(core: RaftCore): void {
  core.heartbeatDue = true;
  core.setDeadline(core.nowUs + core.config.heartbeatUs);
}

/**
 * At the end of a leader's turn: sends an append to every peer that lacks entries, or several with `adaptiveWindows`. The leader waits neither for its own
 * disk nor for earlier answers (thesis 10.2.1), as long as the peer's window has room.
 */
export function sendAppends(core: RaftCore): void {
  const { heartbeatDue, peers, config } = core;
  const { lastIndex } = core.log;
  const { eagerCommit = false, commitDelayUs = 0 } = config;
  const eager = eagerCommit && commitDelayUs === 0;
  let message: AppendEntries | undefined;
  let sent = 0;
  for (const peer of peers) {
    if (heartbeatDue) probeIfSilent(core, peer);
    if (needsSnapshot(core, peer)) {
      if (sendSnapshot(core, peer)) sent++;
      continue;
    }
    const lacksEntries = peer.nextIndex <= lastIndex;
    if (!lacksEntries && !heartbeatDue && !eager) continue;
    const isFull = isWindowFull(core, peer);
    if (!heartbeatDue && !(lacksEntries && !isFull) && !(eager && lacksCommit(core, peer))) continue;
    const prevLogIndex = peer.nextIndex - 1;
    const end = isFull ? endOfHeartbeat(core, peer) : endOfAppend(core, prevLogIndex);
    // Peers with the same next index share one message.
    if (message?.prevLogIndex !== prevLogIndex || prevLogIndex + message.entries.length !== end) {
      message = createAppend(core, prevLogIndex, end);
    }
    core.send(peer.id, message);
    sent++;
    onAppendSent(core, peer, message, core.log.bytesBetween(prevLogIndex, end));
    if (config.adaptiveWindows === true) fillWindow(core, peer);
  }
  // Appends to all peers replace the next heartbeat. With leases they do not, because only a heartbeat renews the lease.
  const isHeartbeat = config.lease === undefined || heartbeatDue;
  if (isHeartbeat && sent === peers.length && sent > 0) core.setDeadline(core.nowUs + config.heartbeatUs);
  if (eagerCommit && !eager && peers.some((peer) => lacksCommit(core, peer))) {
    core.setDeadline(Math.min(core.deadlineUs, core.nowUs + commitDelayUs));
  }
}

/** Several small appends keep a slow link as busy as a large one, but the peer hears the leader and answers after each. */
function fillWindow(core: RaftCore, peer: Peer): void {
  while (peer.nextIndex <= core.log.lastIndex && !isWindowFull(core, peer)) {
    const prevLogIndex = peer.nextIndex - 1;
    const end = endOfAppend(core, prevLogIndex);
    const message = createAppend(core, prevLogIndex, end);
    core.send(peer.id, message);
    onAppendSent(core, peer, message, core.log.bytesBetween(prevLogIndex, end));
  }
}

function createAppend(core: RaftCore, prevLogIndex: number, end: number): AppendEntries {
  const { log } = core;
  return addRound(core, {
    type: 'append-entries',
    term: core.term,
    prevLogIndex,
    prevLogTerm: log.termAt(prevLogIndex) ?? 0,
    entries: log.slice(prevLogIndex + 1, end),
    leaderCommit: core.commitIndex,
  });
}

function onAppendSent(core: RaftCore, peer: Peer, message: AppendEntries, bytes: number): void {
  peer.commitSent = message.leaderCommit;
  if (peer.state === 'probe') {
    peer.probeSent = true;
  } else if (message.entries.length > 0) {
    peer.nextIndex += message.entries.length;
    peer.inFlight.add(peer.nextIndex - 1, bytes);
    if (core.observe) emitProgress(core, peer, isWindowFull(core, peer) ? 'window-full' : 'pipelining');
  }
}

/**
 * Returns true if the peer must answer before it gets more entries. A full window cannot block replication: the next
 * heartbeat goes without entries, and its answer either frees the window or shows that appends were lost.
 */
function isWindowFull({ maxInflightMessages, maxInflightBytes, config, nowUs }: RaftCore, peer: Peer): boolean {
  if (peer.state === 'probe') return peer.probeSent;
  const { messages, bytes } = peer.inFlight;
  if (messages >= maxInflightMessages || bytes >= maxInflightBytes) return true;
  return config.adaptiveWindows === true && bytes >= peer.window.sizeBytes(nowUs, config.electionTimeoutMinUs);
}

/** Repeats of a larger probe could fill the link. */
const MAX_REPEATED_BYTES = 4_096;

/** To a peer that must answer first, the heartbeat goes without entries, unless it repeats a small probe. */
function endOfHeartbeat(core: RaftCore, { state, nextIndex }: Peer): number {
  const end = state === 'probe' ? endOfAppend(core, nextIndex - 1) : nextIndex - 1;
  return core.log.bytesBetween(nextIndex - 1, end) > MAX_REPEATED_BYTES ? nextIndex - 1 : end;
}

/** The last index of an append after `prevLogIndex`. An entry that is larger than the limit is sent alone. */
function endOfAppend({ log, config }: RaftCore, prevLogIndex: number): number {
  const { maxEntriesPerAppend, maxBytesPerAppend = Infinity } = config;
  let end = Math.min(log.lastIndex, prevLogIndex + maxEntriesPerAppend);
  while (end > prevLogIndex + 1 && log.bytesBetween(prevLogIndex, end) > maxBytesPerAppend) end -= 1;
  return end;
}

/**
 * If a peer leaves its whole window unanswered for the minimum election timeout, the appends were probably lost. The leader
 * probes it from the last matching entry. With `probeSilent` a single unanswered append is enough.
 */
function probeIfSilent(core: RaftCore, peer: Peer): void {
  const { config, nowUs } = core;
  if (peer.state !== 'replicate' || peer.inFlight.messages === 0) return;
  if (nowUs - peer.lastContactUs < config.electionTimeoutMinUs) return;
  if (config.probeSilent !== true && !isWindowFull(core, peer)) return;
  // If the peer lacks compacted entries, its refusal says so.
  peer.probeFrom(Math.max(peer.matchIndex, core.log.base.index) + 1);
  emitProgress(core, peer, 'probe-silent');
}

/**
 * For `eagerCommit`: returns true if an idle peer does not know the commit index. For other peers the next append, which
 * their answer triggers, carries it.
 */
function lacksCommit({ commitIndex }: RaftCore, peer: Peer): boolean {
  return peer.commitSent < commitIndex && peer.state === 'replicate' && peer.matchIndex === peer.nextIndex - 1;
}

export function handleAppendEntriesReply(core: RaftCore, from: NodeId, message: AppendEntriesReply): void {
  const peer = acceptReply(core, from, message);
  if (peer === undefined) return;
  if (message.success) updateMatchIndex(core, peer, message.type, message.matchIndex);
  else backOff(core, peer, message);
}

/** Does what every reply to the leader requires. Returns its sender, or undefined if the reply has no further effect. */
function acceptReply(
  core: RaftCore,
  from: NodeId,
  message: AppendEntriesReply | InstallSnapshotReply,
): Peer | undefined {
  const comparison = core.rules.compareTerms(message.term, core.term);
  if (comparison === 'higher') {
    advanceTerm(core, message.term, from);
    return undefined;
  }
  const peer = core.findPeer(from);
  if (comparison === 'stale' || core.role !== 'leader' || peer === undefined) {
    core.ignore(from, message.type, comparison === 'stale' ? 'stale-term' : 'late-reply');
    return undefined;
  }
  peer.lastContactUs = core.nowUs;
  if (message.round !== undefined) recordRoundAck(core, peer, message.type, message.round);
  return peer;
}

/** The peer's log matches up to `matchIndex`. Replies may be late, repeated or reordered, so the index never decreases. */
function updateMatchIndex(core: RaftCore, peer: Peer, messageType: string, matchIndex: number): void {
  if (matchIndex > core.log.lastIndex) {
    core.ignore(peer.id, messageType, 'not-understood');
    return;
  }
  const endsSnapshot = peer.state === 'snapshot' && matchIndex >= core.log.base.index;
  if (endsSnapshot) {
    // The log holds everything that the peer still lacks.
    peer.sending = undefined;
    peer.state = 'replicate';
    peer.nextIndex = Math.max(matchIndex, peer.matchIndex) + 1;
  } else if (peer.state === 'snapshot' && matchIndex >= (peer.sending?.snapshot.index ?? 0)) {
    // The log was compacted further during the transfer, so the peer needs the next snapshot.
    peer.sending = undefined;
  }
  if (peer.state !== 'snapshot' && matchIndex >= peer.nextIndex - 1) {
    peer.state = 'replicate';
    peer.probeSent = false;
  }
  if (matchIndex <= peer.matchIndex) {
    if (endsSnapshot) emitProgress(core, peer, 'match-index');
    else if (matchIndex < peer.matchIndex) core.ignore(peer.id, messageType, 'late-reply');
    return;
  }
  peer.matchIndex = matchIndex;
  recordAcknowledgement(core, peer);
  if (peer.nextIndex <= matchIndex) peer.nextIndex = matchIndex + 1;
  emitProgress(core, peer, 'match-index');
  if (matchIndex > core.commitIndex) advanceCommit(core);
  if (core.transfer?.to === peer.id) completeTransferIfCaughtUp(core);
}

/** Frees the window up to the peer's new match index, and ends its catch-up round if that is reached. */
function recordAcknowledgement({ config, log, nowUs }: RaftCore, peer: Peer): void {
  const { inFlight, matchIndex, catchUpRound } = peer;
  const { bytes } = inFlight;
  inFlight.freeUpTo(matchIndex);
  if (config.adaptiveWindows === true) {
    peer.window.acknowledge(bytes - inFlight.bytes, nowUs, config.electionTimeoutMinUs);
  }
  const isLearner = !peer.isIncoming && !peer.isOutgoing;
  if (config.catchUpRounds !== true || !isLearner || matchIndex < (catchUpRound?.lastIndex ?? 0)) return;
  peer.caughtUpToUs = catchUpRound?.startUs ?? -Infinity;
  peer.catchUpRound = { lastIndex: log.lastIndex, startUs: nowUs };
}

/**
 * The peer refused an append, because its log does not match there. The leader goes back (§5.3) and probes until the logs
 * match, because the peer would refuse all later entries too. It ignores the refusals of other appends in the pipeline.
 */
function backOff(core: RaftCore, peer: Peer, message: AppendEntriesReply): void {
  const { log, rules } = core;
  const { prevLogIndex, conflictIndex, conflictTerm } = message;
  const isFresh =
    peer.state !== 'snapshot' &&
    (peer.state === 'probe' ? prevLogIndex === peer.nextIndex - 1 : prevLogIndex < peer.nextIndex);
  if (!isFresh || prevLogIndex <= peer.matchIndex) {
    core.ignore(peer.id, message.type, 'late-reply');
    return;
  }
  const lastIndexOfTerm = conflictTerm === undefined ? 0 : log.lastIndexOf(conflictTerm);
  const next = rules.nextIndexAfterRefusal(conflictIndex, lastIndexOfTerm);
  // After a conflict the logs may still match at the base of this log, so the leader tries that before a snapshot.
  const firstTried = conflictTerm !== undefined && prevLogIndex > log.base.index ? log.base.index + 1 : 0;
  // At least one entry back, but never behind the last matching one.
  peer.probeFrom(Math.max(peer.matchIndex + 1, Math.min(Math.max(next, firstTried), prevLogIndex)));
  emitProgress(core, peer, 'next-index-back-off');
}

/** Commits the entries that a quorum holds, if the last of them is of the leader's own term (§5.3, §5.4.2). */
export function advanceCommit(core: RaftCore): void {
  if (isWaitingForLease(core)) return;
  const own = core.rules.ownMatchIndex(core.durability.durableIndex, core.log.lastIndex);
  // Most replies do not complete a majority.
  if (!mayHaveReached(core, own, matchIndexOf, core.commitIndex + 1)) return;
  const index = quorumIndex(core, own, matchIndexOf);
  if (index > core.commitIndex && core.rules.canCommit(core.log.termAt(index) ?? 0, core.term)) {
    core.commitTo(index, 'commit-majority');
  }
}

const matchIndexOf = ({ matchIndex }: Peer): number => matchIndex;

function emitProgress(core: RaftCore, peer: Peer, rule: RuleId): void {
  if (!core.observe) return;
  const { id, nextIndex, matchIndex, state } = peer;
  const { messages, bytes } = peer.inFlight;
  core.emit({
    type: 'progress-changed',
    peer: id,
    nextIndex,
    matchIndex,
    state,
    inFlight: { messages, bytes },
    rule,
  });
}

/** Returns true if the leader has compacted the entry before the peer's next one (§7). */
function needsSnapshot({ log, snapshot }: RaftCore, { state, nextIndex }: Peer): boolean {
  return state === 'snapshot' || (nextIndex <= log.base.index && snapshot !== undefined);
}

/** Sends the next chunk if the last one is answered, or repeats it with the heartbeat. Returns true if it sent one. */
function sendSnapshot(core: RaftCore, peer: Peer): boolean {
  const sending = findSnapshotToContinue(core, peer) ?? startSnapshotTransfer(core, peer);
  if (sending === undefined || (sending.inFlight && !core.heartbeatDue)) return false;
  const { snapshot, heldBytes: offset } = sending;
  const totalBytes = snapshot.data.length;
  const { snapshotChunkBytes = SNAPSHOT_CHUNK_BYTES } = core.config;
  // Repeats of a large chunk could fill the link, so the heartbeat repeats only its first byte.
  const length =
    sending.inFlight && snapshotChunkBytes > SNAPSHOT_CHUNK_BYTES
      ? 1
      : Math.min(sending.chunkBytes, snapshotChunkBytes);
  // `slice` copies. A `subarray` would carry the whole snapshot into a message to another worker.
  const data = snapshot.data.slice(offset, offset + length);
  const message = addRound(core, {
    type: 'install-snapshot',
    term: core.term,
    lastIndex: snapshot.index,
    lastTerm: snapshot.term,
    configuration: snapshot.configuration,
    totalBytes,
    offset,
    data,
    done: offset + data.length === totalBytes,
  });
  core.send(peer.id, message);
  if (!sending.inFlight) sending.sentUs = core.nowUs;
  sending.inFlight = true;
  return true;
}

/**
 * With `keepBytes`, a silent follower gets the latest snapshot if the log no longer continues the earlier one. A follower that may have the
 * last of several chunks does not, because it is also silent while it writes the snapshot to a slow disk.
 */
function findSnapshotToContinue({ config, log, nowUs }: RaftCore, peer: Peer): SentSnapshot | undefined {
  const { sending, lastContactUs } = peer;
  const { keepBytes, snapshotChunkBytes = SNAPSHOT_CHUNK_BYTES, electionTimeoutMaxUs } = config;
  if (sending === undefined || keepBytes === undefined || sending.snapshot.index >= log.base.index) return sending;
  const { heldBytes, chunkBytes, snapshot } = sending;
  const isAtLastChunk = heldBytes > 0 && heldBytes + Math.min(chunkBytes, snapshotChunkBytes) >= snapshot.data.length;
  return isAtLastChunk || nowUs - lastContactUs < electionTimeoutMaxUs ? sending : undefined;
}

function startSnapshotTransfer(core: RaftCore, peer: Peer): SentSnapshot | undefined {
  const { snapshot } = core;
  if (snapshot === undefined) return undefined;
  peer.probeFrom(snapshot.index + 1);
  peer.state = 'snapshot';
  // Before chunks can grow, a single byte measures the latency.
  const canGrow = Math.min(core.config.snapshotChunkBytes ?? 0, snapshot.data.length) > SNAPSHOT_CHUNK_BYTES;
  peer.sending = {
    snapshot,
    heldBytes: 0,
    inFlight: false,
    sentUs: 0,
    fastestUs: Infinity,
    chunkBytes: canGrow ? 1 : SNAPSHOT_CHUNK_BYTES,
  };
  emitProgress(core, peer, 'snapshot-needed');
  emitSnapshotProgress(core, peer.id, peer.sending);
  return peer.sending;
}

function emitSnapshotProgress(core: RaftCore, peer: NodeId, { snapshot, heldBytes }: SentSnapshot): void {
  if (!core.observe) return;
  const { index, data } = snapshot;
  core.emit({ type: 'snapshot-progress', peer, index, heldBytes, totalBytes: data.length, rule: 'snapshot-chunk' });
}

/** The peer holds a part of the snapshot, or all of it and needs log entries again. */
export function handleInstallSnapshotReply(core: RaftCore, from: NodeId, message: InstallSnapshotReply): void {
  const peer = acceptReply(core, from, message);
  if (peer === undefined) return;
  if (message.matchIndex > 0) {
    updateMatchIndex(core, peer, message.type, message.matchIndex);
    return;
  }
  const { sending } = peer;
  const { offset, nextOffset } = message;
  // Only the reply to the unanswered chunk counts, so that late replies do not send the leader back.
  const isFresh =
    sending?.inFlight === true &&
    sending.heldBytes === offset &&
    sending.snapshot.index === message.lastIndex &&
    sending.snapshot.term === message.lastTerm &&
    nextOffset <= sending.snapshot.data.length;
  if (!isFresh) {
    core.ignore(from, message.type, 'late-reply');
    return;
  }
  sending.inFlight = false;
  if (nextOffset === sending.heldBytes) return;
  const elapsedUs = core.nowUs - sending.sentUs;
  sending.fastestUs = Math.min(sending.fastestUs, elapsedUs);
  sending.chunkBytes = nextChunkBytes(core, nextOffset - sending.heldBytes, elapsedUs - sending.fastestUs);
  sending.heldBytes = nextOffset;
  emitSnapshotProgress(core, from, sending);
}

/**
 * One chunk travels per round trip, so a long link needs large chunks. But the peer hears and answers nothing while a chunk is on a slow
 * link. So chunks grow only while their answers come at most a third of an election timeout later than the fastest one.
 */
function nextChunkBytes({ config }: RaftCore, answeredBytes: number, delayUs: number): number {
  const factor = Math.min(2, config.electionTimeoutMinUs / 3 / Math.max(1, delayUs));
  return Math.max(SNAPSHOT_CHUNK_BYTES, Math.floor(answeredBytes * factor));
}

/** A follower accepts or refuses entries (§5.3; Figure 2, AppendEntries RPC, receiver implementation). */
export function handleAppendEntries(core: RaftCore, from: NodeId, message: AppendEntries): void {
  const { log, rules } = core;
  if (rules.compareTerms(message.term, core.term) === 'stale') {
    // A node whose term is ahead could never rejoin if the leader did not learn that term.
    if (rules.repliesToStaleTerm()) refuse(core, from, message, 'stale-term');
    return;
  }
  if (!followLeader(core, from, message)) return;
  // Compacted entries are committed, so they are the same in every leader's log (§5.4, §7).
  const match =
    message.prevLogIndex < log.base.index
      ? 'log-matches'
      : rules.matchesPrevLog(message.prevLogTerm, log.termAt(message.prevLogIndex));
  if (match === 'log-matches') accept(core, from, message);
  else refuse(core, from, message, match);
}

/** Handles contact from the leader of the current or a higher term. Returns false if the node had to halt. */
export function followLeader(core: RaftCore, from: NodeId, message: AppendEntries | InstallSnapshot): boolean {
  if (core.rules.compareTerms(message.term, core.term) === 'higher') advanceTerm(core, message.term, from);
  const { leader, role, term } = core;
  if (role === 'leader') {
    core.halt(`It leads term ${term}, but ${from} sends entries as the leader of that term (§5.2).`);
    return false;
  }
  if (role !== 'follower') {
    becomeFollower(core, from, 'leader-of-term');
  } else if (leader === undefined) {
    core.leader = from;
    if (core.observe) core.emit({ type: 'leader-known', leader: from, term });
  } else if (leader !== from) {
    core.halt(`Term ${term} has two leaders: ${leader} and ${from} (§5.2).`);
    return false;
  }
  core.removedAt = undefined;
  core.leaderContactUs = core.nowUs;
  core.resetElectionTimer();
  onLeaderContact(core, from, message.leaseUs);
  return true;
}

function accept(core: RaftCore, from: NodeId, message: AppendEntries): void {
  const { entries, prevLogIndex } = message;
  const matchIndex = prevLogIndex + entries.length;
  if (core.observe) {
    core.emit({ type: 'append-accepted', from, matchIndex, entries: entries.length, rule: 'log-matches' });
  }
  const known = prevLogIndex === core.log.lastIndex ? 0 : removeConflicts(core, from, entries);
  if (core.halted !== undefined) return;
  if (known < entries.length) core.append(known === 0 ? entries : entries.slice(known), from);
  const commitIndex = core.rules.followerCommitIndex(message.leaderCommit, matchIndex, core.log.lastIndex);
  core.commitTo(commitIndex, 'commit-from-leader');
  const reply: AppendEntriesReply = {
    type: 'append-entries-reply',
    term: core.term,
    success: true,
    matchIndex,
    prevLogIndex,
    conflictIndex: 0,
    conflictTerm: undefined,
  };
  core.acknowledge(from, echoRound(message, reply), matchIndex);
}

/**
 * Removes the log from the first entry that conflicts with the leader's. Returns how many of the entries the log already
 * holds. A late message with fewer entries than the log must not remove any that match.
 */
function removeConflicts(core: RaftCore, from: NodeId, entries: readonly Entry[]): number {
  const { log, rules } = core;
  let known = 0;
  for (const { index, term } of entries) {
    // Compacted entries are committed, so they match.
    if (index >= log.base.index) {
      const ownTerm = log.termAt(index);
      if (ownTerm === undefined) break;
      if (rules.conflicts(ownTerm, term)) {
        core.truncateFrom(index, from);
        break;
      }
    }
    known++;
  }
  return known;
}

/**
 * Refuses the entries and tells the leader where to continue: after the end of a log that is too short, or at the first
 * entry of the conflicting term, so that the leader skips the whole term (§5.3).
 */
function refuse(
  core: RaftCore,
  from: NodeId,
  message: AppendEntries,
  rule: 'stale-term' | 'log-too-short' | 'log-conflict',
): void {
  const { log } = core;
  const { prevLogIndex, prevLogTerm } = message;
  const conflictTerm = rule === 'log-conflict' ? (log.termAt(prevLogIndex) ?? 0) : undefined;
  const ownEnd = rule === 'log-too-short' ? log.lastIndex + 1 : 0;
  const conflictIndex = conflictTerm === undefined ? ownEnd : log.firstIndexFrom(conflictTerm);
  if (core.observe) {
    const conflict = { prevLogIndex, prevLogTerm, conflictIndex, conflictTerm };
    core.emit({ type: 'append-refused', from, term: message.term, ...conflict, rule });
  }
  const reply: AppendEntriesReply = {
    type: 'append-entries-reply',
    term: core.term,
    success: false,
    matchIndex: 0,
    prevLogIndex,
    conflictIndex,
    conflictTerm,
  };
  core.sendAfterVote(from, echoRound(message, reply));
}
