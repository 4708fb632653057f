import { expect, it, onTestFinished } from 'vitest';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { hasOnlyIdled } from '../../../src/ui/views/quiet-run.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';

/** A cluster with a leader, whose clock counts as running. Its time passes only when the test says so. */
async function openIdle() {
  const control = createSimulatedCluster({ seed: 3 });
  const asked: FrameRequestCallback[] = [];
  const playground = wirePlayground(
    control,
    createFrameScheduler((callback) => asked.push(callback)),
  );
  onTestFinished(() => playground.dispose());
  const playTo = async (ms: number) => {
    await control.advanceTo(ms);
    await control.play();
    for (const callback of asked.splice(0)) callback(0);
    return playground.store.getState();
  };
  return { control, ...playground, playTo, before: await playTo(1_000) };
}

type Idle = Awaited<ReturnType<typeof openIdle>>;

it('a cluster that has only sent heartbeats has only idled', async () => {
  const { playTo, before } = await openIdle();
  const next = await playTo(1_200);
  expect(next.view.eventCount).toBeGreaterThan(before.view.eventCount);
  expect(hasOnlyIdled(next, before)).toBe(true);
});

it.each<[string, (idle: Idle) => unknown]>([
  ['a kill', ({ control }) => control.kill('n2')],
  ['a selection', ({ actions }) => actions.select({ type: 'node', node: 'n2' })],
  ['another speed', ({ control }) => control.speed(2)],
  ['a notice', ({ actions }) => actions.notify('info', 'Saved.')],
])('%s is news', async (_, change) => {
  const idle = await openIdle();
  await change(idle);
  expect(hasOnlyIdled(await idle.playTo(1_010), idle.before)).toBe(false);
});

it('each step of a write is news, until the last node has committed it', async () => {
  const { control, playTo, before: first } = await openIdle();
  const operation = { type: 'set', key: 'x', value: '5' } as const;
  await control.act({ type: 'request', client: 'c1', requestId: 'r1', operation });
  const describe = ({ view }: typeof first): string =>
    JSON.stringify([view.requests.last(), Object.values(view.nodes).map((node) => [node.commitIndex, node.progress])]);
  let before = first;
  const steps: boolean[] = [];
  for (let ms = 1_002; ms < 1_300; ms += 2) {
    const next = await playTo(ms);
    if (describe(next) !== describe(before)) steps.push(hasOnlyIdled(next, before));
    before = next;
  }
  expect(steps.length).toBeGreaterThan(4);
  expect(steps).not.toContain(true);
});
