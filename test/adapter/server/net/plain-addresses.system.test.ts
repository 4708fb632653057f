import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer, type OutgoingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { findEtcd } from '../../../../scripts/programs/etcd.ts';
import { MachineServer } from '../../../../src/adapter/hosted/machine-server.ts';
import type { TlsCredentials } from '../../../../src/adapter/server/config/tls-files.ts';
import { HttpClient } from '../../../../src/adapter/server/net/http-client.ts';
import { RaftClient } from '../../../../src/adapter/server/raft-store.ts';
import { createRandom, nextUint32 } from '../../../../src/core/raft/random.ts';
import { EtcdClient } from '../../../../src/inspect/etcd/etcd-client.ts';
import { runInProcess } from '../../../cli/run-in-process.ts';
import { createCertificate } from '../../../support/create-certificate.ts';
import { eventually } from '../../../support/eventually.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { localAddresses } from '../../../support/localhost.ts';
import { listSeeds } from '../../../support/scale.ts';
import { patient as patientTiming, startServer, startServers } from '../api/running-server.ts';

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
    return this.seen.match(/(?:GET|PUT|POST) \/\S*/g) ?? [];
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

/** The body of a node's answer to `GET /ready`, as release 2.0.0 sends it. */
const READY = '{"status":"ready","node":"n1","role":"leader","leader":"n1"}';
const problemOf = (type: string): string => JSON.stringify({ type: `urn:whitewater:problem:${type}` });
const [ASKED, WRITTEN] = ['GET /ready', 'PUT /kv/secret-key'];

const answerWith =
  (status: number, body = '', headers: OutgoingHttpHeaders = {}): RequestListener =>
  (_request, response) =>
    response.writeHead(status, headers).end(body);
const accept = answerWith(200, READY, { 'whitewater-index': 7 });
const acceptAndClose = answerWith(200, READY, { connection: 'close' });
/** Traefik 3.7.1 answers so to plain HTTP on a route with TLS. */
const refuseAsTraefik = answerWith(404, '404 page not found\n', { connection: 'close' });

/** Stops the wall clock. The returned function moves it. */
function holdClock(): (ms: number) => void {
  let nowMs = Date.now();
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  return (ms) => void (nowMs += ms);
}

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

describe.runIf(hasIpv6)('An address is proven plain by', () => {
  const put = async ({ url }: Wire): Promise<unknown> =>
    runInProcess(['put', 'secret-key', 'v', '--url', url, '--token-file', await writeTemporary(token)]);

  it('a node that is ready', async () => {
    const node = await startServer(`token: ${token}\n`);
    onTestFinished(node.close);
    const wire = await Wire.to(node.port);
    expect(await put(wire)).toMatchObject({ code: 0 });
    expect(wire.requests).toEqual([ASKED, WRITTEN]);
  });

  it('a node that knows no leader', async () => {
    const nodes = await startServers(2, `token: ${token}\n`, undefined, patientTiming);
    for (const node of nodes) onTestFinished(node.close);
    const wire = await Wire.to(nodes[0]?.port ?? 0);
    const client = createClient(wire.url);
    expect((await client.send({ method: 'GET', path: '/status' })).status).toBe(200);
    expect((await client.send({ method: 'GET', path: '/ready' })).body).toContain('problem:not-ready');
  });

  it('host or join whose own node is down, which passes the write to another machine', async () => {
    const node = await startServer(`token: ${token}\n`);
    onTestFinished(node.close);
    const [host, port] = ['127.0.0.1', await reservePorts(1)];
    const parent = await MachineServer.listen({ host, port }, false);
    onTestFinished(() => parent.close());
    parent.serve({
      secret: token,
      hostSecret: undefined,
      handle: () => expect.unreachable(),
      state: () => expect.unreachable(),
      listProcesses: () => expect.unreachable(),
      changeProcess: () => expect.unreachable(),
      findNodes: (reach) => (reach === 'machine' ? [] : [{ host, port: node.port }]),
    });
    expect(await put(await Wire.to(port))).toMatchObject({ code: 0 });
    expect(node.server.node.store.get('secret-key')).toBe('v');
  });

  it.each([
    [200, READY],
    [503, problemOf('not-ready')],
    [403, problemOf('forbidden-host')],
    [400, problemOf('bad-request')],
    [429, problemOf('of-a-later-release')],
  ])('status %i with %s, and is asked once, even if it keeps no connection', async (status, body) => {
    holdClock();
    const wire = await wireTo(answerWith(status, body, { connection: 'close' }));
    const client = createClient(wire.url);
    await Promise.all([client.send(write), client.send(write)]);
    await client.send(write);
    expect(wire.requests).toEqual([ASKED, WRITTEN, WRITTEN, WRITTEN]);
  });
});

describe.runIf(hasIpv6)('A client of etcd', () => {
  function createEtcdClient(url: string): EtcdClient {
    const client = new EtcdClient({ urls: [url] });
    onTestFinished(() => client.close());
    return client;
  }

  it('takes the answer of a real member to GET /version as the proof', async ({ skip }) => {
    const etcd = findEtcd();
    if (etcd === undefined) return skip();
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-plain-'));
    const port = await reservePorts(2);
    const [url, peer] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${port + 1}`];
    const flags = [
      `--data-dir=${folder}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ];
    const member = spawn(etcd, flags, { stdio: 'ignore' });
    const exited = once(member, 'exit');
    onTestFinished(async () => {
      member.kill('SIGKILL');
      await exited;
      await rm(folder, { recursive: true });
    });
    const local = createEtcdClient(url);
    await eventually('etcd takes a write', () =>
      local.run({ type: 'set', key: 'k', value: 'v' }).catch(() => undefined),
    );
    const wire = await Wire.to(port);
    const client = createEtcdClient(wire.url);
    expect(await client.run({ type: 'get', key: 'k' })).toEqual({ type: 'ok', value: 'v' });
    expect(wire.requests).toEqual(['GET /version', 'POST /v3/kv/range']);
  });

  it.each([
    ['Traefik', refuseAsTraefik],
    ['Whitewater', accept],
    ['another program with a version', answerWith(200, '{"version":"3.5.0"}')],
  ])('sends nothing after an answer of %s', async (_name, listener) => {
    const wire = await wireTo(listener);
    await expect(createEtcdClient(wire.url).run({ type: 'set', key: 'k', value: 'v' })).rejects.toMatchObject({
      message: expect.stringMatching(/GET \/version with status .* not an answer of etcd.* may need https/) as unknown,
      wasNeverSent: true,
    });
    expect((await runInProcess(['attach', `--etcd=${wire.url}`])).note).toContain('may need https');
    expect(new Set(wire.requests)).toEqual(new Set(['GET /version']));
  });
});

describe.runIf(hasIpv6)('A proof', () => {
  it.each([
    [9_999, [ASKED, WRITTEN, WRITTEN, WRITTEN]],
    [10_000, [ASKED, WRITTEN, ASKED, WRITTEN, ASKED, WRITTEN]],
    [-10_000, [ASKED, WRITTEN, ASKED, WRITTEN, ASKED, WRITTEN]],
  ])('without a connection lapses ten seconds after the last answer: steps of %i ms', async (stepMs, requests) => {
    const moveClock = holdClock();
    const wire = await wireTo(acceptAndClose);
    const client = createClient(wire.url);
    for (let count = 0; count < 3; count += 1) {
      await client.send(write);
      moveClock(stepMs);
    }
    expect(wire.requests).toEqual(requests);
  });

  it('lasts while a connection is open', async () => {
    const moveClock = holdClock();
    const wire = await Wire.to(await listen(createHttpServer({ keepAliveTimeout: 0 }, accept)));
    const client = createClient(wire.url);
    await client.send(write);
    moveClock(3_600_000);
    await client.send(write);
    expect(wire.requests).toEqual([ASKED, WRITTEN, WRITTEN]);
  });

  it('lasts while a stream is open', async () => {
    const moveClock = holdClock();
    const wire = await wireTo((request, response) =>
      request.url === '/events' ? response.write('line\n') : acceptAndClose(request, response),
    );
    const client = createClient(wire.url);
    await new Promise((onLine) => void client.follow(wire.url, '/events', onLine).ended.catch(() => undefined));
    moveClock(3_600_000);
    await client.send(write);
    expect(wire.requests).toEqual([ASKED, 'GET /events', WRITTEN]);
  });

  it('is not restored by the answer to a public request', async () => {
    const moveClock = holdClock();
    const wire = await wireTo(acceptAndClose);
    const client = new HttpClient({ urls: [wire.url] });
    onTestFinished(() => client.close());
    await client.send(write);
    moveClock(10_000);
    await client.send({ method: 'GET', path: '/health', isPublic: true });
    await client.send(write);
    expect(wire.requests).toEqual([ASKED, WRITTEN, 'GET /health', ASKED, WRITTEN]);
  });

  it.each(listSeeds(50))(
    'follows a model while a node and Traefik take turns at the address (seed %i)',
    async (seed) => {
      const [random, moveClock] = [createRandom(seed, 'proofs'), holdClock()];
      let isNode = true;
      const wire = await wireTo((request, response) => (isNode ? acceptAndClose : refuseAsTraefik)(request, response));
      const client = createClient(wire.url);
      let leftMs = 0;
      for (let step = 0; step < 40; step += 1) {
        const pauseMs = (nextUint32(random) % 6) * 2_500;
        moveClock(pauseMs);
        if (nextUint32(random) % 4 === 0) isNode = !isNode;
        const isProven = pauseMs < leftMs;
        wire.seen = '';
        await client.send(write).catch(() => undefined);
        expect(wire.requests, `step ${step}`).toEqual(isProven ? [WRITTEN] : isNode ? [ASKED, WRITTEN] : [ASKED]);
        leftMs = isNode ? 10_000 : 0;
      }
    },
  );
});

describe.runIf(hasIpv6)('An address without TLS', () => {
  it.each<[string, RequestListener]>([
    ['status 404 ("404 page not found").', refuseAsTraefik],
    ['status 400.', answerWith(400)],
    ['status 401.', answerWith(401)],
    ['status 302.', answerWith(302, '', { location: '/login' })],
    ['status 308 (a redirect to https://a.test).', answerWith(308, '', { location: 'HTTPS://a.test/ready' })],
    ['status 502 (server nginx).', answerWith(502, '<html>\n</html>', { server: 'nginx' })],
    ['status 500.', answerWith(500, '\u001B[2J')],
    ['status 503 ("{"type":"about:blank"}").', answerWith(503, '{"type":"about:blank"}')],
    ['status 200 ("{"status":"ready"}").', answerWith(200, '{"status":"ready"}')],
    ['status 200 ("{"etcdserver":"3.5.0"}").', answerWith(200, '{"etcdserver":"3.5.0"}')],
    ['status 200.', (_request, response) => response.write(' '.repeat(100_000))],
    ['ECONNRESET', (request) => request.socket.destroy()],
  ])('gets no request after %s The next one is tried', async (words, listener) => {
    const [wire, next] = [await wireTo(listener), await wireTo(accept)];
    const sent = createClient(wire.url).send(write);
    await expect(sent).rejects.toThrow(words);
    await expect(sent).rejects.not.toThrow('needs TLS');
    await expect(sent).rejects.toMatchObject({ wasNeverSent: true });
    expect((await createClient(wire.url, next.url).send(write)).status).toBe(200);
    expect(await runInProcess(['put', 'secret-key', 'v', '--url', `${wire.url},${next.url}`])).toMatchObject({
      code: 0,
    });
    expect(wire.seen).not.toContain('secret');
  });

  it('gets no request while its answer is incomplete', async () => {
    const wire = await wireTo((_request, response) => response.write(READY));
    await expect(createClient(wire.url).send({ ...write, timeoutMs: 50 })).rejects.toMatchObject({
      wasNeverSent: true,
    });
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

  it('is asked again after a failed connection', async () => {
    const wire = await wireTo((request, response) => {
      if (request.url === '/lost') request.socket.destroy();
      else acceptAndClose(request, response);
    });
    const client = createClient(wire.url);
    await expect(client.send({ ...write, path: '/lost' })).rejects.toMatchObject({ wasNeverSent: false });
    await client.send(write);
    expect(wire.requests).toEqual(['GET /ready', 'PUT /lost', 'GET /ready', 'PUT /kv/secret-key']);
  });

  it('is asked again after the end of a stream', async () => {
    const wire = await wireTo(acceptAndClose);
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

describe.runIf(hasIpv6)('A proxy that answers both plain HTTP and a handshake, as Traefik does,', () => {
  async function wireToProxy(listener: RequestListener): Promise<Wire> {
    const securePort = await listen(createHttpsServer(await createSelfSigned(), accept));
    const plainPort = await listen(createHttpServer(listener));
    const proxy = createServer((from) =>
      from.once('data', (first: Buffer) => {
        const to = connect(first.includes('HTTP/1.1') ? plainPort : securePort, '127.0.0.1');
        to.write(first);
        from.on('error', () => to.destroy()).pipe(to);
        to.on('error', () => from.destroy()).pipe(from);
      }),
    );
    return Wire.to(await listen(proxy));
  }

  it('gets no secret from a command, which says what answered, even if a later address is down', async () => {
    const wire = await wireToProxy(refuseAsTraefik);
    const flags = ['--url', `${wire.url},http://127.0.0.1:${await reservePorts(1)}`];
    const line = ['put', 'secret-key', 'secret-value', ...flags, '--token-file', await writeTemporary(token)];
    const { code, note } = await runInProcess(line);
    expect(wire.seen).not.toContain('secret');
    expect(note).toContain(
      `${wire.url} answers GET /ready with status 404 ("404 page not found"). That is not an answer of Whitewater, so nothing else was sent. The address may need https.`,
    );
    expect(code).toBe(5);
  });

  it('gets no secret from a RaftClient, which connects once the proxy reaches a node', async () => {
    const wire = await wireToProxy(refuseAsTraefik);
    const node = await startServer(`token: ${token}\n`);
    onTestFinished(node.close);
    const connecting = RaftClient.connect({ endpoints: wire.url, token, client: patient });
    await vi.waitFor(() => expect(wire.requests.length).toBeGreaterThan(1), 60_000);
    expect(wire.seen).not.toContain('secret');
    await wire.switchTo(node.port);
    await (await connecting).close();
  });

  it('gets the request if it passes on the answer of a node', async () => {
    expect((await createClient((await wireToProxy(accept)).url).send(write)).status).toBe(200);
  });
});

it('A command asks for an authority only if it has none, and calls a wrong one another cluster’s', async () => {
  const status = ['status', '--url', `https://127.0.0.1:${await startTlsNode()}`];
  expect((await runInProcess(status)).note).toContain('Name its CA certificate with --ca.');
  const { note } = await runInProcess([...status, '--ca', await writeTemporary((await createSelfSigned()).ca)]);
  expect(note).toContain('That authority is probably another cluster’s.');
});
