import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../support/eventually.ts';
import { reservePorts } from '../support/free-ports.ts';
import { linkFolder } from '../support/platform.ts';
import { findFreePorts } from '../../src/adapter/server/net/free-ports.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** A checkout without packages, on a machine without a network. */
let checkout = '';
beforeAll(async () => {
  checkout = await mkdtemp(join(tmpdir(), 'whitewater-start-'));
  await cp(join(root, 'scripts'), join(checkout, 'scripts'), { recursive: true });
  // npm gives up on one package sooner than on hundreds. No cache has this version.
  const manifest = { devDependencies: { sirv: '0.0.0-missing' } };
  const packages = { '': manifest, 'node_modules/sirv': { version: '0.0.0-missing', dev: true } };
  await writeFile(join(checkout, 'package.json'), JSON.stringify(manifest));
  await writeFile(join(checkout, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }));
});
afterEach(async () => {
  for (const name of ['dist', 'node_modules']) await rm(join(checkout, name), { recursive: true, force: true });
});
afterAll(() => rm(checkout, { recursive: true }));

async function linkServerPackages(): Promise<void> {
  await mkdir(join(checkout, 'node_modules'));
  for (const name of ['compression', 'sirv']) {
    await linkFolder(join(root, 'node_modules', name), join(checkout, 'node_modules', name));
  }
}

describe('npm start without packages and without a network', () => {
  const start = async (
    args: readonly string[] = [],
    settings: NodeJS.ProcessEnv = {},
  ): Promise<{
    readonly port: number;
    readonly output: () => string;
    readonly stop: () => void;
  }> => {
    const port = await findFreePorts(1);
    const env = {
      ...process.env,
      PORT: String(port),
      npm_config_registry: 'http://127.0.0.1:1',
      npm_config_fetch_retries: '0',
      ...settings,
    };
    let output = '';
    const child = execFile(process.execPath, ['scripts/start.mjs', ...args], { cwd: checkout, env });
    const collect = (text: string): void => {
      output += text;
    };
    child.stdout?.on('data', collect);
    child.stderr?.on('data', collect);
    return { port, output: () => output, stop: () => child.kill() };
  };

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

  it('serves the site if it is built already', async () => {
    await mkdir(join(checkout, 'dist'));
    await writeFile(join(checkout, 'dist/index.html'), 'built earlier');
    await linkServerPackages();
    const { port, output, stop } = await start();
    await eventually('it serves the site', () => (output().includes('Whitewater runs at') ? true : undefined));
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe('built earlier');
    stop();
  });

  it('prefers --port to PORT, and gives fonts and pictures their content types', async () => {
    await mkdir(join(checkout, 'dist'));
    for (const name of ['index.html', 'font.woff2', 'preview.png']) await writeFile(join(checkout, 'dist', name), name);
    await linkServerPackages();
    const port = await reservePorts(1);
    const { output, stop } = await start(['--port', String(port)]);
    onTestFinished(stop);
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
    const { output, stop } = await (form === '--port N'
      ? start([port], { npm_config_port: 'true' })
      : start([], { npm_config_port: port }));
    onTestFinished(stop);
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
