import { findLocalToken } from '../../src/adapter/server/system/local-tokens.ts';

/** Sends a request with the token that a node of this user has derived. */
export function fetchAsOwner(url: string, init: Omit<RequestInit, 'headers'> = {}): Promise<Response> {
  return fetch(url, { ...init, headers: { authorization: `Bearer ${findLocalToken(url)}` } });
}
