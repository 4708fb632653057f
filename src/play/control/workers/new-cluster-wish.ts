import { readItem, writeItem } from '../browser/web-storage.ts';

const KEY = 'whitewater/starts-anew';

/** Gives up a restore that makes no progress. Only a reload ends all that it waits for, so the next page starts the new cluster. */
export function reloadWithNewCluster(): void {
  writeItem('sessionStorage', KEY, 'true');
  location.reload();
}

/** Returns true, once, in that next page. */
export function takeWishForNewCluster(): boolean {
  const isWished = readItem('sessionStorage', KEY) === 'true';
  if (isWished) writeItem('sessionStorage', KEY, '');
  return isWished;
}
