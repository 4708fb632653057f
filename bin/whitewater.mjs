#!/usr/bin/env node
// The command `whitewater`. In a checkout it is built when it is missing or older than its sources; an installed package brings it.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../', import.meta.url));

/** @param {string} sentence */
function giveUp(sentence) {
  console.error(sentence);
  process.exit(2);
}

/** Builds the command of a checkout if it is older than its sources, and the playground if this command serves it. */
async function refreshBuilds() {
  const { buildBundle, isBundleFresh } = await import('../scripts/build/node-bundle.mjs');
  const site = ['play', 'host', 'join'].includes(process.argv[2] ?? '')
    ? await (await import('../scripts/build/check-site.mjs')).checkSite()
    : 'fresh';
  const hasFreshBundle = await isBundleFresh();
  if (hasFreshBundle && site === 'fresh') return;
  const obstacle = (await import('../scripts/build/obstacles.mjs')).findObstacle();
  if (obstacle !== undefined) {
    if (site === 'missing' || !existsSync(`${root}dist-node/whitewater.mjs`)) giveUp(obstacle);
    console.error(`${obstacle} Until then the earlier build is used.`);
    return;
  }
  if (!hasFreshBundle) await buildBundle();
  if (site === 'fresh') return;
  console.error('Building the site (vite build)');
  const { build } = await import('vite');
  await build({ root, logLevel: 'error' });
}

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  giveUp(`Whitewater needs Node.js 20.19 or newer; this is ${process.versions.node}.`);
}

if (existsSync(`${root}scripts/build/node-bundle.mjs`)) {
  const { isWritable } = await import('../scripts/install/writable.mjs');
  if (existsSync(`${root}node_modules/vite`) && isWritable()) {
    await refreshBuilds();
  } else if (!existsSync(`${root}dist-node/whitewater.mjs`)) {
    const { findPathObstacle } = await import('../scripts/build/obstacles.mjs');
    giveUp(
      findPathObstacle() ??
        `The command is not built yet: run npm install in ${root} first, as the owner of that folder.`,
    );
  }
}

const { version } = /** @type {{ version: string }} */ (JSON.parse(readFileSync(`${root}package.json`, 'utf8')));
const { main } = /** @type {{ main: (version: string) => Promise<void> }} */ (
  await import(new URL('../dist-node/whitewater.mjs', import.meta.url).href)
);
await main(version);
