// @vitest-environment happy-dom
import { act } from 'react';
import { afterEach, expect, test, vi } from 'vitest';
import { TimelinePanel } from '../../src/ui/panels/timeline-panel.tsx';
import { Scrubber } from '../../src/ui/past/scrubber.tsx';
import { drawScreen, type TestScreen } from './screen.tsx';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

async function killLeaderUnderLoad(): Promise<void> {
  await drawn.control.setLoad({ clients: 4, intervalMs: 50, readShare: 0.5 });
  await drawn.playTo(1_500);
  await drawn.control.kill((await drawn.control.status()).leader ?? '');
  void drawn.control.set('x', '5');
  await drawn.playTo(3_000);
}

test('status() names each request that waited for the next leader, also those of a load', async () => {
  drawn = await drawScreen(null);
  await killLeaderUnderLoad();
  const { requests = [], waiting, electedUs = 0 } = (await drawn.control.status()).leaderChanges.at(-1) ?? {};
  expect(requests.length).toBeGreaterThan(10);
  expect(requests.length).toBe(waiting);
  expect(requests.every(({ submittedUs, endedUs = 0 }) => submittedUs <= electedUs && endedUs > electedUs)).toBe(true);
  expect(requests.filter(({ client }) => client === 'c1')).toMatchObject([
    { requestId: 'r1', operation: { key: 'x' }, submittedUs: 1_500_000, outcome: { type: 'committed' } },
  ]);
});

test('status() names the requests that failed without a leader, and none from before or after', async () => {
  drawn = await drawScreen(null);
  const { control } = drawn;
  await drawn.playTo(1_000);
  void control.set('before', '1');
  await drawn.playTo(2_000);
  const { nodes } = await control.status();
  for (const { id } of nodes) await control.kill(id);
  void control.set('during', '1');
  await drawn.playTo(60_000);
  for (const { id } of nodes) await control.revive(id);
  await drawn.playTo(62_000);
  void control.set('after', '1');
  await drawn.playTo(63_000);
  expect((await control.status()).leaderChanges).toMatchObject([
    { requests: [] },
    { failed: 1, requests: [{ operation: { key: 'during' }, outcome: { type: 'failed' } }] },
  ]);
});

test.each([
  ['event list', TimelinePanel],
  ['scrubber', Scrubber],
])('the %s lists the requests of a change of leader, and each leads to its moment', async (_name, Part) => {
  drawn = await drawScreen(<Part />);
  await killLeaderUnderLoad();
  const { store, actions } = drawn.playground;
  const { timeline, view } = store.getState();
  await act(async () => actions.rewind(timeline.outline.leaders.at(-1)?.index));
  await drawn.click([...drawn.root.querySelectorAll('.affected-button')].at(-1) ?? null);
  const rows = [...document.querySelectorAll('.affected li')];
  expect(rows.length).toBe(view.leaderChanges.at(-1)?.waiting);
  await drawn.click(rows.find((row) => row.textContent.includes('set x to 5'))?.querySelector('button') ?? null);
  expect(timeline.at(store.getState().cursor ?? 0)?.event).toMatchObject({
    type: 'request-submitted',
    requestId: 'r1',
  });
});

test('the list plays the run again if the timeline has dropped the requests', async () => {
  drawn = await drawScreen(<Scrubber />);
  await killLeaderUnderLoad();
  await drawn.control.setLoad({ clients: 10, intervalMs: 20, readShare: 0 });
  const { timeline } = drawn.playground.store.getState();
  for (let atMs = 5_000; timeline.dropped < 20_000; atMs += 2_000) await drawn.playTo(atMs);
  await drawn.click([...drawn.root.querySelectorAll('.affected-button')].at(-1) ?? null);
  expect(document.querySelector('.affected')?.textContent).toContain('has dropped');
  // The replay stops between two slices of real time, so that time must pass.
  let nowMs = performance.now();
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 10));
  await drawn.click(document.querySelector('.affected p button'));
  await drawn.until(() => document.querySelector('.affected li'));
  expect(document.querySelector('.affected')?.textContent).toContain('set x to 5answered after');
});
