import { describe, expect, it } from 'vitest';
import { examRules, type ExamRuleId } from '../../src/exam/rules/exam-rules.ts';
import { mistakes } from './mistakes.ts';
import { edited, type Edits, outcomesOf, programOf, withoutState } from './subjects.ts';

/** No failure is shrunk. */
const explained = Object.keys(examRules) as ExamRuleId[];

function expectRule(edits: Edits, scenario: string, rule: ExamRuleId): void {
  const outcome = outcomesOf(programOf(edited(edits)), { checks: [scenario], explained })[scenario];
  expect(outcome?.type === 'failed' && outcome.rule, JSON.stringify(outcome)).toBe(rule);
}

describe('A single mistake in the example is caught by its scenario, which names the rule', () => {
  it.each(mistakes)('$name', ({ edits, scenario, rule }) => expectRule(edits, scenario, rule));
});

describe('The messages alone show the mistake', () => {
  it.each(mistakes.filter(({ unreported }) => unreported !== null))('$name', ({ edits, scenario, rule, unreported }) =>
    expectRule([...edits, ...withoutState], scenario, unreported ?? rule),
  );
});
