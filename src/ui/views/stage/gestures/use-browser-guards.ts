import { type RefObject, useEffect } from 'react';
import type { Press, Surface } from './read-pointer.ts';

/**
 * Keeps the browser from using a press on the stage for its own gestures. `user-select: none` is not enough: Chromium drags a
 * selection that spans the stage, and WebKit starts to select where the pointer leaves the stage.
 */
export function useBrowserGuards(
  area: RefObject<HTMLElement | null>,
  press: RefObject<Press | undefined>,
  kind: Surface['kind'],
): void {
  useEffect(() => {
    if (kind === 'fixed') return undefined;
    const listening = new AbortController();
    const { signal } = listening;
    const refuse = (event: Event): void => {
      if (press.current !== undefined) event.preventDefault();
    };
    document.addEventListener('selectstart', refuse, { signal });
    document.addEventListener('dragstart', refuse, { signal });
    // A press on any other empty place ends a selection too. The caret of a field counts as collapsed, and stays.
    const deselect = (): void => {
      if (getSelection()?.isCollapsed === false) getSelection()?.removeAllRanges();
    };
    area.current?.addEventListener('pointerdown', deselect, { signal });
    // A pen, and a finger that carries a node on the map, must not scroll the page. React's own listeners for touches are passive.
    const holdPage = (event: Event): void => {
      const holds = press.current?.pointer.type === 'pen' || (kind === 'map' && press.current?.held !== undefined);
      if (holds && event.cancelable) event.preventDefault();
    };
    area.current?.addEventListener('touchmove', holdPage, { passive: false, signal });
    return () => listening.abort();
  }, [area, press, kind]);
}
