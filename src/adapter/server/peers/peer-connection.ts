import type { Socket } from 'node:net';
import type { RawData, WebSocket } from 'ws';
import type { NodeId } from '../../../core/raft/types.ts';
import { decodeFrame, type Frame } from './frame.ts';
import type { PeerIdentity } from './handshake.ts';
import { countOf } from '../../../core/base/text.ts';
import type { PeerProcess } from './duplicate-guard.ts';
import { MAX_SILENT_PINGS, PING_MS } from '../config/limits.ts';
import { isError } from '../../../core/base/errors.ts';

/** The end of a ping from a node whose disk is nearly full. */
const DISK_LOW = 'disk-low';

/** WebSocket close code for a frame that breaks the protocol (RFC 6455, 7.4.1). */
const POLICY_VIOLATION = 1008;
/** How long the peer may take to close the connection, milliseconds. */
const CLOSE_TIMEOUT_MS = 1_000;

export interface Traffic {
  readonly frames: number;
  readonly bytes: number;
}

interface ConnectionPorts {
  readonly onFrame: (frame: Frame) => void;
  /** Bytes have arrived that complete no frame. */
  readonly onPartialFrame: () => void;
  /** The number of the last write on the peer's disk. */
  readonly onLastWrite: (lastWrite: number) => void;
  /** The peer has answered a ping that was sent at that time. */
  readonly onPong: (pingedMs: number) => void;
  /** Called when a frame has left the process. */
  readonly onSent: () => void;
  /** Called once. `problem` is a clause, or undefined if a node closed the connection on purpose. */
  readonly onClosed: (problem: string | undefined) => void;
}

export interface ConnectionEnds {
  readonly peer: PeerIdentity;
  readonly process: PeerProcess;
  /** Which of the two nodes dialled. */
  readonly dialer: NodeId;
  /** The connection below the WebSocket. */
  readonly stream: Pick<Socket, 'remoteAddress' | 'bytesRead' | 'on'>;
}

/** Closes the connection, and ends it if the peer does not answer in time. */
export function closeSocket(socket: WebSocket, code?: number, reason?: string): void {
  // Without a listener, an invalid frame in the meantime would end the process.
  socket.on('error', () => socket.terminate()).close(code, reason);
  setTimeout(() => socket.terminate(), CLOSE_TIMEOUT_MS).unref();
}

/** An open WebSocket to an authenticated peer. */
export class PeerConnection {
  readonly ends: ConnectionEnds;
  readonly #socket: WebSocket;
  readonly #ports: ConnectionPorts;
  readonly #openedMs = performance.now();
  #silentPings = 0;
  #bytesAtLastPing = 0;
  #isDiskLow = false;
  #roundTripMs: number | undefined;
  #received: Traffic = { frames: 0, bytes: 0 };
  /** A frame, ping or pong has ended in the latest bytes. */
  #hasWholeFrame = false;
  #isRejected = false;
  #problem: string | undefined;

  constructor(socket: WebSocket, ends: ConnectionEnds, ports: ConnectionPorts) {
    this.#socket = socket;
    this.ends = ends;
    this.#ports = ports;
    socket.binaryType = 'nodebuffer';
    // The WebSocket has its listener already, so it parses the bytes first.
    ends.stream.on('data', () => {
      if (!this.#hasWholeFrame && !this.#isRejected) ports.onPartialFrame();
      this.#hasWholeFrame = false;
    });
    for (const event of ['message', 'ping', 'pong']) socket.on(event, () => (this.#hasWholeFrame = true));
    socket.on('message', this.#onMessage);
    socket.on('pong', this.#onPong);
    socket.on('ping', (data: Buffer) => {
      const [, lastWrite, disk] = data.toString('latin1').split(' ');
      this.#isDiskLow = disk === DISK_LOW;
      ports.onLastWrite(Number(lastWrite));
    });
    socket.on('error', (error) => {
      this.#problem ??= error.message;
    });
    socket.once('close', () => ports.onClosed(this.#problem));
  }

  /** The peer's disk is nearly full. */
  get isDiskLow(): boolean {
    return this.#isDiskLow;
  }

  /** Bytes that have not left the process yet. */
  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  /** The last ping's round trip; undefined before the first reply. */
  get roundTripMs(): number | undefined {
    return this.#roundTripMs;
  }

  get ageMs(): number {
    return performance.now() - this.#openedMs;
  }

  get received(): Traffic {
    return this.#received;
  }

  send(frame: Uint8Array): void {
    this.#socket.send(frame, (error) => {
      if (isError(error)) this.#problem ??= error.message;
      else this.#ports.onSent();
    });
  }

  /**
   * Call every {@link PING_MS}. Tells the peer the number of this node's last write, and if its disk is nearly full. Terminates the connection if the peer has been
   * silent for too long.
   */
  ping(lastWrite: number, isDiskLow: boolean): void {
    // On a slow link, the replies wait behind a large frame.
    const { bytesRead } = this.ends.stream;
    if (bytesRead > this.#bytesAtLastPing) this.#silentPings = 0;
    this.#bytesAtLastPing = bytesRead;
    // Pings are counted instead of time, because a process that was suspended finds its clock ahead.
    if (this.#silentPings >= MAX_SILENT_PINGS) {
      return this.terminate(`the peer was silent for ${countOf(MAX_SILENT_PINGS * PING_MS)} ms`);
    }
    this.#silentPings += 1;
    this.#socket.ping(`${performance.now()} ${lastWrite}${isDiskLow ? ` ${DISK_LOW}` : ''}`);
  }

  close(code?: number, reason?: string): void {
    closeSocket(this.#socket, code, reason);
  }

  /** Ends the connection without waiting for the peer. */
  terminate(problem: string): void {
    this.#problem ??= problem;
    this.#socket.terminate();
  }

  readonly #onMessage = (data: RawData, isBinary: boolean): void => {
    if (this.#isRejected) return;
    if (!isBinary || !(data instanceof Uint8Array)) return this.#reject('the peer sent a text frame');
    this.#received = { frames: this.#received.frames + 1, bytes: this.#received.bytes + data.length };
    const frame = decodeFrame(data);
    if ('problem' in frame) return this.#reject(`the peer sent an invalid frame: ${frame.problem}`);
    this.#ports.onFrame(frame);
  };

  readonly #onPong = (data: Buffer): void => {
    // The peer may send any text, so only a plausible time counts.
    const pingedMs = Number(data.toString('latin1').split(' ')[0]);
    const roundTripMs = performance.now() - pingedMs;
    if (roundTripMs >= 0) this.#ports.onPong(pingedMs);
    if (roundTripMs >= 0 && roundTripMs < MAX_SILENT_PINGS * PING_MS * 2) this.#roundTripMs = roundTripMs;
  };

  /** Closes the connection and ignores everything that still arrives. */
  #reject(problem: string): void {
    this.#problem ??= problem;
    this.#isRejected = true;
    this.close(POLICY_VIOLATION, problem.slice(0, 100));
  }
}
