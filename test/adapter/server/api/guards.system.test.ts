import { once } from 'node:events';
import { request as plainRequest } from 'node:http';
import { request as secureRequest } from 'node:https';
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { parseConfig } from '../../../../src/adapter/server/config/read-config.ts';
import { checkHost } from '../../../../src/adapter/server/api/guards.ts';
import { ATTACH_PATH, ATTACH_PROTOCOL, ATTACH_VERSION } from '../../../../src/adapter/protocol/attach-protocol.ts';
import { type RunningServer, startServer } from './running-server.ts';
import type { TlsCredentials } from '../../../../src/adapter/server/config/tls-files.ts';
import { createCertificate } from '../../../support/create-certificate.ts';

const token = 'the-token-of-this-test';
/** The certificate of the nodes without a token, and of their clients. */
let tls: TlsCredentials;
let certified: RunningServer;
let guarded: RunningServer;
beforeAll(async () => {
  const own = await createCertificate('CN=localhost', { isAuthority: true, hosts: ['127.0.0.1'] });
  tls = { ...own, ca: own.cert };
  [certified, guarded] = await Promise.all([
    startServer('', tls),
    startServer(`token: ${token}\norigins: ["https://page.example"]\n`),
  ]);
});
afterAll(() => Promise.all([certified.close(), guarded.close()]));

interface ProblemBody {
  readonly type: string;
  readonly detail: string;
}

/** Like fetch, but can also send headers that fetch forbids. */
function send(
  { port, url }: RunningServer,
  path: string,
  headers: Readonly<Record<string, string>> = {},
  method = 'GET',
): Promise<{
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly type: string;
  readonly detail: string;
}> {
  return new Promise((resolve, reject) => {
    const request = url.startsWith('https:') ? secureRequest : plainRequest;
    // The Host header need not be a name of the certificate.
    const sent = request({ host: '127.0.0.1', port, path, method, headers, ...tls, servername: '' }, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => {
        body += text;
      });
      response.on('end', () => {
        const { type = '', detail = '' } = body.startsWith('{') ? (JSON.parse(body) as Partial<ProblemBody>) : {};
        resolve({ status: response.statusCode ?? 0, headers: response.headers, type, detail });
      });
    });
    sent.on('error', reject).end();
  });
}

const bearer = { authorization: `Bearer ${token}` };

describe('The token', () => {
  it('is required for all data and all changes', async () => {
    for (const path of ['/kv/x', '/status', '/members', '/log', '/events', '/metrics', '/processes']) {
      expect(await send(guarded, path)).toMatchObject({ status: 401, type: 'urn:whitewater:problem:unauthorized' });
      expect((await send(guarded, path, { authorization: 'Bearer the-token-of-this-tesT' })).status).toBe(401);
      expect((await send(guarded, path, { authorization: `Basic ${token}` })).status).toBe(401);
    }
    for (const method of ['PUT', 'DELETE']) expect((await send(guarded, '/kv/x', {}, method)).status).toBe(401);
    expect((await send(guarded, '/status', bearer)).status).toBe(200);
  });

  it('is not required for health checks and the API description', async () => {
    for (const path of ['/health', '/ready', '/openapi.json']) expect((await send(guarded, path)).status).toBe(200);
  });

  it('is required for a WebSocket', async () => {
    const refused = new WebSocket(`ws://127.0.0.1:${guarded.port}/client`);
    const status = await new Promise((resolve) => {
      refused.on('unexpected-response', (_request, response) => resolve(response.statusCode));
      refused.on('error', () => undefined);
    });
    expect(status).toBe(401);
    const accepted = new WebSocket(`ws://127.0.0.1:${guarded.port}/client`, { headers: bearer });
    await new Promise((resolve) => accepted.on('open', resolve));
    accepted.terminate();
  });

  it('is never logged, and neither are values', async () => {
    await send(guarded, '/kv/secret-key', { ...bearer, 'whitewater-read': 'nonsense' });
    await fetch(`${guarded.url}/kv/secret-key`, { method: 'PUT', body: 'a-secret-value', headers: bearer });
    expect(guarded.logged()).toContain('became leader in term');
    for (const secret of [token, 'a-secret-value']) expect(guarded.logged()).not.toContain(secret);
  });
});

describe('A web page', () => {
  it('can use a cluster without a token only if a node serves it, or if its origin is in the configuration', async () => {
    expect((await send(certified, '/status', { origin: certified.url })).status).toBe(200);
    const foreign = ['https://evil.example', 'null', 'http://127.0.0.1.evil.example', 'https://page.example'];
    const local = [
      'http://localhost:5173',
      `http://127.0.0.1:${certified.port + 1}`,
      `http://[::1]:5173`,
      'http://localhost',
    ];
    for (const origin of [...foreign, ...local, 'chrome-extension://127.0.0.1']) {
      for (const method of ['GET', 'PUT', 'OPTIONS']) {
        expect(await send(certified, '/kv/x', { origin }, method), `${method} from ${origin}`).toMatchObject({
          status: 403,
          type: 'urn:whitewater:problem:forbidden-origin',
          detail: expect.stringContaining('set a token for the cluster, or add the page’s origin to origins') as string,
        });
      }
    }
  });

  it('is refused if its origin has more than a host and a port', async () => {
    for (const origin of [`${certified.url}/path`, certified.url.replace('//', '//user@')]) {
      expect((await send(certified, '/status', { origin })).status, origin).toBe(403);
    }
  });

  it('can use a cluster from another origin if it has the token', async () => {
    for (const origin of ['http://localhost:5173', 'https://page.example', 'https://another.example']) {
      const page = await send(guarded, '/status', { ...bearer, origin });
      expect(page).toMatchObject({ status: 200, headers: { 'access-control-allow-origin': origin } });
      // Browsers send this request without the token.
      const question = { origin, 'access-control-request-headers': 'authorization' };
      const preflight = await send(guarded, '/kv/x', question, 'OPTIONS');
      expect(preflight).toMatchObject({ status: 204, headers: { 'access-control-allow-headers': 'authorization' } });
    }
    for (const authorization of [undefined, 'Bearer wrong']) {
      const headers = { origin: 'http://localhost:5173', ...(authorization && { authorization }) };
      const refused = await send(guarded, '/health', headers);
      expect(refused).toMatchObject({ status: 403, type: 'urn:whitewater:problem:forbidden-origin' });
      expect(refused.headers).not.toHaveProperty('access-control-allow-origin');
    }
  });

  it('can use the API from any origin if the configuration allows all origins and has a token', async () => {
    const all = await startServer('origins: ["*"]\n', tls);
    const allGuarded = await startServer(`origins: ["*"]\ntoken: ${token}\n`);
    const origin = 'https://anywhere.example';
    expect((await send(all, '/status', { origin })).status).toBe(403);
    const page = await send(allGuarded, '/status', { ...bearer, origin });
    expect(page).toMatchObject({ status: 200, headers: { 'access-control-allow-origin': origin } });
    await Promise.all([all.close(), allGuarded.close()]);
  });

  it('cannot use the API through a foreign host name that resolves to this machine', async () => {
    expect(await send(certified, '/status', { host: `evil.example:${certified.port}` })).toMatchObject({
      status: 403,
      type: 'urn:whitewater:problem:forbidden-host',
    });
    for (const host of ['localhost', '10.1.2.3', '[fd00::1]']) {
      expect((await send(certified, '/status', { host: `${host}:${certified.port}` })).status, host).toBe(200);
    }
  });

  it('cannot open a WebSocket from a foreign origin', async () => {
    for (const path of ['/client', '/peer']) {
      const socket = new WebSocket(`wss://127.0.0.1:${certified.port}${path}`, {
        ...tls,
        origin: 'http://localhost:5173',
      });
      const status = await new Promise((resolve) => {
        socket.on('unexpected-response', (_request, response) => resolve(response.statusCode));
        socket.on('error', () => undefined);
      });
      expect(status).toBe(403);
    }
  });

  it('can attach from another origin only with the token, and otherwise learns why it cannot', async () => {
    const hello = { type: 'hello', protocol: ATTACH_PROTOCOL, version: ATTACH_VERSION, nonce: 'aa' };
    /** The first frame that the page gets. */
    const attach = async ({ url }: RunningServer, origin: string): Promise<unknown> => {
      const socket = new WebSocket(`${url.replace('http', 'ws')}${ATTACH_PATH}`, { ...tls, origin });
      socket.on('open', () => socket.send(JSON.stringify(hello)));
      const [data] = (await once(socket, 'message')) as [Buffer];
      socket.terminate();
      return JSON.parse(data.toString('utf8'));
    };
    const another = 'http://localhost:5173';
    expect(await attach(certified, certified.url)).toMatchObject({ type: 'welcome' });
    expect(await attach(certified, another)).toEqual({
      type: 'rejected',
      reason: expect.stringMatching(
        /^The page at http:\/\/localhost:5173 is not allowed to use this cluster.*set a token/,
      ) as string,
    });
    for (const origin of [another, guarded.url]) {
      expect(await attach(guarded, origin)).toMatchObject({ type: 'challenge', node: 'n1' });
    }
  });
});

describe('A request whose target is a whole URL', () => {
  it('is routed by its path, and its host replaces the Host header', async () => {
    expect((await send(certified, `${certified.url}/health?x`, { host: 'evil.example' })).status).toBe(200);
    expect((await send(certified, 'http://evil.example/health')).type).toBe('urn:whitewater:problem:forbidden-host');
    expect((await send(certified, `${certified.url}?x`, {}, 'POST')).detail).toBe('There is no POST /.');
    expect((await send(certified, '//localhost/health')).detail).toBe('There is no GET //localhost/health.');
    expect((await send(certified, '/kv/config/b')).detail).toContain('Write a slash in a key as %2F.');
  });

  it('is refused unless it has a short and plain host', async () => {
    for (const host of ['a'.repeat(300), 'user@localhost', 'local%68ost']) {
      expect(await send(guarded, `http://${host}/health`), host).toMatchObject({
        status: 400,
        headers: { connection: 'close' },
      });
    }
  });
});

describe('The host of a request', () => {
  it('matches an address of the cluster however both are spelled', () => {
    const read = parseConfig('nodes: { n1: "DB.example:4101", n2: "[2001:DB8:0::1]:4101" }', 'cluster.yml', {});
    if ('error' in read) throw new Error(read.error);
    for (const host of ['db.example:4101', 'DB.example:4101', '[2001:db8::1]:4101', '[2001:DB8:0::1]:4101']) {
      expect(checkHost({ headers: { host } }, { ...read.config, token: undefined, tls }), host).toBeUndefined();
    }
  });

  it('does not reach the URL parser if it is a name', async () => {
    const canParse = vi.spyOn(URL, 'canParse');
    await send(certified, '/health', { host: 'stranger.example' });
    await send(guarded, '/health', { origin: 'http://stranger.example' });
    const texts = canParse.mock.calls.join();
    canParse.mockRestore();
    expect(texts).not.toContain('stranger');
  });
});

describe('Every response', () => {
  const expected = {
    'x-content-type-options': 'nosniff',
    'cross-origin-resource-policy': 'same-origin',
    'content-security-policy': "frame-ancestors 'none'",
    'cache-control': 'no-store',
  };

  it('tells browsers neither to guess its type, nor to embed it elsewhere, nor to store it', async () => {
    const paths = ['/kv/x', '/status', '/metrics', '/health', '/events?end', '/openapi.json', '/nowhere', '/kv/%zz'];
    for (const path of paths) expect((await send(certified, path)).headers, path).toMatchObject(expected);
    expect((await send(certified, '/status', { host: 'evil.example' })).headers).toMatchObject(expected);
    expect((await send(certified, '/status', { origin: 'https://evil.example' })).headers).toMatchObject(expected);
    expect((await send(guarded, '/status')).headers).toMatchObject(expected);
    expect((await send(certified, '/kv/x', { expect: 'something else' })).headers).toMatchObject(expected);
  });

  it('does so too if it refuses an upgrade or a malformed request', async () => {
    const upgrade = 'host: localhost\r\nconnection: upgrade\r\nupgrade: websocket\r\n';
    for (const request of [
      `GET /nowhere HTTP/1.1\r\n${upgrade}\r\n`,
      `GET /client HTTP/1.1\r\n${upgrade}\r\n`,
      `GET /attach HTTP/1.1\r\n${upgrade}\r\n`,
      `GET /client HTTP/1.1\r\n${upgrade}origin: https://evil.example\r\n\r\n`,
      'not http at all\r\n\r\n',
    ]) {
      const reply = (await sendBytes(guarded, request)).toLowerCase();
      expect(reply).toMatch(/^http\/1\.1 4/);
      for (const [name, value] of Object.entries(expected)) {
        expect(reply, request).toContain(`\r\n${name}: ${value}\r\n`);
      }
    }
  });
});

/** Sends the bytes over a new connection. Resolves to the reply when the node closes the connection. */
function sendBytes({ port }: RunningServer, bytes: string | Buffer): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    let answer = '';
    socket.on('data', (data) => {
      answer += data.toString('latin1');
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(answer));
    socket.write(bytes);
  });
}

describe('A malformed request', () => {
  it('gets one error response, and the node closes the connection', async () => {
    expect(await sendBytes(guarded, 'not http at all\r\n\r\n')).toMatch(/^HTTP\/1\.1 400 .*bad-request/s);
    const long = `GET / HTTP/1.1\r\nhost: localhost\r\nx: ${'a'.repeat(100_000)}\r\n\r\n`;
    expect(await sendBytes(guarded, long)).toMatch(/^HTTP\/1\.1 431 .*headers-too-large/s);
    const both = 'PUT /kv/x HTTP/1.1\r\nhost: localhost\r\ncontent-length: 3\r\ntransfer-encoding: chunked\r\n\r\nabc';
    expect(await sendBytes(guarded, both)).toMatch(/^HTTP\/1\.1 400 /);
  });

  it('times out if its body does not arrive within the limit', async () => {
    // No other test uses this node, because on a busy machine any request can take that long.
    const hasty = await startServer(`token: ${token}\nlimits: { requestMs: 400 }\n`);
    const part = `PUT /kv/slow HTTP/1.1\r\nhost: localhost\r\nauthorization: ${bearer.authorization}\r\ncontent-length: 10\r\n\r\nabc`;
    expect(await sendBytes(hasty, part)).toMatch(/^HTTP\/1\.1 408 .*request-timeout/s);
    expect(hasty.server.node.store.size).toBe(0);
    await hasty.close();
  });
});
