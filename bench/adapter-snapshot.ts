import * as v from 'valibot';
import type { RaftClient } from '../src/adapter/server/raft-store.ts';
import { AUTHORIZED, findLeader, withClient, withCluster } from './adapter-cluster.ts';
import type { Report } from './report.ts';

const KEYS = 100_000;
const VALUE = 'v'.repeat(256);
/** The number of concurrent writes that fill the store. */
const CONCURRENT_WRITES = 2_000;
/** The minimum election timeout of `whitewater cluster`, milliseconds. A leader that is silent for longer may be replaced. */
const LIMIT_MS = 300;
/** How long writes are measured after the store is filled, milliseconds. The nodes take automatic snapshots in that time. */
const AFTER_FILL_MS = 3_000;

const statusSchema = v.object({
  term: v.number(),
  commitIndex: v.number(),
  lastApplied: v.number(),
  snapshot: v.optional(v.object({ index: v.number(), bytes: v.number() })),
});

/**
 * Measures the longest latency of a client's sequential writes while the leader takes a snapshot of 100,000 keys, and while it
 * sends that to a follower that has none of them.
 */
export function benchSnapshot(report: Report): Promise<void> {
  return withCluster(3, async (cluster) => {
    const leader = await findLeader(cluster);
    const url = cluster.urls.get(leader) ?? '';
    const [follower = ''] = [...cluster.urls.keys()].filter((node) => node !== leader);
    const control = async (verb: string): Promise<void> => {
      await fetch(`${url}/processes/${follower}/${verb}`, { method: 'POST', headers: AUTHORIZED });
    };
    await control('kill');
    await withClient([url], fillStore, { attemptTimeoutMs: 10_000, deadlineMs: 60_000 });
    const { term, commitIndex } = await statusOf(url);
    const measure = async (what: string, until: () => Promise<boolean>): Promise<void> => {
      const startedMs = performance.now();
      const longestMs = await withClient([url], (client) => measureLongestWrite(client, until), { deadlineMs: 60_000 });
      report(`${what}, duration`, Math.round(performance.now() - startedMs), 'ms');
      report(`${what}, longest latency of a write`, Math.round(longestMs), 'ms');
      report(`${what}, longest latency / ${LIMIT_MS} ms`, Number((longestMs / LIMIT_MS).toFixed(2)), 'times');
    };
    const untilMs = performance.now() + AFTER_FILL_MS;
    await measure('after 100,000 writes', async () => performance.now() > untilMs);
    await fetch(`${url}/snapshot`, { method: 'POST', headers: AUTHORIZED });
    await measure('snapshot of 100,000 keys', async () => ((await statusOf(url)).snapshot?.index ?? 0) >= commitIndex);
    const { snapshot } = await statusOf(url);
    report('size of that snapshot', Number(((snapshot?.bytes ?? 0) / 1e6).toFixed(1)), 'MB');
    await control('revive');
    await measure('snapshot sent to a follower and applied', async () => {
      const status = await statusOf(cluster.urls.get(follower) ?? '').catch(() => undefined);
      return status?.snapshot !== undefined && status.lastApplied >= commitIndex;
    });
    report('elections during the measurement', (await statusOf(url)).term - term, 'elections');
  });
}

async function statusOf(url: string): Promise<v.InferOutput<typeof statusSchema>> {
  return v.parse(statusSchema, await (await fetch(`${url}/status`, { headers: AUTHORIZED })).json());
}

async function fillStore(client: RaftClient): Promise<void> {
  for (let from = 0; from < KEYS; from += CONCURRENT_WRITES) {
    const keys = Array.from({ length: CONCURRENT_WRITES }, (_, at) => `key-${from + at}`);
    await Promise.all(keys.map((key) => client.set(key, VALUE)));
  }
}

/** Writes sequentially until the condition holds. Returns the longest latency, milliseconds. */
async function measureLongestWrite(client: RaftClient, until: () => Promise<boolean>): Promise<number> {
  const over = new AbortController();
  let longestMs = 0;
  const writing = (async () => {
    while (!over.signal.aborted) {
      const begunMs = performance.now();
      await client.set('key-0', VALUE);
      longestMs = Math.max(longestMs, performance.now() - begunMs);
    }
  })();
  while (!(await until())) await new Promise((resolve) => setTimeout(resolve, 20));
  over.abort();
  await writing;
  return longestMs;
}
