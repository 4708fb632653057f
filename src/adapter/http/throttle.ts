import type { ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import { Server as SecureServer, TLSSocket } from 'node:tls';
import type { WebSocket } from 'ws';
import { isRecord } from '../../kv/limits.ts';
import { Problem } from './problem.ts';

// Node.js reads all connections that have data before it runs a timer. A burst on many of them would delay heartbeats, and cause an election.

/** Spreads costly work over turns of the event loop, so that the node works in between. A connection has at most one place in a queue. */
export class TurnQueue {
  readonly #waiting: (() => number)[] = [];
  /** The part of the current turn that is used. */
  #used = 0;
  #isNextTurnPlanned = false;

  /** Does the work now, or in a later turn if this one is used up. The work returns the part of a turn that it has used. */
  run(work: () => number): void {
    this.#waiting.push(work);
    this.#runWaiting();
  }

  /** Lets running work continue after all other work. */
  defer(work: () => number): void {
    this.#waiting.push(work);
  }

  /** Gives a request a turn of its own. Rejects with a Problem if the client has gone by then. */
  async wait(response: ServerResponse): Promise<void> {
    await new Promise<void>((resolve) =>
      this.run(() => {
        resolve();
        return 1;
      }),
    );
    if (response.destroyed) throw new Problem('not-executed', 'The connection was closed.');
  }

  #runWaiting(): void {
    while (this.#used < 1) {
      const work = this.#waiting.shift();
      if (work === undefined) return;
      if (!this.#isNextTurnPlanned) setImmediate(() => this.#startTurn());
      this.#isNextTurnPlanned = true;
      const share = work();
      this.#used += share;
    }
  }

  #startTurn(): void {
    this.#used = 0;
    this.#isNextTurnPlanned = false;
    this.#runWaiting();
  }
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
/** The most steps of TLS in one turn. A handshake has up to six, and each record is one. */
const MAX_TLS_STEPS = 48;
/** An unauthenticated connection has no reason to compute many more secrets than those of its handshake. */
const MAX_SECRETS = 12;

/** Gives unauthenticated connections only a part of each turn, whichever protocol they speak. */
export class ConnectionThrottle {
  /** The TCP sockets of the unauthenticated connections, by {@link nameOf}. */
  readonly #sockets = new Map<string, Socket>();
  readonly #reads = new TurnQueue();
  #tlsSteps = 0;

  watch(server: Server): void {
    const isSecure = server instanceof SecureServer;
    server.on('connection', (socket: Socket) => {
      const name = nameOf(socket);
      this.#sockets.set(name, socket);
      socket.on('close', () => this.#sockets.delete(name));
    });
    server.on(isSecure ? 'secureConnection' : 'connection', (socket: Socket) => this.#throttleReads(socket, isSecure));
    // `keylog` reports each secret that TLS has computed.
    const secrets = new WeakMap<Socket, number>();
    server.on('keylog', (_line: Buffer, socket: Socket) => {
      const count = (secrets.get(socket) ?? 0) + 1;
      secrets.set(socket, count);
      if (count > MAX_SECRETS && this.#sockets.has(nameOf(socket))) socket.destroy();
    });
    for (const event of ['keylog', 'secureConnection', 'tlsClientError']) server.on(event, () => this.countTlsStep());
  }

  /** The connection has proved who it is. */
  lift(socket: Socket): void {
    this.#sockets.delete(nameOf(socket));
  }

  /** TLS works before any queue sees the data. So after the last step of a turn, no unauthenticated connection is read in it. */
  countTlsStep(): void {
    if (this.#tlsSteps === 0) setImmediate(() => (this.#tlsSteps = 0));
    this.#tlsSteps += 1;
    if (this.#tlsSteps !== MAX_TLS_STEPS) return;
    const stopped = [...this.#sockets.values()];
    for (const socket of stopped) callIfReading(socket, 'readStop');
    setImmediate(() => {
      for (const socket of stopped) callIfReading(socket, 'readStart');
    });
  }

  #throttleReads(socket: Socket, isSecure: boolean): void {
    const name = nameOf(socket);
    // Its TCP socket has gone, and has no address any more.
    if (!this.#sockets.has(name)) return void socket.destroy();
    const push = socket.push.bind(socket);
    const read = socket._read.bind(socket);
    /** The rest of one read, which has a chunk for each TLS record. */
    let waiting: Buffer[] = [];
    let hasEnded = false;
    const pushSlice = (): number => {
      const [first] = waiting;
      if (first === undefined || socket.destroyed) return 0;
      const data = waiting.length === 1 ? first : Buffer.concat(waiting);
      const slice = this.#sockets.has(name) ? data.subarray(0, SLICE_BYTES) : data;
      waiting = slice.length < data.length ? [data.subarray(slice.length)] : [];
      if (waiting.length > 0) this.#reads.defer(pushSlice);
      push(slice);
      if (hasEnded && waiting.length === 0) push(null);
      return (Math.min(slice.length, SLICE_BYTES) + READ_OVERHEAD_BYTES) / PARSED_TURN_BYTES;
    };
    // After false, the socket reads nothing until the stream asks for more with `_read`.
    socket.push = (data: Buffer | null): boolean => {
      if (waiting.length === 0 && (data === null || !this.#sockets.has(name))) return push(data);
      if (isSecure) this.countTlsStep();
      if (data === null) hasEnded = true;
      else if (waiting.push(data) === 1) this.#reads.run(pushSlice);
      return false;
    };
    socket._read = (size): void => {
      if (waiting.length === 0) read(size);
    };
    parseThroughStream(socket);
  }
}

/** The HTTP parser of Node.js reads past the stream of its socket, until that gets a `data` listener. */
export function parseThroughStream(socket: Socket): void {
  const listener = (): void => undefined;
  socket.on('data', listener).off('data', listener);
}

/** TLS reads past the stream of its TCP socket, so `pause` has no effect. `reading` tells whether the TLS socket wants data. */
function callIfReading(socket: Socket, name: 'readStop' | 'readStart'): void {
  const handle: unknown = Reflect.get(socket, '_handle');
  if (!isRecord(handle) || handle['reading'] !== true) return;
  if (typeof handle[name] === 'function') Reflect.apply(handle[name], handle, []);
}

const names = new WeakMap<Socket, string>();
/** The name of the latest TCP socket between two addresses. A client can connect again from the same port before the first one closes. */
const latestNames = new Map<string, string>();
let connectionCount = 0;

/** The same for a TLS socket and the TCP socket below it, and for no other. */
export function nameOf(socket: Socket): string {
  const known = names.get(socket);
  if (known !== undefined) return known;
  const { remoteAddress, remotePort, localAddress, localPort } = socket;
  const ends = `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
  const name = (socket instanceof TLSSocket ? latestNames.get(ends) : undefined) ?? String((connectionCount += 1));
  names.set(socket, name);
  if (socket instanceof TLSSocket) return name;
  latestNames.set(ends, name);
  socket.on('close', () => latestNames.get(ends) === name && latestNames.delete(ends));
  return name;
}
