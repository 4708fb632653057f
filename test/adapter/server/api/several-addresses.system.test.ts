import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RaftClient } from '../../../../src/adapter/server/raft-store.ts';
import { parseConfig } from '../../../../src/adapter/server/config/read-config.ts';
import { NodeServer } from '../../../../src/adapter/server/node-server.ts';
import { eventually } from '../../../support/eventually.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { createCertificates } from '../peers/certificates.ts';
import { writeTlsFiles } from './running-server.ts';
import { hasSecondLoopback } from '../../../support/platform.ts';
import { fetchAsUser } from './as-user.ts';

let folder: string;
const servers: NodeServer[] = [];
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-addresses-'));
});
afterEach(async () => {
  for (const server of servers.splice(0)) await server.close();
  await rm(folder, { recursive: true });
});

async function startServer(id: string, config: string): Promise<NodeServer> {
  // On a busy machine, a follower with shorter timeouts forgets its leader and refuses requests.
  const timeouts = 'electionTimeoutMs: { min: 1000, max: 1200 }\nheartbeatMs: 50\n';
  const read = parseConfig(`${config}${timeouts}`, join(folder, 'cluster.yml'), {});
  if ('error' in read) throw new Error(read.error);
  const logger = pino({ level: 'silent' });
  const options = { id, joins: false, version: '', supervision: undefined, logger };
  const server = await NodeServer.start({ ...options, config: read.config });
  servers.push(server);
  return server;
}

/** Waits until the node leads and has committed an entry. Only then can it change the members. */
async function waitUntilLeader({ node }: NodeServer): Promise<void> {
  await eventually('the node leads', () =>
    node.core.role === 'leader' && node.core.commitIndex > 0 ? true : undefined,
  );
}

describe('A node with several addresses', () => {
  it.runIf(hasSecondLoopback)('serves the same data at each address, with one connection limit for all', async () => {
    const port = await reservePorts(1);
    const hosts = ['127.0.0.1', '127.0.0.2'];
    const server = await startServer(
      'n1',
      `nodes: { n1: [${hosts.map((host) => `${host}:${port}`).join(', ')}] }\nlimits: { connections: 4 }\n`,
    );
    await waitUntilLeader(server);
    for (const host of hosts) {
      const url = `http://${host}:${port}`;
      const written = await fetchAsUser(`${url}/kv/${host}`, {
        method: 'PUT',
        body: 'v',
        headers: { connection: 'close' },
      });
      expect(written.status).toBe(204);
      const client = await RaftClient.connect({ endpoints: url, client: { deadlineMs: 120_000 } });
      expect(await client.get(host)).toBe('v');
      await client.close();
    }
    let closed = 0;
    const sockets = Array.from({ length: 6 }, (_, at) =>
      connect(port, hosts[at % 2] ?? '')
        .on('error', () => undefined)
        .on('close', () => (closed += 1))
        .resume(),
    );
    await eventually('the node has closed two of six connections', () => (closed === 2 ? true : undefined));
    for (const socket of sockets) socket.destroy();
    await server.close();
    for (const host of hosts) await expect(fetch(`http://${host}:${port}/health`)).rejects.toThrow();
  });

  it.runIf(hasSecondLoopback)('serves each address over TLS', async () => {
    const { n1 } = await createCertificates();
    const port = await reservePorts(1);
    const config = `nodes: { n1: [127.0.0.1:${port}, 127.0.0.2:${port}] }\n${await writeTlsFiles(folder, n1)}`;
    await startServer('n1', config);
    for (const host of ['127.0.0.1', '127.0.0.2']) {
      // The certificate names only one of the addresses.
      const agent = new Agent({ ...n1, checkServerIdentity: () => undefined });
      const sent = request({ host, port, path: '/status', agent }).end();
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      expect(response.statusCode).toBe(200);
      response.resume();
      agent.destroy();
    }
  });

  it('does not start if it cannot listen at one address, and releases the others', async () => {
    const port = await reservePorts(1);
    const config = `nodes: { n1: [127.0.0.1:${port}, "[::1]:${port}", 192.0.2.1:${port}] }\ntoken: of-these-tests-alone\n`;
    await expect(startServer('n1', config)).rejects.toThrow(
      `n1 cannot listen at 192.0.2.1:${port}: this machine does not have that address.`,
    );
    const server = await startServer('n1', `nodes: { n1: 127.0.0.1:${port} }\n`);
    await waitUntilLeader(server);
  });

  it.runIf(hasSecondLoopback)(
    'gets messages and forwarded requests at its second address if the first is closed',
    async () => {
      const first = await reservePorts(2);
      const closed = '127.0.0.1:9';
      const n1 = `{ address: ["${closed}", "127.0.0.2:${first}"], listen: "127.0.0.2:${first}" }`;
      const n2 = `["127.0.0.1:${first + 1}", "127.0.0.2:${first + 1}"]`;
      const config = `nodes:\n  n1: ${n1}\n  n2: ${n2}\nmembers: [n1]\n`;
      const leader = await startServer('n1', config);
      await waitUntilLeader(leader);
      const follower = await startServer('n2', config);
      expect(await leader.node.changeMembership({ type: 'add-learner', node: 'n2' })).toMatchObject({
        type: 'accepted',
      });
      await eventually('the follower knows its leader, and that it is a member', () => {
        const { leader: known, configuration, configurationIndex, commitIndex } = follower.node.core;
        const isMember = configuration.learners.includes('n2') && configurationIndex <= commitIndex;
        return known === 'n1' && isMember ? true : undefined;
      });
      const url = `http://127.0.0.2:${first + 1}`;
      const added = await fetchAsUser(`${url}/members`, {
        method: 'POST',
        body: JSON.stringify({ node: 'n3', role: 'learner', address: ['10.9.0.3:4101', '10.9.1.3:4101'] }),
      });
      expect(added.status).toBe(202);
      expect(await added.json()).toMatchObject({
        leader: 'n1',
        members: [
          { node: 'n1', address: closed, addresses: [closed, `127.0.0.2:${first}`] },
          { node: 'n2', addresses: [`127.0.0.1:${first + 1}`, `127.0.0.2:${first + 1}`] },
          { node: 'n3', address: '10.9.0.3:4101', addresses: ['10.9.0.3:4101', '10.9.1.3:4101'] },
        ],
      });
      const { peers } = (await (await fetchAsUser(`${url}/status`)).json()) as { readonly peers: readonly unknown[] };
      expect(peers).toMatchObject([
        { id: 'n1', addresses: [closed, `127.0.0.2:${first}`], connected: true },
        { id: 'n3' },
      ]);
      // A client that used the second address of the follower is redirected to the second address of the leader.
      const redirected = await fetchAsUser(`${url}/kv/k`, {
        method: 'PUT',
        body: 'v',
        headers: { 'whitewater-route': 'redirect' },
        redirect: 'manual',
      });
      expect(redirected.headers.get('location')).toBe(`http://127.0.0.2:${first}/kv/k`);
    },
  );

  it('is not added as a member if one of its addresses is invalid', async () => {
    const port = await reservePorts(1);
    const server = await startServer('n1', `nodes: { n1: 127.0.0.1:${port} }\n`);
    await waitUntilLeader(server);
    const added = await fetchAsUser(`http://127.0.0.1:${port}/members`, {
      method: 'POST',
      body: JSON.stringify({ node: 'n3', address: ['10.9.0.3:4101', 'nowhere'] }),
    });
    expect(added.status).toBe(400);
    expect(await added.json()).toMatchObject({
      detail: 'address[1] must be an address such as 127.0.0.1:4101, but is "nowhere".',
    });
  });
});
