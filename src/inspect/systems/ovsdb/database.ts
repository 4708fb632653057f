import { sha1 } from '@noble/hashes/legacy.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import * as v from 'valibot';
import { damageIn, type MemberDisk } from '../../model/evidence.ts';

// The file of a clustered database: records of JSON, each after a line with its length and its SHA-1.

const RECORD = /^OVSDB CLUSTER (\d+) ([0-9a-f]{40})$/;
const MAX_RECORD_LINE = 80;
const NEWLINE = 10;

/** Returns true for the first bytes of a clustered database. */
export function isClustered(start: Uint8Array): boolean {
  return new TextDecoder().decode(start).startsWith('OVSDB CLUSTER ');
}

const serversSchema = v.record(v.string(), v.string());
const transactionSchema = v.record(v.string(), v.unknown());
const number = v.optional(v.number());
const word = v.optional(v.string());
/** All kinds of records. Their keys tell them apart. */
const recordSchema = v.object({
  server_id: word,
  cluster_id: word,
  name: word,
  prev_term: number,
  prev_index: number,
  prev_servers: v.optional(serversSchema),
  term: number,
  index: number,
  /** The UUID of a transaction. */
  eid: word,
  vote: word,
  leader: word,
  commit_index: number,
  servers: v.optional(serversSchema),
  election_timer: number,
  note: word,
  data: v.optional(v.tuple([v.unknown(), v.nullable(transactionSchema)])),
});
type DatabaseRecord = v.InferOutput<typeof recordSchema>;

export interface ReadDatabase {
  /** The name of the database, such as `OVN_Northbound`. */
  readonly name: string | undefined;
  /** UUIDs. */
  readonly server: string | undefined;
  readonly cluster: string | undefined;
  /** The members of its cluster now and before. */
  readonly servers: ReadonlySet<string>;
  readonly disk: MemberDisk;
  /** The leader of each term that it knew one of. */
  readonly leaders: ReadonlyMap<number, string>;
}

/** Reads a clustered database up to the first damaged record, as the server does. */
export function readDatabase(path: string, bytes: Uint8Array): ReadDatabase {
  const terms = new Map<number, number>();
  const commands = new Map<number, string>();
  const ids = new Map<number, string | undefined>();
  const servers = new Set<string>();
  const leaders = new Map<number, string>();
  let header: DatabaseRecord | undefined;
  let [term, commit, lastIndex, lastTerm, discarded] = [0, 0, 0, 0, 0];
  let hasLeft = false;
  let problem: MemberDisk['problem'];
  try {
    for (const record of recordsOf(bytes)) {
      header ??= record;
      // The entry that removed it is only in the files of the others.
      hasLeft ||= record.note === 'left';
      const { index } = record;
      term = Math.max(term, record.term ?? record.prev_term ?? 0);
      commit = Math.max(commit, record.commit_index ?? record.prev_index ?? 0);
      for (const server of Object.keys(record.servers ?? record.prev_servers ?? {})) servers.add(server);
      if (record.leader !== undefined) leaders.set(term, record.leader);
      if (record.prev_index !== undefined) [lastIndex, lastTerm] = [record.prev_index, record.prev_term ?? 0];
      if (index === undefined) continue;
      // An entry replaces all from its index on. Those stay in the file.
      for (let later = index; terms.delete(later); later += 1) discarded += 1;
      [lastIndex, lastTerm] = [index, record.term ?? lastTerm];
      terms.set(index, lastTerm);
      ids.set(index, record.eid);
      const command = describe(record);
      if (command === undefined) commands.delete(index);
      else commands.set(index, command);
    }
  } catch (error) {
    const { text } = damageIn(path, error);
    problem = {
      path,
      text: `${text}. The server starts all the same, and forgets all that follows, even its votes`,
    };
  }
  const commandAt = (index: number): string | undefined => commands.get(index);
  return {
    name: header?.name,
    server: header?.server_id,
    cluster: header?.cluster_id,
    servers,
    disk: {
      term,
      commit,
      lastIndex,
      lastTerm,
      terms,
      discarded,
      commandAt,
      digestAt: (index) => ids.get(index),
      problem,
      ...(hasLeft && { danger: LEFT }),
    },
    leaders,
  };
}

const LEFT =
  'it has left the cluster, so ovsdb-server refuses them. To add it again, create a new file with ovsdb-tool join-cluster.';

/** Throws an error at a damaged record. */
function* recordsOf(bytes: Uint8Array): Generator<DatabaseRecord, void, void> {
  const decoder = new TextDecoder();
  for (let at = 0; at < bytes.length;) {
    const line = bytes.subarray(at, at + MAX_RECORD_LINE);
    const start = at + line.indexOf(NEWLINE) + 1;
    const [, length, checksum] = RECORD.exec(decoder.decode(bytes.subarray(at, start - 1))) ?? [];
    const content = bytes.subarray(start, start + Number(length));
    if (content.length < Number(length)) throw new RangeError(`the record at byte ${at} is cut off`);
    if (bytesToHex(sha1(content)) !== checksum) {
      throw new RangeError(`the record at byte ${at} does not match its checksum`);
    }
    yield v.parse(recordSchema, JSON.parse(decoder.decode(content)));
    at = start + content.length;
  }
}

const rowsSchema = v.record(v.string(), v.nullable(v.record(v.string(), v.unknown())));

/** Names the row that a transaction changes, if possible one with a name. Undefined for the first entry of a leader. */
function describe({ data, servers, election_timer: timer }: DatabaseRecord): string | undefined {
  if (servers !== undefined) return 'membership';
  let found: string | undefined;
  for (const [table, value] of Object.entries(data?.[1] ?? {})) {
    const rows = v.safeParse(rowsSchema, value);
    // Comments and the date are beside the tables.
    if (table.startsWith('_') || !rows.success) continue;
    for (const [id, row] of Object.entries(rows.output)) {
      const name = row?.name;
      if (typeof name === 'string') return `put ${table} ${name}`;
      found ??= `${row === null ? 'delete' : 'put'} ${table} ${id.slice(0, 8)}`;
    }
  }
  return found ?? (data !== undefined || timer !== undefined ? 'other' : undefined);
}
