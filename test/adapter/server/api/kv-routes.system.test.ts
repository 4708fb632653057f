import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { fetchAsUser } from './as-user.ts';

let node: RunningServer;
beforeAll(async () => {
  node = await startServer();
});
afterAll(() => node.close());

function requestKey(key: string, init: RequestInit = {}, more = ''): Promise<Response> {
  return fetchAsUser(`${node.url}/kv/${encodeURIComponent(key)}${more}`, init);
}

interface Problem {
  readonly type: string;
  readonly status: number;
  readonly detail: string;
  readonly [field: string]: unknown;
}

/** Returns the problem of a failed request, after a check of its format. */
async function parseProblem(response: Response): Promise<Problem> {
  expect(response.headers.get('content-type')).toContain('application/problem+json');
  const problem = (await response.json()) as Problem;
  expect(problem.status).toBe(response.status);
  return problem;
}

describe('/kv/{key}', () => {
  it('writes, reads, appends, compares and sets, and deletes a key', async () => {
    const written = await requestKey('x', { method: 'PUT', body: 'one' });
    expect(written.status).toBe(204);
    expect(Number(written.headers.get('whitewater-index'))).toBeGreaterThan(0);
    expect((await requestKey('x', { method: 'POST', body: ' two' }, '/append')).status).toBe(204);
    const read = await requestKey('x');
    expect(await read.text()).toBe('one two');
    expect(read.headers.get('content-type')).toBe('text/plain; charset=utf-8');
    expect(read.headers.get('whitewater-via')).toBe('read-index');
    const swap = (expected: string | null): Promise<Response> =>
      requestKey('x', { method: 'POST', body: JSON.stringify({ expected, value: 'three' }) }, '/compare-and-set');
    expect(await parseProblem(await swap('other'))).toMatchObject({
      type: 'urn:whitewater:problem:mismatch',
      status: 412,
      actual: 'one two',
    });
    expect(await parseProblem(await swap(null))).toMatchObject({ status: 412 });
    expect((await swap('one two')).status).toBe(204);
    expect((await requestKey('x', { method: 'DELETE' })).status).toBe(204);
    expect(await parseProblem(await requestKey('x'))).toMatchObject({
      type: 'urn:whitewater:problem:no-such-key',
      status: 404,
    });
    expect((await swap(null)).status).toBe(204);
  });

  it.each([
    ['If-None-Match', '*', 'compare-and-set'],
    ['If-Match', '"1"', 'compare-and-set'],
    ['Content-Range', 'bytes 0-2/9', 'append'],
  ])('refuses a write with the header %s, and keeps the value', async (name, value, advice) => {
    const headers = { [name]: value };
    await requestKey('kept', { method: 'PUT', body: 'old' });
    for (const [method, more] of [
      ['PUT', ''],
      ['DELETE', ''],
      ['POST', '/append'],
    ] as const) {
      const { status, detail } = await parseProblem(await requestKey('kept', { method, headers, body: 'new' }, more));
      expect(status).toBe(400);
      expect(detail).toContain(`The header ${name} is not supported; nothing was changed.`);
      expect(detail).toContain(`POST /kv/{key}/${advice}`);
    }
    expect(await (await requestKey('kept', { headers })).text()).toBe('old');
  });

  it('accepts any text as key and value', async () => {
    for (const key of ['a/b', 'ü?#%', ' ', 'x'.repeat(256), '../status', '\u0000', '𝄞']) {
      const value = `${key}\r\n\u0000 value`;
      expect((await requestKey(key, { method: 'PUT', body: value })).status).toBe(204);
      expect(await (await requestKey(key)).text()).toBe(value);
    }
    expect((await requestKey('empty', { method: 'PUT', body: '' })).status).toBe(204);
    expect((await requestKey('empty')).status).toBe(200);
    const bom = '\ufefftext';
    await requestKey('bom', { method: 'PUT', body: bom });
    expect(Buffer.from(await (await requestKey('bom')).arrayBuffer()).toString()).toBe(bom);
  });

  it('refuses keys and values that are too long or not UTF-8, and changes nothing', async () => {
    expect(await parseProblem(await requestKey('k'.repeat(257)))).toMatchObject({
      type: 'urn:whitewater:problem:too-large',
    });
    expect(await parseProblem(await requestKey('k'.repeat(2_000)))).toMatchObject({
      type: 'urn:whitewater:problem:too-large',
    });
    expect(await parseProblem(await requestKey('big', { method: 'PUT', body: 'x'.repeat(65_537) }))).toMatchObject({
      type: 'urn:whitewater:problem:too-large',
    });
    expect(await parseProblem(await requestKey('big', { method: 'PUT', body: 'x'.repeat(1_100_000) }))).toMatchObject({
      type: 'urn:whitewater:problem:too-large',
    });
    expect(
      await parseProblem(await requestKey('big', { method: 'PUT', body: Buffer.from([0xff, 0xfe]) })),
    ).toMatchObject({
      type: 'urn:whitewater:problem:not-text',
    });
    expect((await requestKey('big')).status).toBe(404);
    await requestKey('full', { method: 'PUT', body: 'x'.repeat(65_536) });
    expect(await parseProblem(await requestKey('full', { method: 'POST', body: 'x' }, '/append'))).toMatchObject({
      type: 'urn:whitewater:problem:refused',
      status: 409,
    });
    expect(await parseProblem(await fetchAsUser(`${node.url}/kv/`))).toMatchObject({ status: 400 });
  });

  it.each(['kv/a%zz', 'kv/100%', 'kv/%ff', 'kv/%E0%A4/append'])(
    'says how to write a % after the path %s',
    async (path) => {
      const method = path.endsWith('append') ? 'POST' : 'PUT';
      expect(await parseProblem(await fetchAsUser(`${node.url}/${path}`, { method, body: '1' }))).toMatchObject({
        type: 'urn:whitewater:problem:bad-request',
        status: 400,
        detail: 'The path is not valid percent-encoded UTF-8; nothing was changed. Write a % as %25.',
      });
      expect((await fetchAsUser(`${node.url}/kv/100%25`, { method: 'PUT', body: '1' })).ok).toBe(true);
    },
  );

  it('answers writes of plain keys like those of percent-encoded keys', async () => {
    const answerTo = async (path: string, body: BodyInit): Promise<object> => {
      const response = await fetchAsUser(`${node.url}/kv/${path}`, { method: 'PUT', body });
      const { date: _date, 'whitewater-index': _index, ...headers } = Object.fromEntries(response.headers);
      return { status: response.status, headers, text: await response.text() };
    };
    for (const body of ['text', Uint8Array.of(0xff)]) {
      expect(await answerTo('plain', body)).toEqual(await answerTo('%70lain', body));
    }
  });

  it('reads in the mode of whitewater-read, and not before the index in whitewater-not-before', async () => {
    const index = (await requestKey('r', { method: 'PUT', body: '1' })).headers.get('whitewater-index') ?? '';
    for (const mode of ['log', 'read-index', 'follower', 'stale']) {
      const read = await requestKey('r', { headers: { 'whitewater-read': mode, 'whitewater-not-before': index } });
      expect(await read.text()).toBe('1');
      expect(read.headers.get('whitewater-via')).toBe(mode === 'follower' ? 'read-index' : mode);
    }
    expect(await parseProblem(await requestKey('r', { headers: { 'whitewater-read': 'fast' } }))).toMatchObject({
      detail: 'The header whitewater-read must be log, read-index, lease, follower, stale, but is "fast".',
    });
  });

  it('executes a write with a sequence number once, however often it is sent', async () => {
    const append = (sequence: number, client = 'till-7'): Promise<Response> =>
      requestKey(
        'till',
        {
          method: 'POST',
          body: 'x',
          headers: { 'whitewater-client': client, 'whitewater-sequence': String(sequence) },
        },
        '/append',
      );
    const [first, again, ...rest] = await Promise.all([append(1), append(1), append(1)]);
    expect([first.status, again.status, ...rest.map(({ status }) => status)]).toEqual([204, 204, 204]);
    expect((await append(1)).status).toBe(204);
    expect(await (await requestKey('till')).text()).toBe('x');
    expect((await append(2)).status).toBe(204);
    expect(await parseProblem(await append(1))).toMatchObject({ type: 'urn:whitewater:problem:refused' });
    expect((await append(1, 'till-8')).status).toBe(204);
    expect(await (await requestKey('till')).text()).toBe('xxx');
    expect(
      await parseProblem(await requestKey('till', { method: 'PUT', body: 'y', headers: { 'whitewater-client': 'a' } })),
    ).toMatchObject({ status: 400 });
  });
});

it('a write that is repeated after 1,100 other clients have written is executed once', async () => {
  const append = (client: string): Promise<Response> =>
    requestKey(
      'crowd',
      { method: 'POST', body: 'x', headers: { 'whitewater-client': client, 'whitewater-sequence': '1' } },
      '/append',
    );
  await append('first');
  for (let from = 0; from < 1_100; from += 100) {
    await Promise.all(Array.from({ length: 100 }, (_, at) => append(`other-${from + at}`)));
  }
  expect((await append('first')).status).toBe(204);
  expect(await (await requestKey('crowd')).text()).toHaveLength(1_101);
});

it('a store beyond its quota refuses writes with an error of their own, and accepts reads and deletes', async () => {
  const small = await startServer('quotaBytes: 20000\n');
  try {
    const write = (): Promise<Response> =>
      fetchAsUser(`${small.url}/kv/k`, { method: 'PUT', body: 'v'.repeat(20_000) });
    expect((await write()).status).toBe(204);
    expect(await parseProblem(await write())).toMatchObject({
      type: 'urn:whitewater:problem:no-space',
      status: 507,
      detail: 'The store has reached its quota of 20000 bytes. Delete keys, or raise quotaBytes and the heap.',
    });
    expect((await fetchAsUser(`${small.url}/kv/k`)).status).toBe(200);
    expect(await (await fetchAsUser(`${small.url}/metrics`)).text()).toMatch(
      /whitewater_store_bytes\{node="n1"\} 2\d{4}\n/,
    );
    expect((await fetchAsUser(`${small.url}/kv/k`, { method: 'DELETE' })).status).toBe(204);
    expect((await write()).status).toBe(204);
  } finally {
    await small.close();
  }
});

describe('/kv', () => {
  it('lists keys by prefix, in order and in parts', async () => {
    for (const key of ['list/b', 'list/a&c', 'list/a']) await requestKey(key, { method: 'PUT', body: 'v' });
    const list = async (query: Readonly<Record<string, string>>): Promise<unknown> =>
      (await fetchAsUser(`${node.url}/kv?${new URLSearchParams(query).toString()}`)).json();
    expect(await list({ prefix: 'list/' })).toEqual({ keys: ['list/a', 'list/a&c', 'list/b'], more: false });
    expect(await list({ prefix: 'list/', limit: '2' })).toEqual({ keys: ['list/a', 'list/a&c'], more: true });
    expect(await list({ prefix: 'list/', after: 'list/a&c' })).toEqual({ keys: ['list/b'], more: false });
    expect(await list({ limit: '0' })).toMatchObject({
      status: 400,
      detail: 'limit must be a whole number from 1 to 10000, but is 0.',
    });
  });
});

describe('A request that cannot be committed', () => {
  it('ends as unknown if the node accepted it, and as not executed otherwise', async () => {
    // The second member does not exist. This node can accept a write while it leads, but cannot commit it.
    const alone = await startServer(
      'members: [n1]\nclient: { attemptTimeoutMs: 50, deadlineMs: 200, retryDelayMs: 10 }\n',
    );
    try {
      await eventually('a write is committed before its short deadline', async () =>
        (await fetchAsUser(`${alone.url}/kv/k`, { method: 'PUT', body: 'v' })).status === 204 ? true : undefined,
      );
      vi.spyOn(alone.server.node.transport, 'findNode').mockReturnValue({ diskId: 'absent' });
      const added = await fetchAsUser(`${alone.url}/members?force=true`, {
        method: 'POST',
        body: JSON.stringify({ node: 'n2' }),
      });
      expect(added.status).toBe(202);
      const lost = await parseProblem(await fetchAsUser(`${alone.url}/kv/k`, { method: 'PUT', body: 'v' }));
      expect(['outcome-unknown', 'not-executed'].map((type) => `urn:whitewater:problem:${type}`)).toContain(lost.type);
      expect(lost['outcome']).toBe(lost.status === 504 ? 'unknown' : 'not-executed');
      const read = await parseProblem(await fetchAsUser(`${alone.url}/kv/k`));
      expect(read).toMatchObject({ type: 'urn:whitewater:problem:not-executed', status: 503, outcome: 'not-executed' });
    } finally {
      await alone.close();
    }
  });
});

it('a store without keys that sessions have filled advises to wait, and not to delete keys', async () => {
  const full = await startServer('quotaBytes: 20000');
  onTestFinished(() => full.close());
  const write = (client: number, method: string): Promise<Response> =>
    fetchAsUser(`${full.url}/kv/k`, {
      method,
      headers: { 'whitewater-client': `job${client}`, 'whitewater-sequence': '1' },
    });
  let client = 0;
  while ((await write(client, 'PUT')).status === 204) client += 1;
  expect((await write(client + 1, 'DELETE')).status).toBe(204);
  const { detail } = (await (await write(client + 2, 'PUT')).json()) as { readonly detail: string };
  expect(detail).toContain(
    'The store has reached its quota of 20000 bytes. Most of that is sessions of recent clients, which count for 5 minutes after their last command. Wait and use fewer clients, or raise quotaBytes and the heap.',
  );
});
