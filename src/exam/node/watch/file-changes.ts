import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { ProgramFiles } from '../disk-program.ts';

export interface FileChange {
  readonly path: string;
  readonly isSource: boolean;
  readonly isNewOrGone: boolean;
}

interface FileState extends Omit<FileChange, 'isNewOrGone'> {
  readonly stamp: string;
  /** A digest for a source, because a build that is part of the command writes the same text again. */
  readonly version: string;
}

const MAX_DIGESTED_BYTES = 4 * 1024 * 1024;

/** Finds changes by comparing. So it does not matter how an editor saves, or on which file system. */
export class FileChanges {
  #states = new Map<string, FileState>();

  /** The files that are new, changed or gone since the last call. */
  take({ sources, others }: ProgramFiles): readonly FileChange[] {
    const before = this.#states;
    const states = [
      ...sources.flatMap((path) => this.#read(path, true) ?? []),
      ...others.flatMap((path) => this.#read(path, false) ?? []),
    ];
    this.#states = new Map(states.map((state) => [state.path, state]));
    return [
      ...[...this.#states.values()].filter(({ path, version }) => before.get(path)?.version !== version),
      ...[...before.values()].filter(({ path }) => !this.#states.has(path)),
    ].map(({ path, isSource }) => ({ path, isSource, isNewOrGone: before.has(path) !== this.#states.has(path) }));
  }

  #read(path: string, isSource: boolean): FileState | undefined {
    try {
      const stats = statSync(path);
      if (!stats.isFile()) return undefined;
      const stamp = `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
      const known = this.#states.get(path);
      if (known?.stamp === stamp) return known;
      const isDigested = isSource && stats.size <= MAX_DIGESTED_BYTES;
      const version = isDigested
        ? `${stats.mode} ${createHash('sha256').update(readFileSync(path)).digest('hex')}`
        : stamp;
      return { path, isSource, stamp, version };
    } catch {
      // It counts as gone.
      return undefined;
    }
  }
}
