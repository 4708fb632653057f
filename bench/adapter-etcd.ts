import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { findEtcd } from '../scripts/programs/etcd.ts';
import { type BenchCluster, type Certificates, READY_MS, startWhitewater, stop, TOKEN } from './adapter-cluster.ts';
import { compareRates, type Load, loadFromGo, type Servers, sumMetric } from './adapter-rates.ts';
import { startWithTls, withCertificates } from './adapter-tls.ts';
import { buildGoProgram, type GoProgram } from './go-program.ts';
import type { Report } from './report.ts';
import { findFreePorts } from '../src/adapter/server/net/free-ports.ts';
import { HttpClient } from '../src/adapter/server/net/http-client.ts';

const CLIENTS = 64;

/** The writes before memory is compared, and their keys. */
const MEMORY_WRITES = Number(process.env['ADAPTER_WRITES'] ?? 300_000);
const MEMORY_KEYS = 10_000;
/** The writes before the rates are compared, if memory is not. */
const WARM_UP_WRITES = Math.min(MEMORY_WRITES, 100_000);

/** 92 MB of values, and how long small writes are measured afterwards, milliseconds. */
const LARGE_WRITES = 1_400;
const LARGE_BYTES = 65_536;
const LARGE_CLIENTS = 8;
const AFTER_LARGE_MS = 5_000;

/** A cluster of three under the same load as the other one. */
interface Contestant extends Servers {
  /** The metric that grows with each election. */
  readonly electionMetric: string;
}

type Pair = readonly [own: Contestant, etcd: Contestant];

/** Compares with three members of etcd on this machine, in the same run and under the same load. `hasOnlyRates` leaves out memory and large values. */
export async function benchBesideEtcd(
  report: Report,
  loads: readonly Load[],
  seconds: number,
  hasOnlyRates: boolean,
): Promise<void> {
  const goLoad = await buildGoProgram('load');
  if (goLoad === undefined) return;
  const program = findEtcd();
  if (program === undefined) {
    console.error('  etcd is not installed, so there is no comparison with a local etcd.');
    return;
  }
  const [plain, encrypted] = [loads.filter(({ hasTls }) => !hasTls), loads.filter(({ hasTls }) => hasTls)];
  // The rates are those of servers that have run for a while. V8 still compiles code after 50,000 writes.
  const warmUp = async (pair: Pair): Promise<void> => {
    for (const one of pair) await writeAll(goLoad, one, WARM_UP_WRITES);
  };
  if (plain.length > 0 || !hasOnlyRates) {
    await withPair(program, undefined, async (pair) => {
      await (hasOnlyRates ? warmUp(pair) : compareMemory(report, pair, goLoad));
      await compareRates(report, pair, goLoad, plain, seconds);
      if (hasOnlyRates) return;
      for (const one of pair) await measureLargeValues(report, one, goLoad);
    });
  }
  if (encrypted.length === 0) return;
  await withCertificates((certificates) =>
    withPair(program, certificates, async (pair) => {
      await warmUp(pair);
      await compareRates(report, pair, goLoad, encrypted, seconds);
    }),
  );
}

/** Starts both clusters for the work, and stops them when it ends or fails. */
async function withPair(
  etcdProgram: string,
  certificates: Certificates | undefined,
  work: (pair: Pair) => Promise<void>,
): Promise<void> {
  const etcd = await startEtcd(etcdProgram, certificates);
  let own: BenchCluster | undefined;
  try {
    own = await (certificates === undefined ? startWhitewater(3) : startWithTls(certificates));
    await work([
      contestantOf('Whitewater', own, 'whitewater_term', 'whitewater_is_leader'),
      contestantOf('etcd', etcd, 'etcd_server_leader_changes_seen_total', 'etcd_server_is_leader'),
    ]);
  } finally {
    await own?.end();
    await etcd.end();
  }
}

async function writeAll(goLoad: GoProgram, one: Contestant, writes: number): Promise<void> {
  await loadFromGo(goLoad, one, {
    clients: CLIENTS,
    connections: CLIENTS,
    fill: writes,
    'fill-keys': MEMORY_KEYS,
    length: '0s',
  });
}

async function compareMemory(report: Report, pair: Pair, goLoad: GoProgram): Promise<void> {
  const sizes: number[] = [];
  const title = `memory after ${MEMORY_WRITES.toLocaleString('en-US')} writes`;
  for (const one of pair) {
    await writeAll(goLoad, one, MEMORY_WRITES);
    const sum = await sumMetric(one, 'process_resident_memory_bytes');
    sizes.push(sum);
    report(`${title}, ${one.name}, 3 nodes`, Math.round(sum / 1e6), 'MB');
  }
  const [ours = Number.NaN, theirs = Number.NaN] = sizes;
  report(`${title}, Whitewater / etcd`, Number((ours / theirs).toFixed(2)), 'times');
}

/** Writes large values, and then small ones while the nodes take snapshots. */
async function measureLargeValues(report: Report, one: Contestant, goLoad: GoProgram): Promise<void> {
  const { name, electionMetric, readMetrics } = one;
  const countElections = async (): Promise<number> =>
    Math.max(...(await readMetrics()).map((metrics) => metrics.get(electionMetric) ?? 0));
  const before = await countElections();
  const { longestMs } = await loadFromGo(goLoad, one, {
    clients: LARGE_CLIENTS,
    connections: LARGE_CLIENTS,
    fill: LARGE_WRITES,
    'fill-keys': LARGE_WRITES,
    'fill-bytes': LARGE_BYTES,
    length: `${AFTER_LARGE_MS}ms`,
  });
  const title = `92 MB in values of 64 KiB, ${name}`;
  report(`${title}, longest latency of a write`, Math.round(longestMs), 'ms');
  report(`${title}, elections`, (await countElections()) - before, 'elections');
}

/** `leaderMetric` is 1 on the leader. */
function contestantOf(name: string, cluster: BenchCluster, electionMetric: string, leaderMetric: string): Contestant {
  const { certificates } = cluster;
  const urls = [...cluster.urls.values()];
  const tls = certificates && { ca: certificates.ca };
  const readMetrics = (): Promise<readonly ReadonlyMap<string, number>[]> =>
    Promise.all(
      urls.map(async (url) => {
        const client = new HttpClient({ urls: [url], token: TOKEN, tls, keepAlive: false });
        const { body } = await client.send({ method: 'GET', path: '/metrics' });
        return new Map(
          Array.from(body.matchAll(/^(\w+)(?:\{.*\})? (\S+)$/gm), ([, key = '', size]) => [key, Number(size)]),
        );
      }),
    );
  const findLeaderUrl = async (): Promise<string> => {
    const untilMs = performance.now() + READY_MS;
    while (performance.now() < untilMs) {
      // The servers may not listen yet.
      const all = await readMetrics().catch(() => []);
      const url = urls[all.findIndex((metrics) => metrics.get(leaderMetric) === 1)];
      if (url !== undefined) return url;
      await delay(100);
    }
    throw new Error(`${name} had no leader within ${READY_MS} ms.`);
  };
  return { name, caFile: certificates?.caFile, findLeaderUrl, readMetrics, electionMetric };
}

/** Starts three members of etcd on this machine. It does not wait for a leader. */
async function startEtcd(program: string, certificates: Certificates | undefined): Promise<BenchCluster> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-etcd-'));
  const port = await findFreePorts(20);
  const names = ['e1', 'e2', 'e3'];
  const scheme = certificates === undefined ? 'http' : 'https';
  const peerOf = (at: number): string => `${scheme}://127.0.0.1:${port + 10 + at}`;
  const clientOf = (at: number): string => `${scheme}://127.0.0.1:${port + at}`;
  const initial = names.map((name, at) => `${name}=${peerOf(at)}`).join(',');
  const children = names.map((name, at) => {
    const args = [
      `--name=${name}`,
      `--data-dir=${join(folder, name)}`,
      `--listen-client-urls=${clientOf(at)}`,
      `--advertise-client-urls=${clientOf(at)}`,
      `--listen-peer-urls=${peerOf(at)}`,
      `--initial-advertise-peer-urls=${peerOf(at)}`,
      `--initial-cluster=${initial}`,
      ...(certificates === undefined ? [] : listTlsFlags(certificates)),
    ];
    return spawn(program, args, { stdio: 'ignore' });
  });
  const end = async (): Promise<void> => {
    await Promise.all(children.map((child) => stop(child, 'SIGTERM')));
    await rm(folder, { recursive: true, force: true });
  };
  return { urls: new Map(names.map((name, at) => [name, clientOf(at)])), certificates, end };
}

/** As with our nodes, peers need a certificate and clients do not. */
function listTlsFlags({ caFile, ownFile }: Certificates): readonly string[] {
  return [
    ...['cert-file', 'key-file', 'peer-cert-file', 'peer-key-file'].map((flag) => `--${flag}=${ownFile}`),
    `--peer-trusted-ca-file=${caFile}`,
    '--peer-client-cert-auth',
  ];
}
