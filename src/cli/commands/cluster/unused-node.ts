import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readDisk } from '../../../adapter/recovery/read-disks.ts';
import { parseCommand, parseOpenSession } from '../../../core/kv/parse-command.ts';
import type { Entry } from '../../../core/raft/types.ts';

/** A larger folder counts as used without being read, because copying and reading it would delay the end of the command. */
const MAX_UNUSED_BYTES = 4 * 1_048_576;

/** Returns true if the whole log of a stopped node is readable, and has no write of a client. */
export async function isUnusedNode(folder: string): Promise<boolean> {
  const names = await readdir(folder, { recursive: true });
  if (names.length === 0) return true;
  const sizes = await Promise.all(names.map(async (name) => (await stat(join(folder, name))).size));
  if (sizes.reduce((sum, size) => sum + size, 0) > MAX_UNUSED_BYTES) return false;
  const disk = await readDisk(folder, `${folder}-copy`, { allowsEmptyLog: true });
  if ('reason' in disk || disk.damage !== undefined) return false;
  // A snapshot does not tell which entries it replaces.
  return disk.state.snapshot === undefined && !disk.state.entries.some(isWrite);
}

/** An unknown command counts as a write. */
function isWrite(entry: Entry): boolean {
  if (entry.type !== 'command' || parseOpenSession(entry.command) !== undefined) return false;
  return parseCommand(entry.command)?.operation.type !== 'get';
}
