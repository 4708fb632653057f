import { realInvariantNames } from '../../../../core/check/invariants/real-invariant-checker.ts';
import type { ClusterControl } from '../../cluster-control.ts';
import { ClusterError } from '../../cluster-error.ts';
import { RecordedCluster } from '../../files/recorded-cluster.ts';
import { formatStartDate } from '../../start-date.ts';
import { dropUnusedKeys, findExpiryMs } from './expiry.ts';
import { HAS_HOLE } from './holes.ts';
import { RECORDING_VERSION, type StoredHead } from './recording-format.ts';
import { keepKey, listCiphers, listLastingCiphers } from './recording-keys.ts';
import type { RecordingStore } from './recording-store.ts';
import { readRecording } from './restore-recording.ts';
import { mayStay, openRecording } from './stored-recording.ts';

/** A recording as its head describes it. A head of 2.0.0 has neither the size nor the number of nodes. */
export interface ListedRecording {
  readonly id: string;
  /** Milliseconds since 1970. */
  readonly startMs: number;
  readonly lengthUs: number;
  readonly sizeBytes: number | undefined;
  readonly nodeCount: number | undefined;
  /** Undefined if it stays until the person deletes it. */
  readonly expiryMs: number | undefined;
  /** True for a hosted recording of 2.0.0, which stays after `expiryMs` if it has a write or a fault. */
  readonly mayStay: boolean;
}

export interface ListedRecordings {
  /** The latest first. */
  readonly recordings: readonly ListedRecording[];
  /** The ids of those that no key opens and that never expire, so that only the person can make room. */
  readonly unreadable: readonly string[];
}

/** The recordings that this page can decrypt, and that no open page is writing. Each method rejects if the storage fails. */
export class RecordingList {
  readonly #store: RecordingStore;

  constructor(store: RecordingStore) {
    this.#store = store;
  }

  /** Decrypts only the heads. */
  async read(): Promise<ListedRecordings> {
    const ciphers = listCiphers();
    const recordings: ListedRecording[] = [];
    const unreadable: string[] = [];
    const add = async ([id, stored]: readonly [string, StoredHead]): Promise<void> => {
      const head = openRecording(stored, ciphers)?.head;
      if (head === undefined && (stored.isKept !== true || stored.version !== RECORDING_VERSION)) return;
      if (await this.#store.isClaimed(id)) return;
      if (head === undefined) return void unreadable.push(id);
      const { originUs, untilUs: lengthUs, sizeBytes, nodeCount } = head;
      const fate = { expiryMs: findExpiryMs(stored), mayStay: mayStay(stored) };
      recordings.push({ id, startMs: originUs / 1_000, lengthUs, sizeBytes, nodeCount, ...fate });
    };
    await Promise.all([...(await this.#store.readHeads())].map(add));
    return { recordings: recordings.sort((one, other) => other.startMs - one.startMs), unreadable };
  }

  /** Resolves to the recording as a cluster that cannot be changed, as for a timeline file of that name. */
  async open(id: string, name: string): Promise<ClusterControl> {
    const stored = (await this.#store.readHeads()).get(id);
    if (stored === undefined) throw new ClusterError('The browser no longer has this recording.');
    const { cipher, head } = openRecording(stored, listCiphers()) ?? {};
    const restored = cipher && head && (await readRecording(head, await this.#store.readParts(id), cipher));
    if (head === undefined || restored === undefined) throw new ClusterError('This recording cannot be read.');
    const { config, deviceNames } = head;
    const trace = {
      format: 'the recording of a real cluster',
      origin: 'real',
      startedAt: formatStartDate(head.originUs),
      seed: 0,
      config,
      names: {},
      invariants: realInvariantNames,
      isPartial: false,
      ...(deviceNames && { deviceNames }),
      ...(restored.hasHole && { remark: HAS_HOLE }),
    } as const;
    return new RecordedCluster(name, trace, restored.timeline);
  }

  /** Resolves to the function that stores the recording again. It holds the records in memory, so the storage is free at once. */
  async delete(id: string): Promise<() => Promise<void>> {
    const store = this.#store;
    const lasting = listLastingCiphers();
    const [head, parts] = await this.#withClaim(id, async () => {
      const records = [(await store.readHeads()).get(id), await store.readParts(id)] as const;
      await store.delete(id);
      return records;
    });
    await dropUnusedKeys(store);
    return async () => {
      if (head === undefined) return;
      await this.#withClaim(id, () => store.write(id, head, parts));
      const cipher = lasting.find((one) => one.fits(head));
      if (cipher !== undefined) keepKey(cipher);
    };
  }

  async #withClaim<Result>(id: string, work: () => Promise<Result>): Promise<Result> {
    const release = await this.#store.claim(id);
    if (release === undefined) throw new ClusterError('An open page is writing this recording.');
    return work().finally(release);
  }
}
