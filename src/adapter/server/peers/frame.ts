import { Packr, RESET_BUFFER_MODE } from 'msgpackr';
import * as v from 'valibot';
import { parseLinkMessage } from '../../../core/driver/link-message.ts';
import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import {
  configurationOf,
  type DiskId,
  type Disks,
  isConfiguration,
  isDiskId,
  type NodeId,
} from '../../../core/raft/types.ts';
import { expandEntry, flattenEntry } from '../../../core/storage/codec.ts';
import type { LinkMessage } from '../../../core/timeline/events/event.ts';
import { isNodeName } from '../config/cluster-config.ts';
import { countOf } from '../../../core/base/text.ts';
import { isRecord } from '../../../core/base/guards.ts';
import { areNodeAddresses } from '../config/addresses.ts';
import { MAX_FRAME_MESSAGES, MAX_NODES_IN_FRAME } from '../config/limits.ts';
const MAX_MESSAGE_ID_LENGTH = 100;

export interface PeerAddressBook {
  readonly addresses: ReadonlyMap<NodeId, readonly string[]>;
  /** Nodes without an address that the sender relays messages for, with their disks. */
  readonly relayed: ReadonlyMap<NodeId, DiskId | undefined>;
}

/** The identity of a cluster that takes in the receiver. `created` is its first configuration, for a node that was created with it. */
export interface Admission {
  readonly clusterId: string;
  readonly created: { readonly members: readonly NodeId[]; readonly disks: Disks } | undefined;
}

/** One WebSocket message between two nodes. */
export type Frame =
  | { readonly type: 'messages'; readonly envelopes: readonly NodeEnvelope[] }
  | ({ readonly type: 'address-book' } & PeerAddressBook)
  | ({ readonly type: 'admission' } & Admission);

const MESSAGES = 1;
const ADDRESS_BOOK = 2;
const ADMISSION = 3;

/**
 * MessagePack without shared structures: each frame can be read alone, and reading never generates code. The library's own
 * types use `any`.
 */
const messagePack = new Packr({ useRecords: false });
export const packr = {
  // A copy, so that the encoder can use its buffer again.
  pack: (value: unknown): Buffer => Buffer.from(messagePack.pack(value, RESET_BUFFER_MODE)),
  unpack: (data: Uint8Array): unknown => messagePack.unpack(data),
};

/** Encodes an array of the frame's kind and its content. */
export function encodeFrame(frame: Frame): Uint8Array {
  if (frame.type === 'address-book') {
    return packr.pack([
      ADDRESS_BOOK,
      Array.from(frame.addresses, ([id, addresses]) => [id, ...addresses]),
      [...frame.relayed],
    ]);
  }
  if (frame.type === 'admission') return packr.pack([ADMISSION, frame.clusterId, frame.created]);
  const count = frame.envelopes.length + 1;
  const parts: Uint8Array[] = [Buffer.of(LONG_ARRAY, count >> 8, count & 0xff, MESSAGES)];
  for (const { messageId, from, to, message } of frame.envelopes) {
    const envelope = packr.pack([messageId, from, to]);
    envelope[0] = ARRAY_OF_4;
    parts.push(envelope, encodeMessage(message));
  }
  return Buffer.concat(parts);
}

/** The first bytes of arrays in MessagePack. Two bytes with the length follow the first one. */
const LONG_ARRAY = 0xdc;
const ARRAY_OF_4 = 0x94;

let lastAppend: { readonly message: LinkMessage; readonly bytes: Buffer } | undefined;

/** A leader sends the same append to several followers, so its encoding is kept. */
function encodeMessage(message: LinkMessage): Buffer {
  if (message.type !== 'append-entries') return packr.pack(message);
  if (lastAppend?.message !== message) {
    lastAppend = { message, bytes: packr.pack({ ...message, entries: message.entries.map(flattenEntry) }) };
  }
  return lastAppend.bytes;
}

type DecodedFrame = Frame | { readonly problem: string };

/** Validates every part of the frame. `problem` is a clause. Never throws. */
export function decodeFrame(bytes: Uint8Array): DecodedFrame {
  let value: unknown;
  try {
    value = packr.unpack(bytes);
  } catch {
    return { problem: 'it is not MessagePack' };
  }
  if (!isArray(value)) return { problem: 'it is not an array' };
  if (value[0] === MESSAGES) return decodeMessages(value);
  if (value[0] === ADDRESS_BOOK) return decodeAddressBook(value) ?? { problem: 'its address book is not valid' };
  if (value[0] === ADMISSION) return decodeAdmission(value) ?? { problem: 'its admission is not valid' };
  return { problem: 'its kind is unknown' };
}

function decodeMessages(items: readonly unknown[]): DecodedFrame {
  if (items.length - 1 > MAX_FRAME_MESSAGES) {
    return { problem: `it has more than ${countOf(MAX_FRAME_MESSAGES)} messages` };
  }
  const envelopes: NodeEnvelope[] = [];
  for (let position = 1; position < items.length; position++) {
    const envelope = decodeEnvelope(items[position]);
    if (envelope === undefined) return { problem: `message ${position} of ${items.length - 1} is not valid` };
    envelopes.push(envelope);
  }
  return { type: 'messages', envelopes };
}

function decodeEnvelope(item: unknown): NodeEnvelope | undefined {
  if (!isArray(item) || item.length !== 4) return undefined;
  const [messageId, from, to, value] = item;
  if (typeof messageId !== 'string' || messageId.length > MAX_MESSAGE_ID_LENGTH) return undefined;
  if (!isNodeName(from) || !isNodeName(to)) return undefined;
  const message = parseLinkMessage(withExpandedEntries(value));
  return message && { messageId, from, to, message };
}

function withExpandedEntries(message: unknown): unknown {
  if (!isRecord(message) || !isArray(message['entries'])) return message;
  return { ...message, entries: message['entries'].map(expandEntry) };
}

function decodeAddressBook([, nodes, relayed]: readonly unknown[]): Frame | undefined {
  if (!isArray(nodes) || nodes.length > MAX_NODES_IN_FRAME) return undefined;
  if (!isArray(relayed) || relayed.length > MAX_NODES_IN_FRAME) return undefined;
  const disks = new Map<NodeId, DiskId | undefined>();
  for (const node of relayed) {
    if (!isArray(node) || !isNodeName(node[0]) || (node[1] !== undefined && !isDiskId(node[1]))) return undefined;
    disks.set(node[0], node[1]);
  }
  const addresses = new Map<NodeId, readonly string[]>();
  for (const node of nodes) {
    if (!isArray(node)) return undefined;
    const [id, ...hosts] = node;
    if (!isNodeName(id) || !areNodeAddresses(hosts)) return undefined;
    addresses.set(id, hosts);
  }
  return { type: 'address-book', addresses, relayed: disks };
}

const createdSchema = v.object({
  members: v.array(v.custom<NodeId>(isNodeName)),
  disks: v.record(v.string(), v.custom<DiskId>(isDiskId)),
});

function decodeAdmission([, clusterId, created]: readonly unknown[]): Frame | undefined {
  if (!isDiskId(clusterId)) return undefined;
  if (created === undefined) return { type: 'admission', clusterId, created };
  const parsed = v.safeParse(createdSchema, created);
  if (!parsed.success) return undefined;
  const { members, disks } = parsed.output;
  return isConfiguration(configurationOf(members, disks))
    ? { type: 'admission', clusterId, created: parsed.output }
    : undefined;
}

/** `Array.isArray` would narrow to `any[]`. */
function isArray(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}
