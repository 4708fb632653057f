import { countOf, pluralize } from '../../../core/base/text.ts';
import type { Check } from '../../../exam/core/checks.ts';
import type { Gap, Outcome } from '../../../exam/core/exam.ts';
import { describeShortfall, type Shortfall } from '../../../exam/core/report/conclusion.ts';
import { explainMissingRuns, type RunCount } from '../../../exam/core/run-count.ts';
import { stages } from '../../../exam/core/subject.ts';
import { wrapText } from '../../help/help-text.ts';
import { splitList } from '../../terminal/shell-words.ts';
import { isNamed } from './choose-checks.ts';

const WIDTH = 100;
const INDENT = ' '.repeat(4);
const TITLE_WIDTH = 2 + Math.max(...Object.values(stages).map(({ title }) => title.length));

const marks = ['passed', 'failed', 'not reached', 'not begun', 'not judged'] as const;

export interface CheckResult {
  readonly check: Check;
  readonly outcome: Outcome;
}

export function wrapped(texts: readonly string[]): readonly string[] {
  return texts.flatMap((text) => wrapText(text, WIDTH - INDENT.length).split('\n'));
}

export function indented(lines: readonly string[]): string {
  return lines.map((line) => (line === '' ? '\n' : `${INDENT}${line}\n`)).join('');
}

/** Undefined for a check that does not count. */
function markOf(outcome: Outcome): (typeof marks)[number] | undefined {
  if (!('reason' in outcome)) return outcome.type === 'failed' ? 'failed' : 'passed';
  if (outcome.why !== undefined) return outcome.why === 'not-judged' ? 'not judged' : undefined;
  return outcome.type === 'not-begun' ? 'not begun' : 'not reached';
}

function countsOf(results: readonly CheckResult[], always: readonly string[] = []): readonly string[] {
  return marks.flatMap((mark) => {
    const count = results.filter(({ outcome }) => markOf(outcome) === mark).length;
    return count === 0 && !always.includes(mark) ? [] : [`${count} ${mark}`];
  });
}

function describeRuns({ outcome }: CheckResult): string {
  if (outcome.type !== 'passed' && outcome.type !== 'warned') return '';
  const { runs, plannedRuns } = outcome;
  if (runs === undefined) return '';
  return plannedRuns === undefined
    ? ` (${pluralize(runs, 'run')})`
    : ` (${countOf(runs)} of ${pluralize(plannedRuns, 'run')})`;
}

/** Empty unless the random runs have passed. */
export function runCountIn(results: readonly CheckResult[]): RunCount {
  const outcome = results.find(({ check }) => check.stage === 'random')?.outcome;
  return outcome?.type === 'passed' || outcome?.type === 'warned' ? outcome : {};
}

function describeMissingRuns(count: RunCount): string {
  const lines = [...explainMissingRuns(count)];
  if (count.outOfTime !== undefined) {
    const { nextSeed, runsLeft } = count.outOfTime;
    lines.push(`To play the rest, use --only random --seed ${nextSeed} --runs ${runsLeft} --all-runs`);
  }
  return lines.map((line) => `  ${line}\n`).join('');
}

/** One line for a stage, and below it the checks without a verdict. `told` is a reason that is printed elsewhere. */
export function describeStage(stage: Check['stage'], results: readonly CheckResult[], told?: string): string {
  const title = stages[stage].title.padEnd(TITLE_WIDTH);
  const counts = countsOf(results);
  const open = results.flatMap(({ check, outcome }) =>
    'reason' in outcome && outcome.reason !== told && (markOf(outcome) !== undefined || counts.length === 0)
      ? [{ name: check.title, reason: outcome.reason, mark: markOf(outcome) ?? 'left out' }]
      : [],
  );
  const lines = open.flatMap((one) => {
    const alike = open.filter(({ reason, mark }) => reason === one.reason && mark === one.mark);
    if (alike[0] !== one) return [];
    const isWhole = alike.length === results.length;
    const subject = isWhole ? '' : `${alike.length === 1 ? one.name : pluralize(alike.length, 'check')}: `;
    return [{ isWhole, text: `${one.mark.padEnd(12)}${subject}${one.reason}\n` }];
  });
  if (lines[0]?.isWhole === true) return title + lines[0].text;
  return `${title}${counts.join(', ')}${results.map(describeRuns).join('')}\n${lines.map(({ text }) => `  ${text}`).join('')}${describeMissingRuns(runCountIn(results))}`;
}

export function describePartial(shortfalls: readonly Shortfall[]): string {
  return `The exam is partial\n${indented(shortfalls.map(describeShortfall))}`;
}

/** Suggests the names of `--only` that have no check left to begin. Without `only`, all stages were chosen. */
export function describeFewerStages(results: readonly CheckResult[], only: string | undefined): string {
  const notBegun = results.filter(({ outcome }) => markOf(outcome) === 'not begun').map(({ check }) => check);
  const names = only === undefined ? results.map(({ check }) => check.stage) : splitList(only);
  const begun = [...new Set(names)].filter((name) => !notBegun.some((check) => isNamed(check, name)));
  return begun.length === 0
    ? '\nOnce the program has begun a stage, choose that stage with --only.'
    : `\nTo examine only what the program has begun, use --only ${begun.join(',')}`;
}

/** At most three lines: what the exam cannot read, what that costs, and what helps. */
export function describeGap({ reason, rules, mappingFile }: Gap): string {
  const lines = [reason];
  if (rules.length > 0) {
    lines.push(`So ${pluralize(rules.length, 'rule is', 'rules are')} not judged. --json has the list.`);
  }
  if (mappingFile !== undefined) {
    const file = JSON.stringify(JSON.parse(mappingFile));
    lines.push(`Save this as names.json, with your name for each ?, and add --mapping names.json: ${file}`);
  }
  return `\nWhat is not judged\n${indented(lines)}`;
}

export function describeTotals(
  results: readonly CheckResult[],
  notRun: number,
  warnings: number,
  isPartial: boolean,
): string {
  const { outOfTime } = runCountIn(results);
  const rest = [
    ...(notRun > 0 ? [`${notRun} not run`] : []),
    ...(warnings > 0 ? [pluralize(warnings, 'warning')] : []),
    ...(outOfTime ? [`no time for ${pluralize(outOfTime.runsLeft, 'random run')}`] : []),
  ];
  return `\n${isPartial ? 'Partial: ' : ''}${[...countsOf(results, ['passed', 'failed']), ...rest].join(', ')}\n`;
}
