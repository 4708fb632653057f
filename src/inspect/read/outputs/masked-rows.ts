import { commands, type Observation, type Output } from './observation.ts';

const MASK = /xxx|\bx+\.x+\b|[*<…█]|\.\.\.|redacted|masked/i;

export const hasMask = (text = ''): boolean => MASK.test(text);

/** Returns true if somebody has replaced what tells this member from the others in the output. */
export function isMasked(row: Observation, { command, rows }: Output): boolean {
  const { id, name, endpoints } = row;
  if (command === 'self') return false;
  if (id === undefined) return MASK.test(name ?? endpoints?.[0] ?? '');
  if (commands[command].system === 'etcd' ? !/^[\da-f]+$/.test(id) : MASK.test(id)) return true;
  const twins = rows.filter((other) => other !== row && other.id === id);
  // Only a status or a list of hashes can have one member twice, at two addresses.
  return twins.some(
    ({ isLeader }) =>
      (command !== 'status' && command !== 'hashes') || isLeader !== row.isLeader || /^(.)\1+$/.test(id),
  );
}
