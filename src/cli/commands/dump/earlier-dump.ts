import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join, sep } from 'node:path';
import { renameWhenFree } from '../../../adapter/server/system/rename.ts';
import { isMissingFile, isSystemError } from '../../../adapter/server/system/system-errors.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { CommandError } from '../../client/connection.ts';
import { EXIT, type Terminal } from '../../terminal/terminal.ts';

/** Where a dump goes. */
export interface DumpOutput {
  readonly folder: string;
  /** No folder was named, so the person has not chosen to replace its files. */
  readonly isDefault: boolean;
}

/**
 * Renames an earlier dump in the default folder to FOLDER-1, FOLDER-2 and so on, because its events may exist nowhere else. Call it just
 * before the first write, so that a dump that fails sooner changes nothing. `inputs`: the files and folders that the command reads.
 */
export async function moveEarlierDump(
  { folder, isDefault }: DumpOutput,
  inputs: readonly string[],
  terminal: Terminal,
): Promise<void> {
  if (!isDefault) return;
  try {
    if (!(await hasFiles(folder))) return;
    const start = join(await realpath(folder), sep);
    for (const input of inputs) {
      const path = await realpath(input).catch(() => input);
      if (join(path, sep).startsWith(start)) throw new Error(`${input} is an input of this command`);
    }
    const moved = `${folder}-${(await findLastNumber(folder)) + 1n}`;
    await renameWhenFree(folder, moved);
    terminal.note(`The earlier dump is now in ${moved}.\n`);
  } catch (error) {
    const problem = `Cannot move the earlier dump in ${folder} aside: ${errorMessage(error)}.`;
    throw new CommandError(`${problem} Name another folder to write to.`, EXIT.invalid);
  }
}

/** False for a file, which the first write then reports. */
async function hasFiles(folder: string): Promise<boolean> {
  try {
    return (await readdir(folder)).length > 0;
  } catch (error) {
    if (isMissingFile(error) || isSystemError(error, 'ENOTDIR')) return false;
    throw error;
  }
}

/** Gaps stay free, so that a higher number is always a later dump. */
async function findLastNumber(folder: string): Promise<bigint> {
  const prefix = `${basename(folder)}-`;
  const endings = (await readdir(dirname(folder))).flatMap((name) =>
    name.startsWith(prefix) ? [name.slice(prefix.length)] : [],
  );
  const numbers = endings.filter((ending) => /^\d+$/.test(ending)).map(BigInt);
  return numbers.reduce((last, number) => (number > last ? number : last), 0n);
}
