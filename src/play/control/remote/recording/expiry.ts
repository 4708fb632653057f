import { readKeptKeys, writeKeptKeys } from './page-secrets.ts';
import { RecordingCipher, type StoredHead } from './recording-format.ts';
import type { RecordingStore } from './recording-store.ts';
import { isKept } from './stored-recording.ts';
import { readTails } from './tail.ts';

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

/** Deletes the kept keys that open neither a recording nor a tail of this tab. */
export async function dropUnusedKeys(store: RecordingStore): Promise<void> {
  // The keys come first, because another page can keep a further one meanwhile.
  const keys = readKeptKeys();
  if (keys.length === 0) return;
  // A tail can be stored or kept while the heads are read.
  const listTailHeads = (): readonly StoredHead[] => readTails(store).map(({ head }) => head);
  const heads = [...listTailHeads(), ...(await store.readHeads()).values(), ...listTailHeads()];
  const unused = keys.filter((key) => !heads.some((head) => new RecordingCipher(key).fits(head)));
  if (unused.length > 0) writeKeptKeys(readKeptKeys().filter((key) => !unused.includes(key)));
}
