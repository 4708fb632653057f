import { expect, it } from 'vitest';
import type { ClusterControl } from '../../src/play/control/cluster-control.ts';
import { statusOf } from '../../src/play/control/cluster-status.ts';
import type { Action } from '../../src/core/timeline/run/action.ts';
import { defaultRunConfig } from '../../src/core/timeline/run/run.ts';
import { Timeline } from '../../src/core/timeline/timeline.ts';
import { createSimulatedCluster } from '../support/simulated-cluster.ts';

const voters = ['n1', 'n2', 'n3', 'n4'];

async function actAsInVersion1(cluster: ClusterControl): Promise<unknown> {
  const { leader: from } = await cluster.status();
  const action: unknown = {
    type: 'change-membership',
    from,
    change: { type: 'set-voters', voters, leavesByItself: false },
  };
  return cluster.act(action as Action);
}

it.each<[string, (cluster: ClusterControl) => Promise<unknown>]>([
  ['changeMembers with autoLeave', (cluster) => cluster.changeMembers(voters, { autoLeave: false })],
  ['changeMembers with leavesByItself', (cluster) => cluster.changeMembers(voters, { leavesByItself: false })],
  ['act with leavesByItself', actAsInVersion1],
])('%s keeps the cluster joint, and the status has both names', async (_, change) => {
  const cluster = createSimulatedCluster({ seed: 3 });
  await cluster.advanceTo(1_000);
  await change(cluster);
  await cluster.advanceTo(2_000);
  const { configuration } = await cluster.status();
  expect(configuration).toMatchObject({ voters, outgoing: [...voters, 'n5'], autoLeave: false, leavesByItself: false });
  expect(JSON.stringify(await cluster.run())).not.toContain('leavesByItself');
});

it('the status of a real cluster has limits beside unsupported', async () => {
  const { clock } = await createSimulatedCluster().status();
  const unsupported = { links: 'The cluster runs without faults.' };
  const real = { address: '', cluster: '', behindUs: 0, nodes: [], rates: { committed: 0, messages: 0 }, unsupported };
  const status = statusOf(new Timeline(defaultRunConfig), { ...clock, real }, 1, defaultRunConfig);
  expect(status.clock.real).toMatchObject({ unsupported, limits: unsupported });
});
