// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { leaderOf } from '../../src/cluster/cluster-control.ts';
import { describe } from '../../src/timeline/describe.ts';
import { ClientPanel } from '../../src/ui/features/client/client-panel.tsx';
import { LogsPanel } from '../../src/ui/views/logs/logs-panel.tsx';
import { EventsPanel } from '../../src/ui/views/events/events-panel.tsx';
import { drawScreen, type TestScreen } from './screen.tsx';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

test('the switch starts a load with the numbers beside it, and a killed leader shows its cost', async () => {
  const drawn = await drawScreen(
    <>
      <ClientPanel />
      <EventsPanel />
    </>,
  );
  screen = drawn;
  await drawn.playTo(500);
  expect(drawn.text('.load-strip')).toBeUndefined();
  expect(drawn.text('.requests')).toContain('Requests appear here');
  await drawn.type(drawn.root.querySelector('.load input[name=clients]'), '4');
  await drawn.click(drawn.root.querySelector('.load button'));
  const { view } = drawn.playground.store.getState();
  expect(view.world.load).toEqual({ clients: 4, intervalMs: 50, readShare: 0.8 });
  await drawn.playTo(1_500);
  await drawn.control.kill(leaderOf(view) ?? '');
  await drawn.playTo(3_000);
  expect(drawn.text('.load-strip')).toMatch(/median \d+ ms.*worst \d{3} ms.*0 failed or unknown/);
  expect(drawn.text('.load-top')).toMatch(/^Latency in the last 5 s.*scale 0–\d/);
  const { leaderChanges } = await drawn.control.status();
  expect(leaderChanges).toHaveLength(2);
  expect(drawn.root.querySelectorAll('.no-commits')).toHaveLength(2);
  expect(drawn.text('.requests')).toContain('The plot above sums up the requests of the load.');
});

test('under load the logs follow the committed entries, and say where a shorter log ends', async () => {
  const drawn = await drawScreen(<LogsPanel />);
  screen = drawn;
  await drawn.playTo(500);
  await drawn.control.act({ type: 'set-disk', nodes: undefined, latency: { meanMs: 100, spreadMs: 1 } });
  await drawn.control.setLoad({ clients: 10, intervalMs: 50, readShare: 0 });
  await drawn.playTo(1_500);
  const follower = (await drawn.control.status()).leader === 'n1' ? 'n2' : 'n1';
  await drawn.control.kill(follower);
  await drawn.playTo(2_500);
  const countCommitted = (): number => drawn.root.querySelectorAll('.log-cell:not(.uncommitted)').length;
  expect(countCommitted()).toBeGreaterThan(20);
  expect(drawn.text(`[data-node=${follower}] .log-end`)).toMatch(/ends at index \d+/);
  await drawn.click(drawn.root.querySelector('.log-newer'));
  expect(countCommitted()).toBe(0);
});

test('the events of a load do not name the client twice', () => {
  const event = { type: 'request-ended', requestId: 'c109.1.11', outcome: { type: 'failed', reason: 'No.' } } as const;
  expect(describe({ atUs: 0, actor: 'c109', event }).text).toMatch(/^Request c109\.1\.11 /);
});
