import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { TlsCredentials } from '../../../../src/adapter/server/config/tls-files.ts';
import { HttpClient } from '../../../../src/adapter/server/net/http-client.ts';
import { RaftClient } from '../../../../src/adapter/server/raft-store.ts';
import { runInProcess } from '../../../cli/run-in-process.ts';
import { createCertificate } from '../../../support/create-certificate.ts';
import { localAddresses } from '../../../support/localhost.ts';
import { startServer } from '../api/running-server.ts';

/** Clients take it for the address of another machine, but its traffic stays on this one. */
const REMOTE = '[::ffff:7f00:1]';
const hasIpv6 = localAddresses.includes('::1');
const token = 'secret-token-of-the-cluster';
const write = { method: 'PUT', path: '/kv/secret-key', body: 'secret-value' };
const patient = { deadlineMs: 1_200_000 };

async function listen(server: Server): Promise<number> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** Stands for the network. It records what clients send. */
class Wire {
  url = '';
  seen = '';
  #port = 0;
  readonly #sockets = new Set<Socket>();

  static async to(port: number): Promise<Wire> {
    const wire = new Wire();
    wire.#port = port;
    wire.url = `http://${REMOTE}:${await listen(createServer((from) => wire.#pass(from)))}`;
    return wire;
  }

  get requests(): readonly string[] {
    return this.seen.match(/(?:GET|PUT) \/\S*/g) ?? [];
  }

  /** Ends all connections and leads to another server, as a restart does. Resolves when the clients have closed their ends. */
  async switchTo(port: number): Promise<void> {
    this.#port = port;
    await Promise.all(
      [...this.#sockets].map((socket) => new Promise((done) => socket.end().resume().on('close', done))),
    );
    await new Promise(setImmediate);
  }

  #pass(from: Socket): void {
    const port = this.#port;
    const to = connect(port, '127.0.0.1');
    this.#sockets.add(from);
    from.on('close', () => this.#sockets.delete(from)).on('close', () => to.destroy());
    from.on('data', (bytes: Buffer) => {
      if (port === this.#port) this.seen += bytes.toString('latin1');
    });
    from.on('error', () => to.destroy()).pipe(to);
    to.on('error', () => from.destroy()).pipe(from);
  }
}

async function createSelfSigned(): Promise<TlsCredentials> {
  const { cert, key } = await createCertificate('CN=n1.test', { isAuthority: true, hosts: ['127.0.0.1'] });
  return { cert, key, ca: cert };
}

async function startTlsNode(): Promise<number> {
  const node = await startServer(`token: ${token}\n`, await createSelfSigned());
  onTestFinished(node.close);
  return node.port;
}

async function writeTemporary(text: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-plain-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'file'), text);
  return join(folder, 'file');
}

const accept: RequestListener = (_request, response) => response.writeHead(200, { 'whitewater-index': 7 }).end();
const wireTo = async (listener: RequestListener): Promise<Wire> => Wire.to(await listen(createHttpServer(listener)));

function createClient(...urls: readonly string[]): HttpClient {
  const client = new HttpClient({ urls, token, timeoutMs: 600_000 });
  onTestFinished(() => client.close());
  return client;
}

describe.runIf(hasIpv6)('A node with TLS gets no token, key or value in clear', () => {
  it.each(['put secret-key secret-value', 'get secret-key', 'status', 'watch', 'snapshot', 'export-keys'])(
    'from whitewater %s, which says that it needs TLS',
    async (line) => {
      const wire = await Wire.to(await startTlsNode());
      const connection = ['--url', wire.url.replace('http://', ''), '--token-file', await writeTemporary(token)];
      const { code, note } = await runInProcess([...line.split(' '), ...connection]);
      expect(wire.seen).not.toContain('secret');
      expect(note).toContain(`${wire.url} needs TLS. Use https, and name its CA certificate with --ca.`);
      expect(code).toBe(5);
    },
  );

  it('from RaftClient.connect, which fails before its deadline', async () => {
    const wire = await Wire.to(await startTlsNode());
    await expect(RaftClient.connect({ endpoints: wire.url, token, client: patient })).rejects.toMatchObject({
      message: expect.stringContaining('needs TLS') as unknown,
      outcome: 'not-executed',
    });
    expect(wire.seen).not.toContain('secret');
  });

  it('from a RaftClient that was connected before the node got TLS', async () => {
    const plain = await startServer(`token: ${token}\n`);
    onTestFinished(plain.close);
    const [wire, secure] = [await Wire.to(plain.port), await startTlsNode()];
    const client = await RaftClient.connect({ endpoints: wire.url, token, client: patient });
    onTestFinished(() => client.close());
    expect(await client.append('k', 'x')).toBe('x');
    expect(wire.requests.filter((line) => line === 'GET /ready')).toHaveLength(1);
    await wire.switchTo(secure);
    wire.seen = '';
    await vi.waitFor(() => expect(wire.requests.length).toBeGreaterThan(1), 60_000);
    expect(wire.seen).not.toContain('secret');
    await wire.switchTo(plain.port);
    expect(await client.append('k', 'y')).toBe('xy');
  });

  it('from a client that was idle while the node got TLS', async () => {
    const wire = await wireTo(accept);
    const client = createClient(wire.url);
    await client.send(write);
    await wire.switchTo(await startTlsNode());
    wire.seen = '';
    await expect(client.send(write)).rejects.toMatchObject({ kind: 'needs-tls', wasNeverSent: true });
    expect(wire.seen).not.toContain('secret');
  });

  it('from a stream of events, or from a password in the address', async () => {
    const wire = await Wire.to(await startTlsNode());
    const url = wire.url.replace('//', '//user:password@');
    await expect(createClient(url).follow(url, '/events', () => undefined).ended).rejects.toThrow('needs TLS');
    expect(wire.seen).not.toMatch(/authorization/i);
  });

  it('and is named even if a later address is down', async () => {
    const wire = await Wire.to(await startTlsNode());
    await expect(createClient(wire.url, 'http://127.0.0.1:1').send(write)).rejects.toThrow('needs TLS');
  });
});

describe.runIf(hasIpv6)('An address without TLS', () => {
  it.each<[string, RequestListener]>([
    ['status 400', (_request, response) => response.writeHead(400).end()],
    [
      'redirects to https://a.test',
      (_request, response) => response.writeHead(308, { location: 'HTTPS://a.test/ready' }).end(),
    ],
    ['ECONNRESET', (request) => request.socket.destroy()],
  ])('gets no request after "%s", is not said to need TLS, and the next one is tried', async (words, listener) => {
    const [wire, next] = [await wireTo(listener), await wireTo(accept)];
    const sent = createClient(wire.url).send(write);
    await expect(sent).rejects.toThrow(words);
    await expect(sent).rejects.not.toThrow('TLS');
    await expect(sent).rejects.toMatchObject({ wasNeverSent: true });
    expect((await createClient(wire.url, next.url).send(write)).status).toBe(200);
    expect(wire.seen).not.toContain('secret');
  });

  it('gets no request while it is silent', async () => {
    const wire = await wireTo(() => undefined);
    await expect(createClient(wire.url).send({ ...write, timeoutMs: 50 })).rejects.toMatchObject({
      message: `${wire.url} does not respond (timeout after 50 ms).`,
      wasNeverSent: true,
    });
    expect(wire.seen).not.toContain('secret');
  });

  it.each([200, 302, 401, 404, 503])(
    'is asked once if it answers with %i, even if it keeps no connection',
    async (status) => {
      const wire = await wireTo((_request, response) =>
        response.writeHead(status, { location: '/login', connection: 'close' }).end(),
      );
      const client = createClient(wire.url);
      await Promise.all([client.send(write), client.send(write)]);
      await client.send(write);
      expect(wire.requests).toEqual(['GET /ready', ...Array.from({ length: 3 }, () => 'PUT /kv/secret-key')]);
    },
  );

  it('is asked again after a failed connection', async () => {
    const wire = await wireTo((request, response) => {
      if (request.url === '/lost') request.socket.destroy();
      else response.writeHead(200, { connection: 'close' }).end();
    });
    const client = createClient(wire.url);
    await expect(client.send({ ...write, path: '/lost' })).rejects.toMatchObject({ wasNeverSent: false });
    await client.send(write);
    expect(wire.requests).toEqual(['GET /ready', 'PUT /lost', 'GET /ready', 'PUT /kv/secret-key']);
  });

  it('is asked again after the end of a stream', async () => {
    const wire = await wireTo((_request, response) => response.writeHead(200, { connection: 'close' }).end());
    const client = createClient(wire.url);
    await client.follow(wire.url, '/events', () => undefined).ended;
    await client.follow(wire.url, '/events', () => undefined).ended;
    expect(wire.requests).toEqual(['GET /ready', 'GET /events', 'GET /ready', 'GET /events']);
  });

  it('is asked once by a command with several addresses', async () => {
    const wire = await wireTo(accept);
    expect(await runInProcess(['put', 'k', 'v', '--url', `${wire.url},http://127.0.0.1:1`])).toMatchObject({ code: 0 });
    expect(wire.requests).toEqual(['GET /ready', 'PUT /kv/k']);
  });

  it('is not asked if it is a loopback address', async () => {
    const wire = await wireTo(accept);
    await createClient(wire.url.replace(REMOTE, '127.0.0.1')).send(write);
    expect(wire.requests).toEqual(['PUT /kv/secret-key']);
  });
});

it.runIf(hasIpv6)('A proxy with TLS that answers plain HTTP with 400 is said to need TLS', async () => {
  const secure = createHttpsServer(await createSelfSigned(), accept);
  const plain = createHttpServer((_request, response) => response.writeHead(400).end());
  const [securePort, plainPort] = [await listen(secure), await listen(plain)];
  const proxy = createServer((from) =>
    from.once('data', (first: Buffer) => {
      const to = connect(first.includes('HTTP/1.1') ? plainPort : securePort, '127.0.0.1');
      to.write(first);
      from.on('error', () => to.destroy()).pipe(to);
      to.on('error', () => from.destroy()).pipe(from);
    }),
  );
  await expect(createClient(`http://${REMOTE}:${await listen(proxy)}`).send(write)).rejects.toThrow('needs TLS');
});

it('A command asks for an authority only if it has none, and calls a wrong one another cluster’s', async () => {
  const status = ['status', '--url', `https://127.0.0.1:${await startTlsNode()}`];
  expect((await runInProcess(status)).note).toContain('Name its CA certificate with --ca.');
  const { note } = await runInProcess([...status, '--ca', await writeTemporary((await createSelfSigned()).ca)]);
  expect(note).toContain('That authority is probably another cluster’s.');
});
