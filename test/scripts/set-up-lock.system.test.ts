import { existsSync } from 'node:fs';
import { chown, cp, mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { root } from '../../scripts/root.mjs';
import { isPosix, linkFolder } from '../support/platform.ts';
import {
  checkout,
  folder,
  installBundler,
  installing,
  provideCheckout,
  replaceNpm,
  runsAt,
  start,
  type Started,
  writeFiles,
} from './small-checkout.ts';

provideCheckout();

const [START, HOST, TEST] = ['scripts/start.mjs', 'scripts/machine.mjs', 'scripts/test/test.mjs'];
const building = 'Building the site (vite build)\n';
const waiting =
  'Waiting for another command to set up the packages and the site of this checkout. End that command if it hangs.\n';

/** The commands' folder for temporary files. One below `folder` would be too long for a socket. */
let temporary = '';

beforeEach(async (test) => {
  temporary = await mkdtemp(isPosix ? '/tmp/lock-' : folder);
  test.onTestFinished(() => rm(temporary, { recursive: true }));
  await writeFiles({ steps: '' });
});

/** Returns code that records a step, and goes on when the test allows it. It ends with its parent. */
const pauseAt = (step: string): string => `
  const parent = process.ppid;
  fs.appendFileSync(${JSON.stringify(join(checkout, 'steps'))}, '${step} ');
  for (let isAllowed = false; !isAllowed; await new Promise((resolve) => setTimeout(resolve, 10))) {
    isAllowed = fs.existsSync(${JSON.stringify(join(checkout, `allow-${step}`))});
    try { process.kill(parent, 0); } catch { process.exit(1); }
  }`;

const allow = (...steps: string[]): Promise<void> =>
  writeFiles(Object.fromEntries(steps.map((step) => [`allow-${step}`, ''])));
const readSteps = async (): Promise<string> => (await readFile(join(checkout, 'steps'), 'utf8')).trim();

const bundler = `const fs = require('fs');
  (async () => {
    ${pauseAt('build')}
    fs.mkdirSync('dist', { recursive: true });
    fs.writeFileSync('dist/index.html', 'built');
  })();`;

/** The built command records that it runs, and stops its nodes on Ctrl-C. */
const builtCommand = `import fs from 'node:fs';
  export async function main() {
    process.on('SIGINT', () => setImmediate(() => (console.log('Stopped the nodes'), process.exit(0))));
    ${pauseAt('host')}
  }`;

const bundleBuilder = `import fs from 'node:fs';
  const bundle = new URL('../../dist-node/whitewater.mjs', import.meta.url);
  export async function buildBundle() {
    ${pauseAt('bundle')}
    fs.mkdirSync(new URL('.', bundle), { recursive: true });
    fs.writeFileSync(bundle, ${JSON.stringify(builtCommand)});
  }`;

const bundleCheck = `import fs from 'node:fs';
  export const isBundleFresh = async () => fs.existsSync(new URL('../../dist-node/whitewater.mjs', import.meta.url));`;

const npm = `if (process.argv[2] === 'ci') {
  fs.rmSync('node_modules', { recursive: true, force: true });
  ${pauseAt('install')}
  for (const name of ['lightningcss', 'vite/bin']) fs.mkdirSync('node_modules/' + name, { recursive: true });
  for (const name of ['lightningcss', 'vite']) fs.writeFileSync('node_modules/' + name + '/index.js', '');
  fs.writeFileSync('node_modules/vite/bin/vite.js', ${JSON.stringify(bundler)});
  for (const name of ['compression', 'sirv']) {
    fs.symlinkSync(${JSON.stringify(join(root, 'node_modules/'))} + name, 'node_modules/' + name, 'junction');
  }
  fs.copyFileSync('package-lock.json', 'node_modules/.package-lock.json');
}`;

describe('the commands of a checkout', () => {
  let settings: NodeJS.ProcessEnv = {};

  beforeEach(async () => {
    settings = { ...(await replaceNpm(npm)), TMPDIR: temporary, CHROMIUM: process.execPath };
    await writeFiles({
      'scripts/test/fuzz.mjs': `import fs from 'node:fs'; ${pauseAt('test')}`,
      'scripts/build/node-bundle.ts': bundleBuilder,
      'scripts/build/check-bundle.mjs': bundleCheck,
    });
  });

  const run = (script: string): Promise<Started> =>
    start({ [TEST]: ['fuzz'], [HOST]: ['host'] }[script] ?? [], settings, script);

  async function runUntil(script: string, steps: string): Promise<Started> {
    const command = await run(script);
    await expect.poll(readSteps).toBe(steps);
    return command;
  }

  async function runUntilWaiting(script: string): Promise<Started> {
    const command = await run(script);
    await expect.poll(command.output).toBe(waiting);
    return command;
  }

  async function expectSite({ port, output }: Started): Promise<void> {
    await expect.poll(output).toContain(runsAt(port));
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('built');
  }

  it.each([
    ['npm test waits while npm start installs', START, TEST],
    ['npm start waits while npm test installs', TEST, START],
  ])('%s, and the packages and the site are made once', async (_name, first, second) => {
    const commands = [await runUntil(first, 'install'), await runUntilWaiting(second)] as const;
    await allow('install', 'build', 'test');
    await expectSite(commands[first === START ? 0 : 1]);
    expect(await commands[first === TEST ? 0 : 1].ended).toMatchObject({ code: 0 });
    expect(await readSteps()).toBe('install build test');
    expect(await readdir(temporary)).toEqual([]);
  });

  it('npm test waits while npm start builds', async () => {
    await installBundler('', bundler);
    const server = await runUntil(START, 'build');
    const test = await runUntilWaiting(TEST);
    await allow('build', 'test');
    await expectSite(server);
    expect(await test.ended).toMatchObject({ code: 0 });
    expect(await readSteps()).toBe('build test');
  });

  it('npm start waits while npm test builds, and not while it runs the tests', async () => {
    await installBundler('', bundler);
    await runUntil(TEST, 'build');
    const server = await runUntilWaiting(START);
    await allow('build');
    await expectSite(server);
    expect(server.output()).toBe(waiting + runsAt(server.port));
    await expect.poll(readSteps).toBe('build test');
  });

  it('npm run host waits while npm test installs, and holds no lock while it runs', async () => {
    await runUntil(TEST, 'install');
    await runUntilWaiting(HOST);
    await allow('install', 'build', 'bundle');
    await expect
      .poll(async () => (await readSteps()).split(' ').sort())
      .toEqual(['build', 'bundle', 'host', 'install', 'test']);
    const server = await run(START);
    await expect.poll(server.output).toBe(runsAt(server.port));
  });

  it.each(['install', 'install bundle', 'install bundle build'])(
    'npm start waits while npm run host is at the last step of "%s", and builds nothing',
    async (steps) => {
      await allow(...steps.split(' ').slice(0, -1));
      const host = await runUntil(HOST, steps);
      const server = await runUntilWaiting(START);
      await allow('install', 'bundle', 'build');
      await expectSite(server);
      await expect.poll(readSteps).toBe('install bundle build host');
      expect(server.output()).toBe(waiting + runsAt(server.port));
      expect([host.output(), host.errors()]).toEqual([installing + building, installing + building]);
    },
  );

  it('npm run host waits while npm start builds, and then builds only the command', async () => {
    await installBundler('', bundler);
    await runUntil(START, 'build');
    const host = await runUntilWaiting(HOST);
    await allow('build', 'bundle');
    await expect.poll(readSteps).toBe('build bundle host');
    expect(host.output()).toBe(waiting);
  });

  it.each([
    ['join', 'bundle build host'],
    ['leave', 'bundle host'],
  ])('npm run %s takes the steps "%s", and prints nothing the next time', async (verb, steps) => {
    await installBundler('', bundler);
    await allow('bundle', 'build', 'host');
    expect(await (await start([verb], settings, HOST)).ended).toMatchObject({ code: 0 });
    expect(await (await start([verb], settings, HOST)).ended).toEqual({ code: 0, output: '' });
    expect(await readSteps()).toBe(`${steps} host`);
  });

  it('npm run host builds once, also if a source stays newer than the site', async () => {
    await installBundler('', bundler);
    await utimes(join(checkout, 'package-lock.json'), new Date(), new Date(Date.now() + 3_600_000));
    await allow('bundle', 'build', 'host');
    expect(await (await run(HOST)).ended).toEqual({ code: 0, output: building });
  });

  it('npm run host does not run after a build that has failed', async () => {
    await installBundler('', "console.log('A syntax error'); process.exit(1);");
    await allow('bundle', 'host');
    expect(await (await run(HOST)).ended).toEqual({
      code: 1,
      output: `${building}A syntax error\nThe site could not be built. See the output above.\n`,
    });
  });

  it.runIf(isPosix).each(['bundle', 'bundle build'])(
    'Ctrl-C ends the last step of "%s" without an error',
    async (steps) => {
      await installBundler('', bundler);
      await allow(...steps.split(' ').slice(0, -1));
      const installer = await start(['host'], settings, 'scripts/install/install-product.ts');
      await expect.poll(readSteps).toBe(steps);
      await installer.stop();
      expect(await installer.ended).toEqual({ code: 130, output: steps === 'bundle' ? '' : building });
      expect(await readdir(temporary)).toEqual([]);
    },
  );

  it.runIf(isPosix).each([HOST, 'bin/whitewater.mjs'])(
    'Ctrl-C lets the command of %s stop its nodes',
    async (script) => {
      await installBundler('', bundler);
      await writeFiles({ 'dist-node/whitewater.mjs': builtCommand, 'dist/index.html': 'built' });
      await utimes(join(checkout, 'dist/index.html'), new Date(), new Date(Date.now() + 60_000));
      const host = await start(['host'], settings, script);
      await expect.poll(readSteps).toBe('host');
      await host.stop();
      expect(await host.ended).toEqual({ code: 0, output: 'Stopped the nodes\n' });
    },
  );

  it('a test that needs the site waits only if it is not fresh, and then looks again', async () => {
    await writeFiles({
      'site.mjs': "import { ensureSite } from './scripts/test/run-tests.ts'; console.log(await ensureSite());",
    });
    const nothing = '{ passed: 0, failed: 0 }\n';
    await installBundler('', bundler);
    const server = await runUntil(START, 'build');
    const early = await runUntilWaiting('site.mjs');
    await writeFiles({ 'dist/index.html': 'built' });
    expect(await (await run('site.mjs')).ended).toEqual({ code: 0, output: nothing });
    await server.stop();
    expect(await early.ended).toEqual({ code: 0, output: waiting + nothing });
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('npm start does the work of a holder that got %s', async (signal) => {
    const holder = await runUntil(TEST, 'install');
    const server = await runUntilWaiting(START);
    holder.child.kill(signal);
    await expect.poll(readSteps).toBe('install install');
    await allow('install', 'build');
    await expectSite(server);
    expect(server.output()).toBe(waiting + installing + building + runsAt(server.port));
  });

  it.runIf(isPosix).each([START, TEST, 'scripts/install/install-product.ts'])(
    'Ctrl-C ends the waiting %s without an error, and the holder keeps the lock',
    async (script) => {
      const server = await runUntil(START, 'install');
      const waiter = await runUntilWaiting(script);
      await waiter.stop();
      expect(await waiter.ended).toEqual({ code: 130, output: waiting });
      await runUntilWaiting(TEST);
      await allow('install', 'build');
      await expectSite(server);
    },
  );

  it.runIf(isPosix)('Ctrl-C in the holder leaves no file', async () => {
    const holder = await runUntil(START, 'install');
    expect(await readdir(temporary)).toHaveLength(1);
    await holder.stop();
    expect(await readdir(temporary)).toEqual([]);
  });

  it('npm start keeps the lock until it has loaded its server', async () => {
    await installBundler('', bundler);
    await rm(join(checkout, 'node_modules/sirv'));
    await writeFiles({
      'node_modules/sirv/package.json': '{ "main": "a.mjs" }',
      'node_modules/sirv/a.mjs': `import fs from 'node:fs';
        export default () => undefined;
        if (process.argv[1].endsWith('start.mjs')) { ${pauseAt('load')} }`,
    });
    await allow('build');
    await runUntil(START, 'build load');
    await runUntilWaiting(TEST);
  });

  it('npm start loads packages that are links, as those of pnpm are, after a kill of a holder', async () => {
    await installBundler('', bundler);
    const holder = await runUntil(TEST, 'build');
    holder.child.kill('SIGKILL');
    await holder.ended;
    await writeFiles({ 'dist/index.html': 'built' });
    await utimes(join(checkout, 'dist/index.html'), new Date(), new Date(Date.now() + 60_000));
    const server = await run(START);
    await expect.poll(server.output).not.toBe('');
    expect(server.output()).toBe(runsAt(server.port));
  });

  it('npm start serves, and says nothing of a lock that cannot be had', async () => {
    await allow('install', 'build');
    const server = await start([], { ...settings, TMPDIR: join(temporary, 'missing') });
    await expectSite(server);
    expect(server.output()).toBe(installing + building + runsAt(server.port));
  });
});

describe('the lock', () => {
  const holds = 'holds\n';

  /** The work ends with the process's input, which also keeps the process alive. */
  beforeEach(() =>
    writeFiles({
      'hold.mjs': `import { once } from 'node:events';
        import { runWithSetUpLock } from './scripts/install/set-up-lock.ts';
        await runWithSetUpLock(() => (console.log('holds'), once(process.stdin.resume(), 'end')));`,
    }),
  );

  async function ask(answer: string, settings: NodeJS.ProcessEnv = {}, path = checkout): Promise<Started> {
    const command = await start([], { TMPDIR: temporary, ...settings }, join(path, 'hold.mjs'));
    await expect.poll(command.output).not.toBe('');
    expect(command.output()).toBe(answer);
    return command;
  }

  async function finish({ child, ended }: Started, output: string): Promise<void> {
    child.stdin?.end();
    expect(await ended).toEqual({ code: 0, output });
  }

  async function kill({ child, ended }: Started): Promise<void> {
    child.kill('SIGKILL');
    await ended;
  }

  async function preload(code: string): Promise<NodeJS.ProcessEnv> {
    await writeFiles({
      'preload.mjs': `import fs from 'node:fs'; import net from 'node:net'; import { syncBuiltinESMExports } from 'node:module';
        ${code}; syncBuiltinESMExports();`,
    });
    return { NODE_OPTIONS: `--import=${pathToFileURL(join(checkout, 'preload.mjs')).href}` };
  }

  async function findLock(): Promise<string> {
    const names = await readdir(temporary);
    expect(names).toHaveLength(1);
    return join(temporary, ...names);
  }

  it('passes to one waiting command at a time, and each says once on standard error that it waits', async () => {
    const commands = [await ask(holds), await ask(waiting), await ask(waiting), await ask(waiting)];
    const findHolders = (): Started[] =>
      commands.filter(({ child, output }) => !child.killed && output().endsWith(holds));
    while (commands.some(({ child }) => !child.killed)) {
      await expect.poll(findHolders).toHaveLength(1);
      await Promise.all(findHolders().map(kill));
    }
    expect(commands.map(({ errors }) => errors())).toEqual(['', waiting, waiting, waiting]);
  });

  it('is not shared by two checkouts', async () => {
    await cp(checkout, join(folder, 'other'), { recursive: true });
    await ask(holds);
    await ask(holds, {}, join(folder, 'other'));
  });

  it('is shared by two paths to one checkout', async () => {
    const link = join(folder, 'link');
    await linkFolder(checkout, link);
    await ask(holds);
    await ask(waiting, { NODE_OPTIONS: '--preserve-symlinks --preserve-symlinks-main' }, link);
  });

  it('keeps no holder alive, although another command waits', async () => {
    await writeFiles({
      'forget.mjs': `import { runWithSetUpLock } from './scripts/install/set-up-lock.ts';
        void runWithSetUpLock(() => new Promise(() => (console.log('holds'), process.stdin.resume())));`,
    });
    const holder = await start([], { TMPDIR: temporary }, 'forget.mjs');
    await expect.poll(holder.output).toBe(holds);
    const waiter = await ask(waiting);
    await finish(holder, holds);
    await finish(waiter, waiting + holds);
  });

  describe.runIf(isPosix)('with signals and files', () => {
    it('stays with a suspended holder', async () => {
      const holder = await ask(holds);
      holder.child.kill('SIGSTOP');
      onTestFinished(() => kill(holder));
      const waiter = await ask(waiting);
      await kill(holder);
      await expect.poll(waiter.output).toBe(waiting + holds);
      await ask(waiting);
    });

    it('ends the wait of a command that finishes its work before it exits, as a benchmark does', async () => {
      await writeFiles({
        'bench.mjs': `import { runWithSetUpLock } from './scripts/install/set-up-lock.ts';
          import { onStop } from './scripts/programs/stop.ts';
          const ended = runWithSetUpLock(() => console.log('holds')).catch(() => console.log('stopped'));
          onStop(() => ended);`,
      });
      await ask(holds);
      const waiter = await start([], { TMPDIR: temporary }, 'bench.mjs');
      await expect.poll(waiter.output).toBe(waiting);
      await waiter.stop();
      expect(await waiter.ended).toEqual({ code: 130, output: `${waiting}stopped\n` });
    });

    it('is taken without a word after a kill has left its file, and is then held', async () => {
      await kill(await ask(holds));
      expect(await readdir(await findLock())).toHaveLength(1);
      const holder = await ask(holds);
      const waiter = await ask(waiting);
      await finish(holder, holds);
      await finish(waiter, waiting + holds);
      expect(await readdir(temporary)).toEqual([]);
    });

    it('is not taken from its new holder by a command that had found the same dead socket', async () => {
      await kill(await ask(holds));
      const slowRemoval = await preload(`const { unlinkSync } = fs;
        fs.unlinkSync = (path) => {
          fs.writeFileSync('found', '');
          while (!fs.existsSync('taken')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
          unlinkSync(path);
        }`);
      const late = await start([], { TMPDIR: temporary, ...slowRemoval }, 'hold.mjs');
      onTestFinished(() => kill(late));
      await expect.poll(() => existsSync(join(folder, 'found'))).toBe(true);
      await ask(holds);
      await writeFile(join(folder, 'taken'), '');
      await expect.poll(late.output).not.toBe('');
      expect(late.output()).toBe(waiting);
    });

    const refuse = (code: string): string => `() => { throw Object.assign(new Error(), { code: '${code}' }); }`;

    it.each<[string, () => Promise<NodeJS.ProcessEnv>]>([
      ['TMPDIR is missing', () => Promise.resolve({ TMPDIR: join(temporary, 'missing') })],
      // Root can write to any folder.
      ['TMPDIR is read-only', () => preload(`fs.mkdtempSync = ${refuse('EROFS')}`)],
      ['sockets are forbidden', () => preload(`net.Server.prototype.listen = ${refuse('EPERM')}`)],
      ['each try fails', () => preload(`fs.renameSync = ${refuse('ENOTEMPTY')}`)],
    ])('is left out without a word if %s', async (_name, prepare) => {
      const settings = await prepare();
      for (const command of [await ask(holds, settings), await ask(holds, settings)]) await finish(command, holds);
      expect(await readdir(temporary)).toEqual([]);
    });

    it('is left out without a word if TMPDIR is too long for a socket, also after a kill', async () => {
      const long = join(temporary, 'é'.repeat(40));
      await mkdir(long);
      await kill(await ask(holds, { TMPDIR: long }));
      await finish(await ask(holds, { TMPDIR: long }), holds);
      expect(await readdir(temporary, { recursive: true })).toHaveLength(1);
    });

    it.each(['file', 'link'])('is left out without a word if a %s has its name', async (kind) => {
      const holder = await ask(holds);
      const path = await findLock();
      await finish(holder, holds);
      if (kind === 'link') await linkFolder(await mkdtemp(join(folder, 'notes-')), path);
      const file = kind === 'link' ? join(path, 'notes.txt') : path;
      await writeFile(file, 'not ours');
      await finish(await ask(holds), holds);
      expect(await readFile(file, 'utf8')).toBe('not ours');
    });

    it.runIf(process.getuid?.() === 0)('is left out without a word if it belongs to another user', async () => {
      await ask(holds);
      await chown(await findLock(), 65_534, 65_534);
      await finish(await ask(holds), holds);
      expect(await readdir(await findLock())).toHaveLength(1);
    });

    it('ends without an error if a cleaner has removed its files', async () => {
      const holder = await ask(holds);
      const waiter = await ask(waiting);
      await rm(await findLock(), { recursive: true });
      await finish(holder, holds);
      await finish(waiter, waiting + holds);
    });
  });
});
