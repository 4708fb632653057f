import { type MessagePort, Worker } from 'node:worker_threads';
import { errorMessage } from '../../core/base/errors.ts';
import { durationOf, oneLine } from '../../core/base/text.ts';
import { MAX_MEMORY_MB } from '../core/program/script-program.ts';
import { OUT_OF_MEMORY } from './buffer-memory.ts';
import type { Fault } from './thread-protocol.ts';

// The limits of time and memory for a step of a program.

/** The first step gets this multiple of the time, because a command may build its program first. */
export const START_FACTOR = 12;
const TICK_MS = 50;

const outOfMemory: Fault = { kind: 'program-fails', message: `uses more than ${MAX_MEMORY_MB} MB of memory` };

/** Starts an entry of the bundle, whose files are all in one folder. */
export function startThread(
  entry: 'exam-thread' | 'node-thread',
  workerData: unknown,
  transferList: MessagePort[] = [],
): Worker {
  const file = `./${entry}.mjs`;
  const worker = new Worker(new URL(file, import.meta.url), {
    workerData,
    transferList,
    // A script can write past `console`. That must not mix with our output.
    stdout: true,
    resourceLimits: { maxOldGenerationSizeMb: MAX_MEMORY_MB },
  });
  worker.stdout.resume();
  return worker;
}

/** The fault of a script whose thread has ended with this error or exit code. */
export function faultOfThread(end: unknown): Fault {
  const kind = 'program-fails';
  if (end === OUT_OF_MEMORY) return outOfMemory;
  if (typeof end === 'number') return { kind, message: `exits with code ${end}` };
  const isMemory = end instanceof Error && 'code' in end && end.code === 'ERR_WORKER_OUT_OF_MEMORY';
  return isMemory ? outOfMemory : { kind, message: `throws "${oneLine(errorMessage(end))}"` };
}

interface RunningStep {
  /** Differs from step to step. */
  readonly turn: number;
  readonly limitMs: number;
  /** Continues the sentence about a hang. */
  readonly hint: string;
  /** Its memory is that of this process. A lab's is too, but it also grows while the engine compiles. */
  readonly isScript: boolean;
}

/** Calls `onFault` while one step exceeds its time or its memory. Returns the interval to clear. */
export function watchSteps(present: () => RunningStep | undefined, onFault: (fault: Fault) => void): NodeJS.Timeout {
  let turn: number | undefined;
  // Ticks are counted, so that time in which this process did not run does not count against the program.
  let ticks = 0;
  let firstBytes = 0;
  return setInterval(() => {
    const step = present();
    [turn, ticks] = [step?.turn, step?.turn === turn ? ticks + 1 : 0];
    if (step?.isScript === true) {
      // A thread can check its typed arrays only after a step.
      const bytes = process.memoryUsage.rss();
      if (ticks === 0) firstBytes = bytes;
      if (bytes - firstBytes > MAX_MEMORY_MB * 2 ** 20) return onFault(outOfMemory);
    }
    if (step === undefined || ticks * TICK_MS < step.limitMs) return;
    onFault({
      kind: 'program-hangs',
      message: `gives no answer within ${durationOf(step.limitMs * 1_000)}${step.hint}`,
    });
  }, TICK_MS);
}
