import { listed, listFew, pluralize, shown } from '../../base/text.ts';
import { describeOtherLines } from '../left-out-lines.ts';
import { outputLinesOf } from './output-lines.ts';
import { hasUnknownField, LineParser, type PrintedLine } from './raft-trace-fields.ts';
import { TraceInterpreter } from './raft-trace-interpreter.ts';
import { type Finding, findTraceLines, hasTimeAndNode } from './raft-trace-lines.ts';
import { orderByTime } from './raft-trace-times.ts';
import { removeZeroValues } from './raft-trace-zero-values.ts';
import { readOrFail, type ReadOptions, type Trace, TraceError, type TraceReader } from './trace.ts';

/** The trace format of docs/reference/trace-format.md, which any implementation of Raft can print. */
export const raftTraceReader: TraceReader = {
  accepts: hasTraceLine,
  read: (text, options) => readOrFail(() => readRaftTrace(text, options)),
};

/** The most lines or fields that a note names. */
const MAX_NAMED = 5;

/** A line that lacks the time or the node counts only at the start of the text, because other formats have such objects too. */
function hasTraceLine(text: string): boolean {
  let isFirst = /^\s*\{/.test(text);
  if (!isFirst && !/node\\*["']/i.test(text)) return false;
  for (const line of outputLinesOf(text, hasTimeAndNode)) {
    for (const finding of findTraceLines(line.text)) {
      const lacksField = finding.type === 'incomplete' || (finding.type === 'cut-off' && finding.node === undefined);
      if (isFirst || !lacksField) return true;
    }
    isFirst = false;
  }
  return false;
}

function readRaftTrace(text: string, { timeUnit }: ReadOptions = {}): Trace {
  const printed = readLines(text);
  // The nodes may have written files of their own, which were put one after the other.
  const { lines, note } = orderByTime(printed.lines, timeUnit);
  const zeroNotes = removeZeroValues(lines);
  const trace = new TraceInterpreter(lines).trace();
  const notes = [...printed.notes, note, ...zeroNotes, trace.remark].filter((one) => one !== undefined);
  return notes.length === 0 ? trace : { ...trace, remark: notes.join(' ') };
}

/** The lines of the trace in the order of the file, and notes on everything else in it. */
function readLines(text: string): { readonly lines: readonly PrintedLine[]; readonly notes: readonly string[] } {
  const parser = new LineParser();
  const lines: PrintedLine[] = [];
  const others: number[] = [];
  const cutOff = new Set<number>();
  /** By node. A line is only cut off if its node prints nothing more, or starts again. */
  const cuts = new Map<string | undefined, () => TraceError>();
  let firstError: TraceError | undefined;
  let firstOfLogger: (Extract<Finding, { readonly source: string }> & { readonly number: number }) | undefined;
  for (const { number, text: output } of outputLinesOf(text, hasTimeAndNode)) {
    const findings = findTraceLines(output);
    if (findings.every((finding) => finding.type === 'python-dict' || isOfLogger(finding))) others.push(number);
    for (const finding of findings) {
      if ('value' in finding) {
        if (isOfLogger(finding)) {
          firstOfLogger ??= { ...finding, number };
          continue;
        }
        const line = parser.parse(finding.value, finding.source, number);
        const cut = cuts.get(line.node);
        if (cut !== undefined && line.running !== true) throw cut();
        cuts.delete(line.node);
        lines.push(line);
        continue;
      }
      if (finding.type === 'invalid') throw syntaxError(number, finding);
      firstError ??= syntaxError(number, finding);
      if (finding.type !== 'cut-off') continue;
      cutOff.add(number);
      cuts.set(finding.node, () => syntaxError(number, finding));
    }
  }
  if (lines.length === 0) {
    // Without a good line, it was meant to be one. The parser says what it lacks.
    if (firstOfLogger !== undefined) parser.parse(firstOfLogger.value, firstOfLogger.source, firstOfLogger.number);
    throw firstError ?? new TraceError(1, ' and all after it have no JSON object with time and node.');
  }
  return { lines, notes: describeLeftOut(others, [...cutOff], [...parser.ignoredFields]) };
}

/** A logger can print a term and a commit index without the time or the node, but it adds fields of its own. */
function isOfLogger(finding: Finding): boolean {
  return finding.type === 'incomplete' && hasUnknownField(finding.value);
}

function syntaxError(number: number, { type, column }: Extract<Finding, { readonly column: number }>): TraceError {
  const advice = type === 'python-dict' ? ': print it with json.dumps' : '';
  return new TraceError(number, ` is not valid JSON at column ${column}${advice}.`);
}

function describeLeftOut(
  others: readonly number[],
  cutOff: readonly number[],
  fields: readonly string[],
): readonly string[] {
  const notes: string[] = [];
  if (others.length > 0) {
    const where = `${others.length === 1 ? 'line' : 'lines'} ${firstOf(others, String)}`;
    notes.push(`${describeOtherLines(others.length, 'JSON object with time, node and a change')}: ${where}.`);
  }
  if (cutOff.length === 1) notes.push(`Line ${firstOf(cutOff, String)} is left out, because it is cut off.`);
  if (cutOff.length > 1) notes.push(`Lines ${firstOf(cutOff, String)} are left out, because they are cut off.`);
  if (fields.length > 0) notes.push(`${pluralize(fields.length, 'unknown field')} ignored: ${firstOf(fields, shown)}.`);
  return notes;
}

/** `1, 2, 3, 4, 5 and 7 more`. */
function firstOf<Item>(items: readonly Item[], format: (item: Item) => string): string {
  return listed(listFew(items.map(format), MAX_NAMED));
}
