import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { PerformanceObserver } from 'node:perf_hooks';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { fetchAsUser, findAuthorization } from './as-user.ts';

let node: RunningServer;
beforeAll(async () => {
  node = await startServer();
});
afterAll(() => node.close());

interface OpenApiDocument {
  readonly openapi: string;
  readonly info: { readonly version: string };
  readonly paths: Readonly<Record<string, Readonly<Record<string, { readonly responses: object }>>>>;
}

describe('GET /openapi.json', () => {
  it('describes exactly the routes of the server', async () => {
    const described = (await (await fetch(`${node.url}/openapi.json`)).json()) as OpenApiDocument;
    expect(described.openapi).toBe('3.1.0');
    expect(described.info.version).toBe('1.2.3');
    const documented = Object.entries(described.paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replaceAll(/\{(\w+)\}/g, ':$1')}`),
    );
    const routes = node.server.api.routes.filter((route) => !/^(HEAD|OPTIONS) /.test(route));
    expect(documented.sort()).toEqual([...routes].sort());
  });

  it('describes a redirect for exactly the requests that accept Whitewater-Route', async () => {
    const { paths } = (await (await fetch(`${node.url}/openapi.json`)).json()) as OpenApiDocument;
    for (const [path, methods] of Object.entries(paths)) {
      for (const [method, operation] of Object.entries(methods)) {
        const isRouted = JSON.stringify(operation).includes('"Whitewater-Route"');
        expect(`${method} ${path} ${'307' in operation.responses}`).toBe(`${method} ${path} ${isRouted}`);
      }
    }
  });

  it('defines every schema that it refers to', async () => {
    const text = await (await fetch(`${node.url}/openapi.json`)).text();
    const described = JSON.parse(text) as { readonly components: { readonly schemas: object } };
    for (const [, name = ''] of text.matchAll(/#\/components\/schemas\/(\w+)/g)) {
      expect(Object.keys(described.components.schemas)).toContain(name);
    }
  });
});

describe('The HTTP API', () => {
  it('returns the status of the node, the members of the cluster and the entries of the log', async () => {
    await fetchAsUser(`${node.url}/kv/x`, { method: 'PUT', body: '1' });
    expect(await (await fetchAsUser(`${node.url}/status`)).json()).toMatchObject({ id: 'n1', role: 'leader', keys: 1 });
    expect(await (await fetchAsUser(`${node.url}/members`)).json()).toMatchObject({
      leader: 'n1',
      members: [{ node: 'n1', role: 'voter', address: `127.0.0.1:${node.port}` }],
    });
    const { entries } = (await (await fetchAsUser(`${node.url}/log?from=2&limit=1`)).json()) as { entries: unknown[] };
    expect(entries).toMatchObject([{ index: 2, type: 'command', command: { operation: { type: 'set', key: 'x' } } }]);
  });

  it('refuses a change of the voters with a field that it does not know', async () => {
    const body = JSON.stringify({ voters: ['n1'], leavesByItself: false });
    const headers = { 'Content-Type': 'application/json' };
    const response = await fetchAsUser(`${node.url}/members`, { method: 'PUT', headers, body });
    expect(response.status).toBe(400);
    expect(await response.text()).toContain('leavesByItself is not a known field.');
  });

  it('keeps idle connections open for longer than clients do', async () => {
    const { headers } = await fetch(`${node.url}/health`);
    expect(headers.get('keep-alive')).toBe('timeout=120');
  });

  it('returns metrics in the format of Prometheus', async () => {
    const response = await fetchAsUser(`${node.url}/metrics`);
    const text = await response.text();
    expect(response.headers.get('content-type')).toContain('text/plain');
    expect(text).toContain('whitewater_is_leader{node="n1"} 1');
    expect(text).toMatch(/whitewater_http_request_duration_seconds_count\{node="n1",route="\/status"/);
    for (const line of text.split('\n')) expect(line).toMatch(/^(|#.*|[a-z0-9_:]+(\{[^}]*\})? [0-9.e+-]+|.* Nan)$/i);
  });

  it('types growing counts as counters, and reports the same count at each request', async () => {
    await fetchAsUser(`${node.url}/metrics`).then((response) => response.text());
    const text = await (await fetchAsUser(`${node.url}/metrics`)).text();
    const counters = [...text.matchAll(/^# TYPE whitewater_(\w+) counter$/gm)].map(([, name]) => name);
    expect(counters).toEqual(['elections', 'elections_won', 'disk_writes', 'messages_sent', 'messages_lost']);
    expect(text).toContain('whitewater_elections_won{node="n1"} 1\n');
  });

  it('starts no observer for a further node, and keeps the metrics of the process after that has closed', async () => {
    const observe = vi.spyOn(PerformanceObserver.prototype, 'observe');
    await (await startServer()).close();
    expect(observe).not.toHaveBeenCalled();
    observe.mockRestore();
    expect(await (await fetchAsUser(`${node.url}/metrics`)).text()).toContain('process_cpu_seconds_total{node="n1"}');
  });

  it('refuses invalid changes of members, leadership and processes with a reason', async () => {
    const post = async (path: string, body: unknown, method: 'POST' | 'PATCH' | 'DELETE' = 'POST'): Promise<unknown> =>
      (await fetchAsUser(`${node.url}${path}`, { method, body: JSON.stringify(body) })).json();
    expect(await post('/members', { node: 'six' })).toMatchObject({
      detail: 'node must be a node such as n1, but is "six".',
    });
    expect(await post('/members', { node: 'n6', vote: true })).toMatchObject({ detail: 'vote is not a known field.' });
    expect(await post('/members/n9', undefined, 'DELETE')).toMatchObject({
      type: 'urn:whitewater:problem:no-such-member',
    });
    expect(await post('/members/n1', { role: 'learner' }, 'PATCH')).toMatchObject({ reason: 'no-voters-left' });
    expect(await post('/transfer', { to: 'n1' })).toMatchObject({ reason: 'already-leader' });
    expect(await post('/processes/n1/kill', {})).toMatchObject({ type: 'urn:whitewater:problem:no-supervisor' });
    expect(await post('/nowhere', {})).toMatchObject({ type: 'urn:whitewater:problem:no-such-route' });
  });
});

/** Sends a GET request. Resolves to the response, whose body is still open. */
function openStream(path: string, headers = {}): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    get(`${node.url}${path}`, { headers: { ...findAuthorization(node.url), ...headers } }, resolve).on('error', reject);
  });
}

describe('GET /events', () => {
  it('sends the reasons of events if the query has words', async () => {
    const lines = (await (await fetchAsUser(`${node.url}/events?words&recent&end`)).text()).trim().split('\n');
    const events = lines.map((line) => JSON.parse(line) as { reason?: string });
    expect(events.some(({ reason }) => reason !== undefined)).toBe(true);
  });

  it('describes an event once for all streams', async () => {
    const streams = [
      await openStream('/events?words'),
      await openStream('/events?words', { accept: 'text/event-stream' }),
    ];
    const stringify = vi.spyOn(JSON, 'stringify');
    await fetchAsUser(`${node.url}/kv/described`, { method: 'PUT', body: '1' });
    await Promise.all(streams.map((stream) => once(stream, 'data')));
    const events = stringify.mock.results
      .map(({ value }) => String(value))
      .filter((line) => /"kind":.*"text":.*described/.test(line));
    stringify.mockRestore();
    for (const stream of streams) stream.destroy();
    expect(events).not.toHaveLength(0);
    expect(events).toHaveLength(new Set(events).size);
  });

  it('streams new events as lines of JSON and as server-sent events', async () => {
    const streams = [await openStream('/events?quiet'), await openStream('/events', { accept: 'text/event-stream' })];
    const texts = ['', ''];
    for (const [at, stream] of streams.entries()) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        texts[at] += text;
      });
    }
    await fetchAsUser(`${node.url}/kv/seen`, { method: 'PUT', body: '1' });
    await eventually('both streams have the event', () =>
      texts.every((text) => text.includes('"applied"')) ? true : undefined,
    );
    const [lines = '', sse = ''] = texts;
    for (const line of lines.trim().split('\n')) expect(JSON.parse(line)).toMatchObject({ actor: 'n1' });
    expect(sse).toMatch(/^data: \{/);
    for (const stream of streams) stream.destroy();
  });

  it('starts with recent events if the query has recent', async () => {
    const stream = await openStream('/events?recent');
    const [first] = (await once(stream.setEncoding('utf8'), 'data')) as [string];
    expect(first).toContain('"became-leader"');
    stream.destroy();
  });

  it('limits the size of recent events, keeps the latest and reports how many it drops', async () => {
    const value = 'x'.repeat(60_000);
    const write = (_: unknown, at: number): Promise<Response> =>
      fetchAsUser(`${node.url}/kv/large-${at}`, { method: 'PUT', body: value });
    for (let round = 0; round < 3; round++) await Promise.all(Array.from({ length: 60 }, write));
    const recent = await (await fetchAsUser(`${node.url}/events?recent&end`)).text();
    expect(recent.length).toBeLessThan(8_500_000);
    expect(recent.length).toBeGreaterThan(7_500_000);
    const [first = '', ...lines] = recent.trimEnd().split('\n');
    expect(first).toMatch(/^\{"dropped":[1-9]\d*\}$/);
    expect(lines.filter((line) => line.includes('"applied"')).at(-1)).toContain('"large-');
    const log = await (await fetchAsUser(`${node.url}/log`)).text();
    expect(log.length).toBeLessThan(9_000_000);
  });

  it('sends fewer recent events if there are many listeners, which share the memory', async () => {
    const streams = await Promise.all(Array.from({ length: 15 }, () => openStream('/events')));
    const recent = await (await fetchAsUser(`${node.url}/events?recent&end`)).text();
    expect(recent.length).toBeLessThan(1_200_000);
    for (const stream of streams) stream.destroy();
  });

  it('serves 32 listeners, refuses the next one, and does not count a HEAD request', async () => {
    expect((await fetchAsUser(`${node.url}/events`, { method: 'HEAD' })).status).toBe(404);
    // The node may not have noticed yet that the listeners of earlier tests are gone.
    const listen = (): Promise<IncomingMessage> =>
      eventually('the listener is accepted', async () => {
        const stream = await openStream('/events');
        if (stream.statusCode === 200) return stream;
        stream.resume();
        return undefined;
      });
    const streams = await Promise.all(Array.from({ length: 32 }, listen));
    const refused = await fetchAsUser(`${node.url}/events`);
    expect(await refused.json()).toMatchObject({ type: 'urn:whitewater:problem:too-many-listeners', status: 503 });
    for (const stream of streams) stream.destroy();
    await eventually('a new listener is accepted', async () => {
      const stream = await openStream('/events');
      stream.destroy();
      return stream.statusCode === 200 ? true : undefined;
    });
  });

  it('drops events for a listener that does not read, and reports how many', async () => {
    const stream = await openStream('/events');
    stream.pause();
    const value = 'x'.repeat(60_000);
    const write = (_: unknown, at: number): Promise<Response> =>
      fetchAsUser(`${node.url}/kv/flood-${at}`, { method: 'PUT', body: value });
    for (let round = 0; round < 10; round++) await Promise.all(Array.from({ length: 30 }, write));
    let [rest, hasDropped] = ['', false];
    stream.setEncoding('utf8').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      hasDropped ||= lines.some((line) => /^\{"dropped":[1-9]\d*\}$/.test(line));
    });
    stream.resume();
    await eventually('the listener gets the number of dropped events', async () => {
      await fetchAsUser(`${node.url}/kv/after`, { method: 'PUT', body: '1' });
      return hasDropped ? true : undefined;
    });
    stream.destroy();
  });
});

it('A node that stops answers the writes in progress, and refuses new ones and repeats', async () => {
  const stopping = await startServer('client: { attemptTimeoutMs: 600000, deadlineMs: 600000 }');
  const write = async (sequence: number): Promise<number> => {
    const headers = { 'whitewater-client': 'c', 'whitewater-sequence': `${sequence}` };
    return (await fetchAsUser(`${stopping.url}/kv/k`, { method: 'PUT', headers, body: 'v' })).status;
  };
  const { node: own, api } = stopping.server;
  const [request, drain] = [own.request.bind(own), api.drain.bind(api)];
  const held = vi.spyOn(own, 'request').mockReturnValue(() => undefined);
  vi.spyOn(api, 'drain').mockImplementation((reason) => drain(reason, 600_000));
  const inProgress = write(1);
  const args = await eventually('the write has arrived', () => held.mock.calls[0]);
  const closed = stopping.close();
  expect([await write(2), await write(1)]).toEqual([503, 504]);
  request(...args);
  expect(await inProgress).toBe(204);
  await closed;
});
