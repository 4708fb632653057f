import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packOnce } from '../support/packed-package.ts';

it('the packed package declares no script about which npm warns when it installs the file', async () => {
  const text = await readFile(join(await packOnce(), 'package/package.json'), 'utf8');
  const { scripts } = JSON.parse(text) as { readonly scripts: object };
  expect(['preinstall', 'install', 'postinstall', 'prepare'].filter((name) => name in scripts)).toEqual([]);
});
