import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import { startServer } from './running-server.ts';
import { sendText } from '../net/raw-connections.ts';
import { fetchAsUser } from './as-user.ts';

it('A node disconnects a client that sends many requests without waiting for the responses', async () => {
  const node = await startServer();
  const { socket } = sendText(node.port, 'GET /openapi.json HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n'.repeat(1_000));
  await new Promise((resolve) => socket.on('close', resolve));
  expect((await fetchAsUser(`${node.url}/status`)).status).toBe(200);
  await node.close();
});

it.each([
  [100, '200'],
  [101, '431'],
  [300, '431'],
])('A node answers a request with %i headers with status %s', async (headers, status) => {
  const node = await startServer();
  onTestFinished(() => node.close());
  const { received } = sendText(
    node.port,
    `GET /health HTTP/1.1\r\nHost: localhost\r\n${'a: 1\r\n'.repeat(headers - 1)}\r\n`,
  );
  expect(await eventually('the response', () => /^HTTP\/1\.1 (\d{3})/.exec(received())?.[1])).toBe(status);
});

it('A node refuses an upgrade request with too many headers', async () => {
  const node = await startServer();
  onTestFinished(() => node.close());
  const upgrade = 'GET /client HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n';
  const { received } = sendText(node.port, `${upgrade}${'a: 1\r\n'.repeat(100)}\r\n`);
  expect(await eventually('the response', () => /^HTTP\/1\.1 (\d{3})/.exec(received())?.[1])).toBe('431');
});

it('A node gives its router only the queries of callers with the token', async () => {
  const node = await startServer('token: a-token-of-the-tests');
  const urls: (string | undefined)[] = [];
  const record = (message: unknown): void => void urls.push((message as { request: IncomingMessage }).request.url);
  subscribe('http.server.response.finish', record);
  onTestFinished(() => node.close());
  onTestFinished(() => void unsubscribe('http.server.response.finish', record));
  for (const token of ['another', 'a-token-of-the-tests']) {
    await (await fetch(`${node.url}/health?a=1`, { headers: { authorization: `Bearer ${token}` } })).text();
  }
  expect(urls).toEqual(['/health', '/health?a=1']);
});

describe('A connection', () => {
  const token = 'a-token-of-the-tests';
  const fields = `Host: localhost\r\nAuthorization: Bearer ${token}\r\n`;
  const put = `PUT /kv/x HTTP/1.1\r\n${fields}Content-Length: 3\r\n\r\n`;
  const get = `GET /kv/x HTTP/1.1\r\n${fields}\r\n`;
  const statusesOf = (text: string): readonly string[] => text.match(/(?<=HTTP\/1\.1 )\d+/g) ?? [];

  it('gets the responses of all requests in order', async () => {
    const node = await startServer(`token: ${token}`);
    const { socket, received } = sendText(node.port, '');
    const expected: string[] = [];
    for (const [text, ...statuses] of [
      [`${put}one`, '204'],
      [`${put}two`, '204'],
      [get, '200'],
      [`${put}thr`, '204'],
      [`${get}${put}fou`, '200', '204'],
    ] as const) {
      socket.write(text);
      expected.push(...statuses);
      await eventually('all responses', () => (statusesOf(received()).length === expected.length ? true : undefined));
    }
    expect(statusesOf(received())).toEqual(expected);
    expect(received().match(/^(one|two|thr|fou)/gm)).toEqual(['two', 'thr']);
    await node.close();
  });

  it('may send the next requests before the response', async () => {
    const node = await startServer(`token: ${token}`);
    const { socket, received } = sendText(node.port, `${put}one`);
    await new Promise((resolve) => setImmediate(resolve));
    socket.write(`${put}two`);
    await new Promise((resolve) => setImmediate(resolve));
    socket.write(get);
    await eventually('all responses', () => (statusesOf(received()).length === 3 ? true : undefined));
    expect(statusesOf(received())).toEqual(['204', '204', '200']);
    await node.close();
  });
});
