import { describe, expect, it } from 'vitest';
import { examRules, type ExamRuleId } from '../../src/exam/rules/exam-rules.ts';
import { mistakes } from './mistakes.ts';
import { edited, outcomesOf, programOf, withoutState } from './subjects.ts';

/** No failure is shrunk. */
const explained = Object.keys(examRules) as ExamRuleId[];

describe('A single mistake in the example is caught by its scenario, which names the rule', () => {
  it.each(mistakes)('$name', ({ edits, scenario, rule }) => {
    expect(outcomesOf(programOf(edited(edits)), { checks: [scenario], explained })[scenario]).toMatchObject({
      type: 'failed',
      rule,
    });
  });
});

describe('The messages alone show the mistake', () => {
  it.each(mistakes.filter(({ unreported }) => unreported !== null))(
    '$name',
    ({ edits, scenario, rule, unreported }) => {
      const outcomes = outcomesOf(programOf(edited([...edits, ...withoutState])), { checks: [scenario], explained });
      expect(outcomes[scenario]).toMatchObject({ type: 'failed', rule: unreported ?? rule });
    },
  );
});
