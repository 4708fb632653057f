import {
  buildHistory,
  EventReader,
  type FailMeaning,
  type HistoryEvent,
  isClient,
  type ModelName,
  type ReadHistory,
} from './build-history.ts';
import { brief, type EdnMap, EdnReader, type EdnValue, Literals } from './edn.ts';
import { hasOperationField, isHistoryLine, isLogOperation, opensEdn, startsWithVector } from './history-lines.ts';
import { describeCutLine, LeftOutLines, remarkOf } from '../left-out-lines.ts';
import { plainOutputOf } from '../traces/output-lines.ts';
import { linesOf } from '../traces/trace.ts';
import { byteCount, pluralize } from '../../base/text.ts';
import { fits } from '../../base/utf8.ts';

/** The size limit of a history file in UTF-8. */
export const MAX_HISTORY_BYTES = 64 * 1024 * 1024;

export interface ReadHistoryOptions {
  /** Undefined: inferred from the functions. */
  readonly model: ModelName | undefined;
  /** The initial value of every key, in EDN or as plain text. Undefined: absent. */
  readonly initial: string | undefined;
  readonly fail: FailMeaning;
}

interface HistoryError {
  readonly error: string;
  /** The line that has the error, if more text could complete it. */
  readonly incompleteLine?: number;
}

/** The data that the readers of both formats collect. */
class Collected {
  readonly literals = new Literals();
  readonly leftOut = new LeftOutLines();
  readonly events: HistoryEvent[] = [];
  nemesisEvents = 0;
  readonly #reader = new EventReader();

  add(operation: EdnMap, line: number): HistoryError | undefined {
    const read = this.#reader.eventOf(operation, line);
    if ('error' in read) return read;
    if (isClient(read.event.process)) this.events.push(read.event);
    else this.nemesisEvents += 1;
    return undefined;
  }
}

/**
 * Reads and validates a history in one of Jepsen's formats: a log with one operation per line, or EDN. `remark` says which lines are
 * left out.
 */
export function readHistory(
  file: string,
  options: ReadHistoryOptions,
): { readonly history: ReadHistory; readonly remark?: string } | { readonly error: string } {
  if (!fits(file, MAX_HISTORY_BYTES)) {
    return { error: `The history is too large: the limit is ${byteCount(MAX_HISTORY_BYTES)}.` };
  }
  if (file.trim() === '') return { error: 'This file is empty.' };
  const text = plainOutputOf(file);
  const isEdn = isEdnHistory(text);
  let read = collect(text, isEdn);
  let cutLine: string | undefined;
  if ('error' in read) {
    // Without its last line, a history has an open operation or lacks one. Neither makes it less linearizable.
    const whole = text.slice(0, text.lastIndexOf('\n') + 1);
    const lastLine = whole.split('\n').length;
    const shorter = read.incompleteLine === lastLine && whole !== text ? collect(whole, isEdn) : read;
    if ('error' in shorter || shorter.events.length === 0) return { error: read.error };
    [read, cutLine] = [shorter, describeCutLine(lastLine)];
  }
  const { events, literals, leftOut, nemesisEvents } = read;
  const otherLines = leftOut.describe('operation');
  if (events.length === 0 && (!isEdn || otherLines !== undefined)) {
    return { error: 'This file contains no client operation, such as "3 :invoke :write 4".' };
  }
  const built = buildHistory(events, { ...options, literals, initial: parseInitial(options.initial, literals) });
  if ('error' in built) return built;
  const nemesis = `The check ignores ${pluralize(nemesisEvents, 'event')} of the nemesis, which is not a client.`;
  return { ...built, ...remarkOf(otherLines, cutLine, nemesisEvents === 0 ? undefined : nemesis) };
}

function collect(text: string, isEdn: boolean): Collected | HistoryError {
  const collected = new Collected();
  return (isEdn ? readEdnHistory(text, collected) : readLogHistory(text, collected)) ?? collected;
}

/** Jepsen's log also prints maps, before and after its operations. Vectors without a list are read as lines of a log. */
function isEdnHistory(text: string): boolean {
  let hasEdn = false;
  let isFirst = true;
  for (const { line } of linesOf(text)) {
    if (line.startsWith(';')) continue;
    if (isFirst && opensEdn(line) && isHistoryLine(line)) return true;
    if (isLogOperation(line) || (!hasEdn && startsWithVector(line))) return false;
    hasEdn ||= opensEdn(line) || hasOperationField(line);
    isFirst = false;
  }
  return hasEdn;
}

/** Reads a value as EDN, or else as plain text. */
function parseInitial(
  text: string | undefined,
  literals: Literals,
): { readonly edn: EdnValue; readonly text: string } | undefined {
  if (text === undefined) return undefined;
  const reader = new EdnReader(text, literals);
  const form = reader.next();
  const isWhole = form !== undefined && !('error' in form) && reader.next() === undefined;
  if (!isWhole) return { edn: text, text };
  // A symbol is no value, so a bare word is text.
  const { value } = form;
  const isWord = typeof value === 'object' && 'literal' in value && /^[^:\\\d+-]/.test(value.literal);
  return { edn: isWord ? text : value, text };
}

/** The fields of an operation in a vector, in order. */
const FIELDS = [':process', ':type', ':f', ':value'];

/** Reads the events of a history in EDN. Operations are maps or vectors, one after another or in one list. */
function readEdnHistory(text: string, collected: Collected, firstLine = 1): HistoryError | undefined {
  const reader = new EdnReader(text, collected.literals, firstLine);
  let seenLine = firstLine - 1;
  /** Skips lines of other output, and the prefix of a logger. Returns the rest of the line if it is a new one. */
  const skipOtherOutput = (): string => {
    for (;;) {
      const line = reader.peekLineAfter(seenLine);
      seenLine = reader.line;
      if (line === '' || opensEdn(line.trimEnd()) || startsWithVector(line)) return line;
      if (isHistoryLine(line)) {
        const prefixLength = Math.max(0, line.indexOf('{'));
        reader.pass(prefixLength);
        return line.slice(prefixLength);
      }
      collected.leftOut.add(reader.line);
      reader.pass(line.length);
    }
  };
  const isList = !startsWithVector(skipOtherOutput()) && reader.enter();
  for (;;) {
    if (!isList) skipOtherOutput();
    else if (reader.leave()) break;
    const form = reader.next();
    if (form === undefined && isList) return { error: `Line ${reader.line}: the list of operations is not closed.` };
    if (form === undefined) return undefined;
    if ('error' in form) {
      const error = `Line ${form.line}: this is not EDN: ${form.error}.`;
      return text.endsWith('}') ? { error } : { error, incompleteLine: form.line };
    }
    const operation = toMap(form.value);
    if (operation === undefined) {
      return { error: `Line ${form.line}: an operation must be a map, such as {:process 0, :type :invoke, …}.` };
    }
    const error = collected.add(operation, form.line);
    if (error !== undefined) return error;
  }
  seenLine = reader.line;
  skipOtherOutput();
  const after = reader.next();
  if (after === undefined) return undefined;
  return { error: `Line ${after.line}: there is something after the end of the list of operations.` };
}

/** Returns undefined if the value is neither a map nor a vector. */
function toMap(value: EdnValue): EdnMap | undefined {
  if (typeof value !== 'object' || 'literal' in value) return undefined;
  if ('entries' in value) return value;
  // A vector may end with a reason, which is ignored.
  const { items } = value;
  return { entries: new Map(FIELDS.slice(0, items.length).map((field, place) => [field, items[place]])) };
}

/**
 * The process, type, function and value in `INFO  jepsen.util - 3<TAB>:invoke<TAB>:write<TAB>4`, whatever the logger writes before. The type
 * is the first keyword after a number or a nemesis.
 */
const operationInLog = /(?<=^|[ \t\]])(\d+|:?nemesis)[ \t]+(:[^ \t]*)(?:[ \t]+([^ \t]+)(?:[ \t]+([^]+))?)?$/;

/** A line with these words is an operation. To leave out a damaged one could change the verdict. */
const partOfOperation = /jepsen\.util|(?:^|\t):(?:invoke|ok|fail|info)\t|\d :(?:invoke|ok|fail|info) :/;

/** An operation as a vector, which can follow the prefix of a logger or other output. */
const vectorInLog = /\[\s*(?:\d+|:nemesis)[\s,]+:(?:invoke|ok|fail|info)[\s,]+:/;

/** Reads the events of Jepsen's log. Leaves out the lines of other loggers, but not incomplete operations. */
function readLogHistory(text: string, collected: Collected): HistoryError | undefined {
  for (const { number, line } of linesOf(text)) {
    if (line.startsWith(';')) continue;
    const vectorAt = findVector(line);
    const error =
      vectorAt === -1 ? readLogLine(line, number, collected) : readEdnHistory(line.slice(vectorAt), collected, number);
    if (error !== undefined) return error;
  }
  return undefined;
}

/** Where the vector of an operation starts in a line, or -1. A map that the log prints can have such a vector too. */
function findVector(line: string): number {
  if (startsWithVector(line)) return 0;
  const at = isLogOperation(line) ? -1 : line.search(vectorInLog);
  return at === -1 || line.slice(0, at).includes('{') ? -1 : at;
}

function readLogLine(content: string, line: number, collected: Collected): HistoryError | undefined {
  const incomplete = (error: string): HistoryError => ({ error: `Line ${line}${error}`, incompleteLine: line });
  const parts = operationInLog.exec(content);
  // Maps that the log prints have keywords after numbers too.
  const isOperation = isLogOperation(content) || partOfOperation.test(content) || /^\d+[ \t]+:/.test(content);
  if (!isOperation) {
    collected.leftOut.add(line);
    return undefined;
  }
  if (parts === null) return incomplete(` is neither an operation nor another line of a log: ${brief(content)}`);
  const { literals } = collected;
  const [, process = '', type = '', name, value] = parts;
  if (name === undefined) return incomplete(`: :f is missing; the line ends after ${brief(type)}.`);
  const hasClient = /^\d/.test(process);
  if (value === undefined && hasClient) return incomplete(`: :value is missing; the line ends after ${brief(name)}.`);
  const parsed = parseValue(value, literals, line);
  if ('error' in parsed) return { ...parsed, incompleteLine: line };
  const entries = new Map<string, EdnValue>([
    [':process', hasClient ? Number(process) : literals.of(':nemesis')],
    [':type', literals.of(type)],
    [':f', literals.of(name)],
    [':value', parsed.value],
  ]);
  return collected.add({ entries }, line);
}

/** Reads the first form. A reason in plain text may follow. */
function parseValue(
  text: string | undefined,
  literals: Literals,
  line: number,
): { readonly value: EdnValue } | { readonly error: string } {
  const form = new EdnReader(text ?? 'nil', literals, line).next();
  if (form === undefined) return { value: undefined };
  return 'error' in form ? { error: `Line ${line}: :value is not EDN: ${form.error}.` } : form;
}
