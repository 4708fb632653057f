import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { examine } from '../core/exam.ts';
import { type Program, ProgramError } from '../core/program/protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { loadGoProgram } from './go-lab/node-host.ts';
import { BuildError } from './script-file.ts';
import { loadScriptProgram } from './thread-script.ts';
import { SHARED, type StepRequest, type StepResult, type ThreadMessage, type ThreadTask } from './thread-protocol.ts';

// The entry of the thread in which the exam runs. The main thread stays free to end it.

const post = (message: ThreadMessage): void => parentPort?.postMessage(message);

/** The simulator cannot wait for promises, so this thread blocks while the main thread talks to the process. */
function processProgram({ port, shared }: ThreadTask): Program {
  const receive: (from: typeof port) => { readonly message: StepResult } | undefined = receiveMessageOnPort;
  return {
    renew: () => port.postMessage('renew'),
    step: (node, line) => {
      Atomics.store(shared, SHARED.hasResult, 0);
      port.postMessage({ node, line } satisfies StepRequest);
      // The notification of the previous step can come late, and wake this thread too early.
      while (Atomics.load(shared, SHARED.hasResult) === 0) Atomics.wait(shared, SHARED.hasResult, 0);
      const result = receive(port)?.message;
      if (result === undefined) throw new Error('The main thread has sent no result.');
      if ('answer' in result) return result;
      throw new ProgramError(result.kind, result.message, result.prints);
    },
  };
}

/** Shows the main thread which step is running. */
function watched(program: Program, { shared, fatalSteps }: ThreadTask): Program {
  const keys = new Map<NodeId, number>();
  return {
    renew: () => program.renew?.(),
    step: (node, line, shouldLocate) => {
      let key = /^\{"now":\d+,"start"/.test(line) ? 0 : (keys.get(node) ?? 0);
      for (let at = 0; at < line.length; at += 1) key = Math.imul(key ^ line.charCodeAt(at), 0x01_00_01_93);
      keys.set(node, key);
      const fault = fatalSteps.get(key);
      if (fault !== undefined) throw new ProgramError(fault.kind, fault.message, [], true);
      Atomics.store(shared, SHARED.key, key);
      Atomics.add(shared, SHARED.turns, 1);
      try {
        return program.step(node, line, shouldLocate);
      } finally {
        Atomics.add(shared, SHARED.turns, 1);
      }
    },
  };
}

function run(task: ThreadTask): void {
  try {
    const { code } = task;
    const program =
      code === undefined
        ? processProgram(task)
        : typeof code === 'string'
          ? loadScriptProgram(code)
          : loadGoProgram(code);
    for (const event of examine(watched(program, task), task.options, () => performance.now())) post(event);
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    post({ type: 'refused', reason: 'does-not-start', message: error.message });
  }
  post({ type: 'done' });
}

Reflect.apply(run, undefined, [workerData]);
