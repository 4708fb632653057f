import { listInvitations, listTokens, readKeptKeys, writeKeptKeys } from './page-secrets.ts';
import { RecordingCipher } from './recording-format.ts';
import type { RecordingStore } from './recording-store.ts';

/** Every page of this origin has these, so each can tell a hosted recording from another one. */
export function listHostedCiphers(): readonly RecordingCipher[] {
  return [...listInvitations().map(RecordingCipher.derive), ...readKeptKeys().map((key) => new RecordingCipher(key))];
}

export function listOtherCiphers(): readonly RecordingCipher[] {
  return listTokens().map(RecordingCipher.derive);
}

/** Call it before `next` replaces the stored invitation. A key decrypts recordings, and gives no access to a cluster. */
export function keepKeysBefore(next: string): void {
  const replaced = listInvitations().filter((invitation) => invitation !== next);
  for (const invitation of replaced) keepKey(RecordingCipher.derive(invitation));
}

export function keepKey({ key }: RecordingCipher): void {
  writeKeptKeys([...readKeptKeys(), key]);
}

/** Deletes the kept keys that open no recording. */
export async function dropUnusedKeys(store: RecordingStore): Promise<void> {
  // The keys come first, because another page can keep a further one meanwhile.
  const keys = readKeptKeys();
  if (keys.length === 0) return;
  const heads = [...(await store.readHeads()).values()];
  const unused = keys.filter((key) => !heads.some((head) => new RecordingCipher(key).fits(head)));
  if (unused.length > 0) writeKeptKeys(readKeptKeys().filter((key) => !unused.includes(key)));
}
