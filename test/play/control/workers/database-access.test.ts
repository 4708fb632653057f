import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import { readDatabases } from '../../../../src/play/control/workers/database-access.ts';
import { databaseName } from '../../../../src/play/control/workers/node-database.ts';
import { ThreadWorker } from '../../../support/thread-worker.ts';

it('reads the disks of a cluster in one worker, and leaves out only the one that is damaged', async () => {
  const simulator = new Simulator({ seed: 1, config: { ...defaultRunConfig, nodes: 3 } });
  simulator.advance(2_000_000);
  simulator.act({ type: 'kill', node: 'n2' });
  simulator.act({ type: 'damage-disk', node: 'n2', damage: { type: 'flip-byte', record: 'state' } });
  const { disks } = simulator;
  const databases = new Map([...disks].map(([node, disk]) => [databaseName('one', node), disk]));
  let workers = 0;
  const read = await readDatabases(['n1', 'n2', 'n3'], 'one', (name) => {
    workers += 1;
    return ThreadWorker.as(new ThreadWorker(name, databases));
  });
  expect(read).toEqual(new Map(['n1', 'n3'].map((node) => [node, disks.get(node)?.load()])));
  expect(read.get('n1')?.entries).toHaveLength(1);
  expect(workers).toBe(1);
});
