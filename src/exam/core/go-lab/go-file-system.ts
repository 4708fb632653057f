import { LAB_ROOT, type LabFacts } from './lab-facts.ts';

export interface FileListener {
  readonly onWrite: (bytes: Uint8Array) => void;
  /** The node cannot open this file, which may exist on the person's machine. `isCertain`: it does exist. */
  readonly onUnavailable: (path: string, isCertain: boolean) => void;
}

type Done = (error: unknown, result?: unknown) => unknown;

const O_WRITE = 1;
const [FILE_MODE, FOLDER_MODE] = [0o10_0644, 0o4_0755];
const constants = {
  O_WRONLY: O_WRITE,
  O_RDWR: O_WRITE,
  O_CREAT: O_WRITE,
  O_TRUNC: 0,
  O_APPEND: 0,
  O_EXCL: 0,
  O_DIRECTORY: 0,
};
const missing = { code: 'ENOENT' };
const zeros = Object.fromEntries(
  'dev ino nlink uid gid rdev blksize blocks atimeMs mtimeMs ctimeMs'.split(' ').map((name) => [name, 0]),
);

function answerAll(names: string, error: unknown): object {
  const answer = (...args: readonly unknown[]): void => {
    const done = args.at(-1);
    if (typeof done === 'function') Reflect.apply(done, undefined, [error]);
  };
  return Object.fromEntries(names.split(' ').map((name) => [name, answer]));
}

const withoutEffect = {
  ...answerAll('fsync truncate ftruncate unlink rmdir rename link symlink', null),
  ...answerAll('chmod fchmod chown fchown lchown utimes', null),
  ...answerAll('readlink', { code: 'EINVAL' }),
};

function resolveIn(folder: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${folder}/${path}`).split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return parts.map((part) => `/${part}`).join('');
}

/**
 * The part of Node's `fs` that Go calls. It reads the copies in `data`, and never reaches a disk.
 * Whatever is written to a file is a print, so a program can keep its own log file.
 */
export function createFileSystem({ module, folder, data }: LabFacts, { onWrite, onUnavailable }: FileListener): object {
  const opened = new Map<number, { readonly path: string; position: number }>();
  /** A folder ends with a slash. */
  const paths = new Set([`${folder}/`, '/tmp/', ...Object.keys(data)]);
  let lastFile = 2;
  const below = (path: string): string[] =>
    [...paths].filter((one) => one.startsWith(`${path}/`)).map((one) => one.slice(path.length + 1));
  const exists = (path: string): boolean => paths.has(path) || below(path).length > 0;
  // `runtime.Caller` gives `6.5840/raft1/raft.go`, which looks like a path below the working folder.
  const sources = resolveIn(folder, module);
  const resolve = (given: string): string => {
    const path = resolveIn(folder, given);
    return `${path}/`.startsWith(`${sources}/`) && !exists(path) ? LAB_ROOT + path.slice(sources.length) : path;
  };
  const statusOf = (path: string): object => {
    const isFolder = below(path).length > 0;
    return {
      ...zeros,
      mode: isFolder ? FOLDER_MODE : FILE_MODE,
      size: data[path]?.length ?? 0,
      isDirectory: () => isFolder,
    };
  };
  const stat = (given: string, done: Done): unknown => {
    const path = resolve(given);
    return exists(path) ? done(null, statusOf(path)) : done(missing);
  };
  return {
    ...withoutEffect,
    constants,
    stat,
    lstat: stat,
    fstat: (file: number, done: Done) => done(null, statusOf(opened.get(file)?.path ?? '/dev/stdout')),
    writeSync: (_file: number, bytes: Uint8Array) => onWrite(bytes),
    write: (_file: number, bytes: Uint8Array, _offset: number, length: number, _at: unknown, done: Done) => {
      onWrite(bytes);
      done(null, length);
    },
    open: (given: string, flags: number, _mode: number, done: Done) => {
      const path = resolve(given);
      if (flags === O_WRITE) paths.add(path);
      else if (!exists(path) || data[path] === null) {
        onUnavailable(given, data[path] === null);
        return done(missing);
      }
      opened.set((lastFile += 1), { path, position: 0 });
      return done(null, lastFile);
    },
    close: (file: number, done: Done) => done(null, opened.delete(file)),
    read: (file: number, bytes: Uint8Array, offset: number, length: number, at: number | null, done: Done) => {
      const open = opened.get(file);
      if (open === undefined) return done(null, 0);
      const start = at ?? open.position;
      const part = (data[open.path] ?? '').slice(start, start + length);
      bytes.set(
        Uint8Array.from(part, (byte) => byte.charCodeAt(0)),
        offset,
      );
      if (at === null) open.position += part.length;
      return done(null, part.length);
    },
    mkdir: (given: string, _mode: number, done: Done) => {
      paths.add(`${resolve(given)}/`);
      done(null);
    },
    readdir: (given: string, done: Done) => {
      const names = below(resolve(given)).map((path) => path.split('/')[0]);
      done(
        null,
        [...new Set(names)].filter((name) => name !== ''),
      );
    },
  };
}
