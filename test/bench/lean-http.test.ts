import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { LeanHttp, recordFetchHeaders } from '../../bench/lean-http.ts';

it.each([
  ['GET', undefined],
  ['PUT', 'v'.repeat(256)],
  ['POST', '{}'],
] as const)('the client of the benchmarks sends %s with exactly the headers of fetch', async (method, body) => {
  const seen: string[][] = [];
  const server = createServer(({ rawHeaders }, response) => {
    seen.push(rawHeaders);
    response.writeHead(204).end();
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const headers = { authorization: 'Bearer token' };
  await fetch(`${url}/kv/x`, { method, headers, ...(body !== undefined && { body }) });
  const http = new LeanHttp(url, await recordFetchHeaders(headers));
  expect(await http.send(method, '/kv/x', body)).toBe(204);
  http.close();
  expect(seen[1]).toEqual(seen[0]);
});
