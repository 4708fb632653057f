import { expect, it } from 'vitest';
import { encodeLink, encodeStory } from '../../../src/play/control/run/run-link.ts';
import { markLink } from '../../../src/learn/challenges/mark-link.ts';
import { readTask, solutionRun, trySolution } from '../../../src/learn/challenges/play-challenge.ts';
import { removeSolution } from '../../../src/learn/challenges/without-solution.ts';
import { ladder } from '../../../src/learn/library.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import type { Action } from '../../../src/core/run/action.ts';
import type { Run } from '../../../src/core/run/run.ts';
import { readStoryLink } from '../../support/story-link.ts';

const head =
  'title: A\nsummary: B\nseed: 77\nconfig: { nodes: 3 }\nstart: |\n  timeout 1\n  until committed 1 on all\n';
const BY_HAND = `${head}  by-hand on\ngoal: n2 leads\nsolution: [timeout 2, deliver all]`;

async function mark(yaml: string, run: Run, challenge = yaml, maxEvents?: number) {
  return markLink(readTask(yaml), encodeLink(run, { challenge }) ?? '', maxEvents);
}

function markActions(yaml: string, actions: readonly Action[], earlyUs = 0) {
  const { start } = readTask(yaml);
  const moves = actions.map((action) => ({ atUs: start.untilUs - earlyUs, action }));
  return mark(yaml, { ...start, actions: [...start.actions, ...moves], untilUs: start.untilUs + 1_000_000 });
}

it.each([
  ...ladder,
  { id: 'moves by hand', yaml: BY_HAND },
  {
    id: 'a switch to By hand',
    yaml: `${head}goal: n2 leads\nallow: [by-hand, timeout]\nsolution: [wait 110ms, by-hand on, timeout 2, deliver all]`,
  },
  { id: 'a full disk', yaml: `${head}goal: n2 down\nforbid: kill\nsolution: [disk full on 2, x=1]` },
  { id: 'a damaged disk', yaml: `${head}goal: x=1 on n1\nsolution: [kill 2, damage 2 state, revive 2, x=1]` },
  { id: 'a new node', yaml: `${head}goal: committed 2\nsolution: add` },
])('gives the verdict of the judge for the solution of $id', async ({ yaml }) => {
  const { challenge } = readTask(yaml);
  // A student has only the link of the homework, and makes the moves of the solution in that task.
  const homework = readStoryLink(encodeStory(removeSolution(yaml)) ?? '');
  const task = readTask(homework).challenge;
  expect(task.solution).toEqual([]);
  const run = solutionRun({ ...task, solution: challenge.solution });
  // The page records the crashes too.
  const actions = playRun(run).flatMap(({ atUs, event }) =>
    event.type === 'action' ? [{ atUs, action: event.action }] : [],
  );
  const { moves, description, ...rest } = await mark(
    yaml,
    { ...run, actions: actions.filter(({ atUs }) => atUs < run.untilUs) },
    homework,
  );
  expect(rest).toEqual({ result: 'solved', differs: [], notes: [] });
  expect(trySolution(challenge)).toMatchObject({ moves, win: { damage: description } });
});

it.each([
  ['goal', 'two leaders in one term', 'two leaders', 'isolate 1'],
  ['forbid', 'two leaders in one term\nforbid: kill', 'n1 down', 'kill 1'],
  [
    'config',
    'nodes: 3 }',
    'nodes: 4, sabotages: [half-is-majority] }',
    '[kill 1, wait 50ms, revive 1, split 1 2 | 3 4, timeout 2, timeout 3]',
  ],
])('gives nothing for an edited %s, and names it', async (field, from, to, solution) => {
  const yaml = `${head}goal: two leaders in one term\nforbid: kill\n`;
  const edited = `${yaml.replace(from, to).replace('forbid: kill\n', '')}solution: ${solution}`;
  const { result, differs } = await mark(yaml, solutionRun(readTask(edited).challenge), edited);
  expect(result).toBe('unsolved');
  expect(differs).toContain(field);
});

it('plays the seed and the settings of the teacher', async () => {
  const yaml = `${head}goal: term 2`;
  const { start } = readTask(yaml);
  const config = { ...start.config, network: { ...start.config.network, loss: 1 } };
  expect(await mark(yaml, { ...start, seed: 1, config, untilUs: 2_000_000 })).toMatchObject({
    result: 'unsolved',
    differs: ['seed', 'config'],
  });
});

it.each<readonly [Action, string]>([
  [{ type: 'crash', node: 'n1', reason: 'The disk failed.' }, 'kill'],
  [{ type: 'power-failure', nodes: ['n1'], clients: true }, 'kill'],
  [{ type: 'power-return', nodes: ['n3'] }, 'revive'],
  [{ type: 'start-node', node: 'n4' }, 'members'],
])('takes %j for the move %s', async (action, move) => {
  const marked = await markActions(`${head}  kill 3\ngoal: n1 down\nallow: cut`, [action]);
  expect(marked).toMatchObject({ result: 'unsolved', description: `This challenge does not allow “${move}”.` });
});

it('counts each node of a region that does not exist', async () => {
  const action: Action = { type: 'power-failure', nodes: ['n1', 'n2'], clients: false, region: 'Paris' };
  expect(await markActions(`${head}goal: 2 nodes down`, [action])).toMatchObject({ result: 'solved', moves: 2 });
});

it('names a cut of several pairs', async () => {
  const links = ['n2', 'n3'].map((to) => ({ from: 'n1', to }));
  expect(await markActions(`${head}goal: term 2`, [{ type: 'cut', links }])).toMatchObject({
    moves: 1,
    notes: [expect.stringContaining('several pairs')],
  });
});

it('gives no cut for free with the start of a node', async () => {
  const yaml = `${head}goal: n2 down\nallow: [members, kill]`;
  const kill: Action = { type: 'kill', node: 'n2' };
  expect(await markActions(yaml, [{ type: 'start-node', node: 'n4' }, kill])).toMatchObject({ result: 'solved' });
  expect(await markActions(yaml, [{ type: 'start-node', node: 'n4', cutFrom: ['n1'] }, kill])).toMatchObject({
    result: 'unsolved',
    description: 'n4 starts with cut links, which no challenge allows.',
  });
});

it('leaves out an action inside the start', async () => {
  const marked = await markActions(`${head}goal: two leaders`, [{ type: 'isolate', node: 'n1' }], 1);
  expect(marked).toMatchObject({
    result: 'unsolved',
    moves: 0,
    differs: ['start'],
    notes: [expect.stringContaining('1 action')],
  });
});

it('counts deliveries that only claim to be part of Deliver all', async () => {
  const run = solutionRun(readTask(BY_HAND).challenge);
  const actions = run.actions.map(({ atUs, action }) => ({
    atUs,
    action: action.type === 'deliver' ? { ...action, part: 1 } : action,
  }));
  const untilUs = Math.max(run.untilUs, ...actions.map(({ atUs }) => atUs));
  expect((await mark(BY_HAND, { ...run, actions, untilUs })).moves).toBeGreaterThan(3);
});

it('refuses a run of years, and names the limit', async () => {
  const yaml = `${head}goal: two leaders`;
  const marked = await mark(yaml, { ...readTask(yaml).start, untilUs: 1e15 }, yaml, 2_000);
  expect(marked.result).toBe('unreadable');
  expect(marked.description).toContain('one virtual year');
});

it('stops a run of days at its limit, without a verdict', async () => {
  const yaml = `${head}goal: two leaders`;
  const marked = await mark(yaml, { ...readTask(yaml).start, untilUs: 6e11 }, yaml, 2_000);
  expect(marked.result).toBe('unknown');
  expect(marked.description).toContain('2,000 events');
});

it('refuses a link at the first move that adds to the most waiting messages', async () => {
  const heartbeats = Array.from({ length: 3_000 }, (): Action => ({ type: 'heartbeat', node: 'n1' }));
  const marked = await markActions(BY_HAND, heartbeats);
  expect(marked.result).toBe('unsolved');
  expect(marked.description).toContain('1,000 messages wait');
  expect(marked.moves).toBeLessThan(600);
});
