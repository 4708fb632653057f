import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { eventually } from '../../../support/eventually.ts';
import { NetworkNamespaces, whyNoNamespaces } from './network-namespaces.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3', 'n4', 'n5'];
const why = whyNoNamespaces();
if (why !== undefined) {
  process.stdout.write(`Tests with partitions are skipped: this machine cannot create network namespaces (${why}).\n`);
}

describe.skipIf(why !== undefined)('Five processes in separate networks', () => {
  let networks: NetworkNamespaces;
  let cluster: ProcessCluster;
  let clients: ProcessClients;

  beforeEach(async () => {
    networks = new NetworkNamespaces(ids);
    cluster = new ProcessCluster(ids, {
      faults: true,
      hostsOf: (id) => networks.addressesOf(id),
      prefixOf: (id) => networks.prefixOf(id),
    });
    await cluster.startAll();
    clients = new ProcessClients(cluster);
    clients.start(8, seedOr(41), ids);
    await clients.waitForCommits(40);
  });

  afterEach(async () => {
    await cluster.end();
    networks.end();
  });

  /** Waits until one of these nodes leads in a later term than `term`. */
  async function waitForElection(among: readonly NodeId[], term: number): Promise<void> {
    await eventually('another leader', async () => {
      const statuses = await cluster.statuses();
      const leads = statuses.some(({ id, role, term: its }) => role === 'leader' && its > term && among.includes(id));
      return leads ? true : undefined;
    });
  }

  async function termOf(id: NodeId): Promise<number> {
    return (await cluster.node(id).status())?.term ?? 0;
  }

  it('continue in the majority partition, and agree after it heals', async () => {
    const { id: leader } = await cluster.waitForLeader();
    const others = ids.filter((id) => id !== leader);
    const term = await termOf(leader);
    networks.split([[leader, ...others.slice(0, 1)], others.slice(1)]);
    await waitForElection(others.slice(1), term);
    await clients.waitForCommits(40);
    // A leader without a majority steps down.
    await eventually('it steps down', async () =>
      (await cluster.node(leader).status())?.role === 'leader' ? undefined : true,
    );
    networks.heal();
    await clients.waitForCommits(40);
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('5 processes, the leader and one more cut off');
  });

  it('continue when a leader can receive but not send', async () => {
    const { id: leader } = await cluster.waitForLeader();
    const others = ids.filter((id) => id !== leader);
    const term = await termOf(leader);
    for (const id of others) networks.loseOneWay(leader, id);
    await waitForElection(others, term);
    await clients.waitForCommits(40);
    networks.heal();
    await clients.waitForCommits(40);
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('5 processes, all that the leader sends lost');
  });

  it('continue over slow, lossy and half-cut links of the fault layer', async () => {
    const quality = { latency: { meanMs: 15, spreadMs: 10 }, loss: 0.05, duplication: 0.05 };
    for (const id of ids) await cluster.node(id).call({ type: 'set-quality', to: undefined, quality });
    await clients.waitForCommits(40);
    const { id: leader } = await cluster.waitForLeader();
    const others = ids.filter((id) => id !== leader);
    const term = await termOf(leader);
    for (const to of others) await cluster.node(leader).call({ type: 'cut', to });
    await waitForElection(others, term);
    await clients.waitForCommits(40);
    await cluster.node(leader).call({ type: 'heal' });
    await clients.waitForCommits(40);
    const normal = { latency: { meanMs: 0, spreadMs: 0 }, loss: 0, duplication: 0 };
    for (const id of ids) await cluster.node(id).call({ type: 'set-quality', to: undefined, quality: normal });
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('5 processes, slow and lossy links, the leader cut off one way');
    expect(clients.tally.committed).toBeGreaterThan(160);
  });
});
