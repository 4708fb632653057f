import { type RefObject, useLayoutEffect, useState } from 'react';

/** In pixels, with the legend. */
const MIN_HEIGHT = 260;
const MAX_HEIGHT = 440;
/** For the line with the numbers below the plot. */
const CAPTION_HEIGHT = 32;
/** Below this width that line wraps. */
const NARROW_WIDTH = 600;

/** The height with which a plot ends in the window while the page is not scrolled. */
export function usePlotHeight(plot: RefObject<HTMLElement | null>): number {
  const [height, setHeight] = useState(MIN_HEIGHT);
  useLayoutEffect(() => {
    const box = plot.current;
    if (box === null) return undefined;
    const measure = (): void => {
      // Unlike innerHeight, it stays the same when a phone hides its address bar.
      const free = document.documentElement.clientHeight - (box.getBoundingClientRect().top + scrollY);
      setHeight(
        Math.round(
          Math.max(
            MIN_HEIGHT,
            Math.min(MAX_HEIGHT, free - (box.clientWidth < NARROW_WIDTH ? 1.5 : 1) * CAPTION_HEIGHT),
          ),
        ),
      );
    };
    // The text above the plot changes the size of the page.
    const observer = new ResizeObserver(measure);
    observer.observe(box.closest('.page') ?? box);
    addEventListener('resize', measure);
    return () => {
      observer.disconnect();
      removeEventListener('resize', measure);
    };
  }, [plot]);
  return height;
}
