import type { MessagePort } from 'node:worker_threads';
import type { ExamEvent, ExamOptions } from '../core/exam.ts';
import type { GoBinary } from '../core/go-lab/go-program.ts';
import type { ProgramError } from '../core/program/protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';

/** The data with which the thread of an exam starts. */
export interface ThreadTask {
  /** The file of a script, or a built lab. Undefined: the main thread runs the processes of a command. */
  readonly code: string | GoBinary | undefined;
  readonly options: ExamOptions;
  /** Has the fields of {@link SHARED}. */
  readonly shared: Int32Array;
  /** Carries {@link StepRequest}s, and their results. `'renew'` ends all processes. */
  readonly port: MessagePort;
  /** Steps that have ended an earlier thread, by their keys. They fail at once this time. */
  readonly fatalSteps: ReadonlyMap<number, Fault>;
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

/** The fields of a {@link ProgramError}, which cannot pass between threads. */
export type Fault = Pick<ProgramError, 'kind' | 'message'>;

export type StepResult = { readonly prints: readonly string[] } & ({ readonly answer: string } | Fault);

export type ThreadMessage = ExamEvent | { readonly type: 'done' };
