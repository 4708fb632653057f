import { ONLY_LENGTH } from './read-entries.ts';
import { isPlainName, type LogLine, type Named, type ReadLine } from './read-log-line.ts';
import type { Row } from './read-rows.ts';
import { quote, refuse } from './reading.ts';

const INDEX_WORD = /(?:log )?(?:index(?:es)?|indices|idx|entry|entries|slots?|positions?)|#/i;
/** The head of a table, whose first cell is empty or names the column of the nodes. */
const INDEX_CELLS = /^[ "]*(?:nodes?|servers?|names?|logs?|replicas?|id)?[ "]*[\t,;]/i;
const HEADING_WORD =
  /^(?:q ?\d+\w?|(?:sep|title|before|after|question|exercise|problem|part|task|figure|fig|case|example|scenario|exam|quiz|homework|marks|points|logs|state|raft|cluster|nodes|servers|notes?|answer|quorum|majority)\b.*)$/i;
const MARKS = /[([]\d+ (?:marks?|points?|pts?)[)\]]/i;
/** Names that no heading has. */
const NODE_NAME =
  /^(?:(?:server|node|replica|peer)(?!s) ?(?:\d+|[a-z])|[ns]\d+|(?:\w+ )?(?:leader|follower)(?: ?\w)?)$/i;

/** Names such as `S1` and `S2`, or `(a)` and `(b)`, have the same shape. */
function shapeOf({ name = '', mark }: Named): string {
  const shape = name
    .replaceAll(/\d+/g, '0')
    .replace(/\b[a-z]$/, 'a')
    .replace(/\b[A-Z]$/, 'A');
  return mark === 'bracket' ? `(${shape})` : shape;
}

/** Returns true if the name is a further one of a series that the logs have. */
export function isInSeries(one: Named, logs: readonly Named[]): boolean {
  const others = logs.filter((other) => other !== one && other.name !== undefined);
  return others.some((other) => shapeOf(other) === shapeOf(one)) && others.every(({ name }) => name !== one.name);
}

export function isNodeName({ name = '', mark }: Named): boolean {
  return mark !== 'bracket' && NODE_NAME.test(name);
}

/** Returns the first of the numbers of a text if they count up. */
export function firstIndexOf(text: string): number | undefined {
  const numbers = text.match(/\d+/g)?.map(Number) ?? [];
  const [first] = numbers;
  return first !== undefined && numbers.every((number, place) => number === first + place) ? first : undefined;
}

/** Returns true if a row says that its numbers are indexes. */
export function hasIndexLabel({ text, remark = '', isHead }: Row): boolean {
  const whole = `${text} ${/^[\s\d,;]*$/.test(text) ? remark.replace(/ numbers?$/, '') : ''}`;
  return (
    isHead ||
    INDEX_CELLS.test(text) ||
    (INDEX_WORD.test(whole) && /^[\s\d:=,;"*()]*$/.test(whole.replace(INDEX_WORD, '')))
  );
}

/** Returns true for a head such as `index n1 n2 n3`, but not for `Logs of n1 and n2`. */
export function namesColumns(text: string): boolean {
  const cells = text
    .replaceAll(/["*]/g, '')
    .split(text.includes('\t') ? '\t' : /[ ,;]/)
    .map((cell) => cell.trim())
    .filter((cell) => cell !== '');
  return (
    cells.filter(isPlainName).length >= 2 && cells.slice(1).every(isPlainName) && !isPlainName(text.split(':')[0] ?? '')
  );
}

/**
 * Decides whether a row above the logs is a heading. A wrong decision adds or drops a node, which changes the majority. So a
 * row is no heading if its name continues the series of the logs, or if it has numbers like a log. A log with a typing error
 * is then refused.
 */
export function isHeading({ text, line }: Row, read: ReadLine, logs: readonly LogLine[]): boolean {
  if (MARKS.test(text) && !/\d[\s,;]+\d/.test(text)) return true;
  const isSeries = isInSeries(read, logs);
  if ('error' in read) {
    const isSentence = read.mark === 'none' && /\p{L}{3}/u.test(text.replace(read.name ?? '', ''));
    if (read.error === ONLY_LENGTH || (!isSentence && (isSeries || isNodeName(read)))) return false;
    return isProse(text, read);
  }
  const { name, mark, numbers = [] } = read;
  if (isRoleHeading(read, logs)) return true;
  if (name === undefined || isSeries || isNodeName(read)) return false;
  if (!read.isBare) {
    const isSentence = /^[^,]+, \d+$/.test(text) && logs.every((one) => one === read || one.mark !== 'cell');
    const isHostName = /^raft$|^\w+[-.]\p{L}/iu.test(name);
    return numbers.length === 1 && ((HEADING_WORD.test(name) && !isPlainName(name) && !isHostName) || isSentence);
  }
  if (HEADING_WORD.test(name) || mark === 'bracket') return true;
  if ((read.facts.length > 0 || logs.length === 0) && !name.includes(' ')) return false;
  if (isPlainName(name) || (!name.includes(' ') && hasFreeNames(logs))) refuseLabel(line, name);
  return true;
}

/** `Stale leader` names no node above logs that have no names, or names such as n1 and S1. */
export function isRoleHeading({ name = '', isBare, facts, mark }: LogLine, logs: readonly Named[]): boolean {
  const isLabel = isBare && facts.length === 0 && mark !== 'cell' && /^\w+ (?:leader|follower)$/i.test(name);
  return isLabel && logs.length > 1 && logs.every((one) => /^(?:[ns]\d+)?$/i.test(one.name ?? ''));
}

function isProse(text: string, { name = '', mark }: Named): boolean {
  const rest = text.replaceAll(/\d{4}-\d\d-\d\d(?:[ T]\d\d:\d\d(?::\d\d)?)?/g, '');
  if (/\d[\s,;]+t?\d|[:=][\s[<]*t?\d|[,;\t]\d{1,3}(?:[,;\t]|$)/i.test(rest)) return false;
  if (mark === 'bracket' || HEADING_WORD.test(name)) return /\p{L}{3}/u.test(text);
  return /^[\s"*]*\p{L}/u.test(text) && !/^\s*[a-z]\d+\b/i.test(text);
}

function hasFreeNames(logs: readonly LogLine[]): boolean {
  return logs.some(
    (one) => one.name !== undefined && !isPlainName(one.name) && !isNodeName(one) && !isInSeries(one, logs),
  );
}

/** Refuses a name without a log among the logs, unless it is written like the names of the other nodes. */
export function checkEmptyLog(line: number, read: LogLine, logs: readonly LogLine[]): void {
  const { name, mark } = read;
  if (name === undefined || isInSeries(read, logs) || isNodeName(read) || mark === 'cell' || logs.length === 0) return;
  if (read.facts.length > 0) return;
  if (mark !== 'colon' || HEADING_WORD.test(name) || !(isPlainName(name) || hasFreeNames(logs))) {
    refuseLabel(line, name);
  }
}

function refuseLabel(line: number, name: string): never {
  refuse(
    line,
    `${quote(name)} could be a heading or a node. Put “#” before a heading, or “-” after a node with an empty log.`,
  );
}
