import { type Configuration, configurationOf, MAX_MEMBERS } from '../../../src/core/raft/types.ts';
import { MAX_COUNT, MAX_INDEX_STEP, MAX_TERM_STEP, type Message } from '../../../src/core/raft/message.ts';
import { describe, expect, test } from 'vitest';
import {
  appendEntries,
  bytes,
  entry,
  installSnapshotReply,
  installSnapshot,
  logOf,
  OneNode,
  preVote,
  preVoteReply,
  refusal,
  requestVote,
  success,
  stateOf,
} from './one-node.ts';

const invalidCounts = [Number.NaN, -1, 0.5, Infinity, 2 ** 53];

/** Copies of the message, each with one number replaced by an invalid one. */
function corruptNumbers(message: Message): readonly Message[] {
  return Object.entries(message)
    .filter(([, value]) => typeof value === 'number')
    .flatMap(([field]) => invalidCounts.map((invalid) => ({ ...message, [field]: invalid })));
}

const messages: readonly Message[] = [
  requestVote(2, 3, 1),
  { type: 'request-vote-reply', term: 2, granted: true },
  appendEntries(2, [1, 1], [entry(2, 2)], 1),
  success(2, 1, 1),
  refusal(2, 1, 1, 1),
  preVote(2, 3, 1),
  preVoteReply(1, 2),
  { type: 'timeout-now', term: 2 },
  { type: 'request-vote-reply', term: 2, granted: true, leaseRemainingUs: 5 },
  { ...appendEntries(2, [1, 1], [entry(2, 2)], 1), round: 3, leaseUs: 300_000 },
  { ...success(2, 1, 1), round: 3 },
  { type: 'read-index', term: 2, token: 5 },
  { type: 'read-index-reply', term: 2, token: 5, index: 1 },
  installSnapshot(2, [5, 1], { offset: 2, length: 3 }),
  installSnapshotReply(2, [5, 1], { offset: 2, nextOffset: 5 }),
];

describe.each(messages)('$type', (message) => {
  test('is ignored if one of its numbers is not a whole number or is negative', () => {
    for (const invalid of corruptNumbers(message)) {
      for (const one of [new OneNode({ term: 1, log: logOf(1) }), new OneNode({ term: 1, log: logOf(1) }).lead()]) {
        const before = stateOf(one.node);
        one.receive('n2', invalid);
        expect(one.events).toEqual([
          { type: 'message-ignored', from: 'n2', messageType: message.type, rule: 'not-understood' },
        ]);
        expect(one.effects).toHaveLength(1);
        expect(stateOf(one.node)).toBe(before);
      }
    }
  });

  test('is ignored if its sender is the node itself, or is not a member but has to be one', () => {
    const allowsAnySender = ['request-vote', 'pre-vote', 'append-entries', 'install-snapshot'].includes(message.type);
    for (const from of allowsAnySender ? ['n1'] : ['n1', 'n4', '', '__proto__']) {
      const one = new OneNode({ term: 1, log: logOf(1) });
      const before = stateOf(one.node);
      one.receive(from, message);
      expect(one.event('message-ignored')).toMatchObject({ from, rule: 'not-understood' });
      expect(stateOf(one.node)).toBe(before);
    }
  });
});

test.each([
  ['has a gap between its entries', appendEntries(2, [1, 1], [entry(3, 2)])],
  ['has entries with the same index', appendEntries(2, [1, 1], [entry(2, 2), entry(2, 2)])],
  ['has entries with decreasing terms', appendEntries(2, [1, 1], [entry(2, 2), entry(3, 1)])],
  ['has an entry of an older term than the previous entry', appendEntries(2, [1, 2], [entry(2, 1)])],
  ['has an entry of a later term than its sender', appendEntries(2, [1, 1], [entry(2, 3)])],
  ['has an entry of term 0', appendEntries(2, [0, 0], [entry(1, 0)])],
  ['has a term for the missing entry 0', appendEntries(2, [0, 1])],
  ['has term 0 for an existing previous entry', appendEntries(2, [1, 0])],
  ['is of term 0', appendEntries(0, [0, 0])],
  ['requests votes for a term that is already in the log of the candidate', requestVote(2, 1, 2)],
  ['requests pre-votes for a term that is already in the log of the sender', preVote(2, 1, 2)],
  ['answers a pre-vote for term 0', preVoteReply(0, 0)],
])('a node ignores a message that %s', (_, message) => {
  const one = new OneNode({ term: 1, log: logOf(1) }).receive('n2', message);
  expect(one.event('message-ignored').rule).toBe('not-understood');
  expect(one.effects).toHaveLength(1);
});

describe('a message that is impossibly far ahead would use up the terms or indexes, so a node ignores it:', () => {
  test('its term', () => {
    const one = new OneNode({ term: 1, log: logOf(1) });
    for (const term of [MAX_COUNT, MAX_COUNT - 1, 2 + MAX_TERM_STEP]) {
      for (const message of [appendEntries(term, [1, 1]), requestVote(term, 1, 1), preVote(term, 1, 1)]) {
        expect(one.receive('n2', message).node.term).toBe(1);
      }
    }
    expect(one.event('message-ignored')).toMatchObject({ from: 'n2', rule: 'too-far-ahead' });
    expect(one.receive('n2', appendEntries(1 + MAX_TERM_STEP, [1, 1])).node.term).toBe(1 + MAX_TERM_STEP);
  });

  test('the end of its snapshot', () => {
    const one = new OneNode({ term: 1, log: logOf(1) });
    const data = new Uint8Array(1);
    const snapshot = {
      lastTerm: 1,
      configuration: configurationOf(['n1', 'n2']),
      totalBytes: 1,
      offset: 0,
      data,
      done: true,
    };
    one.receive('n2', { type: 'install-snapshot', term: 1, lastIndex: 2 + MAX_INDEX_STEP, ...snapshot });
    expect(one.event('message-ignored').rule).toBe('too-far-ahead');
    one.receive('n2', { type: 'install-snapshot', term: 1, lastIndex: 1 + MAX_INDEX_STEP, ...snapshot });
    expect(one.node.lastIndex).toBe(1 + MAX_INDEX_STEP);
  });

  test('its lease', () => {
    const one = new OneNode({ term: 1, log: logOf(1) });
    one.receive('n2', { ...appendEntries(1, [1, 1]), leaseUs: MAX_COUNT - 1 });
    expect(one.event('message-ignored').rule).toBe('not-understood');
  });
});

const names = Array.from({ length: MAX_MEMBERS + 1 }, (_, position) => `n${position + 1}`);

test.each([
  ['has no voters', configurationOf([])],
  ['names a voter twice', configurationOf(['n1', 'n1'])],
  ['has more than MAX_MEMBERS members', configurationOf(names)],
  ['has a node that is both a voter and a learner', { ...configurationOf(['n1', 'n2']), learners: ['n2'] }],
  ['lacks its lists', { voters: ['n1'] } as unknown as Configuration],
])('a node ignores entries with a configuration that %s', (_, configuration) => {
  const one = new OneNode({ term: 1, log: logOf(1) });
  one.receive('n2', appendEntries(1, [1, 1], [{ type: 'configuration', index: 2, term: 1, configuration }]));
  expect(one.event('message-ignored')).toMatchObject({ from: 'n2', rule: 'not-understood' });
  expect(one.node.lastIndex).toBe(1);
});

describe('Figure 13: a node ignores a snapshot chunk that', () => {
  const whole = installSnapshot(2, [5, 1]);
  const cases: readonly (readonly [problem: string, message: Message])[] = [
    ['goes past the end of the snapshot', { ...whole, totalBytes: 9 }],
    ['is marked as the last one, but is not', { ...whole, totalBytes: 11 }],
    ['is the last one, but not marked as such', { ...whole, done: false }],
    ['is empty', { ...whole, data: bytes(0), done: false }],
    ['belongs to a snapshot that ends at index 0', { ...whole, lastIndex: 0, lastTerm: 0 }],
    ['belongs to a snapshot of a later term than its sender', { ...whole, lastTerm: 3 }],
    ['has a configuration without voters', { ...whole, configuration: configurationOf([]) }],
    ['has data that is not a byte array', { ...whole, data: 'ten bytes.' as unknown as Uint8Array }],
  ];
  test.each(cases)('%s', (_, message) => {
    const one = new OneNode({ term: 1, log: logOf(1) });
    const before = stateOf(one.node);
    one.receive('n2', message);
    expect(one.event('message-ignored')).toMatchObject({ rule: 'not-understood' });
    expect(stateOf(one.node)).toBe(before);
  });
});
