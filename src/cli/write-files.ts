import { join } from 'node:path';
import { makeFolder } from '../server/system/durable-writes.ts';
import { writePrivateFile } from '../server/system/permissions.ts';
import { describeFolderError, isSystemError } from '../server/system/system-errors.ts';
import { CommandError } from './connection.ts';
import { EXIT } from './terminal.ts';

/** Writes texts by file name. Throws a CommandError if the folder is not writable. */
export async function writeFiles(
  folder: string,
  files: Readonly<Record<string, string | Iterable<string>>>,
): Promise<void> {
  try {
    await makeFolder(folder);
    await Promise.all(Object.entries(files).map(([name, text]) => writePrivateFile(join(folder, name), text)));
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new CommandError(describeFolderError(folder, error), EXIT.invalid);
  }
}
