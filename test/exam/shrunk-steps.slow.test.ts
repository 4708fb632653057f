import { expect, it } from 'vitest';
import { shareOf } from '../support/scale.ts';
import { mistakes } from './mistakes.ts';
import { edited, outcomesOf, programOf } from './subjects.ts';
import { failureOf, storyOf, untrueSteps } from './untrue-steps.ts';

/** The steps of these rules must end with a message. */
const stalls = /^never-(?!leads)|^refuses-|^no-answer/;
const played = [true, false].flatMap((isStall) =>
  shareOf(mistakes.filter(({ rule }) => stalls.test(rule) === isStall)),
);

it.each(played)('the steps of $name agree with the messages of the shrunk run', ({ edits, scenario }) => {
  const failure = failureOf(outcomesOf(programOf(edited(edits)), { checks: [scenario] })[scenario]);
  expect(untrueSteps(failure), storyOf(failure)).toEqual([]);
  if (stalls.test(failure.rule)) {
    expect(storyOf({ ...failure, steps: failure.steps.slice(-10, -1) })).toMatch(/^n\d gets .* from n\d/m);
  }
});
