import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import { NetworkNamespaces, whyNoNamespaces } from './network-namespaces.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { MAX_SILENT_PINGS, PING_MS } from '../../../../src/adapter/server/config/limits.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3'];
/** Enough for the timeouts of a silent peer and a dead address and for an election, on a busy machine. */
const MAX_SWITCH_MS = MAX_SILENT_PINGS * PING_MS + 8_000;
const why = whyNoNamespaces();
if (why !== undefined) {
  process.stdout.write(
    `The test with two networks is skipped: this machine cannot create network namespaces (${why}).\n`,
  );
}

describe.skipIf(why !== undefined)('Three processes with addresses in two networks', () => {
  let networks: NetworkNamespaces;
  let cluster: ProcessCluster;

  beforeEach(async () => {
    networks = new NetworkNamespaces(ids, 2);
    cluster = new ProcessCluster(ids, {
      hostsOf: (id) => networks.addressesOf(id),
      prefixOf: (id) => networks.prefixOf(id),
    });
    await cluster.startAll();
  });

  afterEach(async () => {
    await cluster.end();
    networks.end();
  });

  /** Waits until every pair is connected over that network. Returns the duration, milliseconds. */
  async function waitForNetwork(network: number): Promise<number> {
    const startedMs = performance.now();
    await eventually(`all are connected over network ${network}`, async () => {
      const statuses = await cluster.statuses();
      const remotes = statuses.flatMap(({ peers }) =>
        peers.map(({ id, connected, remote }) => ({ id, connected, remote })),
      );
      const isAll =
        remotes.length === 6 && remotes.every(({ id, remote }) => remote === networks.addressOf(id, network));
      return isAll && remotes.every(({ connected }) => connected) ? true : undefined;
    });
    return Math.round(performance.now() - startedMs);
  }

  it('switch to the other network when one fails silently, and lose no write', async () => {
    const clients = new ProcessClients(cluster);
    clients.start(6, seedOr(51), ids);
    await clients.waitForCommits(40);
    // A node that dialled before a peer listened at its first address may use the second.
    const leader = await cluster.waitForLeader();
    const remotes = (await leader.status())?.peers.map(({ remote }) => remote) ?? [];
    const failing = remotes.some((remote) => ids.some((id) => remote === networks.addressOf(id, 0))) ? 0 : 1;
    networks.cut(failing);
    const overOtherMs = await waitForNetwork(1 - failing);
    expect(overOtherMs).toBeLessThan(MAX_SWITCH_MS);
    await cluster.waitForLeader();
    await clients.waitForCommits(40);
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report(
      `3 processes in two networks, all pairs connected over the other ${overOtherMs} ms after one failed`,
    );
    expect(clients.tally.committed).toBeGreaterThan(80);
  });
});
