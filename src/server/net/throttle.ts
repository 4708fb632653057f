import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { MAX_SHORT_CHARACTERS } from '../../host/admission/request-windows.ts';
import { Problem } from './problem.ts';
import { MAX_HOLD_CONNECTIONS, MAX_HOLD_MS } from '../config/limits.ts';

/** Work that takes this long uses up a turn, whatever it reports. */
const TURN_MS = 5;

/**
 * Spreads costly work over turns of the event loop, so that the node works in between. A connection has at most one place in a queue.
 * Groups, such as the addresses of clients, take turns.
 *
 * Node.js reads all connections that have data before it runs a timer. A burst on many of them would delay heartbeats, and cause an election.
 */
export class TurnQueue {
  readonly #waiting = new Map<string | undefined, (() => number)[]>();
  /** The part of the current turn that is used. */
  #used = 0;
  #usedMs = 0;
  #isNextTurnPlanned = false;

  /** Does the work now, or in a later turn if this one is used up. The work returns the part of a turn that it has used. */
  run(work: () => number, group?: string): void {
    this.defer(work, group);
    this.#runWaiting();
  }

  /** Lets running work continue after all other work. */
  defer(work: () => number, group?: string): void {
    if (this.#waiting.get(group)?.push(work) === undefined) this.#waiting.set(group, [work]);
  }

  /** Gives a request a turn of its own. Rejects with a Problem if the client has gone by then. */
  async wait(response: ServerResponse): Promise<void> {
    await new Promise<void>((resolve) =>
      this.run(() => {
        resolve();
        return 1;
      }),
    );
    if (response.destroyed) throw connectionClosed();
  }

  #runWaiting(): void {
    for (const [group, works] of this.#waiting) {
      if (this.#used >= 1) return;
      const work = works.shift();
      this.#waiting.delete(group);
      if (works.length > 0) this.#waiting.set(group, works);
      this.#planNextTurn();
      const startedMs = performance.now();
      const share = work?.() ?? 0;
      this.#usedMs += performance.now() - startedMs;
      this.#used = Math.max(this.#used + share, this.#usedMs / TURN_MS);
    }
  }

  #planNextTurn(): void {
    if (!this.#isNextTurnPlanned) setImmediate(() => this.#startTurn());
    this.#isNextTurnPlanned = true;
  }

  #startTurn(): void {
    this.#usedMs = 0;
    this.#used = 0;
    this.#isNextTurnPlanned = false;
    this.#runWaiting();
  }
}

function connectionClosed(): Problem {
  return new Problem('not-executed', 'The connection was closed.');
}

/** The frames of all clients and pages that one turn reads have about this size. An empty frame takes time too. */
const TURN_BYTES = 131_072;
const FRAME_OVERHEAD_BYTES = 256;
const frames = new TurnQueue();

/**
 * Passes on the frames of a WebSocket in order. The socket is not read while a frame waits for its turn, or while `isFull`.
 * Returns a function to call when the result of `isFull` may have changed.
 */
export function readFrames(
  socket: WebSocket,
  onFrame: (data: Buffer, isBinary: boolean) => void,
  isFull = (): boolean => false,
): () => void {
  let waiting: readonly [data: Buffer, isBinary: boolean] | undefined;
  const update = (): void => {
    if (waiting !== undefined || isFull()) socket.pause();
    else if (socket.isPaused) socket.resume();
  };
  const handleWaiting = (): number => {
    const frame = waiting;
    waiting = undefined;
    // More frames can arrive while the connection is being closed.
    if (frame !== undefined && socket.readyState === socket.OPEN) onFrame(...frame);
    update();
    return ((frame?.[0].length ?? 0) + FRAME_OVERHEAD_BYTES) / TURN_BYTES;
  };
  socket.on('message', (data: Buffer, isBinary) => {
    const earlier = waiting;
    waiting = [data, isBinary];
    // Only the last frame of a read waits, because thousands of short ones would need much memory.
    if (earlier === undefined) frames.run(handleWaiting);
    else if (socket.readyState === socket.OPEN) onFrame(...earlier);
    update();
  });
  return update;
}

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
 * Node.js accepts only one connection per turn of its event loop (findings/node-accepts-one-connection-per-turn.sh). With many busy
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
