import { findHandStartUs } from '../../../core/timeline/view/move-columns.ts';
import { COLUMN_US } from '../../../core/timeline/view/outline.ts';
import { type Spacing, toSpaced } from '../../../core/timeline/view/spacing.ts';
import type { TimeWindow } from './time-window.ts';

const MIN_COLUMN_PX = 14;
/** The window grows by this many columns at once, so that the picture stands still during most moves. */
const GROWTH = 6;

/** The default window of a run that ends by hand: as many of its last moves as fit. Undefined if it ends on the running clock. */
export function fitMoves(spacing: Spacing, endUs: number, widthPx: number): TimeWindow | undefined {
  const handUs = findHandStartUs(spacing, endUs);
  if (handUs === undefined) return undefined;
  const startUs = toSpaced(spacing, handUs);
  const used = Math.round((toSpaced(spacing, endUs) - startUs) / COLUMN_US);
  const columns = GROWTH * Math.max(2, Math.floor(used / GROWTH) + 1);
  const hidden = Math.max(0, columns - Math.max(2 * GROWTH, Math.floor(widthPx / MIN_COLUMN_PX)));
  return { fromUs: startUs + hidden * COLUMN_US, toUs: startUs + columns * COLUMN_US, follows: true, isDefault: true };
}
