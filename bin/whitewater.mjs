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

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 6)) {
  giveUp(`Whitewater needs Node.js 26.6 or newer; this is ${process.versions.node}.`);
}

// `scripts/machine.mjs` adds `?built`, because its installer has built under the set-up lock. A second build here would not wait.
if (existsSync(`${root}scripts/build/refresh-builds.mjs`) && new URL(import.meta.url).search !== '?built') {
  const { refreshBuilds } = await import('../scripts/build/refresh-builds.mjs');
  const problem = await refreshBuilds(process.argv[2]);
  if (problem !== undefined) giveUp(problem);
}

const { version } = /** @type {{ version: string }} */ (JSON.parse(readFileSync(`${root}package.json`, 'utf8')));
const { main } = /** @type {{ main: (version: string) => Promise<void> }} */ (
  await import(new URL('../dist-node/whitewater.mjs', import.meta.url).href)
);
await main(version);
