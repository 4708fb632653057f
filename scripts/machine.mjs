// `npm run host`, `join` and `leave`: installs and builds what is needed, and runs that command of `whitewater`.
import './node-version.mjs';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from './root.mjs';

// If only npm gets a signal, it stops the shell that started this process. The process notices that by its new parent.
const parent = process.ppid;
const watch = setInterval(() => {
  if (process.ppid === parent) return;
  clearInterval(watch);
  if (!process.emit('SIGHUP', 'SIGHUP')) process.exit(129);
}, 250).unref();

const { findKeptOptions } = await import('./programs/kept-options.ts');
const kept = findKeptOptions(process.env);
if (kept.length > 0) {
  console.error(
    `npm did not pass on ${kept.join(', ')}. Put "--" with its quotes before the first option: npm run ${process.argv[2]} "--" …`,
  );
  process.exit(2);
}

// The installer has its own process, because it exits at once on Ctrl-C, whereas the command must stop its nodes first.
// It prints to standard error, which keeps the output of --json clean.
const installer = spawn(process.execPath, [join(root, 'scripts/install/install-product.ts'), process.argv[2] ?? ''], {
  stdio: ['ignore', 2, 2],
});
await once(installer, 'close');
if (installer.exitCode !== 0) process.exit(installer.exitCode ?? 2);

// npm runs a script in the root of the clone, but a relative --data starts where the command was typed.
process.chdir(process.env['INIT_CWD'] ?? '.');
// For the command's hints. A node would refuse an unknown variable that starts with WHITEWATER_.
process.env['SPELL_WHITEWATER_AS'] = 'npm run';
// The command starts its nodes from this path.
process.argv[1] = join(root, 'bin/whitewater.mjs');
await import(`${pathToFileURL(process.argv[1]).href}?built`);
