import type { ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { Server as SecureServer, type TLSSocket } from 'node:tls';
import type { WebSocket } from 'ws';
import { MAX_SHORT_CHARACTERS } from '../../host/admission/request-windows.ts';
import { Problem } from './problem.ts';
import { isRecord } from '../../base/guards.ts';
import { MAX_HOLD_CONNECTIONS, MAX_HOLD_MS } from '../config/limits.ts';

// Node.js reads all connections that have data before it runs a timer. A burst on many of them would delay heartbeats, and cause an election.

/** Work that takes this long uses up a turn, whatever it reports. */
const TURN_MS = 5;
/** The most turns that a queue skips in succession. With many more, new connections could displace one before its turn. */
export const MAX_SKIPPED_TURNS = 16;
/** A queue skips turns for at most this long, because skipping gains nothing if other work makes the turns slow. */
const MAX_SKIPPED_MS = 10;

/**
 * Spreads costly work over turns of the event loop, so that the node works in between. A connection has at most one place in a queue.
 * Groups, such as the addresses of clients, take turns.
 */
export class TurnQueue {
  readonly #waiting = new Map<string | undefined, (() => number)[]>();
  /** The part of the current turn that is used. */
  #used = 0;
  #usedMs = 0;
  #isNextTurnPlanned = false;
  #shouldSkipTurn = false;
  #skippedTurns = 0;
  #skippingSinceMs = 0;
  readonly #maxRestMs: number;

  /** After a very long turn, the queue rests for as long as the turn took, up to `maxRestMs`. That leaves time for the node's own work. */
  constructor(maxRestMs = 0) {
    this.#maxRestMs = maxRestMs;
  }

  /** Does the work now, or in a later turn if this one is used up. The work returns the part of a turn that it has used. */
  run(work: () => number, group?: string): void {
    this.defer(work, group);
    this.#runWaiting();
  }

  /** Lets running work continue after all other work. */
  defer(work: () => number, group?: string): void {
    if (this.#waiting.get(group)?.push(work) === undefined) this.#waiting.set(group, [work]);
  }

  /** Does no work in this turn of the event loop, so that it ends soon. */
  skipTurn(): void {
    const nowMs = performance.now();
    if (this.#skippedTurns === 0) this.#skippingSinceMs = nowMs;
    if (this.#skippedTurns >= MAX_SKIPPED_TURNS || nowMs - this.#skippingSinceMs >= MAX_SKIPPED_MS) return;
    this.#shouldSkipTurn = true;
    this.#used = 1;
    this.#planNextTurn();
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
    if (this.#shouldSkipTurn) {
      this.#shouldSkipTurn = false;
      this.#skippedTurns += 1;
      return void setImmediate(() => this.#startTurn());
    }
    this.#skippedTurns = 0;
    const restMs = Math.min(this.#usedMs, this.#maxRestMs);
    this.#usedMs = 0;
    if (restMs > 4 * TURN_MS) return void setTimeout(() => this.#startTurn(), restMs);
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

/** The data of unauthenticated connections that one turn parses has about this size. Even a short request takes time. */
const PARSED_TURN_BYTES = 16_384;
const READ_OVERHEAD_BYTES = 512;
/** They take turns with slices of this size, so that `/health` and the first requests of clients do not wait behind long reads. */
const SLICE_BYTES = 2_048;
/** After a very long turn, they wait at most this long, milliseconds. */
const MAX_REST_MS = 100;

/** Gives unauthenticated connections only a part of each turn, whichever protocol they speak. */
export class ConnectionThrottle {
  readonly #reads = new TurnQueue(MAX_REST_MS);
  /** The TCP sockets of connections that have proved who they are. */
  readonly #lifted = new WeakSet<Socket>();

  watch(server: Server): void {
    server.on('connection', (socket: Socket) => this.#throttleReads(socket));
    if (!(server instanceof SecureServer)) return;
    // Node.js accepts one connection per turn. Behind a flood of handshakes, a peer would wait in the backlog, where addresses take no turns.
    server.on('connection', () => this.#reads.skipTurn());
    decryptThroughStream(server);
  }

  /** The connection has proved who it is. */
  lift(socket: Socket): void {
    this.#lifted.add(socket);
  }

  #throttleReads(socket: Socket): void {
    const address = socket.remoteAddress;
    const push = socket.push.bind(socket);
    const read = socket._read.bind(socket);
    /** The rest of one read. */
    let waiting: Buffer | undefined;
    let hasEnded = false;
    const pushSlice = (): number => {
      if (waiting === undefined || socket.destroyed) return 0;
      const slice = this.#lifted.has(socket) ? waiting : waiting.subarray(0, SLICE_BYTES);
      waiting = slice.length < waiting.length ? waiting.subarray(slice.length) : undefined;
      if (waiting !== undefined) this.#reads.defer(pushSlice, address);
      push(slice);
      if (hasEnded && waiting === undefined) push(null);
      // Otherwise hundreds of new clients would wait for seconds, behind turns that the first ones make slow.
      if (this.#lifted.has(socket)) return pushSlice();
      return (Math.min(slice.length, SLICE_BYTES) + READ_OVERHEAD_BYTES) / PARSED_TURN_BYTES;
    };
    // After false, the socket reads nothing until the stream asks for more with `_read`.
    socket.push = (data: Buffer | null): boolean => {
      if (waiting === undefined && (data === null || this.#lifted.has(socket))) return push(data);
      if (data === null) hasEnded = true;
      else if (waiting !== undefined) waiting = Buffer.concat([waiting, data]);
      else {
        waiting = data;
        this.#reads.run(pushSlice, address);
      }
      return false;
    };
    socket._read = (size): void => {
      if (waiting === undefined) read(size);
    };
    parseThroughStream(socket);
  }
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

/** The HTTP parser of Node.js reads past the stream of its socket, until that gets a `data` listener. */
export function parseThroughStream(socket: Socket): void {
  const listener = (): void => undefined;
  socket.on('data', listener).off('data', listener);
}

/**
 * The most bytes that a client may send in its TLS handshake. That is enough for a chain of four certificates. Node.js verifies all
 * signatures of a chain in one step, even if no known authority has signed it.
 */
export const MAX_HANDSHAKE_BYTES = 12_288;

/** The encrypted data of a TCP socket. Given the socket itself, TLS would read past its stream. */
class EncryptedStream extends Duplex {
  readonly socket: Socket;
  handshakeBytes: number | undefined = 0;

  constructor(socket: Socket) {
    super({ allowHalfOpen: false });
    this.socket = socket;
    socket.on('data', (data: Buffer) => {
      if (this.handshakeBytes !== undefined) this.handshakeBytes += data.length;
      if ((this.handshakeBytes ?? 0) > MAX_HANDSHAKE_BYTES) this.destroy();
      else if (!this.push(data)) socket.pause();
    });
    socket.on('end', () => this.push(null));
    socket.on('error', () => this.destroy());
    // After a regular end, the reader still gets what has arrived.
    socket.on('close', () => socket.readableEnded || this.destroy());
  }

  override _read(): void {
    this.socket.resume();
  }

  override _write(data: Buffer, _encoding: string, done: () => void): void {
    // A failed write closes the socket.
    this.socket.write(data, () => done());
  }

  override _final(done: () => void): void {
    this.socket.end(() => done());
  }

  override _destroy(_error: unknown, done: () => void): void {
    this.socket.destroy();
    done();
  }
}

const tcpSockets = new WeakMap<Socket, Socket>();

/** Returns the TCP socket below a TLS socket of a throttled server, or the socket itself. */
export function tcpSocketOf(socket: Socket): Socket {
  return tcpSockets.get(socket) ?? socket;
}

/** Ends a connection and drops its unsent data, which the system would keep after a regular close. */
export function resetConnection(socket: Socket): void {
  const tcpSocket = tcpSocketOf(socket);
  if (tcpSocket.writable) tcpSocket.resetAndDestroy();
  else tcpSocket.destroy();
}

function decryptThroughStream(server: SecureServer): void {
  // The first listener is that of Node.js, which starts the handshake.
  const [decrypt, ...others] = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', (socket: Socket) => {
    for (const listener of others) Reflect.apply(listener, server, [socket]);
    if (decrypt !== undefined) Reflect.apply(decrypt, server, [new EncryptedStream(socket)]);
  });
  server.prependListener('secureConnection', (socket: TLSSocket) => {
    // Node.js has no public way from a TLS socket to its stream.
    const stream = ['_handle', '_parentWrap', 'stream'].reduce<unknown>(
      (owner, name) => (isRecord(owner) ? owner[name] : undefined),
      socket,
    );
    if (!(stream instanceof EncryptedStream)) return void socket.destroy();
    stream.handshakeBytes = undefined;
    tcpSockets.set(socket, stream.socket);
    Object.defineProperty(socket, 'remoteAddress', { value: stream.socket.remoteAddress });
  });
}
