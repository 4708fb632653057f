// Runs in `npm install` and `npm pack`: builds the `whitewater` command and links it so that npx finds it. Also builds the playground if
// there is none, because npm runs no other script when a program installs this package from git.
//
// It is the script `postprepare`, which npm runs only in a checkout, also in the one that it makes of a git address. With the name
// `prepare`, npm would warn of an install script in the packed file, which does not contain this one.
import '../node-version.mjs';
import { existsSync, readFileSync } from 'node:fs';
import { chmod, mkdir, rm, symlink } from 'node:fs/promises';
import { isBundleFresh } from '../build/check-bundle.mjs';
import { root } from '../root.mjs';

// npm builds a git address in its cache, which can be below a node_modules. There Node.js strips no types by itself.
if (import.meta.url.includes('/node_modules/')) {
  const { registerHooks, stripTypeScriptTypes } = await import('node:module');
  registerHooks({
    load(url, context, nextLoad) {
      if (!url.endsWith('.ts')) return nextLoad(url, context);
      return { format: 'module', source: stripTypeScriptTypes(readFileSync(new URL(url), 'utf8')), shortCircuit: true };
    },
  });
}

// Without the development packages nothing can be built. The command reports that when it is called.
if (existsSync(`${root}node_modules/vite`)) {
  const { buildBundle } = await import('../build/node-bundle.ts');
  const { findObstacle } = await import('../build/obstacles.ts');
  const [hasBundle, hasSite] = [await isBundleFresh(), existsSync(`${root}dist/index.html`)];
  const obstacle = hasBundle && hasSite ? undefined : findObstacle();
  if (obstacle !== undefined) {
    console.error(obstacle);
    process.exit(1);
  }
  if (!hasBundle) await buildBundle();
  if (!hasSite) {
    // The variable may belong to the program that installs this package.
    delete process.env['SITE_URL'];
    const { build } = await import('vite');
    await build({ root, logLevel: 'error' });
  }
  const link = `${root}node_modules/.bin/whitewater`;
  await mkdir(`${root}node_modules/.bin`, { recursive: true });
  await rm(link, { force: true });
  // If the link fails, npx finds the command by the name of the package, which is slower.
  await symlink('../../bin/whitewater.mjs', link).catch(() => undefined);
  await chmod(`${root}bin/whitewater.mjs`, 0o755);
}
