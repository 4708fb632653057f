import type { WebSocket } from 'ws';
import { createNonce, readFrame } from '../protocol/attach-protocol.ts';
import {
  type CallerFrame,
  callerFrameSchema,
  MACHINE_VERSION,
  type MachineRequest,
  type MachineState,
  type Nonces,
  type ParentFrame,
  proveSecret,
} from '../protocol/hosted/machine-protocol.ts';
import { findPlaceError } from '../protocol/hosted/roster.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { ATTACH_TIMEOUT_MS, MAX_GREETING_BYTES } from '../server/config/limits.ts';
import { matchesToken } from '../server/config/token.ts';
import { POLICY_VIOLATION } from '../server/net/web-sockets.ts';

/** Browsers run the timers of a hidden tab only once a minute. */
const SILENCE_TIMEOUT_MS = 90_000;
const MAX_REQUESTS = 16;
const MAX_UNREAD_BYTES = 4 * 1_048_576;

/** One who has proved the secret of the invitation. */
export interface Caller {
  readonly isHost: boolean;
  /** Aborts when the connection ends. */
  readonly signal: AbortSignal;
}

/** The cluster that a parent process serves. */
export interface ServedMachine {
  readonly secret: string;
  readonly hostSecret: string | undefined;
  /** Rejects with the reason for a refusal. */
  handle(request: MachineRequest, caller: Caller): Promise<unknown>;
}

/** A merge would skip them without telling the caller. */
function requireValidPlaces(request: MachineRequest): void {
  const synced = request.type === 'sync' ? request.roster.places : [];
  for (const place of request.type === 'enrol' ? [request.place] : synced) {
    const error = findPlaceError(place);
    if (error !== undefined) throw new Error(error);
  }
}

/** The connection of one page or machine to a parent process (docs/reference/machine-protocol.md). */
export class MachineSession {
  isPage = false;
  /** Undefined until it has proved the secret. */
  caller: Caller | undefined;
  readonly #socket: WebSocket;
  readonly #machine: ServedMachine;
  readonly #onWelcome: () => void;
  readonly #ended = new AbortController();
  #timer: NodeJS.Timeout;
  #nonces: Nonces | undefined;
  #requestCount = 0;

  constructor(socket: WebSocket, machine: ServedMachine, onWelcome: () => void) {
    this.#socket = socket;
    this.#machine = machine;
    this.#onWelcome = onWelcome;
    this.#timer = setTimeout(() => socket.terminate(), ATTACH_TIMEOUT_MS);
    socket.on('message', (data: Buffer) => this.#receive(data));
    socket.on('error', () => socket.terminate());
    socket.on('close', () => {
      clearTimeout(this.#timer);
      this.#ended.abort();
    });
  }

  sendState(state: MachineState): void {
    if (this.caller !== undefined) this.#send({ type: 'state', state });
  }

  /** Sends what is still queued first. */
  close(): void {
    this.#socket.close();
  }

  drop(): void {
    this.#socket.terminate();
  }

  #receive(data: Buffer): void {
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    const isTooLong = this.caller === undefined && data.length > MAX_GREETING_BYTES;
    const frame = isTooLong ? '' : readFrame(callerFrameSchema, data.toString('utf8'));
    if (typeof frame === 'string') return this.#reject('frame');
    if (this.caller === undefined) return this.#greet(frame);
    this.#timer.refresh();
    if (frame.type === 'ping') this.#send({ type: 'pong' });
    else if (frame.type === 'request') void this.#answer(frame.id, frame.request, this.caller);
    else this.#reject('frame');
  }

  #greet(frame: CallerFrame): void {
    const { secret, hostSecret } = this.#machine;
    const nonces = this.#nonces;
    if (frame.type === 'hello' && nonces === undefined) {
      if (frame.version !== MACHINE_VERSION) return this.#reject('version');
      this.isPage = frame.isPage;
      this.#nonces = { pageNonce: frame.nonce, nodeNonce: createNonce() };
      return this.#send({ type: 'challenge', nonce: this.#nonces.nodeNonce });
    }
    if (frame.type !== 'proof' || nonces === undefined) return this.#reject('frame');
    if (!matchesToken(frame.proof, proveSecret(secret, 'page', nonces))) return this.#reject('secret');
    const isHost = hostSecret !== undefined && matchesToken(frame.hostProof, proveSecret(hostSecret, 'page', nonces));
    this.caller = { isHost, signal: this.#ended.signal };
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.drop(), SILENCE_TIMEOUT_MS);
    this.#send({ type: 'welcome', proof: proveSecret(secret, 'node', nonces), isHost });
    this.#onWelcome();
  }

  async #answer(id: number, request: MachineRequest, caller: Caller): Promise<void> {
    this.#requestCount += 1;
    try {
      if (this.#requestCount > MAX_REQUESTS) throw new Error(`More than ${MAX_REQUESTS} requests are in progress.`);
      requireValidPlaces(request);
      this.#send({ type: 'done', id, result: await this.#machine.handle(request, caller) });
    } catch (error) {
      this.#send({ type: 'refused', id, reason: errorMessage(error).slice(0, 2_000) });
    } finally {
      this.#requestCount -= 1;
    }
  }

  #reject(cause: Extract<ParentFrame, { readonly type: 'rejected' }>['cause']): void {
    this.#send({ type: 'rejected', cause });
    this.#socket.close(POLICY_VIOLATION);
  }

  #send(frame: ParentFrame): void {
    if (this.#socket.bufferedAmount > MAX_UNREAD_BYTES) this.drop();
    else if (this.#socket.readyState === this.#socket.OPEN) this.#socket.send(JSON.stringify(frame));
  }
}
