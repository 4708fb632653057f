// An invitation gives two keys. The host's browser records with the first, and keeps it after the invitation for as long as a recording
// needs it. A guest's browser records with the second, and never keeps that one, so the next user of a shared computer cannot read the
// lesson. It does keep the first, because guests recorded with that until 2.1.0.
import { listInvitations, listTokens, readKeptKeys, writeKeptKeys } from './page-secrets.ts';
import { RecordingCipher } from './recording-format.ts';

/** Every page of this origin has these, so each can tell a hosted recording from another one. */
export function listHostedCiphers(): readonly RecordingCipher[] {
  return [...listInvitations().map(RecordingCipher.deriveForGuest), ...listLastingCiphers()];
}

/** Those that can outlast their invitation. */
export function listLastingCiphers(): readonly RecordingCipher[] {
  return [...listInvitations().map(RecordingCipher.derive), ...readKeptKeys().map((key) => new RecordingCipher(key))];
}

export function deriveBoth(invitation: string): readonly [host: RecordingCipher, guest: RecordingCipher] {
  return [RecordingCipher.derive(invitation), RecordingCipher.deriveForGuest(invitation)];
}

/** All that this tab has. */
export function listCiphers(): readonly RecordingCipher[] {
  return [...listHostedCiphers(), ...listTokens().map(RecordingCipher.derive)];
}

/** Call it before `next` replaces the stored invitation. A key decrypts recordings, and gives no access to a cluster. */
export function keepKeysBefore(next: string, isHost: boolean): void {
  for (const invitation of listInvitations().filter((one) => one !== next)) {
    const [host, guest] = deriveBoth(invitation);
    keepKey(host);
    // The host can have opened its own invitation first.
    if (isHost) keepKey(guest);
  }
}

export function keepKey({ key }: RecordingCipher): void {
  writeKeptKeys([...readKeptKeys(), key]);
}
