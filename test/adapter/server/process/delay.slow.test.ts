import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import { NetworkNamespaces, whyNoNamespaces } from './network-namespaces.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { RelayProcess } from './relay-process.ts';
import { defaultRun } from '../../../../src/core/driver/real-node-config.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3'];
/** The namespace of the relay. It has no node. */
const between = 'n9';
const latency = { minMs: 20, maxMs: 60 };
const why = whyNoNamespaces();
if (why !== undefined) {
  process.stdout.write(
    `The test with a slow network is skipped: this machine cannot create network namespaces (${why}).\n`,
  );
}

describe.skipIf(why !== undefined)('Three processes with 20 to 60 ms between them', () => {
  let networks: NetworkNamespaces;
  let cluster: ProcessCluster;
  let relay: RelayProcess | undefined;

  beforeEach(async () => {
    networks = new NetworkNamespaces([...ids, between]);
    networks.isolate(ids);
    cluster = new ProcessCluster(ids, {
      config: { ...defaultRun, nodes: ids.length },
      hostsOf: (id) => networks.addressesOf(id),
      addressesOf: (_id, port) => [`${networks.addressOf(between)}:${port}`],
      prefixOf: (id) => networks.prefixOf(id),
    });
    await cluster.startAll();
    const routes = ids.map((id) => {
      const { port } = cluster.node(id).options;
      return { port, toHost: networks.addressOf(id), toPort: port };
    });
    const options = { host: networks.addressOf(between), routes, latency, seed: seedOr(71) };
    relay = await RelayProcess.start(options, networks.prefixOf(between));
  });

  afterEach(async () => {
    await cluster.end();
    await relay?.end();
    networks.end();
  });

  it('elect a leader, and a new one after a kill, with default timeouts and without losing writes', async () => {
    const clients = new ProcessClients(cluster);
    clients.start(8, seedOr(72), ids);
    await clients.waitForCommits(60);
    const roundTrips = await eventually('every pair has been pinged', async () => {
      const peers = (await cluster.statuses()).flatMap((status) => status.peers);
      const known = peers.flatMap(({ roundTripMs }) => (roundTripMs === undefined ? [] : [roundTripMs]));
      return known.length === ids.length * (ids.length - 1) ? known : undefined;
    });
    expect(Math.min(...roundTrips)).toBeGreaterThanOrEqual(2 * latency.minMs - 1);
    const { id: leader } = await cluster.waitForLeader();
    const killedMs = performance.now();
    await cluster.kill(leader);
    await cluster.waitForLeader(leader);
    const failoverMs = Math.round(performance.now() - killedMs);
    await clients.waitForCommits(40);
    await cluster.start(leader);
    await clients.waitForCommits(20);
    await clients.verify(ids);
    await cluster.waitForAgreement();
    const { pieces, heldMs } = (await relay?.relayed()) ?? { pieces: 0, heldMs: 0 };
    clients.report(
      `3 processes, ${pieces} pieces of data delayed by ${Math.round(heldMs / pieces)} ms on average, a new leader ${failoverMs} ms after the first was killed`,
    );
    expect(pieces).toBeGreaterThan(200);
    expect(heldMs / pieces).toBeGreaterThanOrEqual(latency.minMs);
    expect(clients.tally.committed).toBeGreaterThan(120);
  });
});
