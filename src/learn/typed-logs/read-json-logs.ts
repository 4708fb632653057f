import { isRecord } from '../../core/base/guards.ts';
import { locateJsonError } from '../../core/base/json-error.ts';
import { ONLY_LENGTH } from './read-entries.ts';
import { type Facts, fieldOf, isFactField, readField, readStatement } from './read-facts.ts';
import { readLogLine } from './read-log-line.ts';
import { MAX_LINE_LENGTH } from './read-rows.ts';
import { quote, type Reading, refuse } from './reading.ts';

interface Source {
  readonly reading: Reading;
  /** The first line that has this string, or else the first line of the JSON. */
  readonly lineOf: (text?: string) => number;
}

/** Reads the JSON with which the lines end, if they do. Returns the lines above it. */
export function readJsonLogs(lines: readonly string[], reading: Reading): readonly string[] {
  const start = lines.findIndex((line) => /^\s*(?:\{|\[\s*(?:$|[[{]|null))/.test(line));
  if (start < 0) return lines;
  const text = lines.map((line, place) => (place < start ? '' : line)).join('\n');
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // Lists with a trailing comma, a remark or a `?` are clear if no log spans two lines.
    const isClosed = text.split('[').length === text.split(']').length;
    if (isClosed && !/\{|^[ \t]*\d+,?[ \t]*$|\[[ \t]*\d[^\]]*\n/m.test(text)) return lines;
    const { line, column } = locateJsonError(text.trimEnd());
    refuse(line, `the JSON has an error or ends too early, at column ${column}.`);
  }
  checkKeys(text);
  const lineOf = (key?: string): number =>
    1 + Math.max(start, key === undefined ? 0 : lines.findIndex((line) => line.includes(JSON.stringify(key))));
  readCluster(value, { reading, lineOf });
  return lines.slice(0, start);
}

/** Of two fields with one name, JSON.parse keeps the last, so a node would get lost. */
function checkKeys(text: string): void {
  const open: Set<string>[] = [];
  for (const { 0: token, 1: key = '', 2: colon, index } of text.matchAll(/"((?:[^"\\]|\\.)*)"(\s*:)?|[{}]/g)) {
    if (token === '{') open.push(new Set());
    if (token === '}') open.pop();
    if (colon === undefined) continue;
    if (open.at(-1)?.has(key) === true) {
      refuse(text.slice(0, index).split('\n').length, `the JSON has ${quote(key)} twice.`);
    }
    open.at(-1)?.add(key);
  }
}

function readCluster(value: unknown, source: Source): void {
  if (!isRecord(value)) return;
  if (Array.isArray(value)) {
    const items: readonly unknown[] = value;
    const isOneLog = items.every((item) => item !== null && /^\d+$/.test(textOf(item)));
    for (const item of isOneLog ? [items] : items) readNode(undefined, item, source);
    return;
  }
  const fields = Object.entries(value);
  if (fields.some(([key]) => key === 'log')) {
    readNode(undefined, value, source);
    return;
  }
  const [list] =
    fields.find(([key, item]) => /^(?:logs|nodes|servers|replicas|peers)$/i.test(key) && isRecord(item)) ?? [];
  for (const [key, item] of fields) {
    if (key === list) readCluster(item, source);
    else if (readClusterField(key, item, source)) continue;
    else if (list === undefined && fieldOf(key) !== 'unused') readNode(key, item, source);
    else leaveOut(key, source);
  }
  const [index] = fields.find(([key]) => /index/i.test(key)) ?? [];
  if (source.reading.nodes.length === 0 && index !== undefined) refuse(source.lineOf(index), ONLY_LENGTH);
}

/** Reads `"leader": "S1"`, `"term": 4` or `"commitIndex": { "S1": 2 }`. Returns false for any other field. */
function readClusterField(key: string, item: unknown, source: Source): boolean {
  const [line, field] = [source.lineOf(key), fieldOf(key)];
  const { statements } = source.reading;
  if ((field === 'term' || field === 'commit') && isRecord(item)) {
    if (Array.isArray(item)) refuse(line, `${quote(key)} must name its nodes, as in {"n1": 2}.`);
    for (const [name, one] of Object.entries(item)) {
      statements.push({ type: 'facts', name, facts: factsOf(key, one, line), line, text: key });
    }
    return true;
  }
  if (field === 'leader' && item === null) {
    leaveOut(key, source);
    return true;
  }
  const text = `${key}: ${textOf(item)}`;
  const isName = (name: string): boolean => name !== key && (typeof item === 'number' || /^\p{L}/u.test(name));
  const statement = isRecord(item) ? undefined : readStatement(text, (name) => field === 'leader' && isName(name));
  if (statement !== undefined) statements.push({ ...statement, line, text });
  return statement !== undefined;
}

function readNode(key: string | undefined, value: unknown, source: Source): void {
  const fields: readonly (readonly [string, unknown])[] =
    isRecord(value) && !Array.isArray(value) ? Object.entries(value) : [['log', value]];
  const named = key === undefined ? fields.find(([label]) => fieldOf(label) === 'name') : undefined;
  const name = named === undefined ? key : textOf(named[1]);
  const line = source.lineOf(name);
  const whose = name === undefined ? `node ${source.reading.nodes.length + 1}` : quote(name);
  const log =
    fields.find(([label]) => fieldOf(label) === 'log') ?? refuse(line, `${whose} of the JSON has no field “log”.`);
  if (typeof log[1] === 'number') refuse(line, `${whose} has a number in place of a list, and ${ONLY_LENGTH}`);
  const facts = fields.flatMap((field) => {
    if (isFactField(fieldOf(field[0]))) return factsOf(...field, line);
    if (field !== log && field !== named) leaveOut(field[0], source);
    return [];
  });
  // Typed logs are saved as lines, so a line must be able to hold the name.
  if (name !== undefined && /[:=[|]|^$|^#/.test(name)) refuse(line, `${whose} cannot be a name. Use one such as “n1”.`);
  const text = `${name === undefined ? '' : `${name}: `}${writeLog(log[1], line, source)}`;
  if (text.length > MAX_LINE_LENGTH) refuse(line, `${whose} has more than ${MAX_LINE_LENGTH} characters.`);
  const read = readLogLine(text);
  if ('error' in read) refuse(line, `in the log of ${whose}, ${read.error}`);
  source.reading.nodes.push({ ...read, line, facts: [...read.facts, ...facts] });
}

/** The log in the notation of a line. An entry is a term, or an object with one. */
function writeLog(log: unknown, line: number, source: Source): string {
  if (!Array.isArray(log)) return log === null ? '?' : textOf(log);
  const terms = log.map((entry: unknown, place) => {
    if (!isRecord(entry)) return textOf(entry);
    let term: unknown;
    for (const [key, value] of Object.entries(entry)) {
      if (/^term$/i.test(key)) term = value;
      else if (!/^index$/i.test(key)) leaveOut(key, source);
      else if (textOf(value) !== `${place + 1}`) {
        refuse(line, `entry ${place + 1} has the index ${quote(textOf(value))}, but a log counts from 1.`);
      }
    }
    return textOf(term ?? refuse(line, `entry ${place + 1} must be a number, or an object with a field “term”.`));
  });
  const wrong = terms.find((term) => !/^[\w?-]+$/.test(term));
  return wrong === undefined ? `[${terms.join(' ')}]` : refuse(line, `${quote(wrong)} is not a term.`);
}

function factsOf(key: string, value: unknown, line: number): readonly Facts[] {
  const field = fieldOf(key);
  // A number in a node's field `leader` can be the id of another node.
  const facts =
    field === undefined || (field === 'leader' && typeof value === 'number')
      ? undefined
      : readField(field, textOf(value));
  return facts ?? refuse(line, `${quote(textOf(value))} does not fit the field ${quote(key)}.`);
}

function textOf(value: unknown): string {
  if (isRecord(value)) return Array.isArray(value) ? '[…]' : '{…}';
  return typeof value === 'string' ? value.trim() : JSON.stringify(value);
}

function leaveOut(key: string, { reading }: Source): void {
  reading.notes.push(`The field ${quote(key)} was left out.`);
}
