import * as v from 'valibot';
import { QUESTIONS_PER_SET } from '../../../../learn/practice/question.ts';
import { webStorage } from '../../../../play/control/browser/stored-names.ts';
import type { Round } from './practice-address.ts';

export interface RoundProgress {
  /** The question shown, from 0. The result follows the last one. */
  readonly place: number;
  /** The choice for each question so far, or `shown` after _Show answer_. */
  readonly answers: readonly (number | 'shown')[];
}

export const NOT_BEGUN: RoundProgress = { place: 0, answers: [] };

const count = v.pipe(v.number(), v.integer(), v.minValue(0));
const storedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ place: count, answers: v.array(v.union([count, v.literal('shown')])) }),
  v.check(({ place, answers }) => place <= answers.length && answers.length <= QUESTIONS_PER_SET),
);

export function recallRound(round: Round): RoundProgress {
  const stored = v.safeParse(storedSchema, webStorage.practice(round.topic, round.seed).read());
  return stored.success ? stored.output : NOT_BEGUN;
}

export function rememberRound(round: Round, progress: RoundProgress): void {
  webStorage.practice(round.topic, round.seed).write(JSON.stringify(progress));
}
