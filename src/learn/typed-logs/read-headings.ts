import { ONLY_LENGTH } from './read-entries.ts';
import { isPlainName, type LogLine, type Named, type ReadLine } from './read-log-line.ts';
import type { Row } from './read-rows.ts';
import { quote, refuse } from './reading.ts';

const INDEX_WORD = /(?:log )?(?:index(?:es)?|indices|idx|entry|entries|slots?|positions?)|#/i;
/** The head of a table whose first column has the nodes: `Node`, `Server ID` or `Peer/Index`. */
export const NODE_COLUMN =
  /^[ "*]*(?:(?:node|server|name|replica|peer)s?(?:[ _/\\-]*(?:id|name|number|#|(?:log )?index))?|id)[ "*]*[\t,;]/i;
const INDEX_CELLS = /^[ "]*(?:logs?)?[ "]*[\t,;]/i;
/** Labels of a row of indexes that can also be names, so they count only above a series such as S1 and S2. */
const INDEX_NAME = /^(?:i|ix|ind|pos|no|nr|num|number|seq|offset|lsn)\.?$/i;
const ROLE_NAME = /^l\d*$|leader|ldr|follower|candidate|primary|master/i;
/** Alone on a line, these words are more likely a heading than a node. */
const SECTION_WORD =
  /^(?:given|setup|situation|input|output|initial(?:ly)?|now|then|later|result|solution|hint|log|terms?|entries|followers|replicas|peers|others|partition|minority)(?: |$)/i;
const HEADING_WORD =
  /^(?:q ?\d+\w?|(?:sep|title|before|after|question|exercise|problem|part|task|figure|fig|case|example|scenario|exam|quiz|homework|marks|points|logs|state|(?:raft|cluster)(?!-\d$)|nodes|servers|notes?|answer|quorum|majority)\b.*)$/i;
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
    NODE_COLUMN.test(text) ||
    INDEX_CELLS.test(text) ||
    (INDEX_WORD.test(whole) && /^[\s\d:=,;"*()]*$/.test(whole.replace(INDEX_WORD, '')))
  );
}

export type FirstRow = 'indexes' | 'unclear' | 'likely-log' | 'log';

/**
 * Judges a named first row whose numbers count up, above a series of other names. `i: 1 2 3` has indexes. An unknown label is
 * `unclear` if the series is a usual cluster without it: it starts at its first name, and has an odd size. Otherwise the row is
 * a `log` or a `likely-log`. An `unclear` row and a `likely-log` are read as a log with a note, because saved links have them.
 */
export function judgeFirstRow([first, ...others]: readonly {
  readonly name: string | undefined;
  readonly numbers: readonly (string | number)[] | undefined;
}[]): FirstRow {
  const { name, numbers = [] } = first ?? {};
  const start = firstIndexOf(numbers.join(' '));
  const series = others.map((one): Named => ({ name: one.name, mark: 'none' }));
  const isSeries = series.length >= 2 && series.every((one) => isInSeries(one, series));
  if (name === undefined || start === undefined || numbers.length < 2 || !isSeries) return 'log';
  const isWhole = series.some((one) => /(?:\D0?[01]|\ba)$/i.test(one.name ?? ''));
  if (isWhole && INDEX_NAME.test(name)) return 'indexes';
  const isNode = NODE_NAME.test(name) || ROLE_NAME.test(name) || isInSeries({ name, mark: 'none' }, series);
  const coversAll = start === 1 && others.every((one) => (one.numbers?.length ?? 0) <= numbers.length);
  if (isNode || !coversAll) return 'log';
  return isWhole && series.length % 2 === 1 && numbers.length > 2 ? 'unclear' : 'likely-log';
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
 * is then refused. `nodes` are the logs together with the names that have none.
 */
export function isHeading({ text, line }: Row, read: ReadLine, logs: readonly LogLine[], nodes = logs): boolean {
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
  if (HEADING_WORD.test(name)) return true;
  if (mark === 'bracket') {
    return name !== 'n1' && !(isMarkedAlike(read, logs) && (NODE_NAME.test(name) || ROLE_NAME.test(name)));
  }
  if ((read.facts.length > 0 || logs.length === 0) && !name.includes(' ')) return false;
  if (read.facts.some(({ isDown }) => isDown === true) && /(?:[:=\t]|->)[\s(]*\p{L}+\)?\s*$/u.test(text)) return false;
  if (isPlainName(name)) {
    // `A:` and `B:` can head groups of S1, S2 and S3.
    const headsGroup = isInSeries(read, nodes) && logs.length > 1;
    return isMarkedAlike(read, logs) && !headsGroup ? false : refuseLabel(line, name);
  }
  if (name.includes(' ') || !hasFreeNames(logs) || SECTION_WORD.test(name)) return true;
  if (/^\p{Lu}/u.test(name) && logs.every((one) => !/^\p{Lu}\p{L}/u.test(one.name ?? ''))) return true;
  // `alpha:` above `beta: 1` looks like the other names. It is a node if the cluster then has an odd size, as most have.
  return isMarkedAlike(read, logs) && nodes.length % 2 === 0 ? false : refuseLabel(line, name);
}

function isMarkedAlike({ mark }: Named, logs: readonly Named[]): boolean {
  return logs.some((one) => one.name !== undefined && one.mark === mark);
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

/**
 * Returns true if a name without a log could also be a heading, so that it needs a note. It is refused unless it is written like
 * the names of the other nodes. With `canStartGroup`, a label stands above the earlier logs, and more logs follow.
 */
export function checkEmptyLog(line: number, read: LogLine, logs: readonly LogLine[], canStartGroup: boolean): boolean {
  const { name, mark } = read;
  if (name === undefined || isInSeries(read, logs) || isNodeName(read) || logs.length === 0) return false;
  if (read.facts.length > 0 || mark === 'cell') return false;
  if (NODE_NAME.test(name)) return true;
  const isUsual = mark === 'colon' && (isPlainName(name) || hasFreeNames(logs));
  const isAlike = isMarkedAlike(read, logs) && !SECTION_WORD.test(name) && !canStartGroup;
  return !HEADING_WORD.test(name) && (isUsual || isAlike) ? true : refuseLabel(line, name);
}

/** `East:` can head a group of logs, and `Question 2:` heads them all. */
export function isGroupLabel(read: ReadLine): boolean {
  if ('error' in read || !read.isBare) return false;
  const { name = '' } = read;
  return /^(?:majority|minority|partition)/i.test(name) || !(HEADING_WORD.test(name) || SECTION_WORD.test(name));
}

function refuseLabel(line: number, name: string): never {
  refuse(
    line,
    `${quote(name)} could be a heading or a node. Put “#” before a heading, or “-” after a node with an empty log.`,
  );
}
