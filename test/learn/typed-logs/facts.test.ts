import { expect, it } from 'vitest';
import { createRandom } from '../../../src/core/raft/random.ts';
import { analyze } from '../../../src/learn/typed-logs/analyze.ts';
import { stageHistory } from '../../../src/learn/typed-logs/history-run.ts';
import { printLogs } from '../../../src/learn/typed-logs/print-logs.ts';
import { readLogs } from '../../../src/learn/typed-logs/read-logs.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { drawState } from './random-logs.ts';

const linesOf = (text: string): string => text.replaceAll(' | ', '\n');

it.each([
  ['a (leader): - | b: 1 | c: 1 1 | d: 1 1 1 | e: 1 1 1 1', 1, 'write “a (leader, term 2)”'],
  ['a (leader, term 2): - | b: 1 | c: 1 1 | d: 1 1 1 | e: 1 1 1 1', 0, 'a is a deposed leader'],
  ['a (leader, term 2): - | b (term 2): 1 | c (term 2): 1', 1, 'must have had a newer log'],
  ['a (leader, term 2): - | b (term 2): 1 | c (term 1): -', 1, 'c has not reached term 2'],
  ['a (leader, term 2): 1 | b (term 1): 1 | c (term 1): 1', 1, 'b and c have not reached term 2'],
  ['a (leader, term 2): 1 | b (term 1): 1 | c: 1', 0, 'Term 2: a wins with the vote of c.'],
  ['a (leader, term 2): 1 | b (leader, term 2): 1 | c: 1', 1, 'both lead term 2'],
  ['a (leader): 1 | b (leader): 1 2 | c: 1', 0, 'b still leads term 2'],
  ['a (leader): 1 | b: 1 1 | c: 1', 0, 'a still leads term 2'],
  ['a (leader, term 1): 1 | b: 1 1 | c: 1', 1, 'and a lacks it'],
  ['a (leader, term 3): ? | b: 1 1 | c: 1', 0, 'a still leads term 3'],
  ['a (term 1): 1 2 | b: 1 | c: 1', 1, 'its entry 2 has the term 2'],
  ['a (commit 2): 1 | b: 1 | c: 1', 1, 'has no entry 2'],
  ['a (commit 1): 1 | b (commit 1): 2 | c: ?', 1, 'different entries at index 1'],
  ['a (commit 2): 1 1 | b: 1 | c: 1', 1, 'no majority'],
  ['a (commit 1): 1 | b: 1 | c: - | d: -', 1, 'at most 2 of the 4 nodes'],
  ['a (commit 1): 1 | b: 1 | c: 1 | d: -', 0, 'It commits up to entry 1'],
  ['a (term 2, commit 2): 1 1 | b (leader, term 2, commit 1): 1 1 | c: 1 1', 0, 'Term 1: a wins'],
  [
    'a (commit 0): 1 1 | b (commit 1): 1 | c: 1',
    0,
    'a commits up to entry 1 in term 1, so its commit index 0 needs a restart',
  ],
  ['a (leader, term 1, commit 1): 1 1 | b (commit 2): 1 1 | c: 1', 1, 'only the commit index 1'],
  ['a (commit 2): 1 2 4 | b: 1 2 | c: 1 2 | d: 1 | e: 1 3', 1, 'term 3 was elected without it'],
  ['a (commit 3): 1 2 4 | b: 1 2 4 | c: 1 2 4 | d: 1 | e: 1 3', 0, 'It commits up to entry 3'],
  ['a (leader): 1 | b: 1 | c: 1', 0, 'does not use the leader.'],
  ['a: 1 2 | b: 1 2 | c (leader, term 3): 1', 0, 'Entry 2 can still be lost if c takes a write'],
  ['a: 4 5 5 | b: 4 6 6 6', 1, 'for a cluster of 2 nodes'],
])('%s exits with %i', async (text, expected, words) => {
  const { code, out } = await runInProcess(['analyze', '-'], linesOf(text));
  expect(out).toContain(words);
  expect(code).toBe(expected);
});

it('the JSON has the logs as they were read, under any name', async () => {
  const { out } = await runInProcess(
    ['analyze', '-', '--json', '--nodes', '3'],
    '{"__proto__": [1, 2], "constructor": []}',
  );
  expect(JSON.stringify(JSON.parse(out))).toContain('"logs":{"__proto__":[1,2],"constructor":[],"n3":null}');
});

it('the end of each random history is possible', () => {
  const random = createRandom(6);
  const states = Array.from({ length: 1_000 }, (_, count) => drawState(random, 2 + (count % 5)));
  expect(states.filter((state) => analyze(state).possibility.type !== 'possible').map(printLogs)).toEqual([]);
});

it.each([
  'a (leader, term 2, commit 2): 1 1 2 | b: 1 1 | c: 1 1',
  'a (leader, commit 1): 1 1 1 1 | b (commit 1): 1 1 1 1 | c: 1',
  'a (leader, commit 2): 1 1 | b (commit 1): 1 1 | c (commit 0): 1',
  'a (leader, term 4, commit 1): 1 2 4 | b: 1 2 | c: 1 2 | d: 1 | e (term 3): 1 3',
])('the run of %s has its commit indexes', (text) => {
  const read = readLogs(linesOf(text));
  if ('error' in read) throw new Error(read.error);
  const { possibility } = analyze(read.typedLogs);
  expect(possibility.type === 'possible' && stageHistory(read.typedLogs, possibility.history).differences).toEqual([]);
});
