import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LocalEtcdCluster } from '../../../src/inspect/etcd/local-cluster.ts';
import { reservePorts } from '../../support/free-ports.ts';

/** Starts and stops a cluster without processes. */
async function readId(folder: string): Promise<string> {
  const port = await reservePorts(1);
  const cluster = await LocalEtcdCluster.start({
    etcd: 'etcd',
    supervise: () => ({
      states: () => [],
      subscribe: () => () => undefined,
      launch: vi.fn(),
      control: vi.fn(),
      forget: vi.fn(),
      stop: vi.fn(),
    }),
    folder,
    nodes: 1,
    port,
    defaultPort: port,
    electionTimeoutMs: 1_000,
    heartbeatMs: 100,
    token: undefined,
    onEnded: () => undefined,
  });
  await cluster.stop();
  return cluster.id;
}

it('a local cluster of etcd keeps its id for as long as its folder', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-etcd-test-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const id = await readId(folder);
  expect(await readId(folder)).toBe(id);
  await rm(folder, { recursive: true });
  expect(await readId(folder)).not.toBe(id);
});
