import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isBeforeBoot } from '../server/system/boot.ts';
import { codeOf } from '../server/system/system-errors.ts';

/** Only Linux has abstract sockets, which are locks that end with their process. */
export function needsPidLock(): boolean {
  return process.platform !== 'linux';
}

/** Resolves to false if a running process has it. Delete the file to release it. */
export async function takePidLock(path: string, mayRetry = true): Promise<boolean> {
  try {
    await writeFile(path, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
  }
  if (!mayRetry || (await isHeld(path))) return false;
  await rm(path, { force: true });
  return takePidLock(path, false);
}

/** A killed command leaves its file, and another program can get its id. Only the person can tell which it is. */
export async function describePidLock(path: string): Promise<string> {
  const text = (await readFile(path, 'utf8').catch(() => '')).trim();
  const advice = 'end it or choose another --data';
  return /^\d+$/.test(text)
    ? `${dirname(path)} is locked for process ${text}. If that is a whitewater command, ${advice}. Otherwise delete ${path}.`
    : `${dirname(path)} is locked. If another whitewater command runs, ${advice}. Otherwise delete ${path}.`;
}

/** The id in the file, if a process with that id runs. */
export async function findPidHolder(path: string): Promise<number | undefined> {
  const pid = Number(await readFile(path, 'utf8').catch(() => ''));
  return pid > 0 && (await isHeld(path)) ? pid : undefined;
}

async function isHeld(path: string): Promise<boolean> {
  try {
    if (isBeforeBoot((await stat(path)).mtimeMs)) return false;
    const text = await readFile(path, 'utf8');
    return text === '' || process.kill(Number(text), 0);
  } catch {
    return false;
  }
}
