import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfPackage, unpackPackage } from './unpack-package.ts';

const PACKAGE = 'libfaketime';

/**
 * Returns the path of libfaketime, which gives a test process its own clock: that of the system, or the one that
 * {@link ensureFaketime} has unpacked.
 */
export function findFaketime(): string | undefined {
  if (process.platform !== 'linux') return undefined;
  return ['/usr/lib', join(folderOfPackage(PACKAGE), 'usr/lib')]
    .filter((libraries) => existsSync(libraries))
    .flatMap((libraries) => readdirSync(libraries).map((name) => join(libraries, name, 'faketime/libfaketimeMT.so.1')))
    .find((path) => existsSync(path));
}

/** Unpacks Debian's package if there is no libfaketime. Without it, tests that need it are skipped. */
export async function ensureFaketime(): Promise<void> {
  if (findFaketime() === undefined) await unpackPackage(PACKAGE, 'libfaketime is not installed.');
}
