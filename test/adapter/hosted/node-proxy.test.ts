import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { proxyRequest } from '../../../src/adapter/hosted/node-proxy.ts';
import type { HostPort } from '../../../src/adapter/server/config/addresses.ts';
import { reservePorts } from '../../support/free-ports.ts';

const host = '127.0.0.1';

async function listen(listener: RequestListener): Promise<HostPort> {
  const server = createServer(listener);
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { host, port: (server.address() as AddressInfo).port };
}

async function appendThrough(nodes: readonly HostPort[]): Promise<Response> {
  const { port } = await listen((request, response) => void proxyRequest(request, response, nodes));
  return fetch(`http://${host}:${port}/kv/a/append`, { method: 'POST', body: 'x' });
}

it('a write goes whole to the next node if one refuses the connection', async () => {
  const closed = { host, port: await reservePorts(1) };
  const echo = await listen((request, response) => request.pipe(response));
  expect(await (await appendThrough([closed, echo])).text()).toBe('x');
  expect((await appendThrough([closed])).status).toBe(503);
});

it('a write that a node has received goes to no other, and is not called unexecuted', async () => {
  const second = vi.fn<RequestListener>((_request, response) => response.end());
  const nodes = [await listen((request) => request.socket.destroy()), await listen(second)];
  await expect(appendThrough(nodes)).rejects.toThrow('fetch failed');
  expect(second).not.toHaveBeenCalled();
});
