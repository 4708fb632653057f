import { once } from 'node:events';
import { PassThrough, type Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import type { FastifyInstance } from 'fastify';
import type { FrozenState } from '../../../core/kv/state-machine.ts';
import { SnapshotWriter } from '../../../core/kv/store-snapshot.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { MAX_BACKUPS } from '../config/limits.ts';
import { encodeBackupStart } from '../disk/backup-file.ts';
import { Problem } from '../net/problem.ts';
import type { AsyncClient } from '../node/async-client.ts';
import { requireMember, type ServedNode } from '../node/served-node.ts';

/** Beyond this use of the heap, a backup is encoded without waiting for its client. Encoded values are outside the heap. */
const MAX_BACKUP_HEAP_SHARE = 0.5;
const HEAP_CHECK_MS = 50;

/** `GET /backup`: the whole store at one moment, with all writes that were acknowledged before the request. */
export function addBackupRoute(
  app: FastifyInstance,
  node: ServedNode,
  client: AsyncClient,
  { cluster, limits }: Pick<ClusterConfig, 'cluster' | 'limits'>,
): void {
  let running = 0;
  app.get('/backup', { exposeHeadRoute: false }, async (_request, reply) => {
    requireMember(node);
    if (running >= MAX_BACKUPS) throw new Problem('too-many-backups', `${node.id} already sends ${running} backups.`);
    running += 1;
    reply.raw.on('close', () => {
      running -= 1;
    });
    // After a linearizable read, this node has applied every write that was acknowledged before it (thesis 6.4).
    const read = await client.submit({ type: 'get', key: 'any', mode: 'follower' });
    if (read.type !== 'committed') throw new Problem('not-executed', read.reason);
    const { clusterId = '' } = node.status();
    const store = node.store.freeze();
    const index = store.lastApplied;
    const term = node.core.log.termAt(index) ?? 0;
    const start = encodeBackupStart({ cluster, clusterId, node: node.id, index, term, createdMs: Date.now() });
    const output = new PassThrough();
    // A client that stops reading would block all later backups. The timeout of its socket would take twice as long.
    const stallTimer = setTimeout(() => reply.raw.destroy(), limits.requestMs).unref();
    reply.raw.on('close', () => clearTimeout(stallTimer));
    // Without the pause, the listener would start the stream before the response reads it.
    output.pause().on('data', () => stallTimer.refresh());
    output.write(start);
    writeBackup(output, store).catch((cause: unknown) => output.destroy(new Error('The backup failed.', { cause })));
    return reply
      .type('application/octet-stream')
      .header('whitewater-index', index)
      .header('whitewater-keys', store.keys.length)
      .send(output);
  });
}

/** Encodes one slice at a time when the client has room for it, and lets the node work in between. */
export async function writeBackup(output: Writable, store: FrozenState, readHeap = getHeapStatistics): Promise<void> {
  const writer = new SnapshotWriter(store);
  let isHeapLow = false;
  while (!output.destroyed) {
    const { used_heap_size: usedBytes, heap_size_limit: maxBytes } = readHeap();
    isHeapLow ||= usedBytes > maxBytes * MAX_BACKUP_HEAP_SHARE;
    if (output.writableNeedDrain && !isHeapLow) {
      await once(output, 'drain', { signal: AbortSignal.timeout(HEAP_CHECK_MS) }).catch(() => undefined);
      continue;
    }
    const last = writer.step();
    if (last !== undefined) return void output.end(last);
    output.write(writer.takePart());
    await nextTurn();
  }
}
