import { describe, expect, test } from 'vitest';
import { appendEntries, logOf, OneNode, requestVote, success } from './one-node.ts';
import type { RequestVoteReply } from '../../../src/core/raft/message.ts';
import type { Rules } from '../../../src/core/raft/rules.ts';

test('a node starts as a follower with the state from its disk, and reports that first', () => {
  const one = new OneNode({ term: 3, votedFor: 'n2', log: logOf(1, 3) });
  expect(one.events).toEqual([
    {
      type: 'started',
      term: 3,
      votedFor: 'n2',
      lastIndex: 2,
      lastTerm: 3,
      configuration: one.node.configuration,
      deadlineUs: one.node.deadlineUs,
    },
  ]);
  expect(one.effects).toHaveLength(1);
  expect(one.node.role).toBe('follower');
  expect(one.node.durableIndex).toBe(2);
  expect(one.node.commitIndex).toBe(0);
});

test('§5.2 every election timeout is a new random time from the configured range', () => {
  const waits = new Set<number>();
  const one = new OneNode();
  for (let election = 0; election < 50; election++) {
    const wait = one.node.deadlineUs - one.nowUs;
    expect(wait).toBeGreaterThanOrEqual(150_000);
    expect(wait).toBeLessThan(300_000);
    waits.add(wait);
    one.timeOut();
  }
  expect(waits.size).toBeGreaterThan(45);
});

test('§5.2 nodes with the same seed have different election timeouts', () => {
  const deadlines = ['n1', 'n2', 'n3', 'n4', 'n5'].map(
    (id) => new OneNode({ config: { id }, members: ['n1', 'n2', 'n3', 'n4', 'n5'] }).node.deadlineUs,
  );
  expect(new Set(deadlines).size).toBe(5);
});

test('§5.2 a follower that times out starts a new term, votes for itself and requests all other votes', () => {
  const one = new OneNode({ term: 3, votedFor: 'n2', log: logOf(1, 3) }).timeOut();
  const { node } = one;
  expect([node.role, node.term, node.votedFor, node.leader]).toEqual(['candidate', 4, 'n1', undefined]);
  expect([...node.votes]).toEqual([['n1', true]]);
  expect(one.only('persist')).toMatchObject({ term: 4, votedFor: 'n1', entries: [], truncateFrom: undefined });
  const request = { type: 'request-vote', term: 4, lastLogIndex: 2, lastLogTerm: 3 };
  expect(one.sent).toEqual({ n2: request, n3: request });
  expect(one.event('became-candidate')).toMatchObject({ term: 4, lastLogIndex: 2, lastLogTerm: 3 });
  expect(one.event('timer-set').deadlineUs).toBe(node.deadlineUs);
});

test('a candidate requests votes only after its own vote is durable', () => {
  const one = new OneNode().timeOut();
  const { sequence } = one.only('persist');
  expect(one.all('send').map(({ afterSequence }) => afterSequence)).toEqual([sequence, sequence]);
});

test('§5.2 a candidate that is not elected starts an election in a new term at its next timeout', () => {
  const one = new OneNode().timeOut().flush();
  one.receive('n2', { type: 'request-vote-reply', term: 1, granted: false });
  one.timeOut();
  expect([one.node.role, one.node.term]).toEqual(['candidate', 2]);
  expect([...one.node.votes]).toEqual([['n1', true]]);
});

test('a timer that fires early does nothing', () => {
  const one = new OneNode();
  one.nowUs = one.node.deadlineUs - 1;
  expect(one.turn({ type: 'timer' }).effects).toEqual([]);
});

test('time-out-now starts an election at once; a leader ignores it', () => {
  const one = new OneNode().turn({ type: 'time-out-now' });
  expect([one.node.role, one.node.term]).toEqual(['candidate', 1]);
  one.turn({ type: 'time-out-now' });
  expect([one.node.role, one.node.term]).toEqual(['candidate', 2]);
  const leader = new OneNode().lead();
  expect(leader.turn({ type: 'time-out-now' }).effects).toEqual([]);
});

test('§5.2 a candidate with a majority of votes becomes the leader and appends a no-op (§8)', () => {
  const one = new OneNode({ members: ['n1', 'n2', 'n3', 'n4', 'n5'], term: 1, log: logOf(1, 1) }).timeOut().flush();
  one.receive('n2', { type: 'request-vote-reply', term: 2, granted: true });
  expect(one.event('vote-counted')).toMatchObject({ from: 'n2', granted: true, votes: 2, needed: 3 });
  expect(one.node.role).toBe('candidate');
  one.receive('n3', { type: 'request-vote-reply', term: 2, granted: true });
  expect([one.node.role, one.node.leader]).toEqual(['leader', 'n1']);
  expect(one.event('became-leader')).toMatchObject({ term: 2, lastIndex: 2, peers: ['n2', 'n3', 'n4', 'n5'] });
  const noOp = { type: 'no-op', index: 3, term: 2 };
  expect(one.event('entries-appended')).toMatchObject({ entries: [noOp], from: undefined });
  expect(one.only('persist')).toMatchObject({ entries: [noOp], truncateFrom: undefined });
  const append = { type: 'append-entries', prevLogIndex: 2, prevLogTerm: 1, entries: [noOp], leaderCommit: 0 };
  for (const peer of ['n2', 'n3', 'n4', 'n5']) expect(one.sent[peer]).toMatchObject(append);
  expect(one.node.deadlineUs).toBe(one.nowUs + 50_000);
});

test('a candidate does not become the leader before its own vote is durable', () => {
  const one = new OneNode().timeOut();
  one.receive('n2', { type: 'request-vote-reply', term: 1, granted: true });
  expect(one.node.role).toBe('candidate');
  one.flush();
  expect(one.node.role).toBe('leader');
});

test('a single node elects itself and commits alone, once its writes are durable', () => {
  const one = new OneNode({ members: ['n1'] }).timeOut();
  expect(one.node.role).toBe('candidate');
  expect(one.all('send')).toEqual([]);
  one.flush();
  expect([one.node.role, one.node.commitIndex]).toEqual(['leader', 0]);
  one.flush();
  expect(one.node.commitIndex).toBe(1);
  one.propose(1);
  expect(one.node.commitIndex).toBe(1);
  one.flush();
  expect(one.only('apply').entries).toMatchObject([{ index: 2, command: 'p1' }]);
});

test('§5.1 a node refuses a request of an older term and reports its current term', () => {
  const one = new OneNode({ term: 3 }).receive('n2', requestVote(2, 9, 1));
  expect(one.sent).toEqual({ n2: { type: 'request-vote-reply', term: 3, granted: false, forDisk: '' } });
  expect(one.event('vote-cast')).toMatchObject({ granted: false, rule: 'stale-term', votedFor: undefined });
  expect(one.node.term).toBe(3);
});

test('§5.1 a node adopts a higher term even if it refuses the vote, and replies after that is durable', () => {
  const one = new OneNode({ term: 1, votedFor: 'n3', log: logOf(1, 1) }).receive('n2', requestVote(5, 1, 1));
  expect(one.event('term-advanced')).toMatchObject({ term: 5, from: 'n2' });
  expect(one.only('persist')).toMatchObject({ term: 5, votedFor: undefined });
  expect(one.only('send').message).toEqual({ type: 'request-vote-reply', term: 5, granted: false, forDisk: '' });
  expect(one.only('send').afterSequence).toBe(one.only('persist').sequence);
});

test('§5.2 a node grants its vote first come, first served, and resets its election timer', () => {
  const one = new OneNode({ term: 1 });
  one.nowUs = 10;
  one.receive('n2', requestVote(2, 0, 0));
  expect(one.node.votedFor).toBe('n2');
  expect(one.event('vote-cast')).toMatchObject({ candidate: 'n2', granted: true, rule: 'vote-free', votedFor: 'n2' });
  expect(one.event('timer-set').deadlineUs).toBeGreaterThanOrEqual(150_010);
  one.receive('n3', requestVote(2, 0, 0));
  expect(one.node.votedFor).toBe('n2');
  expect(one.event('vote-cast')).toMatchObject({ candidate: 'n3', granted: false, rule: 'vote-taken', votedFor: 'n2' });
});

test('§5.2 a refused vote does not reset the election timer', () => {
  const one = new OneNode({ term: 1, log: logOf(1) });
  const { deadlineUs } = one.node;
  one.nowUs = 10;
  one.receive('n2', requestVote(2, 0, 0));
  expect(one.node.deadlineUs).toBe(deadlineUs);
});

test('§5.2 a node may repeat its vote without another write', () => {
  const one = new OneNode({ term: 2, votedFor: 'n2' }).receive('n2', requestVote(2, 0, 0));
  expect(one.event('vote-cast')).toMatchObject({ granted: true, rule: 'vote-repeat' });
  expect(one.all('persist')).toEqual([]);
  expect(one.only('send').afterSequence).toBe(0);
});

test('§5.4.1 a candidate with an outdated log gets no vote, and the event contains both logs', () => {
  const one = new OneNode({ term: 3, log: logOf(1, 2) }).receive('n2', requestVote(3, 7, 1));
  expect(one.event('vote-cast')).toMatchObject({
    granted: false,
    rule: 'log-behind',
    candidateLog: { lastIndex: 7, lastTerm: 1 },
    ownLog: { lastIndex: 2, lastTerm: 2 },
  });
  expect(one.node.votedFor).toBeUndefined();
});

test('a repeated vote waits for the write of the first one', () => {
  const one = new OneNode().receive('n2', requestVote(1, 0, 0));
  const { sequence } = one.only('persist');
  one.receive('n2', requestVote(1, 0, 0));
  expect(one.all('persist')).toEqual([]);
  expect(one.only('send').afterSequence).toBe(sequence);
  one.flush().receive('n2', requestVote(1, 0, 0));
  expect(one.only('send').afterSequence).toBe(0);
});

test('candidates and leaders vote for no other node in their term', () => {
  const candidate = new OneNode().timeOut().receive('n2', requestVote(1, 0, 0));
  expect(candidate.event('vote-cast')).toMatchObject({ granted: false, rule: 'vote-taken', votedFor: 'n1' });
  expect(candidate.node.role).toBe('candidate');
  const leader = new OneNode().lead();
  leader.receive('n3', requestVote(1, 0, 0));
  expect(leader.event('vote-cast')).toMatchObject({ granted: false, rule: 'vote-taken', votedFor: 'n1' });
  expect(leader.node.role).toBe('leader');
});

test('§5.1 a candidate or leader that sees a higher term steps down and may vote in it', () => {
  const leader = new OneNode().lead();
  leader.receive('n3', requestVote(2, 5, 1));
  expect([leader.node.role, leader.node.term, leader.node.votedFor]).toEqual(['follower', 2, 'n3']);
  expect(leader.event('became-follower')).toMatchObject({ term: 2, leader: undefined, rule: 'higher-term' });
  expect(leader.node.votes.size).toBe(0);
  expect(leader.node.progress('n2')).toBeUndefined();
  const candidate = new OneNode({ log: logOf(1), term: 1 }).timeOut();
  const { deadlineUs } = candidate.node;
  candidate.receive('n3', requestVote(9, 0, 0));
  expect([candidate.node.role, candidate.node.term, candidate.node.votedFor]).toEqual(['follower', 9, undefined]);
  expect(candidate.node.deadlineUs).toBe(deadlineUs);
});

test('a leader that steps down waits for an election timeout, not for its heartbeat', () => {
  const leader = new OneNode({ log: logOf(1), term: 1 }).lead();
  leader.receive('n3', requestVote(9, 0, 0));
  expect(leader.node.deadlineUs - leader.nowUs).toBeGreaterThanOrEqual(150_000);
  expect(leader.event('timer-set').deadlineUs).toBe(leader.node.deadlineUs);
});

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

function vote(term: number, granted = true): RequestVoteReply {
  return { type: 'request-vote-reply', term, granted };
}

test('§5.2 refused votes are recorded and elect no leader', () => {
  const one = new OneNode().timeOut().flush();
  one.receive('n2', vote(1, false)).receive('n3', vote(1, false));
  expect(one.event('vote-counted')).toMatchObject({ from: 'n3', granted: false, votes: 1, needed: 2 });
  expect(one.node.role).toBe('candidate');
  expect(Object.fromEntries(one.node.votes)).toEqual({ n1: true, n2: false, n3: false });
});

test('§5.2 a candidate counts each voter once, however often its reply arrives', () => {
  const one = new OneNode({ members: five }).timeOut().flush();
  one.receive('n2', vote(1)).receive('n2', vote(1)).receive('n2', vote(1));
  expect(one.event('message-ignored')).toMatchObject({ from: 'n2', rule: 'not-counted' });
  expect(one.node.role).toBe('candidate');
});

test('§5.2 a candidate does not count votes of an earlier election', () => {
  const one = new OneNode({ members: five }).timeOut().timeOut().flush();
  one.receive('n2', vote(1)).receive('n3', vote(1));
  expect(one.event('message-ignored')).toMatchObject({ from: 'n3', rule: 'stale-term' });
  expect([one.node.role, one.node.votes.size]).toEqual(['candidate', 1]);
});

test('§5.2 a node that is no longer a candidate counts no votes', () => {
  const follower = new OneNode({ term: 1 }).receive('n2', vote(1));
  expect(follower.event('message-ignored')).toMatchObject({ rule: 'not-counted' });
  const leader = new OneNode().lead().receive('n3', vote(1));
  expect(leader.effects).toHaveLength(1);
  expect(leader.event('message-ignored')).toMatchObject({ rule: 'not-counted' });
});

test('§5.1 a reply with a higher term ends the candidacy', () => {
  const one = new OneNode().timeOut().flush().receive('n2', vote(7, false));
  expect([one.node.role, one.node.term, one.node.votedFor]).toEqual(['follower', 7, undefined]);
  expect(one.event('term-advanced')).toMatchObject({ term: 7, from: 'n2' });
  expect(one.only('persist')).toMatchObject({ term: 7, votedFor: undefined });
});

test('nodes that are not members have no vote', () => {
  const one = new OneNode().timeOut().flush().receive('n9', vote(1)).receive('n1', vote(1));
  expect(one.event('message-ignored')).toMatchObject({ from: 'n1', rule: 'not-understood' });
  expect(one.node.role).toBe('candidate');
});

const sticky = { config: { leaderStickiness: true } };

/** A follower in term 3 that has just received a heartbeat from the leader n2. */
const follower = (rules?: Partial<Rules>): OneNode =>
  new OneNode({ ...sticky, term: 3, ...(rules && { rules }) }).receive('n2', appendEntries(3, [0, 0]));

describe('thesis 4.2.3: a node that recently heard from a leader', () => {
  test('ignores a vote request and its term', () => {
    const one = follower().receive('n3', requestVote(9, 5, 3));
    expect([one.node.term, one.node.leader, one.node.votedFor]).toEqual([3, 'n2', undefined]);
    expect(one.event('message-ignored')).toMatchObject({
      from: 'n3',
      messageType: 'request-vote',
      rule: 'leader-heard',
    });
    expect(one.all('send')).toEqual([]);
    expect(one.all('persist')).toEqual([]);
  });

  test('votes again once the leader has been silent for the minimum election timeout', () => {
    const one = follower();
    one.nowUs = 149_999;
    expect(one.receive('n3', requestVote(9, 0, 0)).node.term).toBe(3);
    one.nowUs = 150_000;
    expect(one.receive('n3', requestVote(9, 0, 0)).event('vote-cast')).toMatchObject({ granted: true, term: 9 });
  });

  test('votes in an election that the leader started (thesis 3.10)', () => {
    const one = follower().receive('n3', { ...requestVote(4, 0, 0), transfer: true });
    expect(one.event('vote-cast')).toMatchObject({ granted: true, candidate: 'n3', term: 4 });
    const strict = follower({ ignoresVoteRequest: (hasRecentContact) => hasRecentContact });
    expect(strict.receive('n3', { ...requestVote(4, 0, 0), transfer: true }).node.term).toBe(3);
  });

  test('still adopts a higher term from a leader or from a reply', () => {
    expect(follower().receive('n3', appendEntries(5, [0, 0])).node.leader).toBe('n3');
    expect(follower().receive('n3', { type: 'request-vote-reply', term: 7, granted: false }).node.term).toBe(7);
  });

  test('forgets the contact with a leader of an older term', () => {
    const one = follower().receive('n3', { ...requestVote(4, 0, 0), transfer: true });
    expect(one.receive('n2', requestVote(5, 0, 0)).event('vote-cast')).toMatchObject({ granted: true, term: 5 });
  });

  test('ignores vote requests as a leader only while a majority answers it', () => {
    const one = new OneNode(sticky).lead().flush();
    one.nowUs += 100_000;
    one.receive('n2', success(1, 1));
    one.nowUs += 149_999;
    expect(one.receive('n3', requestVote(9, 5, 5)).node.role).toBe('leader');
    one.nowUs += 1;
    expect(one.receive('n3', requestVote(9, 5, 5)).node.role).toBe('follower');
  });

  test('ignores no vote request without the option', () => {
    const one = new OneNode({ term: 3 }).receive('n2', appendEntries(3, [0, 0])).receive('n3', requestVote(9, 0, 0));
    expect(one.node.term).toBe(9);
  });
});
