import { randomUUID } from 'node:crypto';
import { readdir, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type NodeStorage,
  type ProgressListener,
  type Recovered,
  StorageError,
  type StorageWrite,
} from '../../../core/driver/ports.ts';
import type { Snapshot } from '../../../core/raft/types.ts';
import type { Identity } from '../../../core/storage/codec.ts';
import { LevelStorage, type WriteOptions } from '../../../core/storage/level-storage.ts';
import { corruptError, toStorageError } from '../../../core/storage/storage-failure.ts';
import type { ClassicLevel } from 'classic-level';
import { JournaledDatabase } from './journaled-database.ts';
import { loadLevel } from './load-level.ts';
import { openLevel } from './open-level.ts';
import { describeLockHolder, findLockHolder, lockFolder } from '../system/locks.ts';
import { restrictToUser } from '../system/permissions.ts';
import { syncFolder } from '../system/durable-writes.ts';
import { checkFolder, DATABASE, MARKER, renameEarlierMarker } from './node-folder.ts';
import { PreOpenBackup, replaceDatabase } from './pre-open-backup.ts';
import { DurabilityMarker } from './durability-marker.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { isPresent, isSystemFile } from '../system/files.ts';
import { DiskFiles, WHOLE_FOLDER } from './disk-files.ts';
import { CHECK_FILES_MS } from '../config/limits.ts';

/** LevelDB syncs several times for each table that it writes or moves. With its default of 2 MiB, snapshots took twice as long on slow disks. */
const TABLE_BYTES = 8 * 1_048_576;

interface DiskParts {
  readonly database: JournaledDatabase;
  readonly storage: LevelStorage;
  readonly marker: DurabilityMarker;
  readonly files: DiskFiles;
}

/**
 * A node's disk in its own folder: a LevelDB database with synced writes, and a {@link DurabilityMarker}. One process at a time can
 * open it. It refuses damaged, incomplete or foreign data and never repairs it.
 */
export class NodeDisk implements NodeStorage {
  readonly #folder: string;
  readonly #database: JournaledDatabase;
  readonly #storage: LevelStorage;
  readonly #marker: DurabilityMarker;
  readonly #files: DiskFiles;
  /** The content of the disk when it was opened. */
  readonly recovered: Recovered;
  #sequence: number;
  #unlock: (() => void) | undefined;
  /** The folder was empty when it was locked. */
  #isNew = false;
  #checkTimer: NodeJS.Timeout | undefined;
  /** The last regular check of the files. */
  #checking: Promise<void> | undefined;
  #closing: Promise<void> | undefined;

  private constructor(folder: string, { database, storage, marker, files }: DiskParts, recovered: Recovered) {
    this.#database = database;
    this.#files = files;
    this.#folder = folder;
    this.#storage = storage;
    this.#marker = marker;
    this.recovered = recovered;
    this.#sequence = recovered.atUs;
  }

  /** Creates the folder if it does not exist. Rejects with a StorageError. */
  static async open(folder: string, identity: Identity): Promise<NodeDisk> {
    const { node } = identity;
    // Comes first, because the folder is not to blame if it fails.
    await loadLevel();
    let unlock: (() => void) | undefined;
    try {
      await checkFolder(folder, node);
      unlock = await lockFolder(folder);
      if (unlock === undefined) {
        throw new StorageError('blocked', `${node}'s disk is in use by this process or another one.`, {
          advice: 'Stop that node first.',
        });
      }
      await restrictToUser(folder);
      const isNew = (await readdir(folder)).every(isSystemFile);
      const backup = await PreOpenBackup.create(folder);
      try {
        const disk = await NodeDisk.#openDatabase(folder, identity);
        await backup.deleteAll();
        // LevelDB gives its files the permissions that the umask leaves, which a program that embeds a node chooses. Later files
        // are restricted when the disk is closed. Until then the folder protects them.
        await restrictToUser(folder);
        disk.#unlock = unlock;
        disk.#isNew = isNew;
        return disk;
      } catch (error) {
        // If another process uses the database, its files must not be replaced.
        if (toStorageError(node, 'open', error).reason === 'blocked') await backup.delete();
        else await backup.restore();
        throw error;
      }
    } catch (error) {
      unlock?.();
      const { reason, problem, advice } = toStorageError(node, 'open', error);
      const holder = reason === 'blocked' ? await findLockHolder(join(folder, DATABASE, 'LOCK')) : undefined;
      const place = `Its folder is ${folder}.`;
      throw holder === undefined
        ? new StorageError(reason, problem, {
            cause: error,
            advice: advice === undefined ? place : `${advice} ${place}`,
          })
        : new StorageError(reason, describeLockHolder(`${node}'s disk`, holder), { cause: error, advice: place });
    }
  }

  static async #openDatabase(folder: string, identity: Identity): Promise<NodeDisk> {
    const { node } = identity;
    const database = createDatabase(await loadLevel(), join(folder, DATABASE));
    // A new disk gets this name. An existing one keeps its own.
    const storage = await LevelStorage.open(database, { disk: randomUUID(), ...identity });
    let marker: DurabilityMarker | undefined;
    try {
      await renameEarlierMarker(folder);
      marker = await DurabilityMarker.open(join(folder, MARKER));
      const marked = marker.recovered;
      if (marked === undefined) throw corruptError(node, 'its durability marker is damaged');
      const recovered = await storage.load(marked !== 'new' && marked >= 0);
      if (marked === 'new' && recovered.atUs >= 0) throw corruptError(node, 'its durability marker is missing');
      if (marked !== 'new' && recovered.atUs < marked) throw corruptError(node, 'its last writes are gone');
      if (marked === 'new') await marker.initialize();
      // At each start, because an interrupted one may have created the marker or renamed the database without a sync.
      await syncFolder(folder);
      marker.record(recovered.atUs);
      const files = await DiskFiles.record(folder, database);
      return new NodeDisk(folder, { database, storage, marker, files }, recovered);
    } catch (error) {
      await marker?.close();
      await storage.close();
      throw error;
    }
  }

  get identity(): Identity {
    return this.#storage.identity;
  }

  /** Resolves when it is durable. */
  setIdentity(identity: Identity): Promise<void> {
    return this.#storage.setIdentity(identity);
  }

  /** The number of the last durable write. -1 if there was none. It grows with each write. */
  get lastWrite(): number {
    return this.#sequence;
  }

  load(): Recovered {
    return this.recovered;
  }

  /** Empties {@link recovered} for all that refer to it. Otherwise its entries stay in memory after the log is compacted. */
  forgetRecoveredLog(): void {
    Object.assign(this.recovered, { entries: [], snapshot: undefined });
  }

  async write(write: StorageWrite, options?: WriteOptions): Promise<void> {
    // Sequence numbers must grow even if the clock was set back since the last start.
    const sequence = Math.max(write.atUs, this.#sequence + 1);
    await this.#storage.write({ ...write, atUs: sequence }, options);
    // Before the write counts as durable, so that every promise is covered.
    this.#marker.record(sequence);
    this.#sequence = sequence;
    if (this.#files.hasJournal()) return;
    const [missing = DATABASE] = await this.#files.findMissing();
    throw new StorageError('failed', this.#describeMissing(missing));
  }

  stageSnapshot(snapshot: Pick<Snapshot, 'index' | 'data'>, onProgress?: ProgressListener): Promise<void> {
    return this.#storage.stageSnapshot(snapshot, onProgress);
  }

  /** Calls `onMissing` once, with a message, if a file of the disk is deleted, renamed or replaced. The caller must then close the disk. */
  watchFiles(onMissing: (message: string) => void): void {
    const check = async (): Promise<void> => {
      const [missing] = await this.#files.findMissing();
      if (this.#closing !== undefined) return;
      if (missing === undefined) this.watchFiles(onMissing);
      else onMissing(this.#describeMissing(missing));
    };
    this.#checkTimer = setTimeout(() => {
      this.#checking = check();
    }, CHECK_FILES_MS).unref();
  }

  #describeMissing(name: string): string {
    const { node } = this.identity;
    if (name === WHOLE_FOLDER) return `${node} stopped, because its data in ${this.#folder} was deleted or moved.`;
    return `${node} stopped, because ${name} in ${this.#folder} was deleted, moved or replaced. It saves the data that it still has. Keep other programs out of that folder, and start ${node} again.`;
  }

  /** Saves the content of files that have lost their names. Rejects with an {@link UnsavedDataError} if that fails. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  /** Like {@link close}, but leaves nothing if {@link open} has created the disk and it was never written. */
  closeAndDeleteIfNew(): Promise<void> {
    this.#closing ??= this.#close(this.#isNew && this.#sequence < 0);
    return this.#closing;
  }

  async #close(deletes = false): Promise<void> {
    clearTimeout(this.#checkTimer);
    try {
      await this.#checking;
      await this.#storage.whenIdle();
      const missing = await this.#files.findMissing();
      await this.#marker.close();
      // A folder that was deleted or moved as a whole must not come back.
      if (missing.length > 0 && !missing.includes(WHOLE_FOLDER)) await this.#save(missing);
      else await this.#storage.close();
      await restrictToUser(this.#folder);
      if (!deletes) return;
      // The marker last, because a database without one counts as damaged.
      for (const name of [DATABASE, MARKER]) await rm(join(this.#folder, name), { recursive: true });
      await rmdir(this.#folder).catch(() => undefined);
    } finally {
      this.#unlock?.();
      this.#unlock = undefined;
    }
  }

  /** Closes the database, which empties the journal into it. Writes the database and the marker anew if they lack a file. */
  async #save(missing: readonly string[]): Promise<void> {
    const folder = this.#folder;
    const journal = [...this.#database.listJournalFiles().keys()].map((name) => join(DATABASE, name));
    try {
      if (missing.includes(DATABASE) && (await isPresent(join(folder, DATABASE)))) {
        throw new Error('another database has taken the place of its own');
      }
      if (missing.every((name) => name === MARKER || journal.includes(name))) await this.#storage.close();
      else await replaceDatabase(folder, (path) => this.#copyAndClose(path));
      if (missing.includes(MARKER)) await DurabilityMarker.replace(join(folder, MARKER), this.#sequence);
    } catch (error) {
      // The first error tells more.
      await this.#storage.close().catch(() => undefined);
      const { node } = this.identity;
      const message = `${node} could not save its data in ${folder} (${errorMessage(error)}). If it does not start again, replace it.`;
      throw new UnsavedDataError(message, { cause: error });
    }
  }

  async #copyAndClose(path: string): Promise<void> {
    const copy = createLevel(await loadLevel(), path);
    try {
      await openLevel(copy);
      await this.#database.copyTo(copy);
    } finally {
      await copy.close();
    }
    await this.#storage.close();
  }
}

/** A disk has lost a file while it was open, and its content could not be written anew. */
export class UnsavedDataError extends Error {}

function createLevel(Level: typeof ClassicLevel, path: string): ClassicLevel<string, Uint8Array> {
  return new Level(path, { valueEncoding: 'view', maxFileSize: TABLE_BYTES });
}

function createDatabase(Level: typeof ClassicLevel, path: string): JournaledDatabase {
  return new JournaledDatabase(createLevel(Level, path), path);
}

/**
 * A node's disk in a LevelDB database. Creates its directory, whose parent must exist. Only one process at a time can open it. A
 * write resolves when the operating system has synced it. Rejects with a StorageError if the database cannot be opened.
 */
export async function openDirectoryStorage(path: string, identity: Identity): Promise<LevelStorage> {
  return LevelStorage.open(createDatabase(await loadLevel(), path), identity);
}
