import { pluralize, secondsOf } from '../../../base/text.ts';
import type { Check } from '../../../exam/core/checks.ts';
import type { Outcome } from '../../../exam/core/exam.ts';
import type { ExamFailure } from '../../../exam/core/report/failure.ts';
import { wrapText } from '../../help-text.ts';

const WIDTH = 100;
const INDENT = ' '.repeat(4);

const marks: Readonly<Record<Outcome['type'], string>> = {
  passed: 'passed',
  failed: 'FAILED',
  'not-reached': 'not reached',
  'not-begun': 'not begun',
};

/** The line of a check, and below it the failure that it is the first to show. `file` has its run. */
export function describeResult(
  { title, scenario, id }: Check,
  outcome: Outcome,
  file: string | undefined,
  mapping?: string,
): string {
  const runs = outcome.type === 'passed' && outcome.runs !== undefined ? ` (${pluralize(outcome.runs, 'run')})` : '';
  const line = `  ${marks[outcome.type].padEnd(12)}${title}${scenario === undefined ? runs : ` (${scenario.section})`}`;
  if (outcome.type === 'passed') return `${line}\n`;
  if (outcome.type !== 'failed') return `${line}: ${outcome.reason}\n`;
  return outcome.failure === undefined
    ? `${line}: ${outcome.what}\n`
    : `${line}\n\n${describeFailure(outcome.failure, id, file, mapping)}\n`;
}

function describeFailure(
  failure: ExamFailure,
  id: string,
  file: string | undefined,
  mapping: string | undefined,
): string {
  const { what, source, requirement, cause, steps, prints, nodes, seed } = failure;
  const lines = [
    ...[what, '', `The rule (${source}): ${requirement}`, '', `The usual cause: ${cause}`].flatMap((text) =>
      wrapText(text, WIDTH - INDENT.length).split('\n'),
    ),
    '',
    failure.isRecorded === true
      ? `The recorded run, with ${nodes} nodes. Their logs are inferred from their messages:`
      : `The shortest run that was found, with ${nodes} nodes:`,
    ...steps.map(
      ({ atUs, text }, place) => `${String(place + 1).padStart(4)}. ${secondsOf(atUs).padStart(6)} s  ${text}`,
    ),
    ...(prints.length === 0 ? [] : ['', 'Your program printed last:']),
    ...prints.map(({ atUs, node = '', text }) => `${secondsOf(atUs).padStart(12)} s  ${node}  ${text}`),
    '',
    ...(file === undefined ? [] : [`To watch it, drop ${file} on the playground (whitewater play).`]),
    `To ${failure.isRecorded === true ? 'try it again, add' : 'repeat it, use'} the options --only ${id} --seed ${seed}${mapping === undefined ? '' : ` --mapping ${asWord(mapping)}`}`,
  ];
  return lines.map((line) => (line === '' ? '\n' : `${INDENT}${line}\n`)).join('');
}

function asWord(path: string): string {
  return /^[\w./:\\-]+$/.test(path) ? path : `"${path}"`;
}

export function describeTotals(outcomes: readonly Outcome[], notRun: number): string {
  const counts = Object.entries(marks).flatMap(([type, mark]) => {
    const count = outcomes.filter((outcome) => outcome.type === type).length;
    return count === 0 && type.startsWith('not') ? [] : [`${count} ${mark.toLowerCase()}`];
  });
  return `\n${[...counts, ...(notRun > 0 ? [`${notRun} not run`] : [])].join(', ')}\n`;
}
