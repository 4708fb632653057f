import { bytesIn, type Field, fieldsOf, numberIn } from '../read/disks/binary.ts';
import { formatKey, formatValue } from './byte-text.ts';

/** A key that an entry has set or deleted. */
export interface KeyChange {
  readonly key: string;
  /** Undefined: deleted. */
  readonly value: string | undefined;
}

export interface StoredKey {
  readonly value: Buffer;
  readonly created: number;
  readonly modified: number;
  readonly version: number;
  readonly lease: bigint;
}

/** The fields of a request in the log of etcd. */
const HEADER = 100;
const PUT = 4;
const DELETE_RANGE = 5;
const TRANSACTION = 6;
const LEASE_GRANT = 8;
const LEASE_REVOKE = 9;
const ALARM = 10;
const AUTH_ENABLE = 1_000;
const AUTH_DISABLE = 1_011;

/** The keys after the entries of a log so far. Applies requests as etcd does, because its log has only the requests. */
export class KeyStore {
  /** Each character of a key is one of its bytes, so that keys compare as in etcd. */
  readonly #keys: Map<string, StoredKey>;
  readonly #leases: Set<bigint>;
  #revision: number;

  constructor(keys: Iterable<readonly [string, StoredKey]> = [], leases: Iterable<bigint> = [], revision = 1) {
    this.#keys = new Map(keys);
    this.#leases = new Set(leases);
    this.#revision = revision;
  }

  get size(): number {
    return this.#keys.size;
  }

  /** The oldest keys, as the page shows them. */
  list(count: number): readonly (readonly [key: string, value: string])[] {
    return [...this.#keys].slice(0, count).map(([key, { value }]) => [showKey(key), formatValue(value)]);
  }

  hasSameValues(other: KeyStore): boolean {
    const isShared = ([key, { value }]: readonly [string, StoredKey]): boolean =>
      other.#keys.get(key)?.value.equals(value) === true;
    return this.size === other.size && [...this.#keys].every(isShared);
  }

  /** Applies the request in an entry. Returns the keys that it changes. */
  apply(request: Uint8Array): readonly KeyChange[] {
    const fields = fieldsOf(request);
    if (bytesIn(fields, HEADER) === undefined) return [];
    const granted = bytesIn(fields, LEASE_GRANT);
    if (granted !== undefined) this.#leases.add(numberIn(fieldsOf(granted), 2));
    const revoked = bytesIn(fields, LEASE_REVOKE);
    const changes =
      revoked === undefined
        ? this.#applyOperations([{ put: bytesIn(fields, PUT), deletion: bytesIn(fields, DELETE_RANGE) }], fields)
        : this.#revoke(numberIn(fieldsOf(revoked), 1));
    if (changes.length > 0) this.#revision += 1;
    return changes;
  }

  #applyOperations(operations: readonly KeyOperation[], fields: readonly Field[]): readonly KeyChange[] {
    const transaction = bytesIn(fields, TRANSACTION);
    const all = transaction === undefined ? operations : this.#chosenBy(fieldsOf(transaction));
    // etcd refuses the whole transaction.
    if (all.some(({ put }) => put !== undefined && !this.#canPut(fieldsOf(put)))) return [];
    return all.flatMap((operation) => this.#applyOperation(operation));
  }

  /** The operations of a transaction that its comparisons select. */
  #chosenBy(transaction: readonly Field[]): readonly KeyOperation[] {
    const succeeds = allBytes(transaction, 1).every((compare) => this.#holds(fieldsOf(compare)));
    return allBytes(transaction, succeeds ? 2 : 3).flatMap((operation): readonly KeyOperation[] => {
      const fields = fieldsOf(operation);
      const nested = bytesIn(fields, 4);
      if (nested !== undefined) return this.#chosenBy(fieldsOf(nested));
      return [{ put: bytesIn(fields, 2), deletion: bytesIn(fields, 3) }];
    });
  }

  #holds(compare: readonly Field[]): boolean {
    const key = keyIn(compare, 3);
    const end = bytesIn(compare, 64);
    const found = end === undefined ? [this.#keys.get(key)] : this.#range(key, end).map((one) => this.#keys.get(one));
    // An empty range counts as one missing key.
    return (found.length === 0 ? [undefined] : found).every((stored) => isComparisonTrue(compare, stored));
  }

  #applyOperation({ put, deletion }: KeyOperation): readonly KeyChange[] {
    if (put !== undefined) return this.#put(fieldsOf(put));
    if (deletion === undefined) return [];
    const fields = fieldsOf(deletion);
    const key = keyIn(fields, 1);
    const end = bytesIn(fields, 2);
    return this.#delete(end === undefined ? [key] : this.#range(key, end));
  }

  /** A put needs its lease, and the key if it keeps its value or lease. */
  #canPut(fields: readonly Field[]): boolean {
    const lease = numberIn(fields, 3);
    const needsKey = numberIn(fields, 5) !== 0n || numberIn(fields, 6) !== 0n;
    return (!needsKey || this.#keys.has(keyIn(fields, 1))) && (lease === 0n || this.#leases.has(lease));
  }

  #put(fields: readonly Field[]): readonly KeyChange[] {
    const key = keyIn(fields, 1);
    const before = this.#keys.get(key);
    const [keepsValue, keepsLease] = [numberIn(fields, 5) !== 0n, numberIn(fields, 6) !== 0n];
    const lease = keepsLease ? (before?.lease ?? 0n) : numberIn(fields, 3);
    const value = keepsValue && before !== undefined ? before.value : bufferIn(fields, 2);
    const modified = this.#revision + 1;
    const { created = modified, version = 0 } = before ?? {};
    this.#keys.set(key, { value, created, modified, version: version + 1, lease });
    return [{ key: showKey(key), value: formatValue(value) }];
  }

  #revoke(lease: bigint): readonly KeyChange[] {
    this.#leases.delete(lease);
    return this.#delete([...this.#keys].flatMap(([key, stored]) => (stored.lease === lease ? [key] : [])));
  }

  #delete(keys: readonly string[]): readonly KeyChange[] {
    return keys.flatMap((key) => (this.#keys.delete(key) ? [{ key: showKey(key), value: undefined }] : []));
  }

  /** The keys from `first` to before `end`. An end of one zero byte means all keys from `first` on. */
  #range(first: string, end: Uint8Array): readonly string[] {
    const until = Buffer.from(end).toString('latin1');
    return [...this.#keys.keys()].filter((key) => key >= first && (until === '\0' || key < until));
  }
}

interface KeyOperation {
  readonly put: Uint8Array | undefined;
  readonly deletion: Uint8Array | undefined;
}

/** Compares as etcd does. A missing key has no value, so no comparison of its value holds. Its other fields are 0. */
function isComparisonTrue(compare: readonly Field[], stored: StoredKey | undefined): boolean {
  const target = Number(numberIn(compare, 2));
  const result = Number(numberIn(compare, 1));
  if (target === VALUE) {
    return stored !== undefined && fits(result, stored.value.compare(bytesIn(compare, 7) ?? Buffer.of()));
  }
  const { version = 0, created = 0, modified = 0, lease = 0n } = stored ?? {};
  const held = [BigInt(version), BigInt(created), BigInt(modified), 0n, lease][target] ?? 0n;
  const expected = numberIn(compare, [4, 5, 6, 7, 8][target] ?? 0);
  return fits(result, held === expected ? 0 : held > expected ? 1 : -1);
}

/** The number of the target VALUE. The others are VERSION, CREATE, MOD and LEASE. */
const VALUE = 3;

/** `result`: EQUAL, GREATER, LESS, NOT_EQUAL. */
function fits(result: number, order: number): boolean {
  return [order === 0, order > 0, order < 0, order !== 0][result] ?? false;
}

function allBytes(fields: readonly Field[], number: number): readonly Uint8Array[] {
  return fields.flatMap((field) => (field.number === number && field.type === 'bytes' ? [field.value] : []));
}

function bufferIn(fields: readonly Field[], number: number): Buffer {
  return Buffer.from(bytesIn(fields, number) ?? []);
}

function keyIn(fields: readonly Field[], number: number): string {
  return bufferIn(fields, number).toString('latin1');
}

function showKey(key: string): string {
  return formatKey(Buffer.from(key, 'latin1'));
}

/** Returns true if a request turns authentication or an alarm on or off. While one is on, etcd can refuse committed requests. */
export function changesRefusals(request: Uint8Array): boolean {
  const fields = fieldsOf(request);
  if (bytesIn(fields, HEADER) === undefined) return false;
  const alarm = bytesIn(fields, ALARM);
  // The action 0 only lists the alarms.
  if (alarm !== undefined) return numberIn(fieldsOf(alarm), 1) !== 0n;
  return bytesIn(fields, AUTH_ENABLE) !== undefined || bytesIn(fields, AUTH_DISABLE) !== undefined;
}

/** Follows the first operation of a transaction, which etcd carries out only if its comparisons hold. */
export const CONDITION = ' (if …)';

/** Describes the request in an entry: `x=5`, `delete x`. */
export function describeRequest(request: Uint8Array): string {
  const fields = fieldsOf(request);
  if (bytesIn(fields, HEADER) === undefined) return 'other';
  const transaction = bytesIn(fields, TRANSACTION);
  if (transaction === undefined) return describeOperation(fields, PUT, DELETE_RANGE) ?? otherRequest(fields);
  const [first] = allBytes(fieldsOf(transaction), 2);
  const operation = first && describeOperation(fieldsOf(first), 2, 3);
  return operation === undefined ? 'transaction' : `${operation}${CONDITION}`;
}

function describeOperation(fields: readonly Field[], put: number, deletion: number): string | undefined {
  const written = bytesIn(fields, put);
  if (written !== undefined) {
    return `${formatKey(bufferIn(fieldsOf(written), 1))}=${formatValue(bufferIn(fieldsOf(written), 2))}`;
  }
  const deleted = bytesIn(fields, deletion);
  return deleted && `delete ${formatKey(bufferIn(fieldsOf(deleted), 1))}`;
}

function otherRequest(fields: readonly Field[]): string {
  if (bytesIn(fields, LEASE_GRANT) !== undefined) return 'grant a lease';
  return bytesIn(fields, LEASE_REVOKE) === undefined ? 'other' : 'revoke a lease';
}
