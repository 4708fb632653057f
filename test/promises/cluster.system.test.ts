import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../cli/run-in-process.ts';
import { RunningCommand, runWhitewater } from '../cli/run-whitewater.ts';
import { reservePorts } from '../support/free-ports.ts';
import { expected, parseLines, TOKEN, unpackDataFolders } from './fixtures.ts';
import { expectStoredKeys, listMembers, send } from './http.ts';
import { isPosix } from '../support/platform.ts';

// The tests share one cluster and run in order, because its start takes longer than all of them.

const anyNumber: unknown = expect.any(Number);
const anyText: unknown = expect.any(String);
const anyList: unknown = expect.any(Array);
const anyBoolean: unknown = expect.any(Boolean);
const including = (item: object): unknown => expect.arrayContaining([expect.objectContaining(item)]);
const problem = (status: number, type: string, more: object = {}): object => ({
  status,
  json: { type: `urn:whitewater:problem:${type}`, status, title: anyText, ...more },
});

let folder: string;
let port: number;
let cluster: RunningCommand;

beforeAll(async () => {
  folder = await unpackDataFolders();
  // The last one stays unused.
  port = await reservePorts(6);
  const flags = ['--port', String(port), '--data', join(folder, 'cluster-data'), '--election-timeout', '800-1200'];
  cluster = new RunningCommand(['cluster', ...flags, '--faults', '--json']);
  await cluster.waitForFact('ready');
});

afterAll(async () => {
  await cluster.end();
  await rm(folder, { recursive: true });
});

const ask = (request: string, body?: Parameters<typeof send>[2], headers?: Record<string, string>) =>
  send(port, request, body, headers);

describe('A stored folder of whitewater cluster', () => {
  it('starts, and the command prints where its nodes listen', async () => {
    const listening = { node: 'n1', url: `http://127.0.0.1:${port}`, page: anyText, pid: anyNumber };
    expect(await cluster.waitForFact('listening')).toMatchObject(listening);
  });

  it('has its keys, sessions and members', async () => {
    for (const offset of [0, 1, 3]) await expectStoredKeys(port + offset);
    expect(await listMembers(port)).toBe(expected.members);
  });
});

describe('The HTTP API', () => {
  it('writes, reads in every mode, lists and deletes keys', async () => {
    expect(await ask('PUT /kv/h', '1')).toMatchObject({ status: 204, headers: { 'whitewater-index': anyText } });
    expect(await ask('POST /kv/h/append', '2')).toMatchObject({ status: 204 });
    expect(await ask('POST /kv/h/compare-and-set', '{"expected":"12","value":"3"}')).toMatchObject({ status: 204 });
    expect(await ask('POST /kv/h/compare-and-set', '{"expected":null,"value":"4"}')).toMatchObject(
      problem(412, 'mismatch', { actual: '3' }),
    );
    for (const mode of ['log', 'read-index', 'lease', 'follower', 'stale']) {
      const read = await ask('GET /kv/h', undefined, { 'whitewater-read': mode, 'whitewater-not-before': '1' });
      const headers = { 'whitewater-via': anyText, 'whitewater-index': anyText };
      expect(read, mode).toMatchObject({ status: 200, text: '3', headers });
    }
    expect(await ask('DELETE /kv/h')).toMatchObject({ status: 204 });
    expect(await ask('GET /kv?prefix=k1&limit=2')).toMatchObject({ json: { keys: ['k1', 'k10'], more: true } });
  });

  it('refuses requests with the same statuses and types', async () => {
    expect(await ask('GET /kv/h')).toMatchObject(problem(404, 'no-such-key'));
    expect(await ask('GET /kv/h', undefined, { authorization: '' })).toMatchObject(problem(401, 'unauthorized'));
    expect(await ask('PUT /kv/h', 'x'.repeat(65_537))).toMatchObject(problem(413, 'too-large'));
    expect(await ask('PUT /kv/h', Uint8Array.of(0xff))).toMatchObject(problem(415, 'not-text'));
    expect(await ask('GET /nothing')).toMatchObject(problem(404, 'no-such-route'));
    expect(await ask('POST /transfer', '{"to":"n9"}')).toMatchObject(problem(409, 'transfer-refused'));
    expect(await ask('DELETE /members/n9')).toMatchObject(problem(404, 'no-such-member'));
  });

  it('reports the state with the same fields', async () => {
    const configuration = { voters: ['n1', 'n2', 'n4'], learners: anyList, outgoing: anyList, autoLeave: anyBoolean };
    const counters =
      'term commitIndex lastApplied firstIndex lastIndex durableIndex keys sessions storeBytes quotaBytes';
    expect((await ask('GET /status')).json).toMatchObject({
      ...Object.fromEntries(counters.split(' ').map((name) => [name, anyNumber])),
      id: 'n1',
      cluster: 'local',
      clusterId: anyText,
      role: anyText,
      leader: anyText,
      configuration,
      snapshot: { index: anyNumber },
      peers: including({ id: anyText, connected: anyBoolean, addresses: anyList }),
    });
    const members = including({ node: 'n1', role: 'voter', address: anyText, addresses: anyList });
    expect((await ask('GET /members')).json).toMatchObject({
      term: anyNumber,
      leader: anyText,
      configuration,
      members,
    });
    const entries = [{ index: anyNumber, term: anyNumber, type: anyText }];
    expect((await ask('GET /log?limit=1')).json).toMatchObject({ entries });
    const processes = including({ node: 'n1', status: 'up', pid: anyNumber });
    expect((await ask('GET /processes')).json).toMatchObject({ processes });
    const [event] = parseLines((await ask('GET /events?recent&end&quiet')).text);
    expect(event).toMatchObject({ atUs: anyNumber, event: { type: anyText } });
    const { text: metrics } = await ask('GET /metrics');
    for (const name of ['store_bytes', 'quota_bytes', 'free_disk_bytes']) {
      expect(metrics).toContain(`whitewater_${name}`);
    }
  });

  it('has the other routes', async () => {
    for (const target of ['/health', '/ready', '/backup', '/']) {
      await expect.poll(async () => (await ask(`GET ${target}`)).status, { message: target }).toBe(200);
    }
    expect(await ask('POST /snapshot')).toMatchObject({ status: 200, json: { node: 'n1', index: anyNumber } });
    expect((await ask('GET /openapi.json')).json).toMatchObject({
      paths: {
        '/members': { post: {}, put: {} },
        '/members/{node}': { patch: {} },
        '/members/{node}/replace': { post: {} },
        '/processes/{node}/{verb}': { post: {} },
      },
    });
  });
});

describe('The commands', () => {
  const environment = (): NodeJS.ProcessEnv => ({
    WHITEWATER_URL: `http://127.0.0.1:${port}`,
    WHITEWATER_TOKEN: TOKEN,
  });

  /** Runs a command with `--json` in this process, which costs much less than a process of its own. */
  async function run(command: readonly string[], input = '', nodePort = port): Promise<object> {
    const connection = ['--url', `http://127.0.0.1:${nodePort}`, '--token-file', join(folder, 'token')];
    const { code, out } = await runInProcess([...command, ...connection, '--json'], input);
    return { code, json: JSON.parse(out) as unknown };
  }

  beforeAll(() => writeFile(join(folder, 'token'), TOKEN, { mode: 0o600 }));

  it.each([
    ['put c -', 0, { ok: true, index: anyNumber }],
    ['get c --via log --not-before 1', 0, { key: 'c', value: '1', index: anyNumber, via: 'log' }],
    ['get absent', 1, { value: null }],
    ['cas c 7 8', 1, { ok: false, actual: '1' }],
    ['keys k2', 0, { keys: expect.arrayContaining(['k2', 'k20']) as unknown }],
    ['append d 2', 0, { ok: true, index: anyNumber }],
    ['del k9', 0, { ok: true, index: anyNumber }],
    [
      'status',
      0,
      { term: anyNumber, leader: anyText, nodes: including({ node: 'n1', address: anyText, role: anyText }) },
    ],
  ])('%s exits with %i and prints the same JSON fields', async (command, code, json) => {
    expect(await run(command.split(' '), '1')).toMatchObject({ code, json });
  });

  it('exit with 2 for a missing argument, and with 5 if no node answers', async () => {
    expect(await runInProcess(['put'])).toMatchObject({ code: 2 });
    expect(await run(['get', 'c'], '', port + 5)).toMatchObject({ code: 5, json: { error: anyText } });
  });

  it('take the address and the token from the environment, and print a value as it is', async () => {
    expect(await runWhitewater(['get', 'late'], environment())).toMatchObject({ code: 0, out: 'after the snapshot\n' });
  });

  it('write a backup and a dump', async () => {
    const backup = {
      file: anyText,
      node: anyText,
      index: anyNumber,
      term: anyNumber,
      keys: anyNumber,
      bytes: anyNumber,
    };
    expect(await run(['backup', join(folder, 'new.backup')])).toMatchObject({ code: 0, json: backup });
    const dump = { dumped: including({ node: 'n1', folder: anyText, entries: anyNumber }), html: anyText };
    expect(await run(['dump', join(folder, 'dumped')])).toMatchObject({ code: 0, json: dump });
  });

  it('run the lines of the shell', async () => {
    const { code, out } = await runWhitewater(['shell', '--json'], environment(), 'y=5\nget y\nsnapshot 2\n');
    expect([code, ...parseLines(out)]).toMatchObject([0, { ok: true }, { value: '5' }, { node: 'n2' }]);
  });

  it('demote a member, which a request promotes again', async () => {
    const json = { term: anyNumber, leader: anyText, members: including({ node: 'n1', role: 'voter' }) };
    expect(await run(['member', 'demote', 'n4'])).toMatchObject({ code: 0, json });
    await expect.poll(() => listMembers(port)).toContain('n4 learner');
    await expect.poll(async () => (await ask('PATCH /members/n4', '{"role":"voter"}')).status).toBe(202);
  });

  it.runIf(isPosix)('end a cluster with exit code 0 at Ctrl-C', async () => {
    expect(await cluster.end()).toMatchObject({ code: 0 });
  });
});
