import { type RefObject, useEffect, useEffectEvent, useLayoutEffect, useRef, useState } from 'react';
import type { EventIndex } from './event-index.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';

/** The height of a row of one line, in pixels. Rows that are not drawn count with it. */
export const ROW_PX = 28;
/** Rows drawn beyond the visible ones, on each side. */
const OVERSCAN = 4;
/** Nearer to the end than this, the box follows it, in pixels. */
const NEAR_PX = 16;

interface WrappedRows {
  /** The first row to draw, and the one after the last. */
  readonly from: number;
  readonly to: number;
  /** True while the box stays at its end as events are added, until the person scrolls back. */
  readonly isFollowing: boolean;
  readonly onScroll: () => void;
  /** Scrolls to the end and follows it again. */
  readonly follow: () => void;
}

/** An event, and the distance of its row from the top of the box in pixels. */
interface Anchor {
  readonly position: number;
  readonly offsetPx: number;
}

/**
 * Chooses the rows to draw of a long list whose rows wrap: the newest while live, or those around the cursor after it moves. Only
 * drawn rows are measured, because a virtualizer that knows all heights is too slow for 10,000 rows. The first visible row keeps
 * its place when rows above it are drawn, found or dropped. Each row is a child of the box with a `data-position`.
 */
export function useWrappedRows(
  box: RefObject<HTMLElement | null>,
  index: EventIndex,
  cursor: number | undefined,
): WrappedRows {
  const { width, height } = useBoxSize(box);
  const { count, shift, coveredFrom } = index;
  const isLive = cursor === undefined;
  /** The event at the top of the box; undefined at the end of the list. */
  const [place, setPlace] = useState<number>();
  const [wasLive, setWasLive] = useState(isLive);
  if (wasLive !== isLive) {
    setWasLive(isLive);
    if (isLive) setPlace(undefined);
  }
  const anchor = useRef<Anchor>(undefined);
  const isFollowing = place === undefined;
  const room = Math.ceil(height / ROW_PX);
  const first = Math.max(0, Math.min(isFollowing ? count : index.rowOf(place), count - room));
  const from = Math.max(0, first - OVERSCAN);
  const to = Math.min(count, first + room + OVERSCAN);

  const onScroll = (): void => {
    const element = box.current;
    if (element === null) return;
    const isAtEnd = element.scrollHeight - element.clientHeight - element.scrollTop <= NEAR_PX;
    anchor.current = isAtEnd && isLive ? undefined : findAnchor(element, index, from);
    setPlace(anchor.current?.position);
  };

  // Scrolling lays the page out at once, so it happens only when the rows have changed.
  const last = index.at(count - 1);
  useLayoutEffect(() => {
    if (isFollowing) box.current?.scrollTo({ top: box.current.scrollHeight, behavior: 'instant' });
  }, [box, isFollowing, count, last, width, height]);
  useLayoutEffect(() => {
    if (!isFollowing && box.current !== null && anchor.current !== undefined) {
      restoreAnchor(box.current, index, anchor.current);
    }
  }, [box, isFollowing, index, from, shift]);

  const reveal = useEffectEvent((shown: number) => {
    const element = box.current;
    const position = index.at(Math.max(0, index.rowOf(shown)));
    if (element === null || position === undefined) return;
    const row = rowAt(element, position);
    if (row !== null) {
      const top = Math.max(element.scrollTop, row.offsetTop + row.offsetHeight - element.clientHeight);
      element.scrollTo({ top: Math.min(row.offsetTop, top), behavior: 'instant' });
    }
    anchor.current = row === null ? { position, offsetPx: ROW_PX } : findAnchor(element, index, from);
    setPlace(anchor.current?.position);
  });
  const isCursorFound = !isLive && index.covers(cursor);
  useEffect(() => {
    // New events do not scroll the list. Only the cursor does, and a search that has passed it, because that adds rows above.
    if (cursor !== undefined && isCursorFound) reveal(cursor);
  }, [cursor, index, isCursorFound, coveredFrom, height]);

  return { from, to, isFollowing, onScroll, follow: () => setPlace(undefined) };
}

function rowAt(box: HTMLElement, position: number | undefined): HTMLElement | null {
  return box.querySelector<HTMLElement>(`[data-position="${position}"]`);
}

/** The first visible row. After a long jump it is not drawn, and follows from the distance to the drawn ones. */
function findAnchor(box: HTMLElement, index: EventIndex, from: number): Anchor | undefined {
  const { scrollTop } = box;
  const anchorAt = (row: number, offsetPx: number): Anchor | undefined => {
    const position = index.at(Math.min(row, index.count - 1));
    return position === undefined ? undefined : { position, offsetPx };
  };
  if (scrollTop < from * ROW_PX) return anchorAt(Math.floor(Math.max(0, scrollTop) / ROW_PX), -(scrollTop % ROW_PX));
  const rows = [...box.querySelectorAll<HTMLElement>('[data-position]')];
  let endPx = from * ROW_PX;
  for (const row of rows) {
    endPx = row.offsetTop + row.offsetHeight;
    if (endPx > scrollTop) return { position: Number(row.dataset['position']), offsetPx: row.offsetTop - scrollTop };
  }
  return anchorAt(from + rows.length + Math.floor((scrollTop - endPx) / ROW_PX), 0);
}

function restoreAnchor(box: HTMLElement, index: EventIndex, { position, offsetPx }: Anchor): void {
  // Another filter may not list the event. The one before it then takes its place.
  const row = rowAt(box, index.at(Math.max(0, index.rowOf(position))));
  if (row === null) return;
  const top = row.offsetTop - offsetPx;
  // Most browsers have kept the place themselves, and a needless scroll would stop a moving list.
  if (Math.abs(top - box.scrollTop) > 1) box.scrollTo({ top, behavior: 'instant' });
}
