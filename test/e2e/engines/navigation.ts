import type { Tab } from './tab.ts';

const isManual = `location.pathname.includes('/manual/')`;
/**
 * A page that returns from the back-forward cache still has the watchers of its tab, until it has reloaded. Between two pages, a tab can
 * show an empty document.
 */
const isNewPlay = `!${isManual} && document.querySelector('#root') !== null && !('errors' in globalThis)`;

/** A browser can keep the page in its back-forward cache, unlike after a command of the driver. */
export function leaveForManual(tab: Tab): Promise<void> {
  return tab.leave(`location.href = 'manual/'`, isManual);
}

export function goBack(tab: Tab): Promise<void> {
  return tab.leave('history.back()', isNewPlay);
}

export async function goBackAndForward(tab: Tab): Promise<void> {
  await tab.leave('history.back()', isManual);
  await tab.leave('history.forward()', isNewPlay);
}

export function followLinkToPlay(tab: Tab): Promise<void> {
  return tab.leave(`document.querySelector('header .brand').click()`, isNewPlay);
}
