import { expect, it } from 'vitest';
import type { Outcome } from '../../src/exam/core/exam.ts';
import { examRules } from '../../src/exam/core/rules/exam-rules.ts';
import { edited, type Edits, outcomesOf, programOf } from './subjects.ts';

/** There is no time for shrinking. */
function outcomeIn(id: string, edits: Edits): Outcome | undefined {
  return outcomesOf(programOf(edited(edits)), { checks: [id], budgetMs: -1 })[id];
}

const namesEmptyLog: Edits[number] = [
  '[this.lastIndex(), this.lastTerm()]',
  '(this.isConfused = this.currentTerm === 2 && this.commitIndex === 0) ? [0, 0] : [this.lastIndex(), this.lastTerm()]',
];

it('a warning says how the exam has tried to cause harm', () => {
  const outcome = outcomeIn('keeps-entries-that-agree', [namesEmptyLog]);
  expect(outcome).toMatchObject({ type: 'warned', rule: 'understates-log' });
  expect(outcome).toHaveProperty('attempts', expect.stringContaining('for its vote'));
});

it('a warning becomes a failure with a run if its follow-up does harm', () => {
  const outcome = outcomeIn('keeps-entries-that-agree', [
    namesEmptyLog,
    ['isFree && isUpToDate', 'isFree && (isUpToDate || this.isConfused === true)'],
    ['follow(): void {', 'follow(): void { this.isConfused = false;'],
  ]);
  expect(outcome).toMatchObject({ type: 'failed', rule: 'vote-for-older-log', failure: {} });
});

it('a warning without a follow-up claims no attempt', () => {
  const edits: Edits = [["if (this.role === 'leader') this.resetElectionTimer();", 'this.resetElectionTimer();']];
  expect(outcomeIn('times-out-while-refusing', edits)).toMatchObject({ type: 'warned', attempts: undefined });
});

it('the fixed text of no warning calls it safe', () => {
  const warnings = Object.values(examRules).filter(({ kind }) => kind === 'warning');
  expect(warnings.filter(({ rule, cause }) => /\b(?:safe|harmless)/.test(rule + cause))).toEqual([]);
});
