import type { ExportFilter } from '../../../core/timeline/export/excerpt.ts';
import { countOf } from '../../../core/base/text.ts';
import { NO_STRETCH } from './picture-options.tsx';

/** Says why a filter selects no time of a run that ends at `endUs`. A report needs more than one moment. */
export function describeEmptyTime(
  { fromUs, toUs }: ExportFilter,
  endUs: number,
  isReport: boolean,
): string | undefined {
  const isEmpty = (untilUs: number): boolean => (isReport ? (fromUs ?? 0) >= untilUs : (fromUs ?? 0) > untilUs);
  if (toUs !== undefined && isEmpty(toUs)) return NO_STRETCH;
  if (fromUs === undefined || !isEmpty(endUs)) return undefined;
  return `The run ends at ${countOf(Math.floor(endUs / 1_000))} ms. Choose an earlier start.`;
}
