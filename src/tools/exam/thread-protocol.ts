import type { MessagePort } from 'node:worker_threads';
import type { ExamEvent, ExamOptions } from '../../exam/exam.ts';
import type { NodeId } from '../../raft/types.ts';

/** What the thread of an exam starts with. */
export interface ThreadTask {
  /** The file of a script. Undefined: the main thread runs the processes of a command. */
  readonly script: string | undefined;
  readonly options: ExamOptions;
  /** Has the fields of {@link SHARED}. */
  readonly shared: Int32Array;
  /** Carries {@link StepRequest}s, and their results. */
  readonly port: MessagePort;
  /** Steps that have ended an earlier thread, by their keys, with the words for what happened. They fail at once this time. */
  readonly fatalSteps: ReadonlyMap<number, string>;
}

export const SHARED = {
  /** Counts the starts and ends of steps, so it is odd during a step. */
  turns: 0,
  /** Names the present step by all inputs of its node since the start. */
  key: 1,
  /** 1 once the result of a process waits in the port. */
  hasResult: 2,
} as const;

export interface StepRequest {
  readonly node: NodeId;
  readonly line: string;
}

export type ThreadMessage = ExamEvent | { readonly type: 'done' };
