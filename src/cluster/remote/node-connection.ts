import type { NodeId } from '../../raft/types.ts';
import {
  ATTACH_PATH,
  ATTACH_PROTOCOL,
  ATTACH_VERSION,
  createNonce,
  type NodeFrame,
  nodeFrameSchema,
  type PageFrame,
  proveToken,
  readFrame,
  TOKEN_PLACE,
  versionConflict,
} from '../../attach/attach-protocol.ts';
import { OPEN, type OpenSocket, type PageSocket } from '../../attach/page-socket.ts';
import { tokenFor, type TokenSource } from '../../attach/token-source.ts';
import { ClockOffset } from './clock-offset.ts';

/** Milliseconds between pings. The first ones come faster, so that the clock offset is known soon. */
const PING_MS = 1_000;
const FIRST_PINGS = 5;
const FIRST_PING_MS = 60;
/** After this time without any frame, a node counts as unreachable, milliseconds. */
const SILENCE_TIMEOUT_MS = 4_000;
/** The backoff before a new round of attempts, milliseconds. */
const MIN_BACKOFF_MS = 200;
const MAX_BACKOFF_MS = 3_000;

/** A frame that concerns more than the connection. */
export type ContentFrame = Exclude<NodeFrame, { readonly type: 'pong' | 'rejected' | 'turned-away' | 'challenge' }>;

export interface NodeConnectionOptions {
  /** `ws://host:port` or `wss://host:port`, tried in turn. */
  readonly addresses: readonly [string, ...string[]];
  readonly token: TokenSource;
  /** The node that should be there. Undefined if it is not known. */
  readonly expected: NodeId | undefined;
  /** Whether other nodes of the cluster have proved that they know the token. Then this one has to prove it too. */
  readonly requiresProof: () => boolean;
  readonly openSocket: OpenSocket;
  /** The page's clock, microseconds since 1970. */
  readonly nowUs: () => number;
  readonly onFrame: (frame: ContentFrame) => void;
  /** The connection was lost or could not be opened. `reason` is a clause. */
  readonly onLost: (reason: string) => void;
  /** The node refuses this page for good. `reason` is a sentence. `needsToken`: the node has asked for a token and got no valid one. */
  readonly onRejected: (reason: string, needsToken: boolean) => void;
  /** Whether the node is known to be paused, which explains its silence. */
  readonly isPaused: () => boolean;
}

/** A page's connection to one node. It reconnects with exponential backoff until it is closed. */
export class NodeConnection {
  readonly clock = new ClockOffset();
  /** Undefined until the node has sent its name. */
  node: NodeId | undefined;
  /** When the page was last attached, on the page's clock, microseconds since 1970. */
  attachedUs = 0;
  /** When it last lost the node after that. Infinity if it never has. */
  lostUs = Infinity;
  /** Events that the node did not send because there were too many. */
  dropped = 0;
  /** The round trips that the node has measured to its peers. */
  peerRoundTripsMs: Readonly<Record<string, number>> | undefined;
  readonly #options: NodeConnectionOptions;
  #addresses: readonly [string, ...string[]];
  /** The index of the current address. */
  #current = 0;
  #socket: PageSocket | undefined;
  #isAttached = false;
  /** The page's random text, and the proof that the node has to send. */
  #nonce = '';
  #expectedProof: string | undefined;
  /** Events from before the first pong. Their times cannot be converted yet. */
  #earlyFrames: ContentFrame[] = [];
  #lastFrameUs = 0;
  #lastPingUs = 0;
  #pingCount = 0;
  readonly #pingedUs = new Map<number, number>();
  #pingTimer: ReturnType<typeof setTimeout> | undefined;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;
  #isClosed = false;

  constructor(options: NodeConnectionOptions) {
    this.#options = options;
    this.#addresses = options.addresses;
    this.#open();
  }

  get address(): string {
    return this.#addresses[this.#current] ?? this.#addresses[0];
  }

  addAddresses(addresses: readonly string[]): void {
    this.#addresses = [...this.#addresses, ...addresses.filter((address) => !this.#addresses.includes(address))];
  }

  get isReady(): boolean {
    return this.#isAttached && this.clock.aheadUs !== undefined && this.#earlyFrames.length === 0;
  }

  /** Returns false if the node is not connected. */
  send(frame: PageFrame): boolean {
    if (!this.#isAttached || this.#socket?.readyState !== OPEN) return false;
    this.#socket.send(JSON.stringify(frame));
    return true;
  }

  /** Ends the backoff. */
  retryNow(): void {
    if (this.#retryTimer === undefined) return;
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    this.#current = 0;
    this.#open();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retryTimer);
    this.#disconnect();
  }

  #open(): void {
    const socket = this.#options.openSocket(`${this.address}${ATTACH_PATH}`);
    this.#socket = socket;
    this.#nonce = createNonce();
    this.#expectedProof = undefined;
    this.#lastFrameUs = this.#options.nowUs();
    const isCurrent = (): boolean => this.#socket === socket;
    socket.addEventListener('open', () => {
      if (!isCurrent()) return;
      const hello = { type: 'hello', protocol: ATTACH_PROTOCOL, version: ATTACH_VERSION } as const;
      socket.send(JSON.stringify({ ...hello, nonce: this.#nonce } satisfies PageFrame));
    });
    socket.addEventListener('message', ({ data }) => {
      if (isCurrent()) this.#receive(data);
    });
    socket.addEventListener('close', () => {
      if (isCurrent()) this.#retry(this.#isAttached ? 'the connection was lost' : 'nothing accepts the connection');
    });
    // A close event follows each error. Node.js throws without a listener.
    socket.addEventListener('error', () => undefined);
    this.#schedulePing();
  }

  #receive(data: unknown): void {
    // Until the page is attached, the time runs from the start of the connection, so that a stranger cannot keep it open.
    if (this.#isAttached) this.#lastFrameUs = this.#options.nowUs();
    const frame = readFrame(nodeFrameSchema, data);
    if (typeof frame === 'string') {
      return this.#reject(
        this.#isAttached
          ? `The node sent a frame that this page cannot read: ${frame}`
          : `The server at ${this.address} is not a Whitewater node, or a version that this page cannot read.`,
      );
    }
    if (frame.type === 'rejected') {
      return this.#reject(frame.reason, !this.#isAttached && this.#expectedProof !== undefined);
    }
    if (frame.type === 'turned-away') return this.#reject(versionConflict(ATTACH_VERSION, 1));
    if (frame.type === 'pong') return this.#handlePong(frame);
    if (frame.type === 'challenge') return this.#prove(frame);
    if (frame.type === 'welcome') {
      const isMissing = frame.proof === undefined && this.#options.requiresProof();
      if (isMissing || frame.proof !== this.#expectedProof) {
        return this.#retry('the program at its address does not know the token');
      }
      this.#isAttached = true;
      this.#lastFrameUs = this.#options.nowUs();
      this.attachedUs = this.#lastFrameUs;
      this.#failures = 0;
      this.node = frame.node;
      this.#pingCount = 0;
      this.#ping();
    }
    if (!this.#isAttached) return this.#retry('the program at its address is not a node');
    // Browsers slow down the timers of a hidden tab, and a node takes a silent tab for asleep.
    if (this.#lastFrameUs - this.#lastPingUs > 2 * PING_MS * 1_000) this.#ping();
    if (frame.type === 'events') this.dropped += frame.dropped ?? 0;
    if (frame.type === 'events' && this.clock.aheadUs === undefined) this.#earlyFrames.push(frame);
    else this.#options.onFrame(frame);
  }

  /** Proves the token only to the right node, because a stopped node's port may belong to another program. */
  #prove({ node, nonce: nodeNonce }: Extract<NodeFrame, { readonly type: 'challenge' }>): void {
    const expected = this.node ?? this.#options.expected ?? node;
    if (node !== expected) return this.#retry(`${node} answers at its address`);
    const token = tokenFor(this.#options.token, this.address);
    if (token === undefined) {
      // The token of a node that has just started may not be saved yet.
      if (this.#options.requiresProof()) return this.#retry('the token for its address is unknown');
      return this.#reject(`This cluster requires a token. It is ${TOKEN_PLACE}`, true);
    }
    const attempt = { node, pageNonce: this.#nonce, nodeNonce };
    this.#expectedProof = proveToken(token, 'node', attempt);
    this.#socket?.send(
      JSON.stringify({ type: 'proof', proof: proveToken(token, 'page', attempt) } satisfies PageFrame),
    );
  }

  #handlePong({ id, atUs, roundTripsMs }: Extract<NodeFrame, { readonly type: 'pong' }>): void {
    this.peerRoundTripsMs = roundTripsMs;
    const sentUs = this.#pingedUs.get(id);
    if (sentUs === undefined) return;
    this.#pingedUs.delete(id);
    this.clock.addSample(sentUs, atUs, this.#options.nowUs());
    const frames = this.#earlyFrames;
    this.#earlyFrames = [];
    for (const frame of frames) this.#options.onFrame(frame);
  }

  #schedulePing(): void {
    clearTimeout(this.#pingTimer);
    const isFirst = this.#isAttached && this.#pingCount < FIRST_PINGS;
    if (!this.#isClosed) this.#pingTimer = setTimeout(() => this.#ping(), isFirst ? FIRST_PING_MS : PING_MS);
  }

  #ping(): void {
    const nowUs = this.#options.nowUs();
    if (nowUs - this.#lastFrameUs > SILENCE_TIMEOUT_MS * 1_000 && !this.#options.isPaused()) {
      return this.#retry(`it has been silent for ${SILENCE_TIMEOUT_MS / 1_000} s`);
    }
    this.#pingCount += 1;
    this.#lastPingUs = nowUs;
    // Pongs may never come, so their number is bounded.
    if (this.#pingedUs.size > FIRST_PINGS * 4) this.#pingedUs.clear();
    if (this.send({ type: 'ping', id: this.#pingCount })) this.#pingedUs.set(this.#pingCount, nowUs);
    this.#schedulePing();
  }

  #reject(reason: string, needsToken = false): void {
    this.close();
    this.#options.onRejected(reason, needsToken);
  }

  #disconnect(): void {
    clearTimeout(this.#pingTimer);
    const socket = this.#socket;
    this.#socket = undefined;
    if (this.#isAttached) this.lostUs = this.#options.nowUs();
    this.#isAttached = false;
    this.#earlyFrames = [];
    this.#pingedUs.clear();
    socket?.close();
  }

  #retry(reason: string): void {
    this.#disconnect();
    if (this.#isClosed) return;
    this.#retryTimer = setTimeout(() => {
      this.#retryTimer = undefined;
      this.#current = (this.#current + 1) % this.#addresses.length;
      this.#open();
    }, this.#backoffMs());
    this.#options.onLost(reason);
  }

  /** Zero until all addresses have been tried. */
  #backoffMs(): number {
    if (this.#current < this.#addresses.length - 1) return 0;
    const backoffMs = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS * 2 ** this.#failures);
    this.#failures = Math.min(this.#failures + 1, 10);
    // Random, so that pages do not reconnect at the same moment.
    return backoffMs * (0.75 + Math.random() / 2);
  }
}
