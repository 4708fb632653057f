import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../../scripts/root.mjs';
import { linkFolder } from '../support/platform.ts';

async function listNewerFiles(folder: string, proof: string): Promise<string[]> {
  const { ctimeMs } = await stat(join(folder, proof));
  const names = await readdir(folder, { recursive: true });
  const stats = await Promise.all(names.map((name) => stat(join(folder, name))));
  return names.filter((_name, at) => (stats[at]?.ctimeMs ?? 0) > ctimeMs);
}

it('the site builds from another working directory, as `whitewater play` does, and writes index.html last', async () => {
  const cwd = await mkdtemp(join(tmpdir(), 'whitewater-site-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const args = [join(root, 'node_modules/vite/bin/vite.js'), 'build', root, '--outDir', cwd, '--logLevel', 'error'];
  const env = { ...process.env, NODE_ENV: 'production' };
  const { status, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  expect(await readdir(cwd)).toEqual(expect.arrayContaining(['index.html', 'manual', 'parts.json']));
  expect(await listNewerFiles(cwd, 'index.html')).toEqual([]);
});

it('a build of the site that is killed after its first scripts leaves no index.html, not even the earlier one', async () => {
  const outDir = await mkdtemp(join(tmpdir(), 'whitewater-site-'));
  onTestFinished(() => rm(outDir, { recursive: true }));
  await writeFile(join(outDir, 'index.html'), 'built earlier');
  const killAtManual = `
    import fs from 'node:fs/promises';
    import { syncBuiltinESMExports } from 'node:module';
    const { mkdir } = fs;
    fs.mkdir = (path, options) => (/manual$/.test(path) ? process.kill(process.pid, 'SIGKILL') : mkdir(path, options));
    syncBuiltinESMExports();`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(killAtManual)}`;
  const env = { ...process.env, NODE_ENV: 'production' };
  spawnSync(process.execPath, [preload, 'node_modules/vite/bin/vite.js', 'build', '--outDir', outDir], {
    cwd: root,
    env,
  });
  expect(await readdir(outDir)).toContain('parts.json');
  expect(existsSync(join(outDir, 'manual/index.html')), 'the build was interrupted').toBe(false);
  expect(await readdir(outDir)).not.toContain('index.html');
});

it('the build of the command writes whitewater.mjs last', async () => {
  const copy = await mkdtemp(join(tmpdir(), 'whitewater-bundle-'));
  onTestFinished(() => rm(copy, { recursive: true }));
  for (const name of [
    'bin',
    'scripts',
    'src',
    'examples',
    'docs',
    'tsconfig',
    'tsconfig.json',
    'package.json',
    'LICENSE',
  ]) {
    await cp(join(root, name), join(copy, name), { recursive: true });
  }
  await linkFolder(join(root, 'node_modules'), join(copy, 'node_modules'));
  // A folder in the place of a file stops the build there.
  for (const name of ['exam-thread.mjs', 'node-thread.mjs']) {
    await rm(join(copy, 'dist-node'), { recursive: true, force: true });
    await mkdir(join(copy, 'dist-node', name), { recursive: true });
    const { stderr } = spawnSync(process.execPath, ['bin/whitewater.mjs', '--version'], {
      cwd: copy,
      encoding: 'utf8',
    });
    expect(stderr).toContain(`${name}.`);
    expect(await readdir(join(copy, 'dist-node'))).not.toContain('whitewater.mjs');
  }
});
