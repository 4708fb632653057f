import { expect, it } from 'vitest';
import { type LogEvent, memoryFile } from '../../src/inspect/model/evidence.ts';
import { leaderlessTimes } from '../../src/inspect/facts/history/leaderless-times.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';

type Role = 'follower' | 'candidate' | 'leader';

/** Events of logs with the names of their members, whose lines have their times as numbers. */
const eventsOf = (...changes: readonly [member: string, atMs: number, role: Role][]): readonly LogEvent[] =>
  changes.map(([member, atMs, role]) => ({
    path: member,
    line: atMs,
    member,
    writtenMs: atMs,
    precisionMs: 1,
    change: { role },
  }));

it('counts the time without a leader from the first candidacy of the winner', () => {
  const events = eventsOf(
    ['n1', 10, 'leader'],
    ['n2', 500, 'candidate'],
    ['n2', 900, 'candidate'],
    ['n2', 910, 'leader'],
  );
  expect(leaderlessTimes(events)).toEqual(new Map([['n2:910', { ms: 410, isAfterTimeout: true }]]));
});

it('counts it from the moment when the last leader stepped down, however long the winner was cut off', () => {
  const events = eventsOf(
    ['n1', 10, 'leader'],
    ['n2', 500, 'candidate'],
    ['n1', 9_000, 'follower'],
    ['n2', 9_100, 'leader'],
  );
  expect(leaderlessTimes(events)).toEqual(new Map([['n2:9100', { ms: 100, isAfterTimeout: false }]]));
});

it('says nothing about the time before the first leader', () => {
  expect(leaderlessTimes(eventsOf(['n1', 5, 'candidate'], ['n1', 10, 'leader'])).size).toBe(0);
});

it('says nothing about a time that is shorter than what the lines can tell', () => {
  const events = eventsOf(['n1', 10, 'leader'], ['n1', 1_000, 'follower'], ['n2', 1_000.001, 'leader']);
  expect(leaderlessTimes(events).size).toBe(0);
});

it.each([
  ['MsgApp', 'It lost the connection to the others, which elected another leader.'],
  ['MsgVote', 'It did not hear from a majority in time, so it stepped down.'],
])('tells a leader that was cut off by how it learns of the next term: from a %s', (type, reason) => {
  const lines = [
    'newRaft a1 [peers: [], term: 1, commit: 3, applied: 0, lastindex: 3, lastterm: 1]',
    'a1 became leader at term 2',
    'a1 stepped down to follower since quorum is not active',
    'a1 became follower at term 2',
    `a1 [term: 2] received a ${type} message with higher term from b2 [term: 3]`,
    'a1 became follower at term 3',
  ].map((message, second) => `2026-01-02 03:04:0${second}.000000 I | raft: ${message}`);
  const report = readEvidence([memoryFile('n1.log', Buffer.from(lines.join('\n')))]);
  expect(report?.groups[0]?.ends.map((end) => end?.reason)).toEqual([reason]);
});
