import type { NodeEnvelope } from '../../../core/driver/node-event-loop.ts';
import type { OperationResult } from '../../../core/kv/command.ts';
import { ENTRY_OVERHEAD_BYTES } from '../../../core/raft/log.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { LinkMessage } from '../../../core/timeline/events/event.ts';
import type { Dialer } from './dialer.ts';
import { encodeFrame } from './frame.ts';
import type { PeerConnection, Traffic } from './peer-connection.ts';
import { commandBytes } from '../../../core/kv/sizes.ts';
import type { DuplicateGuard } from './duplicate-guard.ts';
import { MAX_QUEUED_BYTES, MAX_QUEUED_MESSAGES, MAX_QUEUED_OFFLINE } from '../config/limits.ts';

/** At this many bytes in the socket, further messages wait in the bounded queue. */
const HIGH_WATER_BYTES = 4 * 1_048_576;
/** Snapshot chunks wait until fewer bytes are in the socket, so that they do not delay heartbeats. */
const CHUNK_HIGH_WATER_BYTES = 65_536;

/** A node's connection to a peer, as the HTTP API reports it. */
export interface LinkStatus {
  readonly id: NodeId;
  /** The peer's `host:port` addresses, the preferred one first. */
  readonly addresses: readonly string[];
  readonly connected: boolean;
  /** The peer's IP address, which tells the network of the connection. */
  readonly remote: string | undefined;
  readonly roundTripMs: number | undefined;
  /** Messages that wait to be sent. */
  readonly queued: number;
  readonly sent: Traffic & { readonly messages: number };
  readonly received: Traffic;
  /** Messages that were dropped from a full queue. */
  readonly dropped: number;
  /** Connections since the start. */
  readonly connections: number;
  /** Set if a second process of the peer was refused lately: the places of both, as sentences. The kept process still counts. */
  readonly duplicate?: string;
  /** Set if the last handshake has failed because the two nodes have no common peer secret. */
  readonly hasOtherSecret?: true;
}

const noTraffic: Traffic = { frames: 0, bytes: 0 };

/** The queue for one peer and the connection that empties it. */
export class PeerLink {
  readonly id: NodeId;
  readonly dialer: Dialer;
  readonly duplicates: DuplicateGuard;
  readonly #queue = new PeerQueue();
  #connection: PeerConnection | undefined;
  /** Whether the nodes belong to the same cluster and so exchange messages. */
  isAdmitted = true;
  readonly #sent = { messages: 0, frames: 0, bytes: 0 };
  /** Received over earlier connections. */
  #receivedBefore = noTraffic;
  #dropped = 0;
  #connections = 0;

  constructor(id: NodeId, dialer: Dialer, duplicates: DuplicateGuard) {
    this.duplicates = duplicates;
    this.id = id;
    this.dialer = dialer;
  }

  get connection(): PeerConnection | undefined {
    return this.#connection;
  }

  /** Returns false if the queue dropped this very message. */
  add(envelope: NodeEnvelope): boolean {
    // After an outage, the order to start an election would depose a leader whose transfer has timed out.
    const isLateTransfer = this.#connection === undefined && envelope.message.type === 'timeout-now';
    const dropped = isLateTransfer ? [envelope] : [...this.#queue.add(envelope)];
    if (this.#connection === undefined && this.#queue.size > MAX_QUEUED_OFFLINE) {
      dropped.push(...this.#queue.keepLast(MAX_QUEUED_OFFLINE / 2));
    }
    this.#dropped += dropped.length;
    return !dropped.includes(envelope);
  }

  /** Sends queued messages until the socket is full. */
  flush(): void {
    const connection = this.#connection;
    if (connection === undefined || !this.isAdmitted) return;
    while (this.#queue.size > 0 && connection.bufferedBytes < HIGH_WATER_BYTES) {
      const envelopes = this.#queue.takeFrame(connection.bufferedBytes <= CHUNK_HIGH_WATER_BYTES);
      if (envelopes.length === 0) return;
      this.#sent.messages += envelopes.length;
      this.sendFrame(encodeFrame({ type: 'messages', envelopes }));
    }
  }

  /** Sends a frame past the queue. */
  sendFrame(frame: Uint8Array): void {
    if (this.#connection === undefined) return;
    this.#sent.frames += 1;
    this.#sent.bytes += frame.length;
    this.#connection.send(frame);
  }

  connect(connection: PeerConnection): void {
    this.#connection = connection;
    this.#connections += 1;
    this.dialer.pause();
  }

  /** Call when a connection has closed. Returns false if another one has replaced it. */
  disconnect(connection: PeerConnection): boolean {
    this.#receivedBefore = sumOf(this.#receivedBefore, connection.received);
    if (this.#connection !== connection) return false;
    this.#connection = undefined;
    return true;
  }

  status(): LinkStatus {
    const connection = this.#connection;
    const duplicate = this.duplicates.report(performance.now());
    return {
      id: this.id,
      addresses: this.dialer.addresses,
      connected: connection !== undefined,
      remote: connection?.ends.stream.remoteAddress,
      roundTripMs: connection?.roundTripMs,
      queued: this.#queue.size,
      sent: { ...this.#sent },
      received: sumOf(this.#receivedBefore, connection?.received ?? noTraffic),
      dropped: this.#dropped,
      connections: this.#connections,
      ...(duplicate !== undefined && { duplicate }),
    };
  }
}

function sumOf(one: Traffic, other: Traffic): Traffic {
  return { frames: one.frames + other.frames, bytes: one.bytes + other.bytes };
}
/** The most estimated bytes in one frame. One message always fits. The peer hears nothing until a frame is complete. */
export const MAX_FRAME_WEIGHT = 65_536;

interface QueuedMessage {
  readonly envelope: NodeEnvelope;
  readonly bytes: number;
}

/**
 * The messages that wait for one peer, in order. Snapshot chunks have a lane of their own behind all other messages: a heartbeat
 * that waited for them would be late and cause an election.
 */
export class PeerQueue {
  readonly #messages: QueuedMessage[] = [];
  readonly #chunks: QueuedMessage[] = [];
  #bytes = 0;

  get size(): number {
    return this.#messages.length + this.#chunks.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the messages that it drops, oldest first. */
  add(envelope: NodeEnvelope): readonly NodeEnvelope[] {
    const bytes = estimateMessageBytes(envelope.message);
    const lane = envelope.message.type === 'install-snapshot' ? this.#chunks : this.#messages;
    lane.push({ envelope, bytes });
    this.#bytes += bytes;
    const dropped: NodeEnvelope[] = [];
    while (this.size > MAX_QUEUED_MESSAGES || (this.#bytes > MAX_QUEUED_BYTES && this.size > 1)) {
      dropped.push(...this.#take(this.#chunks.length > 0 ? this.#chunks : this.#messages, 1));
    }
    return dropped;
  }

  /** Takes the next messages that fit into one frame. Snapshot chunks only come with `withChunks`, and last. */
  takeFrame(withChunks: boolean): readonly NodeEnvelope[] {
    const lane = this.#messages.length > 0 ? this.#messages : withChunks ? this.#chunks : [];
    let frameBytes = 0;
    let count = 0;
    for (const { bytes } of lane) {
      if (count > 0 && frameBytes + bytes > MAX_FRAME_WEIGHT) break;
      frameBytes += bytes;
      count += 1;
    }
    return this.#take(lane, count);
  }

  /** Drops all but the last messages, snapshot chunks first. Returns the dropped ones. */
  keepLast(count: number): readonly NodeEnvelope[] {
    const chunks = this.#take(this.#chunks, Math.max(0, this.size - count));
    return [...chunks, ...this.#take(this.#messages, Math.max(0, this.size - count))];
  }

  #take(lane: QueuedMessage[], count: number): readonly NodeEnvelope[] {
    return lane.splice(0, count).map(({ envelope, bytes }) => {
      this.#bytes -= bytes;
      return envelope;
    });
  }
}

const MESSAGE_OVERHEAD_BYTES = 128;

/** The last append and its size. A leader sends the same one to several followers. */
let lastAppend: { readonly message: LinkMessage; readonly bytes: number } | undefined;

/** An estimate of a message's encoded size. It bounds queues and frames, and need not be exact. */
export function estimateMessageBytes(message: LinkMessage): number {
  switch (message.type) {
    case 'append-entries': {
      if (lastAppend?.message === message) return lastAppend.bytes;
      let bytes = MESSAGE_OVERHEAD_BYTES;
      for (const entry of message.entries) {
        bytes +=
          ENTRY_OVERHEAD_BYTES + (entry.type === 'command' ? commandBytes(entry.command) : MESSAGE_OVERHEAD_BYTES);
      }
      lastAppend = { message, bytes };
      return bytes;
    }
    case 'install-snapshot':
      return MESSAGE_OVERHEAD_BYTES + message.data.length;
    case 'client-request':
      return MESSAGE_OVERHEAD_BYTES + commandBytes(message.command);
    case 'client-reply':
      return MESSAGE_OVERHEAD_BYTES + ('result' in message.outcome ? resultBytes(message.outcome.result) : 0);
    default:
      return MESSAGE_OVERHEAD_BYTES;
  }
}

function resultBytes(result: OperationResult): number {
  if (result.type === 'ok') return result.value?.length ?? 0;
  return result.type === 'mismatch' ? (result.actual?.length ?? 0) : result.message.length;
}
