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
import { byteCount } from '../../base/text.ts';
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

/** Reads and validates a history in one of Jepsen's formats: a log with one operation per line, or EDN. */
export function readHistory(
  text: string,
  options: ReadHistoryOptions,
): { readonly history: ReadHistory } | { readonly error: string } {
  if (!fits(text, MAX_HISTORY_BYTES)) {
    return { error: `The history is too large: the limit is ${byteCount(MAX_HISTORY_BYTES)}.` };
  }
  const start = /[^\s\uFEFF]/.exec(text)?.index;
  if (start === undefined) return { error: 'The file is empty.' };
  const literals = new Literals();
  const format = detectFormat(text.slice(start, start + 200));
  if (format === undefined) {
    const line = text.slice(0, start).split('\n').length;
    const found = brief(text.slice(start).split('\n', 1)[0] ?? '');
    return {
      error: `Line ${line}: a history in Jepsen's log format or in EDN cannot start with ${JSON.stringify(found)}.`,
    };
  }
  const read = format === 'edn' ? readEdnHistory(text, literals) : readLogHistory(text, literals);
  if ('error' in read) return read;
  if (format === 'log' && read.events.length === 0) {
    return { error: 'The log contains no client operation, such as "3 :invoke :write 4".' };
  }
  return buildHistory(read.events, { ...options, literals, initial: parseInitial(options.initial, literals) });
}

/** A log may start with a bracket too, but not with one that contains a map. */
function detectFormat(start: string): 'edn' | 'log' | undefined {
  if (/^(?:\{\s*"|\[\s*\{\s*")/.test(start)) return undefined;
  if (/^(?:\{|;|#[\w_]|[[(]\s*(?:[[({#;\])]|$))/.test(start)) return 'edn';
  return /^(?:\[|\d|:?nemesis\b|TRACE\b|DEBUG\b|INFO\b|WARN\b|ERROR\b|FATAL\b)/.test(start) ? 'log' : undefined;
}

/** Reads a value as EDN, or else as plain text. */
function parseInitial(
  text: string | undefined,
  literals: Literals,
): { readonly edn: EdnValue; readonly text: string } | undefined {
  if (text === undefined) return undefined;
  const reader = new EdnReader(text, literals);
  const form = reader.next();
  const isWhole = form !== undefined && !('fault' in form) && reader.next() === undefined;
  if (!isWhole) return { edn: text, text };
  // A symbol is no value, so a bare word is text.
  const { value } = form;
  const isWord = typeof value === 'object' && 'literal' in value && /^[^:\\\d+-]/.test(value.literal);
  return { edn: isWord ? text : value, text };
}

/** The fields of an operation in a vector, in order. */
const FIELDS = [':process', ':type', ':f', ':value'];

/** Returns true if the text starts with an operation as a vector: [3 :invoke :write 4]. */
function startsWithVector(text: string): boolean {
  return /^(?:\s|;.*\n)*\[\s*(?:\d+|:nemesis)[\s,]+:/.test(text);
}

/** Reads the events of a history in EDN. Operations are maps or vectors, one after another or in one list. */
function readEdnHistory(
  text: string,
  literals: Literals,
  firstLine = 1,
  eventReader = new EventReader(),
): { readonly events: readonly HistoryEvent[] } | { readonly error: string } {
  const reader = new EdnReader(text, literals, firstLine);
  const events: HistoryEvent[] = [];
  const isList = !startsWithVector(text) && reader.enter();
  for (;;) {
    if (isList && reader.leave()) break;
    const form = reader.next();
    if (form === undefined && isList) return { error: `Line ${reader.line}: the list of operations is not closed.` };
    if (form === undefined) return { events };
    if ('fault' in form) return { error: `Line ${form.line}: this is not EDN: ${form.fault}.` };
    const operation = toMap(form.value);
    if (operation === undefined) {
      return { error: `Line ${form.line}: an operation must be a map, such as {:process 0, :type :invoke, …}.` };
    }
    const parsed = eventReader.eventOf(operation, form.line);
    if ('error' in parsed) return parsed;
    if (isClient(parsed.event.process)) events.push(parsed.event);
  }
  const after = reader.next();
  if (after === undefined) return { events };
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

/** The start of a line that is no operation: a level or time, or a line of a stack trace. */
const otherLine =
  /^(?:\s|TRACE\b|DEBUG\b|INFO\b|WARN\b|ERROR\b|FATAL\b|\[|\d{4}-\d\d-\d\d|Caused by:|[\w.$]+(?:Exception|Error)\b)/;

/** Reads the events of Jepsen's log. Ignores the lines of other loggers, but not incomplete operations. */
function readLogHistory(
  text: string,
  literals: Literals,
): { readonly events: readonly HistoryEvent[] } | { readonly error: string } {
  const events: HistoryEvent[] = [];
  const eventReader = new EventReader();
  let line = 0;
  for (const raw of text.split('\n')) {
    line += 1;
    const content = raw.trimEnd();
    if (content === '') continue;
    if (startsWithVector(content)) {
      const read = readEdnHistory(content, literals, line, eventReader);
      if ('error' in read) return read;
      events.push(...read.events);
      continue;
    }
    const parts = operationInLog.exec(content);
    if (parts === null) {
      // A last line without a line break may be incomplete.
      const isCutOff = !text.endsWith('\n') && text.endsWith(raw);
      if (otherLine.test(content) && !content.includes('jepsen.util') && !isCutOff) continue;
      return { error: `Line ${line} is neither an operation nor another line of a log: ${brief(content)}` };
    }
    const [, process = '', type = '', name, value] = parts;
    if (name === undefined) return { error: `Line ${line}: :f is missing; the line ends after ${brief(type)}.` };
    const parsed = parseValue(value, literals, line);
    if ('error' in parsed) return parsed;
    const entries = new Map<string, EdnValue>([
      [':process', /^\d/.test(process) ? Number(process) : literals.of(':nemesis')],
      [':type', literals.of(type)],
      [':f', literals.of(name)],
      [':value', parsed.value],
    ]);
    const read = eventReader.eventOf({ entries }, line);
    if ('error' in read) return read;
    if (!isClient(read.event.process)) continue;
    if (value === undefined) return { error: `Line ${line}: :value is missing; the line ends after ${brief(name)}.` };
    events.push(read.event);
  }
  return { events };
}

/** Reads the first form. A reason in plain text may follow. */
function parseValue(
  text: string | undefined,
  literals: Literals,
  line: number,
): { readonly value: EdnValue } | { readonly error: string } {
  const form = new EdnReader(text ?? 'nil', literals, line).next();
  if (form === undefined) return { value: undefined };
  return 'fault' in form ? { error: `Line ${line}: :value is not EDN: ${form.fault}.` } : form;
}
