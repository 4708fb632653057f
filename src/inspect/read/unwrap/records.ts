import { fatalKindOf } from '../logs/alarms.ts';
import type { LogLine } from '../../model/evidence.ts';
import { type CollectedLine, RECORD_START } from './prefixes.ts';
import { readRemark } from './remarks.ts';

const STARTS = new RegExp(`^${RECORD_START}`);
const MAX_RECORD_LENGTH = 16 * 1024;
const MIN_WINDOW_WIDTH = 60;
/** Only so many lines are searched for the words that a break can have divided. */
const VOCABULARY_LINES = 500;

/** Joins the lines of a record that a window, a mail program or a container runtime has broken. `raw` are the lines with their prefixes. */
export function joinRecords(lines: readonly CollectedLine[], raw: readonly LogLine[]): readonly CollectedLine[] {
  const width = raw.reduce((most, { text }) => Math.max(most, text.length), MIN_WINDOW_WIDTH);
  const canContinue = (at: number): boolean => isRest(lines[at - 1], lines[at]);
  // Bare messages have no start by which a whole line differs from the rest of one.
  const hasStarts = lines.some(({ text, stamp, unit }) => (stamp ?? unit) !== undefined || STARTS.test(text));
  const edges = new Set(
    [...lines.keys()].filter((at) => hasStarts && raw[at - 1]?.text.length === width && canContinue(at)),
  );
  // Some terminals repeat the last letter in the next row.
  const isDoubled = edges.size > 1 && [...edges].every((at) => lines[at - 1]?.text.at(-1) === lines[at]?.text[0]);
  let vocabulary: ReadonlySet<string> | undefined;
  const join = (start: string, rest: string, at: number): string | undefined => {
    if (lines[at - 1]?.isPartial === true && lines[at - 1]?.number === (lines[at]?.number ?? 0) - 1) {
      return start + rest;
    }
    if (edges.size > 1 && edges.has(at)) return start + rest.slice(isDoubled ? 1 : 0);
    if (!canContinue(at)) return undefined;
    // JSON as jq prints it.
    if (/^\{(?:"|$)/.test(start) && /^(?: {2,}["\]}\d]|\}$)/.test(rest)) {
      return start + rest.trim().replace('": ', '":');
    }
    if (!STARTS.test(start) || /[$>…]$|\.\.\.$/.test(start)) return undefined;
    if (!isOpen(start)) return /^\s*[a-z][\w-]*=\S/.test(rest) ? `${start} ${rest.trim()}` : undefined;
    vocabulary ??= wordsIn(lines);
    return start + (hasLostSpace(start, rest, vocabulary) ? ' ' : '') + rest;
  };
  const records: CollectedLine[] = [];
  for (const [at, line] of lines.entries()) {
    const last = records.at(-1);
    const text =
      last !== undefined && last.text.length < MAX_RECORD_LENGTH ? join(last.text, line.text, at) : undefined;
    if (last === undefined || text === undefined) records.push(line);
    else records[records.length - 1] = { ...last, text };
  }
  return records;
}

function isRest(before: CollectedLine | undefined, line: CollectedLine | undefined): boolean {
  if (line === undefined || before?.number !== line.number - 1) return false;
  const { text, stamp, unit } = line;
  if (text === '' || (stamp ?? unit) !== undefined || STARTS.test(text)) return false;
  const hasOwnLevel = /^.{0,40}\[[A-Z]{3,5}\] /.test(text);
  return !hasOwnLevel && readRemark(text) === undefined && (/^ +"/.test(text) || fatalKindOf(text) === undefined);
}

const isOpen = (text: string): boolean =>
  text.startsWith('{') ? !text.trimEnd().endsWith('}') : (text.match(/(?<!\\)"/g)?.length ?? 0) % 2 === 1;

/** Returns the words that are whole for sure. */
function wordsIn(lines: readonly LogLine[]): ReadonlySet<string> {
  const inner = lines.slice(0, VOCABULARY_LINES).flatMap(({ text }) => text.split(/\W+/).slice(1, -1));
  return new Set([...inner, ...'at to from for of is became leader follower candidate term election'.split(' ')]);
}

/** A break is in a word, or in the place of a space. */
function hasLostSpace(start: string, rest: string, words: ReadonlySet<string>): boolean {
  const [left, right] = [/\w+$/.exec(start.slice(-40))?.[0], /^\w+/.exec(rest)?.[0]];
  if (left === undefined || right === undefined) return /[a-z][:,\]]$/.test(start) && right !== undefined;
  return !words.has(left + right) && [left, right].some((part) => /\D./.test(part) && words.has(part));
}

/** Where a second record begins: JSON after JSON, or a time and a level. */
const NEXT_RECORD =
  /(?<=\}) ?(?=\{"(?:level|@level|ts|time|log)":)|(?=(?:\[\d+\] )?\d{4}[-/]\d\d[-/]\d\d[T ][\d:.Z+-]{8,24} (?:\[[A-Z]{3,5}\]|[DINWEC] \|) )(?<=[a-z].{15,200})(?<!=" {0,4}|:" {0,4}|\d\] )/;

/** Splits a line that holds several records, because a line end was lost. */
export function splitRecords(line: CollectedLine): readonly CollectedLine[] {
  const isJson = line.text.startsWith('{');
  if (!(isJson ? /\} ?\{"/ : /(?:\[[A-Z]{3,5}\]| [A-Z] \|) .*?\d:\d\d:\d/).test(line.text)) return [line];
  return line.text.split(NEXT_RECORD).map((text) => ({ ...line, text }));
}
