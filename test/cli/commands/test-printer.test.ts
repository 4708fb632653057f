import { expect, it } from 'vitest';
import { ExamPrinter } from '../../../src/cli/commands/exam/exam-printer.ts';
import type { Terminal } from '../../../src/cli/terminal/terminal.ts';
import { checks } from '../../../src/exam/core/checks.ts';
import type { Gap, Outcome } from '../../../src/exam/core/exam.ts';
import type { ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import { runInProcess } from '../run-in-process.ts';

const traits = { mapping: {}, shifts: { log: 0, vote: 0, apply: 0 }, electionMs: 300, reportsLog: true };
const passed: Outcome = { type: 'passed' };
const warned: Outcome = {
  type: 'warned',
  rule: 'timer-reset-by-refusal',
  what: 'It waits.',
  clues: { place: 'a.ts:1' },
};
const failed = (rule: ExamRuleId, place?: string): Outcome => ({
  type: 'failed',
  rule,
  what: 'It errs.',
  clues: { place },
});

function print(
  outcomes: readonly Outcome[],
  {
    gap,
    chosen = checks.slice(0, outcomes.length),
    ...flags
  }: { gap?: Gap; chosen?: typeof checks; json?: true; only?: string } = {},
): { code: number; out: string; beforeEnd: string } {
  let out = '';
  const terminal = { out: (text: string) => (out += text), progress: () => undefined } as unknown as Terminal;
  const printer = new ExamPrinter(chosen, { seed: 1, runs: 200, out: '', ...flags }, terminal);
  printer.print({ type: 'surveyed', traits, notes: ['A is the term.'], ...(gap && { gap }) });
  for (const [at, { id }] of chosen.slice(0, outcomes.length).entries()) {
    printer.print({ type: 'result', id, outcome: outcomes[at] ?? passed });
  }
  return { beforeEnd: out, code: printer.finish(false), out };
}

it('prints a stage as soon as it has ended', () => {
  const outcomes = checks.filter(({ stage }) => stage === 'elections').map(() => passed);
  expect(print(outcomes, { chosen: checks }).beforeEnd).toMatch(/Elections +\d+ passed/);
});

it('lists each scenario with its name apart from its title', async () => {
  const { out } = await runInProcess(['test', '--list']);
  const rows = out
    .trimEnd()
    .split('\n')
    .map((line) => line.split(/ {2,}/));
  expect(rows).toEqual(checks.map(({ stage, id, title }) => [stage, id, title]));
});

it('folds what has passed, and leaves out what cannot apply', () => {
  const { code, out } = print([
    passed,
    { type: 'passed', runs: 43, plannedRuns: 200 },
    { type: 'not-reached', reason: 'No.', why: 'not-applicable' },
  ]);
  expect(out).toMatch(/^A is the term\.\n\nElections +2 passed \(43 of 200 runs\)\n\n2 passed, 0 failed\n$/);
  expect(code).toBe(0);
});

it('gives one report for each rule, also if two share a place, the worst first', () => {
  const { code, out } = print([
    warned,
    failed('program-fails', 'a.ts:2'),
    failed('program-fails', 'a.ts:3'),
    failed('votes-twice', 'a.ts:1'),
    failed('votes-twice'),
    failed('stale-vote', 'a.ts:1'),
    failed('stale-vote'),
  ]);
  expect(out.match(/^(?:FAILED|Warning).*/gm)).toEqual([
    'FAILED, unsafe: votes-twice at a.ts:1',
    'FAILED, unsafe: stale-vote at a.ts:1',
    'FAILED, stuck: program-fails at a.ts:2',
    'FAILED, stuck: program-fails at a.ts:3',
    'Warning: timer-reset-by-refusal at a.ts:1',
  ]);
  expect(out).toContain('1 passed, 6 failed, 1 warning\n');
  expect(code).toBe(1);
});

it('prints the calls of a panic below its sentence', () => {
  const clues = { stack: ['at at a.go:1', 'Start at a.go:9'] };
  const { out } = print([{ type: 'failed', rule: 'program-fails', what: 'It panics.', clues }]);
  expect(out).toMatch(/It panics\.\n +in at at a\.go:1\n +in Start at a\.go:9\n/);
});

it('passes a check with a warning', () => {
  const { code, out } = print([warned], { json: true });
  expect(
    out
      .trim()
      .split('\n')
      .map((line): unknown => JSON.parse(line)),
  ).toMatchObject([
    { type: 'result', outcome: 'passed', kind: 'warning', place: 'a.ts:1' },
    { type: 'totals', passed: 1, failed: 0, warnings: 1, notes: ['A is the term.'] },
  ]);
  expect(code).toBe(0);
});

it('offers the steps of a warning, but not with the options that are in use', () => {
  expect(print([warned, passed]).out).toContain('To see its steps, use the options --only');
  expect(print([warned]).out).not.toContain('To see its steps');
});

it('gives a partial exam no verdict, unless it has a failure', () => {
  const gap: Gap = { reason: 'No term.', rules: ['figure-8'], mappingFile: '{"fields":{}}' };
  expect(print([passed], { gap }).out).toMatch(/No term\.\n.*1 rule is not judged.*\n.*--mapping.*"fields".*\n\n/);
  expect(print([passed], { gap }).code).toBe(3);
  expect(print([passed, { type: 'not-reached', reason: 'No.', why: 'not-judged' }]).code).toBe(3);
  expect(print([failed('votes-twice')], { gap }).code).toBe(1);
});

const missed: Outcome = { type: 'not-reached', reason: 'No leader.' };
const ruledOut: Outcome = { ...missed, why: 'not-applicable' };
const notBegun: Outcome = { type: 'not-begun', reason: 'No write.' };

it.each([
  ['most checks are not reached', 3, [passed, missed, missed]],
  ['half of the checks are not reached', 0, [passed, warned, missed, missed]],
  ['most of the checks that count are not reached', 3, [passed, missed, missed, ruledOut, notBegun]],
  ['most checks do not apply', 0, [passed, ruledOut, ruledOut]],
  ['one check has not begun', 3, [passed, passed, notBegun]],
  ['one check fails and another has not begun', 1, [failed('votes-twice'), notBegun]],
  ['one check fails and most are not reached', 1, [failed('votes-twice'), missed, missed]],
])('if %s, the exit code is %i', (_, code, outcomes) => {
  expect(print(outcomes).code).toBe(code);
});

it('says after the stages that the exam is partial, even if only a late stage is not reached', () => {
  const outcomes = checks.map(({ stage }) => (stage === 'snapshots' ? missed : passed));
  const count = outcomes.filter((outcome) => outcome === missed).length;
  const { out } = print(outcomes);
  expect(out).toContain(
    `The exam is partial\n    It could not reach ${count} of ${count} checks in the snapshots stage.`,
  );
  expect(out).toMatch(/A is the term[^]*Elections[^]*No leader[^]*is partial[^]*\nPartial: \d+ passed/);
  expect(print(outcomes, { json: true }).out).toContain(
    `{"type":"totals","partial":[{"type":"not-reached","stage":"snapshots","checks":${count},"of":${count}}],`,
  );
});

const passingExcept = (stage: string, outcome: Outcome, chosen = checks): readonly Outcome[] =>
  chosen.map((check) => (check.stage === stage ? outcome : passed));

it('is partial if a stage has not begun, and ends with the option that chooses the other stages', () => {
  const outcomes = passingExcept('crashes', notBegun);
  const count = outcomes.filter((outcome) => outcome === notBegun).length;
  const { code, out } = print(outcomes);
  expect(out.split('\n').slice(-6)).toEqual([
    'The exam is partial',
    '    The program has not begun the crashes stage.',
    '',
    'To examine only what the program has begun, use --only elections,replication,snapshots,random',
    `Partial: ${checks.length - count} passed, 0 failed, ${count} not begun`,
    '',
  ]);
  expect(code).toBe(3);
  expect(print(outcomes, { json: true }).out).toContain(
    `{"type":"totals","partial":[{"type":"not-begun","stage":"crashes","checks":${count},"of":${count}}],`,
  );
});

it('suggests no stage or scenario that was not chosen', () => {
  const chosen = checks.filter(({ id, stage }) => id === 'votes-once' || stage === 'crashes');
  const { out } = print(passingExcept('crashes', notBegun, chosen), { chosen, only: 'votes-once,crashes' });
  expect(out).toContain('use --only votes-once\n');
});

it('suggests no empty list if no chosen stage has begun', () => {
  expect(print([notBegun]).out).toContain('Once the program has begun a stage, choose that stage with --only.');
});

it('does not count a stage that does not apply', () => {
  const { code, out } = print(passingExcept('snapshots', { ...notBegun, why: 'not-applicable' }));
  expect(out).not.toMatch(/partial|--only/i);
  expect(code).toBe(0);
});

it('does not call an exam partial for the stages that a failing program has not begun', () => {
  expect(print([failed('votes-twice'), notBegun]).out).not.toMatch(/partial|has begun/i);
});

it('does not pass an exam that ends before its last check', () => {
  const { code, out } = print([passed], { chosen: checks.slice(0, 3) });
  expect(out).toMatch(/\nThe exam is partial\n +It ended with 2 checks left to run/);
  expect(code).toBe(3);
});

it('says why random runs are missing, and how to play the rest', () => {
  const outOfTime = { runsLeft: 155, nextSeed: 46 };
  const outcomes = [{ type: 'passed', runs: 43, plannedRuns: 200, outOfTime }] as const;
  const chosen = checks.filter(({ stage }) => stage === 'random');
  const { code, out } = print(outcomes, { chosen });
  expect(out).toContain(`(43 of 200 runs)
  2 runs were played, but could not be judged.
  The time limit was reached with 155 random runs left.
  To play the rest, use --only random --seed 46 --runs 155 --all-runs

1 passed, 0 failed, no time for 155 random runs`);
  expect(code).toBe(0);
  const lines = print(outcomes, { chosen, json: true }).out.trim().split('\n');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([{ outOfTime }, { type: 'totals', outOfTime }]);
});
