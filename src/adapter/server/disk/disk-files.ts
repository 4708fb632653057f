import { type BigIntStats, existsSync, statSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { platform } from 'node:os';
import { join, sep } from 'node:path';
import { isMissingFile, isSystemError } from '../system/system-errors.ts';
import { DATABASE, MARKER } from './node-folder.ts';

/** The name of the node's folder itself among the names in it. */
export const WHOLE_FOLDER = '.';

const CURRENT = join(DATABASE, 'CURRENT');
const LEVEL_LOG = /^\d+\.log$/;
/** The coarsest clock of a file system has ticked after this long, milliseconds. */
const FILE_CLOCK_TICK_MS = 2_100;

/** The files that an open database uses at the moment. */
interface UsedFiles {
  /** The names of LevelDB's tables. */
  listTables(): readonly string[];
  /** The inode of each open file of the journal, by its name. */
  listJournalFiles(): ReadonlyMap<string, bigint>;
}

/**
 * Notices files of an open disk that were deleted, renamed or replaced. The operating system goes on writing to such a file without an
 * error, but the next start does not find it. LevelDB's text file LOG holds no data, and does not count.
 */
export class DiskFiles {
  readonly #folder: string;
  readonly #databaseFolder: string;
  readonly #database: UsedFiles;
  /** The inode of each file when it was first seen, by its path in the folder. */
  #inodes = new Map<string, bigint>();
  /** The text of the file CURRENT, which names the manifest. Only opening the database changes it. */
  readonly #current: string;
  /** LevelDB's latest log. LevelDB deletes it only after it has created a later one. */
  #log = '0.log';
  /** The folder of the database since its last change. `isVerified`: the journal was in it a whole tick later. */
  #listing: { readonly stats: BigIntStats; readonly sinceMs: number; isVerified: boolean } | undefined;

  private constructor(folder: string, database: UsedFiles, current: string) {
    this.#folder = folder;
    this.#databaseFolder = join(folder, DATABASE);
    this.#database = database;
    this.#current = current;
  }

  /** Records the files as they are now. The database must be open. */
  static async record(folder: string, database: UsedFiles): Promise<DiskFiles> {
    const files = new DiskFiles(folder, database, await readFile(join(folder, CURRENT), 'latin1'));
    await files.#compare();
    return files;
  }

  /**
   * Checks only the journal. Synchronous, because it follows each write and takes a few microseconds.
   *
   * It avoids `stat` of those files. Since Linux 6.13, that gives the next write a new time, and its sync may then write the inode too.
   * Replacing a file changes the time of its folder, unless the folder has changed in the same tick of the clock. So inodes that
   * were right a whole tick after the last change stay right until the next one.
   */
  hasJournal(): boolean {
    if (platform() === 'linux') this.#updateListing();
    const listing = this.#listing;
    let isVerified = listing !== undefined && performance.now() - listing.sinceMs > FILE_CLOCK_TICK_MS;
    for (const [name, inode] of this.#database.listJournalFiles()) {
      const path = `${this.#databaseFolder}${sep}${name}`;
      if (listing?.isVerified === true && existsSync(path)) continue;
      try {
        if (statSync(path, { bigint: true }).ino !== inode) return false;
      } catch (error) {
        if (isGone(error)) return false;
        isVerified = false;
      }
    }
    if (listing !== undefined) listing.isVerified = isVerified;
    return true;
  }

  #updateListing(): void {
    try {
      const stats = statSync(this.#databaseFolder, { bigint: true });
      const known = this.#listing?.stats;
      if (known?.ino === stats.ino && known.ctimeNs === stats.ctimeNs) return;
      this.#listing = { stats, sinceMs: performance.now(), isVerified: false };
    } catch {
      this.#listing = undefined;
    }
  }

  /** The paths in the folder that no longer lead to their files. A missing folder precedes its files. */
  async findMissing(): Promise<readonly string[]> {
    const suspects = await this.#compare();
    if (suspects.length === 0) return suspects;
    // LevelDB may have deleted a file that it used when the comparison began. The second one does not expect that file.
    return (await this.#compare()).filter((name) => suspects.includes(name));
  }

  async #compare(): Promise<readonly string[]> {
    const found = await readdir(this.#databaseFolder).catch((error: unknown) => (isGone(error) ? [] : undefined));
    for (const name of found ?? []) {
      if (LEVEL_LOG.test(name) && Number.parseInt(name, 10) > Number.parseInt(this.#log, 10)) this.#log = name;
    }
    // Without the list, such as at the limit of open files, the latest log is unknown.
    const logs = found === undefined ? [] : [this.#log];
    const journal = this.#database.listJournalFiles();
    const inDatabase = [...journal.keys(), 'LOCK', this.#current.trim(), ...logs, ...this.#database.listTables()];
    const names = [WHOLE_FOLDER, DATABASE, MARKER, ...inDatabase.map((name) => join(DATABASE, name))];
    this.#inodes = new Map([...this.#inodes].filter(([name]) => names.includes(name)));
    for (const [name, inode] of journal) this.#inodes.set(join(DATABASE, name), inode);
    const missing: string[] = [];
    // One at a time, so that the syncs of the journal find a free thread.
    for (const name of names) if (!(await this.#isInPlace(name))) missing.push(name);
    // By its text, because some file systems keep an inode number only while the file is open.
    const hasCurrent = await readFile(join(this.#folder, CURRENT), 'latin1').then(
      (text) => text === this.#current,
      (error: unknown) => !isGone(error),
    );
    return hasCurrent ? missing : [...missing, CURRENT];
  }

  #isInPlace(name: string): Promise<boolean> {
    const hasSameInode = ({ ino }: BigIntStats): boolean => {
      if (!this.#inodes.has(name)) this.#inodes.set(name, ino);
      return this.#inodes.get(name) === ino;
    };
    return stat(join(this.#folder, name), { bigint: true }).then(hasSameInode, (error: unknown) => !isGone(error));
  }
}

/** Other errors tell nothing about the file. */
function isGone(error: unknown): boolean {
  return isMissingFile(error) || isSystemError(error, 'ENOTDIR');
}
