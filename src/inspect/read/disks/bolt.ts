import { viewOf } from './binary.ts';
import { type EvidenceFile, memoryFile } from '../../model/evidence.ts';

// Bolt files (go.etcd.io/bbolt): a tree of pages. Free pages hold old data, so only the tree is read.

/** A file, of which only the needed pages are read. */
type Source = Pick<EvidenceFile, 'read' | 'sizeBytes'>;

const MAGIC = 0xed0c_daed;
const BRANCH = 1;
const LEAF = 2;
const BUCKET = 1;
const HEADER = 16;
/** Deeper trees do not exist. A damaged file can have a circle. */
const MAX_DEPTH = 32;

interface Meta {
  readonly root: number;
  readonly pageSize: number;
  readonly pageCount: number;
  readonly transaction: bigint;
}

function isBolt(file: Source): boolean {
  const start = file.read(0, HEADER + 4);
  return start.length === HEADER + 4 && viewOf(start).getUint32(HEADER, true) === MAGIC;
}

/** Reads a key or value that is a number. */
export function bigEndian(bytes: Uint8Array): number {
  return Number(viewOf(bytes).getBigUint64(0));
}

/** Returns the names of the top-level buckets, which tell whose file it is. Of a damaged file it returns those that can be read. */
export function bucketsIn(file: Source): readonly string[] {
  const names: string[] = [];
  if (!isBolt(file)) return names;
  try {
    const { root, pageSize } = newestMeta(file);
    for (const { key } of elementsOf(file, root * pageSize, pageSize, 0)) names.push(new TextDecoder().decode(key));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return names;
}

/** Reads the keys and values of a top-level bucket, in order. Throws a RangeError if the file is damaged. */
export function* readBucket(file: Source, name: string): Generator<readonly [Uint8Array, Uint8Array], void, void> {
  const { root, pageSize } = newestMeta(file);
  for (const { flags, key, value } of elementsOf(file, root * pageSize, pageSize, 0)) {
    if (flags !== BUCKET || new TextDecoder().decode(key) !== name) continue;
    const page = Number(viewOf(value).getBigUint64(0, true));
    // A small bucket follows its header instead of having a page.
    const elements =
      page === 0
        ? elementsOf(memoryFile('', value), HEADER, pageSize, 0)
        : elementsOf(file, page * pageSize, pageSize, 0);
    for (const element of elements) yield [element.key, element.value];
  }
}

/** Returns the number of the last transaction. Throws a RangeError if the file is damaged. */
export function lastTransactionIn(file: Source): bigint {
  return newestMeta(file).transaction;
}

export const UNREADABLE = 'its header or its list of buckets is damaged';

/** Throws a RangeError if pages are missing at the end. */
export function checkLength(file: Source): void {
  const { pageCount, pageSize } = newestMeta(file);
  if (Math.ceil(file.sizeBytes / pageSize) < pageCount) throw new RangeError(`it is cut off at byte ${file.sizeBytes}`);
}

/** The file has two metas, which are written in turn. */
function newestMeta(file: Source): Meta {
  const pageSize = viewOf(file.read(0, HEADER + 12)).getUint32(HEADER + 8, true);
  const metas = [0, pageSize].flatMap((at): readonly Meta[] => {
    const meta = file.read(at + HEADER, at + HEADER + 64);
    const view = viewOf(meta);
    if (meta.length < 64 || view.getUint32(0, true) !== MAGIC) return [];
    if (view.getBigUint64(56, true) !== fnv1a(meta.subarray(0, 56))) return [];
    return [
      {
        root: Number(view.getBigUint64(16, true)),
        pageSize,
        pageCount: Number(view.getBigUint64(40, true)),
        transaction: view.getBigUint64(48, true),
      },
    ];
  });
  const [newest] = metas.sort((one, other) => (one.transaction > other.transaction ? -1 : 1));
  if (newest === undefined) throw new RangeError('both headers of the Bolt file are damaged');
  return newest;
}

interface Element {
  readonly flags: number;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

function* elementsOf(file: Source, at: number, pageSize: number, depth: number): Generator<Element, void, void> {
  const header = file.read(at, at + HEADER);
  if (depth > MAX_DEPTH || header.length < HEADER) throw new RangeError(`the page at byte ${at} is missing`);
  const kind = viewOf(header).getUint16(8, true);
  const count = viewOf(header).getUint16(10, true);
  // Large values need more pages, which follow the first one.
  const pages = viewOf(header).getUint32(12, true) + 1;
  const bytes = file.read(at, Math.min(file.sizeBytes, at + pages * pageSize));
  const view = viewOf(bytes);
  for (let place = 0; place < count; place += 1) {
    const element = HEADER + place * 16;
    if (kind === BRANCH) {
      yield* elementsOf(file, Number(view.getBigUint64(element + 8, true)) * pageSize, pageSize, depth + 1);
    } else if (kind === LEAF) {
      const key = element + view.getUint32(element + 4, true);
      const value = key + view.getUint32(element + 8, true);
      const end = value + view.getUint32(element + 12, true);
      if (end > bytes.length) throw new RangeError(`a value at byte ${at + value} is cut off`);
      yield {
        flags: view.getUint32(element, true),
        key: bytes.subarray(key, value),
        value: bytes.subarray(value, end),
      };
    } else throw new RangeError(`the page at byte ${at} is not part of the tree`);
  }
}

function fnv1a(bytes: Uint8Array): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return hash;
}
