import { existsSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { eventually } from '../support/eventually.ts';
import { reservePorts } from '../support/free-ports.ts';
import { holdPort, localAddresses, localHosts } from '../support/localhost.ts';
import { isPosix } from '../support/platform.ts';
import {
  checkout,
  folder,
  installBundler,
  linkServerPackages,
  offline,
  start,
  type Started,
  provideCheckout,
  writeFiles,
  writeStaleSite,
} from './small-checkout.ts';

provideCheckout();

async function expectEarlierSite({ port, output }: Started, obstacle: string): Promise<void> {
  await expect
    .poll(output)
    .toBe(`${obstacle} Until then the site is served as it was built.\nWhitewater runs at http://localhost:${port}/\n`);
  expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('built earlier');
}

describe('the port of npm start', () => {
  const inUse = (port: number): string =>
    `Port ${port} is in use. Stop the program that uses it, or choose another port: npm start ${port + 1}\n`;

  it('is served on both addresses until Ctrl-C, also with the many cookies of other apps', async () => {
    await writeFiles({ 'dist/index.html': 'built earlier' });
    await linkServerPackages();
    const { port, output, stop, ended } = await start();
    await expect.poll(output).toContain('Whitewater runs at');
    for (const host of localHosts) {
      const page = await fetch(`http://${host}:${port}/`, { headers: { cookie: 'a=b; '.repeat(10_000) } });
      expect(await page.text(), host).toBe('built earlier');
    }
    await stop();
    expect(await ended).toMatchObject({ code: isPosix ? 0 : null });
  });

  it.each(localAddresses)('is refused before the installation if it is in use on %s', async (address) => {
    const port = await reservePorts(1);
    await holdPort(port, address);
    expect(await (await start([String(port)])).ended).toEqual({ code: 1, output: inUse(port) });
  });

  it.each(localAddresses)('is refused if another program takes it on %s during the build', async (address) => {
    await installBundler('', "setInterval(() => require('fs').existsSync('done') && process.exit(0), 10);");
    const { port, output, ended } = await start();
    await expect.poll(output).toContain('Building');
    await holdPort(port, address);
    await writeFiles({ done: '' });
    expect(await ended).toEqual({ code: 1, output: `Building the site (vite build)\n${inUse(port)}` });
  });
});

describe('a start by another installer', () => {
  it.each(['pnpm.cjs', 'yarn.js'])('runs npm, and not %s', async (name) => {
    await writeFiles({ [name]: "console.log('Unknown options'); process.exit(1);" });
    const { ended } = await start([], { npm_execpath: join(checkout, name) });
    expect(await ended).toEqual({ code: 1, output: `Installing packages (npm ci)\n${offline}` });
  });

  it.each([
    ['pnpm', '.modules.yaml'],
    ['Yarn', '.yarn-integrity'],
  ])('says that it replaces the packages of %s, before it does', async (name, file) => {
    const npm = "if (process.argv[2] === 'ci') { console.log('npm ci ran'); process.exit(1); }";
    await writeFiles({ [`node_modules/${file}`]: '', 'npm-cli.js': npm });
    const { output, ended } = await start([], { npm_execpath: join(checkout, 'npm-cli.js') });
    await ended;
    expect(output()).toMatch(new RegExp(`^Replacing the packages of ${name} .*\nInstalling .*\nnpm ci ran\n`));
  });

  it.each([false, true])('says that npm is missing (has packages: %s)', async (hasPackages) => {
    if (hasPackages) await writeFiles({ 'node_modules/.modules.yaml': '' });
    const { ended } = await start([], { npm_execpath: join(checkout, 'pnpm.cjs'), PATH: folder });
    const sentence = 'Packages are missing, and npm cannot be started: install npm, and try again.\n';
    expect(await ended).toEqual({ code: 1, output: (hasPackages ? '' : 'Installing packages (npm ci)\n') + sentence });
  });
});

describe('a due build that cannot work', () => {
  const badPath = join(folder, 'Lab #3');
  const startInBadPath = (): Promise<Started> => start([], {}, join(badPath, 'scripts/start.mjs'));
  const moveToBadPath = async (): Promise<string> => {
    await rename(checkout, badPath);
    return `Whitewater cannot be built in ${badPath}${sep}, because Vite fails on the "#" in that path: rename or move the folder.`;
  };
  const installForeignBundler = async (): Promise<string> => {
    await installBundler("throw new Error('Cannot find native binding');");
    return `Whitewater cannot be built, because the installed bundler does not load on this system: run npm ci in ${checkout}${sep}.`;
  };

  it('names a # in the path before the installation', async () => {
    const sentence = await moveToBadPath();
    expect(await (await startInBadPath()).ended).toEqual({ code: 1, output: `${sentence}\n` });
    expect(existsSync(join(badPath, 'node_modules'))).toBe(false);
  });

  it.each([
    ['scripts/start.mjs', 1],
    ['scripts/install/prepare.mjs', 1],
    ['bin/whitewater.mjs', 2],
  ])('advises npm ci in %s if the bundler does not load', async (script, code) => {
    const sentence = await installForeignBundler();
    expect(await (await start([], {}, script)).ended).toEqual({ code, output: `${sentence}\n` });
  });

  it.each([
    ['scripts/start.mjs', 1],
    ['scripts/machine.mjs', 1],
    ['scripts/bench/bench.mjs', 1],
    ['scripts/check/check.mjs', 1],
    ['scripts/install/prepare.mjs', 1],
    ['scripts/pictures/picture.mjs', 1],
    ['scripts/test/fuzz.mjs', 1],
    ['scripts/test/soak.mjs', 1],
    ['scripts/test/test.mjs', 1],
    ['bin/whitewater.mjs', 2],
  ])('names the version that it needs in %s if Node.js is older', async (script, code) => {
    for (const version of ['20.20.2', '26.5.1']) {
      await writeFiles({ 'version.mjs': `Object.defineProperty(process.versions, 'node', { value: '${version}' });` });
      const env = { NODE_OPTIONS: `--no-strip-types --import=${pathToFileURL(join(checkout, 'version.mjs')).href}` };
      const output = `Whitewater needs Node.js 26.6 or newer; this is ${version}.\n`;
      expect(await (await start([], env, script)).ended).toEqual({ code, output });
    }
  });

  it('reaches the build of a git address if the cache of npm is below node_modules', async () => {
    await installBundler('');
    await writeFiles({
      'scripts/build/node-bundle.ts': "export const buildBundle = (): void => console.log('built');",
      'dist/index.html': '',
    });
    const cached = join(folder, 'node_modules/.cache/clone');
    await mkdir(dirname(cached), { recursive: true });
    await rename(checkout, cached);
    const { ended } = await start([], { NODE_NO_WARNINGS: '1' }, join(cached, 'scripts/install/prepare.mjs'));
    expect(await ended).toEqual({ code: 0, output: 'built\n' });
  });

  describe.each(['with --no-strip-types', 'below node_modules'])('%s', (place) => {
    const nested = join(folder, 'node_modules/clone');
    const isNested = place === 'below node_modules';
    const sentence = isNested
      ? `Whitewater cannot run its scripts in ${nested}${sep}, because Node.js runs no TypeScript below node_modules: move the folder.`
      : 'Whitewater needs a Node.js that runs TypeScript; this one is built without that, or has it turned off.';
    const run = async (script: string): Promise<unknown> => {
      if (!isNested) return (await start([], { NODE_OPTIONS: '--no-strip-types' }, script)).ended;
      await mkdir(dirname(nested));
      await rename(checkout, nested);
      return (await start([], {}, join(nested, script))).ended;
    };

    it.each([false, true])('is explained by the command in one sentence (has packages: %s)', async (hasPackages) => {
      if (hasPackages) await installBundler('');
      expect(await run('bin/whitewater.mjs')).toEqual({ code: 2, output: `${sentence}\n` });
    });

    it.each(['scripts/start.mjs', 'scripts/machine.mjs', 'scripts/test/test.mjs'])(
      'is explained by %s in one sentence',
      async (script) => {
        expect(await run(script)).toEqual({ code: 1, output: `${sentence}\n` });
      },
    );

    it('leaves the earlier build of the command in use', async () => {
      await installBundler('');
      await writeFiles({ 'dist-node/whitewater.mjs': 'export const main = () => undefined;' });
      const output = `${sentence} Until then the earlier build is used.\n`;
      expect(await run('bin/whitewater.mjs')).toEqual({ code: 0, output });
    });
  });

  it('leaves the earlier site served in a path with #', async () => {
    await installBundler('');
    await writeStaleSite();
    const sentence = await moveToBadPath();
    await expectEarlierSite(await startInBadPath(), sentence);
  });

  it('leaves the earlier site served if the bundler does not load', async () => {
    const sentence = await installForeignBundler();
    await writeStaleSite();
    await expectEarlierSite(await start(), sentence);
  });
});

describe('npm start without packages and without a network', () => {
  it.each([false, true])('says in one sentence what is missing (site is built: %s)', async (isBuilt) => {
    if (isBuilt) {
      await mkdir(join(checkout, 'dist'));
      await writeFile(join(checkout, 'dist/index.html'), 'built earlier');
    }
    const { output } = await start();
    await eventually('it gives up', () => (output().includes('Packages are missing') ? true : undefined));
    expect(output()).toBe(
      'Installing packages (npm ci)\nPackages are missing, and npm cannot reach its registry. Connect to the network, and try again.\n',
    );
  });

  it.runIf(isPosix)('leaves no npm running after Ctrl-C, which would disturb the next installation', async () => {
    const npm = `import { createServer } from 'node:net';
      import { writeFileSync } from 'node:fs';
      process.on('SIGTERM', () => undefined);
      createServer().listen(process.env.HELD_PORT, '127.0.0.1', () => writeFileSync('../started', ''));
      setTimeout(() => process.exit(), 30_000);`;
    await writeFiles({ 'npm-cli.js': npm });
    const heldPort = await reservePorts(1);
    const { stop } = await start([], { npm_execpath: join(checkout, 'npm-cli.js'), HELD_PORT: String(heldPort) });
    await expect.poll(() => existsSync(join(checkout, 'started'))).toBe(true);
    await stop();
    await expect(holdPort(heldPort, '127.0.0.1')).resolves.toBeUndefined();
  });

  it('serves the site if it is built already', async () => {
    await mkdir(join(checkout, 'dist'));
    await writeFile(join(checkout, 'dist/index.html'), 'built earlier');
    await linkServerPackages();
    const { port, output } = await start();
    await eventually('it serves the site', () => (output().includes('Whitewater runs at') ? true : undefined));
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('built earlier');
  });

  it('prefers --port to PORT, and gives fonts and pictures their content types', async () => {
    await mkdir(join(checkout, 'dist'));
    for (const name of ['index.html', 'font.woff2', 'preview.png']) await writeFile(join(checkout, 'dist', name), name);
    await linkServerPackages();
    const port = await reservePorts(1);
    const { output } = await start(['--port', String(port)]);
    await expect.poll(output).toContain(`Whitewater runs at http://localhost:${port}/\n`);
    const readType = async (name: string): Promise<string | null> =>
      (await fetch(`http://127.0.0.1:${port}/${name}`)).headers.get('content-type');
    expect([await readType('font.woff2'), await readType('preview.png')]).toEqual(['font/woff2', 'image/png']);
  });

  it.each(['--port N', '--port=N'])('takes %s without the -- before it, and sends compressed files', async (form) => {
    await mkdir(join(checkout, 'dist/assets'), { recursive: true });
    for (const name of ['index.html', 'assets/a.js']) await writeFile(join(checkout, 'dist', name), name.repeat(500));
    await linkServerPackages();
    const port = String(await reservePorts(1));
    const { output } = await (form === '--port N'
      ? start([port], { npm_config_port: 'true' })
      : start([], { npm_config_port: port }));
    await expect.poll(output).toContain(`localhost:${port}/`);
    for (const [path, caching] of Object.entries({ '': 'no-cache', 'assets/a.js': 'immutable' })) {
      const { headers } = await fetch(`http://127.0.0.1:${port}/${path}`, { headers: { 'accept-encoding': 'gzip' } });
      expect([headers.get('content-encoding'), headers.get('vary')]).toEqual(['gzip', 'Accept-Encoding']);
      expect(headers.get('cache-control')).toContain(caching);
    }
  });

  it.each([
    [['--port', 'high'], 'The port must be a number from 1 to 65535, but is "high".'],
    [['--port'], 'npm start takes only a port, as in: npm start 5174'],
    [['5174', '5175'], 'npm start takes only a port, as in: npm start 5174'],
  ])('refuses the arguments %j in one sentence', async (args, sentence) => {
    const { output } = await start(args);
    await expect.poll(output).toBe(`${sentence}\n`);
  });
});
