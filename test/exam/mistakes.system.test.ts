import { describe, expect, it } from 'vitest';
import { examRules, type ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { shareOf } from '../support/scale.ts';
import { mistakes } from './mistakes.ts';
import { aimed, edited, type Edits, outcomeFor, outcomesOf, programOf, withoutState } from './subjects.ts';
import { lateReplies, noOp, preVote } from './variations.ts';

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

/** `elsewhere` has the mistakes that their own scenario does not show in that variation, but another one. `hidden` has those that none shows. */
const combinations: readonly { name: string; edits: Edits; elsewhere: readonly string[]; hidden: readonly string[] }[] =
  [
    {
      name: 'a no-op',
      edits: noOp,
      elsewhere: ['a candidate that does not note its own vote', 'a vote that a heartbeat clears'],
      // The no-op makes a leader refuse its rivals. Its save makes up for the other two, before the node acknowledges or leads.
      hidden: [
        'a vote that a leader clears when it gives up',
        'a term that is not saved',
        'an own vote that is not saved',
      ],
    },
    {
      name: 'pre-vote and no reported state',
      edits: [...preVote, ...withoutState],
      elsewhere: ['a candidate that does not note its own vote'],
      // The pre-vote stops the candidate that would show them.
      hidden: ['a timer that each vote request restarts', 'an own vote that is not saved'],
    },
  ];

describe('The mistakes are caught together with a legal variation', () => {
  for (const [row, { name, edits, elsewhere, hidden }] of combinations.entries()) {
    it(name, { tags: ['slow'] }, () => {
      const missed = { elsewhere: [] as string[], hidden: [] as string[] };
      const played = shareOf(mistakes, row);
      const isPlayed = (wanted: string): boolean => played.some((mistake) => mistake.name === wanted);
      for (const mistake of played) {
        const program = programOf(edited([...mistake.edits, ...edits]));
        const fails = (checks: readonly string[]): boolean =>
          Object.values(outcomesOf(program, { checks, explained })).some(
            ({ type }) =>
              type === 'failed' ||
              [mistake.rule, mistake.unreported ?? mistake.rule].some((rule) => type === outcomeFor(rule).type),
          );
        if (!fails([mistake.scenario])) missed[fails(aimed) ? 'elsewhere' : 'hidden'].push(mistake.name);
      }
      expect(missed).toEqual({ elsewhere: elsewhere.filter(isPlayed), hidden: hidden.filter(isPlayed) });
    });
  }
});
