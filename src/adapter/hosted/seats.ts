import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hasLeft, HOST_ID } from '../protocol/hosted/roster.ts';
import { codeOf } from '../server/system/system-errors.ts';
import { MACHINE_FILE, readMachine, type SavedMachine } from './machine-folder.ts';

/** The folder of this machine in one cluster. */
export interface Seat {
  readonly folder: string;
  readonly saved: SavedMachine;
}

/** The seats in a data folder, the last used first. `data` can also be the folder of one seat. */
export async function listSeats(data: string): Promise<readonly Seat[]> {
  const entries = await readdir(data, { withFileTypes: true }).catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return [];
    throw error;
  });
  const inner = entries.filter((entry) => !entry.isFile() && entry.name.startsWith('hosted-'));
  const seats: (Seat & { readonly usedMs: number })[] = [];
  for (const folder of [data, ...inner.map(({ name }) => join(data, name))]) {
    const saved = await readMachine(folder);
    if (saved !== undefined) seats.push({ folder, saved, usedMs: (await stat(join(folder, MACHINE_FILE))).mtimeMs });
  }
  return seats.sort((one, other) => other.usedMs - one.usedMs);
}

/** Returns true for a guest that does not know of its removal. */
export function canLeave({ saved: { id, roster } }: Seat): boolean {
  return id !== HOST_ID && !hasLeft(roster, id);
}

/**
 * The seat that `leave` means, or undefined if the person has to choose. Only the cluster that was used last counts, so that a
 * repeated command does not go on to an earlier one.
 */
export function chooseSeat(seats: readonly Seat[]): Seat | undefined {
  const guests = seats.filter(({ saved }) => saved.secret === seats[0]?.saved.secret && saved.id !== HOST_ID);
  const members = guests.filter(canLeave);
  return members.length > 1 ? undefined : (members[0] ?? guests[0]);
}
