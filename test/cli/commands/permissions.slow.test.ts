import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type RunningCommand, runWhitewater, startCluster } from '../run-whitewater.ts';
import { isPosix } from '../../support/platform.ts';

/** Lets a command and its child processes create files that everybody can read and write. */
const wideUmask = { NODE_OPTIONS: '--import data:text/javascript,process.umask(0)' };

let folder = '';
let command: RunningCommand | undefined;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-modes-'));
});
afterEach(async () => {
  await command?.end();
  await rm(folder, { recursive: true });
});

/** The folder and everything in it. */
async function listAll(): Promise<readonly string[]> {
  return ['', ...(await readdir(folder, { recursive: true }))].map((name) => join(folder, name));
}

/** Everything in the folder that another user can access. */
async function findReadable(): Promise<readonly string[]> {
  const found: string[] = [];
  for (const path of await listAll()) {
    const { mode } = await stat(path);
    if ((mode & 0o077) !== 0) found.push(`${(mode & 0o777).toString(8)} ${path.slice(folder.length)}`);
  }
  return found;
}

describe.runIf(isPosix)('Data folders with a wide umask', () => {
  it('are closed to other users, also if an earlier version left them open', async () => {
    const data = join(folder, 'data');
    await chmod(folder, 0o700);
    const first = await startCluster(1, ['--data', data], wideUmask);
    ({ command } = first);
    const before = await readdir(join(data, 'n1/disk'));
    // So much that the database creates further files.
    for (let at = 0; at < 400; at++) {
      const write = { method: 'PUT', headers: first.authorized, body: 'x'.repeat(60_000) };
      expect((await fetch(`${first.urls[0]}/kv/k${at}`, write)).status).toBe(204);
    }
    expect((await readdir(join(data, 'n1/disk'))).filter((name) => !before.includes(name))).not.toEqual([]);
    const names = (await listAll()).join('\n');
    for (const name of ['cluster.yml', 'processes.json', 'n1/disk/CURRENT']) expect(names).toContain(name);
    expect(await findReadable()).toEqual([]);
    await command.end();
    for (const path of await listAll()) await chmod(path, (await stat(path)).isDirectory() ? 0o777 : 0o666);
    const second = await startCluster(1, ['--data', data], wideUmask);
    ({ command } = second);
    const dumped = await runWhitewater(['dump', join(folder, 'dump'), '--url', second.urls.join()], wideUmask);
    expect(dumped).toMatchObject({ code: 0, note: '' });
    expect((await findReadable()).filter((found) => found !== '777 ')).toEqual([]);
  });

  it('keep their token when the cluster starts again, and get a new one if they have none', async () => {
    const first = await startCluster(1, ['--data', folder]);
    ({ command } = first);
    expect(first.token).toMatch(/^[\da-f]{48}$/);
    await command.end();
    const second = await startCluster(1, ['--data', folder]);
    ({ command } = second);
    expect(second.token).toBe(first.token);
    expect((await fetch(`${second.urls[0]}/status`)).status).toBe(401);
    expect((await fetch(`${second.urls[0]}/status`, { headers: second.authorized })).status).toBe(200);
    await command.end();
    // As an earlier version has written it.
    const path = join(folder, 'cluster.yml');
    await writeFile(path, (await readFile(path, 'utf8')).replaceAll(/^(?:token|peerSecret): .*\n/gm, ''));
    const third = await startCluster(1, ['--data', folder]);
    ({ command } = third);
    expect(third.token).toMatch(/^[\da-f]{48}$/);
    expect(third.token).not.toBe(first.token);
    expect(await readFile(path, 'utf8')).toContain('peerSecret: ');
  });
});
