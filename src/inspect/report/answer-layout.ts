import { countOf } from '../../core/base/text.ts';
import { withChecks } from '../model/describe-steps.ts';
import type { Recovery } from '../model/recoveries.ts';
import type { Answer, Finding, GroupAnswer, Quote } from '../model/answer.ts';
import { layOutSteps, type ShownStep } from './step-layout.ts';

/** A quoted line. */
interface ShownLine {
  /** Its file and number: `n1.log:12`. */
  readonly place: string;
  /** The message, between the time and the fields that a logger puts around it. */
  readonly parts: readonly [before: string, message: string, after: string];
  readonly repeats: string | undefined;
}

export interface Statement {
  readonly text?: string;
  readonly step?: ShownStep;
  readonly laterSteps?: readonly ShownStep[];
  readonly basis?: Finding['basis'];
  readonly lines?: readonly ShownLine[];
}

interface Row {
  readonly kind: 'cause' | 'lines' | 'next' | 'later' | 'recovery' | 'missing' | 'fatal' | 'others' | 'warnings';
  readonly label: string;
  readonly statements: readonly Statement[];
}

/** A part of the answer, as both the page and the HTML report show it. */
export interface AnswerSection {
  readonly head?: {
    readonly health: GroupAnswer['health'];
    readonly healthLabel: string;
    readonly label: string;
    readonly basis: Finding['basis'];
    /** The first sentence of the state, and the others. */
    readonly headline: string;
    readonly rest: string;
  };
  readonly rows: readonly Row[];
}

/** Returns a section for each Raft group. Fatal lines belong to no group, and are in the first section because they are urgent. */
export function layOutAnswer({ groups, fatalLines, warnings }: Answer): readonly AnswerSection[] {
  const fatal = rowOf('fatal', 'Fatal lines', quote(fatalLines));
  const sections = groups.map((group, place) => layOutGroup(group, place === 0 ? fatal : []));
  const rows = [
    ...(groups.length === 0 ? fatal : []),
    ...rowOf('warnings', 'Warnings that no rule explains', quote(warnings)),
  ];
  return rows.length === 0 ? sections : [...sections, { rows }];
}

/** Returns a section for each way to recover. Its first step is never destructive, because a check comes before such a step. */
export function layOutRecoveries(recoveries: readonly Recovery[]): readonly AnswerSection[] {
  return recoveries.map(({ condition, steps }) => {
    const [step, ...laterSteps] = layOutSteps(withChecks(steps));
    return {
      rows: rowOf('recovery', 'Recovery', [
        ...say(condition),
        ...(step === undefined ? [] : [{ step }]),
        ...(laterSteps.length === 0 ? [] : [{ laterSteps }]),
      ]),
    };
  });
}

const healthLabels = { healthy: 'Looks healthy', degraded: 'Degraded', down: 'Down', unknown: 'Health unknown' };

function layOutGroup(answer: GroupAnswer, fatal: readonly Row[]): AnswerSection {
  const { group = '', health, headline, state, cause, steps, avoid, missing, others } = answer;
  const rest = state.text.slice(headline.length).trim();
  const label = group === '' ? 'At the end of the input' : `In Raft group ${group}, at the end of the input`;
  const [step, ...laterSteps] = layOutSteps(steps);
  const cited = [...state.lines, ...(cause?.lines ?? [])].sort(
    (one, other) => one.path.localeCompare(other.path) || one.line - other.line,
  );
  const also = others.map(({ text, basis, lines }) => ({ text, basis, lines: showLines(lines) }));
  return {
    head: { health, healthLabel: healthLabels[health], label, basis: state.basis, headline, rest },
    rows: [
      ...rowOf('cause', 'Likely cause', cause === undefined ? [] : [{ text: cause.text, basis: cause.basis }]),
      ...rowOf('next', 'Next step', [...(step === undefined ? [] : [{ step }]), ...say(avoid)]),
      ...rowOf('later', 'After that', laterSteps.length === 0 ? [] : [{ laterSteps }]),
      ...rowOf('missing', 'Missing', say(missing)),
      ...rowOf('lines', 'Evidence', quote(cited)),
      ...fatal,
      ...rowOf('others', 'Also in the logs', also),
    ],
  };
}

const rowOf = (kind: Row['kind'], label: string, statements: readonly Statement[]): readonly Row[] =>
  statements.length === 0 ? [] : [{ kind, label, statements }];

const say = (text: string | undefined): readonly Statement[] => (text === undefined ? [] : [{ text }]);

const quote = (lines: readonly Quote[]): readonly Statement[] =>
  lines.length === 0 ? [] : [{ lines: showLines(lines) }];

/** A line that two findings cite is shown once. */
function showLines(quotes: readonly Quote[]): readonly ShownLine[] {
  const distinct = new Map(quotes.map((one) => [`${one.path}:${one.line} ${one.text ?? ''}`, one]));
  return [...distinct.values()].map(({ path, line, text, count, isEstimate }) => ({
    place: `${path}:${line}`,
    parts: text === undefined ? ['The text of this line is hidden.', '', ''] : splitAtMessage(text),
    repeats: count > 1 ? `${isEstimate === true ? 'about ' : ''}${countOf(count)} times` : undefined,
  }));
}

const IN_FIELD = /^(.*?\b(?:msg|message)(?:": ?|=)")((?:[^"\\]|\\.)*)(.*)$/s;
const AFTER_LEVEL = /^(.{0,60}?\[[A-Z]{3,5}\])(.*)$/s;

function splitAtMessage(text: string): ShownLine['parts'] {
  const [, before = '', message = text, after = ''] = IN_FIELD.exec(text) ?? AFTER_LEVEL.exec(text) ?? [];
  return [before, message, after];
}
