import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';

/** A file of the built site. */
export interface SiteContent {
  /** Changes with the bytes, because a build may replace the files while the node runs. */
  readonly version: string;
  readonly bytes: Buffer;
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

export function contentOf(text: string): SiteContent {
  return { version: hashOf(text), bytes: Buffer.from(text) };
}

const plainBytes = new Map<string, WeakRef<Buffer>>();

/**
 * Returns undefined if the file cannot be read. Strangers may load the page and never read the response. So all responses share one
 * copy of a file, and none keeps the file open.
 */
export function readContent(path: string): SiteContent | undefined {
  try {
    const { ino, size, mtimeNs } = statSync(path, { bigint: true });
    const version = hashOf(`${ino} ${size} ${mtimeNs}`);
    const bytes = plainBytes.get(version)?.deref() ?? readFileSync(path);
    plainBytes.set(version, new WeakRef(bytes));
    return { version, bytes };
  } catch {
    return undefined;
  }
}

/** By version. The whole site takes about 4 MB here. */
const compressedBytes = new Map<string, Promise<Buffer>>();
let lastCompression: Promise<unknown> = Promise.resolve();

/**
 * Compresses with gzip, once for all visitors. Browsers accept Brotli only from secure origins, which a classroom does not have.
 * zlib works in the thread pool, so heartbeats go on. The disk needs that pool too, so files take turns in one thread.
 */
export function compress({ version, bytes }: SiteContent): Promise<Buffer> {
  const known = compressedBytes.get(version);
  if (known !== undefined) return known;
  const compressed = lastCompression.then(() => promisify(gzip)(bytes, { level: constants.Z_BEST_COMPRESSION }));
  compressedBytes.set(version, compressed);
  lastCompression = compressed.catch(() => compressedBytes.delete(version));
  return compressed;
}
