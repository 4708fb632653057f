import { once } from 'node:events';
import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server as HttpServer,
  type ServerResponse,
  STATUS_CODES,
} from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex, Readable } from 'node:stream';
import { Server as SecureServer } from 'node:tls';
import type { HostPort } from '../config/cluster-config.ts';
import { defaultHeaders, Problem, refuseUpgrade } from './problem.ts';
import { ConnectionThrottle, parseThroughStream, resetConnection, tcpSocketOf } from './throttle.ts';
import { TransientMap } from '../../base/transient-map.ts';
import { KEEP_ALIVE_MS, LISTEN_BACKLOG, MAX_IDLE_CONNECTIONS, MAX_UNREAD_RESPONSE_BYTES } from '../config/limits.ts';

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
  readonly #throttle = new ConnectionThrottle();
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
      this.#strangers.set(socket, true);
      socket.on('close', () => this.#forget(socket));
      this.#closeIdle();
    });
    this.#throttle.watch(server);
  }

  /** Counts a request until its response is closed. Returns false if the limit is reached. */
  take({ socket }: IncomingMessage, response: ServerResponse): boolean {
    if (socket.destroyed) return true;
    if (!this.takeSocket({ socket })) return false;
    response.on('close', () => this.release({ socket }));
    return true;
  }

  /** Counts a WebSocket, or a request until {@link release}. Returns false if the limit is reached. */
  takeSocket({ socket }: Pick<IncomingMessage, 'socket'>): boolean {
    return socket.destroyed || this.#occupy(tcpSocketOf(socket));
  }

  /** A request has ended. */
  release(request: Pick<IncomingMessage, 'socket'>): void {
    const socket = tcpSocketOf(request.socket);
    const others = (this.#busy.get(socket) ?? 0) - 1;
    if (others > 0) this.#busy.set(socket, others);
    else if (this.#busy.delete(socket) && !socket.destroyed) this.#idle.set(socket, true);
  }

  /** Counts the connection of a peer no longer, once its handshake has succeeded. */
  exempt(request: IncomingMessage): void {
    const socket = tcpSocketOf(request.socket);
    this.#throttle.lift(socket);
    this.#forget(socket);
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
    this.#throttle.lift(socket);
    const others = this.#busy.get(socket);
    if (others === undefined && this.#busy.size >= this.#limit) return false;
    this.#busy.set(socket, (others ?? 0) + 1);
    if (!this.#idle.delete(socket)) this.#strangers.delete(socket);
    this.#closeIdle();
    return true;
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

/** A request that arrived in one piece. */
export interface WholeRequest {
  readonly method: string;
  readonly url: string;
  /** Names are in lower case, and none is given twice. */
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly socket: Socket;
}

/** Returns undefined if the HTTP server has to answer the request. Otherwise resolves to the whole response, and never rejects. */
export type WholeRequestHandler = (request: WholeRequest) => Promise<string> | undefined;

/** Other headers can change how a request is read or answered, so the HTTP server gets requests with them. */
const harmlessHeaders: ReadonlySet<string> = new Set([
  'accept',
  'accept-encoding',
  'accept-language',
  'authorization',
  'content-length',
  'content-type',
  'host',
  'user-agent',
]);
const REQUEST_LINE = /^([A-Z]+) ([\x21-\x7e]+) HTTP\/1\.1$/;
const HEADER_LINE = /^([A-Za-z-]+):([\x20-\x7e]*)$/;
const HEAD_END = '\r\n\r\n';
/** Node.js has the same limit. */
const MAX_HEAD_BYTES = 16_384;

/** The last header lines and their content. A client sends the same ones with most requests. */
let lastHeaders: { readonly lines: string; readonly headers: IncomingHttpHeaders | undefined } | undefined;

/** Returns undefined unless all headers are harmless, and none is given twice. */
function parseHeaders(lines: string): IncomingHttpHeaders | undefined {
  if (lastHeaders?.lines === lines) return lastHeaders.headers;
  const headers: Record<string, string> = {};
  const isHarmless = lines.split('\r\n').every((line) => {
    const [, name = '', value = ''] = HEADER_LINE.exec(line) ?? [];
    const key = name.toLowerCase();
    const isNew = headers[key] === undefined;
    headers[key] = value.trim();
    return isNew && harmlessHeaders.has(key);
  });
  lastHeaders = { lines, headers: isHarmless ? headers : undefined };
  return lastHeaders.headers;
}

/** Returns undefined unless the bytes are exactly one request, with harmless headers only. */
export function parseWholeRequest(bytes: Buffer, socket: Socket): WholeRequest | undefined {
  const headEnd = bytes.indexOf(HEAD_END, 0, 'latin1');
  if (headEnd < 0 || headEnd > MAX_HEAD_BYTES) return undefined;
  const head = bytes.toString('latin1', 0, headEnd);
  const lineEnd = head.indexOf('\r\n');
  const [, method, url] = REQUEST_LINE.exec(head.slice(0, Math.max(0, lineEnd))) ?? [];
  const headers = method === undefined ? undefined : parseHeaders(head.slice(lineEnd + 2));
  if (method === undefined || url === undefined || headers === undefined) return undefined;
  const body = bytes.subarray(headEnd + HEAD_END.length);
  const isWhole = headers['content-length'] === String(body.length) && headers.host !== undefined;
  return isWhole ? { method, url, headers, body, socket } : undefined;
}

const defaultHeaderLines = Object.entries(defaultHeaders)
  .map(([name, value]) => `${name}: ${value}\r\n`)
  .join('');

const keepAliveLines = `connection: keep-alive\r\nkeep-alive: timeout=${KEEP_ALIVE_MS / 1_000}\r\n`;
let lastDate = { second: 0, text: '' };

/** Returns the text of a whole response, on a connection that stays open. */
export function formatResponse(status: number, headers: Readonly<Record<string, string>>, body?: string): string {
  const second = Math.floor(Date.now() / 1_000);
  if (second !== lastDate.second) lastDate = { second, text: new Date(second * 1_000).toUTCString() };
  let text = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${defaultHeaderLines}date: ${lastDate.text}\r\n${keepAliveLines}`;
  for (const name in headers) text += `${name}: ${headers[name]}\r\n`;
  return body === undefined ? `${text}\r\n` : `${text}content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
}

/**
 * Answers whole requests without the HTTP server of Node.js, which needs almost three times as much processor time for each. That server
 * gets a connection for good with the first request that needs it.
 */
export class DirectConnections {
  readonly #handle: WholeRequestHandler;
  /** How long a new connection may take to send a request, milliseconds. */
  readonly #requestMs: number;
  /** Whether a request is in progress on each connection. */
  readonly #isBusy = new Map<Socket, boolean>();
  #isClosing = false;

  /** The server must not listen yet, and must not use TLS. */
  constructor(server: HttpServer, requestMs: number, handle: WholeRequestHandler) {
    this.#handle = handle;
    this.#requestMs = requestMs;
    // The first listener is that of Node.js, which reads requests.
    const [read, ...others] = server.listeners('connection');
    const callAll = (listeners: readonly (typeof read)[], socket: Socket): void => {
      for (const listener of listeners) if (listener !== undefined) Reflect.apply(listener, server, [socket]);
    };
    server.removeAllListeners('connection');
    server.on('connection', (socket: Socket) => {
      callAll(others, socket);
      this.#add(socket, () => callAll([read], socket));
    });
  }

  /** Closes idle connections now, and the others after their response. */
  close(): void {
    this.#isClosing = true;
    for (const [socket, isBusy] of this.#isBusy) if (!isBusy) socket.destroy();
  }

  #add(socket: Socket, passOn: () => void): void {
    /** Arrived before the last request was answered. */
    let early: Buffer | undefined;
    let isUsed = false;
    const release = (unread?: Buffer): void => {
      this.#isBusy.delete(socket);
      // Without a listener, the socket keeps the data for the next one.
      socket.pause().setTimeout(0);
      for (const [event, listener] of Object.entries(listeners)) socket.off(event, listener);
      if (unread !== undefined) socket.unshift(unread);
      passOn();
      parseThroughStream(socket);
      socket.resume();
    };
    const finish = (): void => {
      this.#isBusy.set(socket, false);
      if (this.#isClosing) socket.destroySoon();
      else if (early !== undefined) release(early);
    };
    const respond = (response: string): void => {
      if (!socket.writable) return;
      // A client that reads no responses gets no further ones.
      if (socket.write(response)) finish();
      else socket.once('drain', finish);
    };
    const listeners = {
      data: (bytes: Buffer): void => {
        if (this.#isBusy.get(socket) === true) {
          early = bytes;
          socket.pause();
          return;
        }
        const request = parseWholeRequest(bytes, socket);
        const answer = request && this.#handle(request);
        if (answer === undefined) return release(bytes);
        this.#isBusy.set(socket, true);
        if (!isUsed) socket.setTimeout(KEEP_ALIVE_MS);
        isUsed = true;
        void answer.then(respond);
      },
      timeout: (): void => {
        if (!isUsed) refuseUpgrade(socket, new Problem('request-timeout', 'The request did not arrive in time.'));
        else if (this.#isBusy.get(socket) !== true) socket.destroy();
      },
      end: (): void => void socket.end(),
      error: (): void => void socket.destroy(),
      close: (): void => void this.#isBusy.delete(socket),
    };
    this.#isBusy.set(socket, false);
    socket.setTimeout(this.#requestMs);
    for (const [event, listener] of Object.entries(listeners)) socket.on(event, listener);
  }
}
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

  add(socket: Duplex, response: ServerResponse): void {
    const responses = this.#responses.get(socket) ?? [];
    if (responses.push(response) === 1) this.#responses.set(socket, responses);
    response.once('close', () => responses.splice(responses.indexOf(response), 1));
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
  if (turns === 0) stopReading(socket);
  else setImmediate(() => closeUnlessFinished(socket, response, turns - 1));
}

/** Ends a connection, and parses no more of what has arrived on it. Node.js has no public method for the second part. */
export function stopReading(socket: Duplex): void {
  const parser: unknown = Reflect.get(socket, 'parser');
  // For llhttp, -1 is an error.
  if (typeof parser === 'object' && parser !== null) Reflect.set(parser, 'onIncoming', () => -1);
  socket.destroy();
}
