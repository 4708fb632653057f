import { type Column, listColumns } from '../../../core/timeline/view/move-columns.ts';
import type { Spacing } from '../../../core/timeline/view/spacing.ts';
import type { Stretch } from './draw-picture.tsx';

/** How long a frame of the running clock is shown. Browsers slow down animations with less than 20 ms. */
const FRAME_MS = 60;
/** A move by hand is one frame, at any speed. */
const MOVE_MS = 1_000;
export const MAX_FRAMES = 200;

export interface Animated extends Stretch {
  /** Virtual time per time shown. */
  readonly speed: number;
}

interface Frame {
  readonly shownUs: number;
  readonly lastsMs: number;
}

/** How long the animation lasts, in milliseconds. */
export function measureAnimation(spacing: Spacing, stretch: Animated): number {
  const { fromUs, toUs, speed } = stretch;
  const columns = listColumns(spacing, stretch);
  const handUs = columns.reduce((sum, one) => sum + Math.min(one.toUs, toUs) - Math.max(one.fromUs, fromUs), 0);
  return (toUs - fromUs - handUs) / speed / 1_000 + columns.length * MOVE_MS;
}

/** Throws if the animation would be empty or too long. */
export function listFrames(spacing: Spacing, stretch: Animated): readonly Frame[] {
  const { fromUs, toUs, speed } = stretch;
  const columns = listColumns(spacing, stretch);
  const frames: Frame[] = [];
  for (let [shownUs, next] = [fromUs, 0]; frames.length <= MAX_FRAMES;) {
    const column: Column | undefined = columns[next];
    if (column !== undefined && column.fromUs <= shownUs) {
      frames.push({ shownUs: Math.min(column.toUs - 1, toUs), lastsMs: MOVE_MS });
      [shownUs, next] = [column.toUs + 1, next + 1];
    } else if (shownUs <= toUs) {
      frames.push({ shownUs, lastsMs: FRAME_MS });
      shownUs += FRAME_MS * 1_000 * speed;
    } else break;
  }
  if (frames.length < 2) throw new RangeError('The end must be after the start.');
  if (frames.length <= MAX_FRAMES) return frames;
  const limit = `${(MAX_FRAMES * FRAME_MS) / 1_000} s${columns.length > 0 ? ` of the running clock or ${MAX_FRAMES} moves` : ''}`;
  const seconds = Math.round(measureAnimation(spacing, stretch) / 1_000);
  throw new RangeError(
    `The animation would last ${seconds} s, and the limit is ${limit}. Choose less time or a higher speed.`,
  );
}
