import type { RaftClient } from '../src/adapter/server/raft-store.ts';
import { openSlowLink } from '../test/support/slow-link.ts';
import { withClient, withCluster } from './adapter-cluster.ts';
import type { Report } from './report.ts';

const KEYS = Array.from({ length: 32 }, (_, at) => `key-${at}`);
const VALUE = 'v'.repeat(10_000);
const NAME = '32 writes of 10 kB at 256 kbit/s';

/** Compares concurrent writes through a slow link with the same writes in sequence. */
export function benchSlowLink(report: Report): Promise<void> {
  return withCluster(1, async ({ urls }) => {
    const [url = ''] = urls.values();
    const measure = async (
      how: string,
      write: (client: RaftClient) => Promise<unknown>,
    ): Promise<{ ms: number; bytes: number }> => {
      const link = await openSlowLink(Number(new URL(url).port), 256_000);
      const work = async (client: RaftClient): Promise<number> => {
        const startedMs = performance.now();
        await write(client);
        // This read waits behind any copies that are still on their way.
        await client.get('absent');
        return performance.now() - startedMs;
      };
      const ms = await withClient([link.address], work, { deadlineMs: 40_000 }).finally(link.close);
      report(`${NAME}, ${how}`, Math.round(ms), 'ms');
      report(`${NAME}, ${how}, sent`, Math.round(link.sentBytes() / 1_000), 'kB');
      return { ms, bytes: link.sentBytes() };
    };
    const sequence = await measure('in sequence', async (client) => {
      for (const key of KEYS) await client.set(key, VALUE);
    });
    const concurrent = await measure('concurrent', (client) => Promise.all(KEYS.map((key) => client.set(key, VALUE))));
    report(`${NAME}, concurrent to in sequence, time`, Number((concurrent.ms / sequence.ms).toFixed(2)), 'times');
    report(
      `${NAME}, concurrent to in sequence, bytes`,
      Number((concurrent.bytes / sequence.bytes).toFixed(2)),
      'times',
    );
  });
}
