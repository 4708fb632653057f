import { expect, it } from 'vitest';
import { mistakes } from './mistakes.ts';
import { edited, outcomesOf, programOf } from './subjects.ts';
import { failureOf, storyOf, untrueSteps } from './untrue-steps.ts';

it.each(mistakes)('the steps of $name agree with the messages of the shrunk run', ({ edits, scenario }) => {
  const failure = failureOf(outcomesOf(programOf(edited(edits)), { checks: [scenario] })[scenario]);
  expect(untrueSteps(failure), storyOf(failure)).toEqual([]);
  if (/^never-(?!leads)|^refuses-|^no-answer/.test(failure.rule)) {
    expect(storyOf({ ...failure, steps: failure.steps.slice(-10, -1) })).toMatch(/^n\d gets .* from n\d/m);
  }
});
