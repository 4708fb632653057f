import { describe, expect, test } from 'vitest';
import type { Rules } from '../../../src/core/raft/rules.ts';
import { OneNode, refusal, success } from './one-node.ts';

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** A leader in a cluster of five that checks its quorum. Its leadership started at `startUs`. */
function leader(rules?: Partial<Rules>): { readonly one: OneNode; readonly startUs: number } {
  const one = new OneNode({ members: five, config: { checkQuorum: true }, ...(rules && { rules }) }).lead().flush();
  return { one, startUs: one.nowUs };
}

describe('thesis 6.2: a leader that checks its quorum', () => {
  test('steps down within its term if no majority has answered for the maximum election timeout', () => {
    const { one, startUs } = leader();
    while (one.node.role === 'leader') one.timeOut();
    expect(one.nowUs - startUs).toBe(300_000);
    expect(one.event('became-follower')).toMatchObject({ term: 1, leader: undefined, rule: 'quorum-lost' });
    expect([one.node.term, one.node.votedFor, one.node.votes.size]).toEqual([1, 'n1', 0]);
    expect(one.all('send')).toEqual([]);
    expect(one.node.deadlineUs - one.nowUs).toBeGreaterThanOrEqual(150_000);
  });

  test('continues while a majority answers, even with refusals', () => {
    const { one } = leader();
    for (let beat = 0; beat < 40; beat++) {
      one
        .timeOut()
        .receive('n2', success(1, 1, 1))
        .receive('n3', refusal(1, 1, 1));
    }
    expect(one.node.role).toBe('leader');
  });

  test('does not count answers of a minority, of another term, or of nodes that are not members', () => {
    const { one } = leader();
    for (let beat = 0; beat < 8 && one.node.role === 'leader'; beat++) {
      one
        .timeOut()
        .receive('n2', success(1, 1, 1))
        .receive('n3', success(0, 1, 1))
        .receive('n9', success(1, 1, 1));
    }
    expect(one.node.role).toBe('follower');
  });

  test('steps down even if constant proposals postpone its heartbeat', () => {
    const { one, startUs } = leader();
    while (one.node.role === 'leader' && one.nowUs < startUs + 2_000_000) {
      one.nowUs += 10_000;
      one.propose(one.nowUs);
    }
    expect(one.nowUs - startUs).toBe(300_000);
  });

  test('measures the silence of each peer separately', () => {
    const { one, startUs } = leader();
    one.nowUs = startUs + 100_000;
    one.receive('n2', success(1, 1, 1));
    one.nowUs = startUs + 200_000;
    one.receive('n3', success(1, 1, 1));
    while (one.node.role === 'leader') one.timeOut();
    // The last moment with contact to a majority is the reply of n2, at 100 ms.
    expect(one.nowUs - startUs).toBeGreaterThanOrEqual(400_000);
    expect(one.nowUs - startUs).toBeLessThanOrEqual(450_000);
  });

  test('always has a quorum as the only voter', () => {
    const one = new OneNode({ members: ['n1'], config: { checkQuorum: true } }).timeOut().flush();
    for (let beat = 0; beat < 40; beat++) one.timeOut();
    expect(one.node.role).toBe('leader');
  });

  test('continues alone without the option, or with a broken rule', () => {
    const plain = new OneNode({ members: five }).lead();
    const { one } = leader({ canKeepLeading: () => true });
    for (let beat = 0; beat < 40; beat++) {
      plain.timeOut();
      one.timeOut();
    }
    expect([plain.node.role, one.node.role]).toEqual(['leader', 'leader']);
  });
});

describe('a part of a long message', () => {
  test.each([
    { senders: ['n2', 'n3'], role: 'leader' },
    { senders: ['n2', 'n9'], role: 'follower' },
  ])('from $senders leaves a leader without answers a $role', ({ senders, role }) => {
    const { one } = leader();
    for (let beat = 0; beat < 40 && one.node.role === 'leader'; beat++) {
      one.timeOut().turn(...senders.map((from) => ({ type: 'partial-message', from }) as const));
    }
    expect(one.node.role).toBe(role);
  });

  test.each([
    { from: 'n2', isPostponed: true },
    { from: 'n3', isPostponed: false },
  ])('from $from postpones the election of a follower of n2: $isPostponed', ({ from, isPostponed }) => {
    const place = { prevLogIndex: 0, prevLogTerm: 0 };
    const one = new OneNode().receive('n2', {
      type: 'append-entries',
      term: 1,
      ...place,
      entries: [],
      leaderCommit: 0,
    });
    const { deadlineUs } = one.node;
    one.nowUs = deadlineUs - 1;
    one.turn({ type: 'partial-message', from });
    expect(one.node.deadlineUs > deadlineUs).toBe(isPostponed);
  });
});
