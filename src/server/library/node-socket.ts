import { once } from 'node:events';
import { WebSocket } from 'ws';
import type { ClientRead, ClientReply, ClientRequest } from '../../kv/client-message.ts';
import { ClientFrames, decodeClientFrame } from '../api/client-frames.ts';
import { FLAT_HEADER } from '../api/flat-messages.ts';
import { MAX_CLIENT_FRAME_BYTES } from '../config/limits.ts';
import { lookupHost } from '../net/host-resolver.ts';
import type { ClientSettings } from './client-options.ts';

const PING_INTERVAL_MS = 1_000;
/** Pings are counted instead of seconds, so that a program which blocks its event loop keeps its connections. */
const MAX_UNANSWERED_PINGS = 3;
/** Without a limit, retries would pile up on a slow network. */
const MAX_UNSENT_BYTES = 16 * 1_048_576;

/** One WebSocket to `/client` of a node. It closes itself if the node is silent, and is not reopened. */
export class NodeSocket {
  /** Rejects if the socket closes before it has opened. */
  readonly opened: Promise<unknown>;
  readonly closed: Promise<unknown>;
  readonly #socket: WebSocket;
  readonly #frames: ClientFrames;
  #unansweredPings = 0;

  constructor(url: string, { token, tls }: ClientSettings, onReply: (reply: ClientReply) => void) {
    const options = {
      ...tls,
      headers: { [FLAT_HEADER]: '1', ...(token !== undefined && { authorization: `Bearer ${token}` }) },
      lookup: lookupHost,
      maxPayload: MAX_CLIENT_FRAME_BYTES,
      perMessageDeflate: false,
    };
    const socket = new WebSocket(`${url.replace(/^http/, 'ws')}/client`, options);
    this.#socket = socket;
    this.#frames = new ClientFrames((frame) => socket.send(frame));
    this.opened = once(socket, 'open');
    const timer = setInterval(() => this.#ping(), PING_INTERVAL_MS);
    this.closed = new Promise((resolve) => socket.once('close', resolve)).finally(() => clearInterval(timer));
    socket.once('upgrade', ({ headers }) => (this.#frames.isFlat = FLAT_HEADER in headers));
    socket.on('error', () => socket.terminate());
    socket.on('pong', () => (this.#unansweredPings = 0));
    socket.on('message', (data: Buffer) => {
      this.#unansweredPings = 0;
      const messages = decodeClientFrame(data);
      if ('problem' in messages) return socket.terminate();
      for (const message of messages) if (message.type === 'client-reply') onReply(message);
    });
  }

  get canSend(): boolean {
    return this.#socket.readyState === WebSocket.OPEN && this.#socket.bufferedAmount < MAX_UNSENT_BYTES;
  }

  send(message: ClientRequest | ClientRead): void {
    this.#frames.add(message);
  }

  close(): void {
    this.#socket.terminate();
  }

  /** A failed network closes no socket by itself. This also ends a handshake that hangs. */
  #ping(): void {
    if (this.#unansweredPings >= MAX_UNANSWERED_PINGS) return this.close();
    this.#unansweredPings += 1;
    if (this.#socket.readyState === WebSocket.OPEN) this.#socket.ping();
  }
}
