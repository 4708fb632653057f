import { describe, expect, test } from 'vitest';
import { MAX_OPEN_ROUNDS, MAX_PENDING_READS } from '../../../src/core/raft/reads.ts';
import type { Rules } from '../../../src/core/raft/rules.ts';
import {
  appendEntries,
  configurationEntry,
  coreOf,
  successInRound,
  OneNode,
  requestVote,
  success,
} from './one-node.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** A leader of term 1 in a cluster of five. It has committed its no-op and all other entries up to `last`. */
function leader(last = 1, rules?: Partial<Rules>): OneNode {
  const one = new OneNode({ members: five, ...(rules && { rules }) }).lead().flush();
  for (let index = 2; index <= last; index++) one.propose(index);
  return one.flush().receive('n2', success(1, last)).receive('n3', success(1, last));
}

const ready = (one: OneNode): readonly (readonly [readId: number, index: number])[] =>
  one.all('read-ready').map(({ readId, index }) => [readId, index]);

describe('thesis 6.4: a leader that gets a read', () => {
  test('records its commit index, starts a heartbeat round, and answers once a majority has acknowledged the round', () => {
    const one = leader(3).read('read-index', 7);
    expect(one.rounds).toEqual({ n2: 1, n3: 1, n4: 1, n5: 1 });
    expect(one.event('read-round-started')).toMatchObject({ round: 1, index: 3, reads: 1, rule: 'read-index' });
    expect(ready(one.receive('n2', successInRound(1, 3, 1)))).toEqual([]);
    expect(ready(one.receive('n4', successInRound(1, 0, 1)))).toEqual([[7, 3]]);
    expect(one.event('reads-ready')).toMatchObject({ index: 3, waiting: 0, rule: 'read-confirmed' });
    expect(one.node.waitingReads).toBe(0);
  });

  test('appends nothing to its log', () => {
    const one = leader(3).read('read-index', 1, 2, 3);
    expect([one.node.lastIndex, one.all('persist').length]).toEqual([3, 0]);
  });

  test('answers with the commit index from the start of the round', () => {
    const one = leader(1).propose(1).read('read-index', 7).flush();
    one.receive('n2', success(1, 2)).receive('n3', success(1, 2));
    expect(one.node.commitIndex).toBe(2);
    expect(ready(one.receive('n2', successInRound(1, 2, 1)).receive('n3', successInRound(1, 2, 1)))).toEqual([[7, 1]]);
  });

  test('collects reads during a round, and the next round confirms them together', () => {
    const one = leader().read('read-index', 1);
    expect(one.read('read-index', 2).rounds).toEqual({});
    expect(one.read('read-index', 3).rounds).toEqual({});
    one.receive('n2', successInRound(1, 1, 1)).receive('n3', successInRound(1, 1, 1));
    expect(ready(one)).toEqual([[1, 1]]);
    expect(one.rounds).toEqual({ n2: 2, n3: 2, n4: 2, n5: 2 });
    expect(one.event('read-round-started')).toMatchObject({ round: 2, reads: 2 });
    one.receive('n5', successInRound(1, 1, 2)).receive('n3', successInRound(1, 1, 2));
    expect(ready(one)).toEqual([
      [2, 1],
      [3, 1],
    ]);
  });

  test('does not accept the acknowledgement of an earlier round', () => {
    const one = leader().read('read-index', 1).timeOut().read('read-index', 2).timeOut();
    expect(one.rounds['n2']).toBe(2);
    one.receive('n2', successInRound(1, 1, 1)).receive('n3', successInRound(1, 1, 1));
    expect(ready(one)).toEqual([[1, 1]]);
    expect(one.node.waitingReads).toBe(1);
  });

  test('repeats the round with each heartbeat, because the first message may be lost', () => {
    const one = leader().read('read-index', 1).timeOut();
    expect(one.rounds).toEqual({ n2: 1, n3: 1, n4: 1, n5: 1 });
    expect(
      one
        .receive('n2', successInRound(1, 1, 1))
        .receive('n3', successInRound(1, 1, 1))
        .timeOut().rounds['n2'],
    ).toBeUndefined();
  });

  test('counts a refusal as an acknowledgement, because the follower still follows the leader', () => {
    const one = leader()
      .read('read-index', 7)
      .receive('n2', successInRound(1, 1, 1));
    const refusal = { ...successInRound(1, 0, 1), success: false, conflictIndex: 1, prevLogIndex: 1 };
    expect(ready(one.receive('n4', refusal))).toEqual([[7, 1]]);
  });

  test('ignores acknowledgements that are repeated, from other nodes or terms, or of rounds that never started', () => {
    const one = leader()
      .read('read-index', 7)
      .receive('n2', successInRound(1, 1, 1));
    one
      .receive('n2', successInRound(1, 1, 1))
      .receive('n9', successInRound(1, 1, 1))
      .receive('n3', successInRound(0, 1, 1));
    expect(one.receive('n3', successInRound(1, 1, 2)).event('message-ignored').rule).toBe('not-understood');
    expect(one.node.waitingReads).toBe(1);
  });

  test('starts the round only after it has committed an entry of its own term', () => {
    const one = new OneNode({ members: five }).lead().flush().read('read-index', 7);
    expect(one.event('read-queued').rule).toBe('read-own-term');
    expect(one.rounds).toEqual({});
    one.receive('n2', success(1, 1)).receive('n3', success(1, 1));
    expect(one.event('read-round-started')).toMatchObject({ round: 1, index: 1 });
    expect(ready(one.receive('n2', successInRound(1, 1, 1)).receive('n3', successInRound(1, 1, 1)))).toEqual([[7, 1]]);
  });

  test('answers in the same turn as the only voter', () => {
    const one = new OneNode({ members: ['n1'] }).lead().flush().read('read-index', 7);
    expect(ready(one)).toEqual([[7, 1]]);
  });

  test('needs both majorities in a joint configuration (§6)', () => {
    const joint = configurationEntry(1, 1, { voters: ['n1', 'n2', 'n3'], outgoing: ['n1', 'n4', 'n5'] });
    const one = new OneNode({ members: five, term: 1, log: [joint] }).lead().flush();
    one.receive('n4', { type: 'request-vote-reply', term: 2, granted: true });
    one.receive('n2', success(2, 2)).receive('n4', success(2, 2)).read('read-index', 7);
    expect(ready(one.receive('n2', successInRound(2, 2, 1)).receive('n3', successInRound(2, 2, 1)))).toEqual([]);
    expect(ready(one.receive('n5', successInRound(2, 2, 1)))).toEqual([[7, 2]]);
  });

  test('accepts the request of a follower, however many of its own reads are waiting', () => {
    const one = leader().read('read-index', ...Array.from({ length: MAX_PENDING_READS }, (_, id) => id));
    one.receive('n2', { type: 'read-index', term: 1, token: 77 });
    expect(one.node.waitingReads).toBe(MAX_PENDING_READS + 1);
  });

  test('refuses the read if too many are waiting', () => {
    const ids = Array.from({ length: MAX_PENDING_READS }, (_, id) => id);
    const one = leader().read('read-index', ...ids);
    expect(one.all('read-refused')).toEqual([]);
    expect(one.read('read-index', 5_000).only('read-refused')).toEqual({
      type: 'read-refused',
      readId: 5_000,
      reason: 'too-many-pending',
      leader: 'n1',
    });
    expect(one.node.waitingReads).toBe(MAX_PENDING_READS);
    expect(
      one
        .receive('n2', successInRound(1, 1, 1))
        .receive('n3', successInRound(1, 1, 1))
        .all('read-ready'),
    ).toHaveLength(1_000);
  });

  test('starts no more rounds than MAX_OPEN_ROUNDS, and repeats the last one', () => {
    const one = leader();
    for (let round = 1; round <= MAX_OPEN_ROUNDS + 5; round++) one.read('read-index', round).timeOut();
    expect(one.rounds['n2']).toBe(MAX_OPEN_ROUNDS);
    expect(coreOf(one.node).reads.open).toHaveLength(MAX_OPEN_ROUNDS);
    one.receive('n2', successInRound(1, 1, MAX_OPEN_ROUNDS)).receive('n3', successInRound(1, 1, MAX_OPEN_ROUNDS));
    expect(one.all('read-ready').length).toBeGreaterThanOrEqual(MAX_OPEN_ROUNDS);
    expect(one.rounds['n2']).toBe(MAX_OPEN_ROUNDS + 1);
  });
});

describe('thesis 6.4: waiting reads', () => {
  test('are refused when their leader adopts a higher term', () => {
    const one = leader()
      .read('read-index', 7, 8)
      .receive('n5', requestVote(2, 1, 1));
    expect(one.all('read-refused').map(({ readId, reason }) => [readId, reason])).toEqual([
      [7, 'leadership-lost'],
      [8, 'leadership-lost'],
    ]);
    expect(one.event('reads-refused')).toMatchObject({ reads: 2, waiting: 0, rule: 'read-ends' });
  });

  test('are refused when their leader loses its quorum', () => {
    const one = new OneNode({ members: five, config: { checkQuorum: true } }).lead().flush().read('read-index', 7);
    while (one.node.role === 'leader') one.timeOut();
    expect(one.only('read-refused').reason).toBe('leadership-lost');
  });

  test('are not confirmed by acknowledgements from an earlier term', () => {
    const one = leader()
      .read('read-index', 1)
      .receive('n5', requestVote(2, 1, 1))
      .turn({ type: 'time-out-now' });
    for (const voter of ['n2', 'n3']) {
      one.flush().receive(voter, { type: 'request-vote-reply', term: 3, granted: true });
    }
    one.flush().receive('n2', success(3, 2)).receive('n3', success(3, 2)).read('read-index', 9);
    expect(one.rounds['n2']).toBe(1);
    expect(ready(one.receive('n2', successInRound(1, 1, 1)).receive('n3', successInRound(1, 1, 1)))).toEqual([]);
    expect(ready(one.receive('n2', successInRound(3, 2, 1)).receive('n3', successInRound(3, 2, 1)))).toEqual([[9, 2]]);
  });

  test('are refused at once by a node that does not lead, which names the leader', () => {
    const one = new OneNode().receive('n2', appendEntries(1, [0, 0])).read('read-index', 7);
    expect(one.only('read-refused')).toMatchObject({ readId: 7, reason: 'not-leader', leader: 'n2' });
    expect(one.event('reads-refused').rule).toBe('read-leader');
  });
});

test('a follower repeats the round in its reply, whether it accepts the entries or not', () => {
  const one = new OneNode();
  expect(one.receive('n2', { ...appendEntries(1, [0, 0]), round: 4 }).sent['n2']).toMatchObject({ round: 4 });
  expect(one.receive('n2', { ...appendEntries(1, [9, 1]), round: 5 }).sent['n2']).toMatchObject({
    success: false,
    round: 5,
  });
  expect(one.receive('n2', appendEntries(1, [0, 0])).sent['n2']).not.toHaveProperty('round');
});

test('a leader without reads adds no round to its messages', () => {
  const one = leader(3).timeOut();
  for (const message of Object.values(one.sent)) expect(message).not.toHaveProperty('round');
  expect(one.events.map(({ type }) => type)).not.toContain('read-round-started');
});

const answer = (token: number, index: number | undefined, term = 1) =>
  ({ type: 'read-index-reply', term, token, index, forDisk: '' }) as const;

describe('thesis 6.4: a leader that gets a request for its read index', () => {
  const question = { type: 'read-index', term: 1, token: 77 } as const;
  const leader = (): OneNode => new OneNode().lead().flush().receive('n2', success(1, 1));

  test('answers once a majority has confirmed that it leads', () => {
    const one = leader().receive('n3', question);
    expect(one.rounds).toEqual({ n2: 1, n3: 1 });
    expect(one.receive('n2', successInRound(1, 1, 1)).all('send')).toEqual([
      { type: 'send', to: 'n3', message: answer(77, 1), afterSequence: 0 },
    ]);
  });

  test('answers a repeated request once, and again if the answer was lost', () => {
    const one = leader().receive('n3', question).receive('n3', question);
    expect(one.event('message-ignored').rule).toBe('late-reply');
    expect(one.node.waitingReads).toBe(1);
    one.receive('n2', successInRound(1, 1, 1)).receive('n3', question);
    expect(one.rounds).toEqual({ n2: 2, n3: 2 });
  });

  test('drops the earlier request of a follower, which sends one at a time', () => {
    const one = leader()
      .receive('n3', question)
      .receive('n3', { ...question, token: 78 });
    expect(one.node.waitingReads).toBe(1);
    one.timeOut().receive('n2', successInRound(1, 1, 2));
    expect(one.sent['n3']).toEqual(answer(78, 1));
  });

  test('replies without an index if it does not lead or steps down', () => {
    const deposed = leader()
      .receive('n3', question)
      .receive('n2', requestVote(2, 1, 1));
    expect(deposed.all('send').find(({ to }) => to === 'n3')?.message).toEqual(answer(77, undefined, 2));
    expect(new OneNode({ term: 1 }).receive('n3', question).sent['n3']).toEqual(answer(77, undefined));
  });
});

/** A follower of n2 in term 1. */
const follower = (seed = 1): OneNode => new OneNode({ seed }).receive('n2', appendEntries(1, [0, 0]));

/** The token of the request that the node sent in this turn. */
function tokenOf(one: OneNode): number {
  const request = one.sent['n2'];
  if (request?.type !== 'read-index') throw new Error('The node sent no read-index request.');
  return request.token;
}

describe('thesis 6.4: a follower that gets a read', () => {
  test('asks its leader for the read index and answers once it has applied that entry', () => {
    const one = follower().read('follower', 7);
    const token = tokenOf(one);
    expect(one.event('read-queued').rule).toBe('read-forwarded');
    expect(one.receive('n2', answer(token, 12)).only('read-ready')).toEqual({
      type: 'read-ready',
      readId: 7,
      index: 12,
      via: 'follower',
    });
    expect(one.event('reads-ready')).toMatchObject({ reads: 1, index: 12, waiting: 0 });
  });

  test('sends one request at a time, and later reads share the next one', () => {
    const one = follower().read('follower', 1, 2);
    const first = tokenOf(one);
    expect(one.read('follower', 3).all('send')).toEqual([]);
    one.receive('n2', answer(first, 4));
    expect(one.all('read-ready').map(({ readId }) => readId)).toEqual([1, 2]);
    const second = tokenOf(one);
    expect(second).not.toBe(first);
    expect(one.receive('n2', answer(second, 5)).only('read-ready')).toMatchObject({ readId: 3, index: 5 });
  });

  test('ignores the reply to an earlier request', () => {
    const one = follower().read('follower', 1);
    const first = tokenOf(one);
    one.receive('n2', answer(first, 4)).read('follower', 2);
    expect(one.receive('n2', answer(first, 9)).event('message-ignored').rule).toBe('late-reply');
    expect(one.node.waitingReads).toBe(1);
  });

  test('never reuses a token, not even after a restart', () => {
    const before = tokenOf(follower(1).read('follower', 1));
    const after = follower(2).read('follower', 1);
    expect(tokenOf(after)).not.toBe(before);
    expect(after.receive('n2', answer(before, 9)).all('read-ready')).toEqual([]);
  });

  test('repeats the request if the leader is alive but has not answered for two heartbeats', () => {
    const one = follower().read('follower', 7);
    const token = tokenOf(one);
    one.nowUs += 99_000;
    const again = (): unknown => one.all('send').find(({ message }) => message.type === 'read-index')?.message;
    one.receive('n2', appendEntries(1, [0, 0]));
    expect(again()).toBeUndefined();
    one.nowUs += 1_000;
    one.receive('n2', appendEntries(1, [0, 0]));
    expect(again()).toEqual({ type: 'read-index', term: 1, token });
    one.nowUs += 1_000;
    one.receive('n2', appendEntries(1, [0, 0]));
    expect(again()).toBeUndefined();
  });

  test('refuses the read if the leader cannot answer, its term ends, or the node starts an election', () => {
    const told = follower().read('follower', 7);
    told.receive('n2', answer(tokenOf(told), undefined));
    const outdated = follower()
      .read('follower', 7)
      .receive('n3', requestVote(2, 0, 0));
    const standing = follower().read('follower', 7).timeOut();
    for (const one of [told, outdated, standing]) {
      expect(one.only('read-refused')).toMatchObject({ readId: 7, reason: 'leadership-lost' });
      expect(one.node.waitingReads).toBe(0);
    }
  });

  test('refuses the read if it knows no leader', () => {
    expect(new OneNode().read('follower', 7).only('read-refused')).toMatchObject({ reason: 'no-leader' });
  });

  test('refuses the read if too many are waiting', () => {
    const one = follower().read('follower', ...Array.from({ length: MAX_PENDING_READS + 1 }, (_, id) => id));
    expect(one.only('read-refused')).toMatchObject({ readId: MAX_PENDING_READS, reason: 'too-many-pending' });
  });

  test('answers after a round of its own if it leads', () => {
    const one = new OneNode().lead().flush().receive('n2', success(1, 1)).read('follower', 7);
    expect(one.receive('n2', successInRound(1, 1, 1)).only('read-ready')).toMatchObject({
      readId: 7,
      index: 1,
      via: 'read-index',
    });
  });
});
