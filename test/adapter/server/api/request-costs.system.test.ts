import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { pack } from 'msgpackr';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { HttpClient } from '../../../../src/adapter/server/net/http-client.ts';
import { KeyLister } from '../../../../src/adapter/server/node/key-lister.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { ConnectionLimiter } from '../../../../src/adapter/server/net/connection-limiter.ts';

const token = 't'.repeat(24);
const headers = { authorization: `Bearer ${token}` };
const AUTHORIZED = `Authorization: Bearer ${token}`;
const CHUNKED = 'Transfer-Encoding: chunked';
const UPGRADE = 'Connection: Upgrade\r\nUpgrade: websocket';
let node: RunningServer;

beforeAll(async () => {
  node = await startServer(`token: ${token}\nlimits: { bodyBytes: 70000 }\n`);
});
afterEach(() => {
  vi.restoreAllMocks();
});
afterAll(() => node.close());

const formatHead = (line: string, ...fields: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: x', ...fields, '\r\n'].join('\r\n');

/** Resolves to all responses when the node has closed the connection. */
function send(requests: string): Promise<string> {
  const socket = connect(node.port, '127.0.0.1');
  socket.write(requests);
  return text(socket);
}

describe('A node', () => {
  it.each([
    ['OPTIONS /x', 204],
    ['POST /nowhere', 404],
    ['PUT /kv/x', 401],
    ['GET /health', 200],
  ])('answers %s of a stranger without waiting for its chunks, and closes the connection', async (line, status) => {
    const response = await send(formatHead(line, 'Content-Type: a/b', CHUNKED));
    expect(response).toContain(`HTTP/1.1 ${status}`);
    expect(response).not.toContain('keep-alive');
  });

  it.each([
    ['the path of a stranger', '/kv/', 'Accept: */*', 401],
    ['the query of a client', '/health?', AUTHORIZED, 200],
  ])('refuses %s if the target has more than 2,048 bytes', async (_name, start, field, status) => {
    const ask = (bytes: number): Promise<string> =>
      send(formatHead(`GET ${start.padEnd(bytes, 'x')}`, field, 'Connection: close'));
    expect(await ask(2_048)).toContain(`HTTP/1.1 ${status}`);
    expect(await ask(2_049)).toContain('HTTP/1.1 413');
  });

  it('accepts the longest key, prefix and after if each byte is percent-encoded', async () => {
    const key = '%6B'.repeat(256);
    const request = { method: 'POST', headers, body: '{"expected":null,"value":"v"}' };
    expect((await fetch(`${node.url}/kv/${key}/compare-and-set`, request)).status).toBe(204);
    expect((await fetch(`${node.url}/kv?prefix=${key}&after=${key}&limit=10000`, { headers })).status).toBe(200);
  });

  it.each(['PUT /kv/x', 'POST /kv/x/append'])('keeps no more of the body of %s than a value may have', async (line) => {
    const decode = vi.spyOn(TextDecoder.prototype, 'decode');
    const body = 'x'.repeat(65_537);
    const head = (field: string): string => formatHead(line, AUTHORIZED, field, 'Connection: close');
    expect(await send(head('Content-Length: 65537') + body)).toContain(
      'The value is 65537 bytes long; a value may have at most 65536 bytes.',
    );
    expect(decode.mock.calls.filter(([bytes]) => bytes?.byteLength === body.length)).toHaveLength(0);
    expect(await send(`${head(CHUNKED)}10001\r\n${body}`)).toContain('a value may have at most 65536 bytes.');
  });

  it('accepts chunked bodies with the token, up to the limit', async () => {
    const head = formatHead('PUT /kv/x', AUTHORIZED, CHUNKED, 'Connection: close');
    expect(await send(`${head}1\r\na\r\n2\r\nbc\r\n5\r\ndefgh\r\n0\r\n\r\n`)).toContain('HTTP/1.1 204');
    const long = `${formatHead('POST /kv/x/compare-and-set', AUTHORIZED, CHUNKED)}${(70_001).toString(16)}\r\n`;
    expect(await send(long + 'x'.repeat(70_001))).toContain('The body is too large');
    expect(await (await fetch(`${node.url}/kv/x`, { headers })).text()).toBe('abcdefgh');
  });

  it.each([
    ['a chunked request', formatHead('POST /nowhere', CHUNKED)],
    ['a request without the token', formatHead('GET /kv/x')],
    ['an upgrade', formatHead('GET /peer', UPGRADE)],
  ])('closes a connection that sends %s during a response', async (_name, second) => {
    expect(await send(formatHead('GET /events', AUTHORIZED) + second)).not.toContain('HTTP/1.1 4');
  });

  it.each(['h2c', 'TLS/1.2'])('answers requests that offer an upgrade to %s', async (protocol) => {
    const offer = `Connection: Upgrade, close\r\nUpgrade: ${protocol}`;
    expect(await send(`${formatHead('PUT /kv/x', AUTHORIZED, offer, 'Content-Length: 2')}ab`)).toContain(
      'HTTP/1.1 204',
    );
    expect(await send(formatHead('GET /kv/x', AUTHORIZED, offer))).toMatch(/\r\nab$/);
  });

  it('waits for the body of a request that offers an upgrade', async () => {
    const socket = connect(node.port, '127.0.0.1').setEncoding('utf8');
    const offer = 'Connection: Upgrade\r\nUpgrade: h2c\r\nExpect: 100-continue';
    socket.write(formatHead('PUT /kv/late', AUTHORIZED, offer, 'Content-Length: 2'));
    expect(String(await once(socket, 'data'))).toContain('100 Continue');
    socket.write('ab');
    expect(await text(socket)).toContain('HTTP/1.1 204');
    expect(node.server.node.store.get('late')).toBe('ab');
  });

  it.each(['plain', 'with%20space'])('ignores a malformed Content-Type in a write of the key %s', async (key) => {
    const request = { method: 'PUT', body: 'v', headers: { ...headers, 'content-type': 'text' } };
    expect((await fetch(`${node.url}/kv/${key}`, request)).status).toBe(204);
    expect(node.server.node.store.get(decodeURIComponent(key))).toBe('v');
  });

  it.each(['.', '..'])('stores the key %s of a client that keeps the path', async (key) => {
    const client = new HttpClient({ urls: [node.url], token, keepAlive: false });
    await client.send({ method: 'PUT', path: `/kv/${key}`, body: 'dots' });
    client.close();
    expect(node.server.node.store.get(key)).toBe('dots');
  });

  it('still counts the connection of a refused peer', async () => {
    const exempt = vi.spyOn(ConnectionLimiter.prototype, 'exempt');
    expect(await send(formatHead('GET /peer', UPGRADE))).toContain('HTTP/1.1 4');
    expect(exempt).not.toHaveBeenCalled();
  });

  it('closes only the connection of an upgrade request whose handler throws', async () => {
    vi.spyOn(node.server.node.transport, 'handleUpgrade').mockImplementationOnce(() => {
      throw new Error('A bug.');
    });
    const socket = connect(node.port, '127.0.0.1').resume();
    socket.write(formatHead('GET /peer', UPGRADE));
    await once(socket, 'close');
    expect(node.logged()).toContain('A bug.');
  });

  it('answers a listing that has waited for too long with 503', async () => {
    vi.spyOn(KeyLister.prototype, 'list').mockResolvedValue(undefined);
    const response = await fetch(`${node.url}/kv`, { headers });
    expect(await response.json()).toMatchObject({ status: 503, outcome: 'not-executed' });
  });

  it('reads the large frames of several clients in different turns of the event loop', async () => {
    const sockets = Array.from({ length: 16 }, () => new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers }));
    await Promise.all(sockets.map((socket) => once(socket, 'open')));
    const steps: string[] = [];
    vi.spyOn(node.server.node, 'request').mockImplementation(() => {
      steps.push('request');
      setImmediate(() => steps.push('turn'));
      return () => undefined;
    });
    // Small enough to arrive in one piece.
    const operation = { type: 'set', key: 'k', value: 'v'.repeat(40_000) };
    const command = { client: 'c', sequence: 1, firstUnanswered: 1, operation };
    for (const socket of sockets) socket.send(pack([{ type: 'client-request', requestId: 'r', command }]));
    await expect.poll(() => steps.length).toBe(2 * sockets.length);
    for (const socket of sockets) socket.terminate();
    expect(steps.indexOf('turn')).toBeLessThan(steps.lastIndexOf('request'));
  });

  it('limits log entries by the length of their JSON', async () => {
    const body = '\u0001'.repeat(65_536);
    for (let count = 0; count < 23; count++) await fetch(`${node.url}/kv/x`, { method: 'PUT', headers, body });
    const log = JSON.stringify(await (await fetch(`${node.url}/log`, { headers })).json());
    expect(log.length).toBeGreaterThan(8_000_000);
    expect(log.length).toBeLessThan(8_400_000);
  });
});
