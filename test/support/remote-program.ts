import type { RemoteProgram } from '../../src/exam/core/program/protocol.ts';
import type { Traits } from '../../src/exam/core/subject.ts';
import { programOf } from '../exam/subjects.ts';

/** Those of examples/raft.ts. */
export const exampleTraits: Traits = {
  mapping: {},
  shifts: { log: 0, vote: 0, apply: 0 },
  electionMs: 300,
  reportsLog: true,
};

/** Runs the nodes in this thread, and answers with promises. */
export function inProcess(source: string): RemoteProgram {
  const program = programOf(source);
  return { step: async (node, line) => program.step(node, line), stop: () => undefined, dispose: () => undefined };
}
