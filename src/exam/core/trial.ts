import type { Failure } from '../../sim/fuzz/play-checked.ts';
import { shrink } from '../../sim/fuzz/shrink.ts';
import type { Run } from '../../timeline/run/run.ts';
import { firstDifference } from './determinism.ts';
import { Director, NotReached } from './director.ts';
import { PlayEnded, type PlayOptions } from './exam-play.ts';
import { describeFailure, type ExamFailure } from './report/failure.ts';
import type { Finding } from './rules/exam-rules.ts';
import { recover } from './scenarios/expectations.ts';
import type { Subject } from './subject.ts';

/** A play that has ended. */
export interface Trial {
  readonly director: Director;
  readonly hasWrites: boolean;
  /** The missing event, if the scenario did not reach its situation. */
  readonly missing: string | undefined;
  /** The run up to the end of the faults, if the play came that far. */
  readonly faults: Run | undefined;
}

/** Plays the faults, and then lets the cluster recover. It must do so even if the faults did not go as planned. */
export function runTrial(
  options: PlayOptions,
  hasWrites: boolean,
  playFaults: (director: Director) => void,
  idlePpm?: number,
): Trial {
  const director = new Director(options, idlePpm);
  let missing: string | undefined;
  let faults: Run | undefined;
  untilEnded(() => {
    try {
      playFaults(director);
    } catch (error) {
      if (!(error instanceof NotReached)) throw error;
      missing = error.message;
    }
    faults = director.run;
    recover(director, hasWrites);
  });
  return { director, hasWrites, missing, faults };
}

export function untilEnded(play: () => void): void {
  try {
    play();
  } catch (error) {
    if (!(error instanceof PlayEnded)) throw error;
  }
}

/** Programs need not work with fewer nodes. */
const MIN_NODES = 3;

/** A play, and the finding that has ended it. */
interface Failed {
  readonly director: Director;
  readonly finding: Finding & { readonly atUs: number };
}

/** Shrinks the run of a trial that has failed, and explains it. Returns a sentence if the failure is not deterministic. */
export function explainTrial(
  subject: Subject,
  trial: Trial,
  shouldStop: () => boolean,
): ExamFailure | string | undefined {
  const { director, faults, hasWrites } = trial;
  const { run, isJudged } = director;
  const { finding } = director.play;
  if (finding === undefined) return undefined;
  const optionsOf = ({ seed, config }: Run): PlayOptions => ({ subject, seed, config, isJudged });
  const replay = (one: Run): Director => {
    const again = new Director(optionsOf(one));
    untilEnded(() => again.replay(one));
    return again;
  };
  const whole = { ...run, untilUs: run.untilUs + 1 };
  const replayed = replay(whole);
  if (replayed.play.finding?.rule !== finding.rule) {
    const difference = firstDifference(director.play.exchanges, replayed.play.exchanges);
    if (difference !== undefined) return difference;
  }
  // No step breaks a rule in a stall. It shows only while the cluster is expected to recover.
  const isStall = replayed.play.finding === undefined;
  const start = isStall ? faults : whole;
  const play = (shorter: Run): Director =>
    isStall ? runTrial(optionsOf(shorter), hasWrites, (one) => one.replay(shorter)).director : replay(shorter);
  const shortest =
    start === undefined || finding.isCostly === true ? undefined : shortestFailure(start, finding, play, shouldStop);
  const shown = shortest ?? { director: replayed, finding };
  return describeFailure(subject, shown.director.run, shown.director.play, shown.finding);
}

/** Undefined if not even `start` breaks the rule. */
function shortestFailure(
  start: Run,
  { rule }: Finding,
  play: (run: Run) => Director,
  shouldStop: () => boolean,
): Failed | undefined {
  // The shrinker goes on from each run that fails, so the last of them is the shortest. Keeping its play saves playing it again.
  let last: Failed | undefined;
  const failureOf = (run: Run): Failure | undefined => {
    if (run.config.nodes < MIN_NODES) return undefined;
    const director = play(run);
    const { finding, events } = director.play;
    if (finding?.rule !== rule) return undefined;
    last = { director, finding };
    return { kind: 'invariant', name: rule, description: finding.what, atUs: finding.atUs, events: events.length };
  };
  const failure = failureOf(start);
  if (failure !== undefined) shrink(start, failure, { play: failureOf, shouldStop });
  return last;
}
