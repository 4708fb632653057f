import type { OpenedPage } from '../support/browser.ts';
import { openPausedPlayground } from '../support/playground.ts';

/** Opens a paused playground for a test of its workers. The small window draws neither the diagram nor the timeline. */
export function openWorkers(): Promise<OpenedPage> {
  return openPausedPlayground({ viewport: { width: 390, height: 664 } });
}
