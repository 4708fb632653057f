import type { ExamEvent, ExamOptions } from '../core/exam.ts';
import type { GoBinary } from '../core/go-lab/go-program.ts';
import type { ProgramError, ProgramOutput } from '../core/program/protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';

/** The name of the editor's file, in errors and on the disk. */
export const SOURCE_NAME = 'raft.ts';

/** A worker in the sandbox runs one exam, or one node: it loads the source or the WebAssembly, and then gets steps. */
export type SandboxRequest =
  | { readonly type: 'examine'; readonly source: string; readonly options: ExamOptions }
  | { readonly type: 'load'; readonly source: string }
  | { readonly type: 'load-go'; readonly binary: GoBinary }
  | { readonly type: 'step'; readonly node: NodeId; readonly line: string };

export type SandboxMessage =
  | ExamEvent
  /** `alive`: the worker has started, or the steps of a long check still end. */
  | { readonly type: 'alive' }
  | { readonly type: 'ended' }
  | ({ readonly type: 'answer' } & ProgramOutput)
  | ({ readonly type: 'error' } & Pick<ProgramError, 'kind' | 'message' | 'prints'>);

/** An error outside the steps of the program. It ends the request. */
export interface SandboxFault {
  readonly type: 'broken';
  readonly message: string;
}
