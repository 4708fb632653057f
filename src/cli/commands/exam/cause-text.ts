import { listed, pluralize, secondsOf } from '../../../core/base/text.ts';
import type { Cause } from '../../../exam/core/report/causes.ts';
import type { ExamFailure } from '../../../exam/core/report/failure.ts';
import { formatCall } from '../../../exam/core/rules/clues.ts';
import { examRules } from '../../../exam/core/rules/exam-rules.ts';
import { usualCauseOf } from '../../../exam/core/rules/usual-cause.ts';
import { indented, wrapped } from './exam-text.ts';
import { describeOtherShells, quoteWord } from '../../terminal/shell-words.ts';

export interface CauseContext {
  /** The saved runs, by the ids of their checks. */
  readonly files: ReadonlyMap<string, string>;
  readonly seed: number;
  readonly mapping?: string | undefined;
  /** The person has asked for one check, so even a warning gets its steps. */
  readonly isSingleCheck: boolean;
}

const MAX_NAMED_CHECKS = 4;

/** Only the worst failure is told in full, because the others may follow from it. */
export function describeCauses(causes: readonly Cause[], context: CauseContext): string {
  return causes
    .map((cause, place) => {
      const isFailure = cause.kind !== 'warning';
      const bridge =
        isFailure && place === 1 ? '\nFix that first. The failures below may have the same cause, or their own.\n' : '';
      return `${bridge}\n${describeCause(cause, context, place === 0 && (isFailure || context.isSingleCheck))}`;
    })
    .join('');
}

function describeCause({ kind, id, outcome, otherIds }: Cause, context: CauseContext, isFull: boolean): string {
  const { what, failure, clues } = outcome;
  const { source, rule } = examRules[outcome.rule];
  const heading = `${kind === 'warning' ? 'Warning' : `FAILED, ${kind}`}: ${outcome.rule}${clues?.place === undefined ? '' : ` at ${clues.place}`}`;
  const ids = [id, ...otherIds];
  const named =
    ids.length > MAX_NAMED_CHECKS
      ? [...ids.slice(0, MAX_NAMED_CHECKS - 1), pluralize(ids.length - MAX_NAMED_CHECKS + 1, 'other check')]
      : ids;
  const words = clues?.details === undefined || what.includes(clues.details) ? what : `${what} ${clues.details}`;
  const requirement = `The rule (${source}): ${rule}`;
  const others = [
    ...(outcome.attempts === undefined ? [] : [outcome.attempts]),
    ...(ids.length > 1 ? [`Seen in ${listed(named)}.`] : []),
  ];
  const stack = (clues?.stack ?? []).map((call) => `  ${formatCall(call)}`);
  const mapping =
    context.mapping === undefined
      ? ''
      : ` --mapping ${quoteWord(context.mapping)}${describeOtherShells(context.mapping)}`;
  const options = `the options --only ${id} --seed ${failure?.seed ?? context.seed}${mapping}`;
  const file = context.files.get(id);
  const watch = file === undefined ? [] : [`To watch it, drop ${file} on the playground (whitewater play).`];
  const isRecorded = failure?.isRecorded === true;
  const seeSteps = context.isSingleCheck ? [] : [`To see its steps, use ${options}`];
  const lines =
    isFull && failure !== undefined
      ? [
          ...wrapped([words]),
          ...stack,
          ...wrapped(['', requirement, '', `The usual cause: ${usualCauseOf(outcome)}`, '']),
          ...linesOfRun(failure),
          '',
          ...wrapped(others),
          ...watch,
          `To ${isRecorded ? 'try it again, add' : 'repeat it, use'} ${options}`,
        ]
      : [...wrapped([words]), ...stack, ...wrapped([requirement, ...others]), ...(isRecorded ? watch : seeSteps)];
  return `${heading}\n${indented(lines)}`;
}

function linesOfRun({ steps, prints: output, nodes, isRecorded, clues }: ExamFailure): readonly string[] {
  // The calls of a panic are shown above the run.
  const calls = new Set(clues?.stack?.map(formatCall));
  const prints = output.filter(({ text }) => !calls.has(text));
  return [
    isRecorded === true
      ? `The recorded run, with ${nodes} nodes. Their logs are inferred from their messages:`
      : `The shortest run that was found, with ${nodes} nodes:`,
    ...steps.map(
      ({ atUs, text }, place) => `${String(place + 1).padStart(4)}. ${secondsOf(atUs).padStart(6)} s  ${text}`,
    ),
    ...(prints.length === 0 ? [] : ['', 'Your program printed last:']),
    ...prints.map(({ atUs, node = '', text }) => `${secondsOf(atUs).padStart(12)} s  ${node}  ${text}`),
  ];
}
