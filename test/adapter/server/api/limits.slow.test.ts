import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { AttachableClusterNode } from '../../../../src/adapter/server/api/attachable-cluster-node.ts';
import { packr } from '../../../../src/adapter/server/peers/frame.ts';
import type { ClientReply } from '../../../../src/core/kv/client-message.ts';
import { eventually } from '../../../support/eventually.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { ClientFrames, decodeClientFrame } from '../../../../src/adapter/server/api/client-frames.ts';
import { fetchAsUser, findAuthorization, findAuthorizationLine } from './as-user.ts';

/** Starts a leader that cannot commit, because the second voter does not exist. Without check quorum it does not step down. */
async function startStuckServer(more: string): Promise<RunningServer> {
  const node = await startServer(`members: [n1]\ncheckQuorum: false\n${more}`);
  expect((await fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'v' })).status).toBe(204);
  vi.spyOn(node.server.node.transport, 'findNode').mockReturnValue({ diskId: 'absent' });
  const added = await node.server.node.changeMembership({ type: 'add-voter', node: 'n2', force: true });
  expect(added).toEqual({ type: 'accepted' });
  return node;
}

/** Requests a path and reads only the first bytes of the response. `rest` reads the others and returns how many bytes came in all. */
async function readSlowly(
  { port, url }: RunningServer,
  path: string,
): Promise<{ readonly rest: () => Promise<number> }> {
  let bytes = 0;
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  const closed = new Promise((resolve) => socket.on('close', resolve));
  socket.write(`GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${findAuthorizationLine(url)}Connection: close\r\n\r\n`);
  await new Promise<void>((resolve) => {
    socket.on('data', (data: Buffer) => {
      if (bytes === 0) socket.pause();
      bytes += data.length;
      resolve();
    });
  });
  return {
    rest: async () => {
      socket.resume();
      await closed;
      return bytes;
    },
  };
}

/** Writes 8 MiB, which do not fit into the buffers of a connection. */
async function writeMuch({ url }: RunningServer): Promise<void> {
  const body = 'x'.repeat(65_536);
  // One after the other, so that the node answers each in time.
  for (let at = 0; at < 128; at++) {
    expect((await fetchAsUser(`${url}/kv/${at}`, { method: 'PUT', body })).status).toBe(204);
  }
}

describe('A node', () => {
  it('ends the oldest responses if clients leave more than 64 MiB of them unread', async () => {
    const node = await startServer();
    await writeMuch(node);
    const readers: Awaited<ReturnType<typeof readSlowly>>[] = [];
    for (let count = 0; count < 12; count++) readers.push(await readSlowly(node, '/log'));
    const bytes = await Promise.all(readers.map(({ rest }) => rest()));
    const whole = bytes.at(-1) ?? 0;
    expect(whole).toBeGreaterThan(8_000_000);
    expect(bytes.map((one) => one === whole)).toEqual(bytes.map((_, at) => at >= 12 - Math.floor(2 ** 26 / whole)));
    await node.close();
  });

  it('ends a backup whose client stops reading, so that others can follow', async () => {
    const node = await startServer('limits: { requestMs: 600000 }\n');
    await writeMuch(node);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    const stalled = [await readSlowly(node, '/backup'), await readSlowly(node, '/backup')];
    expect((await fetchAsUser(`${node.url}/backup`)).status).toBe(503);
    vi.advanceTimersByTime(600_000);
    vi.useRealTimers();
    // Both places are free only when both responses have ended.
    await eventually('two other backups run', async () => {
      const others = await Promise.all([fetchAsUser(`${node.url}/backup`), fetchAsUser(`${node.url}/backup`)]);
      await Promise.all(others.map(async ({ body }) => body?.cancel()));
      return others.every(({ status }) => status === 200) ? true : undefined;
    });
    for (const { rest } of stalled) expect(await rest()).toBeLessThan(8_000_000);
    await node.close();
  });

  it('closes one connection if there is one more than the limit', async () => {
    const node = await startServer('limits: { connections: 4 }\n');
    let closed = 0;
    const open = (): Socket =>
      connect(node.port, '127.0.0.1')
        .on('error', () => undefined)
        .on('close', () => {
          closed += 1;
        })
        .resume();
    const sockets = Array.from({ length: 5 }, open);
    await eventually('the node has closed one of five connections', () => (closed === 1 ? true : undefined));
    for (const socket of sockets) socket.destroy();
    await eventually('a new connection is accepted', async () =>
      fetch(`${node.url}/health`, { signal: AbortSignal.timeout(1_000) }).then(
        ({ status }) => (status === 200 ? true : undefined),
        () => undefined,
      ),
    );
    await node.close();
  });

  it('refuses a request at once if the maximum number of requests waits for the cluster', async () => {
    const node = await startStuckServer(
      'limits: { waiting: 3 }\nclient: { attemptTimeoutMs: 300, deadlineMs: 5000, retryDelayMs: 10 }\n',
    );
    const write = (): Promise<number> =>
      fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'x' }).then(({ status }) => status);
    // Three are in flight, and three are queued.
    const waiting = Array.from({ length: 6 }, write);
    await eventually('all six wait', async () =>
      (await (await fetchAsUser(`${node.url}/metrics`)).text()).includes('whitewater_waiting_requests{node="n1"} 6')
        ? true
        : undefined,
    );
    const refused = await fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'x' });
    expect(await refused.json()).toMatchObject({
      status: 503,
      outcome: 'not-executed',
      detail: expect.stringMatching(/^Too many requests at once/) as string,
    });
    // Queued requests end as not taken. The outcome of those in flight is unknown.
    const statuses = await Promise.all(waiting);
    expect(statuses).toContain(504);
    for (const status of statuses) expect([503, 504]).toContain(status);
    await node.close();
  });

  it('lets no more requests of clients that have gone wait than it has connections', async () => {
    const node = await startStuckServer('limits: { waiting: 5, connections: 3 }\nclient: { deadlineMs: 600000 }\n');
    // Five are in flight, and three are queued.
    for (let count = 1; count <= 8; count++) {
      const leaving = request(`${node.url}/kv/k`, {
        method: 'PUT',
        agent: false,
        headers: findAuthorization(node.url),
      }).on('error', () => undefined);
      leaving.end('x');
      await eventually('it waits', async () => {
        const metrics = await (await fetchAsUser(`${node.url}/metrics`)).text();
        return metrics.includes(`whitewater_waiting_requests{node="n1"} ${count}`) || undefined;
      });
      leaving.destroy();
    }
    const refused = await fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'x' });
    expect(await refused.text()).toContain('5 are in flight and 3 are queued');
    await node.close();
  });

  it('answers busy to the requests of one WebSocket beyond the limit', async () => {
    const node = await startStuckServer('');
    const socket = new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers: findAuthorization(node.url) });
    await new Promise((resolve) => socket.on('open', resolve));
    const replies: ClientReply[] = [];
    socket.on('message', (data: Buffer) => {
      const messages = decodeClientFrame(data);
      if ('problem' in messages) throw new Error(messages.problem);
      for (const message of messages) if (message.type === 'client-reply') replies.push(message);
    });
    const sizes: number[] = [];
    const frames = new ClientFrames((frame) => {
      const messages = decodeClientFrame(frame);
      sizes.push('problem' in messages ? 0 : messages.length);
      socket.send(frame);
    });
    for (let sequence = 1; sequence <= 4_100; sequence++) {
      const operation = { type: 'set', key: 'k', value: 'x' } as const;
      const command = { client: 'flood', sequence, firstUnanswered: sequence, operation };
      frames.add({ type: 'client-request', requestId: `flood-${sequence}`, command });
    }
    await eventually('the last four requests are answered', () => (replies.length === 4 ? true : undefined));
    expect(Math.min(...sizes)).toBeGreaterThan(100);
    expect(replies).toEqual(
      [4_097, 4_098, 4_099, 4_100].map((sequence) => ({
        type: 'client-reply',
        requestId: `flood-${sequence}`,
        outcome: { type: 'busy' },
      })),
    );
    expect(node.server.node.status().pendingRequests).toBe(4_096);
    socket.terminate();
    await eventually('the requests of the closed WebSocket are dropped', () =>
      node.server.node.status().pendingRequests === 0 ? true : undefined,
    );
    await node.close();
  });

  it('accepts a request body of the maximum size and refuses one more byte', async () => {
    const node = await startServer('limits: { bodyBytes: 2000 }\n');
    const put = (bytes: number): Promise<Response> =>
      fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'x'.repeat(bytes) });
    expect((await put(2_000)).status).toBe(204);
    const refused = await put(2_001);
    expect(await refused.json()).toMatchObject({ type: 'urn:whitewater:problem:too-large', status: 413 });
    expect(await (await fetchAsUser(`${node.url}/kv/k`)).text()).toHaveLength(2_000);
    await node.close();
  });

  it('closes a WebSocket that has 64 MiB of unread replies', async () => {
    const node = await startServer();
    expect((await fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'x'.repeat(65_536) })).status).toBe(204);
    const socket = new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers: findAuthorization(node.url) });
    await new Promise((resolve) => socket.on('open', resolve));
    socket.pause();
    const before = node.server.node.status().counts.inputs;
    const frames = new ClientFrames((frame) => socket.send(frame));
    for (let at = 0; at < 1_500; at++) {
      frames.add({ type: 'client-read', requestId: `read-${at}`, key: 'k', mode: 'stale', notBefore: 0 });
    }
    await eventually('the node has received all reads', () =>
      node.server.node.status().counts.inputs - before >= 1_500 ? true : undefined,
    );
    // The node sends at least one reply in each turn.
    for (let turn = 0; turn < 1_500; turn++) await new Promise(setImmediate);
    const closed = new Promise((resolve) => socket.on('close', resolve).on('error', () => undefined));
    socket.resume();
    expect(await closed).toBe(1_006);
    expect((await fetchAsUser(`${node.url}/kv/k`)).status).toBe(200);
    await node.close();
  });

  it('stops reading requests from a WebSocket that does not read its replies', async () => {
    const node = await startServer();
    expect((await fetchAsUser(`${node.url}/kv/k`, { method: 'PUT', body: 'x'.repeat(65_536) })).status).toBe(204);
    const socket = new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers: findAuthorization(node.url) });
    await new Promise((resolve) => socket.on('open', resolve));
    let closed = false;
    socket.on('close', () => {
      closed = true;
    });
    socket.pause();
    const read = vi.spyOn(node.server.node, 'request');
    const frames = new ClientFrames((frame) => socket.send(frame));
    for (let round = 0; round < 20; round++) {
      for (let at = 0; at < 100; at++) {
        frames.add({ type: 'client-read', requestId: `${round}-${at}`, key: 'k', mode: 'stale', notBefore: 0 });
      }
      // Other clients still get replies.
      expect((await fetch(`${node.url}/health`)).status).toBe(200);
    }
    // The requests that fit into the socket buffers, and a few more.
    expect(read.mock.calls.length).toBeLessThan(1_000);
    expect(closed).toBe(false);
    socket.terminate();
    await node.close();
  });

  it('lets no tab join as a member unless the cluster is for experiments', async () => {
    const node = await startServer();
    const link = new AttachableClusterNode(node.server.node, undefined).openLink('n9', () => undefined);
    expect(link).toMatch(/^A tab can be a member only/);
    await node.close();
  });

  it('refuses to add a member whose address cannot be dialled', async () => {
    const node = await startServer();
    const body = JSON.stringify({ node: 'n2', address: '127.0.0.256:4102' });
    expect((await fetchAsUser(`${node.url}/members`, { method: 'POST', body })).status).toBe(400);
    await node.close();
  });

  it('refuses a client frame with an extension of MessagePack, and only such a frame', () => {
    const refusal = { problem: 'it is not plain MessagePack' };
    const long = [20, 100, 1_000, 40_000].flatMap((length) => [
      '\u0516'.repeat(length),
      Buffer.alloc(length, 0xd4),
      Array(length).fill(0xd4),
    ]);
    for (const value of [
      undefined,
      null,
      '\u0516',
      0xd4d4,
      0xd4d4d4d4,
      -44,
      -11_052,
      -1e6,
      0.1,
      0xd4n,
      { a: 1 },
      ...long,
    ]) {
      expect(decodeClientFrame(packr.pack([value]))).not.toEqual(refusal);
      expect(decodeClientFrame(packr.pack([value, new Date(0)]))).toEqual(refusal);
    }
  });

  it.each(['Host: 127.0.0.1\r\n', ''])(
    'disconnects a client with 30 unanswered requests, with the headers %j',
    async (headers) => {
      const node = await startServer();
      let received = '';
      const socket = connect(node.port, '127.0.0.1')
        .on('error', () => undefined)
        .on('data', (data: Buffer) => void (received += data.toString()));
      socket.write(`GET /health HTTP/1.1\r\n${headers}\r\n`.repeat(30));
      await new Promise((resolve) => socket.on('close', resolve));
      expect(received.split('HTTP/1.1').length).toBeLessThan(17);
      expect((await fetch(`${node.url}/health`)).status).toBe(200);
      await node.close();
    },
  );

  it('gives no place to backups that wait behind another response of their connection', async () => {
    const node = await startServer();
    const socket = connect(node.port, '127.0.0.1');
    socket.write(
      ['/events?recent', '/backup', '/backup']
        .map((path) => `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${findAuthorizationLine(node.url)}\r\n`)
        .join(''),
    );
    await new Promise((resolve) => socket.once('data', resolve));
    socket.destroy();
    expect((await fetchAsUser(`${node.url}/backup`)).status).toBe(200);
    await node.close();
  });

  it('does not keep the request of a stored key in memory', async () => {
    setFlagsFromString('--expose-gc');
    const collectGarbage = runInNewContext('gc') as () => void;
    const node = await startServer();
    const measureAfterWrites = async (prefix: string): Promise<number> => {
      for (let at = 0; at < 400; at++) {
        const url = `${node.url}/kv/${prefix}-key-number-${at}?${'q'.repeat(2_000)}`;
        await new Promise((resolve) => {
          request(url, { method: 'PUT', headers: findAuthorization(url) }, (response) =>
            response.resume().on('end', resolve),
          ).end();
        });
      }
      collectGarbage();
      return process.memoryUsage().heapUsed;
    };
    const before = await measureAfterWrites('first');
    // A write takes about 1,600 bytes without its request.
    expect((await measureAfterWrites('second')) - before).toBeLessThan(400 * 3_000);
    await node.close();
  });
});
