import { MAX_SNAPSHOT_BYTES } from './config.ts';
import type { RaftCore } from './core.ts';
import type { SnapshotRefusal } from './event.ts';
import type { InstallSnapshot, InstallSnapshotReply, Sent } from './message.ts';
import { echoRound } from './reads.ts';
import type { ReceivedSnapshot } from './state.ts';
import type { NodeId, Snapshot } from './types.ts';
import { followLeader } from './follower.ts';

/** A follower receives a chunk of the leader's snapshot (§7; Figure 13, InstallSnapshot RPC, receiver implementation). */
export function handleInstallSnapshot(core: RaftCore, from: NodeId, message: InstallSnapshot): void {
  if (core.compareTerm(message.term) === 'stale') {
    if (core.answersStaleTerm()) reply(core, from, message, 0, 0);
    return;
  }
  if (!followLeader(core, from, message)) return;
  const isStale = core.rules.isStaleSnapshot(message.lastIndex, core.commitIndex);
  core.tracer?.note('new-snapshot', { lastIndex: message.lastIndex, commitIndex: core.commitIndex, result: !isStale });
  if (isStale) {
    // The node has committed everything that the snapshot contains, so it can acknowledge it.
    core.ignore(from, message.type, 'snapshot-stale');
    reply(core, from, message, message.totalBytes, message.lastIndex);
  } else if (message.totalBytes > (core.config.maxSnapshotBytes ?? MAX_SNAPSHOT_BYTES)) {
    core.ignoreImpossible(from, message.type);
  } else {
    receiveChunk(core, from, message);
  }
}

/** Assembles the snapshot. An unexpected chunk changes nothing, and the reply says which one is next. */
function receiveChunk(core: RaftCore, from: NodeId, message: InstallSnapshot): void {
  const held = findTransfer(core, from, message);
  const isNext = core.rules.isNextChunk(message.offset, held?.heldBytes ?? 0);
  core.tracer?.note('next-chunk', { offset: message.offset, heldBytes: held?.heldBytes ?? 0, result: isNext });
  if (!isNext) {
    core.ignore(from, message.type, 'snapshot-chunk');
    reply(core, from, message, held?.heldBytes ?? 0, 0);
    return;
  }
  const receiving = addChunk(held, from, message);
  const { index, term, heldBytes, totalBytes } = receiving;
  if (core.observe) {
    core.emit({ type: 'snapshot-chunk-received', from, index, heldBytes, totalBytes, rule: 'snapshot-chunk' });
  }
  if (!message.done) {
    core.receiving = receiving;
    reply(core, from, message, heldBytes, 0);
    return;
  }
  core.receiving = undefined;
  const data = receiving.buffer.subarray(0, heldBytes);
  install(core, from, { index, term, configuration: message.configuration, data });
  reply(core, from, message, totalBytes, index);
}

/** The transfer in progress, if the message belongs to it. */
function findTransfer({ receiving }: RaftCore, from: NodeId, message: InstallSnapshot): ReceivedSnapshot | undefined {
  const isSame =
    receiving?.from === from &&
    receiving.leaderTerm === message.term &&
    receiving.index === message.lastIndex &&
    receiving.term === message.lastTerm &&
    receiving.totalBytes === message.totalBytes;
  return isSame ? receiving : undefined;
}

/** Doubles the buffer when needed, so that a message that only announces a large snapshot costs no memory. */
function addChunk(held: ReceivedSnapshot | undefined, from: NodeId, message: InstallSnapshot): ReceivedSnapshot {
  const { data, offset, totalBytes, lastIndex, lastTerm } = message;
  const heldBytes = Math.min(offset + data.length, totalBytes);
  let buffer = held?.buffer ?? new Uint8Array(heldBytes);
  if (buffer.length < heldBytes) {
    buffer = new Uint8Array(Math.min(totalBytes, 2 * heldBytes));
    if (held !== undefined) buffer.set(held.buffer.subarray(0, held.heldBytes));
  }
  buffer.set(data, offset);
  return { from, leaderTerm: message.term, index: lastIndex, term: lastTerm, totalBytes, heldBytes, buffer };
}

/** Figure 13, steps 5 to 8. */
function install(core: RaftCore, from: NodeId, snapshot: Snapshot): void {
  const { index, term, data } = snapshot;
  const ownTerm = core.log.termAt(index);
  const keepsLog = core.rules.keepsLogAfterSnapshot(term, ownTerm);
  core.tracer?.note('snapshot-log', { last: { index, term }, ownTerm, result: keepsLog });
  core.saveSnapshot(snapshot);
  if (core.observe) {
    const rule = keepsLog ? 'snapshot-keeps-log' : 'snapshot-replaces-log';
    core.emit({ type: 'snapshot-installed', from, index, term, bytes: data.length, keepsLog, rule });
  }
  if (!keepsLog) core.replaceLog(snapshot);
  core.restoreConfiguration(snapshot);
  if (!keepsLog) return;
  // The log holds the entries that the snapshot replaces, so the node applies them from there.
  core.commitTo(index, 'snapshot-keeps-log');
  core.compactLog(index);
}

function reply(core: RaftCore, from: NodeId, request: InstallSnapshot, nextOffset: number, matchIndex: number): void {
  const { lastIndex, lastTerm, offset } = request;
  const place = { lastIndex, lastTerm, offset, nextOffset, matchIndex };
  // A node that has lost its chunks answers with the same numbers as one that refuses an earlier term.
  const origin = nextOffset === 0 && matchIndex === 0 && { requestTerm: request.term };
  const { term, forDisk } = core;
  const message: Sent<InstallSnapshotReply> = { type: 'install-snapshot-reply', term, forDisk, ...place, ...origin };
  if (matchIndex === 0) core.sendAfterVote(from, echoRound(request, message));
  else core.acknowledge(from, echoRound(request, message), matchIndex);
}

/** The host took a snapshot of the state machine up to `index` (§7). Each node does so on its own, because it contains only committed entries. */
export function handleSnapshotTaken(core: RaftCore, index: number, data: Uint8Array, freesSpace = false): void {
  const { log, observe } = core;
  const term = log.termAt(index);
  const reason = refusalOf(core, index, data.length) ?? (term === undefined ? 'not-applied' : undefined);
  core.tracer?.note('own-snapshot', { index, previous: core.snapshot?.index ?? 0, result: reason ?? true });
  if (reason !== undefined && observe) core.emit({ type: 'snapshot-refused', index, reason, rule: 'snapshot' });
  if (reason !== undefined || term === undefined) return;
  core.saveSnapshot({ index, term, configuration: core.configurationAt(index), data });
  if (observe) core.emit({ type: 'snapshot-taken', index, term, bytes: data.length, rule: 'snapshot' });
  core.compactLog(index, freesSpace);
}

function refusalOf(core: RaftCore, index: number, bytes: number): SnapshotRefusal | undefined {
  // The negation also refuses NaN.
  if (!(index <= core.lastApplied)) return 'not-applied';
  if (index <= (core.snapshot?.index ?? 0)) return 'nothing-new';
  // No node could continue from the snapshot of a node that is not a member yet.
  if (core.configurationAt(index).voters.length === 0) return 'no-members';
  return bytes > (core.config.maxSnapshotBytes ?? MAX_SNAPSHOT_BYTES) ? 'too-large' : undefined;
}
