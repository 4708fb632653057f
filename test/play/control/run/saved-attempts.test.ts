import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { TimedAction } from '../../../../src/core/run/action.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { digestActions, digestData } from '../../../../src/play/control/run/run-digest.ts';
import { MAX_SAVED_RUNS, type RunList } from '../../../../src/play/control/run/run-list.ts';
import {
  type AttemptState,
  findContinued,
  findUnsolved,
  saveAttempt,
  setGivenUp,
  stateOfEntry,
} from '../../../../src/play/control/run/saved-attempts.ts';
import { memoryRuns } from '../../../support/memory-runs.ts';

const START: TimedAction = { atUs: 0, action: { type: 'kill', node: 'n1' } };

/** Each move is a kill at its own moment. */
function runOf(moves: readonly number[]): Run {
  const actions = [START, ...moves.map((atUs): TimedAction => ({ atUs, action: { type: 'kill', node: 'n2' } }))];
  const untilUs = actions.at(-1)?.atUs ?? 0;
  return { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config: defaultRunConfig, actions, untilUs };
}

let clockUs = 0;

/** A tab that shows the challenge. */
class Tab {
  moves: readonly number[] = [];
  isSolved = false;
  state: AttemptState = { original: digestActions(runOf([])) };
  readonly list: RunList;

  constructor(list: RunList) {
    this.list = list;
  }

  async save(isUndone = false): Promise<this> {
    const { moves, isSolved } = this;
    const attempt = { taskId: 'task', title: 'Task', yaml: 'task', moves: moves.length, hasBegun: moves.length > 0 };
    this.state = await saveAttempt(this.list, runOf(moves), { ...attempt, isSolved }, this.state, isUndone);
    return this;
  }

  async move(count = 1): Promise<this> {
    for (let made = 0; made < count; made += 1) {
      this.moves = [...this.moves, (clockUs += 1)];
      await this.save();
    }
    return this;
  }

  win(): Promise<this> {
    this.isSolved = true;
    return this.save();
  }

  undo(): Promise<this> {
    this.moves = this.moves.slice(0, -1);
    this.isSolved = false;
    return this.save(true);
  }
}

const listNames = async (list: RunList) => (await list.read()).runs.map(({ name }) => name).sort();

it('keeps the solved attempt with the fewest moves, and the last unsolved one', async () => {
  const { list } = memoryRuns();
  await (await new Tab(list).move(3)).win();
  expect(await listNames(list)).toEqual(['Task (solved in 3 moves)']);
  await (await new Tab(list).move(4)).win();
  await new Tab(list).move(5);
  await new Tab(list).move(1);
  expect(await listNames(list)).toEqual(['Task (solved in 3 moves)', 'Task (unsolved after 1 move)']);
  await (await new Tab(list).move(2)).win();
  expect(await listNames(list)).toEqual(['Task (solved in 2 moves)']);
});

it('adds no entry for Undo or a new start', async () => {
  const { list } = memoryRuns();
  const tab = await (await new Tab(list).move(2)).win();
  await tab.undo();
  await new Tab(list).save();
  expect(await listNames(list)).toEqual(['Task (solved in 2 moves)']);
});

it('saves a better solution that Undo has led to', async () => {
  const { list } = memoryRuns();
  const tab = await (await new Tab(list).move(2)).win();
  await (await tab.undo()).win();
  expect(await listNames(list)).toEqual(['Task (solved in 1 move)']);
});

it('does not save the moves of a link before the person adds one, also if they win', async () => {
  const { list } = memoryRuns();
  const tab = Object.assign(new Tab(list), { moves: [1, 2], state: { original: digestActions(runOf([1, 2])) } });
  await tab.save();
  await tab.win();
  await tab.undo();
  // After a reload.
  await tab.save();
  expect(await listNames(list)).toEqual([]);
});

it('brings a deleted attempt back only with a further move, and keeps a name that the person gave', async () => {
  const { list } = memoryRuns();
  const tab = await new Tab(list).move();
  await list.delete(tab.state.attemptId ?? '');
  expect((await tab.save()).state.attemptId).toBeUndefined();
  expect(await listNames(list)).toEqual([]);
  await list.rename((await tab.move()).state.attemptId ?? '', 'Mine');
  await tab.move();
  expect((await list.read()).runs).toMatchObject([{ name: 'Mine', isRenamed: true }]);
});

it('keeps a given-up attempt without continuing it, until a move in any tab', async () => {
  const { list } = memoryRuns();
  const tab = await new Tab(list).move();
  await setGivenUp(list, 'task', true);
  await tab.save();
  expect(await findContinued(list, 'task')).toBeUndefined();
  expect(await listNames(list)).toEqual(['Task (unsolved after 1 move)']);
  await tab.move();
  expect((await findContinued(list, 'task'))?.name).toBe('Task (unsolved after 2 moves)');
});

it('saves the win of an attempt that has an entry in a full list, and refuses a new entry', async () => {
  const { list, stored } = memoryRuns();
  const tab = await new Tab(list).move();
  for (let count = 1; count < MAX_SAVED_RUNS; count += 1) stored.set(`damaged-${count}`, {});
  await tab.win();
  await expect(new Tab(list).move()).rejects.toThrow('200 runs are saved');
  expect(await listNames(list)).toEqual(['Task (solved in 1 move)']);
});

it('holds the best solution and the last open attempt after any steps in two tabs', async () => {
  const step = fc.tuple(fc.nat(1), fc.constantFrom('move', 'move', 'win', 'undo', 'restart', 'resume', 'look'));
  const play = async (steps: readonly (readonly [number, string])[]): Promise<void> => {
    const { list } = memoryRuns();
    const tabs = [new Tab(list), new Tab(list)];
    let best: readonly number[] | undefined;
    let open: readonly number[] | undefined;
    /** The tabs in which the person has made a move since the start or the last win. */
    const active = new Set<Tab>();
    /** The same, since the start. */
    const own = new Set<Tab>();
    for (const [place, kind] of steps) {
      const tab = tabs[place] ?? new Tab(list);
      const holdsOpen = open?.join() === tab.moves.join();
      if (kind === 'look') await tab.save();
      else if (kind === 'restart') tabs[place] = await new Tab(list).save();
      else if (kind === 'resume') {
        const saved = await findUnsolved(list, 'task');
        if (saved?.attempt === undefined) continue;
        const moves = saved.run.actions.slice(1).map(({ atUs }) => atUs);
        tabs[place] = Object.assign(new Tab(list), { moves, state: stateOfEntry(saved.id, saved.attempt) });
        active.add(tabs[place]);
        own.add(tabs[place]);
      } else if (kind === 'move' && !tab.isSolved) {
        open = (await tab.move()).moves;
        active.add(tab);
        own.add(tab);
      } else if (kind === 'win' && own.has(tab) && !tab.isSolved && tab.moves.length > 0) {
        await tab.win();
        active.delete(tab);
        if (tab.moves.length < (best?.length ?? Infinity)) best = tab.moves;
        if (holdsOpen) open = undefined;
      } else if (kind === 'undo' && tab.moves.length > 0) {
        await tab.undo();
        if (active.has(tab) && (open === undefined || holdsOpen)) open = tab.moves[0] ? tab.moves : undefined;
      }
      const { runs } = await list.read();
      const movesOf = (isSolved: boolean) =>
        runs
          .filter(({ attempt }) => attempt?.isSolved === isSolved)
          .map(({ run }) => run.actions.slice(1).map(({ atUs }) => atUs));
      expect([movesOf(true), movesOf(false)]).toEqual([best ? [best] : [], open ? [open] : []]);
    }
  };
  await fc.assert(fc.property(fc.array(step, { maxLength: 30, size: 'max' }), play), { seed: 7, numRuns: 150 });
});

it('gives equal digests to data whose fields are in another order, and ignores a reload', () => {
  expect(digestData({ a: 1, b: { c: [1, 2], d: 3 } })).toBe(digestData({ b: { d: 3, c: [1, 2] }, a: 1 }));
  expect(digestData([1, 2])).not.toBe(digestData([2, 1]));
  const run = runOf([5]);
  const reload: TimedAction = { atUs: 6, action: { type: 'power-return', nodes: ['n3'] } };
  expect(digestActions({ ...run, actions: [...run.actions, reload] })).toBe(digestActions(run));
  expect(digestActions(runOf([6]))).not.toBe(digestActions(run));
});
