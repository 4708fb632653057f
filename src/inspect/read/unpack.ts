import { Unzip, UnzipInflate, unzipSync } from 'fflate';
import { type EvidenceFile, memoryFile } from '../model/evidence.ts';
import type { LeftOut } from '../model/left-out.ts';
import { byteCount, countOf } from '../../core/base/text.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { gunzip, piecesOf } from './gunzip.ts';
import { joinedFile, partsOf } from './joined-file.ts';
import { untar } from './untar.ts';

/** The limit for all that the archives of one report unpack, at any depth. A small archive can hold very much. */
export const MAX_UNPACKED_BYTES = 512 * 1024 * 1024;
/** A .tar.gz in a .zip has three levels. */
export const MAX_ARCHIVE_LEVELS = 4;

/**
 * Returns the files in an archive (gzip, tar or zip, also within each other), or the file itself if it is none. If the end of an archive
 * is missing or damaged, returns what comes before, and tells `onLeftOut` where that ends. Throws an Error that says why an
 * archive cannot be unpacked at all.
 */
export async function unpack(
  file: EvidenceFile,
  onLeftOut: (file: LeftOut) => void,
  budget = new UnpackBudget(),
): Promise<readonly EvidenceFile[]> {
  const format = findFormat(file);
  if (format === undefined) return [file];
  const before = budget.spentBytes;
  try {
    // The whole archive is read, and a tar compresses nothing. Those within another archive are counted already.
    budget.spend(file.sizeBytes);
    if (format !== 'tar') budget.spentBytes = before;
    return await unpackLevel(file, onLeftOut, budget, 1);
  } catch (error) {
    // Nothing of this archive stays in memory.
    budget.spentBytes = before;
    if (!(error instanceof OverBudget)) throw error;
    const subject = before === 0 ? 'it holds' : 'with the archives before it, it holds';
    throw new Error(`${subject} more than the limit of ${byteCount(budget.maxBytes)}; unpack it first`, {
      cause: error,
    });
  }
}

class OverBudget extends Error {}

/** Counts the unpacked bytes of all archives that are in memory together. */
export class UnpackBudget {
  readonly maxBytes: number;
  spentBytes = 0;

  constructor(maxBytes = MAX_UNPACKED_BYTES) {
    this.maxBytes = maxBytes;
  }

  /** Throws past the limit. */
  spend(bytes: number): void {
    this.spentBytes += bytes;
    if (this.spentBytes > this.maxBytes) throw new OverBudget();
  }
}

async function unpackLevel(
  file: EvidenceFile,
  onLeftOut: (file: LeftOut) => void,
  budget: UnpackBudget,
  level: number,
): Promise<readonly EvidenceFile[]> {
  const format = findFormat(file);
  if (format === undefined) return [file];
  if (level > MAX_ARCHIVE_LEVELS) throw new Error(`the limit is ${MAX_ARCHIVE_LEVELS} archives within each other`);
  const inside = await readers[format](file, budget);
  const isEmpty = inside.files.every(({ sizeBytes }) => sizeBytes === 0);
  if (isEmpty && inside.isDamaged) throw new Error('its beginning is damaged');
  const files: EvidenceFile[] = [];
  // An archive within this one says more exactly where the damage is.
  let isTold = !inside.isDamaged;
  const onInner = (inner: LeftOut): void => {
    isTold = true;
    onLeftOut(inner);
  };
  for (const path of inside.links ?? []) onLeftOut({ path, reason: 'unreadable', detail: 'it is only a link' });
  for (const one of inside.files) {
    try {
      for (const found of await unpackLevel(one, onInner, budget, level + 1)) files.push(found);
    } catch (error) {
      if (error instanceof OverBudget) throw error;
      onInner({ path: one.path, reason: 'unreadable', detail: errorMessage(error) });
    }
  }
  const last = inside.files.at(-1);
  if (!isTold && last !== undefined) {
    const end = `byte ${countOf(last.sizeBytes)} of ${last.path}`;
    onLeftOut({ path: file.path, reason: 'damaged-archive', detail: end });
  }
  return files.length === 0 ? [memoryFile(file.path, new Uint8Array())] : files;
}

interface Contents {
  readonly files: readonly EvidenceFile[];
  /** True if the archive is damaged after the last of the files. */
  readonly isDamaged: boolean;
  /** The paths of links, which have no content. */
  readonly links?: readonly string[];
}

type Format = 'gzip' | 'zip' | 'tar';

const readers: Readonly<Record<Format, (file: EvidenceFile, budget: UnpackBudget) => Contents | Promise<Contents>>> = {
  gzip: readGzip,
  zip: readZip,
  tar: readTar,
};

/** The first bytes of the archives that cannot be unpacked here. */
const otherFormats = {
  xz: [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0],
  zstd: [0x28, 0xb5, 0x2f, 0xfd],
  bzip2: [0x42, 0x5a, 0x68, 0x39, 0x31, 0x41],
  '7-Zip': [0x37, 0x7a, 0xbc, 0xaf, 0x27, 0x1c],
};

/** Returns undefined if the file is not an archive. Throws if it cannot be unpacked here. */
function findFormat(file: EvidenceFile): Format | undefined {
  const start = file.read(0, 512);
  const startsWith = (...bytes: readonly number[]): boolean => bytes.every((byte, at) => start[at] === byte);
  const [other] = Object.entries(otherFormats).find(([, bytes]) => startsWith(...bytes)) ?? [];
  if (other !== undefined) throw new Error(`it is packed with ${other}; unpack it first`);
  if (startsWith(0x1f, 0x8b)) return 'gzip';
  if (startsWith(0x50, 0x4b, 3, 4)) return 'zip';
  return new TextDecoder().decode(start.subarray(257, 262)) === 'ustar' ? 'tar' : undefined;
}

/** As if the archive had been unpacked into a folder of its name. */
function pathIn({ path }: EvidenceFile, name: string): string {
  return `${path.replace(/\.(?:tar|tgz|zip)$/i, '')}/${name}`;
}

function readGzip(file: EvidenceFile, budget: UnpackBudget): Contents {
  const parts: Uint8Array[] = [];
  const content = gunzip(file);
  let next = content.next();
  for (; next.done !== true; next = content.next()) {
    budget.spend(next.value.length);
    parts.push(next.value);
  }
  return { files: [joinedFile(file.path.replace(/\.gz$/i, ''), parts)], isDamaged: !next.value };
}

async function readTar(file: EvidenceFile): Promise<Contents> {
  const parts = partsOf(file);
  const whole = await untar(parts, true).catch(() => undefined);
  const entries = whole ?? (await untar(parts, false));
  const pathOf = (name: string): string => pathIn(file, name.replace(/^\.\//, ''));
  const links = entries.filter(({ header }) => header.type === 'symlink' || header.type === 'link');
  const files = entries.flatMap(({ header, content }) =>
    header.type === 'file' ? [joinedFile(pathOf(header.name), content)] : [],
  );
  return { files, isDamaged: whole === undefined, links: links.map(({ header }) => pathOf(header.name)) };
}

function readZip(file: EvidenceFile, budget: UnpackBudget): Contents {
  const whole = unzipWhole(file, budget);
  const files = (whole ?? unzipStart(file, budget)).filter(({ path }) => !path.endsWith('/'));
  return { files, isDamaged: whole === undefined };
}

/** Returns undefined if the archive is damaged or its end is missing. Its directory has the sizes, so a refusal unpacks nothing. */
function unzipWhole(file: EvidenceFile, budget: UnpackBudget): readonly EvidenceFile[] | undefined {
  const packed = file.read();
  const before = budget.spentBytes;
  try {
    unzipSync(packed, {
      filter: ({ compression, size, originalSize }) => {
        budget.spend(compression === 0 ? size : originalSize);
        return false;
      },
    });
    return Object.entries(unzipSync(packed)).map(([name, content]) => memoryFile(pathIn(file, name), content));
  } catch (error) {
    if (error instanceof OverBudget) throw error;
    budget.spentBytes = before;
    return undefined;
  }
}

/** Unpacks what comes before the damage. */
function unzipStart(file: EvidenceFile, budget: UnpackBudget): readonly EvidenceFile[] {
  const found = new Map<string, Uint8Array[]>();
  const stream = new Unzip((entry) => {
    const parts: Uint8Array[] = [];
    found.set(entry.name, parts);
    entry.ondata = (error, part) => {
      if (error !== null) throw error;
      budget.spend(part.length);
      parts.push(part);
    };
    entry.start();
  });
  stream.register(UnzipInflate);
  try {
    for (const piece of piecesOf(file)) stream.push(piece);
  } catch (error) {
    if (error instanceof OverBudget) throw error;
  }
  return Array.from(found, ([name, parts]) => joinedFile(pathIn(file, name), parts));
}
