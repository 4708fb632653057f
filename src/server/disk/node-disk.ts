import { randomUUID } from 'node:crypto';
import { type FileHandle, link, mkdir, open, readdir, readFile, rename, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type NodeStorage,
  type ProgressListener,
  type Recovered,
  StorageError,
  type StorageWrite,
} from '../../host/ports.ts';
import type { NodeId, Snapshot } from '../../raft/types.ts';
import { decodeIdentity, type Identity, IDENTITY_KEY } from '../../storage/codec.ts';
import { LevelStorage, type WriteOptions } from '../../storage/level-storage.ts';
import { corruptMessage, toStorageError } from '../../storage/storage-failure.ts';
import { ClassicLevel } from 'classic-level';
import type { Decoded } from '../../kv/record.ts';
import { JournaledDatabase } from './journaled-database.ts';
import { writeSync } from 'node:fs';
import type { NodeLogger } from '../node/node-status.ts';
import { byteCount } from '../../base/text.ts';
import { crc32 } from '../../base/crc32.ts';
import { isMissingFile } from '../system/system-errors.ts';
import { describeLockHolder, findLockHolder, lockFolder } from '../system/locks.ts';
import { restrictToUser } from '../system/permissions.ts';
import { makeFolder, syncFolder } from '../system/durable-writes.ts';

/** The names in a node's folder. */
export const DATABASE = 'disk';
export const MARKER = 'marker';
/** The marker's name in the folders of earlier versions. */
export const EARLIER_MARKER = 'witness';

/** LevelDB syncs several times for each table that it writes or moves. With its default of 2 MiB, snapshots took twice as long on slow disks. */
const TABLE_BYTES = 8 * 1_048_576;

/** LevelDB's file names. */
const MANIFEST = /^MANIFEST-/;
const RECORDS = /^\d+\.(?:log|ldb|sst)$/;

/**
 * A node's disk in its own folder: a LevelDB database with synced writes, and a {@link DurabilityMarker}. One process at a time can
 * open it. It refuses damaged, incomplete or foreign data and never repairs it.
 */
export class NodeDisk implements NodeStorage {
  readonly #folder: string;
  readonly #storage: LevelStorage;
  readonly #marker: DurabilityMarker;
  /** The content of the disk when it was opened. */
  readonly recovered: Recovered;
  #sequence: number;
  #unlock: (() => void) | undefined;

  private constructor(folder: string, storage: LevelStorage, marker: DurabilityMarker, recovered: Recovered) {
    this.#folder = folder;
    this.#storage = storage;
    this.#marker = marker;
    this.recovered = recovered;
    this.#sequence = recovered.atUs;
  }

  /** Creates the folder if it does not exist. Rejects with a StorageError. */
  static async open(folder: string, identity: Identity): Promise<NodeDisk> {
    const { node } = identity;
    let unlock: (() => void) | undefined;
    try {
      await checkFolder(folder, node);
      unlock = await lockFolder(folder);
      if (unlock === undefined) {
        throw new StorageError(
          'blocked',
          `${node}'s disk is in use by this process or another one. Stop that node first.`,
        );
      }
      await restrictToUser(folder);
      const backup = await PreOpenBackup.create(folder);
      try {
        const disk = await NodeDisk.#openDatabase(folder, identity);
        await backup.deleteAll();
        // LevelDB gives its files the permissions that the umask leaves, which a program that embeds a node chooses. Later files
        // are restricted when the disk is closed. Until then the folder protects them.
        await restrictToUser(folder);
        disk.#unlock = unlock;
        return disk;
      } catch (error) {
        // If another process uses the database, its files must not be replaced.
        if (toStorageError(node, 'open', error).reason === 'blocked') await backup.delete();
        else await backup.restore();
        throw error;
      }
    } catch (error) {
      unlock?.();
      const { reason, message } = toStorageError(node, 'open', error);
      const holder = reason === 'blocked' ? await findLockHolder(join(folder, DATABASE, 'LOCK')) : undefined;
      const description = holder === undefined ? message : describeLockHolder(`${node}'s disk`, holder);
      throw new StorageError(reason, `${description} Its folder is ${folder}.`, { cause: error });
    }
  }

  static async #openDatabase(folder: string, identity: Identity): Promise<NodeDisk> {
    const { node } = identity;
    // A new disk gets this name. An existing one keeps its own.
    const storage = await openDirectoryStorage(join(folder, DATABASE), { disk: randomUUID(), ...identity });
    let marker: DurabilityMarker | undefined;
    try {
      await renameEarlierMarker(folder);
      marker = await DurabilityMarker.open(join(folder, MARKER));
      const marked = marker.recovered;
      if (marked === undefined) throw corruptError(node, 'its durability marker is damaged');
      const recovered = await storage.load(marked !== 'new' && marked >= 0);
      if (marked === 'new' && recovered.atUs >= 0) throw corruptError(node, 'its durability marker is missing');
      if (marked !== 'new' && recovered.atUs < marked) throw corruptError(node, 'its last writes are gone');
      if (marked === 'new') {
        await marker.initialize();
        await syncFolder(folder);
      }
      marker.record(recovered.atUs);
      return new NodeDisk(folder, storage, marker, recovered);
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
  }

  stageSnapshot(snapshot: Pick<Snapshot, 'index' | 'data'>, onProgress?: ProgressListener): Promise<void> {
    return this.#storage.stageSnapshot(snapshot, onProgress);
  }

  async close(): Promise<void> {
    try {
      await this.#storage.close();
      await this.#marker.close();
      await restrictToUser(this.#folder);
    } finally {
      this.#unlock?.();
      this.#unlock = undefined;
    }
  }
}

function isMarker({ name }: { readonly name: string }): boolean {
  return name === MARKER || name === EARLIER_MARKER;
}

/** Call it while the database is open, so that no other process uses the marker. */
async function renameEarlierMarker(folder: string): Promise<void> {
  const names = await readdir(folder);
  if (names.includes(MARKER) || !names.includes(EARLIER_MARKER)) return;
  await rename(join(folder, EARLIER_MARKER), join(folder, MARKER));
}

/** Refuses a folder that is not a node's before LevelDB changes anything in it. */
async function checkFolder(folder: string, node: NodeId): Promise<void> {
  await makeFolder(folder).catch((error: unknown) => {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code !== 'EEXIST' && code !== 'ENOTDIR') throw error;
    throw new StorageError('foreign', `${node}'s folder cannot be created: a file is in the way.`, { cause: error });
  });
  const entries = await readdir(folder, { withFileTypes: true });
  for (const entry of entries) {
    const isWrong = isMarker(entry) ? !entry.isFile() : entry.name === DATABASE && !entry.isDirectory();
    if (isWrong) throw corruptError(node, `${entry.name} in its folder has the wrong type`);
  }
  const hasMarker = entries.some(isMarker);
  const hasDatabase = entries.some(({ name }) => name === DATABASE);
  // A new file system has `lost+found`.
  if (entries.some(({ name }) => name !== 'lost+found') && !hasDatabase && !hasMarker) {
    const description = `${node}'s folder contains files of another program. Choose an empty or a new folder.`;
    throw new StorageError('foreign', description);
  }
  const files = hasDatabase ? await readdir(join(folder, DATABASE), { withFileTypes: true }) : [];
  const subfolder = files.find((entry) => !entry.isFile());
  if (subfolder !== undefined) throw corruptError(node, `${subfolder.name} in its database is not a file`);
  await checkDatabase(join(folder, DATABASE), new Set(files.map(({ name }) => name)), hasMarker, node);
}

/** LevelDB would take a database without a valid file CURRENT for a new one, and delete its records. */
async function checkDatabase(
  path: string,
  names: ReadonlySet<string>,
  hasMarker: boolean,
  node: NodeId,
): Promise<void> {
  const records = [...names].filter((name) => RECORDS.test(name));
  if (!hasMarker) {
    const sizes = await Promise.all(records.map(async (name) => (await stat(join(path, name))).size));
    if (sizes.some((size) => size > 0)) throw corruptError(node, 'its durability marker is missing');
    // An interrupted first start leaves an empty database without a marker.
    return;
  }
  if (names.has('CURRENT')) {
    const current = await readFile(join(path, 'CURRENT'), 'latin1');
    if (current.endsWith('\n') && names.has(current.slice(0, -1))) return;
    throw corruptError(node, 'the file CURRENT of its database names a file that does not exist');
  }
  if (records.length === 0 && ![...names].some((name) => MANIFEST.test(name))) return;
  throw corruptError(node, 'the file CURRENT of its database is missing');
}

function corruptError(node: NodeId, problem: string): StorageError {
  return new StorageError('corrupt', corruptMessage(node, problem));
}

/**
 * A node's disk in a LevelDB database. Creates its directory, whose parent must exist. Only one process at a time can open it. A
 * write resolves when the operating system has synced it. Rejects with a StorageError if the database cannot be opened.
 */
export function openDirectoryStorage(path: string, identity: Identity): Promise<LevelStorage> {
  return LevelStorage.open(
    new JournaledDatabase(new ClassicLevel(path, { valueEncoding: 'view', maxFileSize: TABLE_BYTES }), path),
    identity,
  );
}

/** Reads the owner of a disk. Undefined if the database has no record of it, or if LevelDB cannot open it. */
export async function readDiskOwner(path: string): Promise<Decoded<Identity> | undefined> {
  try {
    const record = (await readRecords(path)).get(IDENTITY_KEY);
    return record && decodeIdentity(record);
  } catch {
    return undefined;
  }
}

/** All records of a copy of a disk, by key. If its journal is damaged, those before the damage. */
export async function readRecords(path: string): Promise<ReadonlyMap<string, Uint8Array>> {
  const database = new ClassicLevel<string, Uint8Array>(path, { valueEncoding: 'view', createIfMissing: false });
  const storage = await LevelStorage.open(new JournaledDatabase(database, path, { isRescue: true }), {
    cluster: '',
    node: '',
  });
  try {
    return await storage.readRecords();
  } finally {
    await storage.close();
  }
}

/** Creates an empty database to take the lock of its file LOCK. Returns undefined if another process has that lock. */
export async function openLock(path: string): Promise<{ close(): Promise<void> } | undefined> {
  const database = new ClassicLevel(path);
  try {
    await database.open();
  } catch (error) {
    if (toStorageError('', 'open', error).reason === 'blocked') return undefined;
  }
  return database;
}

/** Two slots are written in turn, one disk sector apart, so that a torn write leaves the other one intact. */
const SLOT_BYTES = 512;
const SLOTS = 2;
const FILE_BYTES = SLOTS * SLOT_BYTES;
/** A slot holds a sequence number and its checksum, big-endian. */
const CHECKSUM_OFFSET = 8;
const USED_BYTES = 12;

/**
 * A file beside a node's database with the sequence number of the last durable write. LevelDB takes a truncated log for an
 * interrupted write and silently opens without it. A node that forgets a vote or an entry in this way can undo what was committed, so
 * it compares its database with this file. Written after the database and not synced, so it may lag behind the database but is never
 * ahead of it (docs/internals/decisions/durability-marker.md).
 */
export class DurabilityMarker {
  readonly #file: FileHandle;
  /** The content of the file when it was opened: `new` if it was never initialized, undefined if it is damaged. */
  readonly recovered: number | 'new' | undefined;
  #slot = 0;

  private constructor(file: FileHandle, recovered: number | 'new' | undefined) {
    this.#file = file;
    this.recovered = recovered;
  }

  /** Creates the file if it does not exist. */
  static async open(path: string): Promise<DurabilityMarker> {
    // 'r+' does not create the file, and 'a+' cannot write at a position.
    await (await open(path, 'a')).close();
    const file = await open(path, 'r+');
    const bytes = Buffer.alloc(FILE_BYTES);
    const { bytesRead } = await file.read(bytes, 0, FILE_BYTES, 0);
    if (bytesRead < FILE_BYTES || bytes.every((byte) => byte === 0)) return new DurabilityMarker(file, 'new');
    const sequences = Array.from({ length: SLOTS }, (_, slot) => readSlot(bytes, slot)).filter(
      (sequence) => sequence !== undefined,
    );
    return new DurabilityMarker(file, sequences.length === 0 ? undefined : Math.max(...sequences));
  }

  /** Reserves the space of a new file, and syncs it with the number -1. A power failure can lose all later numbers. */
  async initialize(): Promise<void> {
    await this.#file.write(Buffer.concat([encodeSlot(-1)], FILE_BYTES), 0, FILE_BYTES, 0);
    await this.#file.sync();
  }

  /**
   * Records that the database holds all writes up to that sequence number. Synchronous, because a few bytes into the system's cache
   * take about two microseconds, and an asynchronous write costs a change of threads.
   */
  record(sequence: number): void {
    this.#slot = (this.#slot + 1) % SLOTS;
    writeSync(this.#file.fd, encodeSlot(sequence), 0, USED_BYTES, this.#slot * SLOT_BYTES);
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

function encodeSlot(sequence: number): Buffer {
  const slot = Buffer.alloc(USED_BYTES);
  slot.writeDoubleBE(sequence, 0);
  slot.writeUInt32BE(crc32(slot.subarray(0, CHECKSUM_OFFSET)), CHECKSUM_OFFSET);
  return slot;
}

function readSlot(bytes: Buffer, slot: number): number | undefined {
  const used = bytes.subarray(slot * SLOT_BYTES, slot * SLOT_BYTES + USED_BYTES);
  const sequence = used.readDoubleBE(0);
  const isIntact = used.readUInt32BE(CHECKSUM_OFFSET) === crc32(used.subarray(0, CHECKSUM_OFFSET));
  return isIntact && Number.isSafeInteger(sequence) ? sequence : undefined;
}

/** Prefixes of folders beside the database: the backup, and a database that a backup has replaced. */
const BACKUP = 'as-found-';
const REPLACED = 'as-opened-';

/**
 * A backup of the database's files for the time while LevelDB opens them. LevelDB deletes its log after reading it, with all that it
 * could not read. If the node refuses the database, the backup restores the files for a later rescue. It consists of hard links,
 * because LevelDB never changes existing files.
 */
class PreOpenBackup {
  readonly #folder: string;
  readonly #id = randomUUID();
  /** The number of files; undefined if the backup failed. */
  #fileCount: number | undefined;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Never rejects. Without a backup, the database can still be opened. */
  static async create(folder: string): Promise<PreOpenBackup> {
    const backup = new PreOpenBackup(folder);
    try {
      await finishRestore(folder);
      const names = await readdir(join(folder, DATABASE));
      const path = join(folder, BACKUP + backup.#id);
      await mkdir(path);
      for (const name of names) await link(join(folder, DATABASE, name), join(path, name));
      backup.#fileCount = names.length;
    } catch {
      await backup.delete();
    }
    return backup;
  }

  async delete(): Promise<void> {
    await this.#remove(BACKUP + this.#id);
  }

  /** Also deletes what earlier starts may have left. */
  async deleteAll(): Promise<void> {
    const names = await readdir(this.#folder).catch(() => []);
    for (const name of names) if (name.startsWith(BACKUP) || name.startsWith(REPLACED)) await this.#remove(name);
  }

  /** Call when the database is closed. Does nothing if the backup is not complete. */
  async restore(): Promise<void> {
    const backup = join(this.#folder, BACKUP + this.#id);
    const names = await readdir(backup).catch(() => undefined);
    if (names === undefined || names.length !== this.#fileCount) return this.delete();
    try {
      await rename(join(this.#folder, DATABASE), join(this.#folder, REPLACED + this.#id));
      await rename(backup, join(this.#folder, DATABASE));
      await this.#remove(REPLACED + this.#id);
    } catch {
      // The reason why the database was refused is more important.
    }
  }

  async #remove(name: string): Promise<void> {
    await rm(join(this.#folder, name), { recursive: true, force: true }).catch(() => undefined);
  }
}

/** A crash between the two steps of {@link PreOpenBackup.restore} leaves the folder without a database. */
async function finishRestore(folder: string): Promise<void> {
  const names = await readdir(folder);
  if (names.includes(DATABASE)) return;
  const backup = names.find((name) => name.startsWith(BACKUP) && names.includes(name.replace(BACKUP, REPLACED)));
  if (backup !== undefined) await rename(join(folder, backup), join(folder, DATABASE));
}

/** How often a node checks its space, milliseconds. It also does so after it has written this many characters. */
const CHECK_MS = 1_000;
const CHECK_CHARACTERS = 524_288;
/** A disk is nearly full with less free space than this, or than this share of it if it is small. */
const MIN_FREE_BYTES = 256 * 1_048_576;
const MIN_FREE_SHARE = 0.25;
/**
 * Each node also needs room for its next snapshot. The nodes of one machine often share a disk, and take their snapshots at the same time.
 * Containers hide that, so a node assumes that at least this many share its disk.
 */
const MIN_SHARING_NODES = 3;
/** While LevelDB compacts, it holds about this much of a node's data twice. */
const COMPACTION_ROOM_BYTES = 64 * 1_048_576;
/** The share of the minimum of free space that must be left beside those snapshots. */
const SPARE_SHARE = 0.75;
/** The share of the quota from which on the node warns. */
const WARNING_SHARE = 0.8;

interface DiskSize {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

interface SpaceMonitorOptions {
  readonly folder: string;
  readonly quotaBytes: number;
  readonly storeBytes: () => number;
  /** The size of the node's log and snapshot. Left out: 0. */
  readonly logAndSnapshotBytes?: () => number;
  /** The number of nodes with the same host as this one, including it. Left out: 1. */
  readonly countLocalNodes?: () => number;
  readonly logger: NodeLogger;
  /** Called after each check. */
  readonly onChecked: () => void;
  /** Called if the folder or its database was deleted or moved. */
  readonly onFolderMissing?: () => void;
  /** Left out: asks the operating system. */
  readonly readSpace?: (folder: string) => Promise<DiskSize>;
}

/** Watches the free space of a node's disk and the size of its store, and warns before the cluster has to refuse writes. */
export class SpaceMonitor {
  readonly #options: SpaceMonitorOptions;
  readonly #timer: NodeJS.Timeout;
  #freeBytes: number | undefined;
  #reserveBytes = 0;
  #sharingNodes = MIN_SHARING_NODES;
  /** The size of the snapshot that is being written. The store may have shrunk since it began. */
  #stagingBytes = 0;
  #isDiskLow = false;
  #isStoreLarge = false;
  #uncheckedCharacters = 0;

  constructor(options: SpaceMonitorOptions) {
    this.#options = options;
    this.#timer = setInterval(() => void this.check(), CHECK_MS).unref();
  }

  /** Undefined if the operating system does not tell. */
  get freeBytes(): number | undefined {
    return this.#freeBytes;
  }

  get isDiskLow(): boolean {
    return this.#isDiskLow;
  }

  get hasRoomForSnapshot(): boolean {
    // LevelDB holds much of a snapshot twice while it compacts.
    const spareBytes = Math.min(2 * this.#snapshotBytes, this.#reserveBytes * SPARE_SHARE);
    return this.#freeBytes === undefined || this.#freeBytes >= this.#snapshotBytes + spareBytes;
  }

  get #snapshotBytes(): number {
    return this.#sharingNodes * Math.max(this.#options.storeBytes(), this.#stagingBytes);
  }

  /** Keeps room for a snapshot of that size until it is written. */
  async reserveFor(snapshotBytes: number, writing: Promise<void>): Promise<void> {
    this.#stagingBytes = snapshotBytes;
    await writing;
    this.#stagingBytes = 0;
    // The next snapshot must not rely on a reading from before this one.
    await this.check();
  }

  /** Counts the keys and values of a write, because clients can fill a small disk between two regular checks. */
  countWrite(characters: number): void {
    this.#uncheckedCharacters += characters;
    if (this.#uncheckedCharacters >= CHECK_CHARACTERS) void this.check();
  }

  async check(): Promise<void> {
    this.#uncheckedCharacters = 0;
    const { folder, quotaBytes, storeBytes, logger, onChecked, readSpace = readDiskSpace } = this.#options;
    this.#sharingNodes = Math.max(MIN_SHARING_NODES, this.#options.countLocalNodes?.() ?? 1);
    const isLarge = storeBytes() >= quotaBytes * WARNING_SHARE;
    if (isLarge && !this.#isStoreLarge) {
      const used = `The store uses ${byteCount(storeBytes())} of its quota of ${byteCount(quotaBytes)}`;
      logger.warn({}, `${used}. Beyond it the leader refuses writes. Delete keys, or raise quotaBytes and the heap.`);
    }
    this.#isStoreLarge = isLarge;
    const space = await readSpace(folder).catch((error: unknown) => {
      // Other errors mean that the file system does not tell.
      if (isMissingFile(error)) this.#options.onFolderMissing?.();
    });
    if (space !== undefined) {
      const { freeBytes, totalBytes } = space;
      this.#reserveBytes = Math.min(MIN_FREE_BYTES, Math.ceil(totalBytes * MIN_FREE_SHARE));
      const compactionBytes =
        this.#sharingNodes * Math.min(COMPACTION_ROOM_BYTES, this.#options.logAndSnapshotBytes?.() ?? 0);
      const neededBytes = this.#reserveBytes + this.#snapshotBytes + compactionBytes;
      const isLow = freeBytes < neededBytes;
      if (isLow && !this.#isDiskLow) {
        const free = `The disk with ${folder} is nearly full: ${byteCount(freeBytes)} are free, and ${byteCount(neededBytes)} are needed`;
        logger.error({}, `${free}. The cluster refuses writes if this is so on half of its nodes.`);
      }
      this.#freeBytes = freeBytes;
      this.#isDiskLow = isLow;
    }
    onChecked();
  }

  close(): void {
    clearInterval(this.#timer);
  }
}

async function readDiskSpace(folder: string): Promise<DiskSize> {
  const { bavail, blocks, bsize } = await statfs(join(folder, DATABASE));
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}
