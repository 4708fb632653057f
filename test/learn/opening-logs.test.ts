import { expect, it } from 'vitest';
import { parseChallenge } from '../../src/learn/challenges/challenge.ts';
import { trySolution } from '../../src/learn/challenges/play-challenge.ts';
import { tryStory } from '../../src/learn/stories/play-story.ts';
import { parseStory, readStory } from '../../src/learn/stories/story.ts';

const head = (logs: string): string => `title: Figure 8\nsummary: Short.\nseed: 5\nlogs: ${logs}\n`;
const FIGURE_8 = '|\n  n1: 1 2 4 down\n  n2: 1 2\n  n3: 1 2\n  n4: 1\n  n5: 1 3';

it('a story starts from typed logs', () => {
  const steps =
    'steps:\n  - say: Look.\n    check: [entries 2 on n2, entries 1 on n4, n1 down]\n  - say: n5 wins.\n    do: |\n      timeout 5\n      until n5 leads\n';
  expect(tryStory(parseStory(head(FIGURE_8) + steps))).toHaveProperty('run.config.nodes', 5);
});

it.each([true, false])('a story with typed logs can set plainReplication to %s', (isPlain) => {
  const story = parseStory(`${head(FIGURE_8)}config: { plainReplication: ${isPlain} }\nsteps:\n  - say: Look.\n`);
  expect(story.config.plainReplication ?? false).toBe(isPlain);
  expect(tryStory(story)).toHaveProperty('run.config.maxEntriesPerAppend', isPlain ? 64 : 1);
});

it.each([
  '\n  n1: 1 2\n  n2: [1, 2]\n  n3: 1',
  '\n  1 2\n  1 2\n  1',
  '>\n  1 2\n  1 2\n  1',
  '>\n  n1: 1 2\n  n2: 1 2\n  n3: 1',
  '1 2 | 1\n  2 | 1',
])('logs need no block of YAML: %j', (logs) => {
  const story = parseStory(`${head(logs)}steps:\n  - say: Look.\n    check: [entries 2 on n2, entries 1 on n3]\n`);
  expect(tryStory(story)).toHaveProperty('run.config.nodes', 3);
});

const runFrom = (logs: string): unknown =>
  tryStory(parseStory(`${head(JSON.stringify(logs))}steps:\n  - say: Look.\n`));

it.each(['Leader: n3', 'The leader is n2', 'Node 1 is down'])('the heading “%s” changes no opening', (heading) => {
  expect(runFrom(`${heading}\n1 2 | 1 2 | 1`)).toEqual(runFrom('1 2 | 1 2 | 1'));
});

it('a leader above the logs counts together with other facts', () => {
  const run = runFrom('n1: 1 | n2 (leader, term 3): 1');
  expect(run).not.toEqual(runFrom('1 | 1'));
  expect(runFrom('leader: n2\nterm: 3\n1 | 1')).toEqual(run);
  expect(runFrom('leader: n2\nn1: 1 | n2 (term 3): 1')).toEqual(run);
});

it('a challenge starts from typed logs, and their history costs no move', () => {
  const challenge = parseChallenge(`${head(FIGURE_8)}goal: n5 leads\nsolution: timeout 5\n`);
  expect(trySolution(challenge)).toMatchObject({ moves: 1 });
});

it.each([
  [head('1 | 2 | 3'), /^Raft cannot produce these logs\. The leader of term 3/],
  [head('[1, 2]'), /“logs: \|”/],
  [head('1 x'), /^logs cannot be read\. Line 1: x is not a term/],
  [head('"a: 1"'), /^logs must name its nodes n1, n2/],
  [`${head('1 | 1')}config: { nodes: 2 }\n`, /^A file with logs has no config/],
])('logs that no run can start from are an error of the file: %#', (yaml, message) => {
  expect(readStory(`${yaml}steps:\n  - say: Look.\n`)).toEqual({
    errors: [{ line: 4, message: expect.stringMatching(message) as unknown }],
  });
});

it.each(['n1\n1 2\n1 2', 'n1:\n1 2\n1 2', '| Node | State |\n|-|-|\n| n1 | - |\n| n2 | 1 2 |\n| n3 | 1 2 |'])(
  'a story of version 0.4.0 keeps its opening: %j',
  (logs) => {
    expect(runFrom(logs)).toEqual(runFrom('- | 1 2 | 1 2'));
  },
);

it('a story keeps the first leader of its opening, although the answer about its logs has another', () => {
  const opening = JSON.stringify(runFrom('n1 (commit 0): 1 | n2 (commit 1): 1 | n3: 1'));
  expect(/"time-out-now","node":"(\w+)"/.exec(opening)?.[1]).toBe('n1');
});
