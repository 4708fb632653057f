import type { IncomingMessage, Server as HttpServer, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Server as SecureServer } from 'node:tls';
import { TransientMap } from '../../../core/base/transient-map.ts';
import { MAX_IDLE_CONNECTIONS } from '../config/limits.ts';
import { resetConnection, tcpSocketOf, trackTcpSockets } from './tcp-sockets.ts';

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

  /** Stops counting a connection: that of a peer after its handshake, or a WebSocket that a parent has passed on to its node. */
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
