import { expect, it } from 'vitest';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

it('a run can be loaded at one of its moments, where it continues with the actions that are left', async () => {
  const recorded = createSimulatedCluster({ seed: 5 });
  await recorded.advanceTo(400);
  await recorded.kill('n1');
  await recorded.advanceTo(900);
  await recorded.revive('n1');
  const run = await recorded.run();
  const cluster = createSimulatedCluster();
  // The person chose that moment, so neither a breakpoint nor a pause on the way ends the jump earlier.
  await cluster.setBreakpoints([{ event: 'became-leader' }]);
  const loading = cluster.load(run, { atMs: 600 });
  await Promise.all([cluster.pause(), loading]);
  const { clock, nodes } = await cluster.status();
  expect(clock).toMatchObject({ nowUs: 600_000, replay: { actionsLeft: 1 } });
  expect(nodes[0]?.status).toBe('down');
  expect(await cluster.events()).toEqual((await recorded.events()).slice(0, (await cluster.events()).length));

  await cluster.load({ ...run, actions: run.actions.slice(0, 1), untilUs: 600_000 }, { atMs: 600 });
  expect((await cluster.status()).clock).toMatchObject({ nowUs: 600_000, replay: undefined });
});
