import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { RaftClient } from '../../../src/adapter/server/raft-store.ts';
import { inheritedNames } from '../../support/inherited-names.ts';
import { eventually } from '../../support/eventually.ts';
import { hasTerminal, TypedShell } from '../typed-shell.ts';
import { type CommandResult, RunningCommand, runWhitewater, startCluster } from '../run-whitewater.ts';
import { STOPPED_CODE } from '../../support/platform.ts';
import { runClient } from '../run-in-process.ts';

let command: RunningCommand;
let urls: readonly string[] = [];
let token = '';
let authorized = {};

beforeAll(async () => {
  ({ command, urls, token, authorized } = await startCluster(3, ['--election-timeout', '1000-1500']));
});
afterAll(() => command.end());

/** Runs a command on the cluster. */
function runOnCluster(...args: readonly string[]): Promise<CommandResult> {
  return runClient([...args, '--url', urls.join(',')]);
}

interface State {
  readonly leader: string | null;
  readonly nodes: readonly { readonly id: string }[];
}

/** Waits until the cluster has a leader. On a busy machine it may be electing another one. */
function findState(): Promise<State & { readonly leader: string }> {
  return eventually('the cluster has a leader', async () => {
    const { leader, ...state } = JSON.parse((await runOnCluster('status', '--json')).out) as State;
    return leader === null ? undefined : { leader, ...state };
  });
}

/** Waits until that node itself has the key. */
async function waitForKey(url: string, key: string): Promise<void> {
  await eventually(`${url} has the key`, async () => {
    const headers = { ...authorized, 'whitewater-read': 'stale' };
    const read = await fetch(`${url}/kv/${encodeURIComponent(key)}`, { headers });
    return read.status === 200 ? true : undefined;
  });
}

interface Processes {
  readonly processes: readonly { readonly node: string; readonly status: string; readonly pid?: number }[];
}

describe('whitewater cluster', () => {
  it('serves keys on every node', async () => {
    expect(await runWhitewater(['put', 'a/b ü', 'one two', '--url', urls.join(',')])).toMatchObject({
      code: 0,
      note: '',
    });
    for (const url of urls) {
      expect(await runClient(['get', 'a/b ü', '--url', url])).toEqual({ code: 0, out: 'one two\n', note: '' });
    }
    expect((await runOnCluster('append', 'a/b ü', '!')).code).toBe(0);
    expect(await runOnCluster('cas', 'a/b ü', 'something else', 'x')).toEqual({
      code: 1,
      out: 'Not changed: the key has the value "one two!".\n',
      note: '',
    });
    expect((await runOnCluster('cas', 'a/b ü', 'one two!', 'x')).code).toBe(0);
    const read = await runOnCluster('get', 'a/b ü', '--json', '--via', 'log');
    expect(JSON.parse(read.out)).toMatchObject({ key: 'a/b ü', value: 'x', via: 'log' });
    expect(await runOnCluster('keys', 'a/')).toEqual({ code: 0, out: 'a/b ü\n', note: '' });
    expect((await runOnCluster('keys', 'a/', '--json')).out).toBe('{"keys":["a/b ü"]}\n');
    expect((await runOnCluster('del', 'a/b ü')).code).toBe(0);
    expect(await runOnCluster('get', 'a/b ü')).toEqual({ code: 1, out: '', note: 'a/b ü is absent.\n' });
  });

  it('reports the state and the members of the cluster', async () => {
    expect(await findState()).toMatchObject({
      leader: expect.stringMatching(/^n[123]$/) as string,
      nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
    });
    expect((await runOnCluster('member', 'list')).out).toMatch(/^node {2}role/);
  });

  it('continues when its leader is killed, and accepts it again', async () => {
    const { leader } = await findState();
    const at = (urls.length + Number(leader.slice(1)) - 1) % urls.length;
    const other = urls[(at + 1) % urls.length] ?? '';
    const killed = await fetch(`${other}/processes/${leader}/kill`, { method: 'POST', headers: authorized });
    expect(killed.status).toBe(200);
    const down = (await killed.json()) as Processes;
    expect(down.processes.find(({ node }) => node === leader)?.status).toBe('down');
    expect(await runClient(['put', 'k', 'v', '--url', other])).toMatchObject({ code: 0 });
    const revived = await fetch(`${other}/processes/${leader}/revive`, { method: 'POST', headers: authorized });
    expect(revived.status).toBe(200);
    await waitForKey(urls[at] ?? '', 'k');
  });

  it('streams events as they happen, and recent ones', async () => {
    const watching = new RunningCommand(['watch', '--recent', '--url', urls.join(',')]);
    await eventually('it shows the election', () =>
      /becomes the leader|leads term/.test(watching.out) ? true : undefined,
    );
    await runOnCluster('put', 'watched', 'now');
    await eventually('it shows the write', () => (watching.out.includes('watched') ? true : undefined));
    expect(await watching.end()).toMatchObject({ code: STOPPED_CODE, note: '' });
    for (const line of watching.out.trim().split('\n')) expect(line).toMatch(/^\d\d:\d\d:\d\d\.\d{3} n\d/);
  });

  it('dumps logs, states and events of all nodes into files', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-dump-'));
    await runOnCluster('put', 'name1', 'Sam\nSpade');
    await runOnCluster('put', 'a\nNO-OP 99', '\u009b2J');
    for (const url of urls) await waitForKey(url, 'a\nNO-OP 99');
    expect((await runOnCluster('dump', folder)).code).toBe(0);
    const read = (node: string, file: string): Promise<string> => readFile(join(folder, node, file), 'utf8');
    const logs = await Promise.all(['n1', 'n2', 'n3'].map((node) => read(node, 'logs.txt')));
    for (const log of logs) {
      expect(log).toMatch(/^NO-OP \d+$/m);
      expect(log).toMatch(/^SET name1 Sam\\nSpade \d+$/m);
      expect(log).toMatch(/^DELETE a\/b ü \d+$/m);
      expect(log).toMatch(/^SET a\\nNO-OP 99 \\u009b2J \d+$/m);
    }
    const html = await readFile(join(folder, 'log.html'), 'utf8');
    expect(html).toMatch(/<span>n1<\/span>.*<span>n2<\/span>.*<span>n3<\/span><\/th>/);
    expect(html).toContain('becomes a candidate');
    for (const node of ['n1', 'n2', 'n3']) {
      expect(await read(node, 'metadata.txt')).toMatch(/^\d+ \d+ (n\d|none)\n$/);
      expect(await read(node, 'dump.txt')).toMatch(new RegExp(`^${node} applies entry \\d+`, 'm'));
    }
    await rm(folder, { recursive: true });
  });

  it('treats the names that every object has as keys, in commands, the HTTP API and the library', async () => {
    const client = await RaftClient.connect({ endpoints: urls, token });
    onTestFinished(() => client.close());
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-keys-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    for (const key of inheritedNames) {
      const url = `${urls[0]}/kv/${key}`;
      expect(await client.get(key)).toBeUndefined();
      expect((await runOnCluster('put', key, 'a')).code).toBe(0);
      expect((await fetch(`${url}/append`, { method: 'POST', headers: authorized, body: 'b' })).ok).toBe(true);
      expect(await client.append(key, 'c')).toBe('abc');
      expect(await (await fetch(url, { headers: authorized })).text()).toBe('abc');
      expect((await runOnCluster('get', key)).out).toBe('abc\n');
      for (const one of urls) await waitForKey(one, key);
    }
    const all: unknown = expect.arrayContaining([...inheritedNames]);
    expect(await client.keys()).toEqual(all);
    expect((await runOnCluster('keys')).out.split('\n')).toEqual(all);
    const exported = (await runOnCluster('export-keys')).out;
    expect((await runOnCluster('dump', folder)).code).toBe(0);
    const log = await readFile(join(folder, 'n1', 'logs.txt'), 'utf8');
    for (const key of inheritedNames) {
      expect(exported).toContain(JSON.stringify({ key: btoa(key), value: btoa('abc') }));
      expect(log).toContain(`SET ${key} a `);
      expect((await runOnCluster('del', key)).code).toBe(0);
      expect(await client.get(key)).toBeUndefined();
    }
  });

  it('runs commands in the language of the playground from the shell', async () => {
    const shell = (...lines: readonly string[]): Promise<CommandResult> =>
      runWhitewater(['shell', '--url', urls.join(',')], {}, lines.map((line) => `${line}\n`).join(''));
    const first = await shell(
      's=5',
      '# a remark',
      'get s',
      'append s 7',
      'cas s 57 8',
      'get s via log',
      'del s',
      'status',
    );
    expect(first).toMatchObject({ code: 0, note: '' });
    expect(first.out.replaceAll(/index \d+/g, 'index N')).toContain(
      'OK (index N)\n5\nOK (index N)\nOK (index N)\n8\nOK (index N)\nnode ',
    );
    expect(await shell('split 1 | 2 3', 's=6')).toEqual({
      code: 1,
      out: '',
      note: 'This cluster was started without --faults, so its links cannot be changed. Restart all nodes with --faults, or with faults: true in their configuration.\n',
    });
    expect((await shell('put s')).code).toBe(2);
    expect(await shell('s=5', 'get s via stale on 2 not-before seen')).toMatchObject({ code: 0, note: '' });
    expect((await shell('gte s')).note).toContain('get');
    // The shell talks to n1, which cannot answer once it is paused or killed.
    const processes = await shell('pause 1', 'resume 1', 'kill 1', 'revive 1', 'help kill');
    expect(processes).toMatchObject({ code: 0, note: '' });
    expect(processes.out).toContain('Done: revive n1.');
  });

  it('kills and revives several nodes in the shell, but keeps the last one', async () => {
    const shell = (input: string) => runWhitewater(['shell', '--url', urls.join(',')], {}, input);
    expect((await shell('kill all\n')).note).toMatch(/^Done: kill n1 and n2\. n3 is the last running node\./);
    expect(await shell('revive all\nkill 2 3\nrevive 2 3\n')).toMatchObject({
      code: 0,
      out: 'Done: revive n1 and n2.\nDone: kill n2 and n3.\nDone: revive n2 and n3.\n',
    });
  });

  it('prints one line of JSON per shell command with --json', async () => {
    const shell = async (
      ...lines: readonly string[]
    ): Promise<{ code: number | null; results: readonly unknown[] }> => {
      const input = lines.map((line) => `${line}\n`).join('');
      const { code, out } = await runWhitewater(['shell', '--json', '--url', urls.join(',')], {}, input);
      const results = out.trim().split('\n');
      return { code, results: results.map((line) => JSON.parse(line) as unknown) };
    };
    const index = expect.any(Number) as number;
    expect(await shell('j=5', 'get j via log', 'cas j 6 7', 'never done')).toEqual({
      code: 1,
      results: [
        { ok: true, index },
        { key: 'j', value: '5', index, via: 'log' },
        { ok: false, actual: '5' },
      ],
    });
    expect(await shell('status', 'kill 3', 'revive 3', 'help kill', 'snapshot 1', 'transfer 9')).toEqual({
      code: 2,
      results: [
        expect.objectContaining({ nodes: expect.any(Array) as unknown[] }),
        expect.objectContaining({ processes: expect.any(Array) as unknown[] }),
        expect.objectContaining({ processes: expect.any(Array) as unknown[] }),
        { commands: [expect.objectContaining({ usage: 'kill NODE' })] },
        { node: 'n1', index },
        { error: expect.stringContaining('9') as string },
      ],
    });
  });

  it.runIf(hasTerminal)('completes words on a terminal, and saves its history', async () => {
    const shell = await TypedShell.start(urls[0] ?? '', token);
    await shell.type('h=5\r', 'OK (index');
    await shell.type('stat', 'stat');
    await shell.type('\t', 'us');
    await shell.type('\r', 'follower');
    expect(await shell.exit()).toBe('h=5\nstatus\n');
  });

  it('transfers leadership and takes snapshots', async () => {
    const { leader } = await findState();
    const target = leader === 'n1' ? 'n2' : 'n1';
    expect((await runOnCluster('transfer', target)).code).toBe(0);
    await eventually(`${target} leads`, async () => ((await findState()).leader === target ? true : undefined));
    expect((await runOnCluster('snapshot')).out).toMatch(/^n1 took a snapshot up to index \d+\.\n$/);
  });

  it('adds and removes a node', async () => {
    const [url = ''] = urls;
    const started = await fetch(`${url}/processes/n4/start`, { method: 'POST', headers: authorized });
    expect(started.status).toBe(200);
    const impossible = await fetch(`${url}/processes/n99999/start`, { method: 'POST', headers: authorized });
    expect(await impossible.json()).toMatchObject({
      status: 409,
      detail: expect.stringMatching(/^n99999 would need port \d+, which does not exist\.$/) as string,
    });
    // The others can still be started again.
    expect((await fetch(`${url}/processes/n4/restart`, { method: 'POST', headers: authorized })).status).toBe(200);
    await eventually('the new node is a member', async () => {
      const { code } = await runOnCluster('member', 'add', 'n4');
      return code === 0 ? true : undefined;
    });
    await eventually('a change is committed before the next', async () => {
      const { code } = await runOnCluster('member', 'remove', 'n4');
      return code === 0 ? true : undefined;
    });
  });
});

describe('whitewater put without a cluster', () => {
  it('reports that no node responds', async () => {
    expect(await runWhitewater(['put', 'a', 'b', '--url', 'http://127.0.0.1:9'])).toEqual({
      code: 5,
      out: '',
      note: 'http://127.0.0.1:9 does not respond (ECONNREFUSED).\n',
    });
  });
});
