import { Gunzip, Unzip, UnzipInflate, type Unzipped, unzipSync } from 'fflate';
import { unpackTar } from 'modern-tar';
import { type EvidenceFile, memoryFile } from '../model/evidence.ts';
import type { LeftOut } from '../model/left-out.ts';
import { byteCount, countOf } from '../../core/base/text.ts';
import { errorMessage } from '../../core/base/errors.ts';

/** A small archive can hold very much. */
const MAX_UNPACKED_BYTES = 512 * 1024 * 1024;
/** A .tar.gz in a .zip has three levels. */
const MAX_LEVELS = 4;

/**
 * Returns the files in an archive (gzip, tar or zip, also within each other), or the file itself if it is none. If the end of an archive
 * is missing or damaged, returns what comes before, and tells `onLeftOut` where that ends. Throws an Error that says why an
 * archive cannot be unpacked at all.
 */
export async function unpack(
  file: EvidenceFile,
  onLeftOut: (file: LeftOut) => void,
  levels = MAX_LEVELS,
): Promise<readonly EvidenceFile[]> {
  const inside = levels === 0 ? undefined : await contentsOf(file);
  if (inside === undefined) return [file];
  const size = inside.files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  if (size > MAX_UNPACKED_BYTES) throw new Error(tooLarge);
  if (size === 0 && inside.isDamaged) throw new Error('its beginning is damaged');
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
      files.push(...(await unpack(one, onInner, levels - 1)));
    } catch (error) {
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

const tooLarge = `its files have more than ${byteCount(MAX_UNPACKED_BYTES)}`;

interface Contents {
  readonly files: readonly EvidenceFile[];
  /** True if the archive is damaged after the last of the files. */
  readonly isDamaged: boolean;
  /** The paths of links, which have no content. */
  readonly links?: readonly string[];
}

/** The first bytes of the archives that cannot be unpacked here. */
const otherFormats = {
  xz: [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0],
  zstd: [0x28, 0xb5, 0x2f, 0xfd],
  bzip2: [0x42, 0x5a, 0x68, 0x39, 0x31, 0x41],
  '7-Zip': [0x37, 0x7a, 0xbc, 0xaf, 0x27, 0x1c],
};

async function contentsOf(file: EvidenceFile): Promise<Contents | undefined> {
  const { path } = file;
  const start = file.read(0, 512);
  const startsWith = (...bytes: readonly number[]): boolean => bytes.every((byte, at) => start[at] === byte);
  const [format] = Object.entries(otherFormats).find(([, bytes]) => startsWith(...bytes)) ?? [];
  if (format !== undefined) throw new Error(`it is packed with ${format}; unpack it first`);
  // As if the archive had been unpacked into a folder of its name.
  const folder = path.replace(/\.(?:tar|tgz|zip)$/i, '');
  if (startsWith(0x1f, 0x8b)) {
    const packed = file.read();
    const whole = await gunzipWhole(packed);
    const unpacked = whole ?? (await gunzipStart(packed));
    return { files: [memoryFile(path.replace(/\.gz$/i, ''), unpacked)], isDamaged: whole === undefined };
  }
  if (startsWith(0x50, 0x4b, 3, 4)) {
    const packed = file.read();
    const whole = unzip(packed);
    const found = Object.entries(whole ?? (await unzipStart(packed))).filter(([name]) => !name.endsWith('/'));
    const files = found.map(([name, content]) => memoryFile(`${folder}/${name}`, content));
    return { files, isDamaged: whole === undefined };
  }
  if (new TextDecoder().decode(start.subarray(257, 262)) !== 'ustar') return undefined;
  const packed = file.read();
  const whole = await unpackTar(packed, { strict: true }).catch(() => undefined);
  const entries = whole ?? (await unpackTar(packed));
  const pathOf = (name: string): string => `${folder}/${name.replace(/^\.\//, '')}`;
  const links = entries.filter(({ header }) => header.type === 'symlink' || header.type === 'link');
  const files = entries.flatMap(({ header, data }) =>
    data === undefined ? [] : [memoryFile(pathOf(header.name), data)],
  );
  return { files, isDamaged: whole === undefined, links: links.map(({ header }) => pathOf(header.name)) };
}

/**
 * Returns undefined if the archive is damaged. The tar of macOS and Windows pads what it writes to a pipe with zeros, which
 * `DecompressionStream` may refuse. A gzip ends with its size, so up to three of the zeros are its own.
 */
async function gunzipWhole(packed: Uint8Array): Promise<Uint8Array | undefined> {
  let firstZero = packed.length;
  while (packed[firstZero - 1] === 0) firstZero -= 1;
  const earlierEnds = [0, 1, 2, 3].map((own) => firstZero + own).filter((end) => end < packed.length);
  for (const end of [packed.length, ...earlierEnds]) {
    try {
      return await gunzip(packed.subarray(0, end));
    } catch (error) {
      if (error instanceof Error && error.message === tooLarge) throw error;
    }
  }
  return undefined;
}

async function gunzip(bytes: Uint8Array): Promise<Uint8Array> {
  const parts: Part[] = [];
  let size = 0;
  const unpacked = new Blob([Uint8Array.from(bytes)]).stream().pipeThrough(new DecompressionStream('gzip'));
  const reader = unpacked.getReader();
  for (;;) {
    const { value } = await reader.read();
    if (value === undefined) break;
    size += value.length;
    if (size > MAX_UNPACKED_BYTES) {
      await reader.cancel();
      throw new Error(tooLarge);
    }
    parts.push(value);
  }
  return join(parts);
}

/** Unpacks what comes before the damage. */
async function gunzipStart(packed: Uint8Array): Promise<Uint8Array> {
  const parts: Part[] = [];
  pushAll(new Gunzip((part) => parts.push(Uint8Array.from(part))), packed);
  return join(parts);
}

/** Returns undefined if the archive is damaged or its end is missing. */
function unzip(packed: Uint8Array): Unzipped | undefined {
  let size = 0;
  const filter = ({ originalSize }: { readonly originalSize: number }): boolean => {
    size += originalSize;
    return size <= MAX_UNPACKED_BYTES;
  };
  try {
    const files = unzipSync(packed, { filter });
    if (size <= MAX_UNPACKED_BYTES) return files;
  } catch {
    return undefined;
  }
  throw new Error(tooLarge);
}

/** Unpacks what comes before the damage. */
async function unzipStart(packed: Uint8Array): Promise<Unzipped> {
  const found = new Map<string, Part[]>();
  let size = 0;
  const stream = new Unzip((file) => {
    const parts: Part[] = [];
    found.set(file.name, parts);
    file.ondata = (error, part) => {
      if (error !== null) throw error;
      size += part.length;
      if (size <= MAX_UNPACKED_BYTES) parts.push(Uint8Array.from(part));
    };
    file.start();
  });
  stream.register(UnzipInflate);
  pushAll(stream, packed);
  const files: Unzipped = {};
  for (const [name, parts] of found) files[name] = await join(parts);
  return files;
}

type Part = Uint8Array<ArrayBuffer>;

const join = async (parts: Part[]): Promise<Part> => new Uint8Array(await new Blob(parts).arrayBuffer());

/** Small enough to lose little before the damage. */
const PIECE_BYTES = 4096;

function pushAll(stream: Gunzip | Unzip, packed: Uint8Array): void {
  try {
    for (let at = 0; at < packed.length; at += PIECE_BYTES) stream.push(packed.subarray(at, at + PIECE_BYTES));
  } catch {
    // This piece has the damage.
  }
}
