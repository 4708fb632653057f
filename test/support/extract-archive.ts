import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { unpackTar } from 'modern-tar/fs';

/** Extracts a .tar.gz. The `tar` of Git for Windows would take the drive in its path for a host. */
export function extractArchive(path: string, folder: string): Promise<void> {
  return pipeline(createReadStream(path), createGunzip(), unpackTar(folder));
}
