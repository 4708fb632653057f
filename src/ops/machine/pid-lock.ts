import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { uptime } from 'node:os';
import { codeOf } from '../../server/system/system-errors.ts';

/** A lock for systems without abstract sockets. Resolves to false if a running process has it. Delete the file to release it. */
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

async function isHeld(path: string): Promise<boolean> {
  try {
    // After a restart of the machine, another process can have that id.
    if ((await stat(path)).mtimeMs < Date.now() - uptime() * 1_000) return false;
    const text = await readFile(path, 'utf8');
    return text === '' || process.kill(Number(text), 0);
  } catch {
    return false;
  }
}
