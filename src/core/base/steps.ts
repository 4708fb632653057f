/** Does all steps of a job at once, where nothing else has to run in between. */
export function finishSteps<Result>(steps: Generator<unknown, Result, void>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
