import { expect, it, onTestFinished, vi } from 'vitest';
import { checks } from '../../src/exam/core/checks.ts';
import { conclude } from '../../src/exam/core/report/conclusion.ts';
import { Referee } from '../../src/exam/core/rules/referee.ts';
import { example, outcomesOf, programOf } from './subjects.ts';

it('a scenario that depends on an unsure pair does not pass, and does not make the exam partial by itself', () => {
  const spy = vi.spyOn(Referee.prototype, 'explainUnjudged');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation((rule) => (rule === 'votes-twice' ? 'no pair' : undefined));
  const ids = ['elects-a-leader', 'votes-once'];
  const outcomes = new Map(Object.entries(outcomesOf(programOf(example), { checks: ids })));
  expect(outcomes.get('votes-once')).toEqual({ type: 'not-reached', reason: 'no pair.' });
  const chosen = checks.filter(({ id }) => ids.includes(id));
  expect(conclude({ checks: chosen, outcomes, gap: undefined, isEnded: true }).type).toBe('passed');
});
