// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodeIds } from '../../../../src/timeline/run/world.ts';
import { FirstSteps } from '../../../../src/ui/features/first-steps/first-steps.tsx';
import { emptyRoom, layOut } from '../../../../src/ui/views/stage/layout.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

const scene = layOut(nodeIds(5), [], ['c1'], emptyRoom({ x: 0, y: 0, width: 900, height: 600 }));
let screen: TestScreen;
beforeEach(() => localStorage.clear());
afterEach(() => screen.dispose());

async function start(): Promise<void> {
  screen = await drawScreen(<FirstSteps scene={scene} />);
  await screen.playTo(1_000);
}
const offered = () => [...screen.root.querySelectorAll('.first-step b')].map(({ textContent }) => textContent);
const advanceBy = (ms: number) => screen.playTo(screen.playground.store.getState().shownUs / 1_000 + ms);

async function accept(): Promise<void> {
  await screen.click(screen.root.querySelector('.first-step button'));
  await act(() => screen.control.pause());
  await advanceBy(1);
}

test('a first visit gets one hint at a time, and none while the last one plays', async () => {
  await start();
  const { leader } = await screen.control.status();
  for (const title of ['Write x=5', 'Kill the leader']) {
    expect(offered()).toEqual([title]);
    await accept();
    expect(offered()).toEqual([]);
    await advanceBy(2_000);
  }
  expect(offered()).toEqual([`Revive ${leader}`]);
  await accept();
  expect(offered()).toEqual(['Partition the network']);
  expect(screen.root.querySelectorAll('.first-step-hint > *')).toHaveLength(0);
  await accept();
  await advanceBy(2_000);
  expect(offered()).toEqual([]);
  await act(() => screen.control.heal());
  await advanceBy(2_000);
  expect(offered()).toEqual(['Learn how it works']);
});

test('a step counts however a person takes it, and the browser remembers it', async () => {
  await start();
  void screen.control.set('a', '1');
  await advanceBy(500);
  await screen.dispose();
  await start();
  expect(offered()).toEqual(['Kill the leader']);
});

test('the hints can be hidden, and return when a person asks for them', async () => {
  await start();
  await accept();
  await advanceBy(1_000);
  await screen.click(screen.root.querySelector('[aria-label="Hide the first steps"]'));
  expect(offered()).toEqual([]);
  await act(async () => screen.playground.actions.show('first-steps'));
  expect(offered()).toEqual(['Write x=5']);
});

test('there is no hint in the past, or in a cluster that breaks rules on purpose', async () => {
  await start();
  await act(async () => screen.playground.actions.rewind(screen.playground.store.getState().timeline.length - 5));
  await screen.frame();
  expect(offered()).toEqual([]);
  await act(() => screen.control.reset({ config: { sabotages: ['longer-log-wins'] } }));
  await screen.playTo(1_000);
  expect(offered()).toEqual([]);
});
