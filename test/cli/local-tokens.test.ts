import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findLocalNodes, findLocalToken, LocalTokens } from '../../src/adapter/server/system/local-tokens.ts';
import { parseUrls } from '../../src/cli/client/connection.ts';
import { isPosix } from '../support/platform.ts';

let home = '';
const fileOf = (port: number): string => join(home, 'whitewater/tokens', `${port}.json`);
const savedPorts = async (): Promise<readonly string[]> => readdir(join(home, 'whitewater/tokens'));

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'whitewater-state-'));
  vi.stubEnv('XDG_STATE_HOME', home);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(home, { recursive: true });
});

/** The id of a process that has ended. */
async function endedProcess(): Promise<number> {
  const child = spawn(process.execPath, ['--version'], { stdio: 'ignore' });
  await once(child, 'exit');
  return child.pid ?? 0;
}

describe('The token that whitewater cluster saves', () => {
  it('is found for the address of a node, and for no other', async () => {
    await new LocalTokens().save('http://127.0.0.1:4101', 'secret', process.pid);
    expect(findLocalToken('http://127.0.0.1:4101')).toBe('secret');
    expect(findLocalToken('ws://127.0.0.1:4101/attach')).toBe('secret');
    expect(findLocalToken('http://127.0.0.1:4102')).toBeUndefined();
    for (const host of ['localhost', '[::1]', '127.0.0.2', '10.0.0.1', '127.0.0.1.evil.example']) {
      expect(findLocalToken(`http://${host}:4101`), host).toBeUndefined();
    }
  });

  it('makes commands send requests for localhost to the address of its node', async () => {
    await new LocalTokens().save('http://127.0.0.1:4101', 'secret', process.pid);
    expect(parseUrls({ url: 'localhost:4101,localhost:4102' })).toEqual([
      'http://127.0.0.1:4101',
      'http://localhost:4102',
    ]);
  });

  it('is in the home folder if XDG_STATE_HOME is missing, empty or relative', async () => {
    vi.stubEnv('HOME', home);
    vi.stubEnv('USERPROFILE', home);
    for (const [at, state] of [undefined, '', 'state'].entries()) {
      vi.stubEnv('XDG_STATE_HOME', state);
      const port = 4101 + at;
      await new LocalTokens().save(`http://127.0.0.1:${port}`, 'secret', process.pid);
      expect(findLocalToken(`http://127.0.0.1:${port}`)).toBe('secret');
      expect(await readdir(join(home, '.local/state/whitewater/tokens'))).toContain(`${port}.json`);
    }
  });

  it.runIf(isPosix)('can be read by this user only', async () => {
    await new LocalTokens().save('http://127.0.0.1:4101', 'secret', process.pid);
    expect((await stat(fileOf(4101))).mode & 0o777).toBe(0o600);
    for (const folder of ['whitewater', 'whitewater/tokens']) {
      expect((await stat(join(home, folder))).mode & 0o777).toBe(0o700);
    }
  });

  it('does not count after the process of the node has ended, even if its id is used again', async () => {
    await new LocalTokens().save('http://127.0.0.1:4101', 'secret', await endedProcess());
    expect(findLocalToken('http://127.0.0.1:4101')).toBeUndefined();
    await writeFile(fileOf(4102), JSON.stringify({ token: 'secret', pid: process.pid, startedAt: '1' }));
    expect(findLocalToken('http://127.0.0.1:4102')).toBeUndefined();
    await writeFile(fileOf(4103), '{"token":');
    expect(findLocalToken('http://127.0.0.1:4103')).toBeUndefined();
  });

  it('is deleted when the cluster stops, with those of clusters that were killed', async () => {
    const [own, another, killed] = [new LocalTokens(), new LocalTokens(), new LocalTokens()];
    await own.save('http://127.0.0.1:4101', 'own', process.pid);
    await own.save('http://127.0.0.1:4102', 'own', process.pid);
    await another.save('http://127.0.0.1:4102', 'another', process.pid);
    await killed.save('http://127.0.0.1:4103', 'killed', await endedProcess());
    await own.clear();
    expect(await savedPorts()).toEqual(['4102.json']);
    expect(await readFile(fileOf(4102), 'utf8')).toContain('another');
  });

  it('leads to the other running nodes of the same cluster', async () => {
    const [own, another] = [new LocalTokens(4101), new LocalTokens(4201)];
    await own.save('http://127.0.0.1:4101', 'own', await endedProcess());
    await own.save('http://127.0.0.1:4103', 'own', process.pid);
    await own.save('http://127.0.0.1:4102', 'own', process.pid);
    await another.save('http://127.0.0.1:4201', 'another', process.pid);
    expect(findLocalNodes(4101)).toEqual(['http://127.0.0.1:4102', 'http://127.0.0.1:4103']);
  });
});
