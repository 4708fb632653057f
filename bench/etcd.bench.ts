import { setTimeout as sleep } from 'node:timers/promises';
import { ensureEtcd, findEtcd } from '../scripts/programs/etcd.ts';
import type { ClusterStatus } from '../src/play/control/status-types.ts';
import type { RemoteCluster } from '../src/play/control/remote/remote-cluster.ts';
import { attachTo } from '../test/inspect/etcd/attach-to.ts';
import { AUTHORIZED, type BenchCluster, TOKEN, withCluster } from './adapter-cluster.ts';
import { median, type Report } from './report.ts';

const KILLS = Number(process.env['ETCD_KILLS'] ?? 100);
/** Both draw election timeouts from this range, milliseconds, and send five heartbeats in the shorter one. */
const TIMEOUTS = '300-600';
/** How often the client tries a new write, milliseconds. */
const WRITE_EVERY_MS = 10;

/** A cluster, and how a client writes to one of its nodes. */
interface Contestant {
  readonly page: RemoteCluster;
  /** Resolves to whether the write is committed. */
  readonly write: (node: string, signal: AbortSignal) => Promise<boolean>;
}

/**
 * Compares how long a client cannot write when the leader is killed: nodes of Whitewater and members of etcd, in turn on the same
 * machine. A supervisor kills both with SIGKILL, and both get the same writes over HTTP.
 */
export async function run(report: Report): Promise<void> {
  await ensureEtcd();
  const etcd = findEtcd();
  if (etcd === undefined) throw new Error('There is no etcd. Install it, or Debian’s package etcd-server.');
  const timeout = `--election-timeout=${TIMEOUTS}`;
  const times = { Whitewater: [] as number[], etcd: [] as number[] };
  await withCluster(
    3,
    (own) =>
      withCluster(
        3,
        async (other) => {
          const contestants = { Whitewater: await connect(own, putKey), etcd: await connect(other, putToEtcd) };
          for (let round = 0; round < KILLS; round += 1) {
            for (const name of ['Whitewater', 'etcd'] as const) times[name].push(await killLeader(contestants[name]));
          }
          for (const { page } of Object.values(contestants)) await page.dispose();
        },
        ['--engine=etcd', `--etcd=${etcd}`, timeout],
      ),
    [timeout],
  );
  for (const [name, measured] of Object.entries(times)) {
    report(`${name}, no writes, median of ${KILLS} kills`, Math.round(median(measured)), 'ms');
    report(`${name}, no writes, best`, Math.round(Math.min(...measured)), 'ms');
    report(`${name}, no writes, worst`, Math.round(Math.max(...measured)), 'ms');
  }
  report(
    'Whitewater / etcd, median time without writes',
    Number((median(times.Whitewater) / median(times.etcd)).toFixed(2)),
    'times',
  );
}

type Put = (cluster: BenchCluster, node: string, signal: AbortSignal) => Promise<Response>;

const putKey: Put = ({ urls }, node, signal) =>
  fetch(`${urls.get(node)}/kv/x`, { method: 'PUT', headers: AUTHORIZED, body: '5', signal });

const putToEtcd: Put = ({ urls, endpoints = [] }, node, signal) => {
  const endpoint = endpoints[[...urls.keys()].indexOf(node)];
  const body = JSON.stringify({ key: btoa('x'), value: btoa('5') });
  return fetch(`http://${endpoint}/v3/kv/put`, { method: 'POST', body, signal });
};

async function connect(cluster: BenchCluster, put: Put): Promise<Contestant> {
  const [url = ''] = cluster.urls.values();
  return {
    page: await attachTo(url.replace('http:', 'ws:'), TOKEN),
    write: async (node, signal) => {
      const response = await put(cluster, node, signal);
      await response.arrayBuffer();
      return response.ok;
    },
  };
}

/** Kills the leader and starts it again. Resolves to the time until the first write since then is committed, milliseconds. */
async function killLeader({ page, write }: Contestant): Promise<number> {
  const { leader = '', nodes } = await waitForAll(page);
  const others = nodes.flatMap(({ id }) => (id === leader ? [] : [id]));
  const killedMs = performance.now();
  await page.kill(leader);
  await waitForWrite(write, others);
  const tookMs = performance.now() - killedMs;
  await page.revive(leader);
  return tookMs;
}

/** Resolves when one of the writes is committed. They start at regular times, because a write can wait long, or be lost with a leader. */
async function waitForWrite(write: Contestant['write'], nodes: readonly string[]): Promise<void> {
  const controller = new AbortController();
  let tries = 0;
  await new Promise<void>((resolve) => {
    const timer = setInterval(() => {
      const node = nodes[tries++ % nodes.length] ?? '';
      write(node, controller.signal).then(
        (isCommitted) => isCommitted && resolve(),
        () => undefined,
      );
    }, WRITE_EVERY_MS);
    controller.signal.addEventListener('abort', () => clearInterval(timer));
  }).finally(() => controller.abort());
}

/** Waits until all nodes run and follow one leader. */
async function waitForAll(page: RemoteCluster): Promise<ClusterStatus> {
  for (;;) {
    const now = await page.status();
    const { leader, nodes } = now;
    if (leader !== undefined && nodes.every((node) => node.leader === leader && node.status === 'up')) return now;
    await sleep(WRITE_EVERY_MS);
  }
}
