import type { Page } from 'playwright-core';

/** The new text of a live region. */
interface Announcement {
  readonly text: string;
  /** While the page waits for a run, its message takes the place of the caption. */
  readonly isCaption: boolean;
}

/** The page notes each change of every live region, also of one that appears with its text. */
export const noteAnnouncements = `(() => {
  globalThis.announcements = [];
  const texts = new WeakMap();
  new MutationObserver(() => {
    for (const region of document.querySelectorAll('[aria-live], [role=status], [role=alert], [role=log], output')) {
      const text = region.textContent.trim();
      if (text !== '' && text !== texts.get(region) && region.getAttribute('aria-live') !== 'off') {
        announcements.push({ text, isCaption: region.matches(':is(.caption, .spoken-caption, .missing-run) *') && region.querySelector('button') === null });
      }
      texts.set(region, text);
    }
  }).observe(document, { subtree: true, childList: true, characterData: true });
})()`;

/** Returns the announcements since the page was loaded. */
export function readAnnouncements(page: Page): Promise<readonly Announcement[]> {
  return page.evaluate<Announcement[]>('announcements');
}
