import { hashes, verify } from '@noble/ed25519';
import { sha512 } from '@noble/hashes/sha2.js';
import { encodePart, type SignatureCheck } from '../../../adapter/protocol/hosted/roster.ts';

// Browsers offer `crypto.subtle` only to pages of this machine and to those with TLS.
hashes.sha512 = (message) => new Uint8Array(sha512(message));

function fromBase64Url(text: string): Uint8Array {
  return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (byte) => byte.charCodeAt(0));
}

/** The check that parents make with the cryptography of Node.js. */
export const isSigned: SignatureCheck = (part, publicKey = '') => {
  try {
    return verify(fromBase64Url(part.signature), encodePart(part), fromBase64Url(publicKey), { zip215: false });
  } catch {
    return false;
  }
};
