import { readFile } from 'node:fs/promises';
import { root } from '../root.mjs';

type Manifest = Record<'dependencies' | 'devDependencies', Record<string, string>>;

/** Only tests, checks, benchmarks and pictures use these. A name that ends with a slash stands for its scope. */
const tools = [
  '@mdn/',
  '@paulirish/',
  '@types/',
  '@typescript/native',
  'axe-core',
  'dependency-cruiser',
  'fast-check',
  'happy-dom',
  'jsqr',
  'knip',
  'mermaid',
  'oxlint',
  'oxlint-tsgolint',
  'playwright-core',
  'prettier',
  'upng-js',
  'vitest',
];

/** The modules of other packages that the built command imports. */
export const commandModules = [
  'classic-level',
  'crc-32',
  'damerau-levenshtein',
  'fastify',
  'negotiator',
  'pino',
  '@prometheus-io/client',
  'valibot',
  'ws',
  'yaml',
];

/** @param name of a package */
export function isTool(name: string): boolean {
  return tools.some((tool) => (tool.endsWith('/') ? name.startsWith(tool) : name === tool));
}

/** Returns package.json without scripts, and with only the packages that the site and the command are built from. */
export async function readProductManifest(): Promise<Manifest & { scripts: object }> {
  const manifest = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as Manifest;
  const needed = Object.entries(manifest.devDependencies).filter(([name]) => !isTool(name));
  return { ...manifest, scripts: {}, devDependencies: Object.fromEntries(needed) };
}
