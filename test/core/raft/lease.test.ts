import { describe, expect, test } from 'vitest';
import type { RaftConfig } from '../../../src/core/raft/config.ts';
import type { Rules } from '../../../src/core/raft/rules.ts';
import { OneNode, appendEntries, configurationEntry, successInRound, requestVote, success } from './one-node.ts';

/** One second with a clock drift of up to 10 %. The leader holds such a lease for 0.9 s, and followers promise it for 1.1 s. */
const lease = { durationUs: 1_000_000, driftPpm: 100_000 };
const HELD_US = 900_000;
const PROMISED_US = 1_100_000;

interface Options {
  readonly rules?: Partial<Rules>;
  readonly config?: Partial<RaftConfig>;
}

/** A leader of term 1 in a cluster of three. Its no-op is committed, and its first round started at `startUs`. */
function leader({ rules, config }: Options = {}): { readonly one: OneNode; readonly startUs: number } {
  const one = new OneNode({ config: { lease, ...config }, ...(rules && { rules }) }).lead();
  const startUs = one.nowUs;
  one.nowUs += 20_000;
  return { one: one.flush().receive('n2', successInRound(1, 1, 1)), startUs };
}

const heartbeat = (term = 1) => ({ ...appendEntries(term, [0, 0]), round: 1, leaseUs: lease.durationUs });
const follower = (options: Options = {}): OneNode =>
  new OneNode({ config: { lease, ...options.config }, ...(options.rules && { rules: options.rules }) });
const vote = (leaseRemainingUs: number, term = 1) =>
  ({ type: 'request-vote-reply', term, granted: true, leaseRemainingUs }) as const;

/** A leader of term 1 that n2 elected. With its vote, n2 reported an earlier lease with this remaining time. */
function electLeader(remainingUs: number, options: Options = {}): OneNode {
  return follower(options).timeOut().flush().receive('n2', vote(remainingUs));
}

describe('thesis 6.4.1: a leader with leases', () => {
  test('sends the length of the lease and the number of the round with every append', () => {
    const { one } = leader();
    expect(one.timeOut().sent['n3']).toMatchObject({ round: 2, leaseUs: 1_000_000 });
    expect(one.propose(1).sent['n3']).toMatchObject({ round: 2, leaseUs: 1_000_000 });
  });

  test('holds a lease from the moment when it sent the round, shortened by the clock drift', () => {
    const { one, startUs } = leader();
    expect(one.node.lease.heldUntilUs).toBe(startUs + HELD_US);
    expect(one.event('lease-extended')).toMatchObject({ untilUs: startUs + HELD_US, round: 1, rule: 'lease' });
  });

  test('answers reads at once during its lease, without messages', () => {
    const { one } = leader();
    expect(one.read('lease', 7).only('read-ready')).toEqual({ type: 'read-ready', readId: 7, index: 1, via: 'lease' });
    expect(one.all('send')).toEqual([]);
    expect(one.event('reads-ready').rule).toBe('lease');
  });

  test('confirms reads with a majority after the lease has expired', () => {
    const { one, startUs } = leader({ rules: { canLeadWithoutRenewal: () => true } });
    one.nowUs = startUs + HELD_US - 1;
    expect(one.read('lease', 1).only('read-ready').via).toBe('lease');
    one.nowUs = startUs + HELD_US;
    expect(one.read('lease', 2).all('read-ready')).toEqual([]);
    one.receive('n3', successInRound(1, 1, one.rounds['n3'] ?? 0));
    expect(one.only('read-ready')).toMatchObject({ readId: 2, via: 'read-index' });
  });

  test('confirms reads with a majority if leases are not configured', () => {
    const one = new OneNode().lead().flush().receive('n2', success(1, 1)).read('lease', 7);
    expect(one.receive('n2', successInRound(1, 1, 1)).only('read-ready')).toMatchObject({
      readId: 7,
      via: 'read-index',
    });
  });

  test('answers no read by lease before it has committed an entry of its own term', () => {
    const one = follower().lead();
    one.receive('n2', { ...successInRound(1, 0, 1), success: false, conflictIndex: 1, prevLogIndex: 1 });
    expect(one.node.lease.heldUntilUs).toBeGreaterThan(one.nowUs);
    expect(one.read('lease', 7).all('read-ready')).toEqual([]);
    expect(one.event('read-queued').rule).toBe('read-own-term');
  });

  test('never shortens its lease after a late acknowledgement', () => {
    const { one } = leader();
    one.timeOut();
    const sentUs = one.nowUs;
    one.receive('n3', successInRound(1, 1, 2));
    expect(one.node.lease.heldUntilUs).toBe(sentUs + HELD_US);
    one.receive('n2', successInRound(1, 1, 1)).receive('n3', successInRound(1, 1, 1));
    expect(one.node.lease.heldUntilUs).toBe(sentUs + HELD_US);
  });

  test('steps down if it cannot renew its lease', () => {
    const { one, startUs } = leader();
    while (one.node.role === 'leader') one.timeOut();
    expect(one.nowUs).toBeGreaterThanOrEqual(startUs + HELD_US);
    expect(one.nowUs).toBeLessThan(startUs + HELD_US + 50_000);
    expect(one.event('became-follower')).toMatchObject({ leader: undefined, rule: 'lease-lost' });
    expect(one.node.lease.heldUntilUs).toBe(0);
  });

  test('continues while a majority answers', () => {
    const { one } = leader();
    for (let beat = 2; beat < 60; beat++) one.timeOut().receive('n3', successInRound(1, 1, beat));
    expect(one.node.role).toBe('leader');
    expect(one.read('lease', 7).only('read-ready').via).toBe('lease');
  });

  test('needs both majorities for a lease in a joint configuration (§6)', () => {
    const members = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const joint = configurationEntry(1, 1, { voters: ['n1', 'n2', 'n3'], outgoing: ['n1', 'n4', 'n5'] });
    const one = new OneNode({ members, term: 1, log: [joint], config: { lease } }).timeOut().flush();
    one.receive('n2', vote(0, 2)).receive('n4', vote(0, 2));
    expect(one.node.role).toBe('leader');
    expect(one.flush().receive('n2', successInRound(2, 2, 1)).node.lease.heldUntilUs).toBe(0);
    expect(one.receive('n4', successInRound(2, 2, 1)).node.lease.heldUntilUs).toBeGreaterThan(one.nowUs);
  });

  test('holds a lease from its first turn as the only voter', () => {
    const one = new OneNode({ members: ['n1'], config: { lease } }).lead().flush();
    expect(one.read('lease', 7).only('read-ready').via).toBe('lease');
  });
});

describe('thesis 6.4.1: a follower', () => {
  test('remembers how long its leader may hold a lease, with a margin for clock drift', () => {
    const one = follower().receive('n2', heartbeat());
    expect(one.event('lease-promised')).toMatchObject({ leader: 'n2', untilUs: PROMISED_US, rule: 'lease-promised' });
    expect(one.node.lease.promisedUntilUs).toBe(PROMISED_US);
  });

  test('promises the lease even if it refuses the entries, because the leader counts that reply too', () => {
    const one = follower().receive('n2', { ...appendEntries(1, [5, 1]), round: 1, leaseUs: lease.durationUs });
    expect(one.sent['n2']).toMatchObject({ success: false, round: 1 });
    expect(one.node.lease.promisedUntilUs).toBe(PROMISED_US);
  });

  test('reports the remaining lease together with its vote', () => {
    const one = follower().receive('n2', heartbeat());
    one.nowUs = 300_000;
    expect(one.receive('n3', requestVote(2, 0, 0)).sent['n3']).toMatchObject({
      granted: true,
      leaseRemainingUs: PROMISED_US - 300_000,
    });
  });

  test('keeps an earlier promise that is longer than that to the next leader', () => {
    const one = follower().receive('n2', heartbeat());
    one.nowUs = 10_000;
    one.receive('n3', { ...heartbeat(2), leaseUs: 1_000 });
    expect(one.node.lease.promisedUntilUs).toBe(PROMISED_US);
  });

  test('reports no remaining lease if it promised none, and omits the field without leases', () => {
    expect(follower().receive('n3', requestVote(2, 0, 0)).sent['n3']).toMatchObject({ leaseRemainingUs: 0 });
    expect(new OneNode().receive('n3', requestVote(2, 0, 0)).sent['n3']).not.toHaveProperty('leaseRemainingUs');
  });

  test('assumes the longest possible promise after a restart', () => {
    const one = new OneNode({ term: 1, config: { lease } });
    expect(one.event('lease-promised')).toMatchObject({
      leader: undefined,
      untilUs: PROMISED_US,
      rule: 'lease-restart',
    });
    one.nowUs = 100_000;
    expect(one.receive('n3', requestVote(2, 0, 0)).sent['n3']).toMatchObject({ leaseRemainingUs: 1_000_000 });
    expect(follower().has('lease-promised')).toBe(false);
  });
});

describe('thesis 6.4.1: a new leader', () => {
  test('commits nothing until the lease that its voters report has expired', () => {
    const one = electLeader(400_000);
    const untilUs = one.nowUs + 400_000;
    expect(one.event('lease-wait-started')).toMatchObject({ untilUs, rule: 'lease-wait' });
    one.flush().receive('n2', successInRound(1, 1, 1));
    expect(one.node.commitIndex).toBe(0);
    for (let round = 2; one.nowUs < untilUs; round++) {
      expect(one.node.commitIndex).toBe(0);
      one.timeOut().receive('n2', successInRound(1, 1, round));
    }
    expect(one.nowUs).toBe(untilUs);
    expect(one.node.commitIndex).toBe(1);
  });

  test('wakes at that moment and reports that the wait is over', () => {
    const one = electLeader(70_000)
      .flush()
      .receive('n2', successInRound(1, 1, 1));
    const untilUs = one.node.lease.waitUntilUs;
    one.timeOut();
    expect(one.node.deadlineUs).toBe(untilUs);
    expect(one.timeOut().has('lease-wait-ended')).toBe(true);
    expect(one.event('commit-advanced').commitIndex).toBe(1);
  });

  test('answers no reads by its own lease during the wait', () => {
    const one = electLeader(400_000)
      .flush()
      .receive('n2', successInRound(1, 1, 1));
    expect(one.node.lease.heldUntilUs).toBeGreaterThan(one.nowUs);
    expect(one.read('lease', 7).all('read-ready')).toEqual([]);
  });

  test('waits for the longest lease that it knows itself or that a voter reports', () => {
    const own = follower().receive('n2', heartbeat());
    own.nowUs = 200_000;
    own.turn({ type: 'time-out-now' }).flush().receive('n3', vote(100_000, 2));
    expect(own.node.lease.waitUntilUs).toBe(PROMISED_US);
    const informed = follower().receive('n2', heartbeat());
    informed.nowUs = 200_000;
    informed.turn({ type: 'time-out-now' }).flush().receive('n3', vote(1_000_000, 2));
    expect(informed.node.lease.waitUntilUs).toBe(1_200_000);
  });

  test('commits at once if no node knows of a lease', () => {
    const one = electLeader(0)
      .flush()
      .receive('n2', successInRound(1, 1, 1));
    expect(one.node.commitIndex).toBe(1);
    expect(one.node.lease.waitUntilUs).toBe(0);
  });
});

describe('thesis 3.10, 6.4.1: a leader that transfers its leadership', () => {
  const transfer = { type: 'transfer-leadership', to: 'n2' } as const;

  test('gives up its lease before it sends TimeoutNow', () => {
    const { one } = leader();
    const types = one
      .turn(transfer)
      .effects.map((effect) =>
        effect.type === 'event' ? effect.event.type : effect.type === 'send' ? effect.message.type : effect.type,
      );
    expect(types).toEqual(['transfer-started', 'lease-released', 'timeout-now']);
    expect(one.node.lease.heldUntilUs).toBe(0);
    expect(one.read('lease', 7).all('read-ready')).toEqual([]);
  });

  test.each(['remove', 'demote'] as const)(
    'also does so with transfersWhenRemoved after it has committed "%s" of itself',
    (type) => {
      const { one } = leader({ config: { transfersWhenRemoved: true } });
      one.turn({ type: 'change-membership', change: { type, node: 'n1' } }).flush();
      one.receive('n2', successInRound(1, 2, 1)).receive('n3', successInRound(1, 2, 1));
      expect([one.node.role, one.has('lease-released')]).toEqual(['follower', true]);
      expect(one.all('send').at(-1)).toMatchObject({ to: 'n2', message: { type: 'timeout-now' } });
    },
  );

  test('keeps its lease while the target is catching up', () => {
    const { one } = leader();
    one.propose(1).flush().turn(transfer);
    expect(one.has('lease-released')).toBe(false);
    expect(one.receive('n2', successInRound(1, 2, 1)).has('lease-released')).toBe(true);
  });

  test('holds no lease for the rest of its term even if the transfer fails, because TimeoutNow may arrive late', () => {
    const { one } = leader();
    one.turn(transfer);
    for (let beat = 2; beat < 20; beat++) one.timeOut().receive('n2', successInRound(1, 1, beat));
    expect([one.node.transfer, one.node.role]).toEqual([undefined, 'leader']);
    expect(one.node.lease.heldUntilUs).toBe(0);
    one.read('lease', 7);
    expect(one.receive('n2', successInRound(1, 1, 20)).only('read-ready').via).toBe('read-index');
  });

  test('sends no TimeoutNow while it waits for an earlier lease, because the next leader would not wait for it', () => {
    const one = electLeader(400_000)
      .flush()
      .receive('n2', successInRound(1, 1, 1))
      .turn(transfer);
    expect(one.all('send').map(({ message }) => message.type)).not.toContain('timeout-now');
  });

  test('is followed by a leader that does not wait for the lease', () => {
    const target = follower().receive('n2', heartbeat()).receive('n2', { type: 'timeout-now', term: 1 }).flush();
    expect(target.node.lease.waitUntilUs).toBe(0);
    const voter = follower().receive('n2', heartbeat());
    const request = { ...requestVote(2, 0, 0), transfer: true } as const;
    expect(voter.receive('n3', request).sent['n3']).toMatchObject({ granted: true, leaseRemainingUs: 0 });
  });
});

describe('thesis 6.4.1: a follower without leases, whose leader has them', () => {
  test('reports the lease with its vote', () => {
    const one = new OneNode().receive('n2', heartbeat()).flush();
    one.receive('n3', requestVote(2, 0, 0));
    expect(one.sent['n3']).toMatchObject({ granted: true, leaseRemainingUs: lease.durationUs });
  });

  test('waits for the end of the lease as the next leader', () => {
    const one = new OneNode().receive('n2', heartbeat()).flush();
    const endUs = one.nowUs + lease.durationUs;
    one.timeOut().flush().receive('n3', vote(0, 2));
    expect(one.event('lease-wait-started').untilUs).toBe(endUs);
  });
});

test.each([
  [5_000_000, HELD_US],
  [950_000, 855_000],
])('a round that is open when the lease changes to %i µs gives the shorter lease', (leaseUs, heldUs) => {
  const one = new OneNode({ config: { lease } }).lead();
  const startUs = one.nowUs;
  const timing = { electionTimeoutMinUs: 150_000, electionTimeoutMaxUs: 300_000, heartbeatUs: 50_000 };
  one.flush().turn({ type: 'set-timing', timing, leaseUs });
  one.receive('n2', successInRound(1, 1, 1));
  expect(one.node.lease.heldUntilUs).toBe(startUs + heldUs);
});
