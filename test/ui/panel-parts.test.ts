import { Map as ImmutableMap } from 'immutable';
import { describe, expect, test } from 'vitest';
import type { ClockStatus } from '../../src/cluster/cluster-control.ts';
import { initialView } from '../../src/timeline/fold.ts';
import { defaultRunConfig } from '../../src/timeline/run.ts';
import type { View } from '../../src/timeline/view.ts';
import { changeWorld } from '../../src/timeline/world.ts';
import {
  clockPhrase,
  neighbourSpeed,
  SPEED_STEPS,
  speedToStep,
  stepToSpeed,
} from '../../src/ui/features/clock/clock-bar.tsx';
import { storeRows } from '../../src/ui/views/logs/store-comparison.ts';
import { MAX_HISTORY, remembered } from '../../src/ui/features/client/use-line-editing.ts';

test('the command line remembers the last hundred lines, each once', () => {
  let lines: readonly string[] = [];
  for (let count = 0; count <= MAX_HISTORY; count++) lines = remembered(lines, `get k${count}`);
  expect(lines).toHaveLength(100);
  expect([lines[0], lines.at(-1)]).toEqual(['get k1', 'get k100']);
  lines = remembered(lines, 'get k1');
  expect(lines).toHaveLength(100);
  expect([lines[0], lines.at(-1)]).toEqual(['get k2', 'get k1']);
});

describe('storeRows', () => {
  const base = initialView(defaultRunConfig);
  function viewWith(stores: readonly Readonly<Record<string, string>>[], applied: readonly number[]): View {
    const nodes = { ...base.nodes };
    for (const [place, id] of base.world.nodes.entries()) {
      const node = nodes[id];
      if (node === undefined) continue;
      nodes[id] = { ...node, store: ImmutableMap(stores[place] ?? {}), lastApplied: applied[place] ?? 0 };
    }
    return { ...base, nodes };
  }

  test('sorts keys, and numbers in them by value', () => {
    const all = { k10: '1', k9: '1', a: '1' };
    expect(storeRows(viewWith([all, all, all, all, all], [3, 3, 3, 3, 3])).keys).toEqual(['a', 'k9', 'k10']);
  });

  test('compares each node with the one that has applied most entries, and counts missing, different and extra keys', () => {
    const view = viewWith(
      [{ a: '1', b: '1' }, { a: '2', c: '1' }, { a: '1', b: '1' }, {}, { a: '1', b: '1' }],
      [5, 4, 5, 0, 5],
    );
    const rows = storeRows(view);
    expect(rows.reference).toBe('n1');
    expect(rows.differing).toEqual([
      { node: 'n2', keys: 3 },
      { node: 'n4', keys: 2 },
    ]);
    expect(rows.keys).toEqual(['a', 'b', 'c']);
  });

  test('ignores a node that is down, and its keys', () => {
    const view = viewWith([{ a: '1' }, { z: '1' }, { a: '1' }, { a: '1' }, { a: '1' }], [1, 9, 1, 1, 1]);
    const world = changeWorld(view.world, { type: 'kill', node: 'n2' }, 0);
    expect(storeRows({ ...view, world })).toEqual({ keys: ['a'], reference: 'n1', differing: [] });
  });

  test('ignores a node of another program that does not tell its keys', () => {
    const { nodes, ...view } = viewWith([{ a: '1' }, {}, { a: '1' }, { a: '1' }, { a: '1' }], [1, 0, 1, 1, 1]);
    const { n2 } = nodes;
    if (n2 === undefined) throw new Error('There is no n2.');
    const rows = storeRows({ ...view, nodes: { ...nodes, n2: { ...n2, commitIndex: 9 } } });
    expect(rows).toEqual({ keys: ['a'], reference: 'n1', differing: [] });
  });

  test('returns the same list of keys until a key is added or removed', () => {
    const before = storeRows(viewWith([{ a: '1' }], [1]));
    expect(storeRows(viewWith([{ a: '2' }], [2]), before).keys).toBe(before.keys);
    expect(storeRows(viewWith([{ b: '2' }], [2]), before).keys).toEqual(['b']);
  });
});

describe('the clock in words', () => {
  const clock: ClockStatus = {
    nowUs: 0,
    playing: true,
    speed: 1,
    pace: 1,
    replay: undefined,
    busy: undefined,
    undoable: undefined,
  };

  test('the slider reaches from 1/1000 to 20 and snaps to round speeds', () => {
    expect(stepToSpeed(0)).toBe(0.001);
    expect(stepToSpeed(SPEED_STEPS)).toBe(20);
    for (const speed of [0.001, 0.01, 0.1, 1, 20]) expect(stepToSpeed(speedToStep(speed))).toBe(speed);
    expect(stepToSpeed(speedToStep(1) + 3)).toBe(1);
  });

  test('every position of the slider is a valid speed, and not slower than the position before it', () => {
    let last = 0;
    for (let step = 0; step <= SPEED_STEPS; step++) {
      const speed = stepToSpeed(step);
      expect(speed).toBeGreaterThanOrEqual(Math.max(last, 0.001));
      expect(speed).toBeLessThanOrEqual(20);
      last = speed;
    }
  });

  test('neighbourSpeed returns the next round speed', () => {
    expect(neighbourSpeed(0.1, 1)).toBe(0.2);
    expect(neighbourSpeed(0.15, -1)).toBe(0.1);
    expect(neighbourSpeed(20, 1)).toBe(20);
    expect(neighbourSpeed(0.001, -1)).toBe(0.001);
  });

  test('the phrase describes every unusual state of the clock, and is empty in normal operation', () => {
    expect(clockPhrase(clock, false)).toBe('');
    expect(clockPhrase({ ...clock, pace: 0.95 }, false)).toBe('');
    expect(clockPhrase({ ...clock, pace: 0.4 }, false)).toBe('slower than chosen: this machine reaches 0.4×');
    expect(clockPhrase({ ...clock, playing: false }, false)).toBe('paused');
    expect(clockPhrase({ ...clock, busy: 'starting' }, true)).toBe('starting…');
    const progress = { share: 0.417, canStop: true };
    expect(clockPhrase({ ...clock, busy: 'playing ahead', progress }, false)).toBe('playing ahead: 42 %');
    expect(clockPhrase(clock, true)).toBe('showing a past state');
    expect(clockPhrase({ ...clock, replay: { untilUs: 1, actionsLeft: 3 } }, false)).toBe('replaying: 3 actions left');
    expect(clockPhrase({ ...clock, replay: { untilUs: 1, actionsLeft: 1 } }, false)).toBe('replaying: 1 action left');
  });
});
