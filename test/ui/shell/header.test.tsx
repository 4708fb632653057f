// @vitest-environment happy-dom
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { sabotageCatalog } from '../../../src/core/raft/sabotage.ts';
import { Header } from '../../../src/ui/shell/header.tsx';
import { openPlace } from '../../../src/ui/state/places.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import { drawScreen, type TestScreen } from '../screen.tsx';
import { act } from '../act.ts';

const SENTENCE = 'A live Raft cluster. Try to break it.';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('the header names the rules that a cluster breaks on purpose, and otherwise describes the page', async () => {
  // Loaded first, so that the lazy part takes only a few frames.
  await import('../../../src/ui/features/checks/sabotage-mark.tsx');
  drawn = await drawScreen(<Header />);
  expect(drawn.text('.header-tagline')).toMatch(SENTENCE);
  await act(() => drawn.control.reset({ config: { sabotages: ['figure-8', 'half-is-majority'] } }));
  const mark = await drawn.until(() => drawn.root.querySelector('button.sabotage-mark'));
  expect(mark.textContent).toBe('Broken on purpose: 2 rules');
  await drawn.click(mark);
  const told = await drawn.until(() => document.querySelector('.sabotage-list')?.textContent);
  expect(told).toContain(sabotageCatalog['half-is-majority'].description);
  await act(() => drawn.control.reset({ config: { sabotages: ['previous-term-unchecked'] } }));
  await drawn.frame();
  expect(drawn.text('.sabotage-mark')).toBe('Broken on purpose: The previous term is not checked');
  await act(() => drawn.control.reset());
  await drawn.frame();
  expect(drawn.text('.header-tagline')).toMatch(SENTENCE);
});

test('the header names the run of a link and its broken rules, and leads back to the own cluster', async () => {
  await import('../../../src/ui/shell/tagline-buttons.tsx');
  drawn = await drawScreen(<Header />);
  const other = createSimulatedCluster({ seed: 3 });
  await other.reset({ config: { sabotages: ['figure-8'] } });
  await act(() => drawn.playground.actions.clusters.showFile(other, 'Two leaders'));
  await drawn.until(() => drawn.root.querySelector('.header-broken'));
  expect(drawn.text('.header-title')).toBe('Two leaders');
  await drawn.click(await drawn.until(() => drawn.root.querySelector('.header-back')));
  await drawn.until(() => drawn.text('.header-tagline') === SENTENCE || undefined);
  expect(drawn.playground.store.getState().control).toBe(drawn.control);
});

test('the header does not name the cluster of Play above a story, Build, Lab or Inspect', async () => {
  drawn = await drawScreen(<Header />);
  await act(() => drawn.playground.actions.clusters.showFile(createSimulatedCluster({ seed: 3 }), 'No leader'));
  await drawn.until(() => drawn.root.querySelector('.header-title'));
  onTestFinished(() => openPlace('play'));
  for (const place of ['learn', 'build', 'lab', 'inspect'] as const) {
    await act(() => openPlace(place));
    expect(drawn.text('.header-tagline')).toBe(SENTENCE);
  }
});

test('the header says that a title is that of a challenge', async () => {
  drawn = await drawScreen(<Header />);
  const { actions, store } = drawn.playground;
  await act(() => actions.clusters.showFile(createSimulatedCluster({ seed: 3 }), 'No leader'));
  await act(() =>
    store.setState({ challenge: { yaml: '', labels: {}, findAttempt: () => undefined, undo: async () => undefined } }),
  );
  expect(drawn.text('.header-title')).toBe('Challenge: No leader');
});
