import type { ExamUpdate } from '../../../exam/browser/examiner.ts';
import { type Check, checks } from '../../../exam/core/checks.ts';
import type { Outcome } from '../../../exam/core/exam.ts';
import type { Traits } from '../../../exam/core/subject.ts';

/** The page's knowledge of an exam. */
export interface ExamState {
  /** Rises with each exam. */
  readonly count: number;
  readonly checks: readonly Check[];
  /** By id, in the order in which they came. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
  /** Outcomes of earlier code. They stand in for missing ones, so that the list does not flicker. */
  readonly earlier: ReadonlyMap<string, Outcome>;
  readonly running: { readonly id: string; readonly run?: number } | undefined;
  readonly isEnded: boolean;
  /** The reason why the exam has ended early. */
  readonly refusal:
    { readonly title: string; readonly message: string; readonly place?: string | undefined } | undefined;
  readonly traits: Traits | undefined;
}

export const noExam: ExamState = {
  count: 0,
  checks,
  outcomes: new Map(),
  earlier: new Map(),
  running: undefined,
  isEnded: false,
  refusal: undefined,
  traits: undefined,
};

const refusalTitles = {
  'does-not-start': 'The program does not start',
  'not-deterministic': 'The program is not deterministic',
  'not-understood': 'The exam does not understand a message',
};

export function takeUpdate(exam: ExamState, update: ExamUpdate): ExamState {
  switch (update.type) {
    case 'started': {
      const chosen = checks.filter(({ id }) => update.checks.includes(id));
      return {
        ...noExam,
        count: exam.count + 1,
        checks: chosen,
        earlier: new Map([...exam.earlier, ...exam.outcomes]),
      };
    }
    case 'surveyed':
      return { ...exam, traits: update.traits };
    case 'running':
      return { ...exam, running: update };
    case 'result':
      return { ...exam, outcomes: new Map([...exam.outcomes, [update.id, update.outcome]]) };
    case 'refused':
      return {
        ...exam,
        refusal: { title: refusalTitles[update.reason], message: update.message, place: update.place },
      };
    case 'broken':
      return {
        ...exam,
        running: undefined,
        isEnded: true,
        refusal: { title: 'The exam has stopped', message: update.message },
      };
    case 'ended':
      return { ...exam, running: undefined, isEnded: true };
  }
}

/** The check that the page shows: the one that a person has picked, or else the first that has failed. */
export function focusOf({ checks: chosen, outcomes }: ExamState, picked: string | undefined): Check | undefined {
  const id = picked ?? [...outcomes].find(([, { type }]) => type === 'failed')?.[0];
  return chosen.find((check) => check.id === id);
}

/** The line of the editor's file that the exam blames, and its sentence. */
export function faultOf({
  refusal,
  outcomes,
}: ExamState): { readonly line: number; readonly message: string } | undefined {
  const failures = [...outcomes.values()].flatMap((outcome) =>
    outcome.type === 'failed' ? [{ message: outcome.what, place: outcome.clues?.place }] : [],
  );
  for (const { message, place = '' } of refusal === undefined ? failures : [refusal, ...failures]) {
    const [file, line] = place.split(':');
    if (file === 'raft.ts' && line !== undefined) return { line: Number(line), message };
  }
  return undefined;
}
