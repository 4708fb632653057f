// Brings the builds of a checkout up to date before a command runs.
// `bin/whitewater.mjs` imports this, so it must not import the set-up lock or `stop.ts`: their handlers exit before a command has stopped its nodes.
// It imports TypeScript only if a build is due, because stripping types would cost each command and each node 14 MB and 70 ms.
import { existsSync } from 'node:fs';
import { isWritable } from '../install/writable.mjs';
import { root } from '../root.mjs';
import { findTypeScriptObstacle } from '../typescript-obstacle.mjs';
import { isBundleFresh } from './check-bundle.mjs';
import { checkSite } from './check-site.mjs';

/** @typedef {Record<'bundle' | 'site', () => Promise<void>>} Builders */

/** @type {Builders} */
const inThisProcess = {
  async bundle() {
    const { buildBundle } = await import('./node-bundle.ts');
    await buildBundle();
  },
  async site() {
    console.error('Building the site (vite build)');
    const { build } = await import('vite');
    await build({ root, logLevel: 'error' });
  },
};

/**
 * Builds the command if it is older than its sources, and the site if that command serves it.
 *
 * @param {string | undefined} command such as `host`
 * @param {Builders} [build]
 * @returns {Promise<string | undefined>} why the command cannot run
 */
export async function refreshBuilds(command, build = inThisProcess) {
  const hasBundle = existsSync(`${root}dist-node/whitewater.mjs`);
  if (!existsSync(`${root}node_modules/vite`) || !isWritable()) {
    if (hasBundle) return undefined;
    return (
      findTypeScriptObstacle() ??
      (await import('./obstacles.ts')).findPathObstacle() ??
      `The command is not built yet: run npm install in ${root} first, as the owner of that folder.`
    );
  }
  const site = ['play', 'host', 'join'].includes(command ?? '') ? await checkSite() : 'fresh';
  const hasFreshBundle = await isBundleFresh();
  if (hasFreshBundle && site === 'fresh') return undefined;
  const obstacle = findTypeScriptObstacle() ?? (await import('./obstacles.ts')).findObstacle();
  if (obstacle !== undefined) {
    if (site === 'missing' || !hasBundle) return obstacle;
    console.error(`${obstacle} Until then the earlier build is used.`);
    return undefined;
  }
  if (!hasFreshBundle) await build.bundle();
  if (site !== 'fresh') await build.site();
  return undefined;
}
