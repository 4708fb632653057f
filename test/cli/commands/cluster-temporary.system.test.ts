import { cp, mkdir, mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { EtcdClient } from '../../../src/inspect/etcd/etcd-client.ts';
import { recordsOf } from '../../../src/inspect/systems/etcd/wal.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { isPosix, quoteForSh } from '../../support/platform.ts';
import { runClient } from '../run-in-process.ts';
import { RunningCommand, runWhitewater, type StartedCluster, startCluster } from '../run-whitewater.ts';

let root = '';
let temporary = '';
/** Where the command creates its data folder. */
let clusters = '';
let env: NodeJS.ProcessEnv = {};
let commands: RunningCommand[] = [];
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-kept-'));
  temporary = join(root, 'tmp');
  await mkdir(temporary);
  clusters = join(root, 'state/whitewater/clusters');
  env = { TMPDIR: temporary, XDG_STATE_HOME: join(root, 'state') };
});
afterEach(async () => {
  await Promise.all(commands.map((command) => command.end()));
  commands = [];
  await rm(root, { recursive: true, force: true });
});

interface Started extends StartedCluster {
  readonly folder: string;
  readonly pid: number;
  readonly run: (...args: readonly string[]) => Promise<string>;
}

/** `pid` is that of n1. */
async function start(args: readonly string[] = [], nodes = 1): Promise<Started> {
  const cluster = await startCluster(nodes, args, env);
  commands.push(cluster.command);
  const { folder } = await cluster.command.waitForFact('data');
  const { pid } = await cluster.command.waitForFact('listening');
  const run = async (...words: readonly string[]): Promise<string> =>
    (await runClient([...words, '--url', cluster.urls.join()], { WHITEWATER_TOKEN: cluster.token })).out;
  return { ...cluster, folder: String(folder), pid: Number(pid), run };
}

async function kill({ command, pid }: Started): Promise<void> {
  process.kill(pid, 'SIGKILL');
  await command.waitForFact('ended');
}

async function expectKept({ command, folder }: Started): Promise<void> {
  const { note } = await command.end();
  expect(await readdir(clusters)).toEqual([basename(folder)]);
  expect(note).toContain(`The data is kept in ${folder}.`);
}

describe.runIf(isPosix)('whitewater cluster without --data', () => {
  it('keeps what a client has written, says how to continue or delete it, and starts empty next time', async () => {
    const first = await start();
    await first.run('put', 'greeting', 'hello');
    await expectKept(first);
    expect(first.command.note).toContain(`whitewater cluster --data ${first.folder}\n`);
    expect(first.command.note).toContain(`rm -r ${first.folder}\n`);
    expect(await (await start()).run('get', 'greeting')).toBe('');
    expect(await (await start(['--data', first.folder])).run('get', 'greeting')).toBe('hello\n');
  });

  it('keeps the data below the state folder, where the system does not delete it', async () => {
    const cluster = await start();
    await cluster.run('put', 'greeting', 'hello');
    expect(dirname(cluster.folder)).toBe(clusters);
    expect((await cluster.command.end()).note).not.toContain('may delete');
  });

  it('uses the temporary folder, and warns of it, if the state folder cannot be written', async () => {
    await writeFile(join(root, 'state'), '');
    const cluster = await start();
    await cluster.run('put', 'greeting', 'hello');
    const { note } = await cluster.command.end();
    expect(note).toContain(
      `The data is kept in ${cluster.folder}. Move it if you need it for long, because the system may delete`,
    );
    expect(await readdir(temporary)).toContain(basename(cluster.folder));
  });

  it('deletes its folder if clients have only read, also through the log', async () => {
    const { command, urls, authorized } = await start();
    expect((await fetch(`${urls[0]}/kv/x?mode=log`, { headers: authorized })).status).toBe(404);
    expect(await command.end()).toMatchObject({ code: 0, note: '' });
    expect(await readdir(clusters)).toEqual([]);
  });

  it('deletes its folder if a node cannot start', async () => {
    const { urls } = await start(['--data', join(root, 'other')]);
    const args = ['cluster', '--nodes=1', `--port=${new URL(urls.join()).port}`];
    expect(await runWhitewater(args, env)).toMatchObject({ code: 2 });
    expect(await readdir(clusters)).toEqual([]);
  });

  it('keeps the writes if all nodes are dead', async () => {
    const cluster = await start();
    await cluster.run('put', 'greeting', 'hello');
    await kill(cluster);
    await expectKept(cluster);
  });

  it('says so and exits with code 4 when its last node dies', async () => {
    const cluster = await start();
    await kill(cluster);
    expect((await cluster.command.ended).code).toBe(4);
    expect(cluster.command.out).toContain('The cluster has stopped, because all its nodes have ended.');
    expect(await readdir(clusters)).toEqual([]);
  });

  it('keeps running while its only node is restarted', async () => {
    const { command, urls, authorized, run } = await start();
    await run('put', 'greeting', 'hello');
    // The node can end before it answers.
    await fetch(`${urls[0]}/processes/n1/restart`, { method: 'POST', headers: authorized }).catch(() => undefined);
    await eventually('n1 answers again', async () => (await run('get', 'greeting')) === 'hello\n' || undefined);
    expect((await command.end()).code).toBe(0);
  });

  it('keeps a disk that it cannot read', async () => {
    // The second node keeps the command running.
    const cluster = await start([], 2);
    await kill(cluster);
    await rm(join(cluster.folder, 'n1/disk/CURRENT'));
    await expectKept(cluster);
  });

  it('keeps a file that a person has saved in the folder', async () => {
    const cluster = await start();
    await writeFile(join(cluster.folder, 'notes.txt'), 'n1 led term 1');
    await expectKept(cluster);
  });

  it('keeps its folder and says so at a second Ctrl-C', async () => {
    const cluster = await start();
    const { child } = cluster.command;
    await cluster.run('put', 'greeting', 'hello');
    // The command waits for this node.
    process.kill(cluster.pid, 'SIGSTOP');
    await eventually('the command has ended', () => (child.kill('SIGINT') ? undefined : true));
    process.kill(cluster.pid, 'SIGKILL');
    expect(child.exitCode).toBe(130);
    await expectKept(cluster);
  });
});

describe.runIf(isPosix)('whitewater cluster --engine etcd without --data', () => {
  const SEGMENT = 'member/wal/0000000000000000-0000000000000000.wal';
  const recorded = new URL(`../../fixtures/etcd/leader-killed-3.5.30/n1/${SEGMENT}`, import.meta.url);

  /** Runs the command with a program that only says that it has started, and gives its member the start of a real log. */
  async function endWithLog(sizeBytes: number, name = SEGMENT): Promise<string> {
    const program = join(root, 'etcd');
    const script = `console.error('newRaft '); setInterval(() => {}, 1000)`;
    await writeFile(
      program,
      `#!/bin/sh\n[ "$1" = --version ] && exit\nexec ${quoteForSh(process.execPath)} -e ${quoteForSh(script)}\n`,
      {
        mode: 0o700,
      },
    );
    const args = ['--engine=etcd', `--etcd=${program}`, '--nodes=1', `--port=${await reservePorts(1)}`, '--json'];
    const command = new RunningCommand(['cluster', ...args], env);
    commands.push(command);
    const path = join(String((await command.waitForFact('data'))['folder']), 'n1', name);
    await cp(recorded, path);
    await truncate(path, sizeBytes);
    return (await command.end()).note;
  }

  async function findFirstPut(): Promise<{ readonly at: number; readonly end: number }> {
    const records = [...recordsOf(await readFile(recorded))];
    const put = records.find(({ data }) => Buffer.from(data).includes('\n\u0002a0'));
    if (put === undefined) throw new Error('The log has no put of a0.');
    return put;
  }

  it('keeps its folder if a log has a put, and says how to continue', async () => {
    const note = await endWithLog((await findFirstPut()).end);
    const [kept = ''] = await readdir(clusters);
    expect(note).toContain(`whitewater cluster --engine etcd --etcd ${root}/etcd --data ${join(clusters, kept)}\n`);
  });

  it('deletes its folder if the logs have only what etcd writes by itself', async () => {
    expect(await endWithLog((await findFirstPut()).at)).toBe('');
    expect(await readdir(clusters)).toEqual([]);
  });

  it('keeps its folder if etcd has deleted the start of a log', async () => {
    await endWithLog((await findFirstPut()).at, SEGMENT.replace('0-', '7-'));
    expect(await readdir(clusters)).toHaveLength(1);
  });

  it('says that a single real member is ready', async ({ skip }) => {
    const etcd = findEtcd();
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    expect((await start(['--engine=etcd', `--etcd=${etcd}`])).leader).toBe('n1');
  });

  it('keeps the folder of real members only after a put', async ({ skip }) => {
    const etcd = findEtcd();
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    await (await start(['--engine=etcd', `--etcd=${etcd}`], 3)).command.end();
    expect(await readdir(clusters)).toEqual([]);
    const cluster = await start(['--engine=etcd', `--etcd=${etcd}`], 3);
    const { endpoints } = await cluster.command.waitForFact('data');
    await new EtcdClient({
      urls: String(endpoints)
        .split(',')
        .map((one) => `http://${one}`),
    }).run({ type: 'set', key: 'x', value: '5' });
    await expectKept(cluster);
  });
});
