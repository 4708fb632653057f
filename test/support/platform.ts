import { stat, symlink } from 'node:fs/promises';
import { expect } from 'vitest';

/** Windows has no signals that a child can catch, no file modes and no `sh`. */
export const isPosix = process.platform !== 'win32';

/** macOS has no 127.0.0.2. */
export const hasSecondLoopback = process.platform === 'linux' || process.platform === 'win32';

/** The exit code of a healthy command that a test has stopped. On Windows each signal kills it at once. */
export const STOPPED_CODE = isPosix ? 0 : null;

/** Makes a symbolic link. On Windows that needs a privilege, so it makes a junction. */
export function linkFolder(target: string, path: string): Promise<void> {
  return symlink(target, path, 'junction');
}

/** Expects that the file exists and, where files have modes, that only its owner can use it. */
export async function expectPrivate(path: string): Promise<void> {
  const { mode } = await stat(path);
  if (isPosix) expect(mode & 0o777, path).toBe(0o600);
}

/** Returns a line that `sh` splits into these words. */
export function quoteForSh(...words: readonly string[]): string {
  return words.map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`).join(' ');
}
