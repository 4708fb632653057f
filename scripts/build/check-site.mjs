import { lastModifiedMs } from './last-modified.mjs';
import { root } from '../root.mjs';

/** The sources of the built site. */
const sources = [
  'ARCHITECTURE.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'LICENSE',
  'README.md',
  'docs',
  'examples',
  'index.html',
  'package-lock.json',
  'public',
  'scripts/browsers',
  'scripts/build',
  'scripts/manual',
  'src',
  'vite.config.ts',
  'workers',
];

/** @returns {Promise<'missing' | 'stale' | 'fresh'>} */
export async function checkSite() {
  const [builtMs, ...modifiedMs] = await Promise.all([
    lastModifiedMs(`${root}dist/index.html`),
    ...sources.map((path) => lastModifiedMs(root + path)),
  ]);
  if (builtMs === 0) return 'missing';
  return builtMs > Math.max(...modifiedMs) ? 'fresh' : 'stale';
}
