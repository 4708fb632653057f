import type { NodeId } from '../raft/types.ts';
import type { ClientRead, ClientReply, ClientRequest } from './client-message.ts';

export const MIN_WINDOW_BYTES = 32_768;
const MAX_WINDOW_BYTES = 4 * 1_048_576;
/** Room beyond the window, so that a bulk load cannot keep other requests out. */
const RESERVE_BYTES = 65_536;
const MAX_DOUBLINGS = 3;
/** Progress is recorded for this many parts of an attempt timeout. */
const PERIODS = 8;
/** After this many attempt timeouts without service, a connection is dialled again. */
const UNSERVED_TIMEOUTS = 2;

/** Offsets count the {@link requestBytes} of all that was sent on the connection. */
interface Connection {
  readonly node: NodeId;
  sent: number;
  delivered: number;
  /** When the newest of the answered copies was sent. */
  answeredSentUs: number;
  /** When a part of a long reply came last. */
  replyPartUs: number;
  /** The last progress, or the first request after all had been delivered. */
  movedUs: number;
  /** The lowest confirmed offset of each recent period, the newest first. */
  readonly progress: { readonly fromUs: number; atUs: number; offset: number }[];
  unservedSinceUs: number;
}

/** One transmission of a request. It ends at `offset`. */
interface Copy {
  readonly connection: Connection;
  readonly offset: number;
  readonly sentUs: number;
}

/** The part of a request that belongs to the pacer. */
export interface PacedRequest {
  copy: Copy | undefined;
  /** Copies that have timed out and are still unanswered, the oldest first. */
  lateCopies: readonly Copy[] | undefined;
}

interface PacerOptions {
  readonly attemptTimeoutUs: number;
  /** The host reports with {@link Pacer.confirm} how much has arrived. Otherwise a copy has left the link when it times out. */
  readonly hasReceipts: boolean;
  /** Asks the host to dial the address of that node again. It must not call the clerk at once. */
  readonly onUnserved?: (node: NodeId) => void;
}

/** An estimate that counts characters. */
export function requestBytes(message: ClientRequest | ClientRead): number {
  const overhead = 40;
  if (message.type === 'client-read') return overhead + message.key.length;
  if (!('operation' in message.command)) return overhead;
  const { operation } = message.command;
  const expected = operation.type === 'compare-and-set' ? (operation.expected?.length ?? 0) : 0;
  return overhead + operation.key.length + ('value' in operation ? operation.value.length : 0) + expected;
}

/**
 * Decides when the clerks of one client may send and repeat requests. It is deterministic.
 *
 * A connection delivers in order, so a reply or a receipt confirms an offset: all before it has arrived. Buffers of the kernel or of a
 * proxy cannot fake that. While offsets before a copy are being confirmed, the copy waits for its turn, and a second one would only wait
 * behind it. So its timeout counts from the last such confirmation. Later offsets do not count, so a lost request is repeated however many
 * others succeed. A dead node confirms nothing, so it is left after one timeout. Undelivered bytes are limited to a window: as much as
 * arrived lately in half a timeout. Other requests stay with their clerk, which drops them at their deadline. The pacer only delays
 * attempts, so it cannot make an outcome untrue.
 *
 * Replies can change their order: a stale read overtakes a write. So a long reply that is arriving may be ahead of the reply to any copy,
 * and counts as progress for all. That ends for a copy when one that was sent a whole timeout later has been answered.
 */
export class Pacer {
  readonly #options: PacerOptions;
  readonly #connections = new Map<NodeId, Connection>();
  #servedUs = -1;
  #countedSinceUs = 0;
  #countedBytes = 0;
  #previousBytes = 0;

  constructor(options: PacerOptions) {
    this.#options = options;
  }

  get windowBytes(): number {
    return Math.min(MAX_WINDOW_BYTES, Math.max(MIN_WINDOW_BYTES, this.#countedBytes, this.#previousBytes));
  }

  /** The node has a new connection or none. Offsets start at 0 again. */
  reset(node: NodeId): void {
    this.#connections.delete(node);
  }

  /** False while the window is full, or a copy of the request is still on its way to that node. */
  maySend(nowUs: number, node: NodeId, { lateCopies }: PacedRequest, usesReserve: boolean): boolean {
    const connection = this.#connections.get(node);
    if (connection === undefined) return true;
    this.#count(nowUs, 0);
    const { sent, delivered } = connection;
    if (lateCopies?.some((copy) => copy.connection === connection && copy.offset > delivered) === true) return false;
    return sent - delivered < this.windowBytes + (usesReserve ? RESERVE_BYTES : 0);
  }

  isStalled(nowUs: number, node: NodeId): boolean {
    return nowUs - (this.#connections.get(node)?.movedUs ?? nowUs) >= this.#options.attemptTimeoutUs;
  }

  /** Returns the timeout of this attempt. It doubles with each copy that the same connection has left unanswered. */
  onSend(nowUs: number, node: NodeId, request: PacedRequest, message: ClientRequest | ClientRead): number {
    const connection = this.#connections.get(node) ?? this.#add(node);
    if (connection.sent === connection.delivered) connection.movedUs = nowUs;
    connection.sent += requestBytes(message);
    request.copy = { connection, offset: connection.sent, sentUs: nowUs };
    const late = request.lateCopies?.filter((copy) => copy.connection === connection).length ?? 0;
    return this.#options.attemptTimeoutUs * (1 << Math.min(late, MAX_DOUBLINGS));
  }

  /** All up to `offset` has arrived at the node. Without an offset: a part of a long reply has come from it. */
  confirm(nowUs: number, node: NodeId, offset?: number): void {
    const connection = this.#connections.get(node);
    if (connection === undefined) return;
    connection.movedUs = nowUs;
    if (offset === undefined) connection.replyPartUs = nowUs;
    else this.#confirm(nowUs, connection, Math.min(connection.sent, offset));
  }

  onReply(nowUs: number, node: NodeId, request: PacedRequest, { outcome }: ClientReply): void {
    const connection = this.#connections.get(node);
    // A reply does not say which copy it answers, so it proves only that the oldest has arrived.
    const copy = request.lateCopies?.find((late) => late.connection === connection) ?? request.copy;
    if (copy === undefined || connection === undefined || copy.connection !== connection) return;
    if (copy === request.copy) request.copy = undefined;
    else request.lateCopies = request.lateCopies?.filter((late) => late !== copy);
    connection.answeredSentUs = Math.max(connection.answeredSentUs, copy.sentUs);
    this.#confirm(nowUs, connection, copy.offset);
    // A node that is cut off still serves stale reads.
    if (outcome.type === 'read' && outcome.via === 'stale') return;
    if (outcome.type === 'applied' || outcome.type === 'read' || outcome.type === 'full') this.#servedUs = nowUs;
    else this.#onUnserved(nowUs, copy);
  }

  /** The time of an attempt is over. Returns its new end if the copy still waits for its turn. Otherwise the copy counts as late. */
  onTimeout(nowUs: number, request: PacedRequest): number | undefined {
    const { copy } = request;
    if (copy === undefined) return undefined;
    const { connection } = copy;
    const { attemptTimeoutUs } = this.#options;
    const confirmedUs = connection.progress.find(({ offset }) => offset < copy.offset)?.atUs ?? -Infinity;
    const isOvertaken = connection.answeredSentUs >= copy.sentUs + attemptTimeoutUs;
    const progressUs = isOvertaken ? confirmedUs : Math.max(confirmedUs, connection.replyPartUs);
    const untilUs = progressUs + attemptTimeoutUs;
    if (progressUs > copy.sentUs && untilUs > nowUs) return untilUs;
    request.copy = undefined;
    request.lateCopies = [...(request.lateCopies ?? []), copy];
    if (!this.#options.hasReceipts) connection.delivered = Math.max(connection.delivered, copy.offset);
    this.#onUnserved(nowUs, copy);
    return undefined;
  }

  #add(node: NodeId): Connection {
    const connection = {
      node,
      sent: 0,
      delivered: 0,
      answeredSentUs: -1,
      replyPartUs: -1,
      movedUs: 0,
      progress: [],
      unservedSinceUs: -1,
    };
    this.#connections.set(node, connection);
    return connection;
  }

  #confirm(nowUs: number, connection: Connection, offset: number): void {
    connection.movedUs = nowUs;
    if (offset > connection.delivered) {
      this.#count(nowUs, offset - connection.delivered);
      connection.delivered = offset;
    }
    const { progress } = connection;
    const newest = progress[0];
    if (newest === undefined || nowUs - newest.fromUs >= this.#options.attemptTimeoutUs / PERIODS) {
      if (progress.length > PERIODS) progress.pop();
      progress.unshift({ fromUs: nowUs, atUs: nowUs, offset });
    } else if (offset <= newest.offset) {
      newest.atUs = nowUs;
      newest.offset = offset;
    }
  }

  #count(nowUs: number, deliveredBytes: number): void {
    const { attemptTimeoutUs } = this.#options;
    const ageUs = nowUs - this.#countedSinceUs;
    if (ageUs >= attemptTimeoutUs / 2) {
      this.#previousBytes = ageUs < attemptTimeoutUs ? this.#countedBytes : 0;
      this.#countedBytes = 0;
      this.#countedSinceUs = nowUs;
    }
    this.#countedBytes += deliveredBytes;
  }

  /** Service on any connection starts the count anew, because a follower that names a reachable leader is no problem. */
  #onUnserved(nowUs: number, { connection, sentUs }: Copy): void {
    if (connection.unservedSinceUs <= this.#servedUs) connection.unservedSinceUs = Math.max(sentUs, this.#servedUs + 1);
    if (nowUs - connection.unservedSinceUs < UNSERVED_TIMEOUTS * this.#options.attemptTimeoutUs) return;
    connection.unservedSinceUs = nowUs;
    this.#options.onUnserved?.(connection.node);
  }
}
