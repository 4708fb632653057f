import type { RaftCore } from './core.ts';
import { resetLease } from './lease.ts';
import type { AppendEntries, AppendEntriesReply } from './message.ts';
import { addRound } from './reads.ts';
import type { Peer } from './state.ts';
import type { NodeId } from './types.ts';
import { needsSnapshot, sendSnapshot } from './snapshot-sender.ts';
import { acceptReply, emitProgress, lastMatchOf, updateMatchIndex } from './progress.ts';

/** A candidate won the election (§5.2). It appends a no-op, because it can commit earlier entries only with one of its own (§5.4.2, §8). */
export function becomeLeader(core: RaftCore): void {
  const { log, term, config, reads, rules, tracer } = core;
  core.role = 'leader';
  core.leader = config.id;
  const lastIndex = rules.lastIndexAfterElection(log.lastIndex, core.commitIndex);
  tracer?.noteDuty('keep-log', lastIndex === log.lastIndex);
  if (lastIndex < log.lastIndex) core.truncateFrom(lastIndex + 1, config.id);
  for (const peer of core.peers) {
    peer.reset(log.lastIndex + 1, rules.matchIndexAfterElection(peer.matchIndex), core.nowUs);
  }
  tracer?.noteDuty('reset-match-index', !core.peers.some(({ matchIndex }) => matchIndex > 0));
  core.quorumCheckUs = 0;
  if (core.observe) {
    const peers = core.peers.map(({ id }) => id);
    core.emit({ type: 'became-leader', term, lastIndex: log.lastIndex, peers, rule: 'majority' });
    // That event implies a `matchIndex` of 0, which only a broken rule changes.
    for (const peer of core.peers) if (peer.matchIndex > 0) emitProgress(core, peer, 'match-index-reset');
  }
  reads.round = 0;
  reads.confirmedRound = 0;
  reads.open.length = 0;
  resetLease(core);
  tracer?.noteDuty('append-no-op', config.noOp === false || rules.appendsNoOp());
  if (config.noOp !== false && rules.appendsNoOp()) {
    core.append([{ type: 'no-op', index: log.lastIndex + 1, term }], undefined);
  }
  requestHeartbeat(core);
}

/** The leader sends an append to every peer at the end of this turn, even an empty one. */
export function requestHeartbeat(core: RaftCore): void {
  core.heartbeatDue = true;
  core.setDeadline(core.nowUs + core.config.heartbeatUs);
}

/**
 * At the end of a leader's turn: sends an append to every peer that lacks entries, or several with `adaptiveWindows`. The leader waits neither for its own
 * disk nor for earlier answers (thesis 10.2.1, 10.2.2), as long as the peer's window has room.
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
    if (config.plainReplication === true) {
      if (sendPlainAppend(core, peer, heartbeatDue || (eager && lacksCommit(core, peer)))) sent++;
      continue;
    }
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

/**
 * Figure 2: sends the entries from `nextIndex` on, and leaves `nextIndex` to the reply. Returns true if it sent an append.
 *
 * The figure does not say how often to send. An append in every turn would answer each reply with more messages. So one that is not
 * due leaves only after a refusal, or if it reaches further than the one before. The heartbeat repeats lost appends.
 */
function sendPlainAppend(core: RaftCore, peer: Peer, isDue: boolean): boolean {
  const prevLogIndex = peer.nextIndex - 1;
  const end = endOfAppend(core, prevLogIndex);
  if (!isDue && end <= Math.max(prevLogIndex, peer.sentIndex)) return false;
  core.send(peer.id, createAppend(core, prevLogIndex, end));
  peer.sentIndex = end;
  peer.commitSent = core.commitIndex;
  return true;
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
  peer.probeFrom(Math.max(lastMatchOf(core, peer), core.log.base.index) + 1);
  emitProgress(core, peer, 'probe-silent');
}

/**
 * For `eagerCommit`: returns true if an idle peer does not know the commit index. For other peers the next append, which
 * their answer triggers, carries it.
 */
function lacksCommit({ commitIndex }: RaftCore, peer: Peer): boolean {
  if (peer.commitSent >= commitIndex || peer.state !== 'replicate') return false;
  return peer.matchIndex === peer.nextIndex - 1 && peer.sentIndex <= peer.matchIndex;
}

export function handleAppendEntriesReply(core: RaftCore, from: NodeId, message: AppendEntriesReply): void {
  const peer = acceptReply(core, from, message);
  if (peer === undefined) return;
  if (message.success) updateMatchIndex(core, peer, message.type, message.matchIndex);
  else backOff(core, peer, message);
}

/**
 * The peer refused an append, because its log does not match there. The leader goes back (§5.3) and probes until the logs
 * match, because the peer would refuse all later entries too. It ignores the refusals of other appends in the pipeline.
 */
function backOff(core: RaftCore, peer: Peer, message: AppendEntriesReply): void {
  const { log, rules } = core;
  const { prevLogIndex, conflictIndex, conflictTerm } = message;
  const { nextIndex, matchIndex, state } = peer;
  const isFresh = rules.isFreshRefusal(prevLogIndex, nextIndex, matchIndex, state);
  core.tracer?.note('refusal', { peer: peer.id, prevLogIndex, nextIndex, matchIndex, state, result: isFresh });
  if (!isFresh) {
    core.ignore(peer.id, message.type, 'late-reply');
    return;
  }
  if (core.config.plainReplication === true) {
    // All unanswered appends now start after `nextIndex`, so their refusals are late without the state `probe`.
    peer.nextIndex -= 1;
    peer.sentIndex = 0;
    emitProgress(core, peer, 'next-index-decrement');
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
