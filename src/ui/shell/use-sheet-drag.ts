import { type DOMAttributes, type PointerEvent, useRef } from 'react';
import type { Sheet } from './use-sheet.ts';

/** A pointer that moves less than this is a tap, and a drag of less than this returns, in pixels. */
const TAP_PX = 8;
const SWIPE_PX = 32;

/** Returns the handlers of the part by which a finger drags the sheet. sheet.css adds `--dragged` to its height. */
export function useSheetDrag(sheet: Sheet | undefined): DOMAttributes<HTMLElement> {
  const drag = useRef<{ readonly startY: number; hasMoved: boolean }>(undefined);
  if (sheet === undefined) return {};
  const show = ({ currentTarget }: PointerEvent, upPx: number | undefined): void => {
    const box = currentTarget.closest<HTMLElement>('.sheet');
    box?.toggleAttribute('data-dragged', upPx !== undefined);
    box?.style.setProperty('--dragged', `${upPx ?? 0}px`);
  };
  const end = (event: PointerEvent): void => {
    drag.current = undefined;
    show(event, undefined);
  };
  return {
    onPointerDown: ({ clientY, isPrimary }) => {
      if (isPrimary) drag.current = { startY: clientY, hasMoved: false };
    },
    onPointerMove: (event) => {
      if (drag.current === undefined || event.buttons === 0) return;
      const upPx = drag.current.startY - event.clientY;
      drag.current.hasMoved ||= Math.abs(upPx) >= TAP_PX;
      if (!drag.current.hasMoved) return;
      // The tab under the pointer then gets no click.
      event.currentTarget.setPointerCapture(event.pointerId);
      show(event, upPx);
    },
    onPointerUp: (event) => {
      const upPx = drag.current?.hasMoved === true ? drag.current.startY - event.clientY : 0;
      if (Math.abs(upPx) >= SWIPE_PX) sheet.setOpen(upPx > 0);
      end(event);
    },
    onPointerCancel: end,
  };
}
