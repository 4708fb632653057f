import type { RaftCore } from './core.ts';
import type { TransferRefusal } from './event.ts';
import { giveUpLease, isWaitingForLease } from './lease.ts';
import { UNNAMED_DISK, type NodeId } from './types.ts';

/** Starts a leadership transfer (thesis 3.10). The leader then refuses proposals, so that `to` can catch up. */
export function handleTransferLeadership(core: RaftCore, to: NodeId): void {
  const reason = core.leads() ? refusalOf(core, to) : 'not-leader';
  if (reason !== 'not-leader') core.tracer?.note('transfer-target', { to, result: reason ?? true });
  if (reason !== undefined) {
    core.addEffect({ type: 'transfer-refused', to, reason });
    if (core.observe) core.emit({ type: 'transfer-refused', to, reason, rule: 'transfer' });
    return;
  }
  const untilUs = core.nowUs + core.config.electionTimeoutMaxUs;
  core.transfer = { to, untilUs };
  if (core.observe) core.emit({ type: 'transfer-started', to, untilUs, rule: 'transfer' });
  completeTransferIfCaughtUp(core);
}

function refusalOf(core: RaftCore, to: NodeId): TransferRefusal | undefined {
  if (to === core.config.id) return 'already-leader';
  const peer = core.findPeer(to);
  if (peer === undefined) return 'no-such-peer';
  if (!peer.isIncoming && !peer.isOutgoing) return 'not-a-voter';
  return core.transfer === undefined ? undefined : 'transferring';
}

/** Gives the transfer up when its time is over. Otherwise each heartbeat repeats TimeoutNow, which may have been lost. */
export function checkTransfer(core: RaftCore): void {
  const { transfer } = core;
  if (transfer === undefined) return;
  if (core.nowUs >= transfer.untilUs) {
    core.tracer?.note('transfer-deadline', { to: transfer.to, result: false });
    core.transfer = undefined;
    if (core.observe) core.emit({ type: 'transfer-timed-out', to: transfer.to, rule: 'transfer-timeout' });
  } else if (core.heartbeatDue) {
    completeTransferIfCaughtUp(core);
  }
}

/** Asks the target to start an election once it has the whole log of the leader. */
export function completeTransferIfCaughtUp(core: RaftCore): void {
  const { log, term, transfer } = core;
  if (transfer === undefined) return;
  const { matchIndex, disk = UNNAMED_DISK } = core.findPeer(transfer.to) ?? {};
  const result = matchIndex === log.lastIndex;
  core.tracer?.note('target-caught-up', {
    to: transfer.to,
    matchIndex: matchIndex ?? 0,
    lastIndex: log.lastIndex,
    result,
  });
  if (!result) return;
  // Voters will not wait for a lease in this election, so none may exist. The next heartbeat tries again.
  if (isWaitingForLease(core)) return;
  giveUpLease(core, transfer.to);
  core.send(transfer.to, { type: 'timeout-now', term, forDisk: disk });
}

/** A removed leader asks the most up-to-date voter to start an election. If that fails, an election timeout follows. */
export function transferAfterRemoval(core: RaftCore): void {
  const voters = core.peers.filter(({ isIncoming }) => isIncoming);
  const [best] = voters.sort((one, other) => other.matchIndex - one.matchIndex);
  if (best === undefined || isWaitingForLease(core)) return;
  giveUpLease(core, best.id);
  core.send(best.id, { type: 'timeout-now', term: core.term, forDisk: best.disk ?? UNNAMED_DISK });
}
