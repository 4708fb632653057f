import type { ClientReply, ClientRequest } from '../../kv/client-message.ts';
import type { Operation } from '../../kv/command.ts';
import type { KvStateMachine } from '../../kv/state-machine.ts';
import { AdaptiveWindow, MIN_WINDOW_BYTES } from '../../raft/adaptive-window.ts';
import { ENTRY_OVERHEAD_BYTES } from '../../raft/log.ts';
import type { RaftNode } from '../../raft/raft-node.ts';
import { commandBytes } from '../../kv/sizes.ts';
import { TransientMap } from '../../base/transient-map.ts';

/** A forwarded request counts as lost after this time, which leaves its client time for a retry. */
const LOST_AFTER_US = 2_500_000;
/** Longer values take much time to copy, to encode and to send. */
export const MAX_SHORT_CHARACTERS = 4_096;
/** A follower forwards values up to this length even while it lags, so that locks and deletes work there. */
const MAX_TINY_CHARACTERS = 512;
/** All nodes apply waiting commands in one step, and this node then encodes their results. So long results have a fixed limit too. */
export const MAX_RESULT_BYTES = 2_097_152;
/** The windows for long values start small. Otherwise requests on a slow link would reach their deadline after they were accepted. */
const MIN_LONG_BYTES = 49_152;
/**
 * While at most this many bytes are unanswered, a retry is forwarded again, because the first attempt may be lost. With more, the answer is probably
 * just late, and copies would keep the link full.
 */
const MAX_REPEATED_BYTES = 16_384;

/** `in-flight`: the answer to an earlier attempt will serve this one. */
type ForwardingDecision = 'forward' | 'in-flight' | 'busy';

/** `long-result`: the answer can have a long value, however short the request is. */
export type RequestSize = 'tiny' | 'medium' | 'long' | 'long-result';

/** The size of an operation that goes through the log. `valueLength` returns the characters in the current value of a key. */
export function classifyOperation(operation: Operation, valueLength: (key: string) => number): RequestSize {
  const resultCharacters = canReturnValue(operation) ? valueLength(operation.key) : 0;
  if (resultCharacters > MAX_SHORT_CHARACTERS) return 'long-result';
  const characters = Math.max(resultCharacters, countValueCharacters(operation));
  if (characters > MAX_SHORT_CHARACTERS) return 'long';
  // Other appends that are in flight can make the value long.
  return characters > MAX_TINY_CHARACTERS || operation.type === 'append' ? 'medium' : 'tiny';
}

function canReturnValue({ type }: Operation): boolean {
  return type !== 'set' && type !== 'delete';
}

function countValueCharacters(operation: Operation): number {
  if (!('value' in operation)) return 0;
  return operation.value.length + (operation.type === 'compare-and-set' ? (operation.expected?.length ?? 0) : 0);
}

interface WindowOwner {
  readonly core: Pick<RaftNode, 'role' | 'term'>;
  readonly store: Pick<KvStateMachine, 'get' | 'lastApplied'>;
}

/**
 * Limits the requests of a node's clients that the leader has not answered. Forwarded ones share a link with the Raft messages of both
 * nodes, which would otherwise wait behind them, as would their own retries. Each size has its own window, so that none starves another.
 */
export class RequestWindows {
  readonly #node: WindowOwner;
  readonly #windows: Readonly<Record<RequestSize, RequestWindow>>;
  readonly #all: readonly RequestWindow[];

  constructor(node: WindowOwner, halfLifeUs: number) {
    this.#node = node;
    this.#windows = {
      tiny: new RequestWindow(halfLifeUs, MIN_WINDOW_BYTES, Infinity),
      medium: new RequestWindow(halfLifeUs, MIN_WINDOW_BYTES, Infinity),
      long: new RequestWindow(halfLifeUs, MIN_LONG_BYTES, Infinity),
      'long-result': new RequestWindow(halfLifeUs, MIN_LONG_BYTES, MAX_RESULT_BYTES),
    };
    this.#all = Object.values(this.#windows);
  }

  reserveForwarding(nowUs: number, request: ClientRequest): ForwardingDecision {
    return this.#reserve(nowUs, request, this.#classify(request));
  }

  /**
   * Returns false if the request has to wait. The leader's own clients get the same windows for long values as those of a follower, because
   * they would otherwise take all of its room.
   */
  reserveOnLeader(nowUs: number, request: ClientRequest): boolean {
    if (this.#node.core.role !== 'leader') return true;
    const size = this.#classify(request);
    return size === 'tiny' || size === 'medium' || this.#reserve(nowUs, request, size) !== 'busy';
  }

  release(nowUs: number, reply: ClientReply): void {
    // The other nodes could commit the writes of this node's clients faster than it applies them, and leave it far behind.
    const { lastApplied } = this.#node.store;
    for (const window of this.#all) {
      window.release(nowUs, reply, window === this.#windows.tiny ? Infinity : lastApplied);
    }
  }

  clear(): void {
    for (const window of this.#all) window.clear();
  }

  readonly #valueLength = (key: string): number => this.#node.store.get(key)?.length ?? 0;

  #classify({ command }: ClientRequest): RequestSize {
    return 'operation' in command ? classifyOperation(command.operation, this.#valueLength) : 'tiny';
  }

  #reserve(nowUs: number, { requestId, command }: ClientRequest, size: RequestSize): ForwardingDecision {
    const measure = (): number => {
      const hasResult = 'operation' in command && canReturnValue(command.operation);
      const resultCharacters = hasResult ? this.#valueLength(command.operation.key) : 0;
      return ENTRY_OVERHEAD_BYTES + Math.max(commandBytes(command), resultCharacters);
    };
    const window = this.#windows[size];
    window.releaseApplied(nowUs, this.#node.store.lastApplied);
    return window.reserve(nowUs, this.#node.core.term, requestId, measure);
  }
}

class RequestWindow {
  readonly #halfLifeUs: number;
  readonly #minBytes: number;
  readonly #maxBytes: number;
  readonly #window = new AdaptiveWindow();
  /** By request id, the oldest first. */
  readonly #inFlight = new TransientMap<
    string,
    { readonly requestId: string; readonly bytes: number; readonly sentUs: number }
  >();
  /** Answered requests that count until this node has applied them, in the order of the log. */
  #unapplied: { readonly index: number; readonly bytes: number; readonly answeredUs: number }[] = [];
  #bytes = 0;
  #term = 0;

  constructor(halfLifeUs: number, minBytes: number, maxBytes: number) {
    this.#minBytes = minBytes;
    this.#halfLifeUs = halfLifeUs;
    this.#maxBytes = maxBytes;
  }

  /**
   * `measure` returns the bytes of the request or of its reply, whichever are more. It reads whole values, which takes too long for the
   * many retries that are refused. The request need not fit, so that small requests cannot starve large ones.
   */
  reserve(nowUs: number, term: number, requestId: string, measure: () => number): ForwardingDecision {
    if (term !== this.#term) this.clear();
    this.#term = term;
    const maxBytes = Math.min(this.#maxBytes, this.#window.sizeBytes(nowUs, this.#halfLifeUs, this.#minBytes));
    if (this.#bytes >= maxBytes || this.#inFlight.has(requestId)) {
      this.#forgetSentBefore(nowUs - LOST_AFTER_US);
    }
    if (this.#inFlight.has(requestId)) return this.#bytes > MAX_REPEATED_BYTES ? 'in-flight' : 'forward';
    if (this.#bytes >= maxBytes) return 'busy';
    const bytes = measure();
    this.#inFlight.set(requestId, { requestId, bytes, sentUs: nowUs });
    this.#bytes += bytes;
    return 'forward';
  }

  /** Only applied requests enlarge the window, because refused ones come again. Those after `lastApplied` still count. */
  release(nowUs: number, { requestId, outcome }: ClientReply, lastApplied: number): void {
    if (this.#bytes === 0) return;
    const bytes = this.#remove(requestId);
    if (outcome.type !== 'applied' || bytes === 0) return;
    if (outcome.index <= lastApplied) return this.#window.acknowledge(bytes, nowUs, this.#halfLifeUs);
    this.#unapplied.push({ index: outcome.index, bytes, answeredUs: nowUs });
    this.#bytes += bytes;
  }

  releaseApplied(nowUs: number, lastApplied: number): void {
    for (let first = this.#unapplied[0]; first !== undefined; first = this.#unapplied[0]) {
      if (first.index <= lastApplied) this.#window.acknowledge(first.bytes, first.answeredUs, this.#halfLifeUs);
      else if (nowUs - first.answeredUs < LOST_AFTER_US) return;
      this.#unapplied.shift();
      this.#bytes -= first.bytes;
    }
  }

  clear(): void {
    this.#inFlight.clear();
    this.#unapplied = [];
    this.#bytes = 0;
  }

  #forgetSentBefore(untilUs: number): void {
    for (const { requestId, sentUs } of this.#inFlight.values()) {
      if (sentUs >= untilUs) return;
      this.#remove(requestId);
    }
  }

  #remove(requestId: string): number {
    const bytes = this.#inFlight.get(requestId)?.bytes ?? 0;
    this.#inFlight.delete(requestId);
    this.#bytes -= bytes;
    return bytes;
  }
}
