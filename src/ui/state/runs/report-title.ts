import { checkTimeline } from '../../../core/check/check-timeline.ts';
import { provenanceOf } from '../../../core/check/run-checker.ts';
import { excerptOf } from '../../../core/timeline/export/excerpt.ts';
import { createReport } from '../../../play/reports/report.ts';
import type { Playground } from '../store.ts';
import { finishInSlices } from '../../../play/control/run/time-slices.ts';
import { readWhole } from '../../../core/timeline/export/read-whole.ts';

/** The title of the report on the run so far. The checks run first, because the title tells of a violation. */
export async function findReportTitle({
  liveTimeline,
  seed,
  clock,
}: Pick<Playground, 'liveTimeline' | 'seed' | 'clock'>): Promise<string> {
  const whole = await finishInSlices(readWhole(liveTimeline));
  const checked = await finishInSlices(checkTimeline(whole, clock));
  const context = { seed, provenance: provenanceOf(clock), untilUs: clock.nowUs, checked };
  return (await finishInSlices(createReport(excerptOf(whole, {}, context)))).verdictFirstTitle;
}
