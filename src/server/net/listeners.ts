import { once } from 'node:events';
import type { IncomingMessage, Server as HttpServer, ServerResponse } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex, Readable } from 'node:stream';
import { Server as SecureServer } from 'node:tls';
import type { HostPort } from '../config/cluster-config.ts';
import { resetConnection, tcpSocketOf, trackTcpSockets } from './tcp-sockets.ts';
import { TransientMap } from '../../base/transient-map.ts';
import { LISTEN_BACKLOG, MAX_IDLE_CONNECTIONS, MAX_UNREAD_RESPONSE_BYTES } from '../config/limits.ts';

/** TCP keep-alive finds connections whose other end is gone. */
export const socketSettings = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000 };

export interface Listeners {
  /** Stops listening. Open connections belong to the server and stay open. */
  close(): void;
}

/**
 * Makes a server listen at more addresses. Passes each connection to the server with a `connection` event, which Node.js allows
 * explicitly. Rejects, and closes all new listeners, if one address is not available.
 */
export async function openListeners(server: Server, addresses: readonly HostPort[]): Promise<Listeners> {
  const listeners: Server[] = [];
  const close = (): void => {
    for (const listener of listeners) listener.close();
  };
  try {
    for (const { host, port } of addresses) {
      // HTTP servers of Node.js allow half-open connections, TLS servers do not.
      const listener = createServer({ ...socketSettings, allowHalfOpen: !(server instanceof SecureServer) });
      listener.on('connection', (socket) => server.emit('connection', socket));
      listeners.push(listener);
      listener.listen(port, host, LISTEN_BACKLOG);
      await once(listener, 'listening');
    }
  } catch (error) {
    close();
    throw error;
  }
  return { close };
}

/**
 * Limits the connections of clients. A client takes a place with a request in progress or a WebSocket, once it has proved who it is.
 * All other connections count as idle: a new connection closes the one that has been idle for longest. Strangers lose theirs first while
 * they have more than half of the room.
 * Connections of peers do not count, so that nodes can always connect to each other.
 */
export class ConnectionLimiter {
  readonly #limit: number;
  /** The TCP sockets of the connections that have never had a place, the oldest first. */
  readonly #strangers = new TransientMap<Socket, true>();
  /** The TCP sockets of clients without a place, the longest idle first. */
  readonly #idle = new TransientMap<Socket, true>();
  /** Requests in progress on each connection with a place. A WebSocket is a request without an end. */
  readonly #busy = new TransientMap<Socket, number>();
  #isClosed = false;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** The connections that count. */
  get size(): number {
    return this.#strangers.size + this.#idle.size + this.#busy.size;
  }

  /** Counts the connections of a server. */
  watch(server: HttpServer): void {
    // TLS servers emit this event too, before the TLS handshake.
    server.on('connection', (socket: Socket) => {
      // A connection comes again after a declined upgrade.
      if (this.#strangers.has(socket) || this.#idle.has(socket) || this.#busy.has(socket)) return;
      this.#strangers.set(socket, true);
      socket.on('close', () => this.#forget(socket));
      this.#closeIdle();
    });
    if (server instanceof SecureServer) trackTcpSockets(server);
  }

  /** Counts a request until its response is closed. Returns false if the limit is reached. */
  take({ socket }: IncomingMessage, response: ServerResponse): boolean {
    if (socket.destroyed) return true;
    const tcpSocket = tcpSocketOf(socket);
    if (!this.#occupy(tcpSocket)) return false;
    response.on('close', () => this.#release(tcpSocket));
    return true;
  }

  /** Counts a WebSocket until it is closed. Returns false if the limit is reached. */
  takeSocket({ socket }: IncomingMessage): boolean {
    return socket.destroyed || this.#occupy(tcpSocketOf(socket));
  }

  /** Counts the connection of a peer no longer, once its handshake has succeeded. */
  exempt(request: IncomingMessage): void {
    this.#forget(tcpSocketOf(request.socket));
  }

  /** Ends idle and new connections. The HTTP server does not know those in a TLS handshake, and would wait for their timeout. */
  close(): void {
    this.#isClosed = true;
    this.#closeIdle();
  }

  #forget(socket: Socket): void {
    this.#strangers.delete(socket);
    this.#idle.delete(socket);
    this.#busy.delete(socket);
  }

  #occupy(socket: Socket): boolean {
    if (socket.destroyed) return true;
    const others = this.#busy.get(socket);
    if (others === undefined && this.#busy.size >= this.#limit) return false;
    this.#busy.set(socket, (others ?? 0) + 1);
    if (!this.#idle.delete(socket)) this.#strangers.delete(socket);
    this.#closeIdle();
    return true;
  }

  #release(socket: Socket): void {
    const others = (this.#busy.get(socket) ?? 0) - 1;
    if (others > 0) this.#busy.set(socket, others);
    else if (this.#busy.delete(socket) && !socket.destroyed) this.#idle.set(socket, true);
  }

  #closeIdle(): void {
    const room = Math.max(this.#limit - this.#busy.size, Math.min(MAX_IDLE_CONNECTIONS, this.#limit));
    const maxIdle = this.#isClosed ? 0 : room;
    while (this.#strangers.size + this.#idle.size > maxIdle) {
      const isStranger = this.#strangers.size > Math.ceil(maxIdle / 2) || this.#idle.size === 0;
      const socket = (isStranger ? this.#strangers : this.#idle).keys().next().value;
      if (socket === undefined) return;
      this.#forget(socket);
      if (isStranger && socket.bytesWritten > MAX_ORPHANED_BYTES) resetConnection(socket);
      else socket.destroy();
    }
  }
}

/** A stranger may leave this much unread data in the system when its connection is closed. */
const MAX_ORPHANED_BYTES = 65_536;

/** All connections together have few enough small responses. */
export const MIN_COUNTED_BYTES = 4_096;

/** Limits the memory of responses that clients do not read. If they exceed the limit, the oldest ones are ended. */
export class UnreadResponses {
  readonly #bytes = new Map<ServerResponse, number>();
  #total = 0;

  add(response: ServerResponse, bytes: number): void {
    if (bytes < MIN_COUNTED_BYTES) return;
    this.#bytes.set(response, bytes);
    this.#total += bytes;
    response.on('close', () => this.#remove(response));
    for (const oldest of this.#bytes.keys()) {
      if (this.#total <= MAX_UNREAD_RESPONSE_BYTES || oldest === response) return;
      this.#remove(oldest);
      oldest.destroy();
    }
  }

  #remove(response: ServerResponse): void {
    this.#total -= this.#bytes.get(response) ?? 0;
    this.#bytes.delete(response);
  }
}

/**
 * Calls `onEnd` with the body, or with undefined once it exceeds `maxBytes`. It copies the chunks into one buffer, because a list of
 * tiny chunks needs far more memory than their content.
 */
export function readBody(request: Readable, maxBytes: number, onEnd: (body: Buffer | undefined) => void): void {
  let body: Buffer | undefined;
  let length = 0;
  const finish = (): void => onEnd(body?.subarray(0, length) ?? Buffer.alloc(0));
  const add = (chunk: Buffer): void => {
    const end = length + chunk.length;
    if (end > maxBytes) {
      request.off('data', add).off('end', finish);
      return onEnd(undefined);
    }
    if (body === undefined) body = chunk;
    else {
      if (end > body.length) body = Buffer.concat([body], Math.min(2 * end, maxBytes));
      chunk.copy(body, length);
    }
    length = end;
  };
  request.on('data', add).on('end', finish);
}

/**
 * With TLS, a response finishes a turn or two of the event loop after it is sent, so the next request can arrive earlier. That request
 * waits at most this many turns, because TLS may still hold data that the client never reads.
 */
const MAX_FINISH_TURNS = 8;

/** The responses in progress on each connection. */
export class OpenResponses {
  /** The oldest first. */
  readonly #responses = new WeakMap<Duplex, ServerResponse[]>();

  count(socket: Duplex): number {
    return this.#responses.get(socket)?.length ?? 0;
  }

  /** Returns the response that has to finish before this one, if there is any. */
  add(socket: Duplex, response: ServerResponse): ServerResponse | undefined {
    const responses = this.#responses.get(socket) ?? [];
    if (responses.push(response) === 1) this.#responses.set(socket, responses);
    response.once('close', () => responses.splice(responses.indexOf(response), 1));
    return responses.at(-2);
  }

  /** Returns true if the only response in progress is sent. Then it calls `onFinish` after that response, or ends the connection. */
  allowBriefWait(socket: Socket, onFinish?: () => void): boolean {
    const [response, next] = this.#responses.get(socket) ?? [];
    if (response?.writableEnded !== true || next !== undefined || tcpSocketOf(socket).writableLength > 0) return false;
    if (onFinish !== undefined) response.once('close', onFinish);
    closeUnlessFinished(socket, response, MAX_FINISH_TURNS);
    return true;
  }
}

function closeUnlessFinished(socket: Duplex, response: ServerResponse, turns: number): void {
  if (response.destroyed) return;
  if (turns === 0) socket.destroy();
  else setImmediate(() => closeUnlessFinished(socket, response, turns - 1));
}
