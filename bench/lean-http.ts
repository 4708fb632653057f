import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type Socket } from 'node:net';

type Method = 'GET' | 'PUT' | 'POST';

/** The headers of a request with each method: names and values, in their order. */
export type FetchHeaders = ReadonlyMap<string, readonly (readonly [name: string, value: string])[]>;

/** Returns the headers that `fetch` sends if it is given these. It asks a server of its own for them. */
export async function recordFetchHeaders(headers: Readonly<Record<string, string>> = {}): Promise<FetchHeaders> {
  const recorded = new Map<string, (readonly [string, string])[]>();
  const server = createServer(({ method = '', rawHeaders }, response) => {
    recorded.set(
      method,
      rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name, rawHeaders[at + 1] ?? ''] as const] : [])),
    );
    response.writeHead(204).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  const url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}/`;
  try {
    await fetch(url, { headers });
    for (const method of ['PUT', 'POST']) await fetch(url, { method, headers, body: 'text' });
  } finally {
    server.close().closeAllConnections();
  }
  return recorded;
}

/**
 * A minimal HTTP/1.1 client with one persistent connection, so that the benchmark measures the server and not the client. It sends the
 * same bytes as `fetch`, and understands only replies with a content-length or without a body.
 */
export class LeanHttp {
  readonly #socket: Socket;
  /** The header lines for each method, split where the length of the body belongs. */
  readonly #headers = new Map<string, readonly string[]>();
  #received = '';
  #settle: ((status: number) => void) | undefined;
  #fail: ((error: Error) => void) | undefined;

  constructor(url: string, headers: FetchHeaders) {
    const { host, hostname, port } = new URL(url);
    const ownValues: Readonly<Record<string, string>> = { host, 'content-length': '\0' };
    for (const [method, fields] of headers) {
      const lines = fields.map(([name, value]) => `${name}: ${ownValues[name.toLowerCase()] ?? value}\r\n`);
      this.#headers.set(method, lines.join('').split('\0'));
    }
    this.#socket = connect(Number(port), hostname).setNoDelay(true);
    this.#socket.setEncoding('latin1').on('data', (text) => this.#receive(String(text)));
    this.#socket.on('error', (error) => this.#fail?.(error));
  }

  /** Resolves to the status of the reply. */
  send(method: Method, path: string, body = ''): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#settle = resolve;
      this.#fail = reject;
      const headers = this.#headers.get(method)?.join(String(Buffer.byteLength(body)));
      this.#socket.write(`${method} ${path} HTTP/1.1\r\n${headers}\r\n${body}`);
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(text: string): void {
    this.#received += text;
    const headEnd = this.#received.indexOf('\r\n\r\n');
    if (headEnd < 0) return;
    const head = this.#received.slice(0, headEnd);
    const length = Number(/content-length: *(\d+)/i.exec(head)?.[1] ?? 0);
    if (this.#received.length < headEnd + 4 + length) return;
    this.#received = '';
    this.#settle?.(Number(head.slice(9, 12)));
  }
}
