import type { TimelineEvent } from '../../../timeline/events/event.ts';
import { TIMELINE_VERSION, type TimelineHeader } from '../../../timeline/export/ndjson.ts';
import { describeRecordedFailure, type RecordedFailure } from '../../../timeline/describe/recorded-failure.ts';
import type { Run } from '../../../timeline/run/run.ts';
import { type ExamPlay, invariantsOf } from '../exam-play.ts';
import { examRules, type Finding } from '../rules/exam-rules.ts';
import type { Subject } from '../subject.ts';
import { type FailureStep, tellSteps } from './failure-steps.ts';

/** A run of the exam, to be read or watched. */
export interface Picture {
  readonly steps: readonly FailureStep[];
  /** The last prints of the program. */
  readonly prints: readonly FailureStep[];
  /** The events as a timeline file, which opens without the program. */
  readonly timeline: string;
  /** It plays the same only with the program. */
  readonly run: Run;
}

/** A stall repeats itself, so its middle is left out. */
const MAX_STEPS = 40;
const MAX_PRINTS = 12;

/** As much of a play as its picture needs. `caveat` goes with the failure into its timeline. */
export type Pictured = Pick<ExamPlay, 'events' | 'steps'> & { readonly caveat?: string };

/** A finding becomes the last step. */
export function pictureOf(subject: Pick<Subject, 'reportsLog'>, run: Run, play: Pictured, finding?: Finding): Picture {
  const { seed, config } = run;
  const told = tellSteps(config, play.events, play.steps);
  const gap = { atUs: told[MAX_STEPS - 6]?.atUs ?? 0, text: `(${told.length - MAX_STEPS + 1} more steps)` };
  const steps = told.length > MAX_STEPS ? [...told.slice(0, MAX_STEPS - 6), gap, ...told.slice(-5)] : told;
  const prints = play.events.flatMap(({ atUs, actor, event }) =>
    event.type === 'note' ? [{ atUs, node: actor, text: event.text }] : [],
  );
  const examFailure = finding && recordFailure(finding, play);
  const header: TimelineHeader = {
    format: 'whitewater-timeline',
    version: TIMELINE_VERSION,
    seed,
    config,
    firstIndex: 0,
    dropped: 0,
    origin: 'program',
    ...(examFailure && { remark: describeRecordedFailure(examFailure), examFailure }),
    invariants: invariantsOf(subject),
  };
  const last = examFailure ? [{ atUs: examFailure.atUs, node: examFailure.node, text: examFailure.what }] : [];
  const verdict = last.map(({ atUs, node, text }): TimelineEvent => ({
    atUs,
    actor: node,
    event: { type: 'note', text },
  }));
  return {
    steps: [...steps, ...last],
    prints: prints.slice(-MAX_PRINTS),
    timeline: [header, ...play.events, ...verdict].map((line) => `${JSON.stringify(line)}\n`).join(''),
    run,
  };
}

function recordFailure({ rule, what, node }: Finding, { events, caveat }: Pictured): RecordedFailure {
  const { rule: requirement, source } = examRules[rule];
  const atUs = events.at(-1)?.atUs ?? 0;
  return { rule, requirement, source, what, node, atUs, ...(caveat !== undefined && { caveat }) };
}
