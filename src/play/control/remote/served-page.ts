import { webStorage } from '../browser/stored-names.ts';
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

/** Moves the secrets behind `#join=` into the storage. Returns false if there are none. */
function takeInvitationFromAddress(): boolean {
  if (!/^#join(?:\\|%5C)?(?:=|%3D)/i.test(location.hash)) return false;
  webStorage.openedInvitation.write(location.hash);
  history.replaceState(history.state, '', `${location.pathname}${location.search}`);
  return true;
}

/** The address of the server of this page, such as `ws://127.0.0.1:4101`. Behind a proxy it ends with the path of the page's folder. */
export function servedAddress(): string {
  return new URL('.', location.origin + location.pathname).href.replace(/^http/, 'ws').slice(0, -1);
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
  webStorage.token(servedAddress()).write(token);
  return true;
}
