import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { byteCount } from '../../../core/base/text.ts';
import { isMostlySessions } from '../../../core/driver/admission/quota.ts';
import { adviseOnQuota } from '../../../core/kv/clerk-request.ts';
import { DATABASE } from './node-folder.ts';
import type { NodeLogger } from '../system/logger.ts';
import {
  COMPACTION_ROOM_BYTES,
  MIN_FREE_BYTES,
  MIN_FREE_SHARE,
  MIN_SHARING_NODES,
  QUOTA_WARNING_SHARE,
} from '../config/limits.ts';

/** How often a node checks its space, milliseconds. It also does so after it has written this many characters. */
const CHECK_MS = 1_000;
const CHECK_CHARACTERS = 524_288;
/** The share of the minimum of free space that must be left beside those snapshots. */
const SPARE_SHARE = 0.75;

interface DiskSize {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

interface SpaceMonitorOptions {
  readonly folder: string;
  readonly quotaBytes: number;
  /** True in a hosted cluster, whose quota is fixed. */
  readonly isQuotaFixed?: boolean | undefined;
  readonly storeBytes: () => number;
  /** The part of the store that counts towards the quota. Default: all of it. */
  readonly usedBytes?: () => number;
  /** The part of the store that keys and values take. Default: all of it. */
  readonly keyBytes?: () => number;
  /** The size of the node's log and snapshot. Left out: 0. */
  readonly logAndSnapshotBytes?: () => number;
  /** The number of nodes with the same host as this one, including it. Left out: 1. */
  readonly countLocalNodes?: () => number;
  readonly logger: NodeLogger;
  /** Called after each check. */
  readonly onChecked: () => void;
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
    const {
      folder,
      quotaBytes,
      storeBytes,
      usedBytes = storeBytes,
      keyBytes = storeBytes,
      logger,
      onChecked,
      readSpace = readDiskSpace,
    } = this.#options;
    this.#sharingNodes = Math.max(MIN_SHARING_NODES, this.#options.countLocalNodes?.() ?? 1);
    const isLarge = usedBytes() >= quotaBytes * QUOTA_WARNING_SHARE;
    if (isLarge && !this.#isStoreLarge) {
      const used = `The store uses ${byteCount(usedBytes())} of its quota of ${byteCount(quotaBytes)}`;
      const advice = adviseOnQuota(this.#options.isQuotaFixed, isMostlySessions(keyBytes(), quotaBytes));
      logger.warn({}, `${used}. Beyond it the leader refuses writes. ${advice}.`);
    }
    this.#isStoreLarge = isLarge;
    // Some file systems do not tell.
    const space = await readSpace(folder).catch(() => undefined);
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
