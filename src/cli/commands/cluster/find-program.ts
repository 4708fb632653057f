import { constants } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the path of a program on the PATH. On Windows its file ends in `.exe`, and folders can be in quotes. */
export async function findProgram(
  name: string,
  searchPath = process.env['PATH'] ?? '',
  platform = process.platform,
): Promise<string | undefined> {
  const isWindows = platform === 'win32';
  const folders = isWindows ? searchPath.replaceAll('"', '').split(';') : searchPath.split(':');
  for (const folder of folders) {
    const path = join(folder, isWindows ? `${name}.exe` : name);
    if (folder !== '' && (await isProgram(path))) return path;
  }
  return undefined;
}

async function isProgram(path: string): Promise<boolean> {
  try {
    await access(path, constants.X_OK);
    return (await stat(path)).isFile();
  } catch {
    return false;
  }
}
