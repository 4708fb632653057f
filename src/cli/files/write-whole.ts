import { randomBytes } from 'node:crypto';
import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readlinkSync,
  realpathSync,
  rmSync,
  type Stats,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, isAbsolute, join, sep } from 'node:path';
import { isOwnedAndOpen, PRIVATE_FILE } from '../../adapter/server/system/permissions.ts';
import { renameWhenFreeSync } from '../../adapter/server/system/rename.ts';
import { codeOf } from '../../adapter/server/system/system-errors.ts';
import { deferStopSignals } from '../terminal/signals.ts';

// Writes files so that a failure leaves the earlier state. The content is computed before a file is touched, because that can take long
// and can be interrupted. It then goes to a draft beside the file, and a rename replaces the file in one step. Signals wait meanwhile, so
// that no draft is left. Each function throws the system's error.

export type Content = string | Iterable<string>;
type Chunks = readonly Buffer[];

/** The limit of Linux. */
const MAX_LINKS = 40;
const DESCRIPTOR_FOLDER = /^\/(?:dev|proc\/.+)\/fd$/;
const WINDOWS_DEVICE = /^[\\/]{2}\.[\\/]|^(?:nul|con)$/i;
/** The folder takes no draft, or the file is a mount point, as in a container. */
const NO_RENAME_CODES: ReadonlySet<unknown> = new Set(['EACCES', 'EPERM', 'EROFS', 'EBUSY']);

/** Creates a file that only this user can read. Throws EEXIST if the name is taken. */
export function createWhole(path: string, content: Content): void {
  const chunks = encode(content);
  deferStopSignals();
  create(path, chunks, PRIVATE_FILE);
}

/** Creates or replaces a file, and takes it away from other users. Links stay. Devices and pipes get the content as it comes. */
export function replaceWhole(path: string, content: Content): void {
  const target = findRegularFile(path);
  if (target === undefined) return stream(path, content);
  const chunks = encode(content);
  deferStopSignals();
  const found = lstatSync(target, { throwIfNoEntry: false });
  if (found === undefined) return renameDraft(target, chunks, PRIVATE_FILE);
  // A rename would ignore that the file is write-protected.
  closeSync(openSync(target, constants.O_WRONLY));
  // A rename would detach the file from its other names, or take it from its owner.
  if (found.nlink > 1 || found.uid !== (process.getuid?.() ?? found.uid)) return overwrite(target, chunks);
  try {
    renameDraft(target, chunks, modeAfter(found));
  } catch (error) {
    if (!NO_RENAME_CODES.has(codeOf(error))) throw error;
    overwrite(target, chunks);
  }
}

/**
 * Follows symbolic links to a regular file, or to the name that a new one would get. Returns undefined for anything else. That includes
 * /dev/stdout even if a shell has connected it to a file, because the shell would keep the replaced file.
 */
function findRegularFile(path: string): string | undefined {
  if (process.platform === 'win32' && WINDOWS_DEVICE.test(path)) return undefined;
  let current = path;
  for (let links = 0; links <= MAX_LINKS && !current.endsWith(sep); links++) {
    const found = lstatSync(current, { throwIfNoEntry: false });
    if (found === undefined) return current;
    const folder = realFolderOf(current);
    if (DESCRIPTOR_FOLDER.test(folder)) return undefined;
    if (!found.isSymbolicLink()) return found.isFile() ? current : undefined;
    const next = readlinkSync(current);
    // `join` would shorten `link/..`, which the system resolves differently.
    current = isAbsolute(next) ? next : folder + sep + next;
  }
  return undefined;
}

/** Some drives of Windows have no real paths. */
function realFolderOf(path: string): string {
  try {
    return realpathSync.native(dirname(path));
  } catch {
    return dirname(path);
  }
}

function renameDraft(target: string, chunks: Chunks, mode: number): void {
  // The name of the target may already have the maximum length.
  const draft = join(realFolderOf(target), `whitewater-${randomBytes(4).toString('hex')}.incomplete`);
  create(draft, chunks, mode);
  try {
    renameWhenFreeSync(draft, target);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}

function create(path: string, chunks: Chunks, mode: number): void {
  const descriptor = openSync(path, 'wx', mode);
  try {
    closeAfter(descriptor, () => {
      for (const chunk of chunks) writeFileSync(descriptor, chunk);
      fsyncSync(descriptor);
    });
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  }
}

/**
 * For a file that a rename cannot replace. The end of the content is written first, because that needs the new space and meets any limit
 * on the size. If it fails, the file is cut back to its old length. The rest only reuses the space of the old content.
 */
function overwrite(path: string, chunks: Chunks): void {
  const bytes = Buffer.concat(chunks);
  const descriptor = openSync(path, constants.O_WRONLY);
  const writeRange = (from: number, to: number): void => {
    for (let at = from; at < to;) at += writeSync(descriptor, bytes, at, to - at, at);
  };
  closeAfter(descriptor, () => {
    restrict(descriptor);
    const { size } = fstatSync(descriptor);
    const endStart = Math.min(size, Math.max(0, bytes.length - 1));
    try {
      writeRange(endStart, bytes.length);
    } catch (error) {
      ftruncateSync(descriptor, size);
      throw error;
    }
    writeRange(0, endStart);
    ftruncateSync(descriptor, bytes.length);
  });
}

function stream(path: string, content: Content): void {
  const descriptor = openSync(path, 'w', PRIVATE_FILE);
  closeAfter(descriptor, () => {
    restrict(descriptor);
    for (const text of textsOf(content)) writeFileSync(descriptor, text);
  });
}

function modeAfter(found: Stats): number {
  return isOwnedAndOpen(found) ? PRIVATE_FILE : found.mode & 0o777;
}

function restrict(descriptor: number): void {
  const found = fstatSync(descriptor);
  try {
    if (found.isFile() && isOwnedAndOpen(found)) fchmodSync(descriptor, PRIVATE_FILE);
  } catch {
    // Some file systems have no modes.
  }
}

function closeAfter(descriptor: number, write: () => void): void {
  try {
    write();
  } finally {
    closeSync(descriptor);
  }
}

/** Buffers do not count towards the limit of the JavaScript heap. */
function encode(content: Content): Chunks {
  return Array.from(textsOf(content), (text) => Buffer.from(text));
}

function textsOf(content: Content): Iterable<string> {
  return typeof content === 'string' ? [content] : content;
}
