// @vitest-environment happy-dom
import { expect, it, vi } from 'vitest';
import type { Run } from '../../../../src/core/run/run.ts';
import { createFrameScheduler } from '../../../../src/ui/state/frame-scheduler.ts';
import { wirePlayground } from '../../../../src/ui/state/playground.ts';
import { closeBeside, saveChanges } from '../../../../src/ui/state/runs/beside.ts';
import { savedRunsOf } from '../../../../src/ui/state/runs/saved-runs.ts';
import { tryPreVote } from '../../../../src/ui/state/runs/try-pre-vote.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

vi.mock('../../../../src/play/control/workers/worker-cluster.ts', () => ({
  createWorkerCluster: (run: Run) => createSimulatedCluster({ seed: run.seed, config: run.config, recording: run }),
}));

it('the run with pre-vote is saved only if a person has changed it', async () => {
  const page = wirePlayground(
    createSimulatedCluster({ seed: 77 }),
    createFrameScheduler(() => 0),
  );
  const { store, actions } = page;
  await tryPreVote(page, 'n5', ['n1']);
  await store.getState().control.advanceTo(1_500);
  expect(await saveChanges(store, actions)).toBe(false);

  const action = { type: 'kill', node: 'n2' } as const;
  await actions.change({ type: 'action', action }, (control) => control.act(action));
  await closeBeside(store, actions);
  const { runs } = await savedRunsOf(store, actions).list.read();
  expect(runs.map(({ name, run }) => [name, run.actions.at(-1)?.action])).toEqual([['With pre-vote', action]]);
});
