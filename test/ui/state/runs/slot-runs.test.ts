// @vitest-environment happy-dom
import { expect, it } from 'vitest';
import { savedRunOf } from '../../../../src/ui/state/runs/slot-runs.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

it('tells a saved run from one with another action at the same moment, and reads the note of version 2.0.0', async () => {
  const control = createSimulatedCluster({ seed: 77 });
  await control.kill('n1');
  const run = await control.run();
  const saved = savedRunOf('slot-7');
  saved.noteSaved(run);
  await control.takeBack();
  await control.kill('n2');
  expect([saved.isSaved(run), saved.isSaved(await control.run())]).toEqual([true, false]);

  localStorage.setItem('whitewater.saved-slot/slot-7', '77 1 0');
  expect(saved.isSaved(run)).toBe(true);
});
