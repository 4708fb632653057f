import { spawnSync } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../../scripts/root.mjs';

it('the site builds from another working directory, as `whitewater play` does after a change', async () => {
  const cwd = await mkdtemp(join(tmpdir(), 'whitewater-site-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const args = [join(root, 'node_modules/vite/bin/vite.js'), 'build', root, '--outDir', cwd, '--logLevel', 'error'];
  const env = { ...process.env, NODE_ENV: 'production' };
  const { status, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  expect(await readdir(cwd)).toEqual(expect.arrayContaining(['index.html', 'manual', 'parts.json']));
});
