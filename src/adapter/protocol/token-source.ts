/** The token of a cluster, or a function that returns the token for the node at an address. */
export type TokenSource = string | ((address: string) => string | undefined) | undefined;

export function tokenFor(source: TokenSource, address: string): string | undefined {
  return typeof source === 'function' ? source(address) : source;
}

/**
 * Separates the token from the rest of an address behind its `#`. Parts are separated by `&`, as in `token=…&run=…`. `token` is
 * undefined if there is none.
 */
export function splitFragment(fragment: string): { readonly token: string | undefined; readonly rest: string } {
  const parts = fragment.replace(/^#/, '').split('&');
  const encoded = parts.find((part) => part.startsWith(TOKEN))?.slice(TOKEN.length) ?? '';
  const rest = parts.filter((part) => !part.startsWith(TOKEN)).join('&');
  return { token: encoded === '' ? undefined : decode(encoded), rest };
}

const TOKEN = 'token=';

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
