import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry } from '../../raft/types.ts';
import type { HostEvent } from '../events/event.ts';

export const MAX_CHANGED_KEYS = 32;
export const MAX_DUPLICATES = 200;

/** What the entries did to the store. All nodes apply the same entries, so the first node that applies one tells it. */
export interface AppliedEntries {
  /** The last entry that changed a key or was a duplicate. */
  readonly last: Entry;
  /** The last {@link MAX_CHANGED_KEYS} keys that changed, newest first. */
  readonly changedKeys: readonly string[];
  /** The last {@link MAX_DUPLICATES} entries that changed nothing, because their command was applied before (§8). */
  readonly duplicates: readonly Entry[];
}

export function foldApplied(
  before: AppliedEntries | undefined,
  { entry, change, more = [], isDuplicate }: Extract<HostEvent, { readonly type: 'applied' }>,
): AppliedEntries | undefined {
  if (before !== undefined && entry.index <= before.last.index && entry.term <= before.last.term) return before;
  const { changedKeys = [], duplicates = [] } = before ?? {};
  if (isDuplicate) return { last: entry, changedKeys, duplicates: [...duplicates, entry].slice(-MAX_DUPLICATES) };
  if (change === undefined) return before;
  const keys = [change.key];
  for (const { key } of more) if (keys.length < MAX_CHANGED_KEYS && !keys.includes(key)) keys.push(key);
  const older = changedKeys.filter((key) => !keys.includes(key));
  return { last: entry, changedKeys: keys.concat(older).slice(0, MAX_CHANGED_KEYS), duplicates };
}

/** Returns true if the entry is one of the duplicates. After the loss of all disks, another command can have its index and term. */
export function isDuplicateEntry(duplicates: readonly Entry[] | undefined, entry: Entry): boolean {
  const known = duplicates?.find(({ index, term }) => index === entry.index && term === entry.term);
  if (known?.type !== 'command' || entry.type !== 'command') return false;
  return parseCommand(known.command)?.sequence === parseCommand(entry.command)?.sequence;
}
