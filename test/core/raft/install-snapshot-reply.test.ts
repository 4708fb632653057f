import { describe, expect, test } from 'vitest';
import type { RaftConfig } from '../../../src/core/raft/config.ts';
import type { InstallSnapshot } from '../../../src/core/raft/message.ts';
import {
  OneNode,
  appendEntries,
  bytes,
  installSnapshot,
  installSnapshotReply,
  refusal,
  success,
  coreOf,
} from './one-node.ts';

/** A leader of term 1 that has compacted its log up to entry 4. It sends its snapshot of 10 bytes in chunks of 4. n3 has no entries. */
function leader(config: Partial<RaftConfig> = {}): OneNode {
  const one = new OneNode({ config: { snapshotChunkBytes: 4, ...config } }).lead().flush().propose(1, 2, 3).flush();
  one.receive('n2', success(1, 4));
  expect(one.node.commitIndex).toBe(4);
  return one.turn({ type: 'snapshot-taken', index: 4, data: bytes(10) }).flush();
}

/** The same leader after it has learned that the log of n3 is empty. */
function sendingLeader(config: Partial<RaftConfig> = {}): OneNode {
  return leader(config).receive('n3', refusal(1, 1, 1));
}

/** A leader that has sent n3 the first chunk of a snapshot of 2 MB. */
function sendingLargeChunks(): OneNode {
  const one = new OneNode({ config: { snapshotChunkBytes: 300_000 } }).lead().flush().receive('n2', success(1, 1));
  one.turn({ type: 'snapshot-taken', index: 1, data: bytes(2_000_000) }).flush();
  return one
    .propose(1)
    .timeOut()
    .receive('n3', refusal(1, 1, 1));
}

const chunkTo = (one: OneNode, peer: string): InstallSnapshot => one.sent[peer] as InstallSnapshot;

describe('§7: a leader that has compacted entries which a follower needs', () => {
  test('sends its snapshot, one chunk at a time', () => {
    const one = sendingLeader();
    expect(one.sent).toEqual({ n3: installSnapshot(1, [4, 1], { length: 4 }) });
    expect(one.only('send').afterSequence).toBe(0);
    expect(one.node.progress('n3')).toMatchObject({ state: 'snapshot', nextIndex: 5, matchIndex: 0 });
    const change = one.events.filter(({ type }) => type === 'progress-changed').at(-1);
    expect(change).toMatchObject({ peer: 'n3', state: 'snapshot', rule: 'snapshot-needed' });
    expect(one.event('snapshot-progress')).toMatchObject({ peer: 'n3', index: 4, heldBytes: 0, totalBytes: 10 });
    one.receive('n3', installSnapshotReply(1, [4, 1], { nextOffset: 4 }));
    expect(chunkTo(one, 'n3')).toEqual(installSnapshot(1, [4, 1], { offset: 4, length: 4 }));
    one.receive('n3', installSnapshotReply(1, [4, 1], { offset: 4, nextOffset: 8 }));
    expect(chunkTo(one, 'n3')).toEqual(installSnapshot(1, [4, 1], { offset: 8 }));
    expect(one.event('snapshot-progress')).toMatchObject({ heldBytes: 8 });
  });

  test('sends no entries until the transfer is complete', () => {
    const one = sendingLeader().propose(4);
    expect(one.sent['n3']).toBeUndefined();
    expect(one.sent['n2']).toMatchObject({ type: 'append-entries' });
  });

  test('repeats an unanswered chunk with the heartbeat', () => {
    const one = sendingLeader();
    const first = chunkTo(one, 'n3');
    expect(chunkTo(one.timeOut(), 'n3')).toEqual(first);
    expect(one.sent['n2']).toMatchObject({ type: 'append-entries', entries: [] });
  });

  test('repeats only the first byte of a large chunk', () => {
    const one = sendingLargeChunks().receive('n3', installSnapshotReply(1, [1, 1], { nextOffset: 1 }));
    expect([chunkTo(one, 'n3').offset, chunkTo(one, 'n3').data.length]).toEqual([1, 65_536]);
    expect([chunkTo(one.timeOut(), 'n3').offset, chunkTo(one, 'n3').data.length]).toEqual([1, 1]);
  });

  test('keeps its chunks small on a slow link', () => {
    const one = sendingLargeChunks();
    for (let count = 0; count < 8; count++) {
      const { offset, data } = chunkTo(one, 'n3');
      expect(data.length).toBeLessThanOrEqual(65_536);
      // 20 ms of latency, and 8 Mbit/s.
      one.nowUs += 20_000 + data.length;
      one.receive('n3', installSnapshotReply(1, [1, 1], { offset, nextOffset: offset + data.length }));
    }
  });

  test.each([0, 200_000])(
    'doubles its chunks up to the limit with a round trip of %i µs, and shrinks them when an answer is late',
    (roundTripUs) => {
      const one = sendingLargeChunks();
      const lengths = [0, 0, 0, 0, (2 / 3) * one.config.electionTimeoutMinUs, 0].map((delayUs) => {
        const { offset, data } = chunkTo(one, 'n3');
        one.nowUs += roundTripUs + delayUs;
        one.receive('n3', installSnapshotReply(1, [1, 1], { offset, nextOffset: offset + data.length }));
        return data.length;
      });
      expect(lengths).toEqual([1, 65_536, 131_072, 262_144, 300_000, 150_000]);
    },
  );

  test.each([
    { keepBytes: 1_000, base: 4 },
    { keepBytes: 150, base: 6 },
  ])('keeps the entries after a snapshot that it is sending, up to $keepBytes bytes', ({ keepBytes, base }) => {
    const one = new OneNode({ config: { snapshotChunkBytes: 4, keepBytes, sizeOf: () => 100 } }).lead().flush();
    one.propose(1, 2, 3).flush().receive('n2', success(1, 4));
    one.turn({ type: 'snapshot-taken', index: 4, data: bytes(10), freesSpace: true }).flush();
    one
      .receive('n3', refusal(1, 1, 1))
      .propose(4, 5, 6)
      .flush()
      .receive('n2', success(1, 7));
    one.turn({ type: 'snapshot-taken', index: 7, data: bytes(10) });
    expect(one.node.log.base.index).toBe(base);
  });

  test.each([
    { follower: 'holds a part of it', heldBytes: 4, base: 4, sentIndex: 4 },
    { follower: 'has never answered', heldBytes: 0, base: 7, sentIndex: 7 },
  ])(
    'with keepBytes sends snapshot $sentIndex to a silent follower that $follower',
    ({ heldBytes, base, sentIndex }) => {
      const config = { snapshotChunkBytes: 4, keepBytes: 1_000, sizeOf: () => 100 };
      const one = new OneNode({ config }).lead().flush().propose(1, 2, 3).flush().receive('n2', success(1, 4));
      one.turn({ type: 'snapshot-taken', index: 4, data: bytes(10), freesSpace: true }).flush();
      one.receive('n3', refusal(1, 1, 1));
      one.receive('n3', installSnapshotReply(1, [4, 1], { nextOffset: heldBytes }));
      one.nowUs += one.config.electionTimeoutMaxUs;
      one.propose(4, 5, 6).flush().receive('n2', success(1, 7));
      one.turn({ type: 'snapshot-taken', index: 7, data: bytes(10) });
      expect([one.node.log.base.index, chunkTo(one.timeOut(), 'n3').lastIndex]).toEqual([base, sentIndex]);
    },
  );

  test.each([
    { follower: 'answers', heldBytes: 0, isSilent: false, sentIndex: 4 },
    { follower: 'is silent in the middle', heldBytes: 4, isSilent: true, sentIndex: 7 },
    { follower: 'is silent at the last chunk', heldBytes: 8, isSilent: true, sentIndex: 4 },
  ])(
    'sends snapshot $sentIndex after the log has moved on, if the follower $follower',
    ({ heldBytes, isSilent, sentIndex }) => {
      const one = sendingLeader({ keepBytes: 0, sizeOf: () => 100 });
      one.receive('n3', installSnapshotReply(1, [4, 1], { nextOffset: heldBytes }));
      if (isSilent) one.nowUs += one.config.electionTimeoutMaxUs;
      one.propose(4, 5, 6).flush().receive('n2', success(1, 7));
      one.turn({ type: 'snapshot-taken', index: 7, data: bytes(10) });
      expect([one.node.log.base.index, chunkTo(one.timeOut(), 'n3').lastIndex]).toEqual([7, sentIndex]);
    },
  );

  test('continues where the follower says, even at the start', () => {
    const one = sendingLeader().receive('n3', installSnapshotReply(1, [4, 1], { nextOffset: 4 }));
    one.receive('n3', installSnapshotReply(1, [4, 1], { offset: 4, nextOffset: 0 }));
    expect(chunkTo(one, 'n3').offset).toBe(0);
    one.receive('n3', installSnapshotReply(1, [4, 1], { offset: 0, nextOffset: 8 }));
    expect(chunkTo(one, 'n3').offset).toBe(8);
  });

  test('ignores replies that are late, repeated, impossible or about another snapshot', () => {
    const one = sendingLeader().receive('n3', installSnapshotReply(1, [4, 1], { nextOffset: 4 }));
    const before = JSON.stringify(coreOf(one.node).peers);
    for (const late of [
      installSnapshotReply(1, [4, 1], { nextOffset: 4 }),
      installSnapshotReply(1, [3, 1], { offset: 4, nextOffset: 8 }),
      installSnapshotReply(1, [4, 1], { offset: 4, nextOffset: 11 }),
    ]) {
      one.receive('n3', late);
      expect(one.event('message-ignored')).toMatchObject({ rule: 'late-reply' });
      expect([JSON.stringify(coreOf(one.node).peers), one.all('send')]).toEqual([before, []]);
    }
    expect(one.receive('n3', refusal(1, 1, 1)).event('message-ignored')).toMatchObject({ rule: 'late-reply' });
  });

  test('continues with the log after the snapshot is installed', () => {
    const one = sendingLeader().propose(4);
    one.receive('n3', installSnapshotReply(1, [4, 1], { offset: 8, nextOffset: 10, matchIndex: 4 }));
    expect(one.node.progress('n3')).toMatchObject({ state: 'replicate', matchIndex: 4, nextIndex: 6 });
    expect(one.node.progress('n3')?.sending).toBeUndefined();
    expect(one.sent['n3']).toMatchObject({ type: 'append-entries', prevLogIndex: 4, prevLogTerm: 1 });
  });

  test('finishes a transfer before it sends a newer snapshot', () => {
    const one = sendingLeader().propose(4).flush().receive('n2', success(1, 5));
    one.turn({ type: 'snapshot-taken', index: 5, data: bytes(3) }).flush();
    one.receive('n3', installSnapshotReply(1, [4, 1], { nextOffset: 4 }));
    expect(chunkTo(one, 'n3')).toMatchObject({ lastIndex: 4, offset: 4 });
    one.receive('n3', installSnapshotReply(1, [4, 1], { offset: 8, nextOffset: 10, matchIndex: 4 }));
    expect(chunkTo(one, 'n3')).toMatchObject({ lastIndex: 5, offset: 0, done: true });
  });

  test('ends the transfer if a late reply shows that the log is enough', () => {
    const one = sendingLeader({ keepEntries: 2 });
    expect(one.node.log.base.index).toBe(2);
    one.receive('n3', success(1, 3, 2));
    expect(one.node.progress('n3')).toMatchObject({ state: 'replicate', matchIndex: 3, nextIndex: 5 });
  });

  test('steps down after a reply with a higher term, and ignores one with an older term', () => {
    const one = sendingLeader();
    expect(one.receive('n3', installSnapshotReply(0, [4, 1])).event('message-ignored')).toBeDefined();
    expect(one.receive('n3', installSnapshotReply(2, [4, 1])).node.role).toBe('follower');
    one.flush().receive('n3', installSnapshotReply(2, [4, 1], { nextOffset: 4 }));
    expect(one.event('message-ignored')).toMatchObject({ rule: 'late-reply' });
  });

  test('after a conflict, first sends entries from the start of its log', () => {
    const one = leader().propose(4);
    one.receive('n3', { ...refusal(1, 5, 2, 7), prevLogIndex: 5 });
    expect(one.node.progress('n3')).toMatchObject({ state: 'probe', nextIndex: 5 });
    expect(one.sent['n3']).toMatchObject({ type: 'append-entries', prevLogIndex: 4 });
    one.receive('n3', refusal(1, 4, 2, 7));
    expect(one.node.progress('n3')?.state).toBe('snapshot');
  });

  test('starts a new transfer in a new term', () => {
    const one = sendingLeader().receive('n2', appendEntries(2, [5, 1]));
    one.receive('n2', appendEntries(2, [4, 1])).flush();
    expect(one.lead().node.progress('n3')).toMatchObject({ state: 'replicate' });
    expect(one.node.progress('n3')?.sending).toBeUndefined();
  });
});

test('a leader refuses a removal after which the majority needs a voter that is receiving a snapshot', () => {
  const one = leader({ catchUpRounds: true, keepsMajority: true }).receive('n3', success(1, 1));
  one
    .propose(4)
    .flush()
    .receive('n3', refusal(1, 4, 2));
  expect(one.node.progress('n3')).toMatchObject({ state: 'snapshot', matchIndex: 1 });
  expect(one.change({ type: 'remove', node: 'n2' }).only('membership-refused').reason).toBe('voter-behind');
  expect(one.change({ type: 'remove', node: 'n3' }).node.configuration.voters).toEqual(['n1', 'n2']);
});
