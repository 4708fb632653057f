import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, rm, utimes } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { commandModules } from '../../scripts/install/product-packages.ts';
import { root } from '../../scripts/root.mjs';
import { isPosix, linkFolder } from '../support/platform.ts';
import {
  checkout,
  installBundler,
  installing,
  linkServerPackages,
  lock,
  offline,
  replaceNpm,
  runsAt,
  start,
  provideCheckout,
  writeFiles,
  writeStaleSite,
} from './small-checkout.ts';

provideCheckout();

const [START, HOST, TEST] = ['scripts/start.mjs', 'scripts/machine.mjs', 'scripts/test/test.mjs'];

/** Writes a site and a command that are newer than their sources. */
async function writeBuilds(): Promise<void> {
  await writeFiles({
    'dist/index.html': 'built earlier',
    'dist-node/sources.json': '["package.json"]',
    'dist-node/whitewater.mjs': "import 'fastify'; export const main = () => console.log('The command runs');",
  });
  // Files that are written at once can get the same time.
  const later = new Date(Date.now() + 60_000);
  for (const path of ['dist/index.html', 'dist-node/whitewater.mjs']) await utimes(join(checkout, path), later, later);
}

async function linkCommandPackages(): Promise<void> {
  for (const name of new Set(commandModules.map((path) => path.replace(/\/.*/, '')))) {
    await linkFolder(join(root, 'node_modules', name), join(checkout, 'node_modules', name));
  }
}

const workingNpm = `if (process.argv[2] === 'ci') {
  fs.rmSync('node_modules', { recursive: true });
  fs.mkdirSync('node_modules');
  for (const name of ['compression', 'fastify', 'sirv']) {
    fs.symlinkSync(${JSON.stringify(join(root, 'node_modules/'))} + name, 'node_modules/' + name, 'junction');
  }
  fs.copyFileSync('package-lock.json', 'node_modules/.package-lock.json');
}`;

/** Root can write to any folder, so this refuses in the place of the system. */
async function refuseWrites(): Promise<NodeJS.ProcessEnv> {
  await writeFiles({
    'read-only.mjs': `import fs from 'node:fs';
      import { syncBuiltinESMExports } from 'node:module';
      fs.accessSync = () => { throw new Error('EACCES'); };
      syncBuiltinESMExports();`,
  });
  return { NODE_OPTIONS: `--import=${pathToFileURL(join(checkout, 'read-only.mjs')).href}` };
}

async function makeEmptyFolders(): Promise<void> {
  for (const name of ['compression', 'fastify', 'sirv', 'vite']) {
    await mkdir(join(checkout, 'node_modules', name), { recursive: true });
  }
}

/** `compression` loads without the code of `on-headers`, and throws at the first request. */
async function unpackWithEmptyFile(): Promise<void> {
  const modules = join(checkout, 'node_modules');
  await cp(join(root, 'node_modules/compression'), join(modules, 'compression'), { recursive: true });
  for (const name of ['bytes', 'compressible', 'debug', 'destroy', 'safe-buffer', 'sirv', 'vary']) {
    await linkFolder(join(root, 'node_modules', name), join(modules, name));
  }
  await writeFiles({ 'node_modules/on-headers/index.js': '' });
}

const halfInstalled: Readonly<Record<string, () => Promise<void>>> = {
  'only folders': makeEmptyFolders,
  'an empty file': unpackWithEmptyFile,
  'an empty ES module': async () => {
    await writeFiles({ 'node_modules/sirv/package.json': '{ "main": "a.mjs" }', 'node_modules/sirv/a.mjs': '' });
    await linkFolder(join(root, 'node_modules/compression'), join(checkout, 'node_modules/compression'));
  },
  'a list of packages that are deleted': async () => {
    await makeEmptyFolders();
    await writeFiles({ 'node_modules/.package-lock.json': lock });
  },
};

describe.each(Object.entries(halfInstalled))('after an installation that has left %s', (_name, leaveHalf) => {
  const prepare = async (): Promise<void> => {
    await leaveHalf();
    await writeBuilds();
  };

  it('npm start installs again, and serves', async () => {
    await prepare();
    const { port, output } = await start([], await replaceNpm(workingNpm));
    await expect.poll(output).toBe(installing + runsAt(port));
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('built earlier');
  });

  it('npm run host installs again, and runs', async () => {
    await prepare();
    const { ended } = await start(['host'], await replaceNpm(workingNpm), HOST);
    expect(await ended).toEqual({ code: 0, output: `${installing}The command runs\n` });
  });

  it('npm test installs again', async () => {
    await prepare();
    const { output } = await start(['fuzz'], { ...(await replaceNpm(workingNpm)), CHROMIUM: process.execPath }, TEST);
    await expect.poll(output).toContain(`${installing}== build\n`);
  });

  it.each([
    [START, [], 1],
    [HOST, ['host'], 2],
    [TEST, [], 1],
  ])('%s says in one sentence that it needs the network', async (script, args, code) => {
    await prepare();
    expect(await (await start(args, {}, script)).ended).toEqual({ code, output: offline });
  });

  it('npm start says in one sentence that this user cannot install', async () => {
    await prepare();
    expect(await (await start([], await refuseWrites())).ended).toEqual({
      code: 1,
      output: `Packages are missing, and this user cannot write to ${checkout}${sep}. Run npm ci there as its owner.\n`,
    });
  });
});

it('npm start installs again if a package that npm lists as whole does not load', async () => {
  await unpackWithEmptyFile();
  await writeFiles({ 'node_modules/.package-lock.json': lock });
  await writeBuilds();
  const { port, output } = await start([], await replaceNpm(workingNpm));
  await expect.poll(output).toBe(installing + runsAt(port));
});

describe('npm start with a fresh site and packages that load', () => {
  const earlierLock = lock.replaceAll('0.0.0-missing', '0.0.0-earlier');

  it.each([
    ['those of npm', { '.package-lock.json': lock }, false],
    ['those of another lock file', { '.package-lock.json': earlierLock }, false],
    ['those of pnpm', { '.modules.yaml': '' }, false],
    ['those of Yarn 1', { '.yarn-integrity': '' }, false],
    ['those of no known installer', {}, false],
    ['those of another user', {}, true],
  ])('serves with %s, and does not call npm', async (_name, files, isReadOnly) => {
    await linkServerPackages();
    for (const [name, text] of Object.entries<string>(files)) await writeFiles({ [`node_modules/${name}`]: text });
    await writeBuilds();
    const npm = await replaceNpm("fs.writeFileSync('called', ''); process.exit(1);");
    const { port, output } = await start([], { ...npm, ...(isReadOnly && (await refuseWrites())) });
    await expect.poll(output).toBe(runsAt(port));
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('built earlier');
    expect(await readdir(checkout)).not.toContain('called');
  });
});

it.each(['--require', '--import'])(
  'npm start takes no empty file that %s preloads for a broken package',
  async (flag) => {
    await linkServerPackages();
    await writeFiles({ 'empty.cjs': '' });
    await writeBuilds();
    const path = join(checkout, 'empty.cjs');
    const name = JSON.stringify(flag === '--import' ? pathToFileURL(path).href : path);
    const { port, output } = await start([], { NODE_OPTIONS: `${flag} ${name}` });
    await expect.poll(output).not.toBe('');
    expect(output()).toBe(runsAt(port));
  },
);

describe('without a network', () => {
  const until = `${offline.trimEnd()} Until then`;

  it('npm start serves the earlier site after a pull that has changed the lock file', async () => {
    await linkServerPackages();
    await writeFiles({ 'node_modules/.package-lock.json': lock.replaceAll('missing', 'earlier') });
    await writeStaleSite();
    const { port, output } = await start();
    await expect.poll(output).toBe(`${until} the site is served as it was built.\n${runsAt(port)}`);
  });

  it.each([
    ['no build is due', false, false, true],
    ['a build is due, and an installer has finished', true, true, true],
    ['a build is due, and no installer has finished', true, false, false],
  ])('npm run host decides on packages that load if %s', async (_name, isDue, hasFinished, runs) => {
    await linkServerPackages();
    await linkCommandPackages();
    await writeBuilds();
    if (isDue) await utimes(join(checkout, 'dist/index.html'), 1, 1);
    if (hasFinished) await writeFiles({ 'node_modules/.yarn-integrity': '' });
    expect(await (await start(['host'], {}, HOST)).ended).toEqual(
      runs
        ? { code: 0, output: `${until} the command uses the packages that are there.\nThe command runs\n` }
        : { code: 2, output: offline },
    );
  });
});

describe.runIf(isPosix)('Ctrl-C prints no error', () => {
  const INSTALLER = 'scripts/install/install-product.ts';
  const wait = "fs.writeFileSync(process.env.STARTED, ''); setTimeout(() => undefined, 60_000);";

  async function interrupt(script: string, settings: NodeJS.ProcessEnv = {}): Promise<unknown> {
    const path = join(checkout, 'started');
    const { stop, ended } = await start([], { ...settings, STARTED: path, CHROMIUM: process.execPath }, script);
    await expect.poll(() => existsSync(path)).toBe(true);
    await stop();
    await rm(path);
    return ended;
  }

  it.each([START, INSTALLER, TEST])('while %s asks the registry', async (script) => {
    await makeEmptyFolders();
    expect(await interrupt(script, await replaceNpm(wait))).toEqual({ code: 130, output: '' });
  });

  it.each([START, INSTALLER, TEST])('while %s installs', async (script) => {
    expect(await interrupt(script, await replaceNpm(wait))).toEqual({ code: 130, output: installing });
  });

  it.each([
    [START, ''],
    [TEST, '== build\n'],
  ])('while %s builds', async (script, before) => {
    await installBundler('', `const fs = require('fs'); ${wait}`);
    expect(await interrupt(script)).toEqual({ code: 130, output: `${before}Building the site (vite build)\n` });
  });
});
