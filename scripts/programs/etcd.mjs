import { join } from 'node:path';
import { findOnPath, isExecutable } from './find-program.mjs';
import { folderOfPackage, unpackPackage } from './unpack-package.mjs';

const packages = { etcd: 'etcd-server', etcdctl: 'etcd-client' };

/**
 * Returns the path of a program of etcd: that of the system, or the one that {@link ensureEtcd} has unpacked.
 *
 * @param {keyof typeof packages} program
 * @returns {string | undefined}
 */
export function findEtcd(program = 'etcd') {
  const unpacked = join(folderOfPackage(packages[program]), 'usr/bin', program);
  return findOnPath(program) ?? (isExecutable(unpacked) ? unpacked : undefined);
}

/**
 * Unpacks Debian's package if the program is missing. Without it, tests that need it are skipped.
 *
 * @param {keyof typeof packages} program
 */
export async function ensureEtcd(program = 'etcd') {
  if (findEtcd(program) === undefined) await unpackPackage(packages[program], `${program} is not installed.`);
}
