import { expect, test } from 'vitest';
import { findLogError, Log } from '../../../src/core/raft/log.ts';
import { configurationOf, type Entry, isJoint, isVoter, membersOf } from '../../../src/core/raft/types.ts';
import { configurationEntry, entry, logOf, OneNode } from './one-node.ts';

const logWith = (...terms: readonly number[]): Log => new Log([...logOf(...terms)]);

test('an empty log ends at index 0 and term 0', () => {
  const log = logWith();
  expect([log.lastIndex, log.lastTerm, log.termAt(0), log.termAt(1)]).toEqual([0, 0, 0, undefined]);
  expect(log.slice(1, 0)).toEqual([]);
});

test('the log returns the right entries after appends and truncations', () => {
  const log = logWith(1, 1, 2);
  expect(log.slice(2, 3)).toEqual(logOf(1, 1, 2).slice(1));
  log.append([entry(4, 2), entry(5, 3)]);
  expect([log.lastIndex, log.lastTerm]).toEqual([5, 3]);
  expect(log.slice(4, 5)).toEqual([entry(4, 2), entry(5, 3)]);
  log.truncateFrom(4);
  expect([log.lastIndex, log.lastTerm, log.termAt(4)]).toEqual([3, 2, undefined]);
  log.append([entry(4, 7)]);
  expect(log.slice(4, 4)).toEqual([entry(4, 7)]);
  expect(log.slice(3, 4)).toEqual([entry(3, 2), entry(4, 7)]);
  expect(log.entryAt(4)).toEqual(entry(4, 7));
});

test('the log knows the size of any range, also after truncations and compactions', () => {
  const log = new Log([...logOf(1, 1, 1)], { index: 0, term: 0 }, ({ index }) => 10 ** index);
  expect([log.bytesBetween(0, 3), log.bytesBetween(1, 2), log.bytesBetween(2, 2)]).toEqual([1_110, 100, 0]);
  log.truncateFrom(3);
  log.append([entry(3, 2), entry(4, 2), entry(5, 2)]);
  log.compactTo({ index: 2, term: 1 });
  expect([log.bytesBetween(2, 5), log.bytesBetween(3, 4)]).toEqual([111_000, 10_000]);
  log.reset({ index: 7, term: 3 });
  log.append([entry(8, 3)]);
  expect(log.bytesBetween(7, 8)).toBe(10 ** 8);
  expect(logWith(1, 1).bytesBetween(0, 2)).toBe(0);
});

test('a slice never changes after it was returned', () => {
  const log = logWith(1, 2);
  const before = log.slice(1, 2);
  log.truncateFrom(2);
  log.append([entry(2, 9)]);
  expect(before).toEqual(logOf(1, 2));
  expect(log.slice(1, 2)).toEqual([entry(1, 1), entry(2, 9)]);
});

test('the log finds the first and the last index of a term, whatever terms it has', () => {
  for (const terms of [[], [1], [3], [1, 1, 1], [1, 3, 3, 3, 6], [2, 2, 4, 5, 5, 5, 5, 9]]) {
    const log = logWith(...terms);
    for (let term = 0; term <= 10; term++) {
      const first = terms.findIndex((other) => other >= term);
      expect(log.firstIndexFrom(term)).toBe(first === -1 ? terms.length + 1 : first + 1);
      expect(log.lastIndexOf(term)).toBe(terms.lastIndexOf(term) + 1);
    }
  }
});

test('a log from disk is valid only without gaps, with terms that never decrease and never exceed the node’s', () => {
  const errorIn = (entries: readonly Entry[], term: number) => findLogError({ term, votedFor: undefined, entries });
  expect(errorIn(logOf(1, 1, 3), 3)).toBeUndefined();
  expect(errorIn([], 0)).toBeUndefined();
  expect(errorIn(logOf(1, 1, 3), 2)).toBe("the last entry has term 3, but the node's term is 2");
  expect(errorIn([entry(1, 1), entry(3, 1)], 1)).toBe('entry 2 has index 3');
  expect(errorIn(logOf(2, 1), 2)).toBe('entry 2 has term 1, but the entry before it 2');
  expect(errorIn(logOf(0), 2)).toBe('entry 1 has term 0');
});

const joint = { voters: ['n1', 'n4'], outgoing: ['n1', 'n2'], learners: ['n2', 'n9'], autoLeave: true };

test('§6 in a joint configuration old and new voters vote, and learners do not', () => {
  expect([isJoint(joint), isJoint(configurationOf(['n1']))]).toEqual([true, false]);
  expect(['n1', 'n2', 'n4', 'n9', 'n5'].map((id) => isVoter(joint, id))).toEqual([true, true, true, false, false]);
});

test('membersOf lists every node that gets the log once', () => {
  expect(membersOf(joint)).toEqual(['n1', 'n4', 'n2', 'n9']);
  expect(membersOf(configurationOf([]))).toEqual([]);
});

test('thesis 4.1 a node uses the latest configuration in its log, or without one its initial members', () => {
  const log = [...logOf(1), configurationEntry(2, 1, { voters: ['n1', 'n2'] }), configurationEntry(3, 1, joint)];
  expect(new OneNode().node.configuration).toEqual(configurationOf(['n1', 'n2', 'n3']));
  expect(new OneNode({ members: [] }).node.configuration).toEqual(configurationOf([]));
  const one = new OneNode({ term: 1, log });
  expect([one.node.configuration, one.node.configurationIndex, one.node.commitIndex]).toEqual([joint, 3, 0]);
});
