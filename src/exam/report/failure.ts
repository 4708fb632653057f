import type { NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { TIMELINE_VERSION, type TimelineHeader } from '../../timeline/export/ndjson.ts';
import type { Run } from '../../timeline/run/run.ts';
import { type ExamPlay, invariantsOf } from '../exam-play.ts';
import { type ExamRuleId, examRules, type Finding } from '../rules/exam-rules.ts';
import type { Subject } from '../subject.ts';
import { type FailureStep, tellSteps } from './failure-steps.ts';

/** A broken rule, explained. */
export interface ExamFailure {
  readonly rule: ExamRuleId;
  readonly node: NodeId;
  /** What happened. */
  readonly what: string;
  /** The place in the paper. */
  readonly source: string;
  /** The rule of the paper, as a sentence. */
  readonly requirement: string;
  readonly cause: string;
  readonly seed: number;
  readonly nodes: number;
  /** The shortest run that was found. */
  readonly steps: readonly FailureStep[];
  /** The last prints of the program in that run. */
  readonly prints: readonly FailureStep[];
  /** The run as a timeline file. It has events only, so it opens without the program. */
  readonly timeline: string;
}

/** A stall repeats itself, so its middle is left out. */
const MAX_STEPS = 40;
const MAX_PRINTS = 12;

export function describeFailure(
  subject: Subject,
  run: Run,
  play: ExamPlay,
  { rule, node, what }: Finding,
): ExamFailure {
  const { source, rule: requirement, cause } = examRules[rule];
  const { seed, config } = run;
  const atUs = play.events.at(-1)?.atUs ?? 0;
  const told = tellSteps(config, play.events, play.steps);
  const gap = { atUs: told[MAX_STEPS - 6]?.atUs ?? 0, text: `(${told.length - MAX_STEPS + 1} more steps)` };
  const steps = told.length > MAX_STEPS ? [...told.slice(0, MAX_STEPS - 6), gap, ...told.slice(-5)] : told;
  const prints = play.events.flatMap(({ atUs: printedUs, actor, event }) =>
    event.type === 'note' ? [{ atUs: printedUs, node: actor, text: event.text }] : [],
  );
  const header: TimelineHeader = {
    format: 'whitewater-timeline',
    version: TIMELINE_VERSION,
    seed,
    config,
    firstIndex: 0,
    dropped: 0,
    remark: `The exam has found: ${what} ${requirement} (${source})`,
    invariants: invariantsOf(subject),
  };
  const verdict: TimelineEvent = { atUs, actor: node, event: { type: 'note', text: what } };
  return {
    rule,
    node,
    what,
    source,
    requirement,
    cause,
    seed,
    nodes: config.nodes,
    steps: [...steps, { atUs, node, text: what }],
    prints: prints.slice(-MAX_PRINTS),
    timeline: [header, ...play.events, verdict].map((line) => `${JSON.stringify(line)}\n`).join(''),
  };
}
