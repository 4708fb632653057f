import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { Agent, request, type RequestOptions } from 'node:https';
import { connect as connectTcp, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { pino } from 'pino';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { HttpClient } from '../../../../src/adapter/server/net/http-client.ts';
import { buildConfig } from '../../../../src/adapter/server/config/read-config.ts';
import { RaftClient, RaftStore } from '../../../../src/adapter/server/raft-store.ts';
import { NodeServer } from '../../../../src/adapter/server/node-server.ts';
import { type CertificateOptions, createCertificate, type Pem } from '../../../support/create-certificate.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { type RunningServer, startServer, writeTlsFiles } from './running-server.ts';
import { hasSecondLoopback } from '../../../support/platform.ts';

/** Creates a self-signed certificate for this machine. */
function createSelfSigned(options: CertificateOptions = {}): Promise<Pem> {
  return createCertificate('CN=localhost', { ...options, isAuthority: true, hosts: ['localhost', '127.0.0.1'] });
}

let own: Pem;
let foreign: Pem;
let node: RunningServer;
beforeAll(async () => {
  [own, foreign] = await Promise.all([createSelfSigned(), createSelfSigned()]);
  node = await startServer('', { ...own, ca: own.cert });
});
afterAll(() => node.close());

function requestStatus(client: RequestOptions, url = node.url): Promise<number> {
  return new Promise((resolve, reject) => {
    const sent = request(`${url}/status`, client, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    sent.on('error', reject).end();
  });
}

describe('A node whose certificate is renewed', () => {
  it('presents the new one as soon as its files match, without a restart, unless it is not valid now or the authority is missing', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-tls-'));
    const write = async (name: string, pem: string): Promise<void> => writeFile(join(folder, name), pem);
    const ca = `${own.cert}\n${foreign.cert}`;
    await write('ca', ca);
    await Promise.all([write('cert', own.cert), write('key', own.key)]);
    const files = `tls: { cert: ${folder}/cert, key: ${folder}/key, ca: ${folder}/ca }\n`;
    const renewed = await startServer(files);
    const presented = (): Promise<string> =>
      new Promise((resolve, reject) => {
        const socket = connect({ port: renewed.port, host: '127.0.0.1', rejectUnauthorized: false }, () => {
          resolve(socket.getPeerX509Certificate()?.toString() ?? '');
          socket.destroy();
        }).on('error', reject);
      });
    await write('cert', foreign.cert);
    await renewed.server.reloadCertificates();
    expect(await presented()).toBe(new X509Certificate(own.cert).toString());
    expect(renewed.logged()).toContain('n1 keeps its old certificates: ');
    expect(renewed.logged()).toContain(`${folder}/key is not the key of ${folder}/cert.`);
    const otherType = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
    await write('key', otherType);
    await renewed.server.reloadCertificates();
    expect(await presented()).toBe(new X509Certificate(own.cert).toString());
    await Promise.all([write('key', foreign.key), write('ca', ca.slice(0, -100))]);
    await renewed.server.reloadCertificates();
    expect(renewed.logged()).toContain(`${folder}/ca has a damaged certificate (number 2).`);
    await write('ca', ca);
    await renewed.server.reloadCertificates();
    expect(await presented()).toBe(new X509Certificate(foreign.cert).toString());
    const expired = await createSelfSigned({ validity: { notBefore: new Date(0), notAfter: new Date(86_400_000) } });
    await Promise.all([write('cert', expired.cert), write('key', expired.key)]);
    await renewed.server.reloadCertificates();
    expect(await presented()).toBe(new X509Certificate(foreign.cert).toString());
    expect(renewed.logged()).toContain('its certificate expired on 1970-01-02');
    const early = await createSelfSigned({
      validity: { notBefore: new Date('2048-01-01'), notAfter: new Date('2049-01-01') },
    });
    await Promise.all([write('cert', early.cert), write('key', early.key)]);
    await renewed.server.reloadCertificates();
    expect(await presented()).toBe(new X509Certificate(foreign.cert).toString());
    expect(renewed.logged()).toContain('its certificate is not valid before 2048-01-01');
    await Promise.all([write('cert', own.cert), write('key', own.key), write('ca', '')]);
    await renewed.server.reloadCertificates();
    expect(await presented()).toBe(new X509Certificate(foreign.cert).toString());
    expect(renewed.logged()).toContain('ca contains no certificate');
    await renewed.close();
    await rm(folder, { recursive: true });
  });

  it('keeps the old one if its peers would refuse the new one, and accepts a new authority with an intermediate', async () => {
    const issue = (name: string, issuer: Pem, ip?: string, isOnlyForServers = false): Promise<Pem> =>
      createCertificate(`CN=${name}`, {
        issuer,
        ...(ip === undefined ? { isAuthority: true } : { hosts: [ip] }),
        ...(isOnlyForServers && { onlyFor: 'serverAuth' }),
      });
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-tls-'));
    const renewed = await startServer(await writeTlsFiles(folder, { ...own, ca: own.cert }));
    const reload = async (tls: Pem & { readonly ca: string }): Promise<string> => {
      for (const name of ['cert', 'key', 'ca'] as const) await writeFile(join(folder, name), tls[name]);
      const before = renewed.logged().length;
      await renewed.server.reloadCertificates();
      return renewed.logged().slice(before);
    };
    const elsewhere = await issue('n1', own, '127.0.0.2');
    expect(await reload({ ...elsewhere, ca: own.cert })).toMatch(
      /keeps its old certificates: .* not name 127\.0\.0\.1/,
    );
    const onlyForServers = await issue('n1', own, '127.0.0.1', true);
    expect(await reload({ ...onlyForServers, ca: own.cert })).toMatch(
      /keeps its old certificates: .* lacks clientAuth/,
    );
    const intermediate = await issue('intermediate', foreign);
    const { cert, key } = await issue('n1', intermediate, '127.0.0.1');
    const chain = { cert: `${cert}\n${intermediate.cert}`, key };
    expect(await reload({ ...chain, ca: own.cert })).toMatch(/keeps its old certificates: .* tls\.ca/);
    const both = `${own.cert}\n${foreign.cert}`;
    for (const step of [
      { ...own, ca: both },
      { ...chain, ca: both },
      { ...chain, ca: foreign.cert },
    ]) {
      expect(await reload(step)).toContain('n1 uses its new certificates.');
    }
    await renewed.close();
    await rm(folder, { recursive: true });
  });

  it.runIf(hasSecondLoopback)('keeps the old one if the new one has lost one of its hosts', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-tls-'));
    const port = await reservePorts(1);
    const settings = {
      nodes: { n1: [`127.0.0.1:${port}`, `127.0.0.2:${port}`] },
      tls: { cert: 'own.pem', key: 'own.pem', ca: 'own.pem' },
    };
    const read = buildConfig(settings, folder);
    if ('error' in read) throw new Error(read.error);
    const { cert, key } = await createCertificate('CN=n1', { hosts: ['127.0.0.1', '127.0.0.2'] });
    await writeFile(join(folder, 'own.pem'), `${cert}\n${key}`);
    let log = '';
    const server = await NodeServer.start({
      config: read.config,
      id: 'n1',
      joins: false,
      version: '',
      supervision: undefined,
      logger: pino({}, { write: (line: string) => void (log += line) }),
    });
    await writeFile(join(folder, 'own.pem'), `${own.cert}\n${own.key}`);
    await server.reloadCertificates();
    await server.close();
    await rm(folder, { recursive: true });
    expect(log).toMatch(/keeps its old certificates: .* not name 127\.0\.0\.2/);
  });
});

describe('A node with TLS and no token', () => {
  it('warns at its start that it needs a firewall', () => {
    expect(node.logged()).toContain('Protect its port with a firewall, or set both token and peerSecret.');
  });

  it('logs its address with https', () => {
    expect(node.logged()).toContain(`Server listening at ${node.url}`);
  });

  it('accepts only requests with a certificate of its authority', async () => {
    expect(await requestStatus({ ...own, ca: own.cert })).toBe(200);
    expect(await requestStatus({ ca: own.cert })).toBe(401);
    expect(await requestStatus({ ...foreign, ca: own.cert })).toBe(401);
    await expect(requestStatus({ ca: foreign.cert })).rejects.toThrow(/self-signed|certificate/);
  });

  it('refuses a resumed session whose certificate has expired', async () => {
    // The agent resumes its session on each new connection.
    const client = { ...own, ca: own.cert, agent: new Agent() };
    expect(await requestStatus(client)).toBe(200);
    expect(await requestStatus(client)).toBe(200);
    const now = vi.spyOn(Date, 'now').mockReturnValue(Date.parse(new X509Certificate(own.cert).validTo) + 1_000);
    expect(await requestStatus(client).finally(() => now.mockRestore())).toBe(401);
  });

  it('closes without waiting for a connection that starts no handshake', async () => {
    const settings = 'limits: { requestMs: 600000 }\n';
    const closing = await startServer(settings, { ...own, ca: own.cert });
    const silent = connectTcp(closing.port, '127.0.0.1');
    await once(silent, 'connect');
    // The node accepts connections in order.
    await requestStatus({ ca: own.cert }, closing.url);
    await Promise.all([closing.close(), once(silent, 'close')]);
    expect(silent.destroyed).toBe(true);
  });

  it.each(['Connection: close', 'Connection: Upgrade\r\nUpgrade: h2c'])(
    'accepts a long body with %j',
    async (fields) => {
      const socket = connect({ port: node.port, host: '127.0.0.1', ...own, ca: own.cert });
      const head = `PUT /kv/long HTTP/1.1\r\nHost: localhost\r\n${fields}\r\nContent-Length: 60000\r\n\r\n`;
      socket.write(head + 'x'.repeat(60_000));
      expect(await text(socket)).toContain('HTTP/1.1 204');
    },
  );

  it('trusts pages of its own addresses only if they use HTTPS', async () => {
    const ask = (site: string): Promise<number> =>
      requestStatus({ ...own, ca: own.cert, headers: { origin: `${site}:${node.port}` } });
    for (const host of ['127.0.0.1', 'localhost']) {
      expect([await ask(`https://${host}`), await ask(`http://${host}`)], host).toEqual([200, 403]);
    }
  });

  it('offers only common key exchanges', async () => {
    const socket = connect({ port: node.port, host: '127.0.0.1', ca: own.cert, ecdhCurve: 'P-384' });
    await expect(once(socket, 'secureConnect')).rejects.toThrow('handshake failure');
  });

  it('refuses TLS 1.2', async () => {
    const socket = connect({ port: node.port, host: '127.0.0.1', ca: own.cert, maxVersion: 'TLSv1.2' });
    await expect(once(socket, 'secureConnect')).rejects.toThrow('protocol version');
  });

  it('accepts only WebSockets with a certificate of its authority', async () => {
    const upgrade = (path: string, client: object): Promise<number> =>
      new Promise((resolve, reject) => {
        const socket = new WebSocket(`${node.url.replace('https', 'wss')}${path}`, { ca: own.cert, ...client });
        socket.on('open', () => resolve(101));
        socket.on('unexpected-response', (_request, response) => resolve(response.statusCode ?? 0));
        socket.on('error', reject).on('open', () => socket.terminate());
      });
    for (const path of ['/attach', '/client']) {
      expect(await upgrade(path, {})).toBe(401);
      expect(await upgrade(path, foreign)).toBe(401);
      expect(await upgrade(path, own)).toBe(101);
    }
  });

  it('serves HttpClient and RaftClient', async () => {
    const tls = { ...own, ca: own.cert };
    const http = new HttpClient({ urls: [node.url], tls });
    expect(await http.send({ method: 'PUT', path: '/kv/x', body: '1' })).toMatchObject({ status: 204 });
    http.close();
    const client = await RaftClient.connect({
      endpoints: `127.0.0.1:${node.port}`,
      tls,
      client: { deadlineMs: 120_000 },
    });
    expect(await client.get('x')).toBe('1');
    expect(await client.keys({ prefix: 'x' })).toContain('x');
    await client.close();
  });

  it('refuses a RaftClient without a certificate, and is refused by one with another authority', async () => {
    const endpoints = `wss://127.0.0.1:${node.port}`;
    await expect(
      RaftClient.connect({ endpoints, tls: { ca: Buffer.from(own.cert) }, client: { deadlineMs: 120_000 } }),
    ).rejects.toMatchObject({ code: 'WHITEWATER_UNAUTHORIZED' });
    const options = { endpoints, tls: { ...own, ca: foreign.cert }, client: { deadlineMs: 300 } };
    await vi.waitFor(
      () => expect(RaftClient.connect(options)).rejects.toThrow('That authority is probably another cluster’s.'),
      60_000,
    );
  });
});

describe('A TLS connection whose response has arrived, but has not finished in the node', () => {
  const formatHead = (line: string, field = 'Connection: close'): string =>
    `${line} HTTP/1.1\r\nHost: localhost\r\n${field}\r\n\r\n`;
  const chunked = formatHead('PUT /kv/x', 'Connection: close\r\nTransfer-Encoding: chunked');
  const upgrade = formatHead('GET /nowhere', 'Connection: Upgrade\r\nUpgrade: websocket');

  /** Resolves to the reply to `second`. The first response finishes only after that request has arrived, or never. */
  async function sendSecond(second: string, client: Partial<Pem>, shouldFinish: boolean): Promise<string> {
    const delayFinish = (message: unknown): void => {
      unsubscribe('http.server.request.start', delayFinish);
      const { socket: served } = message as { socket: Socket };
      const write = served.write.bind(served);
      vi.spyOn(served, 'write').mockImplementationOnce((data, encoding, done) => {
        const { bytesRead } = served;
        const finishAfterRead = (): void =>
          void (served.bytesRead > bytesRead ? done?.() : setImmediate(finishAfterRead));
        if (shouldFinish) finishAfterRead();
        return write(data, encoding);
      });
    };
    const socket = connect({ port: node.port, host: '127.0.0.1', ca: own.cert, ...client });
    subscribe('http.server.request.start', delayFinish);
    socket.write(formatHead('HEAD /health', 'Connection: keep-alive'));
    await once(socket, 'data');
    socket.write(second);
    return text(socket);
  }

  it('can send a request without credentials', async () => {
    expect(await sendSecond(formatHead('GET /health'), {}, true)).toContain('HTTP/1.1 200');
  });

  it('can send a chunked request', async () => {
    expect(await sendSecond(`${chunked}1\r\na\r\n0\r\n\r\n`, own, true)).toContain('HTTP/1.1 204');
  });

  it('can send an upgrade request', async () => {
    expect(await sendSecond(upgrade, {}, true)).toContain('There is no WebSocket here.');
  });

  it('is closed after such a request if the response does not finish', async () => {
    for (const second of [chunked, upgrade]) expect(await sendSecond(second, {}, false)).toBe('');
  });
});

it('Nodes with TLS and both secrets ask for no certificates, and still form a cluster', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-tls-'));
  const pem = join(folder, 'own.pem');
  await writeFile(pem, `${own.cert}\n${own.key}`);
  const port = await reservePorts(2);
  const settings = {
    nodes: { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` },
    token: 't'.repeat(24),
    peerSecret: 'p'.repeat(24),
    tls: { cert: pem, key: pem, ca: pem },
    folder,
  };
  const stores = await Promise.all(['n1', 'n2'].map((id) => RaftStore.start({ ...settings, id })));
  await stores[0]?.set('x', '1');
  expect(await requestStatus({ ...own, ca: own.cert }, `https://127.0.0.1:${port}`)).toBe(401);
  await Promise.all(stores.map((store) => store.close()));
  await rm(folder, { recursive: true });
});
