import { createStore, promisifyRequest } from 'idb-keyval';
import { hasDatabase } from '../browser/indexed-db-check.ts';
import { takeLock } from '../browser/locks.ts';
import { transact } from '../browser/transaction.ts';
import { loadChunk } from '../load-chunk.ts';
import { RUN_KEY } from '../run/journal.ts';
import { deleteDatabase } from './node-database.ts';
import { databaseNames, lockNames } from '../browser/stored-names.ts';

const [UUID, NODE] = ['([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})', 'n\\d+'];
/** The database of a node, or its backup. The one group that matches is the name of the cluster. */
const NODE_DATABASE = new RegExp(`^(?:${databaseNames.node(UUID, NODE)}|${databaseNames.copy(UUID, NODE)})$`);
/** Without Web Locks, a page that is closed leaves the database of its claim behind. Releasing the lock deletes it. */
const CLAIM = new RegExp(`^${databaseNames.lock(lockNames.cluster('(.+)'))}$`);

/**
 * Deletes the databases of clusters that no journal names and no open page has claimed. Pages leave them behind that
 * are closed while they replace their cluster.
 */
export async function deleteOrphans(): Promise<void> {
  // Firefox can list databases only from version 126 on.
  if (!Reflect.has(indexedDB, 'databases')) return;
  // The list comes first: pages claim a cluster before they create its databases, so every listed one in use is
  // claimed.
  const names = (await indexedDB.databases()).flatMap(({ name }) => name ?? []);
  const claimed = names.flatMap((name) => CLAIM.exec(name)?.[1] ?? []);
  const clusters = new Map<string, string[]>(claimed.map((cluster) => [cluster, []]));
  for (const name of names) {
    const cluster = NODE_DATABASE.exec(name)?.slice(1).join('');
    if (cluster !== undefined) clusters.set(cluster, [...(clusters.get(cluster) ?? []), name]);
  }
  // An unreadable journal could name any of them. Reading it rejects, so that nothing is deleted.
  const journals = names.filter((name) => name.startsWith(databaseNames.journal('')));
  for (const name of journals) clusters.delete(await clusterOf(name));
  for (const [cluster, databases] of clusters) {
    const release = await takeLock(lockNames.cluster(cluster));
    if (release !== undefined) await Promise.all(databases.map(deleteDatabase)).finally(release);
  }
  // A page that attaches to a real cluster does this too, but may never do so again.
  if (names.includes(databaseNames.recordings)) {
    const { maintainRecordings } = await loadChunk(import('../remote/recording/indexed-db-store.ts'));
    await maintainRecordings();
  }
}

/** The cluster that the journal names, or an empty text. */
async function clusterOf(journal: string): Promise<string> {
  if (!(await hasDatabase(journal))) return '';
  const store = createStore(journal, 'journal');
  const head = await transact(store, 'readonly', (records) => {
    // That takes effect after this transaction. An open connection would block the deletion of the journal.
    records.transaction.db.close();
    return promisifyRequest<unknown>(records.get(RUN_KEY));
  });
  return typeof head === 'object' && head !== null && 'cluster' in head ? String(head.cluster) : '';
}
