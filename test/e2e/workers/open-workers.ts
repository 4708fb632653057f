import type { OpenedPage } from '../support/browser.ts';
import { openPausedPlayground } from '../support/playground.ts';

/** This small window draws neither the diagram nor the timeline. */
const viewport = { width: 390, height: 664 };

/** Opens a paused playground for a test of its workers that also reads the screen, or lets the clock run. */
export function openWorkers(): Promise<OpenedPage> {
  return openPausedPlayground({ viewport });
}

/** A page with this script draws nothing, which halves its processor time. Only `advanceTo` moves its clock. */
export const DRAW_NOTHING = `
  requestAnimationFrame = () => 0;
  addEventListener('DOMContentLoaded', () => (document.documentElement.style.display = 'none'));`;

/** Opens a paused playground for a test that only calls `whitewater.*`. */
export function openUndrawnWorkers(): Promise<OpenedPage> {
  return openPausedPlayground({ viewport, initScript: DRAW_NOTHING });
}
