import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { MemberDatabase } from '../../../inspect/etcd/member-database.ts';
import { MemberIds, MemberLog } from '../../../inspect/etcd/member-log.ts';
import { bytesIn, fieldsOf } from '../../../inspect/read/disks/binary.ts';

const FIRST_SEGMENT = '0000000000000000-0000000000000000.wal';

/** Only requests of etcd's API v3 have this field. */
const HEADER = 100;
/** The fields of requests that store nothing for a client: ID, range, alarm, and the cluster's version, attributes and downgrade. */
const INTERNAL_FIELDS: ReadonlySet<number> = new Set([HEADER, 1, 3, 10, 1_300, 1_301, 1_302]);
/** The fields of a request of API v2, with which etcd up to 3.5 checks its health, and stores its own data below /0/. */
const [METHOD, PATH] = [2, 3];

/** Returns true if a stopped member of etcd has its whole log, and neither that nor its database has a write of a client. */
export function isUnusedEtcdMember(folder: string): boolean {
  const wal = join(folder, 'member', 'wal');
  const database = new MemberDatabase(join(folder, 'member', 'snap', 'db')).readIfChanged();
  if (database === 'too-large' || (database?.store.size ?? 0) > 0) return false;
  // The member has never run.
  if (!existsSync(wal)) return true;
  const segments = readdirSync(wal).filter((name) => name.endsWith('.wal'));
  if (segments.join() !== FIRST_SEGMENT) return false;
  const log = new MemberLog(wal, new MemberIds(), (url) => url);
  try {
    const news = log.read();
    if (news.some((one) => one.type === 'snapshot' && one.place.index > 0)) return false;
    const entries = news.flatMap((one) => (one.type === 'entries' ? one.entries : []));
    return entries.length > 0 && entries.every(({ request }) => request === undefined || isInternal(request));
  } finally {
    log.close();
  }
}

/** An unknown request counts as a write. So do leases, users and roles. */
function isInternal(request: Uint8Array): boolean {
  const fields = fieldsOf(request);
  if (bytesIn(fields, HEADER) !== undefined) return fields.every(({ number }) => INTERNAL_FIELDS.has(number));
  const readText = (field: number): string => Buffer.from(bytesIn(fields, field) ?? []).toString();
  return readText(METHOD) === 'QGET' || readText(PATH).startsWith('/0/');
}
