import { checkTimeline } from '../../src/core/check/check-timeline.ts';
import { recordRun } from '../../src/core/sim/simulator.ts';
import { type Excerpt, excerptOf, type ExportFilter } from '../../src/core/timeline/export/excerpt.ts';
import { createReport, type Report } from '../../src/play/reports/report.ts';
import type { Run } from '../../src/core/run/run.ts';
import { Timeline } from '../../src/core/timeline/timeline.ts';

export function finish<Result>(steps: Generator<unknown, Result, void>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Plays and checks a run, as `whitewater export` does. */
export function reportOn(
  run: Run,
  filter: ExportFilter = {},
): { report: Report; excerpt: Excerpt; timeline: Timeline } {
  const timeline = new Timeline(run.config, { maxEvents: 1_000_000 });
  timeline.append(recordRun(run));
  const checked = finish(checkTimeline(timeline, {}));
  const excerpt = excerptOf(timeline, filter, { seed: run.seed, untilUs: run.untilUs, checked });
  return { report: finish(createReport(excerpt)), excerpt, timeline };
}

/** All words of a report. */
export function printReport({ title, about, caveat, facts, episodes }: Report): string {
  return [
    `# ${title} (${about.join(', ')})`,
    ...(caveat === undefined ? [] : [caveat]),
    ...facts.map(({ subject, text }) => `${subject}: ${text}`),
    ...episodes.map(
      (episode) =>
        `${episode.number}. ${episode.title} [${episode.label}, ${episode.time}]\n${episode.sentences.map((one) => `   ${one}`).join('\n')}`,
    ),
    '',
  ].join('\n');
}
