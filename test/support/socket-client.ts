import { WebSocket } from 'ws';
import type { ClientRead, ClientReply, ClientRequest, RequestOutcome } from '../../src/kv/client-message.ts';
import type { ClientReadMode, Operation } from '../../src/kv/command.ts';
import type { NodeId } from '../../src/raft/types.ts';
import { AsyncClient } from '../../src/server/node/async-client.ts';
import { MAX_CLIENT_FRAME_BYTES } from '../../src/server/config/limits.ts';
import { ClientFrames, type ClientMessage, decodeClientFrame } from '../../src/server/api/client-frames.ts';
import type { TlsCredentials } from '../../src/server/config/tls-files.ts';

const HANDSHAKE_TIMEOUT_MS = 1_500;
/** A connection is closed after {@link MAX_UNANSWERED_PINGS} pings without an answer. */
const PING_INTERVAL_MS = 500;
const MAX_UNANSWERED_PINGS = 4;

/** Messages that wait for a connection. More are dropped, as if the network had lost them. */
const MAX_WAITING_MESSAGES = 4_096;

export interface SocketClientOptions {
  /** The URL of each node, such as http://127.0.0.1:4101, or several URLs that are tried in turn. */
  readonly nodes: ReadonlyMap<NodeId, string | readonly string[]>;
  readonly token?: string | undefined;
  readonly tls?: Partial<TlsCredentials> | undefined;
  /** For reads without a mode. Default: read-index. */
  readonly readMode?: ClientReadMode;
  /** Default: 1,000. */
  readonly attemptTimeoutMs?: number;
  /** Default: 5,000. */
  readonly deadlineMs?: number;
  /** Default: 20. */
  readonly retryDelayMs?: number;
}

/**
 * A client for many concurrent requests. It has one WebSocket per node and sends requests in batches, mostly to the leader. Writes are
 * numbered, so that each is executed once, however often it is retried.
 */
export class SocketClient {
  readonly #options: SocketClientOptions;
  readonly #connections = new Map<NodeId, Connection>();
  /** The index of the URL to try next, for each node. */
  readonly #nextUrl = new Map<NodeId, number>();
  /** The attempts without a reply, by request id. */
  readonly #sent = new Map<string, { readonly to: NodeId; readonly isRead: boolean }>();
  readonly #client: AsyncClient;

  constructor(options: SocketClientOptions) {
    this.#options = options;
    const { attemptTimeoutMs = 1_000, deadlineMs = 5_000, retryDelayMs = 20, readMode = 'read-index' } = options;
    this.#client = new AsyncClient({
      client: `socket-${crypto.randomUUID()}`,
      nodes: [...options.nodes.keys()],
      attemptTimeoutUs: attemptTimeoutMs * 1_000,
      deadlineUs: deadlineMs * 1_000,
      retryDelayUs: retryDelayMs * 1_000,
      // Followers forward requests instead of refusing them.
      forwarding: true,
      readMode,
      maxInFlight: 1_024,
      maxQueued: 100_000,
      send: (to, message) => {
        this.#sent.set(message.requestId, { to, isRead: message.type === 'client-read' });
        this.#connectionTo(to).send(message);
      },
    });
  }

  /** Executes an operation. Never rejects. */
  submit(operation: Operation): Promise<RequestOutcome> {
    return this.#client.submit(operation);
  }

  close(): void {
    this.#client.close();
    for (const connection of this.#connections.values()) connection.close();
  }

  #handleReply(from: NodeId, reply: ClientReply): void {
    if (this.#sent.get(reply.requestId)?.to === from) this.#sent.delete(reply.requestId);
    this.#client.handleReply(from, reply);
  }

  #connectionTo(node: NodeId): Connection {
    const open = this.#connections.get(node);
    if (open !== undefined && !open.isClosed) return open;
    const urls = [this.#options.nodes.get(node) ?? ''].flat();
    const at = this.#nextUrl.get(node) ?? 0;
    const connection = new Connection(urls[at] ?? '', this.#options, {
      onMessages: (messages) => {
        for (const message of messages) if (message.type === 'client-reply') this.#handleReply(node, message);
      },
      onClose: (wasAlive) => {
        this.#nextUrl.set(node, wasAlive ? 0 : (at + 1) % urls.length);
        // The node may have proposed a command. Its sequence number then prevents a second execution.
        for (const [requestId, { to, isRead }] of this.#sent) {
          const outcome = { type: isRead ? 'not-leader' : 'leadership-lost', leader: undefined } as const;
          if (to === node) this.#handleReply(node, { type: 'client-reply', requestId, outcome });
        }
      },
      // The node has not received the request, so another node can safely get it.
      onUnsent: ({ requestId }) => {
        const outcome = { type: 'not-leader', leader: undefined } as const;
        this.#handleReply(node, { type: 'client-reply', requestId, outcome });
      },
    });
    this.#connections.set(node, connection);
    return connection;
  }
}

interface ConnectionListeners {
  readonly onMessages: (messages: readonly ClientMessage[]) => void;
  /** Called after `onUnsent`. `wasAlive`: the node has sent something. */
  readonly onClose: (wasAlive: boolean) => void;
  /** Called for each message that was never sent. */
  readonly onUnsent: (message: ClientRequest | ClientRead) => void;
}

/** One WebSocket to a node. It is not reopened. */
class Connection {
  readonly #socket: WebSocket;
  readonly #frames: ClientFrames;
  readonly #pingTimer: NodeJS.Timeout;
  #waiting: (ClientRequest | ClientRead)[] = [];
  #unansweredPings = 0;
  #wasAlive = false;

  constructor(url: string, { token, tls }: SocketClientOptions, listeners: ConnectionListeners) {
    this.#socket = new WebSocket(`${url.replace(/^http/, 'ws').replace(/\/$/, '')}/client`, {
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      maxPayload: MAX_CLIENT_FRAME_BYTES,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      perMessageDeflate: false,
      ...tls,
    });
    this.#socket.binaryType = 'nodebuffer';
    this.#pingTimer = setInterval(() => this.#ping(), PING_INTERVAL_MS).unref();
    this.#frames = new ClientFrames((frame) => this.#socket.send(frame));
    const onAlive = (): void => {
      this.#wasAlive = true;
      this.#unansweredPings = 0;
    };
    this.#socket.on('pong', onAlive);
    this.#socket.on('open', () => {
      for (const message of this.#waiting) this.#frames.add(message);
      this.#waiting = [];
    });
    this.#socket.on('message', (data: Buffer) => {
      onAlive();
      const messages = decodeClientFrame(data);
      if ('problem' in messages) this.#socket.terminate();
      else listeners.onMessages(messages);
    });
    // A `close` event follows each error.
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => {
      clearInterval(this.#pingTimer);
      const unsent = this.#waiting;
      this.#waiting = [];
      for (const message of unsent) listeners.onUnsent(message);
      listeners.onClose(this.#wasAlive);
    });
  }

  get isClosed(): boolean {
    return this.#socket.readyState === WebSocket.CLOSING || this.#socket.readyState === WebSocket.CLOSED;
  }

  send(message: ClientRequest | ClientRead): void {
    if (this.#socket.readyState === WebSocket.OPEN) this.#frames.add(message);
    else if (this.#waiting.length < MAX_WAITING_MESSAGES) this.#waiting.push(message);
  }

  close(): void {
    this.#socket.terminate();
  }

  /** Finds network failures, which close no socket by themselves. */
  #ping(): void {
    if (this.#socket.readyState !== WebSocket.OPEN) return;
    if (this.#unansweredPings >= MAX_UNANSWERED_PINGS) return this.#socket.terminate();
    this.#unansweredPings += 1;
    this.#socket.ping();
  }
}
