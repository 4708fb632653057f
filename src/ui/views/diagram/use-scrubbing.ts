import { type PointerEvent, type RefObject, useRef } from 'react';
import type { DiagramCanvas } from './diagram-canvas.ts';

/** A pointer that moves less than this is a click. */
const DRAG_PX = 4;

interface Drag {
  readonly pointerId: number;
  readonly startX: number;
  /** The left border of the diagram in the window. */
  readonly left: number;
  hasMoved: boolean;
}

/** Lets a pointer drag the playhead. `onMoment` gets each moment on the way, and the last one again when the drag ends. */
export function useScrubbing(
  drawing: RefObject<DiagramCanvas | undefined>,
  onMoment: (atUs: number, isDragged: boolean) => void,
) {
  const drag = useRef<Drag>(undefined);
  const wasDragged = useRef(false);
  const end = (): void => {
    const canvas = drawing.current;
    const atUs = canvas?.heldUs;
    drag.current = undefined;
    if (canvas === undefined || atUs === undefined) return;
    canvas.hold(undefined);
    onMoment(atUs, false);
  };
  return {
    /** True if the last press moved the playhead, so that its click selects nothing. */
    wasDragged: (): boolean => wasDragged.current,
    /** `canDrag` is false for a press that moves the window. */
    start({ pointerId, clientX, currentTarget, button, isPrimary }: PointerEvent, canDrag: boolean): void {
      wasDragged.current = false;
      // A second finger zooms.
      end();
      if (!canDrag || button !== 0 || !isPrimary) return;
      const left = currentTarget.closest('.diagram')?.getBoundingClientRect().left ?? 0;
      drag.current = { pointerId, startX: clientX, left, hasMoved: false };
      currentTarget.setPointerCapture(pointerId);
    },
    move: ({ pointerId, clientX }: PointerEvent): void => {
      const [held, canvas] = [drag.current, drawing.current];
      if (held?.pointerId !== pointerId || canvas === undefined) return;
      held.hasMoved ||= Math.abs(clientX - held.startX) >= DRAG_PX;
      if (!held.hasMoved) return;
      wasDragged.current = true;
      const atUs = Math.min(canvas.momentAt(clientX - held.left), canvas.endUs);
      canvas.hold(atUs);
      onMoment(atUs, true);
    },
    end,
  };
}
