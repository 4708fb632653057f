import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterNode } from '../src/adapter/server/node/cluster-node.ts';
import { NodeDisk } from '../src/adapter/server/disk/node-disk.ts';
import type { RaftClient } from '../src/adapter/server/raft-store.ts';
import { AUTHORIZED, type BenchCluster, findLeader, withClient, withCluster } from './adapter-cluster.ts';
import { benchBesideEtcd } from './adapter-etcd.ts';
import { benchFailover } from './adapter-failover.ts';
import { benchSlowLink } from './adapter-slow-link.ts';
import { benchSnapshot } from './adapter-snapshot.ts';
import { isRead, type LoadResult, measureLoad, type RequestSender } from './adapter-load.ts';
import { LeanHttp, recordFetchHeaders } from './lean-http.ts';
import type { Report } from './report.ts';
import { defaultRun } from '../src/core/driver/real-node-config.ts';

const readNumber = (name: string, fallback: number): number => Number(process.env[name] ?? fallback);

/** The duration of each load. */
const SECONDS = readNumber('ADAPTER_SECONDS', 3);
/** The number of killed leaders for each election timeout. */
const KILLS = readNumber('ADAPTER_KILLS', 5);
/** The length of the log of a restarted node. */
const ENTRIES = readNumber('ADAPTER_ENTRIES', 100_000);
const CLIENTS = [1, 64, 256];
const SIZES = [3, 5, 7, 9, 11];
const VALUE = 'v'.repeat(256);

/**
 * Measures clusters of processes on this machine. Each node syncs each write. This process sends the load and shares the cores.
 * ADAPTER_CASES chooses cases. `ratios` is the part of `etcd` that compares the rates.
 */
export async function run(report: Report): Promise<void> {
  const wanted = (process.env['ADAPTER_CASES'] ?? 'load,etcd,sizes,keys,snapshot,restart,failover,slow-link').split(
    ',',
  );
  if (wanted.includes('load')) await benchLoad(report);
  if (wanted.includes('etcd') || wanted.includes('ratios')) {
    await benchBesideEtcd(report, SECONDS, !wanted.includes('etcd'));
  }
  if (wanted.includes('sizes')) await benchSizes(report);
  if (wanted.includes('keys')) await benchKeys(report);
  if (wanted.includes('snapshot')) await benchSnapshot(report);
  if (wanted.includes('restart')) await benchRestart(report);
  if (wanted.includes('failover')) await benchFailover(report, KILLS);
  if (wanted.includes('slow-link')) await benchSlowLink(report);
}

function reportLoad(report: Report, name: string, { perSecond, p50, p99 }: LoadResult): void {
  report(name, Math.round(perSecond), 'a second');
  report(`${name}, p50`, Number(p50.toFixed(2)), 'ms');
  report(`${name}, p99`, Number(p99.toFixed(2)), 'ms');
}

/** The mixes of reads and writes. `reads` returns whether a round reads. */
const MIXES = [
  { mix: 'writes', reads: () => false },
  { mix: '90 % reads', reads: isRead },
] as const;

function benchLoad(report: Report): Promise<void> {
  return withCluster(3, async (cluster) => {
    const url = cluster.urls.get(await findLeader(cluster)) ?? '';
    // Warms up, so that the first figure is not that of uncompiled code.
    await loadHttp(url, 64, isRead);
    await loadSocket(cluster, 64, isRead);
    for (const { mix, reads } of MIXES) {
      for (const clients of CLIENTS) {
        const http = await loadHttp(url, clients, reads);
        reportLoad(report, `${mix}, HTTP, ${clients} clients`, http);
        const socket = await loadSocket(cluster, clients, reads);
        reportLoad(report, `${mix}, RaftClient, ${clients} clients`, socket);
      }
    }
  });
}

async function loadHttp(url: string, clients: number, reads: (round: number) => boolean): Promise<LoadResult> {
  const headers = await recordFetchHeaders(AUTHORIZED);
  const connections = Array.from({ length: clients }, () => new LeanHttp(url, headers));
  const senders = connections.map((http, at): RequestSender => async (round) => {
    const key = `/kv/key-${at}-${round % 100}`;
    const status = reads(round) ? await http.send('GET', key) : await http.send('PUT', key, VALUE);
    if (status >= 300 && status !== 404) throw new Error(`A request ended with status ${status}.`);
  });
  const result = await measureLoad(senders, SECONDS);
  for (const http of connections) http.close();
  return result;
}

function loadSocket({ urls }: BenchCluster, clients: number, reads: (round: number) => boolean): Promise<LoadResult> {
  return withClient([...urls.values()], (client) => {
    const senders = Array.from({ length: clients }, (_, at): RequestSender => async (round) => {
      const key = `key-${at}-${round % 100}`;
      await (reads(round) ? client.get(key) : client.set(key, VALUE));
    });
    return measureLoad(senders, SECONDS);
  });
}

/** The numbers of writes in ten requests. */
const WRITES_OF_TEN = [10, 5, 1];

async function benchSizes(report: Report): Promise<void> {
  for (const nodes of SIZES) {
    await withCluster(nodes, async (cluster) => {
      for (const writes of WRITES_OF_TEN) {
        const { perSecond, p50, p99 } = await loadSocket(cluster, 64, (round) => round % 10 >= writes);
        const name = `${nodes} nodes, ${100 - 10 * writes} % reads, RaftClient, 64 clients`;
        report(name, Math.round(perSecond), 'a second');
        report(`${name}, p50`, Number(p50.toFixed(2)), 'ms');
        report(`${name}, p99`, Number(p99.toFixed(2)), 'ms');
      }
    });
  }
}

function benchKeys(report: Report): Promise<void> {
  const measureAll = async (kind: string, send: (key: string) => Promise<unknown>): Promise<void> => {
    const startedMs = performance.now();
    await Promise.all(Array.from({ length: 10_000 }, (_, at) => send(`key-${at}`)));
    report(`10,000 concurrent ${kind}`, Math.round(performance.now() - startedMs), 'ms');
  };
  const measure = async (client: RaftClient): Promise<void> => {
    await measureAll('writes', (key) => client.set(key, VALUE));
    await measureAll('reads', (key) => client.get(key));
  };
  return withCluster(3, ({ urls }) =>
    withClient([...urls.values()], measure, { attemptTimeoutMs: 10_000, deadlineMs: 60_000 }),
  );
}

/** Measures the time from the start of a node with ENTRIES entries on its disk until it has applied them all. */
async function benchRestart(report: Report): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-restart-'));
  const config = { ...defaultRun, nodes: 1, electionTimeoutMs: { min: 10, max: 20 }, heartbeatMs: 5 };
  const options = {
    id: 'n1',
    cluster: 'bench',
    peerSecret: 'of the benchmark',
    members: ['n1'],
    addresses: new Map(),
    config,
    folder,
  };
  await (await ClusterNode.open(options)).close();
  const storage = await NodeDisk.open(folder, { cluster: 'bench', node: 'n1' });
  const { recovered } = storage;
  const first = recovered.entries.length + 1;
  const term = Math.max(1, recovered.term);
  for (let from = 0; from < ENTRIES; from += 10_000) {
    const entries = Array.from({ length: Math.min(10_000, ENTRIES - from) }, (_, at) => {
      const sequence = from + at + 1;
      const operation = { type: 'set', key: `key-${sequence % 100_000}`, value: VALUE };
      const command = { client: 'bench', sequence, firstUnanswered: sequence, operation };
      return { type: 'command', index: first + from + at, term, command } as const;
    });
    await storage.write({ term, votedFor: undefined, truncateFrom: undefined, entries, atUs: from });
  }
  await storage.close();
  const startedMs = performance.now();
  const node = await ClusterNode.open(options);
  const openedMs = performance.now() - startedMs;
  while (node.status().lastApplied < ENTRIES) await new Promise((resolve) => setTimeout(resolve, 5));
  report(`restart with ${ENTRIES.toLocaleString('en-US')} entries, read`, Math.round(openedMs), 'ms');
  report(
    `restart with ${ENTRIES.toLocaleString('en-US')} entries, applied`,
    Math.round(performance.now() - startedMs),
    'ms',
  );
  await node.close();
  await rm(folder, { recursive: true });
}
