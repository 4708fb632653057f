import { type IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AccessRules, checkCaller, checkHost, checkOrigin } from '../../../../src/adapter/server/api/guards.ts';
import type { ClientCredentials } from '../../../../src/adapter/server/credentials/credentials.ts';

const token = 'right';
const plain = { token, tls: undefined };
const tls = { cert: 'cert.pem', key: 'key.pem', ca: 'ca.pem' };
/** The checks only compare these addresses. No socket here is connected. */
const certified: AccessRules = {
  token: undefined,
  tls,
  origins: [],
  nodes: new Map([
    ['n1', { addresses: [{ host: '127.0.0.1', port: 4101 }], listenAddresses: [{ host: '127.0.0.1', port: 4101 }] }],
    ['n2', { addresses: [{ host: 'n2.invalid', port: 443 }], listenAddresses: [{ host: '127.0.0.1', port: 4102 }] }],
  ]),
};

function createRequest(headers: IncomingHttpHeaders, method = 'PUT', socket = new Socket()): IncomingMessage {
  return Object.assign(new IncomingMessage(socket), { method, headers: { host: '127.0.0.1:8080', ...headers } });
}

describe('A page', () => {
  it.each([
    ['of another host with the port of a node', 'https://other.invalid:4101', {}],
    ['of this machine with the port of a distant node', 'https://127.0.0.1', {}],
    ['of the host of a node with another port', 'https://n2.invalid:80', {}],
    ['without an origin of its own', 'null', {}],
    ['without TLS, if the nodes have it,', 'http://127.0.0.1:4101', {}],
    ['that only * allows, in a cluster without a token,', 'http://127.0.0.1:5173', { origins: ['*'] }],
    ['of another server without the token', 'http://127.0.0.1:5173', plain],
  ])('%s is refused', (_title, origin, rules) => {
    expect(checkOrigin(createRequest({ origin }), { ...certified, ...rules })?.type).toBe('forbidden-origin');
  });

  it.each([
    [undefined, {}],
    ['http://127.0.0.1:8080', plain],
    ['https://localhost:4101', {}],
    ['https://n2.invalid', {}],
    ['http://127.0.0.1:5173', { origins: ['http://127.0.0.1:5173'] }],
    ['http://127.0.0.1:5173', { origins: ['*'], token }],
  ])('with the origin %s is allowed by %j', (origin, rules) => {
    expect(checkOrigin(createRequest({ origin }), { ...certified, ...rules })).toBeUndefined();
  });

  it('of another server may send a preflight or a token only if the cluster has a token', () => {
    const origin = 'http://127.0.0.1:5173';
    for (const request of [
      createRequest({ origin }, 'OPTIONS'),
      createRequest({ origin, authorization: 'Bearer right' }),
    ]) {
      expect(checkOrigin(request, certified)?.type).toBe('forbidden-origin');
      expect(checkOrigin(request, { ...certified, token })).toBeUndefined();
    }
  });
});

describe('The Host header', () => {
  it.each([undefined, '', 'other.invalid:4101'])('%j is refused unless the cluster has a token', (host) => {
    expect(checkHost({ headers: { host } }, certified)?.type).toBe('forbidden-host');
    expect(checkHost({ headers: { host } }, { ...certified, token })).toBeUndefined();
  });

  it.each(['localhost', 'n2.invalid:443'])('%j needs no token', (host) => {
    expect(checkHost({ headers: { host } }, certified)).toBeUndefined();
  });
});

describe('A client', () => {
  const check = (authorization: string, rules: ClientCredentials): string | undefined =>
    checkCaller(createRequest({ authorization }), rules)?.type;

  it.each(['', 'right', 'Bearer wrong'])('is refused with %j, also the second time', (header) => {
    expect(check('Bearer right', plain)).toBeUndefined();
    expect([check(header, plain), check(header, plain)]).toEqual(['unauthorized', 'unauthorized']);
  });

  it('is refused with the token that another cluster in this process has just accepted', () => {
    expect(check('Bearer right', plain)).toBeUndefined();
    expect(check('Bearer right', { ...plain, token: 'other' })).toBe('unauthorized');
  });

  it('is refused if the node has no credentials, which only a wrong type allows', () => {
    expect(check('', { token: undefined, tls: undefined } as unknown as ClientCredentials)).toBe('unauthorized');
  });

  it('needs a certificate if the cluster has TLS and no token', () => {
    expect(check('Bearer right', certified)).toBe('unauthorized');
    const certificate = { raw: Buffer.alloc(1), valid_to: 'Jan  1 00:00:00 9999 GMT' };
    const socket = Object.assign(new TLSSocket(new Socket()), {
      authorized: true,
      getPeerCertificate: () => certificate,
    });
    onTestFinished(() => void socket.destroy());
    expect(checkCaller(createRequest({}, 'PUT', socket), certified)).toBeUndefined();
  });
});
