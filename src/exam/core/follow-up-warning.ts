import { listed } from '../../core/base/text.ts';
import type { Director } from './director.ts';
import { StandInError } from './program/protocol.ts';
import { type ExamRuleId, isWarning } from './rules/exam-rules.ts';
import { endFaults } from './scenarios/expectations.ts';
import { followUps } from './scenarios/follow-ups.ts';
import type { Warning } from './play-check.ts';
import { runTrial, type Trial } from './trial.ts';

export type Harm =
  | { readonly type: 'found'; readonly trial: Trial }
  /** `attempts` is a sentence. */
  | { readonly type: 'not-found'; readonly attempts: string }
  | { readonly type: 'not-tried' };

/** Plays the run up to a warning again, and then each of its follow-ups. One that is not reached counts as not tried. */
export function followUpWarning(rule: ExamRuleId, { node, atUs, run, plan }: Warning): Harm {
  const { isPartial, has } = plan.subject;
  if (!isWarning(rule) || isPartial || !has.replication) return { type: 'not-tried' };
  const start = { ...run, actions: run.actions.filter((action) => action.atUs <= atUs), untilUs: atUs + 1 };
  const attempts: string[] = [];
  for (const { play, attempt } of followUps[rule]) {
    const playFaults = (director: Director): void => {
      director.replay(start);
      endFaults(director);
      play(director, node);
    };
    try {
      const trial = runTrial({ ...plan, playFaults, situation: undefined, recovery: 'none' });
      if (trial.director.play.finding !== undefined) return { type: 'found', trial };
      if (trial.missing === undefined) attempts.push(attempt);
    } catch (error) {
      if (!(error instanceof StandInError)) throw error;
    }
  }
  if (attempts.length === 0) return { type: 'not-tried' };
  return { type: 'not-found', attempts: `To turn this into harm, the exam ${listed(attempts)}. It found none.` };
}
