import { type RefObject, useImperativeHandle } from 'react';
import type { StageLayout } from './geometry.ts';
import { useMotion } from './motion.ts';

export type FindMarks = ReturnType<typeof useMotion>;

interface MotionLayerProps {
  readonly layout: StageLayout;
  readonly canvas: RefObject<HTMLCanvasElement | null>;
  readonly zoom: number;
  /** Gets the function that gives the places of the messages. */
  readonly marksRef: RefObject<FindMarks | null>;
}

/** Draws the messages and timers of the stage. The first picture has neither, so this part loads after it. */
export function MotionLayer({ layout, canvas, zoom, marksRef }: MotionLayerProps): null {
  const findMarks = useMotion(layout, canvas, zoom);
  useImperativeHandle(marksRef, () => findMarks, [findMarks]);
  return null;
}
