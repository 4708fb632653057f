// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { describe } from '../../../../src/core/timeline/describe/describe.ts';
import { leaderOf } from '../../../../src/core/timeline/view/selectors.ts';
import { ClientPanel } from '../../../../src/ui/features/client/client-panel.tsx';
import { LoadPanel } from '../../../../src/ui/features/load/load-panel.tsx';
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
  expect(drawn.text('.load-plot')).toBeUndefined();
  await drawn.type(drawn.root.querySelector('.command-line input'), 'load 4');
  await drawn.click(drawn.root.querySelector('.command-line > button'));
  await drawn.until(() => drawn.text('.load-line'));
  const { view } = drawn.playground.store.getState();
  expect(view.world.load).toEqual({ clients: 4, intervalMs: 50, readShare: 0.8 });
  expect(drawn.text('.load-line .one-line')).toBe('80 requests a second, 80 % reads');
  await drawn.playTo(1_500);
  await drawn.control.kill(leaderOf(view) ?? '');
  await drawn.playTo(3_000);
  expect(drawn.text('.load-figures')).toMatch(
    /median \d+ ms.*longest wait \d{3} ms.*answered \d{3}.*failed or unknown 0/,
  );
  expect(drawn.text('.load-span')).toMatch(/^From 0\S* to 3\S* s/);
  const { leaderChanges } = await drawn.control.status();
  expect(leaderChanges).toHaveLength(2);
  expect(drawn.root.querySelectorAll('.no-commits')).toHaveLength(2);
  await drawn.click(drawn.root.querySelector('.load-stop'));
  expect(drawn.playground.store.getState().view.world.load).toBeUndefined();
  expect(drawn.root.querySelector('.load-line, .load-stop')).toBeNull();
});

test('the tab of the load starts it, counts the requests that fail without a majority, and stops it', async () => {
  const drawn = await drawScreen(<LoadPanel />);
  screen = drawn;
  await drawn.playTo(500);
  await drawn.type(drawn.root.querySelector('[name=clients]'), '2');
  await drawn.click(drawn.root.querySelector('.load-form > button'));
  const loadNow = () => drawn.playground.store.getState().view.world.load;
  expect(loadNow()).toEqual({ clients: 2, intervalMs: 50, readShare: 0.8 });
  await drawn.playTo(1_000);
  for (const node of drawn.playground.store.getState().view.world.nodes) await drawn.control.kill(node);
  await drawn.playTo(12_000);
  expect(drawn.text('.load-figures')).toMatch(/answered 0.*failed or unknown [1-9]/);
  expect(drawn.text('.load-form > button + button')).toBe('Stop');
  await drawn.click(drawn.root.querySelector('.load-form > button + button'));
  expect(loadNow()).toBeUndefined();
});

test('the events of a load do not name the client twice', () => {
  const event = { type: 'request-ended', requestId: 'c109.1.11', outcome: { type: 'failed', reason: 'No.' } } as const;
  expect(describe({ atUs: 0, actor: 'c109', event }).text).toMatch(/^Request c109\.1\.11 /);
});
