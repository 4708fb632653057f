import type { ExamEvent, Outcome } from '../core/exam.ts';
import type { RemoteProgram } from '../core/program/protocol.ts';

export type ExamUpdate =
  /** An exam begins. Earlier results are outdated. */
  | { readonly type: 'started'; readonly checks: readonly string[] }
  | ExamEvent
  | { readonly type: 'ended' }
  /** The examiner itself has failed. `message` says what to do. */
  | { readonly type: 'broken'; readonly message: string };

/** Examines one program for the page: the editor's in a sandbox, or one on the disk in `whitewater test --watch`. */
export interface Examiner {
  /** A new listener first gets the updates of the present exam. Returns a function that ends this. */
  subscribe(listener: (update: ExamUpdate) => void): () => void;
  runAgain(): void;
  /** Runs one check beside the exam, so that its outcome has a picture. Rejects with a sentence. */
  explain(id: string): Promise<Outcome>;
  /** Resolves to a function that gives new nodes of the program. If they run in the page, later changes do not reach them. */
  keepProgram(): Promise<() => RemoteProgram>;
}

/** The examiner of the `whitewater test --watch` that serves this page. */
export interface WatchExaminer extends Examiner {
  /** The file, folder or command, as the person typed it. */
  readonly name: string;
  /** `TypeScript`, `Go`, `A command`. */
  readonly kind: string;
}
