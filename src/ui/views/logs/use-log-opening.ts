import { useEffect, useMemo, useRef } from 'react';
import type { Opening } from './log-columns.ts';
import type { LogLayout } from './log-layout.ts';

/** A sideways turn of the wheel by this many pixels moves the open stretch by one entry. */
const WHEEL_PX = 40;

export interface LogOpener {
  /** Shows the commands of a stretch. Returns false if they are shown already. */
  readonly reveal: (from: number, to: number) => boolean;
  readonly scroll: (px: number) => void;
  /** Returns false if nothing is open. */
  readonly close: () => boolean;
}

/** The ways in which a person opens the folded entries. */
export function useLogOpening(layout: LogLayout, open: (opening: Opening | undefined) => void): LogOpener {
  const { columns } = layout;
  const { opening, logs } = layout.content;
  const last = columns.at(-1)?.to ?? 0;
  const first = Math.min(...logs.map(({ base }) => base.index)) + 1;
  // A new cluster or a snapshot has removed the open entries.
  const isGone = opening !== undefined && (opening.index > last || opening.index < first);
  useEffect(() => {
    if (isGone) open(undefined);
  }, [isGone, open]);
  const wheelPx = useRef(0);
  return useMemo(
    () => ({
      reveal(from, to) {
        if (to < first || columns.some((column) => column.type === 'entry' && column.to === to)) return false;
        // A fold opens at the side of the open stretch, so that one click after another leaves out no entry.
        open(from > (opening?.index ?? last) ? { index: from, step: 1 } : { index: to, step: -1 });
        return true;
      },
      scroll(px) {
        wheelPx.current += px;
        const entries = Math.trunc(wheelPx.current / WHEEL_PX);
        wheelPx.current -= entries * WHEEL_PX;
        if (entries === 0 || columns.every(({ type }) => type === 'entry')) return;
        const index = Math.max(first, (opening?.index ?? last) + entries);
        open(index >= last ? undefined : { index, step: opening?.step ?? -1 });
      },
      close() {
        open(undefined);
        return opening !== undefined;
      },
    }),
    [columns, first, last, open, opening],
  );
}
