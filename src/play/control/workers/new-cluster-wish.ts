import { readItem, writeItem } from '../browser/web-storage.ts';
import type { SlotKind } from './node-database.ts';

const KEY = 'whitewater/starts-anew';

/** Gives up a restore that makes no progress. Only a reload ends all that it waits for, so the next page starts the new cluster. */
export function reloadWithNewCluster(kind: SlotKind): void {
  writeItem('sessionStorage', KEY, kind);
  location.reload();
}

export function isNewClusterWished(kind: SlotKind): boolean {
  return readItem('sessionStorage', KEY) === kind;
}

export function forgetWishForNewCluster(): void {
  if (readItem('sessionStorage', KEY) !== undefined) writeItem('sessionStorage', KEY, '');
}
