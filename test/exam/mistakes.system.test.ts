import { describe, expect, it } from 'vitest';
import { examRules, type ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { mistakes } from './mistakes.ts';
import { edited, type Edits, outcomeFor, outcomesOf, programOf, withoutState } from './subjects.ts';
import { lateReplies } from './variations.ts';

/** No failure is shrunk. */
const explained = Object.keys(examRules) as ExamRuleId[];

function expectRule(edits: Edits, scenario: string, rule: ExamRuleId): void {
  const outcome = outcomesOf(programOf(edited(edits)), { checks: [scenario], explained })[scenario];
  expect(outcome, JSON.stringify(outcome)).toMatchObject(outcomeFor(rule));
}

describe('A single mistake in the example is caught by its scenario, which names the rule', () => {
  it.each(mistakes)('$name', ({ edits, scenario, rule }) => expectRule(edits, scenario, rule));
});

it('a second vote after a restart is not blamed on the disk if the first one was saved', () =>
  expectRule([['isCurrent && isFree &&', 'isCurrent &&']], 'remembers-its-vote', 'votes-twice'));

it('names both causes if the messages cannot show whether a restart or a later snapshot has lost an entry', () => {
  const id = 'keeps-a-later-term-after-a-snapshot';
  const program = programOf(
    edited([['this.termAt(index) === last', 'this.termAt(index + 1) === last'], ...withoutState]),
  );
  expect(outcomesOf(program, { checks: [id], explained })[id]).toMatchObject({
    clues: { cause: expect.stringMatching(/A save is missing.* Or InstallSnapshot has dropped the entry/) as unknown },
  });
});

it.each([true, false])('a reply that waits for a held clock still shows the mistake (ids: %s)', (hasIds) =>
  expectRule(
    [['if (term < this.currentTerm) return this.refuse(leader, 0);', ''], ...lateReplies(hasIds), ...withoutState],
    'refuses-an-old-leader',
    'stale-append',
  ),
);

describe('The messages alone show the mistake', () => {
  it.each(mistakes.filter(({ unreported }) => unreported !== null))('$name', ({ edits, scenario, rule, unreported }) =>
    expectRule([...edits, ...withoutState], scenario, unreported ?? rule),
  );
});
