import { expect, it } from 'vitest';
import { checks } from '../../../../src/exam/core/checks.ts';
import type { Outcome } from '../../../../src/exam/core/exam.ts';
import { type ExamRuleId, examRules } from '../../../../src/exam/core/rules/exam-rules.ts';
import { type ExamState, isRepaired, noExam, takeUpdate } from '../../../../src/ui/features/build/exam-state.ts';
import { hasPaperRule } from '../../../../src/exam/core/rules/paper-rules.ts';
import { verdictOf } from '../../../../src/ui/features/build/verdict.ts';

/** All other checks have passed. */
function examWith(outcomes: Readonly<Record<string, Outcome>>): ExamState {
  return {
    ...noExam,
    isEnded: true,
    outcomes: new Map(checks.map(({ id }) => [id, outcomes[id] ?? { type: 'passed' }])),
  };
}

const summaryOf = (exam: ExamState) => verdictOf(exam, undefined, undefined);

it('a warning does not fail the exam, and counts once for all its checks', () => {
  const warned = { type: 'warned', rule: 'timer-reset-by-refusal', what: 'n1 restarts its timer.' } as const;
  const exam = examWith({ 'votes-once': warned, 'figure-8': warned });
  expect(summaryOf(exam)).toMatchObject({ kind: 'complete', title: 'Your Raft passes the exam, with 1 warning' });
  expect(verdictOf(exam, checks[0], warned).kind).toBe('warned');
  expect(isRepaired(exam)).toBe(true);
});

it('leaves out a scenario that does not apply, and says how many random runs had time', () => {
  const exam = examWith({
    'commits-only-confirmed': { type: 'not-reached', why: 'not-applicable', reason: 'One message repairs the log.' },
    'random-faults': { type: 'passed', runs: 43, plannedRuns: 200, outOfTime: { runsLeft: 157, nextSeed: 44 } },
  });
  const { text, remark } = summaryOf(exam);
  expect(text).toBe(
    `All rules hold in ${checks.length - 2} scenarios and in 43 runs with random faults. 1 other scenario does not apply to this program.`,
  );
  expect(remark).toMatch(/^The time limit was reached with 157 random runs left.*--all-runs/);
  expect(isRepaired(exam)).toBe(true);
});

it('names no usual cause for a program that fails for a known one', () => {
  const failed = {
    type: 'failed',
    rule: 'program-fails',
    what: 'n1 waits.',
    clues: { details: 'Do it at once.' },
  } as const;
  const { text, remark } = verdictOf(noExam, checks[0], failed);
  expect([text, remark]).toEqual(['Do it at once.', undefined]);
});

it('keeps the call stack of a panic apart from the rule', () => {
  const stack = ['entry at a.go:1', 'Start at a.go:9'];
  const failed = { type: 'failed', rule: 'program-fails', what: 'n1 panics.', clues: { stack } } as const;
  expect(verdictOf(noExam, checks[0], failed)).toMatchObject({ stack, text: examRules['program-fails'].rule });
});

it('never calls a partial exam passed', () => {
  const exam = { ...examWith({}), gap: { reason: 'No field carries the term.', rules: [] } };
  expect(summaryOf(exam)).toMatchObject({ kind: 'open', text: exam.gap.reason });
  expect(isRepaired(exam)).toBe(false);
});

it('the rules beside the code have each rule that cites Figure 2 or 13', () => {
  const cited = (Object.keys(examRules) as ExamRuleId[]).filter((id) => /^Figure (2|13)\b/.test(examRules[id].source));
  expect(cited.filter((id) => !hasPaperRule(id))).toEqual([]);
});

it('a failure of earlier code under random faults is gone once the new random runs begin', () => {
  const failed = { type: 'failed', rule: 'votes-twice', what: 'n1 votes twice.' } as const;
  const started = takeUpdate(examWith({ 'random-faults': failed }), { type: 'started', checks: ['random-faults'] });
  expect(started.earlier.has('random-faults')).toBe(true);
  expect(takeUpdate(started, { type: 'running', id: 'random-faults' }).earlier.has('random-faults')).toBe(false);
});

const wholeStage = (stage: string, outcome: Outcome): Record<string, Outcome> =>
  Object.fromEntries(checks.filter((check) => check.stage === stage).map(({ id }) => [id, outcome]));
const unreached = wholeStage('crashes', { type: 'not-reached', reason: 'No leader.' });

it('tells a beginner what passes and what comes next, although the exam is partial', () => {
  const notBegun = { type: 'not-begun', reason: 'None.' } as const;
  const exam = examWith({ ...wholeStage('crashes', notBegun), ...wholeStage('snapshots', notBegun) });
  expect(summaryOf(exam)).toMatchObject({ kind: 'passed', title: 'Elections and replication pass. Next: crashes' });
  expect(isRepaired(exam)).toBe(false);
});

it.each([
  ['a stage is not reached', examWith(unreached), 'in the crashes stage'],
  [
    'a stage is not reached and the next has not begun',
    examWith({ ...unreached, ...wholeStage('snapshots', { type: 'not-begun', reason: 'None.' }) }),
    'in the crashes stage',
  ],
  [
    'a check is not judged',
    examWith({ 'votes-once': { type: 'not-reached', why: 'not-judged', reason: 'No file.' } }),
    'not judge 1 check',
  ],
  [
    'it ends before the random runs',
    { ...examWith({}), outcomes: new Map([...examWith({}).outcomes].slice(0, -1)) },
    '1 check left',
  ],
])('the exam is partial if %s', (_, exam, words) => {
  expect(summaryOf(exam)).toMatchObject({ kind: 'open', title: 'The exam is partial' });
  expect(summaryOf(exam).text).toContain(words);
  expect(isRepaired(exam)).toBe(false);
});
