import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { findOnPath } from '../../../scripts/programs/find-program.ts';
import { SERVED_PAGE_MARK } from '../../../src/adapter/protocol/served-page-mark.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { holdPort, localAddresses, localHosts } from '../../support/localhost.ts';
import { runInProcess } from '../run-in-process.ts';
import { program, RunningCommand, runWhitewater } from '../run-whitewater.ts';
import { quoteForSh, STOPPED_CODE } from '../../support/platform.ts';

describe('whitewater play', () => {
  let folder = '';
  let port = 0;
  /** With a browser that only writes down the address. */
  let env: NodeJS.ProcessEnv = {};
  const readOpened = (): Promise<string> => readFile(join(folder, 'opened'), 'utf8').catch(() => '');

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'whitewater-play-'));
    port = await reservePorts(1);
    const browser = `#!/bin/sh\necho "$1" >> ${quoteForSh(join(folder, 'opened'))}\n`;
    for (const name of ['xdg-open', 'open']) await writeFile(join(folder, name), browser, { mode: 0o755 });
    env = { PATH: `${folder}${delimiter}${process.env['PATH']}` };
  });
  afterEach(() => rm(folder, { recursive: true }));

  it('is the first command in the help', async () => {
    const { out } = await runInProcess(['--help']);
    expect(/^ {2}([a-z]+) /m.exec(out)?.[1]).toBe('play');
  });

  it('serves the simulated playground until Ctrl-C, and opens no browser without a terminal', async () => {
    const command = new RunningCommand(['play', `--port=${port}`], env);
    onTestFinished(() => void command.child.kill());
    await expect.poll(() => command.out).toBe(`Whitewater runs at http://localhost:${port}/\n`);
    const page = await fetch(`http://127.0.0.1:${port}/?embed=ring`);
    const html = await page.text();
    expect(html).toContain('<title>Whitewater');
    expect(html).not.toContain(SERVED_PAGE_MARK);
    // Slides may embed it.
    expect(page.headers.has('content-security-policy')).toBe(false);
    expect((await fetch(`http://127.0.0.1:${port}/samples/leader-fails.raft.ndjson`)).status).toBe(200);
    expect((await fetch(`http://127.0.0.1:${port}/package.json`)).status).toBe(404);
    expect((await command.end()).code).toBe(STOPPED_CODE);
    expect(await readOpened()).toBe('');
  });

  it('serves a file only with the secret in its address', async () => {
    const path = 'public/samples/leader-fails.raft.ndjson';
    const command = new RunningCommand(['play', path, `--port=${port}`], env);
    onTestFinished(() => void command.child.kill());
    await expect.poll(() => command.out).toMatch(/#file=\w+\n/);
    const address = `http://127.0.0.1:${port}/played-file`;
    const headers = { authorization: `Bearer ${command.out.trim().replace(/.*=/, '')}` };
    expect(await (await fetch(address, { headers })).text()).toBe(await readFile(path, 'utf8'));
    expect((await fetch(address)).status).toBe(401);
  });

  it('opens the browser on a terminal', async ({ skip }) => {
    if (process.platform !== 'linux' || findOnPath('script') === undefined) skip('It needs script of util-linux.');
    const line = `exec ${quoteForSh(process.execPath, program)} play --port ${port}`;
    const terminal = spawn('script', ['-qec', line, '/dev/null'], { env: { ...process.env, ...env } });
    onTestFinished(() => void terminal.kill());
    await expect.poll(readOpened).toBe(`http://localhost:${port}/\n`);
    terminal.stdin.write('\u0003');
    expect(await once(terminal, 'exit')).toEqual([0, null]);
  });

  it('serves both addresses of localhost, also with the many cookies of other apps', async () => {
    const command = new RunningCommand(['play', `--port=${port}`], env);
    onTestFinished(() => void command.child.kill());
    await expect.poll(() => command.out).toContain('Whitewater runs at');
    for (const host of localHosts) {
      const page = await fetch(`http://${host}:${port}/`, { headers: { cookie: 'a=b; '.repeat(10_000) } });
      expect(await page.text(), host).toContain('<title>Whitewater');
    }
  });

  it.each(localAddresses)('says in one sentence that the port is in use on %s', async (address) => {
    await holdPort(port, address);
    expect(await runWhitewater(['play', `--port=${port}`], env)).toEqual({
      code: 2,
      out: '',
      note: `Port ${port} is in use: choose another one, as in whitewater play --port ${port + 1}\n`,
    });
  });

  it.each(['0', '65536', '80.5', 'high', ''])('says in one sentence that "%s" is no port', async (text) => {
    expect(await runInProcess(['play', '--port', text])).toEqual({
      code: 2,
      out: '',
      note: `--port must be a number from 1 to 65535, but is "${text}".\n`,
    });
  });
});
