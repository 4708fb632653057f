import { parentPort, workerData } from 'node:worker_threads';
import { errorMessage } from '../../core/base/errors.ts';
import { type Program, ProgramError } from '../core/program/protocol.ts';
import { loadScriptProgram } from './thread-script.ts';
import type { StepRequest, StepResult } from './thread-protocol.ts';

// The entry of the thread of one node of a script, outside the exam. Its data is the path of the script.

let program: Program | undefined;

function step({ node, line }: StepRequest): StepResult {
  try {
    program ??= loadScriptProgram(String(workerData));
    return program.step(node, line);
  } catch (error) {
    if (error instanceof ProgramError) return { kind: error.kind, message: error.message, prints: error.prints };
    return { kind: 'program-fails', message: `cannot run: ${errorMessage(error).replace(/\.$/, '')}`, prints: [] };
  }
}

parentPort?.on('message', (request: StepRequest) => parentPort?.postMessage(step(request)));
