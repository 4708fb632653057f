import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  acceptHeaders,
  Challenges,
  checkAcceptor,
  checkDialer,
  dialHeaders,
  hasVerifiedCertificate,
  openingHeaders,
} from '../../../../src/adapter/server/peers/handshake.ts';
import { identityOf } from './peer-identity.ts';

const [n1, n2] = [identityOf('n1'), identityOf('n2')];

afterEach(() => void vi.restoreAllMocks());

describe('A challenge', () => {
  it('can be answered once, and only within ten seconds', () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const challenges = new Challenges();
    const [first, second] = [challenges.create(), challenges.create()];
    now.mockReturnValue(10_000);
    expect([challenges.take(first), challenges.take(first)]).toEqual([true, false]);
    now.mockReturnValue(10_001);
    expect([challenges.take(first), challenges.take(second)]).toEqual([false, false]);
  });

  it('is refused if it is missing, prolonged, or from another node', () => {
    const challenges = new Challenges();
    const wrong = [undefined, `9${challenges.create()}`, new Challenges().create()];
    expect(wrong.map((challenge) => challenges.take(challenge))).toEqual([false, false, false]);
  });
});

describe('A dialling node refuses a response', () => {
  it.each([
    ['without a proof', {}, 'secret', 401],
    ['of another version', { 'whitewater-protocol': '2' }, undefined, 426],
    ['with an empty cluster id', { 'whitewater-cluster-id': '' }, undefined, 400],
    [
      'with neither a name nor members',
      { 'whitewater-node': undefined, 'whitewater-members': undefined },
      undefined,
      400,
    ],
  ])('%s', (_title, changed, secret, status) => {
    const request = dialHeaders(n1, 'n2');
    const response = { ...acceptHeaders(n2, undefined, request), ...changed };
    expect(checkAcceptor(response, n1, secret, request)).toMatchObject({ status });
  });
});

describe('A dialled node', () => {
  it('without a peer secret refuses a node that has one', () => {
    expect(checkDialer(openingHeaders, n1, undefined, new Challenges())).toMatchObject({
      status: 401,
      hasOtherSecret: true,
    });
  });

  it.each([
    [{}, {}, { status: 409 }],
    [{ clusterId: 'ours' }, {}, { id: 'n2' }],
    [{}, { clusterId: 'ours' }, { id: 'n2' }],
    [{ members: [] }, {}, { id: 'n2' }],
    [{}, { members: [] }, { id: 'n2' }],
    [{}, { members: ['n2', 'n1'] }, { id: 'n2' }],
  ])('refuses other first members only if both would create a cluster: %j and %j', (own, other, result) => {
    const self = { ...n1, members: ['n1', 'n2'], ...own };
    const request = dialHeaders({ ...n2, members: ['n2', 'n3'], ...other }, 'n1');
    expect(checkDialer(request, self, undefined, new Challenges())).toMatchObject(result);
  });
});

describe('A certificate', () => {
  const valid = { raw: Buffer.alloc(1), valid_to: 'Jan  1 00:00:00 9999 GMT' };

  it.each([
    ['counts if the CA has signed it', true, valid, true],
    ['of another CA does not count', false, valid, false],
    [
      'that has expired since the first handshake does not count',
      true,
      { ...valid, valid_to: 'Jan  1 00:00:00 2001 GMT' },
      false,
    ],
    ['is required in an authorized session too', true, {}, false],
  ])('%s', (_title, authorized, certificate, isVerified) => {
    const socket = Object.assign(new TLSSocket(new Socket()), { authorized, getPeerCertificate: () => certificate });
    onTestFinished(() => void socket.destroy());
    expect(hasVerifiedCertificate(socket)).toBe(isVerified);
    expect(hasVerifiedCertificate(socket.destroy())).toBe(false);
  });
});
