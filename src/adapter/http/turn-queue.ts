import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { isRecord } from '../../kv/limits.ts';
import { Problem } from './problem.ts';

// Node.js reads all connections that have data before it runs a timer. A burst on many of them would delay heartbeats, and cause an election.

/** Spreads costly work over turns of the event loop, so that the node works in between. */
export class TurnQueue {
  readonly #waiting: { readonly share: number; readonly work: () => void }[] = [];
  /** The part of the current turn that is used. */
  #used = 0;

  /** Does the work now, or in a later turn if this one is used up. `share` is the part of a turn that it uses, above 0. */
  run(share: number, work: () => void): void {
    this.#waiting.push({ share, work });
    this.#runWaiting();
  }

  /** Gives a request a turn of its own. Rejects with a Problem if the client has gone by then. */
  async wait(response: ServerResponse): Promise<void> {
    await new Promise<void>((resolve) => this.run(1, resolve));
    if (response.destroyed) throw new Problem('not-executed', 'The connection was closed.');
  }

  #runWaiting(): void {
    while (this.#used < 1) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      if (this.#used === 0) setImmediate(() => this.#startTurn());
      this.#used += next.share;
      next.work();
    }
  }

  #startTurn(): void {
    this.#used = 0;
    this.#runWaiting();
  }
}

/** The frames of all clients and pages that one turn reads have about this size. An empty frame takes time too. */
const TURN_BYTES = 131_072;
const FRAME_OVERHEAD_BYTES = 256;
const frames = new TurnQueue();

/**
 * Passes on the frames of a WebSocket in order. The socket is not read while its frames wait for their turn, or while `isFull`.
 * Returns a function to call when the result of `isFull` may have changed.
 */
export function readFrames(
  socket: WebSocket,
  onFrame: (data: Buffer, isBinary: boolean) => void,
  isFull = (): boolean => false,
): () => void {
  let waiting = 0;
  const update = (): void => {
    if (waiting > 0 || isFull()) socket.pause();
    else if (socket.isPaused) socket.resume();
  };
  socket.on('message', (data: Buffer, isBinary) => {
    waiting += 1;
    frames.run((data.length + FRAME_OVERHEAD_BYTES) / TURN_BYTES, () => {
      waiting -= 1;
      // More frames can arrive while the connection is being closed.
      if (socket.readyState === socket.OPEN) onFrame(data, isBinary);
      update();
    });
    update();
  });
  return update;
}

/** The data of strangers that one turn parses has about this size. Even a short request takes time. */
const STRANGER_TURN_BYTES = 16_384;
const READ_OVERHEAD_BYTES = 512;
/** Short reads have their own queue, so that `/health` and the first requests of clients do not wait behind long ones. */
const MAX_SHORT_READ_BYTES = 1_024;
const [shortReads, longReads] = [new TurnQueue(), new TurnQueue()];

/** Makes the data that a socket reads wait for a turn while `isStranger`, whichever protocol parses it. */
export function throttleReads(socket: Socket, isStranger: () => boolean): void {
  const push = socket.push.bind(socket);
  /** Null is the end. */
  const waiting: (Buffer | null)[] = [];
  // After false, the socket reads nothing until the stream has got the data and asks for more.
  socket.push = (data: Buffer | null): boolean => {
    if (waiting.length === 0 && !isStranger()) return push(data);
    waiting.push(data);
    const bytes = data?.length ?? 0;
    const queue = bytes <= MAX_SHORT_READ_BYTES ? shortReads : longReads;
    queue.run((bytes + READ_OVERHEAD_BYTES) / STRANGER_TURN_BYTES, () => {
      const next = waiting.shift();
      if (!socket.destroyed) push(next);
    });
    return false;
  };
  parseThroughStream(socket);
}

/** The HTTP parser of Node.js reads past the stream of its socket, until that gets a `data` listener. */
export function parseThroughStream(socket: Socket): void {
  const listener = (): void => undefined;
  socket.on('data', listener).off('data', listener);
}

/** The most steps of TLS handshakes in one turn. A handshake has up to six. */
const MAX_HANDSHAKE_STEPS = 48;

/** Stops reading the connections in a TLS handshake for the rest of a turn that has computed enough of them. */
export class HandshakeThrottle {
  /** The TCP sockets, by a name that their TLS sockets have too. */
  readonly sockets = new Map<string, Socket>();
  #steps = 0;

  countStep(): void {
    if (this.#steps === 0) setImmediate(() => (this.#steps = 0));
    this.#steps += 1;
    if (this.#steps !== MAX_HANDSHAKE_STEPS) return;
    const stopped = [...this.sockets.values()];
    for (const socket of stopped) callHandle(socket, 'readStop');
    setImmediate(() => {
      for (const socket of stopped) callHandle(socket, 'readStart');
    });
  }
}

/** TLS reads past the stream of its TCP socket, so `pause` has no effect. */
function callHandle(socket: Socket, name: 'readStop' | 'readStart'): void {
  const handle: unknown = Reflect.get(socket, '_handle');
  if (isRecord(handle) && typeof handle[name] === 'function') Reflect.apply(handle[name], handle, []);
}
