// The stored form of a real cluster's recording: a head, and numbered parts with its events.
// Each is deflated JSON, sealed with XChaCha20-Poly1305 behind its random nonce. Pages over plain HTTP have no Web Crypto.
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { managedNonce } from '@noble/ciphers/utils.js';
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js';
import { deflateSync, inflateSync, strFromU8, strToU8 } from 'fflate';
import * as v from 'valibot';
import type { IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import { eventSchema } from '../../../../core/timeline/events/event-schema.ts';
import { withoutRecord } from '../../../../core/timeline/events/event.ts';
import type { NodeId } from '../../../../core/raft/types.ts';
import { timelineConfigSchema } from '../../../../core/run/run-schema.ts';
import type { RunConfig } from '../../../../core/run/run.ts';

export const RECORDING_VERSION = 1;

/** All that a page can read without the token. `savedMs` is the time of the last write, since 1970. */
export interface StoredHead {
  readonly version: number;
  readonly savedMs: number;
  /** True for the host's recording with a write or a fault, which never expires. Undefined in a head of 2.0.0. */
  readonly isKept?: boolean | undefined;
  readonly sealed: Uint8Array;
}

export const storedHeadSchema = v.object({
  version: v.number(),
  savedMs: v.number(),
  isKept: v.optional(v.boolean()),
  sealed: v.instance(Uint8Array),
});

/** The numbers of parts, without `until`. */
export type PartRange = readonly [from: number, until: number];

/** A head of 2.0.0 has none of the fields after `count`. */
export interface RecordingHead {
  /** Names the cluster and its settings. */
  readonly identity: string;
  readonly config: RunConfig;
  /** The moment 0 of the timeline, microseconds since 1970. */
  readonly originUs: number;
  /** The time of the last event. */
  readonly untilUs: number;
  /** Heartbeats are complete only after this time. */
  readonly thinnedUntilUs?: number | undefined;
  /** How many pages have written to it, one after the other. */
  readonly attachments: number;
  readonly nextPart: number;
  readonly nextIndex: number;
  /** How many events the parts have. */
  readonly count: number;
  /** The moment of the timeline at the last write. */
  readonly savedUs?: number | undefined;
  /** The parts that it must have, in the order of their events. Those of undecided heartbeats are not among them. */
  readonly partRanges?: readonly PartRange[] | undefined;
  /** The size of all parts. */
  readonly sizeBytes?: number | undefined;
  /** The most nodes that the cluster has had at once. */
  readonly nodeCount?: number | undefined;
  /** The device of each node of a hosted cluster. */
  readonly deviceNames?: Readonly<Record<NodeId, string>> | undefined;
}

const headSchema: v.GenericSchema<unknown, RecordingHead> = v.object({
  identity: v.string(),
  config: timelineConfigSchema,
  originUs: v.number(),
  untilUs: v.number(),
  thinnedUntilUs: v.optional(v.number()),
  attachments: v.number(),
  nextPart: v.number(),
  nextIndex: v.number(),
  count: v.number(),
  savedUs: v.optional(v.number()),
  partRanges: v.optional(v.array(v.tuple([v.number(), v.number()]))),
  sizeBytes: v.optional(v.number()),
  nodeCount: v.optional(v.number()),
  deviceNames: v.optional(v.record(v.string(), v.string())),
});

/** Each event with its index, and with its own time if it was late. */
const partSchema = v.array(v.tuple([v.number(), eventSchema, v.nullable(v.number())]));

/** Encrypts and decrypts the records of the recordings of one token. */
export class RecordingCipher {
  /** In hex. The token cannot be computed from it. */
  readonly key: string;
  readonly #key: Uint8Array;

  constructor(key: string) {
    this.key = key;
    this.#key = hexToBytes(key);
  }

  static readonly derive = (token: string): RecordingCipher => RecordingCipher.#derive(token, 'whitewater recording');

  /** The key of a guest's recordings. See `recording-keys.ts`. */
  static readonly deriveForGuest = (invitation: string): RecordingCipher =>
    RecordingCipher.#derive(invitation, 'whitewater guest recording');

  static #derive(secret: string, purpose: string): RecordingCipher {
    return new RecordingCipher(bytesToHex(hkdf(sha256, utf8ToBytes(secret), undefined, utf8ToBytes(purpose), 32)));
  }

  sealHead(head: RecordingHead, isKept: boolean): StoredHead {
    return { version: RECORDING_VERSION, savedMs: Date.now(), isKept, sealed: this.#seal(head) };
  }

  /** Returns true if the head was sealed with this key, also by a later release. */
  fits({ sealed }: StoredHead): boolean {
    try {
      this.#decrypt(sealed);
      return true;
    } catch {
      return false;
    }
  }

  /** Undefined for the recording of another token, or of a later release. */
  openHead({ version, sealed }: StoredHead): RecordingHead | undefined {
    try {
      return version === RECORDING_VERSION ? v.parse(headSchema, this.#open(sealed)) : undefined;
    } catch {
      return undefined;
    }
  }

  sealPart(events: readonly IndexedEvent[]): Uint8Array {
    return this.#seal(events.map(({ index, timed }) => [index, withoutRecord(timed), timed.happenedUs ?? null]));
  }

  /** Undefined if the part is damaged. */
  openPart(sealed: Uint8Array): readonly IndexedEvent[] | undefined {
    try {
      return v.parse(partSchema, this.#open(sealed)).map(([index, timed, happenedUs]) => ({
        index,
        timed: happenedUs === null ? timed : { ...timed, happenedUs },
      }));
    } catch {
      return undefined;
    }
  }

  #seal(data: unknown): Uint8Array {
    return managedNonce(xchacha20poly1305)(this.#key).encrypt(deflateSync(strToU8(JSON.stringify(data)), { level: 1 }));
  }

  #open(sealed: Uint8Array): unknown {
    return JSON.parse(strFromU8(inflateSync(this.#decrypt(sealed))));
  }

  #decrypt(sealed: Uint8Array): Uint8Array {
    return managedNonce(xchacha20poly1305)(this.#key).decrypt(sealed);
  }
}
