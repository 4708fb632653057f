import type { Noted } from '../facts/fact.ts';

/** A stretch of time. `end` is undefined if it lasts beyond the last event. */
export interface Stretch {
  readonly start: Noted;
  end: Noted | undefined;
}

export function isOpen(stretches: readonly Stretch[]): boolean {
  const last = stretches.at(-1);
  return last !== undefined && last.end === undefined;
}

/** Opens or closes the last stretch. One that begins at the moment when the last one ended continues it. */
export function follow(stretches: Stretch[], holds: boolean, noted: Noted): void {
  const last = stretches.at(-1);
  if (holds === isOpen(stretches)) return;
  if (last !== undefined && !holds) last.end = noted;
  else if (last !== undefined && last.end?.atUs === noted.atUs) last.end = undefined;
  else stretches.push({ start: noted, end: undefined });
}

/** The length of a stretch in microseconds. An open one lasts until `endUs`. */
export function lengthOf({ start, end }: Stretch, endUs: number): number {
  return (end?.atUs ?? endUs) - start.atUs;
}

/** Removes items from the list, and returns them. */
export function takeWhere<Item>(list: Item[], isTaken: (item: Item) => boolean): readonly Item[] {
  const taken: Item[] = [];
  for (const item of list.splice(0)) (isTaken(item) ? taken : list).push(item);
  return taken;
}
