import { afterEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import type { NodeProcess } from './node-process.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster, processConfig } from './process-cluster.ts';
import { isPosix } from '../../../support/platform.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3'];

let cluster: ProcessCluster;
afterEach(() => cluster.end());

async function startUnderLoad(size = 6): Promise<ProcessClients> {
  await cluster.startAll();
  const clients = new ProcessClients(cluster);
  clients.start(size, seedOr(7), ids);
  await clients.waitForCommits(50);
  return clients;
}

async function killAll(): Promise<void> {
  await Promise.all(ids.map((id) => cluster.kill(id)));
}

async function startAll(): Promise<void> {
  await Promise.all(ids.map((id) => cluster.start(id)));
}

/** Waits until a former leader has given up that term. It may lead again soon. */
async function waitUntilSteppedDown(process: NodeProcess, ledTerm: number): Promise<void> {
  await eventually('it steps down', async () => {
    const { role, term = 0 } = (await process.status()) ?? {};
    return role === 'follower' || term > ledTerm ? true : undefined;
  });
}

describe('Three processes under load', () => {
  it('keep all acknowledged writes when all are killed at once', async () => {
    cluster = new ProcessCluster(ids);
    const clients = await startUnderLoad();
    for (let round = 0; round < 2; round++) {
      await killAll();
      await startAll();
      await clients.waitForCommits(50);
    }
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('3 processes, all killed twice');
  });

  it('fail no request in a rolling restart', async () => {
    cluster = new ProcessCluster(ids);
    const clients = await startUnderLoad();
    for (const id of ids) {
      const { id: leader } = await cluster.waitForLeader();
      await cluster.node(id).stop();
      const next = await cluster.waitForLeader();
      if (leader === id) expect(next.id).not.toBe(id);
      await cluster.start(id);
      await clients.waitForCommits(20);
    }
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('3 processes, each stopped and started');
    expect(clients.tally).toMatchObject({ failed: 0, unknown: 0 });
  });

  it.runIf(isPosix)('replace a suspended leader, which steps down when it resumes', async () => {
    cluster = new ProcessCluster(ids);
    const clients = await startUnderLoad();
    for (let round = 0; round < 2; round++) {
      const suspended = await cluster.waitForLeader();
      const { term = 0 } = (await suspended.status()) ?? {};
      suspended.signal('SIGSTOP');
      await cluster.waitForLeader(suspended.id);
      await clients.waitForCommits(20);
      suspended.signal('SIGCONT');
      await waitUntilSteppedDown(suspended, term);
      await clients.waitForCommits(20);
    }
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('3 processes, the leader stopped with SIGSTOP twice');
  });

  it('take snapshots and restart from them', async () => {
    const config = { ...processConfig, snapshot: { everyEntries: 40, keepEntries: 5 } };
    cluster = new ProcessCluster(ids, { config });
    const clients = await startUnderLoad();
    await clients.waitForCommits(200);
    // The restarted node gets a snapshot, because its next entries are compacted away.
    await cluster.kill('n3');
    await clients.waitForCommits(200);
    await cluster.start('n3');
    await clients.verify(ids);
    await cluster.waitForAgreement();
    for (const { snapshot, firstIndex } of await cluster.statuses()) {
      expect(snapshot?.index ?? 0).toBeGreaterThan(0);
      expect(firstIndex).toBeGreaterThan(1);
    }
    await killAll();
    await startAll();
    await cluster.waitForLeader();
    await cluster.waitForAgreement();
  });
});
