// `npm start`: installs the packages, builds the site and serves it. Needs only Node.js and npm. A site that is built already needs
// neither the network nor a folder that this user can write to.
import './node-version.mjs';
import { existsSync } from 'node:fs';
import { createServer as createWebServer } from 'node:http';
import { createServer } from 'node:net';
import { parseArgs } from 'node:util';
import { installMissing } from './install/install.mjs';
import { root } from './root.mjs';
import { runInstalled } from './programs/run-program.mjs';
import { checkSite } from './build/check-site.mjs';
import { onStop } from './programs/stop.mjs';
import { isWritable } from './install/writable.mjs';

const host = '127.0.0.1';

/**
 * Builds the site if it is older than its sources.
 *
 * @returns {Promise<string | undefined>} why there is no site
 */
async function buildSite() {
  const site = await checkSite();
  // The server needs two packages.
  const canServe =
    site !== 'missing' && ['compression', 'sirv'].every((name) => existsSync(`${root}node_modules/${name}`));
  if (canServe && site === 'fresh') return undefined;
  if (canServe && !isWritable()) {
    console.log(`This user cannot write to ${root}, so the site is served as it was built.`);
    return undefined;
  }
  const missing = await installMissing('product');
  if (missing !== undefined && canServe) console.log(`${missing} Until then the site is served as it was built.`);
  if (missing !== undefined) return canServe ? undefined : missing;
  // An installation of all packages builds a missing site.
  if ((await checkSite()) === 'fresh') return undefined;
  if (!isWritable()) {
    return `The site is not built, and this user cannot write to ${root}. Run npm run build there as its owner.`;
  }
  console.log('Building the site (vite build)');
  const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
  return ok ? undefined : `${output.trimEnd()}\nThe site could not be built. See the output above.`;
}

/**
 * @param {number} port
 * @returns {Promise<boolean>}
 */
function isFree(port) {
  return new Promise((resolve) => {
    const probe = createServer()
      .once('error', () => resolve(false))
      .once('listening', () => probe.close(() => resolve(true)))
      .listen(port, host);
  });
}

/** @returns {never} */
function refuseArguments() {
  console.error('npm start takes only a port, as in: npm start 5174');
  process.exit(1);
}

function readArguments() {
  try {
    return parseArgs({ options: { port: { type: 'string' } }, allowPositionals: true });
  } catch {
    return refuseArguments();
  }
}

/**
 * PowerShell can drop the `--` of `npm start -- --port 5174`. npm then takes `--port` as a setting with the value `true`, and passes on
 * only the number. Of `--port=5174` it passes on only the setting.
 *
 * @returns {string | undefined}
 */
function readPortOption() {
  const { values, positionals } = readArguments();
  const given = values.port === undefined ? positionals : [values.port, ...positionals];
  const port = given[0] ?? process.env['npm_config_port'];
  return given.length > 1 || port === 'true' ? refuseArguments() : port;
}

/** @returns {number} */
function readPort() {
  const option = readPortOption();
  const text = option ?? process.env['PORT'] ?? '5173';
  const port = Number(text);
  if (Number.isInteger(port) && port > 0 && port < 65536) return port;
  console.error(`${option === undefined ? 'PORT' : 'The port'} must be a number from 1 to 65535, but is "${text}".`);
  process.exit(1);
}

const port = readPort();
if (!(await isFree(port))) {
  console.error(
    `Port ${port} is in use. Stop the program that uses it, or choose another port: npm start ${port === 65535 ? 5173 : port + 1}`,
  );
  process.exit(1);
}
const problem = await buildSite();
if (problem !== undefined) {
  console.error(problem);
  process.exit(1);
}
const { default: sirv } = await import('sirv');
const { default: compression } = await import('compression');
const compress = compression();
const serveFile = sirv(`${root}dist`, {
  dev: true,
  etag: true,
  setHeaders: (response, path) => {
    // File names under assets contain a hash of the content.
    if (path.startsWith('/assets/')) response.setHeader('Cache-Control', 'public, max-age=31536000, immutable');
  },
});
const server = createWebServer((request, response) => compress(request, response, () => serveFile(request, response)));
server.listen(port, host, () => console.log(`Whitewater runs at http://localhost:${port}/`));

onStop(() => {
  server.close();
  process.exit(0);
});
