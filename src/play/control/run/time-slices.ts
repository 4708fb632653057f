import { yieldToEventLoop } from './engine.ts';

/** The bounds of the time in which the page cannot draw, in milliseconds. A step of the job may take a little longer. */
const MIN_SLICE_MS = 12;
const MAX_SLICE_MS = 1_000;
/** A slice is this many times as long as the pause before it. */
const SLICE_PER_PAUSE = 3;

/**
 * Returns a function that a long job awaits after each step. It lets the page draw if a slice of time is over.
 *
 * The page of a busy cluster draws a frame and reads new events in each pause. With slices of a fixed length, that work would
 * starve the job on a slow machine. So a slice grows with the pause before it.
 */
export function createPause(
  nowMs: () => number = () => performance.now(),
  letPageRun: () => Promise<void> = yieldToEventLoop,
): () => Promise<void> {
  let untilMs = nowMs() + MIN_SLICE_MS;
  return async () => {
    const pausedMs = nowMs();
    if (pausedMs < untilMs) return;
    await letPageRun();
    const resumedMs = nowMs();
    untilMs = resumedMs + Math.min(MAX_SLICE_MS, Math.max(MIN_SLICE_MS, SLICE_PER_PAUSE * (resumedMs - pausedMs)));
  };
}

/** Does all steps of a job, and lets the page draw in between. Resolves to undefined as soon as `shouldGoOn` refuses a step's value. */
export function finishInSlices<Result>(steps: Generator<unknown, Result, void>): Promise<Result>;
export function finishInSlices<Value, Result>(
  steps: Generator<Value, Result, void>,
  shouldGoOn: (value: Value) => boolean,
): Promise<Result | undefined>;
export async function finishInSlices<Value, Result>(
  steps: Generator<Value, Result, void>,
  shouldGoOn: (value: Value) => boolean = () => true,
): Promise<Result | undefined> {
  const pause = createPause();
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    await pause();
    if (!shouldGoOn(step.value)) return undefined;
  }
}
