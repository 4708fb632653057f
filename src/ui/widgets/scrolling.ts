import { type RefObject, useCallback, useLayoutEffect, useRef, useState } from 'react';
import { useBoxSize } from './use-box-size.ts';

interface ScrolledSpanOptions {
  readonly direction: 'horizontal' | 'vertical';
  readonly count: number;
  /** The height of a row or the width of a column, in pixels. */
  readonly itemPx: number;
  /** Size of the fixed header, in pixels. */
  readonly headPx?: number;
  /** Items drawn beyond the visible ones, on each side. */
  readonly overscan: number;
  /** The span starts and ends at multiples of this, so that it changes less often. */
  readonly step?: number;
  /** False while the box must not scroll when items are added. */
  readonly canFollow?: boolean;
}

interface ScrolledSpan {
  /** The first item to draw, and the one after the last. */
  readonly from: number;
  readonly to: number;
  /** True while the box stays at its end as items are added, until the person scrolls back. */
  readonly isFollowing: boolean;
  /** Handler for scroll events of the box. */
  readonly onScroll: () => void;
  /** Scrolls until the item is visible. */
  readonly reveal: (item: number) => void;
  /** Scrolls to the end and follows it again. */
  readonly follow: () => void;
}

/** Nearer to the end than this, the box follows it, in pixels. */
const NEAR_PX = 32;

/**
 * Finds the visible rows or columns of a fixed size, and keeps the box scrolled to its end while items are added. A measuring
 * virtualizer rebuilds its records for all items when one is added, which is too slow for 10,000 items.
 */
export function useScrolledSpan(box: RefObject<HTMLElement | null>, options: ScrolledSpanOptions): ScrolledSpan {
  const { direction, count, itemPx, headPx = 0, overscan, step = 1, canFollow = true } = options;
  const isHorizontal = direction === 'horizontal';
  const size = useBoxSize(box);
  const room = Math.ceil(Math.max(0, (isHorizontal ? size.width : size.height) - headPx) / itemPx);
  const [sight, setSight] = useState({ first: 0, isAtEnd: true });
  const isFollowing = sight.isAtEnd && canFollow;
  // React would draw the box again for some updates that change nothing, so they are not sent.
  const present = useRef(sight);
  const update = useCallback((first: number, isAtEnd: boolean) => {
    present.current = { first, isAtEnd };
    setSight(present.current);
  }, []);
  const lastOffset = useRef(0);

  const onScroll = useCallback(() => {
    const element = box.current;
    if (element === null) return;
    const offset = isHorizontal ? element.scrollLeft : element.scrollTop;
    const rest = isHorizontal
      ? element.scrollWidth - element.clientWidth - offset
      : element.scrollHeight - element.clientHeight - offset;
    // Growth of the content does not leave the end. Only scrolling back does.
    const isAtEnd = rest <= NEAR_PX || (present.current.isAtEnd && offset >= lastOffset.current);
    lastOffset.current = offset;
    const first = Math.floor(offset / itemPx / step) * step;
    // A box that follows its end needs no `first`. A new one would draw its items again after each scroll.
    const isSameFirst = first === present.current.first || (isAtEnd && canFollow);
    if (isAtEnd !== present.current.isAtEnd || !isSameFirst) update(first, isAtEnd);
  }, [box, canFollow, isHorizontal, itemPx, step, update]);

  const scrollTo = useCallback(
    (offset: number) => box.current?.scrollTo({ [isHorizontal ? 'left' : 'top']: offset, behavior: 'instant' }),
    [box, isHorizontal],
  );
  const toEnd = useCallback(() => {
    scrollTo((isHorizontal ? box.current?.scrollWidth : box.current?.scrollHeight) ?? 0);
  }, [box, isHorizontal, scrollTo]);
  // Scrolling lays the page out at once, so it is left out while all items fit.
  const isFull = room > 0 && count >= room;
  useLayoutEffect(() => {
    if (isFollowing && isFull) toEnd();
  }, [isFollowing, isFull, count, room, toEnd]);
  useLayoutEffect(() => {
    if (!isFollowing) onScroll();
  }, [isFollowing, onScroll]);

  const reveal = useCallback(
    (item: number) => {
      const element = box.current;
      if (element === null) return;
      const start = isHorizontal ? element.scrollLeft : element.scrollTop;
      const length = (isHorizontal ? element.clientWidth : element.clientHeight) - headPx;
      const wanted = Math.min(item * itemPx, Math.max(start, (item + 1) * itemPx - length));
      if (wanted !== start) scrollTo(wanted);
    },
    [box, headPx, isHorizontal, itemPx, scrollTo],
  );
  const follow = useCallback(() => {
    if (!present.current.isAtEnd) update(present.current.first, true);
    toEnd();
  }, [toEnd, update]);
  // At the end, the span is known before the browser scrolls. This avoids drawing twice.
  const { from, to } = spanOf({ first: isFollowing ? count : sight.first, room, count, overscan, step });
  return { from, to, isFollowing, onScroll, reveal, follow };
}

/** Returns the items to draw if `first` is the first visible one. */
export function spanOf(sight: {
  readonly first: number;
  readonly room: number;
  readonly count: number;
  readonly overscan: number;
  readonly step: number;
}): { readonly from: number; readonly to: number } {
  const { room, count, overscan, step } = sight;
  const first = Math.max(0, Math.min(sight.first, count - room));
  const from = Math.max(0, Math.floor((first - overscan) / step) * step);
  // Up to one step more may become visible before `first` changes.
  const to = Math.min(count, Math.ceil((first + room + step - 1 + overscan) / step) * step);
  return { from, to };
}
