import { expect, test } from 'vitest';
import { Durability, MAX_PENDING_WRITES } from '../../../src/core/raft/durability.ts';
import { below, chance, createRandom } from '../../../src/core/raft/random.ts';
import { appendEntries, entry, OneNode, success } from './one-node.ts';

test('writes become durable in order, and one confirmation can cover several', () => {
  const durability = new Durability(4);
  expect(durability.begin(1, undefined, 5)).toBe(1);
  expect(durability.begin(1, undefined, 7)).toBe(2);
  expect(durability.begin(2, 'n2', 7)).toBe(3);
  expect(durability.complete(2)).toMatchObject({ sequence: 2, term: 1 });
  expect([durability.durableSequence, durability.durableIndex]).toEqual([2, 7]);
  expect(durability.complete(2)).toBeUndefined();
  expect(durability.complete(1)).toBeUndefined();
  expect(durability.complete(3)).toMatchObject({ sequence: 3, term: 2, votedFor: 'n2' });
});

test('a write that is confirmed after a truncation counts only for the remaining entries', () => {
  const durability = new Durability(2);
  durability.begin(1, undefined, 6);
  durability.truncateFrom(4);
  durability.begin(2, undefined, 6);
  durability.complete(1);
  expect(durability.durableIndex).toBe(3);
  durability.complete(2);
  expect(durability.durableIndex).toBe(6);
});

test('a truncation of durable entries decreases the durable index at once', () => {
  const durability = new Durability(9);
  durability.truncateFrom(5);
  expect(durability.durableIndex).toBe(4);
});

test('an entry waits for the first write that contains it, or for the write of this turn if it is new', () => {
  const durability = new Durability(2);
  durability.begin(1, undefined, 4);
  durability.begin(1, undefined, 6);
  expect([2, 3, 4, 5, 6, 7].map((index) => durability.sequenceHolding(index))).toEqual([0, 1, 1, 2, 2, 3]);
});

test('an acknowledgement also waits for the current term and vote', () => {
  const durability = new Durability(2);
  durability.begin(1, undefined, 4);
  durability.onVoteChanged();
  durability.begin(2, undefined, 4);
  expect(durability.sequenceHolding(1)).toBe(2);
  expect(durability.sequenceHolding(4)).toBe(2);
});

test(`beyond ${MAX_PENDING_WRITES} pending writes the newest are merged, and never count for more than is durable`, () => {
  let longest = 0;
  for (let seed = 0; seed < 12; seed++) {
    const random = createRandom(seed, 'durability');
    const durability = new Durability(0);
    // The expected state: the same writes in an unlimited list, each with the last index that it still covers.
    let writes: { sequence: number; term: number; lastIndex: number }[] = [];
    let lastIndex = 0;
    let durable = { sequence: 0, lastIndex: 0 };
    for (let step = 0; step < 3 * MAX_PENDING_WRITES; step++) {
      if (chance(random, 0.02) && lastIndex > 0) {
        lastIndex = below(random, lastIndex);
        durability.truncateFrom(lastIndex + 1);
        const kept = lastIndex;
        writes = writes.map((write) => ({ ...write, lastIndex: Math.min(write.lastIndex, kept) }));
        durable = { ...durable, lastIndex: Math.min(durable.lastIndex, lastIndex) };
      }
      lastIndex += below(random, 3);
      const term = 1 + (step >> 6);
      writes.push({ sequence: durability.begin(term, undefined, lastIndex), term, lastIndex });
      if (!chance(random, 0.002)) continue;
      longest = Math.max(longest, durability['pending'].length);
      const sequence = durable.sequence + 1 + below(random, writes.length);
      const write = durability.complete(sequence);
      const held = writes.filter((one) => one.sequence <= sequence);
      durable = { sequence, lastIndex: Math.max(durable.lastIndex, ...held.map((one) => one.lastIndex)) };
      writes = writes.filter((one) => one.sequence > sequence);
      expect(write?.sequence).toBe(sequence);
      expect(durability.durableSequence).toBe(sequence);
      expect(durability.durableIndex).toBeLessThanOrEqual(durable.lastIndex);
      expect(write?.term).toBeLessThanOrEqual(held.at(-1)?.term ?? 0);
    }
    longest = Math.max(longest, durability['pending'].length);
    // The confirmation of the last write covers the whole log again.
    expect(durability.complete(durability.sequence)).toMatchObject({ lastIndex, sequence: 3 * MAX_PENDING_WRITES });
    expect([durability.durableIndex, durability['pending']]).toEqual([lastIndex, []]);
  }
  expect(longest).toBe(MAX_PENDING_WRITES);
});

test('an acknowledgement that depends on merged writes waits for the last of them', () => {
  const durability = new Durability(0);
  for (let index = 1; index <= MAX_PENDING_WRITES + 5; index++) durability.begin(1, undefined, index);
  expect(durability.sequenceHolding(MAX_PENDING_WRITES - 1)).toBe(MAX_PENDING_WRITES - 1);
  expect(durability.sequenceHolding(MAX_PENDING_WRITES + 1)).toBe(MAX_PENDING_WRITES + 5);
  durability.complete(MAX_PENDING_WRITES + 2);
  expect(durability.durableIndex).toBe(MAX_PENDING_WRITES);
  durability.complete(MAX_PENDING_WRITES + 5);
  expect(durability.durableIndex).toBe(MAX_PENDING_WRITES + 5);
});

test('a leader counts its own log only after its entry is durable', () => {
  const one = new OneNode().lead().receive('n2', success(1, 1));
  // n2 has the entry. The leader's own copy completes the majority only once it is durable.
  expect(one.node.commitIndex).toBe(0);
  one.flush();
  expect(one.event('durable')).toMatchObject({ durableIndex: 1 });
  expect(one.node.commitIndex).toBe(1);
});

test('followers can commit an entry without the leader’s disk', () => {
  const one = new OneNode().lead().receive('n2', success(1, 1)).receive('n3', success(1, 1));
  expect(one.node.durableIndex).toBe(0);
  expect(one.node.commitIndex).toBe(1);
});

test('one confirmation can cover several writes, and a repeated one has no effect', () => {
  const one = new OneNode().lead().propose(1).propose(2).flush();
  expect(one.event('durable')).toMatchObject({ sequence: 4, durableIndex: 3, term: 1, votedFor: 'n1' });
  expect(one.flush().effects).toEqual([]);
  expect(one.flush(1).effects).toEqual([]);
});

test('a late confirmation does not make entries durable that were removed', () => {
  const one = new OneNode().lead().propose(1);
  const { sequence } = one.only('persist');
  one.receive('n3', appendEntries(2, [0, 0], [entry(1, 2), entry(2, 2)]));
  one.flush(sequence);
  expect(one.event('durable')).toMatchObject({ term: 1, votedFor: 'n1', durableIndex: 0 });
  one.flush();
  expect(one.event('durable')).toMatchObject({ term: 2, votedFor: undefined, durableIndex: 2 });
});

test('a confirmation of a write from an earlier term does not count for later entries', () => {
  const one = new OneNode().lead().propose(1).propose(2);
  const stale = one.only('persist').sequence;
  one.receive('n3', appendEntries(2, [0, 0], [entry(1, 2)]));
  one.timeOut();
  const vote = one.only('persist').sequence;
  one.receive('n2', { type: 'request-vote-reply', term: 3, granted: true }).flush(stale).flush(vote);
  expect(one.node.role).toBe('leader');
  one.propose(3);
  expect([one.node.lastIndex, one.node.durableIndex]).toEqual([3, 1]);
  one.receive('n2', success(3, 3));
  expect(one.node.commitIndex).toBe(0);
  one.flush();
  expect(one.node.commitIndex).toBe(3);
});

test('writes have consecutive numbers and repeat the current term and vote', () => {
  const one = new OneNode().lead();
  expect(one.only('persist')).toMatchObject({ sequence: 2, term: 1, votedFor: 'n1' });
  expect(one.propose(1).only('persist').sequence).toBe(3);
});
