import { createNonce } from '../../../../adapter/protocol/attach-protocol.ts';
import { MAX_ARCHIVED_EVENTS } from '../../../../core/timeline/archive/archive.ts';
import type { RunConfig } from '../../../../core/run/run.ts';
import { findExpiryMs } from './expiry.ts';
import { hasHostSecret } from './page-secrets.ts';
import { RecordingCipher, type RecordingHead } from './recording-format.ts';
import { isSameIdentity } from './recording-identity.ts';
import { deriveBoth } from './recording-keys.ts';
import type { RecordingStore } from './recording-store.ts';
import { readRecording, type RestoredRecording } from './restore-recording.ts';
import { isKept, type OpenedRecording, openRecording } from './stored-recording.ts';
import { isQuotaError } from '../../browser/storage-words.ts';
import { waitFor } from '../../browser/wait.ts';
import {
  type ExtendedRecording,
  extendRecording,
  markOf,
  readTails,
  type TailBase,
  type UnstoredParts,
} from './tail.ts';

/** A recording goes on if the page returns within this time. */
const MAX_ABSENCE_MS = 3_600_000;

/** A recording that this page adds to. It must have the claim for each write. */
export interface WritableRecording {
  readonly id: string;
  readonly head: RecordingHead;
  /** Its stored state, and the events that the tab's tail adds. */
  readonly base: TailBase;
  readonly unstored: Omit<UnstoredParts, 'head'>;
  /** This is the host's browser, which keeps a lesson. */
  readonly canStay: boolean;
  /** See `StoredHead.isKept`. */
  readonly isKept: boolean;
  readonly store: RecordingStore;
  readonly cipher: RecordingCipher;
  /** Ends the claim. Undefined for a new recording, which is claimed for its first write. */
  readonly release: (() => void) | undefined;
  /** Resolves to the function that ends the claim. Rejects if another page has it, or if the stored head no longer has that mark. */
  readonly claim: (mark: string) => Promise<() => void>;
}

type ClaimedRecording = WritableRecording & { readonly release: () => void };

export interface ContinuedRecording {
  readonly type: 'continued';
  readonly claimed: ClaimedRecording;
  readonly restored: RestoredRecording;
  /** The moment 0 of the timeline on the clock of this page, microseconds since 1970. */
  readonly originUs: number;
}

export type FoundRecording =
  | ContinuedRecording
  | { readonly type: 'ended'; readonly savedMs: number }
  | { readonly type: 'damaged' }
  /** A lock without Web Locks needs room, and the storage has none. */
  | { readonly type: 'full' }
  | { readonly type: 'none' };

interface Candidate extends OpenedRecording {
  readonly id: string;
  /** Set if the tab has a tail of it, which `head` then includes. */
  readonly extended?: ExtendedRecording;
}

const NO_TAIL = { parts: new Map<number, never>(), partialUntilIndex: 0 };

/** Finds or begins a recording that one token decrypts. */
export class RecordingOpener {
  readonly #store: RecordingStore;
  /** The key of a new recording. One that continues keeps its own. */
  readonly #cipher: RecordingCipher;
  readonly #ciphers: readonly RecordingCipher[];
  readonly #canStay: boolean;
  /** Set only during {@link find}, because no later wait holds up the page. */
  #onSlow: (() => void) | undefined;

  constructor(store: RecordingStore, token: string, isHosted: boolean) {
    this.#store = store;
    this.#canStay = isHosted && hasHostSecret();
    this.#cipher = isHosted && !this.#canStay ? RecordingCipher.deriveForGuest(token) : RecordingCipher.derive(token);
    // A guest continues no recording of 2.1.0, whose key would outlast the invitation.
    this.#ciphers = this.#canStay ? deriveBoth(token) : [this.#cipher];
  }

  /**
   * Finds the recording that this page continues: that of its own tab, or else the one that began first, because a second tab has
   * only a part of the lesson. Without one, it finds the one that ended last. It passes over those of other open pages. A wrong choice
   * loses nothing, because Runs lists all others. Rejects if the storage fails.
   */
  async find(identity: string, nowUs: () => number, onSlow?: () => void): Promise<FoundRecording> {
    this.#onSlow = onSlow;
    try {
      return await this.#choose(await this.#list(), identity, nowUs);
    } catch (error) {
      if (isQuotaError(error)) return { type: 'none' };
      throw error;
    } finally {
      this.#onSlow = undefined;
    }
  }

  async #choose(candidates: readonly Candidate[], identity: string, nowUs: () => number): Promise<FoundRecording> {
    const canContinue = ({ stored, head }: Candidate): boolean =>
      Date.now() - stored.savedMs <= MAX_ABSENCE_MS &&
      head.count < MAX_ARCHIVED_EVENTS &&
      isSameIdentity(head.identity, identity);
    const rankOf = ({ id, head }: Candidate): number => (id === this.#store.ownId ? 0 : head.originUs);
    let isDamaged = false;
    for (const { id } of candidates.filter(canContinue).sort((one, other) => rankOf(one) - rankOf(other))) {
      const found = await this.#continue(id, nowUs).catch((error: unknown) => {
        if (isQuotaError(error)) return { type: 'full' } as const;
        throw error;
      });
      if (found.type === 'continued' || found.type === 'full') return found;
      isDamaged ||= found.type === 'damaged';
    }
    if (isDamaged) return { type: 'damaged' };
    const ended = candidates.filter((one) => !canContinue(one) && Date.now() <= (findExpiryMs(one.stored) ?? Infinity));
    for (const { id, stored } of ended.sort((one, other) => other.stored.savedMs - one.stored.savedMs)) {
      if (!(await this.#wait(this.#store.isClaimed(id)))) return { type: 'ended', savedMs: stored.savedMs };
    }
    return { type: 'none' };
  }

  /** It needs no storage, so that a page can keep a tail from its first event on. */
  begin(identity: string, config: RunConfig, originUs: number): WritableRecording {
    const head = { identity, config, originUs, untilUs: 0, attachments: 0, nextPart: 0, nextIndex: 0, count: 0 };
    return {
      ...this.#describe(createNonce()),
      head,
      cipher: this.#cipher,
      base: { mark: markOf(undefined), head },
      unstored: NO_TAIL,
      isKept: false,
      release: undefined,
    };
  }

  async #claimUnchanged(id: string, mark: string): Promise<() => void> {
    const release = await this.#claim(id);
    try {
      const stored = (await this.#wait(this.#store.readHeads())).get(id);
      if (release !== undefined && (stored === undefined || markOf(stored) === mark)) return release;
      throw new Error('Another page has continued this timeline');
    } catch (error) {
      release?.();
      throw error;
    }
  }

  #describe(id: string): Pick<WritableRecording, 'id' | 'store' | 'canStay' | 'claim'> {
    return { id, store: this.#store, canStay: this.#canStay, claim: (mark) => this.#claimUnchanged(id, mark) };
  }

  async #list(): Promise<readonly Candidate[]> {
    const heads = await this.#wait(this.#store.readHeads());
    const candidates = [...heads].flatMap(([id, stored]) => {
      const opened = openRecording(stored, this.#ciphers);
      return opened === undefined ? [] : { id, ...opened };
    });
    const withTails = readTails(this.#store).flatMap((tail) => {
      const opened = openRecording(tail.head, this.#ciphers);
      const extended = opened && extendRecording(tail, heads.get(tail.id), opened.cipher);
      if (opened === undefined || extended === undefined) return [];
      const head = { ...opened.head, ...extended.head, savedUs: opened.head.savedUs };
      return { ...opened, id: tail.id, head, extended };
    });
    return [...candidates.filter(({ id }) => !withTails.some((one) => one.id === id)), ...withTails];
  }

  async #continue(id: string, nowUs: () => number): Promise<FoundRecording> {
    const release = await this.#claim(id);
    if (release === undefined) return { type: 'none' };
    try {
      // Its last page can have written to it until now.
      const found = (await this.#list()).find((one) => one.id === id);
      const parts = await this.#wait(this.#store.readParts(id));
      const restored = found && (await readRecording(found.head, parts, found.cipher, found.extended?.parts));
      if (found === undefined || restored === undefined) {
        release();
        return { type: found === undefined ? 'none' : 'damaged' };
      }
      const sizeBytes = [...parts.values()].reduce((sum, { length }) => sum + length, 0);
      const head = { ...found.head, partRanges: restored.partRanges, sizeBytes };
      const stays = await isKept(found.stored, async () => parts);
      const base = found.extended?.base ?? { mark: markOf(found.stored), head };
      const unstored = found.extended ?? NO_TAIL;
      const claimed = { ...this.#describe(id), head, base, unstored, cipher: found.cipher, isKept: stays, release };
      return { type: 'continued', claimed, restored, originUs: findOriginUs(found, nowUs()) };
    } catch (error) {
      release();
      throw error;
    }
  }

  #claim(id: string): Promise<(() => void) | undefined> {
    return this.#wait(this.#store.claim(id), (release) => release?.());
  }

  #wait<Value>(answer: Promise<Value>, onLate: (value: Value) => void = () => undefined): Promise<Value> {
    return waitFor(answer, { onSlow: () => this.#onSlow?.(), onLate });
  }
}

/**
 * The clocks of two pages differ if the time of day was set between their starts. So the timeline goes on from its moment at the last
 * write, plus the absence. An absence is never negative, so the time never goes back.
 */
function findOriginUs({ stored, head }: Candidate, nowUs: number): number {
  const { untilUs, savedUs } = head;
  return nowUs - Math.max(savedUs + Math.max(0, Date.now() - stored.savedMs) * 1_000, untilUs + 1);
}
