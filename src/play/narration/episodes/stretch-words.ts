import { durationOf } from '../../../core/base/text.ts';
import { markDoubts } from '../../../core/timeline/describe/words.ts';
import type { Doubts } from '../../../core/timeline/events/outage-types.ts';
import { timesOf } from '../names/report-names.ts';
import { lengthOf, type Stretch } from './stretches.ts';

export function tellTotal(stretches: readonly Stretch[], endUs: number, doubts: Doubts = {}): string {
  return markDoubts(durationOf(stretches.reduce((sum, one) => sum + lengthOf(one, endUs), 0)), doubts);
}

/** `nameCount` words the number of several stretches. */
export function tellStretches(
  stretches: readonly Stretch[],
  endUs: number,
  doubts: Doubts = {},
  nameCount = timesOf,
): string {
  const total = tellTotal(stretches, endUs, doubts);
  const isOpen = stretches.some(({ end }) => end === undefined);
  if (stretches.every(({ start }) => start.atUs >= endUs)) return 'at the end';
  if (stretches.length === 1) {
    return isOpen && (doubts.isEstimate ?? doubts.isLowerBound) === undefined
      ? `for the last ${total}`
      : `for ${total}`;
  }
  return `${nameCount(stretches.length)}, for ${total} in total`;
}
