import type { FastifyReply, FastifyRequest } from 'fastify';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ServedNode } from '../../../../src/adapter/server/node/served-node.ts';
import { eventually } from '../../../support/eventually.ts';
import { proxyErrors, serveError } from '../../../support/server-errors.ts';
import { patient, type RunningServer, startServers } from './running-server.ts';
import { findRemoteLeader, forwardToLeader } from '../../../../src/adapter/server/api/leader-proxy.ts';
import { fetchAsUser } from './as-user.ts';

const token = 'the-token-of-this-test';
const bearer = { authorization: `Bearer ${token}` };

let nodes: readonly RunningServer[] = [];
beforeAll(async () => {
  const client = 'client: { attemptTimeoutMs: 500, deadlineMs: 5000, retryDelayMs: 10 }';
  nodes = await startServers(2, `token: ${token}\n${client}\n`, undefined, patient);
  const [first, second] = nodes.map(({ server }) => server.node);
  await eventually('both nodes exchange messages', () => {
    const areMembers = [first, second].every((node) => node?.core.configuration.voters.length === 2);
    return areMembers && first?.status().peers[0]?.connected === true ? true : undefined;
  });
  first?.timeOutNow();
});
afterAll(() => Promise.all(nodes.map((node) => node.close())));

/** Waits until both nodes agree on the leader. */
function findRoles(): Promise<{ readonly leader: RunningServer; readonly follower: RunningServer }> {
  return eventually('a leader and its follower', () => {
    const [one, other] = nodes.map(({ server }) => server.node.core);
    if (one?.leader === undefined || one.leader !== other?.leader) return undefined;
    const leader = nodes.find(({ server }) => server.node.id === one.leader);
    const follower = nodes.find(({ server }) => server.node.id !== one.leader);
    return leader && follower && { leader, follower };
  });
}

interface RequestOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

function request(
  { url }: RunningServer,
  path: string,
  { headers = bearer, ...rest }: RequestOptions = {},
): Promise<Response> {
  return fetch(`${url}${path}`, { redirect: 'manual', headers, ...rest });
}

describe('A follower', () => {
  it('keeps the address of a member that a client tries to add with another one', async () => {
    const { leader, follower } = await findRoles();
    const before = follower.server.node.peers();
    const body = JSON.stringify({ node: leader.server.node.id, address: '127.0.0.1:9' });
    expect((await request(follower, '/members', { method: 'POST', body })).status).toBe(409);
    expect(follower.server.node.peers()).toEqual(before);
  });

  it('forwards commands for the leader, with the token of the client', async () => {
    const { leader, follower } = await findRoles();
    const body = JSON.stringify({ node: 'n3', role: 'learner', address: '127.0.0.1:4103' });
    expect((await request(follower, '/members', { method: 'POST', headers: {}, body })).status).toBe(401);
    const added = await eventually('the leader has accepted the change', async () => {
      const answer = await request(follower, '/members', { method: 'POST', body });
      return answer.status === 202 ? answer : undefined;
    });
    expect(await added.json()).toMatchObject({ leader: leader.server.node.id });
    // A refusal of the leader is forwarded too.
    const again = await request(follower, '/transfer', { method: 'POST', body: '{"to":"n9"}' });
    expect(again.status).toBe(409);
  });

  it('does not forward a request that was forwarded before, so that no request loops', async () => {
    const { follower } = await findRoles();
    const headers = { ...bearer, 'whitewater-handed-on': '1' };
    const refused = await request(follower, '/members/n3', { method: 'DELETE', headers });
    expect(refused.status).toBe(503);
    expect(await refused.json()).toMatchObject({
      type: 'urn:whitewater:problem:not-executed',
      outcome: 'not-executed',
    });
  });

  it('redirects the client to the leader with Whitewater-Route: redirect', async () => {
    const { leader, follower } = await findRoles();
    const headers = { ...bearer, 'whitewater-route': 'redirect' };
    for (const [path, method] of [
      ['/kv/x', 'PUT'],
      ['/kv/x?y=z', 'GET'],
      ['/members/n7', 'DELETE'],
    ] as const) {
      const sent = await request(follower, path, { method, headers });
      expect(sent.status).toBe(307);
      expect(sent.headers.get('location')).toBe(`${leader.url}${path}`);
      expect(sent.headers.get('whitewater-leader')).toBe(leader.server.node.id);
    }
    expect((await request(leader, '/kv/x', { method: 'PUT', headers, body: '1' })).status).toBe(204);
  });

  it('answers a read only after it has applied the index in Whitewater-Not-Before', async () => {
    const { leader, follower } = await findRoles();
    const written = await request(leader, '/kv/x', { method: 'PUT', body: '2' });
    const index = Number(written.headers.get('whitewater-index'));
    const read = (mode: string, notBefore: number): Promise<Response> =>
      request(follower, '/kv/x', {
        headers: { ...bearer, 'whitewater-read': mode, 'whitewater-not-before': String(notBefore) },
      });
    const modes = ['stale', 'read-index', 'lease', 'follower'];
    for (const mode of modes) expect(await (await read(mode, index)).text()).toBe('2');
    const tooEarly = await Promise.all(modes.map((mode) => read(mode, index + 1_000)));
    expect(tooEarly.map(({ status }) => status)).toEqual([503, 503, 503, 503]);
  });
});

describe('findRemoteLeader', () => {
  it('does not return a leader that is not connected, because another program may have its port', () => {
    const node = (connected: boolean): ServedNode => {
      const peers = [{ id: 'n2', connected, addresses: ['127.0.0.1:4102'] }];
      return { status: () => ({ id: 'n1', leader: 'n2', peers }) } as unknown as ServedNode;
    };
    expect(findRemoteLeader(node(true))).toEqual({ id: 'n2', addresses: ['127.0.0.1:4102'] });
    expect(findRemoteLeader(node(false))).toBeUndefined();
  });
});

describe('forwardToLeader', () => {
  it.each(proxyErrors)('reports an unknown outcome if a proxy of the leader answers $status $body', async (error) => {
    const answer = forwardToLeader(
      { method: 'POST', url: '/members', headers: {} } as unknown as FastifyRequest,
      undefined as unknown as FastifyReply,
      { id: 'n2', addresses: [(await serveError(error)).address] },
      undefined,
    );
    await expect(answer).rejects.toMatchObject({ type: 'outcome-unknown' });
  });

  it('reports a request as not taken if it cannot connect to the leader', async () => {
    const request = { method: 'POST', url: '/members', headers: {}, body: undefined };
    const answer = forwardToLeader(
      request as unknown as FastifyRequest,
      undefined as unknown as FastifyReply,
      { id: 'n2', addresses: ['127.0.0.1:1'] },
      undefined,
    );
    await expect(answer).rejects.toMatchObject({
      type: 'not-executed',
      body: expect.stringContaining('"outcome":"not-executed"') as string,
    });
  });
});

describe('A node that knows no leader', () => {
  it('is alive but not ready', async () => {
    const [remaining, stopped] = await startServers(2);
    if (remaining === undefined || stopped === undefined) throw new Error('Two nodes are needed.');
    await eventually('it is ready', async () =>
      (await fetch(`${remaining.url}/ready`)).status === 200 ? true : undefined,
    );
    await stopped.close();
    const answer = await eventually('it is no longer ready', async () => {
      const ready = await fetch(`${remaining.url}/ready`);
      return ready.status === 503 ? ready : undefined;
    });
    expect(await answer.json()).toMatchObject({ type: 'urn:whitewater:problem:not-ready' });
    expect((await fetch(`${remaining.url}/health`)).status).toBe(200);
    expect(await (await fetchAsUser(`${remaining.url}/metrics`)).text()).toContain(
      'whitewater_has_leader{node="n1"} 0',
    );
    await remaining.close();
  });
});
