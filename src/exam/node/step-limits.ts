import { type MessagePort, Worker } from 'node:worker_threads';
import { errorMessage } from '../../base/errors.ts';
import { durationOf, oneLine } from '../../base/text.ts';
import type { Fault } from './thread-protocol.ts';

// The limits of time and memory for a step of a program.

/** The first step gets this multiple of the time, because a command may build its program first. */
export const START_FACTOR = 12;
const HEAP_MB = 400;
const TICK_MS = 100;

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
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  worker.stdout.resume();
  return worker;
}

/** The fault of a script whose thread has ended with this error or exit code. */
export function faultOfThread(end: unknown): Fault {
  const kind = 'program-fails';
  if (typeof end === 'number') return { kind, message: `exits with code ${end}` };
  const isMemory = end instanceof Error && 'code' in end && end.code === 'ERR_WORKER_OUT_OF_MEMORY';
  return {
    kind,
    message: isMemory ? `uses more than ${HEAP_MB} MB of memory` : `throws "${oneLine(errorMessage(end))}"`,
  };
}

interface RunningStep {
  /** Differs from step to step. */
  readonly turn: number;
  readonly limitMs: number;
  /** Continues the sentence about a hang. */
  readonly hint: string;
}

/** Calls `onHang` while one step has run for longer than its limit. Returns the interval to clear. */
export function watchSteps(present: () => RunningStep | undefined, onHang: (fault: Fault) => void): NodeJS.Timeout {
  let turn: number | undefined;
  // Ticks are counted, so that time in which this process did not run does not count against the program.
  let ticks = 0;
  return setInterval(() => {
    const step = present();
    [turn, ticks] = [step?.turn, step?.turn === turn ? ticks + 1 : 0];
    if (step === undefined || ticks * TICK_MS < step.limitMs) return;
    onHang({
      kind: 'program-hangs',
      message: `gives no answer within ${durationOf(step.limitMs * 1_000)}${step.hint}`,
    });
  }, TICK_MS);
}
