import type { Guest, GuestList, Roster } from '../protocol/hosted/roster.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { Machine } from './machine.ts';
import { nextVersion, signPart } from './signatures.ts';

export function listJoining({ list }: Roster): readonly NodeId[] {
  return list.guests.filter(({ state }) => state === 'joining').map(({ id }) => id);
}

/** Signs the host's changed list, which counts at once. Resolves when it is on the disk. */
export function changeList(host: Machine, change: Partial<GuestList>): Promise<void> {
  const { roster, key } = host.saved;
  host.merge({ ...roster, list: signPart({ ...roster.list, ...change, version: nextVersion(roster.list) }, key) });
  return host.save();
}

export function changeGuest(host: Machine, id: NodeId, change: Partial<Guest>): Promise<void> {
  const guests = host.roster.list.guests.map((guest) => (guest.id === id ? { ...guest, ...change } : guest));
  return changeList(host, { guests });
}
