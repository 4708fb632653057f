import { readItem, writeItem } from '../../browser/web-storage.ts';
import { TOKEN_PREFIX } from '../served-page.ts';

// The secrets from which a page derives the keys of recordings. This file has no cipher, so that a page without secrets loads none.

/** In local storage, so that a closed tab returns through the bare address. */
export const INVITATION_KEY = 'whitewater.invitation';
/** In local storage, beside the invitation. */
export const HOST_SECRET_KEY = 'whitewater.host-secret';
/** In local storage: the keys of the recordings of replaced invitations, in hex, with a space between two. */
const KEPT_KEYS_KEY = 'whitewater.recording-keys';

/** The storage can have lost or replaced these since the page attached. */
const used = { invitations: new Set<string>(), tokens: new Set<string>() };

export function noteUsedSecret(secret: string, isInvitation: boolean): void {
  (isInvitation ? used.invitations : used.tokens).add(secret);
}

/** The secret need not be valid, and the server is not asked, because a new cluster refuses the secret of the last one. */
export function hasHostSecret(): boolean {
  return (readItem('localStorage', HOST_SECRET_KEY) ?? '') !== '';
}

export function listInvitations(): readonly string[] {
  return withoutEmpty([readItem('localStorage', INVITATION_KEY), ...used.invitations]);
}

/** The tokens of this tab for clusters that are not hosted. */
export function listTokens(): readonly string[] {
  const stored = listSessionKeys().filter((key) => key.startsWith(TOKEN_PREFIX));
  return withoutEmpty([...stored.map((key) => readItem('sessionStorage', key)), ...used.tokens]);
}

export function readKeptKeys(): readonly string[] {
  return readItem('localStorage', KEPT_KEYS_KEY)?.match(/\b[\da-f]{64}\b/g) ?? [];
}

export function writeKeptKeys(keys: readonly string[]): void {
  writeItem('localStorage', KEPT_KEYS_KEY, withoutEmpty(keys).join(' '));
}

export function canDecryptRecordings(): boolean {
  return listInvitations().length + listTokens().length + readKeptKeys().length > 0;
}

function listSessionKeys(): readonly string[] {
  try {
    return Object.keys(sessionStorage);
  } catch {
    // The browser blocks the storage.
    return [];
  }
}

function withoutEmpty(secrets: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(secrets)].flatMap((secret) => (secret === undefined || secret === '' ? [] : secret));
}
