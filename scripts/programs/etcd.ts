import { join } from 'node:path';
import { findOnPath, isExecutable } from './find-program.ts';
import { folderOfPackage, unpackPackage } from './unpack-package.ts';

const packages = { etcd: 'etcd-server', etcdctl: 'etcd-client' };

/** Returns the path of a program of etcd: that of the system, or the one that {@link ensureEtcd} has unpacked. */
export function findEtcd(program: keyof typeof packages = 'etcd'): string | undefined {
  const unpacked = join(folderOfPackage(packages[program]), 'usr/bin', program);
  return findOnPath(program) ?? (isExecutable(unpacked) ? unpacked : undefined);
}

/** Unpacks Debian's package if the program is missing. Without it, tests that need it are skipped. */
export async function ensureEtcd(program: keyof typeof packages = 'etcd'): Promise<void> {
  if (findEtcd(program) === undefined) await unpackPackage(packages[program], `${program} is not installed.`);
}
