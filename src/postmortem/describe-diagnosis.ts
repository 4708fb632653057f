import { countOf, oneLine, pluralize } from '../base/text.ts';
import { type Answer, type GroupAnswer, mapAnswer, type Quote } from './diagnosis/answer.ts';
import { wordsOf } from './diagnosis/phrase.ts';
import type { Report } from './report.ts';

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
  nextStep,
  avoid,
  missing,
  others,
}: GroupAnswer): readonly (readonly string[])[] {
  return [
    [
      `${group === undefined ? '' : `${oneLine(group)}: `}${state.text}${state.basis === 'inferred' ? ' (inferred)' : ''}`,
      ...state.lines.map(describeQuote),
    ],
    cause === undefined ? [] : [`Likely cause (${cause.basis}): ${cause.text}`, ...cause.lines.map(describeQuote)],
    [
      nextStep && `Next step: ${nextStep.replaceAll('\n', '\n  ')}`,
      avoid && `  ${avoid}`,
      missing && `Missing: ${missing}`,
    ].filter((line) => line !== undefined),
    titled(
      'Also in the logs:',
      others.flatMap(({ text, basis, lines }) => [
        `  ${text} (${basis})`,
        ...lines.map((line) => `  ${describeQuote(line)}`),
      ]),
    ),
  ];
}

function describeQuote({ path, line, text, count, isEstimate }: Quote): string {
  return `  ${path}:${line}${count > 1 ? `, and ${isEstimate === true ? 'about ' : ''}${countOf(count - 1)} more` : ''}${text === undefined ? '' : `: ${text}`}`;
}
