import { readFile, stat } from 'node:fs/promises';
import { isMissingFile } from './system-errors.ts';

export async function isPresent(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if (isMissingFile(error)) return false;
    throw error;
  }
}

/** Returns undefined if there is no such file. */
export async function readIfPresent(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch((error: unknown) => {
    if (isMissingFile(error)) return undefined;
    throw error;
  });
}

const FILE_MANAGER_FILE = /^(?:\.DS_Store|\._.+|\.localized|Icon\r|Thumbs\.db|desktop\.ini|\.directory)$/i;
const VOLUME_FILE =
  /^(?:lost\+found|\.Spotlight-V100|\.fseventsd|\.TemporaryItems|\.Trashes|\.Trash-\d+|System Volume Information|\$RECYCLE\.BIN)$/i;

/** Returns true for what systems put into a folder or onto a new disk by themselves. With only these, a folder looks empty to its user. */
export function isSystemFile(name: string): boolean {
  return FILE_MANAGER_FILE.test(name) || VOLUME_FILE.test(name);
}
