import { expect, test } from 'vitest';
import { OneNode, appendEntries, entry, logOf } from './one-node.ts';

function expectHalted(one: OneNode, reason: RegExp): void {
  expect(one.event('halted').reason).toMatch(reason);
  expect(one.node.halted).toBe(one.event('halted').reason);
  expect(one.all('persist')).toEqual([]);
  expect(one.all('send')).toEqual([]);
  expect(one.all('apply')).toEqual([]);
  expect(one.node.deadlineUs).toBe(Infinity);
  expect(one.propose(1).turn({ type: 'time-out-now' }).effects).toEqual([]);
}

test('§5.2 a leader halts if another node leads its term', () => {
  expectHalted(new OneNode().lead().receive('n2', appendEntries(1, [0, 0])), /^It leads term 1, but n2 sends entries/);
});

test('§5.2 a follower halts if two nodes lead its term', () => {
  const one = new OneNode({ term: 1 }).receive('n2', appendEntries(1, [0, 0]));
  expectHalted(one.receive('n3', appendEntries(1, [0, 0])), /^Term 1 has two leaders: n2 and n3/);
});

test('§5.4 a node halts instead of removing committed entries', () => {
  const one = new OneNode({ term: 2, log: logOf(1, 1) }).receive('n2', appendEntries(2, [2, 1], [], 2));
  one.receive('n3', appendEntries(3, [1, 1], [entry(2, 3)]));
  expectHalted(one, /^The log of n3, leader of term 3, conflicts with entry 2, but entries up to 2 are committed/);
  expect(one.terms).toEqual([1, 1]);
});

test('a node halts if its disk confirms a write that it never requested', () => {
  expectHalted(
    new OneNode().turn({ type: 'persisted', sequence: 1 }),
    /^Its disk confirmed write 1, but the last write was 0/,
  );
});

test('a node halts if a broken rule makes it commit past its log', () => {
  const one = new OneNode({ term: 1, log: logOf(1), rules: { followerCommitIndex: (leaderCommit) => leaderCommit } });
  expectHalted(one.receive('n2', appendEntries(1, [1, 1], [], 5)), /^It had to commit up to entry 5, but .* ends at 1/);
});

test('a node halts in its first turn if the log on its disk is invalid', () => {
  expectHalted(new OneNode({ term: 3, log: [entry(1, 1), entry(3, 2)] }), /entry 2 has index 3/);
});

test('a node without observers also reports that it halted', () => {
  const one = new OneNode({ config: { observe: false } }).turn({ type: 'persisted', sequence: 1 });
  expect(one.events.map(({ type }) => type)).toEqual(['halted']);
});

test('a turn that halts loses its sends and writes, as in a crash', () => {
  const one = new OneNode({ term: 1 }).turn(
    { type: 'message', from: 'n2', message: appendEntries(1, [0, 0], logOf(1)) },
    { type: 'message', from: 'n3', message: appendEntries(1, [0, 0]) },
    { type: 'message', from: 'n2', message: appendEntries(1, [1, 1], [entry(2, 1)]) },
  );
  expect(one.node.lastIndex).toBe(1);
  expectHalted(one, /two leaders/);
});
