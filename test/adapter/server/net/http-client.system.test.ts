import { spawn } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { HttpClient } from '../../../../src/adapter/server/net/http-client.ts';
import { parseUrls, readAccess } from '../../../../src/cli/client/connection.ts';
import { Problem, problemUri } from '../../../../src/adapter/server/net/problem.ts';
import { runInProcess } from '../../../cli/run-in-process.ts';

const servers: Server[] = [];
const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanUp of cleanups.splice(0)) cleanUp();
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function startServer(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns the address of a suspended process. Its accept queue is full, so new connections time out. */
async function startSuspendedServer(): Promise<string> {
  const program = `require('net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, function () { console.log(this.address().port) })`;
  const child = spawn(process.execPath, ['--eval', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [printed] = (await once(child.stdout, 'data')) as [Buffer];
  const port = Number(printed.toString('utf8'));
  cleanups.push(() => child.kill('SIGKILL'));
  child.kill('SIGSTOP');
  const waiting = Array.from({ length: 2 }, () => connect(port, '127.0.0.1').on('error', () => undefined));
  for (const socket of waiting) {
    cleanups.push(() => socket.destroy());
    await once(socket, 'connect');
  }
  return `http://127.0.0.1:${port}`;
}

/** An address with a closed port. */
const CLOSED = 'http://127.0.0.1:1';
const write = { method: 'PUT', path: '/kv/x', body: '1' };

describe('HttpClient', () => {
  it('tries the next node if one refuses the connection, and keeps using the one that answers', async () => {
    let received = 0;
    const url = await startServer((_request, response) => {
      received += 1;
      response.writeHead(204).end();
    });
    const client = new HttpClient({ urls: [CLOSED, url] });
    expect((await client.send(write)).status).toBe(204);
    expect((await client.send(write)).status).toBe(204);
    expect(received).toBe(2);
    client.close();
  });

  it('tries all nodes until one is a member of the cluster', async () => {
    const refuse: RequestListener = (_request, response) => {
      response.writeHead(503).end(JSON.stringify({ type: problemUri('no-member') }));
    };
    const member = await startServer((_request, response) => response.writeHead(204).end());
    const client = new HttpClient({ urls: [await startServer(refuse), await startServer(refuse), member] });
    expect((await client.send(write)).status).toBe(204);
    expect(client.url).toBe(member);
    client.close();
  });

  it.runIf(process.platform === 'linux')('tries the next node if a connection times out', async () => {
    const stopped = await startSuspendedServer();
    const url = await startServer((_request, response) => response.writeHead(204).end());
    const client = new HttpClient({ urls: [stopped, url] });
    const { ended } = client.follow(stopped, '/events', () => undefined);
    const timedOut = expect(ended).rejects.toThrow(`${stopped} does not respond (timeout after 2000 ms).`);
    expect((await client.send(write)).status).toBe(204);
    await timedOut;
    client.close();
  });

  it('reports the status if a node refuses to stream events', async () => {
    const url = await startServer((_request, response) => response.writeHead(503).end());
    const client = new HttpClient({ urls: [url] });
    const { ended } = client.follow(url, '/events', () => undefined);
    await expect(ended).rejects.toThrow(`${url} refused the request (status 503).`);
    client.close();
  });

  it('reports that a request was never sent if it cannot connect to any node', async () => {
    const client = new HttpClient({ urls: [CLOSED] });
    await expect(client.send(write)).rejects.toMatchObject({ name: 'NoResponseError', wasNeverSent: true });
    client.close();
  });

  it.each(['disconnects', 'does not answer'])(
    'sends a request to no other node after a node received it and %s',
    async (what) => {
      let resent = 0;
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      cleanups.push(() => vi.useRealTimers());
      const url = await startServer((request) => {
        if (what === 'disconnects') request.socket.destroy();
        else vi.advanceTimersByTime(100);
      });
      const next = await startServer((_request, response) => {
        resent += 1;
        response.end();
      });
      const client = new HttpClient({ urls: [url, next], timeoutMs: 100 });
      await expect(client.send(write)).rejects.toMatchObject({ name: 'NoResponseError', wasNeverSent: false });
      expect(resent).toBe(0);
      client.close();
    },
  );

  it('waits for a slow response as long as data arrives', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    cleanups.push(() => vi.useRealTimers());
    let sendPart = (): void => undefined;
    const url = await startServer((_request, response) => {
      let parts = 0;
      sendPart = () => {
        vi.advanceTimersByTime(60);
        if (++parts < 5) response.write('x');
        else response.end();
      };
      sendPart();
    });
    // The server continues only after the client has received the previous part.
    const onResponse = (message: unknown): void => {
      const { response } = message as { readonly response: IncomingMessage };
      response.on('data', () => setImmediate(sendPart));
    };
    subscribe('http.client.response.finish', onResponse);
    cleanups.push(() => unsubscribe('http.client.response.finish', onResponse));
    const client = new HttpClient({ urls: [url], timeoutMs: 100 });
    expect((await client.send({ method: 'GET', path: '/log' })).body).toBe('xxxx');
    client.close();
  });
});

describe('whitewater snapshot', () => {
  it('waits for a snapshot that takes ten minutes', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    cleanups.push(() => vi.useRealTimers());
    const url = await startServer(({ url: path }, response) => {
      if (path === '/snapshot') vi.advanceTimersByTime(600_000);
      response.end('{"node":"n1","index":7}');
    });
    const ended = await runInProcess(['snapshot', '--url', url]);
    expect(ended).toMatchObject({ code: 0, out: 'n1 took a snapshot up to index 7.\n' });
  });
});

describe('The command line with several addresses', () => {
  const refuse: RequestListener = (_request, response) => {
    response.writeHead(503).end(new Problem('not-executed', 'There is no leader.').body);
  };
  const accept: RequestListener = (_request, response) => response.writeHead(200, { 'whitewater-index': 7 }).end('v');
  const disconnect: RequestListener = (request) => request.socket.destroy();

  /** Starts a server for each listener. `/ready` has the given status, or no answer. `asked` lists the servers of other requests. */
  async function run(
    args: readonly string[],
    ...nodes: readonly (readonly [readyStatus: number | undefined, listener: RequestListener])[]
  ): Promise<{ readonly code: number | null; readonly asked: readonly number[] }> {
    const asked: number[] = [];
    const urls = await Promise.all(
      nodes.map(([readyStatus, listener], at) =>
        startServer((request, response) => {
          if (request.url !== '/ready') {
            asked.push(at);
            listener(request, response);
          } else if (readyStatus !== undefined) response.writeHead(readyStatus).end();
        }),
      ),
    );
    // The next node is then probed only after an answer, however busy the machine is.
    if (nodes.every(([readyStatus]) => readyStatus !== undefined)) {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      cleanups.push(() => vi.useRealTimers());
    }
    const { code } = await runInProcess([...args, '--url', urls.join()]);
    return { code, asked };
  }
  const put = ['put', 'x', '1'];

  it('sends no write to a node that is frozen or knows no leader', async () => {
    expect(await run(put, [undefined, disconnect], [503, refuse], [200, accept])).toEqual({ code: 0, asked: [2] });
  });

  it('sends a write to the next node if one has not executed it', async () => {
    expect(await run(put, [200, refuse], [200, accept])).toEqual({ code: 0, asked: [0, 1] });
  });

  it('waits for only one node if none knows a leader', async () => {
    expect(await run(put, [503, refuse], [503, refuse])).toEqual({ code: 5, asked: [0] });
  });

  it('does not repeat a write whose response is lost', async () => {
    expect(await run(put, [200, disconnect], [200, accept])).toEqual({ code: 3, asked: [0] });
  });

  it('does not repeat a write whose outcome is unknown', async () => {
    const timeOut: RequestListener = (_request, response) => {
      response.writeHead(504).end(new Problem('outcome-unknown', 'There was no answer.').body);
    };
    expect(await run(put, [200, timeOut], [200, accept])).toEqual({ code: 3, asked: [0] });
  });

  it('repeats a read whose response is lost', async () => {
    expect(await run(['get', 'x'], [200, disconnect], [200, accept])).toEqual({ code: 0, asked: [0, 1] });
  });

  it('does not continue a broken download with the data of another node', async () => {
    const breakOff: RequestListener = (request, response) => {
      response.writeHead(200).flushHeaders();
      request.socket.end();
    };
    expect(await run(['export-keys'], [200, breakOff], [200, accept])).toEqual({ code: 5, asked: [0] });
  });
});

it('A client gives up a stream that stays silent for its idle time', async () => {
  const url = await startServer((_request, response) => response.flushHeaders());
  const client = new HttpClient({ urls: [url] });
  cleanups.push(() => client.close());
  await expect(client.follow(url, '/events', () => undefined, 10).ended).rejects.toThrow(url);
});

it('An address without a scheme uses TLS if a certificate is given', () => {
  expect([{}, { ca: 'ca.pem' }, { cert: 'client.pem' }].map((flags) => parseUrls({ ...flags, url: 'a:1' }))).toEqual([
    ['http://a:1'],
    ['https://a:1'],
    ['https://a:1'],
  ]);
});

it('A command with a certificate refuses an address without TLS', async () => {
  await expect(readAccess({ url: 'https://a:1,http://b:1', ca: 'ca.pem' })).rejects.toThrow('http://b:1 has no TLS');
});
