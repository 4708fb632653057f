import { expect, it, onTestFinished, vi } from 'vitest';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { Simulator } from '../../../../src/core/sim/simulator.ts';
import { readDatabases } from '../../../../src/play/control/workers/database-access.ts';
import { ThreadWorker } from '../../../support/thread-worker.ts';
import { databaseNames } from '../../../../src/play/control/browser/stored-names.ts';
import { DISK_LIMIT_MS, TimeLimitError } from '../../../../src/play/control/browser/wait.ts';

/** Reads three disks, of which that of n2 is damaged. `breaks` says whether the worker with that number breaks. */
async function read(breaks = (_number: number) => false) {
  const simulator = new Simulator({ seed: 1, config: { ...defaultRunConfig, nodes: 3 } });
  simulator.advance(2_000_000);
  simulator.act({ type: 'kill', node: 'n2' });
  simulator.act({ type: 'damage-disk', node: 'n2', damage: { type: 'flip-byte', record: 'state' } });
  const { disks } = simulator;
  const databases = new Map([...disks].map(([node, disk]) => [databaseNames.node('one', node), disk]));
  let workers = 0;
  const contents = await readDatabases(['n1', 'n2', 'n3'], 'one', (name) => {
    const worker = new ThreadWorker(name, databases);
    workers += 1;
    if (breaks(workers)) queueMicrotask(() => worker.break('out of memory'));
    return ThreadWorker.as(worker);
  });
  return { contents, workers, healthy: new Map(['n1', 'n3'].map((node) => [node, disks.get(node)?.load()])) };
}

it('reads the disks of a cluster in one worker, and leaves out only the one that is damaged', async () => {
  const { contents, workers, healthy } = await read();
  expect(contents).toEqual(healthy);
  expect(contents.get('n1')?.entries).toHaveLength(1);
  expect(workers).toBe(1);
});

it('still reads the healthy disks if that worker breaks', async () => {
  const { contents, healthy } = await read((number) => number === 1);
  expect(contents).toEqual(healthy);
});

it('gives up if every worker breaks', async () => {
  const { contents, workers } = await read(() => true);
  expect([contents.size, workers]).toEqual([0, 4]);
});

it('a read that never ends fails after one limit, and does not count as an unreadable disk', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const silent = { addEventListener: vi.fn(), removeEventListener: vi.fn(), postMessage: vi.fn(), terminate: vi.fn() };
  const createWorker = vi.fn(() => silent as unknown as Worker);
  let outcome: unknown;
  void readDatabases(['n1', 'n2'], 'one', createWorker).catch((error: unknown) => (outcome = error));
  await vi.advanceTimersByTimeAsync(DISK_LIMIT_MS);
  expect(outcome).toBeInstanceOf(TimeLimitError);
  expect(createWorker).toHaveBeenCalledOnce();
});
