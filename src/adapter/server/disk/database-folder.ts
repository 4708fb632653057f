import { closeSync, fsync, openSync } from 'node:fs';
import { platform } from 'node:os';

/**
 * The folder of an open LevelDB database. A synced batch of LevelDB 1.20 can still be lost in a power failure, for two reasons:
 *
 * - LevelDB starts a new log every few megabytes, and does not sync the folder that holds its name.
 * - On macOS it calls plain `fsync`, which leaves the data in the drive's cache.
 *
 * A sync of the folder by Node.js fixes both, because on macOS that is `F_FULLFSYNC`, which empties the whole cache. The folder stays
 * open, so that a sync also works at the limit of open files, and after the folder was moved.
 */
export class DatabaseFolder {
  #descriptor: number | undefined;

  constructor(path: string) {
    // Windows cannot open a folder, and needs no sync.
    this.#descriptor = platform() === 'win32' ? undefined : openSync(path, 'r');
  }

  /** Resolves when all that LevelDB has synced so far survives a power failure. */
  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#descriptor === undefined) resolve();
      else fsync(this.#descriptor, (error) => (error === null ? resolve() : reject(error)));
    });
  }

  /** No sync may be in progress. */
  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}
