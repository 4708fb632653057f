import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { MachineServer } from '../../../../src/adapter/hosted/machine-server.ts';
import { defaultLimits } from '../../../../src/adapter/server/config/cluster-config.ts';
import { MAX_UNATTACHED_BYTES } from '../../../../src/adapter/server/config/limits.ts';
import { eventually } from '../../../support/eventually.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { sendText } from '../net/raw-connections.ts';
import { startServer } from './running-server.ts';

const token = 't'.repeat(24);
const headers = { authorization: `Bearer ${token}` };
const CLOSE = 'Connection: close';
/** What Java's HttpClient and `curl --http2` send. */
const H2C = 'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk';

type Limits = Partial<typeof defaultLimits>;

interface Served {
  readonly port: number;
  readonly read: (key: string) => string | undefined;
}

async function startNode(limits: Limits = {}): Promise<Served> {
  const node = await startServer(`token: ${token}\nlimits: ${JSON.stringify(limits)}`);
  onTestFinished(() => node.close());
  return { port: node.port, read: (key) => node.server.node.store.get(key) };
}

/** Its node has the default limits, so that the tests reach those of the parent. */
async function startParent(limits: Limits = {}): Promise<Served & { readonly parent: MachineServer }> {
  const node = await startNode();
  const [host, port] = ['127.0.0.1', await reservePorts(1)];
  const parent = await MachineServer.listen({ host, port }, false, { ...defaultLimits, ...limits });
  onTestFinished(() => parent.close());
  parent.serve({
    secret: token,
    hostSecret: undefined,
    handle: () => expect.unreachable(),
    state: () => expect.unreachable(),
    listProcesses: () => expect.unreachable(),
    changeProcess: () => expect.unreachable(),
    findNodes: () => [{ host, port: node.port }],
  });
  return { port, read: node.read, parent };
}

async function startLocalPort(limits: Limits = {}): Promise<Served> {
  const { parent, read } = await startParent(limits);
  const port = await reservePorts(1);
  await parent.listenLocally(port);
  return { port, read };
}

const formatHead = (line: string, ...fields: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: x', `Authorization: Bearer ${token}`, ...fields, '\r\n'].join('\r\n');
const formatPut = (target: string, value: string, ...fields: string[]): string =>
  formatHead(`PUT ${target}`, `Content-Length: ${value.length}`, ...fields) + value;

/** Resolves to all responses when the server has closed the connection. */
async function send(port: number, requests: string): Promise<string> {
  const { socket, received } = sendText(port, requests);
  await new Promise((resolve) => socket.on('close', resolve));
  return received();
}

async function openSocket(port: number, path: string): Promise<WebSocket> {
  const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, { headers });
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  return socket;
}

function isAnswering(socket: WebSocket): Promise<boolean> {
  if (socket.readyState !== socket.OPEN) return Promise.resolve(false);
  return new Promise((resolve) => {
    socket.once('pong', () => resolve(true)).once('close', () => resolve(false));
    socket.ping();
  });
}

describe.each([
  ['A node', startNode, '/attach'],
  ['The parent process of a machine', startParent, '/machine'],
  ['The local port of a host', startLocalPort, '/machine'],
])('%s', (_name, start, pagePath) => {
  it.each([H2C, 'Connection: Upgrade\r\nUpgrade: TLS/1.2'])('executes requests that offer %j', async (offer) => {
    const { port, read } = await start();
    expect(await send(port, formatPut('/kv/k', 'a', offer))).toContain('HTTP/1.1 204');
    const append = formatHead('POST /kv/k/append', offer, 'Transfer-Encoding: chunked');
    expect(await send(port, `${append}1\r\nb\r\n0\r\n\r\n`)).toContain('HTTP/1.1 204');
    expect(await send(port, formatHead('GET /kv/k', offer))).toMatch(/\r\nab$/);
    expect(await send(port, formatHead('DELETE /kv/k', offer))).toContain('HTTP/1.1 204');
    expect(read('k')).toBeUndefined();
  });

  it('waits for the body of a request that offers an upgrade', async () => {
    const { port, read } = await start();
    const head = formatHead('PUT /kv/k', H2C, 'Expect: 100-continue', 'Content-Length: 2');
    const { socket, received } = sendText(port, head);
    await once(socket, 'data');
    socket.write('ab');
    await once(socket, 'close');
    expect(received()).toMatch(/100 Continue.*HTTP\/1.1 204/s);
    expect(read('k')).toBe('ab');
  });

  it('stores the body of a request that offers an upgrade, and ends the connection without executing later requests', async () => {
    const { port, read } = await start();
    const { socket, received } = sendText(port, formatPut('/kv/k', 'hello', H2C) + formatPut('/kv/second', 'v'));
    socket.once('data', () => socket.write(formatPut('/kv/third', 'v', CLOSE)));
    await new Promise((resolve) => socket.on('close', resolve));
    expect(read('k')).toBe('hello');
    // A further 204 would count as the answer to the second request.
    expect(received().match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 204']);
    expect(received()).toMatch(/connection: close/i);
    await send(port, formatPut('/kv/last', 'v', CLOSE));
    expect([read('second'), read('third')]).toEqual([undefined, undefined]);
  });

  it('does not take the value of a later write for a request, after an offer of an upgrade', async () => {
    const { port, read } = await start();
    const value = formatPut('/kv/inner', 'v', CLOSE);
    const head = formatHead('PUT /kv/outer', `Content-Length: ${value.length}`);
    const offer = formatHead('PUT /kv/k', H2C, 'Expect: 100-continue', 'Content-Length: 2');
    const { socket } = sendText(port, offer);
    await once(socket, 'data');
    await new Promise((resolve) => socket.write(`ab${head}`, resolve));
    await nextTurn();
    socket.write(value);
    await new Promise((resolve) => socket.on('close', resolve));
    await send(port, formatPut('/kv/last', 'v', CLOSE));
    expect([read('k'), read('inner')]).toEqual(['ab', undefined]);
  });

  it('opens a WebSocket only for a GET request', async () => {
    const { port } = await start();
    const key = `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${'A'.repeat(22)}==`;
    const { socket } = sendText(port, formatHead('PUT /client', 'Connection: Upgrade\r\nUpgrade: websocket', key));
    expect(String(await once(socket, 'data'))).toContain('HTTP/1.1 400');
  });

  it('executes the requests of one connection in order', async () => {
    const { port } = await start();
    const requests = formatPut('/kv/k', 'one') + formatPut('/kv/k', 'two') + formatHead('GET /kv/k', CLOSE);
    expect(await send(port, requests)).toMatch(/ 204 .* 204 .* 200 .*two$/s);
  });

  it('refuses writes with a condition or an expiry of etcd or Consul', async () => {
    const { port, read } = await start();
    await send(port, formatPut('/kv/k', 'old', CLOSE));
    const conditions = [
      'cas=0',
      'prevExist=false',
      'a=1&prevValue=x',
      'prev_index=3',
      'acquire=s',
      'release=s',
      '%63as',
    ];
    for (const query of [...conditions, 'ttl=1', 'TTL=1', 'refresh=true', 'lease=7']) {
      for (const line of ['PUT /kv/k', 'DELETE /kv/k', 'POST /kv/k/append', 'POST /kv/k/compare-and-set']) {
        const body = '{"expected":"old","value":"new"}';
        const response = await send(
          port,
          formatHead(`${line}?${query}`, CLOSE, `Content-Length: ${body.length}`) + body,
        );
        expect(response).toContain('HTTP/1.1 400');
        expect(response).toContain(conditions.includes(query) ? 'compare-and-set' : 'Keys do not expire');
      }
    }
    expect(read('k')).toBe('old');
  });

  it('ignores other parameters of a write, and conditions of a read', async () => {
    const { port } = await start();
    expect(await send(port, formatPut('/kv/ttl?_=1&x=cas&constructor', 'v', CLOSE))).toContain('HTTP/1.1 204');
    expect(await send(port, formatHead('GET /kv/ttl?cas=0', CLOSE))).toMatch(/\r\nv$/);
  });

  it.each([
    ['too many headers', formatHead('GET /health', CLOSE, ...Array<string>(100).fill('a: 1')), 431],
    ['a target that is too long', formatHead(`GET /?${'x'.repeat(2_048)}`, CLOSE), 413],
    ['text that is not HTTP', 'hello\r\n\r\n', 400],
    ['a request without the token', `GET /kv/k HTTP/1.1\r\nHost: x\r\n${H2C}\r\n\r\n`, 401],
  ])('answers %s with a problem', async (_what, request, status) => {
    expect(await send((await start()).port, request)).toContain(`"status":${status}`);
  });

  it('closes a connection that sends no request in time', async () => {
    expect(await send((await start({ requestMs: 100 })).port, '')).toContain('"status":408');
  });

  it('refuses a client while all connections are in use, and still answers /health', async () => {
    const { port } = await start({ connections: 1 });
    await once(sendText(port, formatHead('GET /events')).socket, 'data');
    expect(await send(port, formatPut('/kv/k', 'v', CLOSE))).toContain('"outcome":"not-executed"');
    expect(await send(port, formatHead('GET /health', CLOSE))).toContain('HTTP/1.1 200');
  });

  it('closes idle connections of strangers for new ones, and keeps the WebSocket of a client', async () => {
    const { port } = await start({ connections: 2, requestMs: 600_000 });
    const client = await openSocket(port, '/client');
    const strangers = Array.from({ length: 6 }, () => sendText(port, '').socket);
    await eventually('four are closed', () => strangers.filter(({ closed }) => closed).length >= 4 || undefined);
    expect(await send(port, formatPut('/kv/k', 'v', CLOSE))).toContain('HTTP/1.1 204');
    expect(await isAnswering(client)).toBe(true);
  });

  it('disconnects a page that sends too much before it proves the secret', async () => {
    const page = await openSocket((await start()).port, pagePath);
    page.send('x'.repeat(MAX_UNATTACHED_BYTES), { fin: false });
    // The first ping can arrive in the same read as the text.
    await isAnswering(page);
    expect(await isAnswering(page)).toBe(false);
  });
});
