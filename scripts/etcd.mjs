import { join } from 'node:path';
import { findOnPath, isExecutable } from './find-program.mjs';
import { folderOfPackage, unpackPackage } from './unpack-package.mjs';

const PACKAGE = 'etcd-server';
const unpacked = join(folderOfPackage(PACKAGE), 'usr/bin/etcd');

/**
 * Returns the path of etcd: that of the system, or the one that {@link ensureEtcd} has unpacked.
 *
 * @returns {string | undefined}
 */
export function findEtcd() {
  return findOnPath('etcd') ?? (isExecutable(unpacked) ? unpacked : undefined);
}

/** Unpacks Debian's package if there is no etcd. Without it, tests that need it are skipped. */
export async function ensureEtcd() {
  if (findEtcd() === undefined) await unpackPackage(PACKAGE, 'etcd is not installed.');
}
