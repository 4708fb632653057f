import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';

const ALPHABET = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** Derives the ID of a server from its name, as the server does. */
export function peerIdOf(name: string): string {
  return Array.from(sha256(utf8ToBytes(name)).subarray(0, 8), (byte) => ALPHABET[byte % ALPHABET.length]).join('');
}
