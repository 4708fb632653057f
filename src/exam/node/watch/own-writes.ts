import { extname } from 'node:path';
import type { FileChange } from './file-changes.ts';

/** A source that changes at the same moment of so many exams in a row is written by the program. */
const OWN_STREAK = 5;
const SAME_MOMENT_MS = 1_000;

/** `now`: a new exam begins. `later`: one follows the present exam. `never`: the program has written the file. */
export type Rerun = 'now' | 'later' | 'never';

export interface ExamMoment {
  /** Counts the exams. */
  readonly exam: number;
  /** The time since its start. */
  readonly atMs: number;
}

/** Tells the program's own writes from a person's, so that no program starts exams for ever. The system does not say who wrote. */
export class OwnWrites {
  /** The first change of a source in the last exam that saw one. */
  readonly #streaks = new Map<string, ExamMoment & { readonly length: number }>();

  /** `moment` is undefined if no node of the program has run since the last look at the files. */
  judge({ path, isSource, isNewOrGone }: FileChange, moment: ExamMoment | undefined): Rerun {
    // A program may give its file a new name each time.
    const key = isNewOrGone ? extname(path) : path;
    if (moment === undefined) {
      this.#streaks.delete(key);
      return 'now';
    }
    if (!isSource) return 'never';
    const length = this.#lengthAt(key, moment);
    if (length >= OWN_STREAK) return 'never';
    // One exam runs to its end first. A person who saves in a rhythm has a pause then.
    return length === OWN_STREAK - 1 ? 'later' : 'now';
  }

  #lengthAt(key: string, { exam, atMs }: ExamMoment): number {
    const last = this.#streaks.get(key);
    if (last?.exam === exam) return last.length;
    const continues = last?.exam === exam - 1 && Math.abs(last.atMs - atMs) <= SAME_MOMENT_MS + atMs / 10;
    const length = continues ? last.length + 1 : 1;
    this.#streaks.set(key, { exam, atMs, length });
    return length;
  }
}
