import { yieldToEventLoop } from '../../run/engine.ts';
import type { RecordingCipher, StoredHead } from './recording-format.ts';
import { dropUnusedKeys, listHostedCiphers } from './recording-keys.ts';
import type { RecordingStore } from './recording-store.ts';
import { isWriteOrFault } from './write-or-fault.ts';

const KEPT_MS = 30 * 24 * 3_600_000;

/** Milliseconds since 1970, or undefined for a recording that stays until the person deletes it. */
export function findExpiryMs({ savedMs, isKept }: StoredHead): number | undefined {
  return isKept === true ? undefined : savedMs + KEPT_MS;
}

/**
 * Deletes the recordings that have expired, and the kept keys that open no other one.
 *
 * A head of 2.0.0 does not say whether its recording stays. That recording is hosted if a key of an invitation opens it, and every page
 * of the origin has those keys. So when it is due, the page reads its events once, and writes the answer into its head.
 */
export async function deleteExpired(store: RecordingStore): Promise<void> {
  const isDue = (head: StoredHead): boolean => Date.now() > (findExpiryMs(head) ?? Infinity);
  for (const [id, listed] of await store.readHeads()) {
    const release = isDue(listed) ? await store.claim(id) : undefined;
    if (release === undefined) continue;
    try {
      // Its page can have woken and written to it until now.
      const head = (await store.readHeads()).get(id);
      if (head === undefined || !isDue(head)) continue;
      const cipher = head.isKept === undefined ? listHostedCiphers().find((one) => one.fits(head)) : undefined;
      const isKept = cipher !== undefined && (await hasWriteOrFault(await store.readParts(id), cipher));
      await (isKept ? store.write(id, { ...head, isKept }, new Map()) : store.delete(id));
    } finally {
      release();
    }
  }
  await dropUnusedKeys(store);
}

async function hasWriteOrFault(parts: ReadonlyMap<number, Uint8Array>, cipher: RecordingCipher): Promise<boolean> {
  for (const part of parts.values()) {
    if (cipher.openPart(part)?.some(({ timed }) => isWriteOrFault(timed)) === true) return true;
    await yieldToEventLoop();
  }
  return false;
}
