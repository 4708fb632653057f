import type { Socket } from 'node:net';
import { MAX_SHORT_CHARACTERS } from '../../../core/driver/admission/request-windows.ts';
import { connectionClosed } from './problem.ts';
import { MAX_HOLD_CONNECTIONS, MAX_HOLD_MS } from '../config/limits.ts';
import { TurnQueue } from './turn-queue.ts';

/** Requests are held after new connections have waited this long, milliseconds. */
const BACKLOG_MS = 100;
/** Shorter turns accept connections fast enough, milliseconds. */
const SLOW_TURN_MS = 2;
/**
 * With fewer steps per turn, something else makes the turns slow, such as the TLS handshakes of strangers. The arrival of a request is a
 * step, and so is each attempt.
 */
export const MIN_TURN_STEPS = 32;
/** This many bytes of a body take about as long as a step. */
const BYTES_PER_STEP = 2_048;
/** The long bodies that one turn decodes have about this size. */
export const DECODED_TURN_BYTES = 1_048_576;

/**
 * Decides when reads and writes start.
 *
 * Node.js accepts only one connection per turn of its event loop (scripts/upstream-quirks/node-accepts-one-connection-per-turn.sh). With many busy
 * clients, new ones and `/health` would wait for seconds. So while each turn accepts a connection, requests are held now and then.
 * That makes the turns short.
 */
export class RequestScheduler {
  readonly #longBodies = new TurnQueue();
  #isWatching = false;
  #hasAccepted = false;
  #held: (() => void)[] | undefined;
  /** When the backlog began, or when requests were last held or released. */
  #sinceMs = 0;
  #connectionsSince = 0;
  #stepsSince = 0;
  /** The connections that have had a request, and how many of them had their first one since then. */
  readonly #usedSockets = new WeakSet();
  #firstRequestsSince = 0;

  /** Call it for each new connection. */
  countConnection(): void {
    this.#hasAccepted = true;
    this.#connectionsSince += 1;
    if (this.#isWatching) return;
    this.#stepsSince = 0;
    this.#firstRequestsSince = 0;
    this.#isWatching = true;
    this.#sinceMs = performance.now();
    setImmediate(() => this.#endTurn(this.#sinceMs));
  }

  /** Passes a request or its retry to the node now, or when the waiting connections are accepted. */
  runAttempt(attempt: () => void): void {
    this.#stepsSince += 1;
    if (this.#held === undefined) attempt();
    else this.#held.push(attempt);
  }

  /**
   * Returns undefined if the request may start now. Long bodies take turns, because decoding one can take half a millisecond. They wait as
   * bytes, which are outside the heap. Rejects with a Problem if the client has gone by then.
   */
  waitToStart(socket: Pick<Socket, 'destroyed'>, bodyBytes: number): Promise<void> | undefined {
    this.#stepsSince += 1 + Math.floor(bodyBytes / BYTES_PER_STEP);
    if (!this.#usedSockets.has(socket)) {
      this.#usedSockets.add(socket);
      this.#firstRequestsSince += 1;
    }
    const isLong = bodyBytes > MAX_SHORT_CHARACTERS;
    if (!isLong && this.#held === undefined) return undefined;
    return new Promise((resolve, reject) => {
      const start = (): number => {
        if (socket.destroyed) reject(connectionClosed());
        else if (this.#held !== undefined) this.#held.push(enqueue);
        else {
          resolve();
          return bodyBytes / DECODED_TURN_BYTES;
        }
        return 0;
      };
      const enqueue = (): void => void (isLong ? this.#longBodies.run(start) : start());
      enqueue();
    });
  }

  #endTurn(startedMs: number): void {
    const nowMs = performance.now();
    this.#isWatching = this.#hasAccepted;
    this.#hasAccepted = false;
    if (this.#isWatching) setImmediate(() => this.#endTurn(nowMs));
    const held = this.#held;
    const elapsedMs = nowMs - this.#sinceMs;
    const isDue =
      held === undefined
        ? elapsedMs >= BACKLOG_MS
        : elapsedMs >= MAX_HOLD_MS || this.#connectionsSince - this.#firstRequestsSince >= MAX_HOLD_CONNECTIONS;
    if (this.#isWatching && !isDue) return;
    const isBusy = nowMs - startedMs >= SLOW_TURN_MS && this.#stepsSince >= MIN_TURN_STEPS * this.#connectionsSince;
    // Clients that time out in the backlog connect again. If each turn executed one of their old requests, the backlog would never end.
    const isBacklogOfClients = 2 * this.#firstRequestsSince > this.#connectionsSince;
    const shouldHold = this.#isWatching && held === undefined && (isBusy || isBacklogOfClients);
    this.#held = shouldHold ? [] : undefined;
    this.#sinceMs = nowMs;
    this.#connectionsSince = 0;
    this.#stepsSince = 0;
    this.#firstRequestsSince = 0;
    for (const start of held ?? []) start();
  }
}
