import { connect, type Socket } from 'node:net';

const FRAME_HEADER_BYTES = 9;
const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const SETTINGS = 4;
const PING = 6;
const GOAWAY = 7;
const WINDOW_UPDATE = 8;
const END_STREAM = 1;
const ACK = 1;
const END_HEADERS = 4;

/** The number of bytes that the server may send without waiting for the client. Large, so that the window is never full. */
const RECEIVE_WINDOW = 2 ** 30;

/** `:method: POST` and `:scheme: http` in the static table of HPACK (RFC 7541). */
const POST_OVER_HTTP = '\x83\x86';
/** Refers to the newest header in the table of the connection. Older ones follow. */
const NEWEST_HEADER = 0xbe;

/** Headers that the server adds to that table. */
const PUT = `\x44${textOf('/etcdserverpb.KV/Put')}`;
const CONTENT_TYPE = `\x5f${textOf('application/grpc')}`;
const TRAILERS = `\x40${textOf('te')}${textOf('trailers')}`;

/**
 * A minimal gRPC client for etcd's `Put` with one connection and one request at a time, so that the benchmark measures the server and
 * not the client. Keys and values must be ASCII, and requests smaller than the window of the server, which is 64 KiB. Like the HTTP
 * client it works with texts, one character a byte: they take less time than many small buffers.
 */
export class LeanGrpc {
  readonly #socket: Socket;
  readonly #authority: string;
  /** The headers that the server knows, the newest first. */
  readonly #table: string[] = [];
  #stream = 1;
  #received = '';
  #hasAnswer = false;
  #settle: (() => void) | undefined;
  #fail: ((error: Error) => void) | undefined;

  constructor(url: string) {
    const { hostname, port, host } = new URL(url);
    this.#authority = `\x41${textOf(host)}`;
    this.#socket = connect(Number(port), hostname).setNoDelay(true);
    this.#socket.setEncoding('latin1').on('data', (text) => this.#receive(String(text)));
    this.#socket.on('error', (error) => this.#fail?.(error));
    const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
    this.#send(preface + frameOf(SETTINGS, 0, 0, '') + frameOf(WINDOW_UPDATE, 0, 0, uint32(RECEIVE_WINDOW)));
  }

  /** Resolves when etcd has committed the write. */
  put(key: string, value: string): Promise<void> {
    return this.#call(PUT, fieldOf(1, key) + fieldOf(2, value));
  }

  close(): void {
    this.#socket.destroy();
  }

  #call(path: string, message: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#settle = resolve;
      this.#fail = reject;
      const stream = this.#stream;
      this.#stream += 2;
      let headers = POST_OVER_HTTP;
      for (const header of [path, this.#authority, CONTENT_TYPE, TRAILERS]) headers += this.#compress(header);
      const body = `\0${uint32(message.length)}${message}`;
      this.#send(frameOf(HEADERS, END_HEADERS, stream, headers) + frameOf(DATA, END_STREAM, stream, body));
    });
  }

  #send(text: string): void {
    this.#socket.write(text, 'latin1');
  }

  /** Returns the header itself the first time, and then its place in the table. */
  #compress(header: string): string {
    const at = this.#table.indexOf(header);
    if (at >= 0) return String.fromCharCode(NEWEST_HEADER + at);
    this.#table.unshift(header);
    return header;
  }

  #receive(text: string): void {
    const received = this.#received + text;
    let at = 0;
    while (received.length >= at + FRAME_HEADER_BYTES) {
      const length = (byteAt(received, at) << 16) | (byteAt(received, at + 1) << 8) | byteAt(received, at + 2);
      const end = at + FRAME_HEADER_BYTES + length;
      if (received.length < end) break;
      this.#handle(byteAt(received, at + 3), byteAt(received, at + 4), received.slice(at + FRAME_HEADER_BYTES, end));
      at = end;
    }
    this.#received = received.slice(at);
  }

  #handle(type: number, flags: number, payload: string): void {
    if (type === SETTINGS && (flags & ACK) === 0) this.#send(frameOf(SETTINGS, ACK, 0, ''));
    if (type === PING && (flags & ACK) === 0) this.#send(frameOf(PING, ACK, 0, payload));
    if (type === RST_STREAM || type === GOAWAY) this.#fail?.(new Error('etcd ended the request.'));
    if (type === DATA && payload.length > 0) this.#hasAnswer = true;
    if (type !== HEADERS || (flags & END_STREAM) === 0) return;
    // An error consists of headers only.
    if (this.#hasAnswer) this.#settle?.();
    else this.#fail?.(new Error('etcd refused the request.'));
    this.#hasAnswer = false;
  }
}

function byteAt(text: string, at: number): number {
  return text.charCodeAt(at);
}

function frameOf(type: number, flags: number, stream: number, payload: string): string {
  return uint32(payload.length).slice(1) + String.fromCharCode(type, flags) + uint32(stream) + payload;
}

function uint32(value: number): string {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 0xff, (value >>> 8) & 0xff, value & 0xff);
}

/** A header's name or value of fewer than 127 characters. */
function textOf(text: string): string {
  return String.fromCharCode(text.length) + text;
}

/** A text field of a protocol buffer. */
function fieldOf(number: number, text: string): string {
  let length = '';
  for (let rest = text.length; rest > 0 || length === ''; rest >>>= 7) {
    length += String.fromCharCode((rest & 0x7f) | (rest > 0x7f ? 0x80 : 0));
  }
  return String.fromCharCode((number << 3) | 2) + length + text;
}
