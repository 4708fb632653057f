import type { Story } from '../../../learn/stories/story.ts';
import { type Bookmark, NO_ANSWER } from './story-session.ts';

interface QuestionResult {
  readonly step: number;
  readonly question: string;
  readonly result: 'right' | 'wrong' | 'skipped';
}

export interface Score {
  readonly right: number;
  readonly total: number;
}

export function gradeAnswers({ steps }: Story, answers: Bookmark['answers']): readonly QuestionResult[] {
  return steps.flatMap(({ ask }, step) => {
    if (ask === undefined) return [];
    const given = answers[step] ?? NO_ANSWER;
    const result = given === NO_ANSWER ? 'skipped' : ask.answer.includes(given) ? 'right' : 'wrong';
    return { step, question: ask.question, result };
  });
}

/** Undefined if no question was answered, as in a talk. */
export function scoreOf(story: Story, answers: Bookmark['answers']): Score | undefined {
  const results = gradeAnswers(story, answers);
  if (results.every(({ result }) => result === 'skipped')) return undefined;
  return { right: results.filter(({ result }) => result === 'right').length, total: results.length };
}

/** Compares shares, because a release can change the number of questions. */
export function betterOf(earlier: Score | undefined, later: Score | undefined): Score | undefined {
  if (earlier === undefined || later === undefined) return later ?? earlier;
  return later.right * earlier.total >= earlier.right * later.total ? later : earlier;
}
