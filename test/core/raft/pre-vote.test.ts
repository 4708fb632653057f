import { describe, expect, test } from 'vitest';
import type { Rules } from '../../../src/core/raft/rules.ts';
import {
  appendEntries,
  type EventOf,
  logOf,
  OneNode,
  preVote,
  preVoteReply,
  requestVote,
  stateOf,
} from './one-node.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const asking = { config: { preVote: true } };

describe('thesis 9.6: a node that starts a pre-vote', () => {
  test('asks all voters about the next term, and changes neither its term, its vote nor its disk', () => {
    const one = new OneNode({ ...asking, term: 4, votedFor: 'n2', log: logOf(1, 3) }).timeOut();
    expect([one.node.role, one.node.term, one.node.votedFor, one.node.leader]).toEqual([
      'pre-candidate',
      4,
      'n2',
      undefined,
    ]);
    expect(one.event('became-pre-candidate')).toMatchObject({ term: 4, forTerm: 5, lastLogIndex: 2, lastLogTerm: 3 });
    expect(one.sent).toEqual({ n2: preVote(5, 2, 3), n3: preVote(5, 2, 3) });
    expect(one.all('persist')).toEqual([]);
    expect(one.node.deadlineUs).toBeGreaterThan(one.nowUs);
  });

  test('starts the election once a majority would vote for it', () => {
    const one = new OneNode({ ...asking, members: five, term: 4 }).timeOut().receive('n2', preVoteReply(4, 5));
    expect(one.event('vote-counted')).toMatchObject({ from: 'n2', votes: 2, needed: 3, rule: 'pre-vote-tally' });
    expect([one.node.role, one.node.term]).toEqual(['pre-candidate', 4]);
    one.receive('n3', preVoteReply(4, 5));
    expect(one.event('became-candidate')).toMatchObject({ term: 5, rule: 'pre-vote-tally' });
    expect(one.sent['n4']).toEqual(requestVote(5, 0, 0));
    expect(Object.fromEntries(one.node.votes)).toEqual({ n1: true });
  });

  test('asks again without replies, and stays in its term', () => {
    const one = new OneNode({ ...asking, term: 4 });
    for (let times = 0; times < 20; times++) one.timeOut();
    expect([one.node.role, one.node.term]).toEqual(['pre-candidate', 4]);
    expect(one.sent['n2']).toEqual(preVote(5, 0, 0));
  });

  test('starts the election at once as the only voter', () => {
    const one = new OneNode({ ...asking, members: ['n1'] }).timeOut().flush();
    expect([one.node.role, one.node.term]).toEqual(['leader', 1]);
  });

  test('starts another pre-vote after a lost election', () => {
    const one = new OneNode(asking).timeOut().receive('n2', preVoteReply(0, 1)).flush().timeOut();
    expect([one.node.role, one.node.term, one.node.votedFor]).toEqual(['pre-candidate', 1, 'n1']);
    expect(one.sent['n2']).toEqual(preVote(2, 0, 0));
  });

  test('follows the leader of its term when it hears from it', () => {
    const one = new OneNode({ ...asking, term: 2 })
      .timeOut()
      .receive('n2', preVoteReply(2, 3, false))
      .receive('n3', appendEntries(2, [0, 0]));
    expect([one.node.role, one.node.leader, one.node.votes.size]).toEqual(['follower', 'n3', 0]);
    expect(one.sent['n3']).toMatchObject({ type: 'append-entries-reply', success: true });
  });
});

describe('thesis 9.6: a node that receives a pre-vote request', () => {
  const castPreVote = (one: OneNode, term: number, index = 0, lastTerm = 0): EventOf<'pre-vote-cast'> =>
    one.receive('n2', preVote(term, index, lastTerm)).event('pre-vote-cast');

  test('grants it to a log that is up to date, without any change to its own state or timer', () => {
    const one = new OneNode({ term: 4, votedFor: 'n3', log: logOf(1, 2) });
    const before = stateOf(one.node);
    expect(castPreVote(one, 9, 2, 2)).toMatchObject({ granted: true, rule: 'pre-vote-free', term: 4, forTerm: 9 });
    expect(one.sent['n2']).toEqual(preVoteReply(4, 9));
    expect(one.all('persist')).toEqual([]);
    expect(stateOf(one.node)).toBe(before);
  });

  test('may grant several in one term', () => {
    const one = new OneNode({ term: 4 }).receive('n2', preVote(5, 0, 0)).receive('n3', preVote(5, 0, 0));
    expect(one.event('pre-vote-cast')).toMatchObject({ candidate: 'n3', granted: true });
  });

  test('refuses it to a log behind its own', () => {
    expect(castPreVote(new OneNode({ term: 4, log: logOf(1, 2) }), 5, 1, 1)).toMatchObject({
      granted: false,
      rule: 'log-behind',
    });
  });

  test('refuses it for an older term and reports its own', () => {
    const one = new OneNode({ term: 4 });
    expect(castPreVote(one, 3)).toMatchObject({ granted: false, rule: 'stale-term' });
    expect(one.sent['n2']).toEqual(preVoteReply(4, 3, false));
  });

  test('refuses it in its own term if it voted for another node', () => {
    expect(castPreVote(new OneNode({ term: 4, votedFor: 'n3' }), 4)).toMatchObject({
      granted: false,
      rule: 'vote-taken',
    });
    expect(castPreVote(new OneNode({ term: 4, votedFor: 'n2' }), 4)).toMatchObject({ granted: true });
    expect(castPreVote(new OneNode({ term: 4 }), 4)).toMatchObject({ granted: true });
  });

  test('refuses it until the leader has been silent for the minimum election timeout', () => {
    const one = new OneNode({ term: 4 }).receive('n3', appendEntries(4, [0, 0]));
    one.nowUs = 149_999;
    expect(castPreVote(one, 5)).toMatchObject({ granted: false, rule: 'leader-heard' });
    one.nowUs = 150_000;
    expect(castPreVote(one, 5)).toMatchObject({ granted: true });
    expect(one.node.leader).toBe('n3');
  });

  test('refuses it as a leader while a majority answers', () => {
    const one = new OneNode().lead();
    expect(castPreVote(one, 2, 1, 1)).toMatchObject({ granted: false, rule: 'leader-heard' });
    one.nowUs += 150_000;
    expect(castPreVote(one, 2, 1, 1)).toMatchObject({ granted: true });
    expect([one.node.role, one.node.term]).toEqual(['leader', 1]);
  });

  test('replies only after the term that it reports is durable', () => {
    const one = new OneNode({ term: 4 }).receive('n3', requestVote(6, 0, 0)).receive('n2', preVote(7, 0, 0));
    expect(one.only('send').afterSequence).toBe(one.lastSequence);
  });

  test('grants it during contact with the leader only if that rule is broken', () => {
    const isGranted = (rules?: Partial<Rules>): boolean =>
      castPreVote(new OneNode({ term: 4, ...(rules && { rules }) }).receive('n3', appendEntries(4, [0, 0])), 5).granted;
    expect(isGranted()).toBe(false);
    expect(isGranted({ hasRecentContact: () => false })).toBe(true);
  });
});

describe('thesis 9.6: a reply to a pre-vote', () => {
  test('counts once, only during the pre-vote, and only for its term', () => {
    const one = new OneNode({ ...asking, members: five, term: 4 }).timeOut();
    one.receive('n2', preVoteReply(4, 5)).receive('n2', preVoteReply(4, 5));
    expect(one.event('message-ignored')).toMatchObject({ from: 'n2', rule: 'late-reply' });
    one.receive('n3', preVoteReply(3, 4));
    expect(one.event('message-ignored')).toMatchObject({ from: 'n3', rule: 'late-reply' });
    expect(one.node.role).toBe('pre-candidate');
    const follower = new OneNode({ ...asking, term: 4 }).receive('n2', preVoteReply(4, 5));
    expect(follower.event('message-ignored')).toMatchObject({ rule: 'late-reply' });
  });

  test('counts if the voter is in an older term, because it would adopt the new one', () => {
    const one = new OneNode({ ...asking, term: 4 }).timeOut().receive('n2', preVoteReply(2, 5));
    expect([one.node.role, one.node.term]).toEqual(['candidate', 5]);
  });

  test('makes the node adopt a higher term', () => {
    const one = new OneNode({ ...asking, term: 4 }).timeOut().receive('n2', preVoteReply(9, 5, false));
    expect([one.node.role, one.node.term]).toEqual(['follower', 9]);
  });

  test('does not count as a vote', () => {
    const one = new OneNode().timeOut().flush().receive('n2', preVoteReply(1, 2)).receive('n3', preVoteReply(1, 1));
    expect([one.node.role, one.node.votes.size]).toEqual(['candidate', 1]);
  });
});
