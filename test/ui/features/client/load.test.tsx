// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { describe } from '../../../../src/timeline/describe/describe.ts';
import { leaderOf } from '../../../../src/timeline/view/selectors.ts';
import { ClientPanel } from '../../../../src/ui/features/client/client-panel.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

test('a load shows its state and what a killed leader costs, and a button stops it', async () => {
  const drawn = await drawScreen(<ClientPanel />);
  screen = drawn;
  await drawn.playTo(500);
  expect(drawn.text('.load-strip')).toBeUndefined();
  await drawn.type(drawn.root.querySelector('.command-line input'), 'load 4');
  await drawn.click(drawn.root.querySelector('.command-line > button'));
  const { view } = drawn.playground.store.getState();
  expect(view.world.load).toEqual({ clients: 4, intervalMs: 50, readShare: 0.8 });
  expect(drawn.text('.load-line')).toBe('80 requests a second, 80 % reads');
  await drawn.playTo(1_500);
  await drawn.control.kill(leaderOf(view) ?? '');
  await drawn.playTo(3_000);
  expect(drawn.text('.load-strip')).toMatch(/median \d+ ms.*worst \d{3} ms.*0 failed or unknown/);
  expect(drawn.text('.load-top')).toMatch(/^Latency in the last 5 s.*scale 0–\d/);
  const { leaderChanges } = await drawn.control.status();
  expect(leaderChanges).toHaveLength(2);
  expect(drawn.root.querySelectorAll('.no-commits')).toHaveLength(2);
  await drawn.click(drawn.root.querySelector('.load-stop'));
  expect(drawn.playground.store.getState().view.world.load).toBeUndefined();
  expect(drawn.root.querySelector('.load-line, .load-stop')).toBeNull();
});

test('the events of a load do not name the client twice', () => {
  const event = { type: 'request-ended', requestId: 'c109.1.11', outcome: { type: 'failed', reason: 'No.' } } as const;
  expect(describe({ atUs: 0, actor: 'c109', event }).text).toMatch(/^Request c109\.1\.11 /);
});
