import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { sendText } from '../net/raw-connections.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { fetchAsUser, findAuthorizationLine } from './as-user.ts';

let node: RunningServer;
beforeAll(async () => {
  node = await startServer();
});
afterAll(() => node.close());

async function read(key: string): Promise<string> {
  return (await fetchAsUser(`${node.url}/kv/${key}`, { headers: { 'whitewater-read': 'log' } })).text();
}

/** The statuses of all responses until the node closes the connection. */
async function exchange(text: string): Promise<readonly string[]> {
  const { socket, received } = sendText(node.port, text);
  await once(socket, 'close');
  return received().match(/(?<=HTTP\/1\.1 )\d+/g) ?? [];
}

const version = 'HTTP/1.1\r\nHost: localhost\r\n';

it.each([
  ['path', 'GET /a b HTTP/1.1\r\n\r\n', '400'],
  ['header', `GET /health ${version}Long: ${'x'.repeat(20_000)}\r\n\r\n`, '431'],
  ['remainder', '0', '400'],
])('a write gets its own response before the error for an invalid %s behind it', async (key, invalid, status) => {
  const write = `POST /kv/${key}/append ${version}${findAuthorizationLine(node.url)}Content-Length: 1\r\n\r\na`;
  expect(await exchange(write + write + invalid)).toEqual(['204', '204', status]);
  expect(await read(key)).toBe('aa');
});

it.each(['PUT', 'DELETE'])('a %s with an invalid chunk gets 400 and changes nothing', async (method) => {
  await fetchAsUser(`${node.url}/kv/kept`, { method: 'PUT', body: 'old' });
  const text = `${method} /kv/kept ${version}${findAuthorizationLine(node.url)}Transfer-Encoding: chunked\r\n\r\n1\r\na\r\nz\r\n`;
  expect(await exchange(text)).toEqual(['400']);
  expect(await read('kept')).toBe('old');
});

it('a write has an unknown outcome if a later one erases its result before the node retries it', async () => {
  const append = (sequence: string): Promise<Response> => {
    const headers = { 'whitewater-client': 'app', 'whitewater-sequence': sequence };
    return fetchAsUser(`${node.url}/kv/numbered/append`, { method: 'POST', body: sequence, headers });
  };
  const served = node.server.node;
  const request = served.request.bind(served);
  vi.spyOn(served, 'request').mockImplementationOnce((message, onReply) =>
    request(message, () => void append('2').then(() => onReply({ type: 'leadership-lost', leader: 'n1' }, undefined))),
  );
  expect(await (await append('1')).json()).toMatchObject({ status: 504, outcome: 'unknown' });
  const detail: unknown = expect.stringContaining('says nothing about an earlier request');
  expect(await (await append('1')).json()).toMatchObject({ status: 409, detail });
  expect(await read('numbered')).toBe('12');
});
