import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { canLoad } from '../../scripts/install/can-load.ts';
import { commandModules, isTool } from '../../scripts/install/product-packages.ts';
import { root } from '../../scripts/root.mjs';

it('the site, the command and their builds import no package that the first npm start leaves out', () => {
  const sources = ['src', 'workers'].flatMap((folder) =>
    readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).map((path) => join(root, folder, path)),
  );
  const builds = ['vite.config.ts', 'bin/whitewater.mjs', 'scripts/start.mjs'].map((path) => root + path);
  const files = new Set([...builds, ...sources.filter((path) => /\.tsx?$/.test(path))]);
  const packages = new Set<string>();
  for (const file of files) {
    for (const [, name = ''] of readFileSync(file, 'utf8').matchAll(/(?:from |import[ (])'([^']+)'/g)) {
      if (!name.startsWith('.')) packages.add(name.split('/', name.startsWith('@') ? 2 : 1).join('/'));
      else if (join(file, '..', name).startsWith(`${root}scripts`)) files.add(join(file, '..', name));
    }
  }
  expect([...packages]).toEqual(expect.arrayContaining(['react', 'markdown-it', 'typescript']));
  expect([...packages].filter(isTool)).toEqual([]);
});

it('the modules that show whether the command can run belong to each of its dependencies, and load', async () => {
  const manifest = JSON.parse(readFileSync(`${root}package.json`, 'utf8')) as Record<string, object>;
  const dependencies = Object.keys({ ...manifest['dependencies'], ...manifest['optionalDependencies'] });
  const untried = dependencies.filter((name) => !commandModules.some((one) => `${one}/`.startsWith(`${name}/`)));
  expect(untried).toEqual([]);
  expect(await canLoad(commandModules)).toBe(true);
});
