// A checkout with the real scripts, and with stand-ins for the sources and the packages.
import { type ChildProcess, execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cp, mkdir, realpath, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { beforeEach, onTestFinished } from 'vitest';
import { root } from '../../scripts/root.mjs';
import { reservePorts } from '../support/free-ports.ts';
import { linkFolder } from '../support/platform.ts';

export const offline =
  'Packages are missing, and npm cannot reach its registry. Connect to the network, and try again.\n';
export const installing = 'Installing packages (npm ci)\n';
export const runsAt = (port: number): string => `Whitewater runs at http://localhost:${port}/\n`;

// npm gives up on one package sooner than on hundreds. No cache has this version.
const manifest = { type: 'module', devDependencies: { sirv: '0.0.0-missing' } };
const packages = { '': manifest, 'node_modules/sirv': { version: '0.0.0-missing', dev: true } };
export const lock = JSON.stringify({ lockfileVersion: 3, packages });

export const folder = join(await realpath(tmpdir()), `whitewater-start-${randomUUID()}`);
/** A checkout without packages, on a machine without a network. */
export const checkout = join(folder, 'clone');

/** Gives each test of the file a new checkout. */
export function provideCheckout(): void {
  beforeEach(async (test) => {
    // This runs after the commands of the test have ended.
    test.onTestFinished(() => rm(folder, { recursive: true, maxRetries: 5 }));
    for (const path of ['bin', 'scripts', 'src/cli/page/serve-localhost.ts']) {
      await cp(join(root, path), join(checkout, path), { recursive: true });
    }
    await writeFiles({ 'package.json': JSON.stringify(manifest), 'package-lock.json': lock });
  });
}

export async function writeFiles(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(checkout, path)), { recursive: true });
    await writeFile(join(checkout, path), text);
  }
}

/** Returns the settings with which the scripts take this code for npm. */
export async function replaceNpm(code: string): Promise<NodeJS.ProcessEnv> {
  await writeFiles({ 'npm-cli.js': `import fs from 'node:fs';\n${code}` });
  return { npm_execpath: join(checkout, 'npm-cli.js') };
}

export async function linkServerPackages(): Promise<void> {
  await mkdir(join(checkout, 'node_modules'));
  for (const name of ['compression', 'sirv']) {
    await linkFolder(join(root, 'node_modules', name), join(checkout, 'node_modules', name));
  }
}

/** Installs stand-ins for the bundler: the module that Vite loads, and its program. */
export async function installBundler(module: string, program = ''): Promise<void> {
  await linkServerPackages();
  await writeFiles({
    'node_modules/.package-lock.json': lock,
    'node_modules/lightningcss/index.js': '',
    'node_modules/vite/index.js': module,
    'node_modules/vite/bin/vite.js': program,
  });
}

export async function writeStaleSite(): Promise<void> {
  await writeFiles({ 'dist/index.html': 'built earlier' });
  await utimes(join(checkout, 'dist/index.html'), 1, 1);
}

export interface Started {
  readonly port: number;
  readonly child: ChildProcess;
  readonly output: () => string;
  /** The part of the output that went to standard error. */
  readonly errors: () => string;
  readonly stop: () => Promise<void>;
  readonly ended: Promise<unknown>;
}

export async function start(
  args: readonly string[] = [],
  settings: NodeJS.ProcessEnv = {},
  script = 'scripts/start.mjs',
): Promise<Started> {
  const port = await reservePorts(1);
  const env = {
    ...process.env,
    PORT: String(port),
    npm_config_registry: 'http://127.0.0.1:1',
    npm_config_fetch_retries: '0',
    npm_config_fetch_retry_mintimeout: '1',
    ...settings,
  };
  let output = '';
  let errors = '';
  const child = execFile(process.execPath, [resolve(checkout, script), ...args], { cwd: folder, env });
  const collect = (text: string): void => {
    output += text;
  };
  child.stdout?.on('data', collect);
  child.stderr?.on('data', (text: string) => {
    collect(text);
    errors += text;
  });
  const ended = new Promise((done) => child.on('close', (code) => done({ code, output })));
  const stop = async (): Promise<void> => {
    child.kill('SIGINT');
    await ended;
  };
  onTestFinished(stop);
  return { port, child, output: () => output, errors: () => errors, stop, ended };
}
