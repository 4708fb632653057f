// @vitest-environment happy-dom
import { expect, it, vi } from 'vitest';
import type { Run } from '../../../../src/core/run/run.ts';
import { webStorage } from '../../../../src/play/control/browser/stored-names.ts';
import { createMemoryRecords, RunList } from '../../../../src/play/control/run/run-list.ts';
import { saveClosedTabs } from '../../../../src/ui/state/runs/slot-runs.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

const closedTabs = vi.hoisted(() => new Map<string, Run>());

vi.mock('../../../../src/play/control/workers/abandoned-run.ts', () => ({
  async readFreeSlot(slot: string, keep: (run: Run) => Promise<void>) {
    const run = closedTabs.get(slot);
    if (run !== undefined) await keep(run);
  },
}));

it('saves the run of a closed tab from its first action on, and only once', async () => {
  const control = createSimulatedCluster({ seed: 77 });
  closedTabs.set('slot-1', await control.run());
  await control.kill('n1');
  closedTabs.set('slot-2', await control.run());
  for (const slot of closedTabs.keys()) webStorage.clock(slot).write('0');
  let ids = 0;
  const list = new RunList({ records: createMemoryRecords(), nowMs: () => 0, createId: () => String((ids += 1)) });
  await saveClosedTabs(list);
  await saveClosedTabs(list);
  expect((await list.read()).runs.map(({ run }) => run.actions)).toEqual([
    [{ atUs: 0, action: { type: 'kill', node: 'n1' } }],
  ]);
});
