import type * as fs from 'node:fs';
import { mkdtemp, readdir, rm, utimes } from 'node:fs/promises';
import { tmpdir, uptime } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  findHostedMachines,
  findLocalNodes,
  findLocalToken,
  LocalTokens,
} from '../../../../src/adapter/server/system/local-tokens.ts';

// As on macOS and Windows, which do not tell when a process has started.
vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<typeof fs>();
  const readFileSync = (path: string, encoding: BufferEncoding): string =>
    real.readFileSync(path.replace(/^\/proc\//, '/no-proc/'), encoding);
  return { ...real, readFileSync };
});

it('a token from before a reboot does not count, even if another process has the id of its node', async () => {
  const home = await mkdtemp(join(tmpdir(), 'whitewater-state-'));
  vi.stubEnv('XDG_STATE_HOME', home);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(home, { recursive: true });
  });
  const url = 'http://127.0.0.1:4101';
  const tokens = new LocalTokens(4101);
  await tokens.save(url, 'secret', process.pid);
  await tokens.saveHosted(url, 'hosted');
  const findAll = (): unknown => [findLocalToken(url), findLocalNodes(4101), findHostedMachines()];
  expect(findAll()).toEqual(['secret', [url], [{ url, token: 'hosted' }]]);

  const folder = join(home, 'whitewater/tokens');
  const beforeBoot = new Date(Date.now() - (uptime() + 60) * 1_000);
  for (const name of await readdir(folder)) await utimes(join(folder, name), beforeBoot, beforeBoot);
  expect(findAll()).toEqual([undefined, [], []]);
  await new LocalTokens().clear();
  expect(await readdir(folder)).toEqual([]);
});
