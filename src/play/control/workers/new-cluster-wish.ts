import { webStorage } from '../browser/stored-names.ts';
import type { SlotKind } from './node-database.ts';

/** Gives up a restore that makes no progress. Only a reload ends all that it waits for, so the next page starts the new cluster. */
export function reloadWithNewCluster(kind: SlotKind): void {
  webStorage.startsAnew.write(kind);
  location.reload();
}

export function isNewClusterWished(kind: SlotKind): boolean {
  return webStorage.startsAnew.read() === kind;
}

export function forgetWishForNewCluster(): void {
  webStorage.startsAnew.remove();
}
