import type { LabTask, LabReport } from '../../lab/experiments.ts';
import type { FuzzUpdate, FuzzSettings, FuzzTotals } from '../../sim/fuzz/play-seeds.ts';

export {
  type Experiment,
  type ExperimentName,
  experimentNames,
  experiments,
  isExperimentName,
  type LabCase,
  type LabSample,
  type LabSettings,
  runOfSample,
  SEEDS,
  settingsOf,
  stretchOfPaper,
  withRegions,
} from '../../lab/experiments.ts';
export { describeConditions, findOwnError, findOwnWarnings } from '../../lab/conditions.ts';
export { regionsConfig } from '../../lab/regions-config.ts';
export { STALL_MODEL } from '../../lab/needless-elections.ts';
export {
  csvOf,
  explainDashes,
  figuresOf,
  hasStalls,
  noteOf,
  summarize,
  type Summary,
  tableOf,
} from '../../lab/summary.ts';

/** Two, because the cluster on the page needs the other processors. */
const WORKERS = 2;

/** Plays an experiment in workers. Calls `onFailure` if one of them fails. Returns a function that stops them. */
export function startLabWorkers(
  { name, settings }: Pick<LabTask, 'name' | 'settings'>,
  onReport: (report: LabReport) => void,
  onFailure: (reason: string) => void,
): () => void {
  const workers = Array.from({ length: WORKERS }, (_, place) => {
    // Vite bundles a worker only if the URL is an argument of its constructor.
    const worker = new Worker(new URL('../../../workers/lab-worker.ts', import.meta.url), {
      type: 'module',
      name: `lab-${place + 1}`,
    });
    const task: LabTask = { name, settings, first: place + 1, step: WORKERS };
    worker.addEventListener('message', ({ data }: MessageEvent<LabReport>) => {
      running -= data.isDone ? 1 : 0;
      onReport({ ...data, isDone: running === 0 });
    });
    worker.addEventListener('error', (event) => {
      stop();
      // A worker that could not be loaded reports a plain event, without a message.
      const reason = event instanceof ErrorEvent && event.message !== '' ? event.message : 'it could not be loaded';
      onFailure(`A worker of the lab failed: ${reason}.`);
    });
    worker.postMessage(task);
    return worker;
  });
  let running = workers.length;
  const stop = (): void => {
    for (const worker of workers) worker.terminate();
  };
  return stop;
}

export type { FuzzSettings, FuzzTotals, Counterexample } from '../../sim/fuzz/play-seeds.ts';

/** `broken` means that the worker failed. */
type FuzzReport = FuzzUpdate | { readonly type: 'broken'; readonly description: string };

/** Fuzzes in a worker until it finds a failing seed. Returns a function that stops it. */
export function startFuzzWorker(settings: FuzzSettings, onReport: (report: FuzzReport) => void): () => void {
  // Vite bundles a worker only if the URL is an argument of its constructor.
  const worker = new Worker(new URL('../../../workers/fuzz-worker.ts', import.meta.url), {
    type: 'module',
    name: 'fuzz',
  });
  const stop = (): void => worker.terminate();
  worker.addEventListener('message', ({ data }: MessageEvent<FuzzUpdate>) => {
    if (data.type === 'found' || data.type === 'exhausted') stop();
    onReport(data);
  });
  worker.addEventListener('error', (event) => {
    stop();
    // A worker that could not be loaded reports a plain event, without a message.
    const reason = event instanceof ErrorEvent && event.message !== '' ? event.message : 'it could not be loaded';
    onReport({ type: 'broken', description: `The fuzzing worker failed: ${reason}.` });
  });
  worker.postMessage(settings);
  return stop;
}

export const nothingPlayed: FuzzTotals = { seeds: 0, playedUs: 0 };
