import { createStore } from 'zustand/vanilla';
import { errorMessage } from '../../../core/base/errors.ts';
import { answerOf, measurementOf } from '../../../lab/answers/answer.ts';
import type { Summary } from '../../../lab/summary.ts';
import { findOwnError } from '../../../lab/conditions.ts';
import { type ExperimentName, experiments, seedsOf } from '../../../lab/experiments.ts';
import type { LabCase, LabSample, LabSettings } from '../../../lab/lab-case.ts';
import { labRegionsStore } from '../../state/lab-regions.ts';
import { rememberLab } from './lab-memory.ts';
import { playInWorkers } from './play-in-workers.ts';

/** An experiment and its results. It goes on while another place is shown. */
export interface LabSession {
  readonly name: ExperimentName;
  readonly settings: LabSettings;
  readonly cases: readonly LabCase[];
  /** By case. */
  readonly samples: readonly (readonly LabSample[])[];
  readonly isRunning: boolean;
  /** True if a person or an error stopped it before its end. */
  readonly isStopped?: boolean;
  readonly problem?: string | undefined;
}

export const labStore = createStore<{ readonly session: LabSession | undefined }>(() => ({ session: undefined }));

/** The pause between two drawings. Reports can come faster than a slow machine draws, and would then block all input. */
const REDRAW_MS = 400;

let playing: AbortController | undefined;

/** Starts an experiment in place of the present one. */
export function startExperiment(name: ExperimentName, settings: LabSettings, addressProblem?: string): void {
  playing?.abort();
  rememberLab({ measured: { name, settings } });
  labRegionsStore.setState({ regions: settings.regions });
  const cases = experiments[name].cases(settings);
  const samples: LabSample[][] = cases.map(() => []);
  const show = (session: Partial<LabSession>): void =>
    labStore.setState({
      session: { name, settings, cases, samples: [...samples], isRunning: true, problem: addressProblem, ...session },
    });
  const error = findOwnError(name, settings);
  if (error !== undefined) return show({ isRunning: false, problem: error });
  // The tables of regions have workers of their own.
  if (name === 'regions') return show({ isRunning: false });
  show({});
  playing = new AbortController();
  const { signal } = playing;
  let redraw: ReturnType<typeof setTimeout> | undefined;
  const flush = (session: Partial<LabSession>): void => {
    clearTimeout(redraw);
    redraw = undefined;
    if (!signal.aborted) show(session);
  };
  playInWorkers(
    { name, settings },
    (report) => {
      for (const { place, sample } of report.samples) samples[place]?.push(sample);
      redraw ??= setTimeout(() => flush({}), REDRAW_MS);
    },
    signal,
  ).then(
    () => flush({ isRunning: false }),
    (failure: unknown) => flush({ isRunning: false, isStopped: true, problem: errorMessage(failure) }),
  );
}

export function stopExperiment(): void {
  playing?.abort();
  const { session } = labStore.getState();
  if (session !== undefined) labStore.setState({ session: { ...session, isRunning: false, isStopped: true } });
}

export function answerOfSession(
  { name, cases, isRunning, isStopped }: LabSession,
  summaries: readonly Summary[],
): string {
  return answerOf(name, measurementOf(cases, summaries), !isRunning && isStopped !== true);
}

/** The share of the clusters that are played, 0 to 1. */
export function progressOf({ cases, samples }: LabSession): number {
  const wanted = cases.reduce((sum, one) => sum + seedsOf(one), 0);
  return samples.reduce((sum, some) => sum + some.length, 0) / wanted;
}
