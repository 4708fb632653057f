// `npm start`: installs the packages, builds the site and serves it. Needs only Node.js and npm. A site that is built already needs
// neither the network nor a folder that this user can write to.
import { existsSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { parseArgs } from 'node:util';
import { serveLocalhost } from '../src/cli/page/serve-localhost.ts';
import { buildSite } from './build/build-site.ts';
import { checkSite } from './build/check-site.mjs';
import { canLoad } from './install/can-load.ts';
import { install, installMissing } from './install/install.ts';
import { runWithSetUpLock } from './install/set-up-lock.ts';
import { isWritable } from './install/writable.mjs';
import { onStop } from './programs/stop.ts';
import { root } from './root.mjs';

const serverPackages = ['compression', 'sirv'];

async function canServe() {
  return existsSync(`${root}dist/index.html`) && (await canLoad(serverPackages));
}

/**
 * @param problem why the site cannot be built now
 * @returns the problem, if there is no earlier site to serve
 */
async function keepEarlierSite(problem: string): Promise<string | undefined> {
  if (!(await canServe())) return problem;
  console.log(`${problem} Until then the site is served as it was built.`);
  return undefined;
}

/**
 * Builds the site if it is older than its sources.
 *
 * @returns why there is no site
 */
async function refreshSite(): Promise<string | undefined> {
  const [hasServer, site] = await Promise.all([canLoad(serverPackages), checkSite()]);
  if (hasServer && site === 'fresh') return undefined;
  if (hasServer && site === 'stale' && !isWritable()) {
    console.log(`This user cannot write to ${root}, so the site is served as it was built.`);
    return undefined;
  }
  // After a power failure, npm's list can name packages whose files are empty.
  const missing = await (hasServer ? installMissing('product') : install('product'));
  if (missing !== undefined) return keepEarlierSite(missing);
  // An installation of all packages builds a missing site.
  if ((await checkSite()) === 'fresh') return undefined;
  if (!isWritable()) {
    return `The site is not built, and this user cannot write to ${root}. Run npm run build there as its owner.`;
  }
  const failure = await buildSite();
  return failure?.isObstacle === true ? keepEarlierSite(failure.message) : failure?.message;
}

/** Exits with a message if the port cannot be opened. */
async function serve(port: number, handle: RequestListener) {
  try {
    return await serveLocalhost(port, handle);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const other = `another port: npm start ${port < 1024 || port === 65535 ? 5173 : port + 1}`;
    console.error(
      code === 'EADDRINUSE'
        ? `Port ${port} is in use. Stop the program that uses it, or choose ${other}`
        : `Port ${port} cannot be opened (${message}). Choose ${other}`,
    );
    return process.exit(1);
  }
}

function refuseArguments(): never {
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
 */
function readPortOption(): string | undefined {
  const { values, positionals } = readArguments();
  const given = values.port === undefined ? positionals : [values.port, ...positionals];
  const port = given[0] ?? process.env['npm_config_port'];
  return given.length > 1 || port === 'true' ? refuseArguments() : port;
}

function readPort(): number {
  const option = readPortOption();
  const text = option ?? process.env['PORT'] ?? '5173';
  const port = Number(text);
  if (Number.isInteger(port) && port > 0 && port < 65536) return port;
  console.error(`${option === undefined ? 'PORT' : 'The port'} must be a number from 1 to 65535, but is "${text}".`);
  process.exit(1);
}

const port = readPort();
// A port that is in use is refused before the wait for the build.
const closeProbe = await serve(port, (_request, response) => response.destroy());
closeProbe();
const [{ default: sirv }, { default: compression }] = await runWithSetUpLock(async () => {
  const problem = await refreshSite();
  if (problem !== undefined) {
    console.error(problem);
    process.exit(1);
  }
  // The next holder of the lock may delete the packages.
  return [await import('sirv'), await import('compression')];
});
const compress = compression();
const serveFile = sirv(`${root}dist`, {
  dev: true,
  etag: true,
  setHeaders: (response, path) => {
    // File names under assets contain a hash of the content.
    if (path.startsWith('/assets/')) response.setHeader('Cache-Control', 'public, max-age=31536000, immutable');
  },
});
const close = await serve(port, (request, response) => compress(request, response, () => serveFile(request, response)));
onStop(() => {
  close();
  process.exit(0);
});
console.log(`Whitewater runs at http://localhost:${port}/`);
