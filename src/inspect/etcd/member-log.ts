import { CHECKSUM, ENTRY, recordsOf, SNAPSHOT, STATE, type WalRecord } from '../systems/etcd/wal.ts';
import { bytesIn, crc32c, type Field, fieldsOf, numberIn } from '../read/disks/binary.ts';
import { type Configuration, configurationOf, type Entry, type LogPlace, type NodeId } from '../../core/raft/types.ts';
import { describeRequest } from './key-store.ts';
import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { isMissingFile } from '../../adapter/server/system/system-errors.ts';

/** An entry, and the request in it as etcd has written it. */
export interface LoggedRequest {
  readonly entry: Entry;
  readonly request: Uint8Array | undefined;
}

/** Records that a member has written to its log. */
type LogNews =
  | { readonly type: 'entries'; readonly entries: readonly LoggedRequest[] }
  | { readonly type: 'snapshot'; readonly place: LogPlace }
  | { readonly type: 'commit'; readonly commitIndex: number };

/** The members of a cluster by their IDs, in hexadecimal digits. */
export class MemberIds {
  readonly #nodes = new Map<string, NodeId>();

  set(id: string, node: NodeId): void {
    this.#nodes.set(id, node);
  }

  nodeOf(id: string): NodeId | undefined {
    return this.#nodes.get(id);
  }

  /** The last ID of the node. A node that was removed and added again has a new one. */
  idOf(node: NodeId): string | undefined {
    return [...this.#nodes].flatMap(([id, one]) => (one === node ? [id] : [])).at(-1);
  }
}

/** The types of entries and of membership changes in the log of etcd. */
const CHANGE = 1;
const [REMOVE, UPDATE, ADD_LEARNER] = [1, 2, 3];

/** Reads the entries in the log of a running member as it writes them. */
export class MemberLog {
  readonly #tail: WalTail;
  readonly #ids: MemberIds;
  readonly #nodeAt: (peerUrl: string) => NodeId;
  /** The configurations in the log. */
  #configurations: readonly { readonly index: number; readonly configuration: Configuration }[] = [];

  /** `nodeAt` finds the node with an address for peers. */
  constructor(folder: string, ids: MemberIds, nodeAt: (peerUrl: string) => NodeId) {
    this.#tail = new WalTail(folder);
    this.#ids = ids;
    this.#nodeAt = nodeAt;
  }

  /** Returns what was written since the last call, in order. */
  read(): readonly LogNews[] {
    const news: LogNews[] = [];
    let entries: LoggedRequest[] = [];
    for (const { type, data } of this.#tail.read()) {
      const fields = type === ENTRY || type === STATE || type === SNAPSHOT ? fieldsOf(data) : [];
      const numberOf = (field: number): number => Number(numberIn(fields, field));
      if (type === ENTRY) {
        const entry = this.#entryIn(fields);
        const last = entries.at(-1);
        // An entry that replaces others begins a new list.
        if (last !== undefined && entry.entry.index !== last.entry.index + 1) entries = [];
        if (entries.length === 0) news.push({ type: 'entries', entries });
        entries.push(entry);
        continue;
      }
      if (type === SNAPSHOT) news.push({ type: 'snapshot', place: { index: numberOf(1), term: numberOf(2) } });
      if (type === STATE) news.push({ type: 'commit', commitIndex: numberOf(3) });
      if (type === SNAPSHOT) entries = [];
    }
    return news;
  }

  close(): void {
    this.#tail.close();
  }

  #entryIn(fields: readonly Field[]): LoggedRequest {
    const place = { index: Number(numberIn(fields, 3)), term: Number(numberIn(fields, 2)) };
    const data = bytesIn(fields, 4) ?? new Uint8Array();
    if (Number(numberIn(fields, 1)) === CHANGE) {
      const configuration = this.#changed(place.index, fieldsOf(data));
      return { entry: { type: 'configuration', ...place, configuration }, request: undefined };
    }
    if (data.length === 0) return { entry: { type: 'no-op', ...place }, request: undefined };
    // A copy, because the data is a view that would keep its whole chunk in memory.
    const request = Uint8Array.from(data);
    return { entry: { type: 'command', ...place, command: describeRequest(request) }, request };
  }

  /** The configuration after a membership change. */
  #changed(index: number, change: readonly Field[]): Configuration {
    const before = this.#configurations.filter((one) => one.index < index);
    const { voters, learners } = before.at(-1)?.configuration ?? configurationOf([]);
    const id = numberIn(change, 3).toString(16);
    const context = bytesIn(change, 4);
    const [url] = context === undefined ? [] : peerUrlsIn(Buffer.from(context).toString('utf8'));
    const node = this.#ids.nodeOf(id) ?? (url === undefined ? undefined : this.#nodeAt(url));
    if (node !== undefined) this.#ids.set(id, node);
    const kind = Number(numberIn(change, 2));
    const others = (nodes: readonly NodeId[]): readonly NodeId[] => nodes.filter((one) => one !== node);
    const named = node === undefined ? [] : [node];
    const configuration: Configuration =
      kind === UPDATE
        ? { ...configurationOf(voters), learners }
        : {
            ...configurationOf([...others(voters), ...(kind === REMOVE || kind === ADD_LEARNER ? [] : named)].sort()),
            learners: [...others(learners), ...(kind === ADD_LEARNER ? named : [])],
          };
    this.#configurations = [...before, { index, configuration }];
    return configuration;
  }
}

/** Finds the peer addresses in the JSON of a membership change. `JSON.parse` would round the IDs beside them. */
function peerUrlsIn(context: string): readonly string[] {
  const [, list = ''] = /"peerURLs":\[([^\]]*)\]/.exec(context) ?? [];
  return [...list.matchAll(/"([^"]*)"/g)].flatMap(([, url]) => url ?? []);
}

/** How much to read at once. A record can be longer. */
const CHUNK_BYTES = 65_536;
/** The length of a record comes first. Segments are full of zeros after the last record. */
const HEAD_BYTES = 8;
/** etcd accepts requests of up to 1.5 MiB, unless it is told otherwise. */
const MAX_RECORD_BYTES = 64 * 1_048_576;

/** Reads the write-ahead log of a running member of etcd as it grows. */
class WalTail {
  readonly #folder: string;
  #segment = '';
  #file: number | undefined;
  #position = 0;
  #checksum = 0;

  /** `folder` need not exist yet. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Yields the records that were written since the last call. */
  *read(): Generator<WalRecord, void, void> {
    for (;;) {
      // Looked up first, because a segment is complete once it has a successor.
      const next = this.#findNext();
      yield* this.#readSegment();
      if (next === undefined) return;
      this.close();
      this.#file = openSync(join(this.#folder, next), 'r');
      this.#segment = next;
      this.#position = 0;
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  *#readSegment(): Generator<WalRecord, void, void> {
    for (let size = CHUNK_BYTES; this.#chunk(HEAD_BYTES).some((byte) => byte !== 0);) {
      const before = this.#position;
      const chunk = this.#chunk(size);
      yield* this.#recordsIn(chunk);
      if (this.#position > before) continue;
      // The record is longer than the chunk, or not complete yet.
      if (chunk.length < size || size > MAX_RECORD_BYTES) return;
      size *= 2;
    }
  }

  *#recordsIn(chunk: Uint8Array): Generator<WalRecord, void, void> {
    const start = this.#position;
    try {
      for (const record of recordsOf(chunk)) {
        const { type, checksum, data, end } = record;
        // The rest of the record is still to be written.
        if (type !== CHECKSUM && crc32c(data, this.#checksum) !== checksum) return;
        this.#checksum = checksum;
        this.#position = start + end;
        yield record;
      }
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }

  #chunk(size: number): Uint8Array {
    if (this.#file === undefined) return new Uint8Array();
    const bytes = Buffer.allocUnsafe(size);
    return bytes.subarray(0, readSync(this.#file, bytes, 0, size, this.#position));
  }

  /** The names of segments begin with their number. */
  #findNext(): string | undefined {
    try {
      const names = readdirSync(this.#folder).filter((name) => name.endsWith('.wal') && name > this.#segment);
      return names.sort()[0];
    } catch (error) {
      if (isMissingFile(error)) return undefined;
      throw error;
    }
  }
}
