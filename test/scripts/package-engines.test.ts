import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { root } from '../../scripts/root.mjs';

interface LockedPackage {
  readonly dev?: boolean;
  readonly engines?: { readonly node?: string };
}

const readJson = (name: string): unknown => JSON.parse(readFileSync(root + name, 'utf8'));

/** Returns the major version with which each alternative of a range such as `^18 || >=20` begins. */
function listFirstMajors(range: string): readonly number[] {
  return range.split('||').map((part) => Number(/\d+/.exec(part)?.[0] ?? 0));
}

it('no package that users install asks for a newer Node.js than version 20', () => {
  // npm ignores the overrides of an installed package, so the lock file would show versions that users do not get.
  expect(readJson('package.json')).not.toHaveProperty('overrides');
  const { packages } = readJson('package-lock.json') as { readonly packages: Readonly<Record<string, LockedPackage>> };
  const installed = Object.entries(packages).filter(([, { dev }]) => dev !== true);
  expect(installed.map(([path]) => path)).toContain('node_modules/fastify');
  const tooNew = installed.filter(([, { engines }]) => Math.min(...listFirstMajors(engines?.node ?? '*')) > 20);
  expect(tooNew.map(([path]) => path)).toEqual([]);
});

it('`engines` has the versions that scripts/build/obstacles.mjs advises', () => {
  expect(readJson('package.json')).toHaveProperty('engines.node', '^20.19.0 || >=22.12.0');
});
