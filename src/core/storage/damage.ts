import type { DiskDamage, Recovered } from '../driver/ports.ts';
import { assertUnreachable } from '../raft/types.ts';
import {
  countParts,
  decodeHardState,
  encodeEntry,
  encodeHardState,
  encodeIdentity,
  entryKey,
  HARD_STATE_KEY,
  type Identity,
  IDENTITY_KEY,
  indexOfKey,
  partOfKey,
  putPart,
  snapshotRecord,
} from './codec.ts';

export type RecordOperation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string };

type Records = ReadonlyMap<string, Uint8Array>;

/** The operations that damage the records of a disk. None if the damaged record does not exist. */
export function damageOperations(records: Records, damage: DiskDamage): RecordOperation[] {
  switch (damage.type) {
    case 'flip-byte':
      return flipBit(records, keyOf(records, damage));
    case 'lose-entries':
      return [...records.keys()]
        .filter((key) => {
          const index = indexOfKey(key);
          return index !== undefined && index >= damage.from && index <= damage.to;
        })
        .map((key) => ({ type: 'del', key }));
    case 'torn-write':
      return tearWrite(records);
    default:
      return assertUnreachable(damage);
  }
}

type FlipByte = Extract<DiskDamage, { readonly type: 'flip-byte' }>;

function keyOf(records: Records, { record, index }: FlipByte): string | undefined {
  switch (record) {
    case 'identity':
      return IDENTITY_KEY;
    case 'state':
      return HARD_STATE_KEY;
    case 'entry':
      return index === undefined ? lastKey(records, indexOfKey) : entryKey(index);
    case 'snapshot':
      return lastKey(records, partOfKey);
    default:
      return assertUnreachable(record);
  }
}

/** The last key that `parse` accepts. */
function lastKey(records: Records, parse: (key: string) => unknown): string | undefined {
  return [...records.keys()]
    .filter((key) => parse(key) !== undefined)
    .sort()
    .at(-1);
}

function flipBit(records: Records, key: string | undefined): RecordOperation[] {
  const record = key === undefined ? undefined : records.get(key);
  if (key === undefined || record === undefined) return [];
  const value = Uint8Array.from(record);
  const middle = Math.floor(value.length / 2);
  value[middle] = (value[middle] ?? 0) ^ 1;
  return [{ type: 'put', key, value }];
}

/** Writes the first half of an entry after the end of the log, as a write does that a power failure interrupts. */
function tearWrite(records: Records): RecordOperation[] {
  const record = records.get(HARD_STATE_KEY);
  const state = record && decodeHardState(record);
  if (state?.type !== 'ok') return [];
  const { term, lastIndex } = state.value;
  const whole = encodeEntry({ type: 'no-op', index: lastIndex + 1, term });
  return [{ type: 'put', key: entryKey(lastIndex + 1), value: whole.slice(0, Math.floor(whole.length / 2)) }];
}

/** Encodes the state of a node as the records of its disk. */
export function recordsOf(identity: Identity, state: Recovered): Records {
  const { term, votedFor, votedForDisk, atUs, base, entries } = state;
  const { snapshot } = state;
  const parts =
    snapshot === undefined
      ? []
      : Array.from({ length: countParts(snapshot.data) }, (_, part) => putPart(snapshot, part));
  const lastIndex = (base?.index ?? 0) + entries.length;
  return new Map([
    [IDENTITY_KEY, encodeIdentity(identity)],
    ...entries.map((entry) => [entryKey(entry.index), encodeEntry(entry)] as const),
    ...parts.map(({ key, value }) => [key, value] as const),
    [
      HARD_STATE_KEY,
      encodeHardState({
        term,
        votedFor,
        votedForDisk,
        atUs,
        lastIndex,
        base,
        snapshot: snapshot && snapshotRecord(snapshot),
      }),
    ],
  ]);
}
