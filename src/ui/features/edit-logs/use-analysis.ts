import { useEffect, useState } from 'react';
import { errorMessage } from '../../../core/base/errors.ts';
import { runJob } from '../../../play/control/jobs/run-jobs.ts';
import type { Analysis } from '../../../learn/typed-logs/analyze.ts';
import type { Position } from '../../../learn/typed-logs/position.ts';

export interface Analyzed {
  readonly position: Position;
  readonly analysis: Analysis;
}

type Outcome = Analyzed | { readonly position: Position; readonly error: string };

/** Keys that come faster than this start no worker, in milliseconds. */
const TYPING_GAP_MS = 30;

const startWorker = (): Worker =>
  new Worker(new URL('../../../../workers/analysis-worker.ts', import.meta.url), { type: 'module', name: 'analysis' });

/** Analyzes the position in a worker, which ends when the position changes. Until it answers, the result is that of an earlier position. */
export function useAnalysis(position: Position | undefined): Outcome | undefined {
  const [outcome, setOutcome] = useState<Outcome>();
  useEffect(() => {
    if (position === undefined) return undefined;
    const changed = new AbortController();
    const { signal } = changed;
    const timer = setTimeout(() => {
      runJob<never, Analysis>(position, { subject: 'The search', startWorker, signal }).then(
        (analysis) => setOutcome({ position, analysis }),
        (error: unknown) => signal.aborted || setOutcome({ position, error: errorMessage(error) }),
      );
    }, TYPING_GAP_MS);
    return () => {
      clearTimeout(timer);
      changed.abort();
    };
  }, [position]);
  return outcome;
}
