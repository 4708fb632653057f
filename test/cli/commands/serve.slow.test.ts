import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, open, rename, rm, writeFile } from 'node:fs/promises';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { SUPERVISION_VERSION } from '../../../src/adapter/server/node/supervised-process.ts';
import { Supervisor } from '../../../src/adapter/supervisor/supervisor.ts';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { findLocalToken } from '../../../src/adapter/server/system/local-tokens.ts';
import { eventually } from '../../support/eventually.ts';
import { fetchAsOwner } from '../../support/fetch-as-owner.ts';
import { listen, reservePorts } from '../../support/free-ports.ts';
import { isRunning, builtProgram, RunningCommand, runWhitewater, startCluster } from '../run-whitewater.ts';
import { hasSecondLoopback, isPosix } from '../../support/platform.ts';
import { runClient } from '../run-in-process.ts';

describe('whitewater serve', () => {
  let folder = '';
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'whitewater-serve-'));
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  async function writeConfig(more: string): Promise<string> {
    const path = join(folder, 'cluster.yml');
    await writeFile(path, `data: data\n${more}`);
    return path;
  }

  it('requires secrets for clients and nodes, or TLS, if other machines can reach the node', async () => {
    const path = await writeConfig('nodes: { n1: { address: "127.0.0.1:4101", listen: "0.0.0.0:4101" } }\n');
    const { code, out, note } = await runWhitewater(['serve', '--config', path, '--id', 'n1']);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(note).toContain('n1 would listen at 0.0.0.0:4101, where other machines can reach it. Set token');
  });

  it('says how to replace a node whose disk is corrupt', async () => {
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }\n`);
    const nodeFolder = join(folder, 'data', 'n1');
    await (await NodeDisk.open(nodeFolder, { cluster: 'whitewater', node: 'n1' })).close();
    await writeFile(join(nodeFolder, 'disk', 'CURRENT'), 'half');
    const { code, note } = await runWhitewater(['serve', '--config', path, '--id', 'n1']);
    expect(code).toBe(4);
    expect(note).toContain(
      '(whitewater serve needs --join, RaftStore needs join: true), and run whitewater member replace n1.',
    );
  });

  it('tells a supervisor of another version to start again', async () => {
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }\n`);
    const supervisor = new Supervisor({
      argsOf: () => [builtProgram, 'serve', `--config=${path}`, '--supervised=99', '--id=n1'],
    });
    onTestFinished(() => supervisor.stop());
    await expect(supervisor.launch('n1')).rejects.toThrow(
      'Whitewater was updated while this cluster was running. Stop whitewater cluster, host or join',
    );
  });

  it('ends if its supervisor has gone before it starts', async () => {
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }\n`);
    const args = [builtProgram, 'serve', '--config', path, '--id', 'n1', `--supervised=${SUPERVISION_VERSION}`];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    child.disconnect();
    expect(await eventually('the node has ended', () => child.exitCode ?? undefined)).toBe(0);
  });

  it.runIf(hasSecondLoopback)('listens at all addresses of the node, and commands list them', async () => {
    const port = await reservePorts(1);
    const addresses = [`127.0.0.1:${port}`, `127.0.0.2:${port}`];
    const path = await writeConfig(`nodes: { n1: [${addresses.join(', ')}] }\n`);
    const command = new RunningCommand(['serve', '--config', path, '--id', 'n1', '--json']);
    const urls = addresses.map((address) => `http://${address}`);
    expect(await command.waitForFact('listening')).toMatchObject({ node: 'n1', url: urls[0], urls });
    const [, second = ''] = urls;
    await eventually('the node is a member, and its addresses are listed', async () => {
      const { out } = await runClient(['member', 'list', '--url', second]);
      return out.includes(`  ${addresses.join(' ')}\n`) ? true : undefined;
    });
    expect((await runClient(['status', '--url', second])).out).toContain(addresses.join(' '));
    await command.end();
  });

  it('says in whitewater status which nodes it waits for, and that recover helps if half of the voters lost their disks', async () => {
    const port = await reservePorts(2);
    const path = await writeConfig(`cluster: shop\nnodes: { n1: '127.0.0.1:${port}', n2: '127.0.0.1:${port + 1}' }\n`);
    const start = async (id: string): Promise<RunningCommand> => {
      const command = new RunningCommand(['serve', '--config', path, '--id', id, '--json']);
      await command.waitForFact('listening');
      return command;
    };
    const status = async (): Promise<string> => (await runClient(['status', '--url', `http://127.0.0.1:${port}`])).out;
    const n1 = await start('n1');
    expect(await status()).toBe('n1 waits for n2 before it creates cluster "shop".\n');
    const n2 = await start('n2');
    await eventually('a node leads', async () => ((await status()).includes('leader  ') ? true : undefined));
    await Promise.all([n1.end(), n2.end()]);
    await rm(join(folder, 'data', 'n2'), { recursive: true });
    const restarted = await Promise.all([start('n1'), start('n2')]);
    await eventually('the status names the command that helps', async () =>
      (await status()).includes('Run whitewater recover instead.') ? true : undefined,
    );
    await Promise.all(restarted.map((command) => command.end()));
  });

  it.skipIf(process.platform !== 'linux')('serves if the disk of its log is full', async () => {
    const port = await reservePorts(1);
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${port}" }\n`);
    const full = await open('/dev/full', 'w');
    const args = [builtProgram, 'serve', '--config', path, '--id', 'n1'];
    const child = spawn(process.execPath, args, { stdio: ['ignore', full.fd, full.fd] });
    onTestFinished(() => void child.kill('SIGKILL'));
    await full.close();
    const url = `http://127.0.0.1:${port}/kv/x`;
    await eventually('the node has saved its token, or ends', () => child.exitCode ?? findLocalToken(url));
    expect((await fetchAsOwner(url, { method: 'PUT', body: '1' })).status).toBe(204);
    // It must not write to its folder while that is deleted.
    child.kill('SIGKILL');
    await once(child, 'exit');
  });

  it('starts in the folder of a new file system, and exits with 4 when its database is moved', async () => {
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }\n`);
    await mkdir(join(folder, 'data', 'n1', 'lost+found'), { recursive: true });
    const command = new RunningCommand(['serve', '--config', path, '--id', 'n1', '--json']);
    await eventually('it leads', () => command.note.includes('became leader') || undefined);
    await rename(join(folder, 'data', 'n1', 'disk'), join(folder, 'moved'));
    expect((await command.ended).code).toBe(4);
  });

  it.runIf(isPosix)('is not ready while a disk write hangs, and ends at SIGTERM', async () => {
    const port = await reservePorts(1);
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${port}" }\n`);
    const [pipe, preload] = [join(folder, 'pipe'), join(folder, 'hang.cjs')];
    // Slow syncs move to the thread pool. Opening a pipe without a writer blocks a thread there, as a hung disk does.
    const lines = [
      "const fs = require('node:fs');",
      'fs.fdatasyncSync = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);',
      `fs.fdatasync = (_descriptor, done) => fs.open(${JSON.stringify(pipe)}, () => done(null));`,
    ];
    await writeFile(preload, lines.join('\n'));
    const args = ['serve', '--config', path, '--id', 'n1', '--json'];
    const command = new RunningCommand(args, { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` });
    onTestFinished(() => void command.child.kill('SIGKILL'));
    await command.waitForFact('listening');
    const url = `http://127.0.0.1:${port}`;
    await expect.poll(async () => (await fetch(`${url}/ready`)).status).toBe(200);
    execFileSync('mkfifo', [pipe]);
    await eventually('it warns of its disk', async () => {
      await fetchAsOwner(`${url}/kv/x`, { method: 'PUT', body: '1' });
      return command.note.includes('for a write to its disk') || undefined;
    });
    expect(await (await fetch(`${url}/ready`)).json()).toMatchObject({
      status: 503,
      detail: 'n1 waits for an overdue write to its disk.',
    });
    expect((await command.end('SIGTERM')).note).toContain('n1 kills its process, because a write to its disk hangs.');
  });

  it.runIf(isPosix)('serves and stops if its log is not read', async () => {
    const port = await reservePorts(1);
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${port}" }\n`);
    const args = ['serve', '--config', path, '--id', 'n1', '--json'];
    const command = new RunningCommand(args, { WHITEWATER_LOG_LEVEL: 'debug' });
    await command.waitForFact('listening');
    command.child.stderr?.pause();
    // Each refusal is a line of the log, and together they are larger than any pipe.
    const headers = { upgrade: 'websocket', connection: 'upgrade', 'whitewater-protocol': '7' };
    const agent = new Agent({ keepAlive: true });
    for (let count = 0; count < 2_000; count++) {
      const status = await new Promise((resolve, reject) => {
        request(`http://127.0.0.1:${port}/peer`, { headers, agent }, (response) => {
          response.resume().on('end', () => resolve(response.statusCode));
        })
          .on('error', reject)
          .end();
      });
      expect(status).toBe(426);
    }
    command.child.kill('SIGTERM');
    const code = await new Promise((resolve) => command.child.on('exit', resolve));
    expect(code).toBe(0);
    command.child.stderr?.resume();
  });

  it('stops when the whitewater cluster that started it is killed', async () => {
    const { command, urls, authorized } = await startCluster(1, ['--data', folder]);
    const body = (await (await fetch(`${urls[0]}/processes`, { headers: authorized })).json()) as {
      readonly processes: readonly { readonly pid: number }[];
    };
    const pids = body.processes.map(({ pid }) => pid);
    expect(pids).toHaveLength(1);
    await command.end('SIGKILL');
    await expect.poll(() => pids.some(isRunning)).toBe(false);
  });

  it.skipIf(process.platform !== 'linux').each([
    ['tried to open it again', (path: string) => NodeDisk.open(path, { cluster: 'whitewater', node: 'n1' })],
    ['copied it', (path: string) => cp(path, `${path}-copy`, { recursive: true })],
  ])('refuses a folder whose process has %s', async (_name, touch) => {
    const data = join(folder, 'data');
    const port = await reservePorts(1);
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${port}" }\n`);
    const disk = await NodeDisk.open(join(data, 'n1'), { cluster: 'whitewater', node: 'n1' });
    await touch(join(data, 'n1')).catch(() => undefined);
    // With a taken port, the command also ends if it gets the folder.
    const taken = await listen(port, '127.0.0.1');
    const { code, note } = await runWhitewater(['serve', '--config', path, '--id', 'n1']);
    taken?.close();
    await disk.close();
    expect([code, note]).toEqual([2, expect.stringContaining("n1's disk is in use")]);
  });

  it.skipIf(process.platform !== 'linux')('accepts fewer connections than it can open files, and says so', async () => {
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }\n`);
    const args = [process.execPath, builtProgram, 'serve', '--config', path, '--id', 'n1'];
    const child = spawn('bash', ['-c', 'ulimit -n 1024; exec "$0" "$@"', ...args]);
    child.stdout.once('data', () => child.kill());
    expect(await readText(child.stderr)).toContain('accepts only 768 connections');
  });

  it.runIf(isPosix)('exits with 4 when its disk fails, and keeps all acknowledged writes', async () => {
    const port = await reservePorts(1);
    const path = await writeConfig(`nodes: { n1: "127.0.0.1:${port}" }\n`);
    // This process cannot write files larger than 256 KiB, so a later write fails as on a broken disk.
    const limited = `trap '' XFSZ; ulimit -f 256; exec "$0" "$@"`;
    const child = spawn('bash', [
      '-c',
      limited,
      process.execPath,
      builtProgram,
      'serve',
      '--config',
      path,
      '--id',
      'n1',
    ]);
    let note = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      note += text;
    });
    const ended = new Promise((resolve) => child.on('close', resolve));
    const url = `http://127.0.0.1:${port}`;
    await eventually('the node leads', () =>
      fetch(`${url}/ready`).then(
        ({ ok }) => (ok ? true : undefined),
        () => undefined,
      ),
    );
    let acknowledged = 0;
    for (let status = 204; status === 204; acknowledged += Number(status === 204)) {
      status = await fetchAsOwner(`${url}/kv/k${acknowledged}`, { method: 'PUT', body: 'x'.repeat(10_000) }).then(
        (answer) => answer.status,
        () => 0,
      );
    }
    expect(await ended).toBe(4);
    expect(note).toContain("n1's disk could not write");
    expect(acknowledged).toBeGreaterThan(5);
    // Without the limit it starts again, and has every write that it acknowledged.
    const again = spawn(process.execPath, [builtProgram, 'serve', '--config', path, '--id', 'n1']);
    const values = await eventually('the node leads again', () =>
      fetch(`${url}/ready`).then(
        async ({ ok }) =>
          ok ? (await (await fetchAsOwner(`${url}/kv/k${acknowledged - 1}`)).text()).length : undefined,
        () => undefined,
      ),
    );
    expect(values).toBe(10_000);
    again.kill('SIGTERM');
    await new Promise((resolve) => again.on('close', resolve));
  });
});
