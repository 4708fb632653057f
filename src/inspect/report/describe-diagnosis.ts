import { countOf, oneLine, pluralize } from '../../core/base/text.ts';
import { type Answer, type GroupAnswer, mapAnswer, type Quote } from '../model/answer.ts';
import { wordsOf } from '../model/phrase.ts';
import type { Report } from './report.ts';
import { layOutSteps, type ShownStep, type StepPart } from './step-layout.ts';

/** The diagnosis in words, for the page, HTML and JSON. */
export function answerOf({ diagnosis }: Report): Answer {
  return mapAnswer(diagnosis, wordsOf);
}

/** RabbitMQ has a group for each queue. */
const MAX_GROUPS = 20;

/** The diagnosis as paragraphs of text. Some can be empty. */
export function describeDiagnosis(report: Report): readonly (readonly string[])[] {
  const { groups, fatalLines, warnings } = answerOf(report);
  const more = groups.length - MAX_GROUPS;
  return [
    ...groups.slice(0, MAX_GROUPS).flatMap(describeGroup),
    more > 0 ? [`--json has the state of ${pluralize(more, 'more group')}. None of them is worse.`] : [],
    titled('Fatal lines:', fatalLines.map(describeQuote)),
    titled('Warnings that no rule explains:', warnings.map(describeQuote)),
  ];
}

const titled = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...lines];

function describeGroup({
  group,
  state,
  cause,
  steps,
  avoid,
  missing,
  others,
}: GroupAnswer): readonly (readonly string[])[] {
  const [next = [], ...later] = layOutSteps(steps).map((step) => describeStep(step, steps.length));
  return [
    [
      `${group === undefined ? '' : `${oneLine(group)}: `}${state.text}${state.basis === 'inferred' ? ' (inferred)' : ''}`,
      ...state.lines.map(describeQuote),
    ],
    cause === undefined ? [] : [`Likely cause (${cause.basis}): ${cause.text}`, ...cause.lines.map(describeQuote)],
    avoid === undefined ? next : [...next, `  ${avoid}`],
    ...later,
    missing === undefined ? [] : [`Missing: ${missing}`],
    titled(
      'Also in the logs:',
      others.flatMap(({ text, basis, lines }) => [
        `  ${text} (${basis})`,
        ...lines.map((line) => `  ${describeQuote(line)}`),
      ]),
    ),
  ];
}

function describeStep({ number, riskLabel, text, parts }: ShownStep, count: number): readonly string[] {
  const title = number === 1 ? 'Next step' : `Step ${number} of ${count}`;
  return [`${title} (${riskLabel}): ${text}`, ...parts.flatMap(describePart)];
}

/** A command has a line of its own without a prompt, so that it can be copied. */
function describePart({ label, text, commands = [], manual }: StepPart): readonly string[] {
  return [
    ...(label === undefined ? [] : [[`  ${label}:`, text].filter(Boolean).join(' ')]),
    ...commands.map((command) => `    ${command}`),
    ...(manual === undefined ? [] : [`  Manual: ${manual}`]),
  ];
}

function describeQuote({ path, line, text, count, isEstimate }: Quote): string {
  return `  ${path}:${line}${count > 1 ? `, and ${isEstimate === true ? 'about ' : ''}${countOf(count - 1)} more` : ''}${text === undefined ? '' : `: ${text}`}`;
}
