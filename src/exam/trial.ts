import type { Failure } from '../sim/fuzz/play-checked.ts';
import { shrink } from '../sim/fuzz/shrink.ts';
import type { Run } from '../timeline/run/run.ts';
import { Director, NotReached } from './director.ts';
import { PlayEnded, type PlayOptions } from './exam-play.ts';
import { describeFailure, type ExamFailure } from './report/failure.ts';
import { recover } from './scenarios/expectations.ts';
import type { Subject } from './subject.ts';

/** A play that has ended. */
export interface Trial {
  readonly director: Director;
  readonly hasWrites: boolean;
  /** What did not happen, if the scenario did not reach its situation. */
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

function optionsOf(subject: Subject, { seed, config }: Run): PlayOptions {
  return { subject, seed, config, isJudged: true };
}

function replay(subject: Subject, run: Run): Director {
  const director = new Director(optionsOf(subject, run));
  untilEnded(() => director.replay(run));
  return director;
}

/** Programs need not work with fewer nodes. */
const MIN_NODES = 3;

/** Shrinks the run of a trial that has failed, and explains it. */
export function explainTrial(
  { director, faults, hasWrites }: Trial,
  shouldStop: () => boolean,
): ExamFailure | undefined {
  const { subject, run } = director;
  const { finding } = director.play;
  if (finding === undefined) return undefined;
  const whole = { ...run, untilUs: run.untilUs + 1 };
  const replayed = replay(subject, whole);
  // No step breaks a rule in a stall. It shows only while the cluster is expected to recover.
  const isStall = replayed.play.finding === undefined;
  const start = isStall ? faults : whole;
  const play = (shorter: Run): Director =>
    isStall
      ? runTrial(optionsOf(subject, shorter), hasWrites, (one) => one.replay(shorter)).director
      : replay(subject, shorter);
  let best = { director: replayed, finding };
  const failureOf = (shorter: Run): Failure | undefined => {
    if (shorter.config.nodes < MIN_NODES) return undefined;
    const played = play(shorter);
    const found = played.play.finding;
    if (found?.rule !== finding.rule) return undefined;
    best = { director: played, finding: found };
    return {
      kind: 'invariant',
      name: found.rule,
      description: found.what,
      atUs: found.atUs,
      events: played.play.events.length,
    };
  };
  const failure = start === undefined || finding.isCostly === true ? undefined : failureOf(start);
  if (start !== undefined && failure !== undefined) shrink(start, failure, { play: failureOf, shouldStop });
  return describeFailure(subject, best.director.run, best.director.play, best.finding);
}
