// @vitest-environment happy-dom
import { List } from 'immutable';
import { afterEach, describe, expect, test } from 'vitest';
import type { Entry } from '../../../../src/core/raft/types.ts';
import { LogsPanel } from '../../../../src/ui/views/logs/logs-panel.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

/** Draws the logs panel with five logs of that length. */
async function withLogsOf(length: number): Promise<{ readonly root: HTMLElement; readonly grid: HTMLElement }> {
  screen = await drawScreen(<LogsPanel />);
  const { store } = screen.playground;
  const log = List(
    Array.from({ length }, (_, place): Entry => {
      const index = place + 1;
      return { type: 'command', index, term: 1, command: undefined };
    }),
  );
  const { view } = store.getState();
  const nodes = Object.fromEntries(
    Object.entries(view.nodes).map(([id, node]) => [id, { ...node, log, commitIndex: length }]),
  );
  const long = { ...view, nodes };
  // Each frame puts the view of the cluster back.
  store.subscribe((now) => {
    if (now.view !== long) store.setState({ view: long });
  });
  await act(async () => store.setState({ view: long }));
  const grid = screen.root.querySelector<HTMLElement>('.log-grid');
  if (grid === null) throw new Error('The logs panel has no grid.');
  return { root: screen.root, grid };
}

const indexesIn = (root: HTMLElement): readonly number[] =>
  [...root.querySelectorAll('[data-node="n1"] .log-cell')].map((cell) => Number(cell.getAttribute('data-index')));

describe('the logs panel', () => {
  test('opens one fold after another without leaving out an entry, and folds them again', async () => {
    const { root } = await withLogsOf(10_000);
    const folded = indexesIn(root);
    const seen = new Set(folded);
    for (let clicks = 0; clicks < 3; clicks += 1) {
      await screen?.click(root.querySelector('.log-fold'));
      expect(indexesIn(root).at(-1)).toBe(10_000);
      for (const index of indexesIn(root)) seen.add(index);
    }
    expect(seen.size).toBeGreaterThanOrEqual(folded.length + 9);
    expect(Math.min(...seen)).toBe(10_001 - seen.size);
    await screen?.click(root.querySelector('.log-refold'));
    expect(indexesIn(root)).toEqual(folded);
  });

  test('reaches any of 10,000 entries by keys, by the wheel and by its index', async () => {
    const { root, grid } = await withLogsOf(10_000);
    await screen?.press(grid, 'Home');
    expect(indexesIn(root).slice(0, 3)).toEqual([1, 2, 3]);
    await act(async () => void grid.dispatchEvent(new WheelEvent('wheel', { deltaX: 4_000, bubbles: true })));
    expect(indexesIn(root)).toContain(101);
    await screen?.press(grid, 'Escape');
    expect(indexesIn(root)[0]).toBeGreaterThan(9_900);
    await screen?.click(root.querySelector('.icon-button'));
    await screen?.type(document.querySelector('.log-index input'), '5000');
    expect(indexesIn(root).slice(0, 2)).toEqual([5_000, 5_001]);
  });

  test('draws only existing entries of a short log', async () => {
    const { root } = await withLogsOf(3);
    expect(indexesIn(root)).toEqual([1, 2, 3]);
  });
});
