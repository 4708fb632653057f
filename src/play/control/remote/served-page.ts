import { readItem, writeItem } from '../browser/web-storage.ts';
import { HOSTED_PAGE_MARK, SERVED_PAGE_MARK } from '../../../adapter/protocol/served-page-mark.ts';
import { splitFragment } from '../../../adapter/protocol/token-source.ts';

/** Whether a node of a real cluster serves this page. */
export function isServedPage(): boolean {
  return document.querySelector(`meta[name="${SERVED_PAGE_MARK}"]`) !== null || isHostedPage();
}

/** Whether `whitewater host` or `whitewater join` serves this page. */
export function isHostedPage(): boolean {
  return document.querySelector(`meta[name="${HOSTED_PAGE_MARK}"]`) !== null;
}

/** In session storage: the part behind the `#` of the invitation that this tab has opened, until it has been checked. */
export const OPENED_INVITATION_KEY = 'whitewater.opened-invitation';

/** Moves the secrets behind `#join=` into the storage. Returns false if there are none. */
function takeInvitationFromAddress(): boolean {
  if (!/^#join(?:\\|%5C)?(?:=|%3D)/i.test(location.hash)) return false;
  writeItem('sessionStorage', OPENED_INVITATION_KEY, location.hash);
  history.replaceState(history.state, '', `${location.pathname}${location.search}`);
  return true;
}

/** The address of the server of this page, such as `ws://127.0.0.1:4101`. Behind a proxy it ends with the path of the page's folder. */
export function servedAddress(): string {
  return new URL('.', location.origin + location.pathname).href.replace(/^http/, 'ws').slice(0, -1);
}

/** The prefix of the session storage keys for tokens. Other tabs, and later sessions, cannot read session storage. */
export const TOKEN_PREFIX = 'whitewater.token.';

/** The token that this tab has for the cluster at an address such as `ws://127.0.0.1:4101`. */
export function readPageToken(address: string): string | undefined {
  return readItem('sessionStorage', TOKEN_PREFIX + address);
}

export function savePageToken(address: string, token: string): void {
  writeItem('sessionStorage', TOKEN_PREFIX + address, token);
}

/**
 * Moves the token from the page's address, where `whitewater cluster` puts it as `#token=…`, into the storage of this tab. Afterwards
 * nothing that is made from the address contains it: bookmarks, links, the browser's history. A run in the address stays there.
 * Returns false if there is no token.
 */
export function takeTokenFromAddress(): boolean {
  if (isHostedPage() && takeInvitationFromAddress()) return true;
  const { token, rest } = splitFragment(location.hash);
  if (token === undefined) return false;
  history.replaceState(history.state, '', `${location.pathname}${location.search}${rest === '' ? '' : `#${rest}`}`);
  savePageToken(servedAddress(), token);
  return true;
}
