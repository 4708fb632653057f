import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findOnPath, isExecutable } from './apt.mjs';
import { runProgram } from './run-program.mjs';

/** Benchmarks run as bundles elsewhere, but also in the root of the repository. */
const folder = resolve('node_modules/.cache/etcd');
const unpacked = join(folder, 'usr/bin/etcd');

/**
 * Returns the path of etcd: that of the system, or the one that {@link ensureEtcd} has unpacked.
 *
 * @returns {string | undefined}
 */
export function findEtcd() {
  return findOnPath('etcd') ?? (isExecutable(unpacked) ? unpacked : undefined);
}

/** Unpacks Debian's package if there is no etcd. Installing it would start a service. Without it, tests that need it are skipped. */
export async function ensureEtcd() {
  if (findEtcd() !== undefined || findOnPath('apt-get') === undefined) return;
  mkdirSync(folder, { recursive: true });
  const options = { capture: true, cwd: folder };
  if (!(await runProgram('apt-get', ['-q', 'download', 'etcd-server'], options)).ok) return;
  const file = readdirSync(folder).find((name) => name.endsWith('.deb'));
  if (file === undefined) return;
  await runProgram('dpkg-deb', ['-x', file, '.'], options);
  rmSync(join(folder, file));
}
