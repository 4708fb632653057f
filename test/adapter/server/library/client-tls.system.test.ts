import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as v from 'valibot';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { TlsCredentials } from '../../../../src/adapter/server/config/tls-files.ts';
import { readClientOptions } from '../../../../src/adapter/server/library/client-options.ts';
import { Endpoint } from '../../../../src/adapter/server/library/endpoint.ts';
import { statusSchema } from '../../../../src/adapter/server/library/known-members.ts';
import { NodeSocket } from '../../../../src/adapter/server/library/node-socket.ts';
import { RaftClient } from '../../../../src/adapter/server/raft-store.ts';
import { createCertificate } from '../../../support/create-certificate.ts';
import { type RunningServer, startServer } from '../api/running-server.ts';
import { Relay } from './relay.ts';

const patient = { deadlineMs: 1_200_000 };

async function createSelfSigned(): Promise<TlsCredentials> {
  const hosts = ['n1.test', '127.0.0.1', '::1'];
  const { cert, key } = await createCertificate('CN=n1.test', { isAuthority: true, hosts });
  return { cert, key, ca: cert };
}

/** `renew` writes files of a new authority. The node has not read them yet. */
async function startWithFiles(): Promise<{ node: RunningServer; tls: TlsCredentials; renew: () => Promise<unknown> }> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-tls-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const tls = { ca: join(folder, 'ca'), cert: join(folder, 'cert'), key: join(folder, 'key') };
  const renew = async (): Promise<TlsCredentials> => {
    const pem = await createSelfSigned();
    await Promise.all((['ca', 'cert', 'key'] as const).map((name) => writeFile(tls[name], pem[name])));
    return pem;
  };
  await renew();
  const node = await startServer(`tls: ${JSON.stringify(tls)}\n`);
  onTestFinished(node.close);
  return { node, tls, renew };
}

it('a running client follows a change of the authority, and outlasts a damaged file', async () => {
  const { node, tls, renew } = await startWithFiles();
  const relay = new Relay(node.port);
  await relay.listen();
  onTestFinished(() => relay.close());
  const client = await RaftClient.connect({ endpoints: relay.address, tls, client: patient });
  onTestFinished(() => client.close());
  await renew();
  await node.server.reloadCertificates();
  relay.cut();
  expect(await client.append('k', 'x')).toBe('x');
  await writeFile(tls.ca, '');
  relay.cut();
  expect(await client.append('k', 'y')).toBe('xy');
});

it('a client names a mistake with TLS before its deadline', async () => {
  const { node, tls } = await startWithFiles();
  const plain = await startServer();
  onTestFinished(plain.close);
  for (const [options, words] of [
    [{ endpoints: `127.0.0.1:${node.port}` }, 'needs TLS'],
    [{ endpoints: `127.0.0.1:${plain.port}`, tls }, 'answers without TLS'],
    [{ endpoints: `localhost:${node.port}`, tls }, /another name.*tls\.servername/],
    [{ endpoints: `127.0.0.1:${node.port}`, tls: { ...tls, servername: '127.0.0.2' } }, 'another name'],
  ] as const) {
    const connecting = RaftClient.connect({ ...options, client: patient });
    await expect(connecting).rejects.toThrow(words);
    await expect(connecting).rejects.toMatchObject({ code: 'WHITEWATER_UNAVAILABLE' });
  }
});

it.each(['n1.test', '127.0.0.1', '::1'])(
  'a client accepts a certificate that lists the servername %s',
  async (servername) => {
    const { node, tls } = await startWithFiles();
    const client = await RaftClient.connect({
      endpoints: `localhost:${node.port}`,
      tls: { ...tls, servername },
      client: patient,
    });
    onTestFinished(() => client.close());
    expect(await client.append('k', 'x')).toBe('x');
  },
);

it.each([
  ['n1.test', 'n1.test'],
  ['127.0.0.1', false],
])('a client with the servername %s sends %s as SNI', async (servername, sni) => {
  const pem = await createSelfSigned();
  const names: unknown[] = [];
  const server = createSecureServer(pem, (_request, response) => response.end('{}'));
  server.on('secureConnection', (socket) => names.push(socket.servername));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `https://localhost:${(server.address() as AddressInfo).port}`;
  const settings = await readClientOptions({ endpoints: url, tls: { ca: pem.ca, servername } });
  const endpoint = new Endpoint(url, settings);
  onTestFinished(() => endpoint.close());
  await endpoint.get('/status', v.unknown(), patient.deadlineMs);
  const socket = new NodeSocket(url, settings, { onReply: () => undefined, onProgress: () => undefined });
  await expect(socket.opened).rejects.toThrow('200');
  expect(names).toEqual([sni, sni]);
});

it.each([
  ['http', 'ECONNRESET'],
  ['https', 'timeout after 9000 ms'],
])('a server at %s that says nothing is reported with %s', async (scheme, words) => {
  const server = createServer((socket) =>
    socket
      .on('error', () => socket.destroy())
      .on('data', () => {
        if (scheme === 'http') socket.destroy();
        else vi.advanceTimersByTime(9_000);
      }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const endpoint = new Endpoint(url, await readClientOptions({ endpoints: url }));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    vi.useRealTimers();
    endpoint.close();
    server.close();
  });
  await expect(endpoint.get('/status', statusSchema, 9_000)).rejects.toThrow(`does not respond (${words})`);
});
