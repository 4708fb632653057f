import { expect, it, onTestFinished, vi } from 'vitest';
import { LeadershipHandover } from '../../../../src/adapter/server/node/leadership-handover.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { bytes, OneNode, refusal, success } from '../../../core/raft/one-node.ts';
import { silentLogger } from '../../../../src/adapter/server/system/logger.ts';

/** A leader whose follower n2 is up to date, while n3 receives a snapshot. */
function createSendingLeader(): OneNode {
  const one = new OneNode().lead().flush().propose(1).flush().receive('n2', success(1, 2));
  one.turn({ type: 'snapshot-taken', index: 2, data: bytes(10) }).flush();
  return one.receive('n3', refusal(1, 1, 1));
}

function createHandover(
  one = createSendingLeader(),
  lowDisks = ['n2'],
): { readonly handover: LeadershipHandover; readonly targets: NodeId[] } {
  const targets: NodeId[] = [];
  const handover = new LeadershipHandover({
    driver: () => ({ id: 'n1', core: one.node, isSnapshotBehind: false }),
    connectedPeers: () => ['n2', 'n3'],
    hasLowDisk: (peer) => lowDisks.includes(peer),
    logger: silentLogger,
    transfer: (to) => Promise.resolve(targets.push(to)),
    hasFailed: () => targets.length > 0,
  });
  return { handover, targets };
}

it('a leader does not hand over to a voter that still receives a snapshot', async () => {
  const { handover, targets } = createHandover();
  await handover.handOver();
  expect(targets).toEqual(['n2']);
});

it('a leader with a nearly full disk hands over only after its peers had a second to report their disks', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { handover, targets } = createHandover();
  const counts = [true, true, false, true, true, true].map((isOnlyLowDisk) => {
    vi.advanceTimersByTime(500);
    handover.checkSpace(isOnlyLowDisk);
    return targets.length;
  });
  expect(counts).toEqual([0, 0, 0, 0, 0, 1]);
});

it('an idle leader hands over to the voter that answered last', async () => {
  const one = new OneNode().lead().flush().receive('n2', success(1, 1));
  one.nowUs += 1_000;
  const { handover, targets } = createHandover(one.receive('n3', success(1, 1)), []);
  await handover.handOver();
  expect(targets).toEqual(['n3']);
});

it('a write is overdue from three seconds after its start until it ends', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { handover } = createHandover();
  const write = handover.watchWrite(Promise.resolve());
  const states = [2_999, 1].map((stepMs) => {
    vi.advanceTimersByTime(stepMs);
    return handover.isWriteOverdue;
  });
  await write;
  expect([...states, handover.isWriteOverdue]).toEqual([false, true, false]);
});
