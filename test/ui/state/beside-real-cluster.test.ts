import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { startLesson } from '../../play/control/remote/recording/lesson.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function showRunBesideCluster() {
  const { page: real } = await startLesson().open();
  const playground = wirePlayground(
    real,
    createFrameScheduler(() => 0),
    { real },
  );
  onTestFinished(() => playground.dispose());
  await playground.actions.clusters.showFile(createSimulatedCluster({ seed: 3 }), 'A saved run');
  return playground.actions;
}

it('the tools of a real cluster refuse while a run is shown beside it', async () => {
  const { clusters } = await showRunBesideCluster();
  for (const use of [
    () => clusters.join(false),
    () => clusters.leave(),
    () => clusters.detach(),
    () => clusters.hosted(),
  ]) {
    await expect(async () => use()).rejects.toThrow('Go back to the real cluster first.');
  }
  expect(clusters.isAttached).toBe(true);
});

it('input that waits in a run does not reach the real cluster when the person goes back to it', async () => {
  const actions = await showRunBesideCluster();
  const rebuilding = Promise.withResolvers<void>();
  const rebuilt = actions.outOfSight(() => rebuilding.promise);
  const kill = vi.fn<() => Promise<void>>(async () => undefined);
  const waiting = actions.change({ type: 'action', action: { type: 'kill', node: 'n1' } }, kill);
  await actions.clusters.closeFile();
  rebuilding.resolve();
  await Promise.all([rebuilt, expect(waiting).rejects.toThrow('This was not done')]);
  expect(kill).not.toHaveBeenCalled();
});
