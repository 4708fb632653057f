import { hash, timingSafeEqual } from 'node:crypto';

/** Compares tokens in constant time, so that response times reveal nothing about the token. */
export function matchesToken(given: string | undefined, expected: string): boolean {
  // `timingSafeEqual` needs equal lengths. Digests have them, and hide the length of the token.
  if (given === undefined) return false;
  if (lastExpected?.token !== expected) lastExpected = { token: expected, digest: hash('sha256', expected, 'buffer') };
  return timingSafeEqual(hash('sha256', given, 'buffer'), lastExpected.digest);
}

/** A node compares each request with the same token. */
let lastExpected: { readonly token: string; readonly digest: Buffer } | undefined;
