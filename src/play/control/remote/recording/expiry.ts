import type { StoredHead } from './recording-format.ts';
import { dropUnusedKeys } from './recording-keys.ts';
import type { RecordingStore } from './recording-store.ts';
import { isKept } from './stored-recording.ts';

const KEPT_MS = 30 * 24 * 3_600_000;

/** Milliseconds since 1970, or undefined for a recording that stays until the person deletes it. */
export function findExpiryMs(head: StoredHead): number | undefined {
  return head.isKept === true ? undefined : head.savedMs + KEPT_MS;
}

/** Deletes the recordings that have expired, and the kept keys that open no other one. */
export async function deleteExpired(store: RecordingStore): Promise<void> {
  const isDue = (head: StoredHead): boolean => Date.now() > (findExpiryMs(head) ?? Infinity);
  for (const [id, listed] of await store.readHeads()) {
    const release = isDue(listed) ? await store.claim(id) : undefined;
    if (release === undefined) continue;
    try {
      // Its page can have woken and written to it until now.
      const head = (await store.readHeads()).get(id);
      if (head === undefined || !isDue(head)) continue;
      const stays = await isKept(head, () => store.readParts(id));
      await (stays ? store.write(id, { ...head, isKept: true }, new Map()) : store.delete(id));
    } finally {
      release();
    }
  }
  await dropUnusedKeys(store);
}
