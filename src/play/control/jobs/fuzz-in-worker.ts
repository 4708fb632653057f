import type { FuzzProgress, FuzzResult, FuzzSettings } from '../../../core/sim/fuzz/play-seeds.ts';
import { runJob } from './run-jobs.ts';

export type { Counterexample, FuzzSettings, FuzzTotals } from '../../../core/sim/fuzz/play-seeds.ts';

/** Fuzzes in a worker until it finds a failing seed, or has played all seeds. */
export function fuzzInWorker(
  settings: FuzzSettings,
  onProgress: (progress: FuzzProgress) => void,
  signal: AbortSignal,
): Promise<FuzzResult> {
  return runJob(settings, {
    subject: 'The fuzzer',
    startWorker: () =>
      new Worker(new URL('../../../../workers/fuzz-worker.ts', import.meta.url), { type: 'module', name: 'fuzz' }),
    signal,
    onProgress,
  });
}
