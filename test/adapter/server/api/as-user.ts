import { findLocalToken } from '../../../../src/adapter/server/system/local-tokens.ts';

/** The header with the token that a node of this user has derived. It is found as the user's commands find it. */
export function findAuthorization(url: string): { readonly authorization: string } {
  const token = findLocalToken(url);
  if (token === undefined) throw new Error(`No node at ${url} has derived a token.`);
  return { authorization: `Bearer ${token}` };
}

/** The same as a line of a raw request. */
export function findAuthorizationLine(url: string): string {
  return `Authorization: ${findAuthorization(url).authorization}\r\n`;
}

/** Like `fetch`, with the token that the node has derived. */
export function fetchAsUser(url: string, init: RequestInit = {}): Promise<Response> {
  const headers = new Headers(init.headers);
  headers.set('authorization', findAuthorization(url).authorization);
  return fetch(url, { ...init, headers });
}
