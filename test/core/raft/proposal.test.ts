import { expect, test } from 'vitest';
import { appendEntries, OneNode, refusal, success } from './one-node.ts';
import type { RaftConfig } from '../../../src/core/raft/config.ts';

test('only a leader accepts proposals, and other nodes name the leader if they know it', () => {
  const one = new OneNode({ term: 1 }).propose(7);
  expect(one.effects).toEqual([{ type: 'proposal-refused', proposalId: 7, reason: 'not-leader', leader: undefined }]);
  one.receive('n3', appendEntries(1, [0, 0])).propose(8);
  expect(one.only('proposal-refused')).toMatchObject({ proposalId: 8, leader: 'n3' });
  one.timeOut().propose(9);
  expect(one.only('proposal-refused')).toMatchObject({ proposalId: 9, leader: undefined });
});

test('a leader appends, writes and sends a proposal in the same turn, without waiting for its own disk', () => {
  const one = new OneNode().lead().propose(7);
  const command = { type: 'command', index: 2, term: 1, command: 'p7' };
  expect(one.only('proposal-accepted')).toEqual({ type: 'proposal-accepted', proposalId: 7, index: 2, term: 1 });
  expect(one.event('entries-appended')).toMatchObject({ entries: [command], from: undefined });
  expect(one.only('persist')).toMatchObject({ truncateFrom: undefined, entries: [command] });
  for (const send of one.all('send')) {
    expect(send).toMatchObject({ afterSequence: 0, message: { prevLogIndex: 1, prevLogTerm: 1, entries: [command] } });
  }
  expect(one.all('send').map(({ to }) => to)).toEqual(['n2', 'n3']);
});

test('the proposals of one turn cause one write and one append per peer', () => {
  const one = new OneNode().lead().propose(1, 2, 3);
  expect(one.all('proposal-accepted').map(({ index }) => index)).toEqual([2, 3, 4]);
  expect(one.only('persist').entries).toHaveLength(3);
  expect(one.all('send')).toHaveLength(2);
});

test('a leader that sent appends to all peers postpones its next heartbeat', () => {
  const one = new OneNode().lead();
  one.nowUs += 20_000;
  one.propose(1);
  expect(one.node.deadlineUs).toBe(one.nowUs + 50_000);
  expect(one.event('timer-set')).toMatchObject({ deadlineUs: one.nowUs + 50_000 });
});

test('a leader refuses proposals beyond maxUncommittedEntries until it commits something', () => {
  const one = new OneNode({ config: { maxUncommittedEntries: 3 } }).lead().propose(1, 2, 3);
  expect(one.all('proposal-accepted')).toHaveLength(2);
  expect(one.only('proposal-refused')).toEqual({
    type: 'proposal-refused',
    proposalId: 3,
    reason: 'too-many-pending',
    leader: 'n1',
    limit: { unit: 'entries', max: 3 },
  });
  one.flush().receive('n2', success(1, 2)).propose(4, 5, 6);
  expect(one.all('proposal-accepted').map(({ proposalId }) => proposalId)).toEqual([4, 5]);
  expect(one.only('proposal-refused').proposalId).toBe(6);
});

test('a new leader appends its no-op even if it would refuse proposals', () => {
  const one = new OneNode({ config: { maxUncommittedEntries: 1 } }).lead().propose(1);
  expect(one.node.lastIndex).toBe(1);
  expect(one.only('proposal-refused').reason).toBe('too-many-pending');
});

test('a heartbeat sends an append to every peer, empty if the peer lacks nothing', () => {
  const one = new OneNode().lead();
  const due = one.node.deadlineUs;
  one.timeOut();
  expect(Object.keys(one.sent)).toEqual(['n2', 'n3']);
  expect(one.sent['n2']).toEqual(appendEntries(1, [1, 1]));
  expect(one.node.deadlineUs).toBe(due + 50_000);
});

// Each entry counts 100 bytes: 84 for its command, and 16 of overhead. The no-op counts 16.
const config: Partial<RaftConfig> = { sizeOf: () => 84, maxUncommittedBytes: 216 };

test('a leader refuses proposals beyond maxUncommittedBytes and reports the limit, until it commits something', () => {
  const one = new OneNode({ config }).lead().propose(1, 2, 3);
  expect(one.all('proposal-accepted')).toHaveLength(2);
  expect(one.only('proposal-refused')).toEqual({
    type: 'proposal-refused',
    proposalId: 3,
    reason: 'too-many-pending',
    leader: 'n1',
    limit: { unit: 'bytes', max: 216 },
  });
  one.flush().receive('n2', success(1, 2)).propose(4, 5, 6);
  expect(one.all('proposal-accepted')).toMatchObject([{ proposalId: 4 }, { proposalId: 5 }]);
  expect(one.only('proposal-refused')).toMatchObject({ proposalId: 6 });
});

test('a leader without uncommitted entries accepts a proposal of any size', () => {
  const one = new OneNode({ config: { ...config, maxUncommittedBytes: 1 } }).lead().flush();
  one.propose(1);
  expect(one.only('proposal-refused')).toMatchObject({ limit: { unit: 'bytes', max: 1 } });
  one.receive('n2', success(1, 1)).propose(2);
  expect(one.only('proposal-accepted')).toMatchObject({ index: 2 });
});

test('a new leader counts the uncommitted entries of earlier leaders', () => {
  const one = new OneNode({ config }).lead().propose(1).flush();
  one
    .receive('n2', refusal(5, 0, 0))
    .timeOut()
    .flush();
  one.receive('n2', { type: 'request-vote-reply', term: 6, granted: true });
  // A no-op, an entry and another no-op have 132 bytes, so one more entry fits.
  one.propose(2, 3);
  expect(one.all('proposal-accepted')).toHaveLength(1);
});

test('without sizeOf only the number of uncommitted entries is limited', () => {
  const one = new OneNode({ config: { maxUncommittedBytes: 1, maxUncommittedEntries: 5 } })
    .lead()
    .propose(1, 2, 3, 4, 5);
  expect(one.all('proposal-accepted')).toHaveLength(4);
  expect(one.only('proposal-refused')).toMatchObject({ limit: { unit: 'entries', max: 5 } });
});
