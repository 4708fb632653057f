import { MessageChannel, Worker } from 'node:worker_threads';
import { durationOf, oneLine } from '../../base/text.ts';
import type { ExamEvent, ExamOptions } from '../../exam/exam.ts';
import { NodeProcesses } from './node-processes.ts';
import { SHARED, type StepRequest, type ThreadMessage, type ThreadTask } from './thread-protocol.ts';

export interface ExamRun {
  /** A file in TypeScript or JavaScript, or a command with its arguments. */
  readonly program: { readonly script: string } | { readonly command: readonly string[] };
  readonly options: ExamOptions;
  /** The real time for one step. */
  readonly stepMs: number;
  /** The built exam-thread.ts. */
  readonly thread: URL;
  readonly signal: AbortSignal;
  readonly onEvent: (event: ExamEvent) => void;
}

/** A command may build its program first. */
const START_FACTOR = 12;
const WATCH_MS = 100;
const HEAP_MB = 400;
/** A step that hangs can be met in the survey, in a scenario and while shrinking. A program that needs more threads is not deterministic. */
const MAX_THREADS = 6;

/** Runs the exam in a thread. If a step hangs or ends the thread, a new one continues, and fails at that step. Leaves no process behind. */
export async function runExam(run: ExamRun): Promise<void> {
  const fatalSteps = new Map<number, string>();
  const endMs = performance.now() + run.options.budgetMs;
  let { checks, explained } = run.options;
  const onEvent = (event: ExamEvent): void => {
    if (event.type === 'result') checks = checks.filter((id) => id !== event.id);
    if (event.type === 'result' && event.outcome.type === 'failed') explained = [...explained, event.outcome.rule];
    run.onEvent(event);
  };
  for (let threads = 1; ; threads += 1) {
    const options = { ...run.options, checks, explained, budgetMs: Math.max(0, endMs - performance.now()) };
    const fatal = await runThread({ ...run, options, onEvent }, fatalSteps);
    if (fatal === undefined) return;
    fatalSteps.set(fatal.key, fatal.words);
    if (threads === MAX_THREADS) {
      run.onEvent({
        type: 'refused',
        reason: 'not-deterministic',
        message: `The program ${fatal.words}, each time in another step.`,
      });
      return;
    }
  }
}

interface FatalStep {
  readonly key: number;
  readonly words: string;
}

async function runThread(run: ExamRun, fatalSteps: ThreadTask['fatalSteps']): Promise<FatalStep | undefined> {
  const { program, options, signal, stepMs } = run;
  const shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(SHARED).length));
  const { port1: own, port2: port } = new MessageChannel();
  const task: ThreadTask = {
    script: 'script' in program ? program.script : undefined,
    options,
    shared,
    port,
    fatalSteps,
  };
  const processes = new NodeProcesses('command' in program ? program.command : []);
  const killAll = (): void => processes.killAll();
  process.on('exit', killAll);
  // What a script writes past `console` must not mix with our output.
  const worker = new Worker(run.thread, {
    workerData: task,
    transferList: [port],
    stdout: true,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  worker.stdout.resume();
  let watchdog: NodeJS.Timeout | undefined;
  try {
    return await new Promise<FatalStep | undefined>((resolve, reject) => {
      const endInStep = (words: string, otherwise: Error): void =>
        Atomics.load(shared, SHARED.turns) % 2 === 1
          ? resolve({ key: Atomics.load(shared, SHARED.key), words })
          : reject(otherwise);
      own.on('message', ({ node, line }: StepRequest) => {
        processes.step(node, line).then((result) => {
          own.postMessage(result);
          Atomics.store(shared, SHARED.hasResult, 1);
          Atomics.notify(shared, SHARED.hasResult);
        }, reject);
      });
      worker.on('message', (message: ThreadMessage) =>
        message.type === 'done' ? resolve(undefined) : run.onEvent(message),
      );
      worker.on('error', (error) => endInStep(`uses more than ${HEAP_MB} MB of memory`, error));
      worker.on('exit', (code) =>
        endInStep(`exits with code ${code}`, new Error('The thread of the exam has ended early.')),
      );
      if (signal.aborted) resolve(undefined);
      signal.addEventListener('abort', () => resolve(undefined), { once: true });
      // Ticks are counted, so that time in which this process did not run does not count against the program.
      let [turns, ticks] = [0, 0];
      watchdog = setInterval(() => {
        const present = Atomics.load(shared, SHARED.turns);
        [turns, ticks] = [present, present === turns && present % 2 === 1 ? ticks + 1 : 0];
        const limitMs = stepMs * (processes.isStarting || turns === 1 ? START_FACTOR : 1);
        if (ticks * WATCH_MS < limitMs) return;
        const print = processes.lastPrint === undefined ? '' : `; its last line is "${oneLine(processes.lastPrint)}"`;
        resolve({
          key: Atomics.load(shared, SHARED.key),
          words: `gives no answer within ${durationOf(limitMs * 1_000)}${print}`,
        });
      }, WATCH_MS);
    });
  } finally {
    clearInterval(watchdog);
    own.close();
    killAll();
    process.off('exit', killAll);
    await worker.terminate();
  }
}
