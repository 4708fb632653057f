import { webStorage } from '../../browser/stored-names.ts';

// The secrets from which a page derives the keys of recordings. This file has no cipher, so that a page without secrets loads none.

/** The storage can have lost or replaced these since the page attached. */
const used = { invitations: new Set<string>(), tokens: new Set<string>() };

export function noteUsedSecret(secret: string, isInvitation: boolean): void {
  (isInvitation ? used.invitations : used.tokens).add(secret);
}

/** The secret need not be valid, and the server is not asked, because a new cluster refuses the secret of the last one. */
export function hasHostSecret(): boolean {
  return (webStorage.hostSecret.read() ?? '') !== '';
}

export function listInvitations(): readonly string[] {
  return withoutEmpty([webStorage.invitation.read(), ...used.invitations]);
}

/** The tokens of this tab for clusters that are not hosted. */
export function listTokens(): readonly string[] {
  return withoutEmpty([...readStoredTokens(), ...used.tokens]);
}

/** The keys of the recordings of replaced invitations, in hex. */
export function readKeptKeys(): readonly string[] {
  return webStorage.recordingKeys.read()?.match(/\b[\da-f]{64}\b/g) ?? [];
}

export function writeKeptKeys(keys: readonly string[]): void {
  webStorage.recordingKeys.write(withoutEmpty(keys).join(' '));
}

export function canDecryptRecordings(): boolean {
  return listInvitations().length + listTokens().length + readKeptKeys().length > 0;
}

function readStoredTokens(): readonly (string | undefined)[] {
  try {
    const { key: prefix } = webStorage.token('');
    return Object.keys(sessionStorage).map((key) =>
      key.startsWith(prefix) ? webStorage.token(key.slice(prefix.length)).read() : undefined,
    );
  } catch {
    // The browser blocks the storage.
    return [];
  }
}

function withoutEmpty(secrets: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(secrets)].flatMap((secret) => (secret === undefined || secret === '' ? [] : secret));
}
