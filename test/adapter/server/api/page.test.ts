import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, get, IncomingMessage, ServerResponse } from 'node:http';
import { type AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import { afterAll, expect, it, vi } from 'vitest';
import { createPageHandler, PIECES_PER_TURN } from '../../../../src/adapter/server/api/page.ts';
import { MAX_DOWNLOADS } from '../../../../src/adapter/server/config/limits.ts';
import { defaultHeaders } from '../../../../src/adapter/server/net/problem.ts';

const folder = await mkdtemp(join(tmpdir(), 'whitewater-page-'));
const site = join(folder, 'site');
await mkdir(join(site, 'assets'), { recursive: true });
await writeFile(join(site, 'index.html'), 'page');
await writeFile(join(folder, 'outside.txt'), 'outside');
const handlePage = createPageHandler(site, (html) => html);
const server = createServer((request, response) => {
  // As a node does.
  for (const [name, value] of Object.entries(defaultHeaders)) response.setHeader(name, value);
  if (handlePage?.(request, response) !== true) response.writeHead(404).end();
}).listen(0, '127.0.0.1');
await once(server, 'listening');
afterAll(async () => {
  server.close().closeAllConnections();
  await rm(folder, { recursive: true });
});

function request(path: string, headers: Record<string, string> = {}): Promise<IncomingMessage> {
  const { port } = server.address() as AddressInfo;
  return new Promise((resolve) => void get({ host: '127.0.0.1', port, path, headers }, resolve));
}

it('the sandbox can be framed, unlike the page', async () => {
  await writeFile(join(site, 'sandbox.html'), 'sandbox');
  const policyOf = async (path: string): Promise<unknown> =>
    (await request(path)).resume().headers['content-security-policy'];
  expect([await policyOf('/sandbox.html'), await policyOf('/')]).toEqual([undefined, "frame-ancestors 'none'"]);
});

it('a response does not need its file any more once it has begun, and the next one has the new content', async () => {
  const file = join(site, 'assets/large.js');
  await writeFile(file, 'a'.repeat(20_000_000));
  const first = await request('/assets/large.js');
  await writeFile(file, 'b'.repeat(20_000_001), { flag: 'r+' });
  expect(first.headers['content-type']).toBe('text/javascript');
  expect((await text(first)).includes('b')).toBe(false);
  expect((await text(await request('/assets/large.js'))).includes('a')).toBe(false);
});

it.each([
  ['assets/font.woff2', 'font/woff2'],
  ['preview.png', 'image/png'],
  ['play.webp', 'image/webp'],
])('%s has the content type %s', async (path, type) => {
  await writeFile(join(site, path), 'bytes');
  expect((await request(`/${path}`)).resume().headers['content-type']).toBe(type);
});

it.each(['/manual', '/manual/', '/manual/?search=a/', '/manual/a/b/c/page.html'])(
  '%s is a page of the manual',
  async (path) => {
    await mkdir(join(site, 'manual/a/b/c'), { recursive: true });
    for (const file of ['index.html', 'a/b/c/page.html']) await writeFile(join(site, 'manual', file), 'manual');
    expect(await text(await request(path))).toBe('manual');
  },
);

it('a large file is written in pieces', async () => {
  await writeFile(join(site, 'assets/pieces.js'), 'a'.repeat(100_000));
  const write = vi.spyOn(ServerResponse.prototype, 'write');
  expect(await text(await request('/assets/pieces.js'))).toHaveLength(100_000);
  expect(write).toHaveBeenCalledTimes(4);
  write.mockRestore();
});

it('a turn of the event loop writes only a part of a large file', async () => {
  await writeFile(join(site, 'assets/turns.js'), 'a'.repeat(2_000_000));
  // Like a connection with very large buffers.
  const write = vi.spyOn(ServerResponse.prototype, 'write').mockReturnValue(true);
  const asked = Object.assign(new IncomingMessage(new Socket()), { method: 'GET', url: '/assets/turns.js' });
  const response = new ServerResponse(asked);
  handlePage?.(asked, response);
  let mostPieces = 0;
  while (!response.writableEnded) {
    await nextTurn();
    mostPieces = Math.max(mostPieces, write.mock.calls.length);
    write.mockClear();
  }
  write.mockRestore();
  // The first count can include two turns.
  expect(mostPieces).toBeLessThanOrEqual(2 * PIECES_PER_TURN);
});

it('one download more than the limit ends the oldest one', async () => {
  await writeFile(join(site, 'assets/unread.js'), 'a'.repeat(100_000));
  // Without a connection, these sockets never take any data.
  const sockets = Array.from({ length: MAX_DOWNLOADS + 1 }, () => new Socket());
  for (const socket of sockets) {
    const incoming = Object.assign(new IncomingMessage(socket), { url: '/assets/unread.js', method: 'GET' });
    const response = new ServerResponse(incoming);
    response.assignSocket(socket.on('error', () => undefined));
    socket.cork();
    handlePage?.(incoming, response);
  }
  expect(sockets.flatMap(({ destroyed }, at) => (destroyed ? [at] : []))).toEqual([0]);
  for (const socket of sockets) socket.destroy();
});

it.each(['/../outside.txt', '/assets', '/index.html/more', '/absent.js'])('%s is not found', async (path) => {
  expect((await request(path)).resume().statusCode).toBe(404);
});

it.each([
  ['assets/text.js', 'gzip, deflate', 'gzip'],
  ['assets/text.js', 'gzip, deflate, br, zstd', 'gzip'],
  ['assets/text.js', 'gzip;q=0', undefined],
  ['assets/text.js', '', undefined],
  ['assets/text.woff2', 'gzip', undefined],
])('%s for a client that accepts "%s" has the encoding %s, and may be kept', async (path, accepted, encoding) => {
  const content = `${accepted} `.repeat(1_000);
  await writeFile(join(site, path), content);
  const response = await request(`/${path}`, { 'accept-encoding': accepted });
  expect(response.headers['content-encoding']).toBe(encoding);
  expect(response.headers.vary).toBe('accept-encoding');
  expect(response.headers['cache-control']).toContain('immutable');
  expect(await text(encoding === undefined ? response : response.pipe(createGunzip()))).toBe(content);
});

it('a browser must ask again for a file without a hash, and gets it only if it has changed', async () => {
  await writeFile(join(site, 'list.json'), '[]');
  const [page, list] = [(await request('/')).resume(), (await request('/list.json')).resume()];
  const askAgain = async (path: string, { headers }: IncomingMessage): Promise<number | undefined> =>
    (await request(path, { 'if-none-match': headers.etag ?? '' })).resume().statusCode;
  expect(page.headers['cache-control']).toBe('no-cache');
  expect([await askAgain('/', page), await askAgain('/list.json', list)]).toEqual([304, 304]);
  await writeFile(join(site, 'list.json'), '[1]');
  expect(await askAgain('/list.json', list)).toBe(200);
});
