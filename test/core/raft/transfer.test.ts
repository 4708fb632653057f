import { describe, expect, test } from 'vitest';
import type { TimeoutNow } from '../../../src/core/raft/message.ts';
import { appendEntries, entry, OneNode, refusal, stateOf, success } from './one-node.ts';
import type { NodeId } from '../../../src/core/raft/types.ts';

const timeoutNow = (term: number): TimeoutNow => ({ type: 'timeout-now', term, forDisk: '' });
const follower = (): OneNode =>
  new OneNode({ term: 3, config: { preVote: true, leaderStickiness: true } }).receive('n2', appendEntries(3, [0, 0]));

describe('thesis 3.10: a node that receives TimeoutNow', () => {
  test('starts an election at once, without a pre-vote, and marks its requests as a transfer', () => {
    const one = follower().receive('n2', timeoutNow(3));
    expect(one.event('became-candidate')).toMatchObject({ term: 4, rule: 'timeout-now' });
    expect(one.sent['n3']).toEqual({ type: 'request-vote', term: 4, lastLogIndex: 0, lastLogTerm: 0, transfer: true });
    expect(one.only('persist')).toMatchObject({ term: 4, votedFor: 'n1' });
    for (const { afterSequence } of one.all('send')) expect(afterSequence).toBe(one.lastSequence);
  });

  test('starts the next election without that mark', () => {
    const one = follower().receive('n2', timeoutNow(3)).flush().timeOut();
    expect(one.sent['n3']).toEqual({ type: 'pre-vote', term: 5, lastLogIndex: 0, lastLogTerm: 0 });
    const plain = new OneNode({ term: 3 }).receive('n2', timeoutNow(3)).flush().timeOut();
    expect(plain.sent['n3']).toEqual({ type: 'request-vote', term: 5, lastLogIndex: 0, lastLogTerm: 0 });
  });

  test('ignores it if its term is older or it is repeated', () => {
    const one = follower().receive('n2', timeoutNow(2));
    expect(one.event('message-ignored')).toMatchObject({ messageType: 'timeout-now', rule: 'stale-term' });
    one.receive('n2', timeoutNow(3)).receive('n2', timeoutNow(3));
    expect(one.event('message-ignored')).toMatchObject({ rule: 'stale-term' });
    expect(one.node.term).toBe(4);
  });

  test('ignores it in a term that it leads, because no other node can lead that term', () => {
    const leader = new OneNode().lead().receive('n2', timeoutNow(1));
    expect([leader.node.role, leader.node.term]).toEqual(['leader', 1]);
  });

  test('starts the election as a candidate that has lost the term to the sender', () => {
    const candidate = new OneNode().timeOut().receive('n2', timeoutNow(1));
    expect(candidate.event('became-candidate')).toMatchObject({ term: 2, rule: 'timeout-now' });
  });

  test('starts the election even during a pre-vote, after it has adopted a higher term', () => {
    const asking = new OneNode({ term: 3, config: { preVote: true } }).timeOut().receive('n2', timeoutNow(3));
    expect([asking.node.role, asking.node.term]).toEqual(['candidate', 4]);
    expect(follower().receive('n2', timeoutNow(6)).node.term).toBe(7);
  });
});

const transfer = (one: OneNode, to: NodeId): OneNode => one.turn({ type: 'transfer-leadership', to });

/** A leader of term 1. n2 has its no-op, and n3 does not. */
const leader = (): OneNode => new OneNode().lead().flush().receive('n2', success(1, 1));
const targetsOfTimeoutNow = (one: OneNode): readonly NodeId[] =>
  one.all('send').flatMap(({ to, message }) => (message.type === 'timeout-now' ? [to] : []));

describe('thesis 3.10: a leader that transfers its leadership', () => {
  test('sends TimeoutNow at once to a peer that has the whole log', () => {
    const one = transfer(leader(), 'n2');
    expect(one.event('transfer-started')).toMatchObject({ to: 'n2', untilUs: one.nowUs + 300_000 });
    expect(one.all('send')).toEqual([{ type: 'send', to: 'n2', message: timeoutNow(1), afterSequence: 0 }]);
    expect(one.node.transfer).toEqual({ to: 'n2', untilUs: one.nowUs + 300_000 });
    expect(one.node.role).toBe('leader');
  });

  test('first sends missing entries', () => {
    const one = leader().propose(1, 2).flush();
    transfer(one, 'n3');
    expect(targetsOfTimeoutNow(one)).toEqual([]);
    expect(targetsOfTimeoutNow(one.receive('n2', success(1, 3)))).toEqual([]);
    expect(targetsOfTimeoutNow(one.receive('n3', success(1, 2)))).toEqual([]);
    expect(targetsOfTimeoutNow(one.receive('n3', success(1, 3)))).toEqual(['n3']);
  });

  test('first repairs a conflicting log', () => {
    const one = leader();
    transfer(one, 'n3').receive('n3', refusal(1, 0, 1));
    expect(targetsOfTimeoutNow(one.receive('n3', success(1, 1)))).toEqual(['n3']);
  });

  test('refuses proposals during the transfer and says why', () => {
    const one = transfer(leader(), 'n3').propose(7);
    expect(one.only('proposal-refused')).toEqual({
      type: 'proposal-refused',
      proposalId: 7,
      reason: 'transferring',
      leader: 'n1',
    });
    expect(one.node.lastIndex).toBe(1);
  });

  test('repeats TimeoutNow with each heartbeat, because the first one may be lost', () => {
    const one = transfer(leader(), 'n2').timeOut();
    expect(one.all('send').map(({ to, message }) => `${to} ${message.type}`)).toEqual([
      'n2 timeout-now',
      'n2 append-entries',
      'n3 append-entries',
    ]);
  });

  test('gives up after the maximum election timeout and accepts proposals again', () => {
    const one = transfer(leader(), 'n3');
    const { nowUs } = one;
    while (one.node.transfer !== undefined) one.timeOut();
    expect(one.nowUs - nowUs).toBe(300_000);
    expect(one.event('transfer-timed-out')).toMatchObject({ to: 'n3', rule: 'transfer-timeout' });
    expect(one.propose(1).all('proposal-accepted')).toHaveLength(1);
    expect(transfer(one, 'n3').has('transfer-started')).toBe(true);
  });

  test('steps down when the target is elected, which ends the transfer', () => {
    const one = transfer(leader(), 'n2').receive('n2', {
      type: 'request-vote',
      term: 2,
      lastLogIndex: 1,
      lastLogTerm: 1,
      transfer: true,
    });
    expect(one.event('vote-cast')).toMatchObject({ granted: true, term: 2 });
    expect([one.node.role, one.node.transfer]).toEqual(['follower', undefined]);
    expect(one.receive('n2', appendEntries(2, [1, 1], [entry(2, 2)])).node.leader).toBe('n2');
  });
});

describe('thesis 3.10: a leadership transfer is refused with a reason, and changes nothing,', () => {
  const refuseTransfer = (one: OneNode, to: NodeId): string => {
    const before = stateOf(one.node);
    transfer(one, to);
    expect(stateOf(one.node)).toBe(before);
    expect(one.all('send')).toEqual([]);
    const { reason: refusal } = one.only('transfer-refused');
    expect(one.event('transfer-refused')).toMatchObject({ to, reason: refusal, rule: 'transfer' });
    return refusal;
  };

  test('if the node does not lead', () => {
    expect(refuseTransfer(new OneNode(), 'n2')).toBe('not-leader');
    expect(refuseTransfer(new OneNode().timeOut(), 'n2')).toBe('not-leader');
  });

  test('if the target is not a member or already leads', () => {
    expect(refuseTransfer(leader(), 'n9')).toBe('no-such-peer');
    expect(refuseTransfer(leader(), 'n1')).toBe('already-leader');
  });

  test('if another transfer is in progress, even to the same node', () => {
    expect(refuseTransfer(transfer(leader(), 'n2'), 'n3')).toBe('transferring');
    expect(refuseTransfer(transfer(leader(), 'n2'), 'n2')).toBe('transferring');
  });
});
