import { describe, expect, test } from 'vitest';
import type { Configuration } from '../../../src/core/raft/types.ts';
import type { MembershipChange } from '../../../src/core/raft/membership-change.ts';
import {
  appendEntries,
  configurationEntry,
  logOf,
  OneNode,
  refusal,
  requestVote,
  success,
  stateOf,
} from './one-node.ts';

/** A leader of term 1 that has committed its no-op with n2. */
const leader = (members = ['n1', 'n2', 'n3']): OneNode =>
  new OneNode({ members }).lead().flush().receive('n2', success(1, 1));

const parts = ({ voters, outgoing, learners }: Configuration): readonly string[] =>
  [voters, outgoing, learners].map((names) => names.join(' '));

/** The active configuration of the node: its voters, outgoing voters and learners. */
const members = (one: OneNode): readonly string[] => parts(one.node.configuration);

const to3: MembershipChange = { type: 'set-voters', voters: ['n1', 'n4', 'n5'], autoLeave: true };

describe('thesis 4.1: in a membership change', () => {
  test.each<[MembershipChange, readonly string[]]>([
    [{ type: 'add-learner', node: 'n4' }, ['n1 n2 n3', '', 'n4']],
    [{ type: 'add-voter', node: 'n4' }, ['n1 n2 n3', '', 'n4']],
    [{ type: 'add-voter', node: 'n4', force: true }, ['n1 n2 n3 n4', '', '']],
    [{ type: 'demote', node: 'n3' }, ['n1 n2', '', 'n3']],
    [{ type: 'remove', node: 'n2' }, ['n1 n3', '', '']],
    [{ type: 'set-voters', voters: ['n1', 'n2'], autoLeave: true }, ['n1 n2', '', '']],
    [{ type: 'set-voters', voters: ['n1', 'n2'], autoLeave: false }, ['n1 n2', 'n1 n2 n3', '']],
    [{ type: 'set-voters', voters: ['n1', 'n2', 'n4'], autoLeave: true }, ['n1 n2 n4', 'n1 n2 n3', '']],
    [to3, ['n1 n4 n5', 'n1 n2 n3', '']],
  ])('the leader appends an entry and uses the new configuration at once: %j', (change, expected) => {
    const one = leader().change(change);
    expect(members(one)).toEqual(expected);
    expect([one.node.lastIndex, one.node.configurationIndex, one.node.commitIndex]).toEqual([2, 2, 1]);
    expect(parts(one.event('configuration-changed').configuration)).toEqual(expected);
    expect(one.only('persist').entries).toMatchObject([{ type: 'configuration', index: 2, term: 1 }]);
  });

  test('a new member gets the log at once, and a removed one gets no more messages', () => {
    expect(Object.keys(leader().change({ type: 'add-learner', node: 'n4' }).sent)).toEqual(['n2', 'n3', 'n4']);
    expect(Object.keys(leader().change({ type: 'remove', node: 'n3' }).sent)).toEqual(['n2']);
  });

  test('the new majority commits the change: three of four voters', () => {
    const one = leader().change({ type: 'add-voter', node: 'n4', force: true }).flush().receive('n2', success(1, 2));
    expect(one.node.commitIndex).toBe(1);
    expect(one.receive('n4', success(1, 2)).node.commitIndex).toBe(2);
  });

  test('a learner does not count towards the majority, and can be promoted once it has the committed entries', () => {
    const one = leader(['n1', 'n2']).change({ type: 'add-learner', node: 'n3' }).flush();
    expect(one.receive('n3', success(1, 2)).node.commitIndex).toBe(1);
    expect(one.receive('n2', success(1, 2)).node.commitIndex).toBe(2);
    expect(members(one.change({ type: 'promote', node: 'n3' }))).toEqual(['n1 n2 n3', '', '']);
  });

  test('a truncation restores the previous configuration', () => {
    const one = leader().change({ type: 'remove', node: 'n3' }).flush();
    one.receive('n3', appendEntries(2, [1, 1], logOf(1, 2).slice(1)));
    expect(members(one)).toEqual(['n1 n2 n3', '', '']);
    expect(one.event('configuration-changed')).toMatchObject({ index: 0, rule: 'configuration-undone' });
  });
});

describe('a membership change is refused with a reason, and changes nothing,', () => {
  function refuseChange(one: OneNode, change: MembershipChange): readonly [reason: string, rule: string] {
    const before = stateOf(one.node);
    one.change(change);
    expect(stateOf(one.node)).toBe(before);
    expect(one.all('send')).toEqual([]);
    const { reason } = one.only('membership-refused');
    const event = one.event('membership-refused');
    expect(event).toMatchObject({ change, reason });
    return [reason, event.rule];
  }
  const add4 = { type: 'add-voter', node: 'n4', force: true } as const;

  test('if the node does not lead', () => {
    expect(refuseChange(new OneNode(), add4)).toEqual(['not-leader', 'membership']);
    expect(refuseChange(new OneNode().timeOut(), add4)[0]).toBe('not-leader');
  });

  test('during a leadership transfer', () => {
    expect(refuseChange(leader().turn({ type: 'transfer-leadership', to: 'n3' }), add4)).toEqual([
      'transferring',
      'transfer',
    ]);
  });

  test('while another change is uncommitted (thesis 4.1)', () => {
    const one = leader().change({ type: 'add-learner', node: 'n4' }).flush();
    expect(refuseChange(one, { type: 'remove', node: 'n3' })).toEqual(['change-pending', 'one-change-at-a-time']);
    expect(one.receive('n3', success(1, 2)).change({ type: 'remove', node: 'n3' }).node.configurationIndex).toBe(3);
  });

  test('before the leader has committed an entry of its own term (thesis 4.1)', () => {
    const one = new OneNode().lead().flush();
    expect(refuseChange(one, add4)).toEqual(['nothing-committed', 'commit-before-change']);
    expect(members(one.receive('n2', success(1, 1)).change(add4))).toEqual(['n1 n2 n3 n4', '', '']);
  });

  test('in a joint configuration, committed or not (§6)', () => {
    const one = leader()
      .change({ ...to3, autoLeave: false })
      .flush();
    expect(refuseChange(one, add4)).toEqual(['in-joint', 'joint-consensus']);
    expect(refuseChange(one, { type: 'leave-joint' })).toEqual(['change-pending', 'one-change-at-a-time']);
    one.receive('n2', success(1, 2)).receive('n4', success(1, 2));
    expect(one.node.commitIndex).toBe(2);
    expect(refuseChange(one, add4)[0]).toBe('in-joint');
  });

  test('if it leaves a joint configuration that does not exist', () => {
    expect(refuseChange(leader(), { type: 'leave-joint' })).toEqual(['not-in-joint', 'joint-consensus']);
  });

  test('if it changes nothing, removes the last voter, or names a node that is not a member', () => {
    expect(refuseChange(leader(), { type: 'add-voter', node: 'n2' })[0]).toBe('nothing-changes');
    expect(refuseChange(leader(), { type: 'add-learner', node: 'n2' })[0]).toBe('nothing-changes');
    expect(refuseChange(leader(), { type: 'promote', node: 'n2' })[0]).toBe('nothing-changes');
    expect(refuseChange(leader(), { type: 'set-voters', voters: ['n3', 'n2', 'n1'], autoLeave: false })[0]).toBe(
      'nothing-changes',
    );
    expect(refuseChange(leader(), { type: 'remove', node: 'n4' })[0]).toBe('no-such-member');
    expect(refuseChange(leader(), { type: 'promote', node: 'n4' })[0]).toBe('no-such-member');
    const alone = new OneNode({ members: ['n1'] }).lead().flush();
    expect(refuseChange(alone, { type: 'remove', node: 'n1' })[0]).toBe('no-voters-left');
    expect(refuseChange(alone, { type: 'demote', node: 'n1' })[0]).toBe('no-voters-left');
    expect(refuseChange(alone, { type: 'set-voters', voters: [], autoLeave: true })[0]).toBe('no-voters-left');
  });

  test('if names are empty, repeated or too many', () => {
    const many = Array.from({ length: 1_001 }, (_, place) => `n${place + 1}`);
    for (const voters of [['n1', 'n1', 'n2'], ['n1', ''], many]) {
      expect(refuseChange(leader(), { type: 'set-voters', voters, autoLeave: true })[0]).toBe('not-understood');
    }
    expect(members(leader().change({ type: 'set-voters', voters: many.slice(1), autoLeave: true }))[0]).toHaveLength(
      many.slice(1).join(' ').length,
    );
  });

  test('if the learner lacks committed entries or is silent (thesis 4.2.1)', () => {
    const one = leader().change({ type: 'add-learner', node: 'n4' }).flush().receive('n2', success(1, 2));
    expect(one.node.commitIndex).toBe(2);
    const promote = { type: 'promote', node: 'n4' } as const;
    expect(refuseChange(one.receive('n4', refusal(1, 2, 1)), promote)).toEqual(['learner-behind', 'learner-caught-up']);
    expect(refuseChange(one.receive('n4', success(1, 1)), add4)[0]).toBe('learner-behind');
    one.receive('n4', success(1, 2));
    one.nowUs += 300_000;
    expect(refuseChange(one, promote)[0]).toBe('learner-behind');
    one.receive('n4', success(1, 2));
    one.nowUs += 299_999;
    expect(members(one.change(promote))).toEqual(['n1 n2 n3 n4', '', '']);
  });
});

describe('§6, thesis 4.3: a change of several voters uses a joint configuration', () => {
  test('which needs both majorities to commit, and which the leader leaves automatically', () => {
    const one = leader().change(to3).flush();
    expect(one.receive('n4', success(1, 2)).receive('n5', success(1, 2)).node.commitIndex).toBe(1);
    one.receive('n3', success(1, 2));
    expect(one.node.commitIndex).toBe(2);
    expect(members(one)).toEqual(['n1 n4 n5', '', '']);
    expect(one.event('configuration-changed')).toMatchObject({ index: 3, rule: 'joint-left' });
    expect(Object.keys(one.sent)).toEqual(['n4', 'n5']);
    expect(one.flush().receive('n4', success(1, 3)).node.commitIndex).toBe(3);
  });

  test('which waits for leave-joint if the change says so', () => {
    const one = leader()
      .change({ ...to3, autoLeave: false })
      .flush();
    expect(one.event.bind(one, 'configuration-changed')).toThrow('got 0');
    one.receive('n2', success(1, 2)).receive('n5', success(1, 2)).timeOut();
    expect(members(one)).toEqual(['n1 n4 n5', 'n1 n2 n3', '']);
    expect(members(one.change({ type: 'leave-joint' }))).toEqual(['n1 n4 n5', '', '']);
  });

  test('which a new leader leaves once it has committed an entry of its own term', () => {
    const joint = { voters: ['n1', 'n4'], outgoing: ['n1', 'n2', 'n3'], autoLeave: true };
    const one = new OneNode({ term: 1, log: [...logOf(1), configurationEntry(2, 1, joint)] });
    one.timeOut().flush();
    const vote = { type: 'request-vote-reply', term: 2, granted: true } as const;
    one.receive('n2', vote);
    expect(one.node.role).toBe('candidate');
    expect(one.receive('n4', vote).node.role).toBe('leader');
    one.flush().receive('n4', success(2, 2)).receive('n3', success(2, 2));
    expect([one.node.commitIndex, members(one)]).toEqual([0, ['n1 n4', 'n1 n2 n3', '']]);
    one.receive('n4', success(2, 3)).receive('n3', success(2, 3));
    expect([one.node.commitIndex, members(one)]).toEqual([3, ['n1 n4', '', '']]);
  });

  test('which the leader does not leave during a leadership transfer', () => {
    const one = leader().change(to3).flush().turn({ type: 'transfer-leadership', to: 'n3' });
    one.receive('n2', success(1, 2)).receive('n4', success(1, 2));
    expect([one.node.commitIndex, members(one)]).toEqual([2, ['n1 n4 n5', 'n1 n2 n3', '']]);
    while (one.node.transfer !== undefined) one.timeOut();
    expect(members(one)).toEqual(['n1 n4 n5', '', '']);
  });
});

describe('thesis 4.2.2: a leader that removes itself', () => {
  test('leads without counting itself until its removal is committed, tells the others, and steps down', () => {
    const one = leader().change({ type: 'remove', node: 'n1' }).flush();
    expect(members(one)).toEqual(['n2 n3', '', '']);
    one.receive('n2', success(1, 2));
    expect([one.node.role, one.node.commitIndex]).toEqual(['leader', 1]);
    one.receive('n3', success(1, 2));
    expect([one.node.role, one.node.commitIndex]).toEqual(['follower', 2]);
    expect(one.event('became-follower')).toMatchObject({ leader: undefined, rule: 'removed-leader' });
    expect(one.sent['n2']).toMatchObject({ type: 'append-entries', leaderCommit: 2 });
    expect(one.sent['n3']).toMatchObject({ type: 'append-entries', leaderCommit: 2 });
  });

  test('steps down and continues as a learner if it demotes itself', () => {
    const one = leader().change({ type: 'demote', node: 'n1' }).flush();
    one.receive('n2', success(1, 2)).receive('n3', success(1, 2));
    expect([one.node.role, members(one)]).toEqual(['follower', ['n2 n3', '', 'n1']]);
  });

  test('leads until the new configuration is committed, also through a joint configuration', () => {
    const one = leader()
      .change({ type: 'set-voters', voters: ['n2', 'n4', 'n5'], autoLeave: true })
      .flush();
    one.receive('n2', success(1, 2)).receive('n4', success(1, 2));
    expect([one.node.commitIndex, one.node.role, members(one)]).toEqual([2, 'leader', ['n2 n4 n5', '', '']]);
    one.flush().receive('n4', success(1, 3));
    expect(one.node.role).toBe('leader');
    expect(one.receive('n5', success(1, 3)).node.role).toBe('follower');
  });

  test('starts an election after a crash if no other node has that entry, and does not count its own vote', () => {
    const log = [...logOf(1), configurationEntry(2, 1, { voters: ['n2'] })];
    const one = new OneNode({ members: ['n1', 'n2'], term: 1, log }).timeOut().flush();
    expect([one.node.role, one.node.term]).toEqual(['candidate', 2]);
    one.receive('n2', { type: 'request-vote-reply', term: 2, granted: true });
    expect(one.node.role).toBe('leader');
    one.flush().receive('n2', success(2, 3));
    expect([one.node.role, one.node.commitIndex]).toEqual(['follower', 3]);
    expect(one.timeOut().timeOut().node.role).toBe('follower');
  });
});

describe('thesis 4.1, 4.2.1: a node without a vote', () => {
  test('never starts an election, whether it is a learner, not a member, or removed by a committed entry', () => {
    const learner = new OneNode({
      members: ['n2'],
      term: 1,
      log: [configurationEntry(1, 1, { voters: ['n2'], learners: ['n1'] })],
    });
    const stranger = new OneNode({ members: [] });
    const removed = new OneNode({ term: 1, log: [configurationEntry(1, 1, { voters: ['n2'] })] });
    removed.receive('n2', appendEntries(1, [1, 1], [], 1));
    for (const one of [learner, stranger, removed]) {
      const { term } = one.node;
      for (let wait = 0; wait < 5; wait++) one.timeOut();
      expect([one.node.role, one.node.term, one.all('send')]).toEqual(['follower', term, []]);
    }
  });

  test('grants votes, because it may have been promoted without knowing it', () => {
    const log = [...logOf(1), configurationEntry(2, 1, { voters: ['n2', 'n3'], learners: ['n1'] })];
    const one = new OneNode({ members: ['n2', 'n3'], term: 1, log }).receive('n2', requestVote(2, 3, 1));
    expect(one.event('vote-cast')).toMatchObject({ granted: true, candidate: 'n2' });
  });

  test('cannot be the target of a leadership transfer', () => {
    const one = leader(['n1', 'n2']).change({ type: 'add-learner', node: 'n3' }).flush();
    one.receive('n2', success(1, 2)).turn({ type: 'transfer-leadership', to: 'n3' });
    expect(one.only('transfer-refused').reason).toBe('not-a-voter');
  });

  test('accepts the log from a leader that it does not know', () => {
    const one = new OneNode({ members: [] });
    const entries = [...logOf(1), configurationEntry(2, 1, { voters: ['n2'], learners: ['n1'] })];
    one.receive('n2', appendEntries(1, [0, 0], entries, 2)).flush();
    expect([members(one), one.node.commitIndex]).toEqual([['n2', '', 'n1'], 2]);
  });
});

test('thesis 6.2: a leader checks its quorum with the current configuration', () => {
  const one = new OneNode({ config: { checkQuorum: true } }).lead().flush().receive('n2', success(1, 1));
  one.receive('n3', success(1, 1)).change({ type: 'remove', node: 'n2' }).flush().receive('n3', success(1, 2));
  const lastContactUs = one.nowUs;
  // n2 still replies, but its replies no longer count.
  while (one.node.role === 'leader' && one.nowUs < lastContactUs + 1_000_000) {
    one.timeOut().receive('n2', success(1, 1));
  }
  expect(one.nowUs - lastContactUs).toBe(300_000);
});

test.each([
  { delayUs: 100_000, voters: 'n1 n2 n3 n4' },
  { delayUs: 300_000, voters: 'n1 n2 n3' },
])(
  'thesis 4.2.1: with a learner that is always $delayUs µs behind, the voters become $voters',
  ({ delayUs, voters }) => {
    const one = new OneNode({ config: { catchUpRounds: true } }).lead().flush().receive('n2', success(1, 1));
    one.change({ type: 'add-voter', node: 'n4' });
    for (let round = 0; round < 5; round++) {
      const { lastIndex } = one.node;
      one.nowUs += delayUs;
      one
        .propose(round)
        .flush()
        .receive('n2', success(1, lastIndex + 1))
        .receive('n4', success(1, lastIndex));
    }
    expect(members(one)[0]).toBe(voters);
  },
);
