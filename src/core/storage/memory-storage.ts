import { type DiskDamage, type NodeStorage, type Recovered, StorageError, type StorageWrite } from '../driver/ports.ts';
import type { DiskId, Entry, LogPlace, NodeId, Snapshot } from '../raft/types.ts';
import { decodeIdentity, encodeIdentity, type Identity, IDENTITY_KEY } from './codec.ts';
import { damageOperations, recordsOf } from './damage.ts';
import { checkWrite } from './level-storage.ts';
import { foreignError, recover } from './recover.ts';

/**
 * A synchronous disk in memory, for the simulator. It outlives its node, whose next incarnation loads it. Entries are kept as objects,
 * because they are immutable. Only a damaged disk is encoded as records, so that recovery fails with the same messages as on a real disk.
 */
export class MemoryDisk implements NodeStorage {
  readonly #owner: NodeId;
  #term = 0;
  #votedFor: NodeId | undefined = undefined;
  #votedForDisk: DiskId | undefined = undefined;
  #atUs = -1;
  #base: LogPlace = { index: 0, term: 0 };
  #snapshot: Snapshot | undefined = undefined;
  /** The entries after `#base`. */
  #entries: Entry[] = [];
  #hasFailed = false;
  /** The records from the damage to the next write. */
  #damaged: ReadonlyMap<string, Uint8Array> | undefined;

  constructor(owner: NodeId = 'n1') {
    this.#owner = owner;
  }

  /** The virtual time of the last write in microseconds, or -1. */
  get lastWriteUs(): number {
    return this.#atUs;
  }

  /** Throws a StorageError if the disk is damaged or does not belong to `node`. */
  load(node: NodeId = this.#owner): Recovered {
    this.#hasFailed = false;
    if (this.#damaged !== undefined) {
      const records = [...this.#damaged].sort(([one], [other]) => (one < other ? -1 : 1));
      const { torn } = recover({ cluster: '', node }, records);
      return torn === undefined ? this.#state() : { ...this.#state(), torn };
    }
    if (node !== this.#owner) throw foreignError({ cluster: '', node }, { cluster: '', node: this.#owner });
    return this.#state();
  }

  damage(damage: DiskDamage): void {
    const records = new Map(this.#damaged ?? recordsOf({ cluster: '', node: this.#owner }, this.#state()));
    for (const operation of damageOperations(records, damage)) {
      if (operation.type === 'put') records.set(operation.key, operation.value);
      else records.delete(operation.key);
    }
    this.#damaged = records;
  }

  /** Replaces the content with that of another disk. No node may use the disk meanwhile. */
  copyFrom(other: MemoryDisk): void {
    this.#term = other.#term;
    this.#votedFor = other.#votedFor;
    this.#votedForDisk = other.#votedForDisk;
    this.#atUs = other.#atUs;
    this.#base = other.#base;
    this.#snapshot = other.#snapshot;
    this.#entries = other.#entries.slice();
    this.#hasFailed = false;
    this.#damaged = other.#damaged;
  }

  /** The records of a real disk with the same content and this identity. A damaged identity stays damaged. */
  records(identity: Identity): ReadonlyMap<string, Uint8Array> {
    if (this.#damaged === undefined) return recordsOf(identity, this.#state());
    const records = new Map(this.#damaged);
    const own = records.get(IDENTITY_KEY);
    if (own !== undefined && decodeIdentity(own).type === 'ok') records.set(IDENTITY_KEY, encodeIdentity(identity));
    return records;
  }

  #state(): Recovered {
    return {
      term: this.#term,
      votedFor: this.#votedFor,
      ...(this.#votedForDisk !== undefined && { votedForDisk: this.#votedForDisk }),
      entries: this.#entries.slice(),
      atUs: this.#atUs,
      ...(this.#base.index > 0 && { base: this.#base }),
      ...(this.#snapshot && { snapshot: this.#snapshot }),
    };
  }

  write(write: StorageWrite): void {
    const base = this.#base;
    const lastIndex = base.index + this.#entries.length;
    const error = this.#hasFailed ? 'an earlier write failed' : checkWrite(write, { base, lastIndex });
    if (error !== undefined) {
      this.#hasFailed = true;
      throw new StorageError('failed', `${this.#owner}'s disk rejected a write: ${error}.`);
    }
    // The node has loaded the disk, so the only possible damage was a torn write.
    this.#damaged = undefined;
    this.#term = write.term;
    this.#votedFor = write.votedFor;
    this.#votedForDisk = write.votedForDisk;
    this.#atUs = write.atUs;
    if (write.snapshot !== undefined) this.#snapshot = write.snapshot;
    this.#entries.length = Math.min(lastIndex, (write.truncateFrom ?? Infinity) - 1) - base.index;
    if (write.compactTo !== undefined && write.compactTo.index > base.index) {
      this.#entries = this.#entries.slice(write.compactTo.index - base.index);
      this.#base = write.compactTo;
    }
    for (const entry of write.entries) this.#entries.push(entry);
  }

  close(): void {
    // Nothing is open.
  }
}
