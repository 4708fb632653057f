import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isTool } from '../../scripts/install/product-packages.mjs';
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
