import { readColumns } from './read-columns.ts';
import { fieldOf, readStatement, type Statement } from './read-facts.ts';
import {
  checkEmptyLog,
  firstIndexOf,
  type FirstRow,
  hasIndexLabel,
  isGroupLabel,
  isHeading,
  isInSeries,
  isNodeName,
  isRoleHeading,
  judgeFirstRow,
  namesColumns,
  NODE_COLUMN,
} from './read-headings.ts';
import { isPlainName, type LogLine, type ReadLine, readLogLine } from './read-log-line.ts';
import { COMMENT, readRows, type Row } from './read-rows.ts';
import { quote, type Reading, refuse } from './reading.ts';
import { withAnglePairs, withNumberedNames, withoutFillers } from './rewrite-rows.ts';

/** A row, and what it says if it is a log or a statement. */
interface Line extends Row {
  readonly read: ReadLine;
  readonly statement?: Statement | undefined;
}

/** The number after such a name is no log. */
const VARIABLE = /^(?:quorum|majority|leader[ _]?(?:commit|id)|(?:prev|last)[ _]?(?:log[ _]?)?(?:index|term))$/i;

/**
 * Reads each line as a log, a statement, or something that a note names as left out, and refuses any other. If `reading` has
 * nodes already, the lines stand above them.
 */
export function readLines(texts: readonly string[], reading: Reading): void {
  const filled = withoutFillers(readRows(texts), reading.notes);
  const named = reading.nodes.length === 0 ? withNumberedNames(filled) : filled;
  const rows = readColumns(named, reading.notes).filter((row) => {
    const isComment =
      COMMENT.test(row.text) && !row.isHead && !(hasIndexLabel(row) && firstIndexOf(row.text) !== undefined);
    if (isComment) leaveOut(row, 'remark', reading);
    return !isComment;
  });
  const all = joinNames(findStatements(readEach(withAnglePairs(rows)), reading.nodes), reading);
  for (const one of all) {
    if (one.statement === undefined) continue;
    const { statement, line, text, facts } = one;
    const more = statement.type === 'facts' ? { facts: [...statement.facts, ...facts] } : {};
    reading.statements.push({ ...statement, ...more, line, text });
    noteRemark(line, one.remark, reading);
  }
  const lines = skipHeadings(
    all.filter(({ statement }) => statement === undefined),
    reading,
  );
  if (reading.nodes.length > 0 && lines[0] !== undefined) {
    refuse(lines[0].line, 'this is no heading, and JSON follows it. Write all logs in one way.');
  }
  const logs = logsIn(lines);
  const hasGroup = all.some((one) => one.statement === undefined && !lines.includes(one) && isGroupLabel(one.read));
  for (const [place, one] of lines.entries()) {
    const isLast = place > 0 && lines.slice(place).every(({ read }) => 'error' in read);
    const isSentence = /\p{L}+ \p{L}+ \p{L}/u.test(one.text) && !isNodeName(one.read) && !isInSeries(one.read, logs);
    if ((isLast && isSentence && isHeading(one, one.read, logs)) || COMMENT.test(one.text)) {
      leaveOut(one, 'remark', reading);
    } else addNode(one, logs, hasGroup && place < lines.length - 1, reading);
  }
}

function readEach(rows: readonly Row[]): readonly Line[] {
  // Below such a head, a number in the first cell names a node.
  const head = rows.findIndex(({ text }) => NODE_COLUMN.test(text));
  // A lone `T1` is a log, unless it can be the name of a log of plain numbers.
  const hasPrefix =
    rows.some(({ text }) => /\bt\d+[\s,;]+t\d/i.test(text)) ||
    rows.every(({ text }) => !/^[\s[]*\d(?!.*[a-z])|^\s*t\d+\W+\d/i.test(text));
  return rows.map((row, place) => {
    const text = head >= 0 && place > head ? row.text.replace(/^[ "]*(\d+)[ "]*(?=[\t,;]|$)/, 'n$1') : row.text;
    return { ...row, read: readLogLine(hasPrefix ? text.replace(/^ *t(\d+)(?=[\s,;]*(?:$|\(|down))/i, '[$1]') : text) };
  });
}

/** The lines that certainly have a log. */
function logsIn(lines: readonly Line[]): readonly LogLine[] {
  return lines.flatMap(({ read, isHead }) => ('error' in read || read.isBare || isHead ? [] : [read]));
}

function findStatements(lines: readonly Line[], known: readonly LogLine[]): readonly Line[] {
  return lines.map((one, place) => {
    const isLog = !('error' in one.read);
    const others = lines.flatMap((other, at) => {
      const read = hasOnlyLog(lines[at + 1]) ? labelOf(other) : undefined;
      return at === place ? [] : [...logsIn([other]), ...(read === undefined ? [] : [read])];
    });
    const names = new Set([...others, ...known].map(({ name }) => name?.toLowerCase()));
    const isLabel = hasOnlyLog(lines[place + 1]) && /[():]/.test(one.text);
    // `n3 down` is an empty log, unless another line has the log of n3.
    const canBeNode = isLog && (isLabel || !/^[^():]*[ .](?:leads|current|leader|term|commit)/i.test(one.text));
    const isName = (name: string): boolean =>
      names.has(name.toLowerCase()) || (!canBeNode && isPlainName(name) && !/^leader$/i.test(name));
    return one.isHead ? one : { ...one, statement: readStatement(one.text, isName) };
  });
}

/** Returns true for `1 2` and `log: 1 2`. */
function hasOnlyLog(one: Line | undefined): boolean {
  if (one === undefined || 'error' in one.read || one.statement !== undefined) return false;
  const { name, isBare } = one.read;
  return name === undefined ? !hasIndexLabel({ ...one, text: one.text.trim() }) : !isBare && fieldOf(name) === 'log';
}

/** Reads a line that has only a name. */
function labelOf({ read, text, statement, isHead }: Line): LogLine | undefined {
  const label =
    'error' in read && /^[\s*]*\p{L}[^:=]*(?:\(.*\))?$/u.test(text) && !/\d[\s,;]+\d/.test(text)
      ? readLogLine(`${text}:`)
      : read;
  return 'error' in label || !label.isBare || label.name === undefined || statement !== undefined || isHead
    ? undefined
    : label;
}

/**
 * Joins each name on a line of its own with the log below it, and with the facts that stand between them or are indented. One
 * label above all logs is a heading instead, unless only a node has such a name.
 */
function joinNames(lines: readonly Line[], reading: Reading): readonly Line[] {
  const isLoose = (one: Line | undefined): boolean =>
    one?.statement?.type === 'facts' && one.statement.name === undefined;
  const blocks = lines.flatMap((first, start) => {
    const label = labelOf(first);
    let end = start + 1;
    while (isLoose(lines[end])) end += 1;
    const log = lines[end];
    if (label === undefined || log === undefined || !hasOnlyLog(log)) return [];
    if (log.line === first.line || isAmongUnnamed(label, lines.slice(0, start), lines[end + 1])) return [];
    while (isLoose(lines[end + 1]) && /^\s/.test(lines[end + 1]?.text ?? '')) end += 1;
    return [{ first, label, log, parts: lines.slice(start, end + 1), next: lines[end + 1] }];
  });
  // Several logs cannot all belong to a bare `n1`. If each such name is that of its place, they are nodes with empty logs.
  const crowded = blocks.find(({ next }) => hasOnlyLog(next));
  if (
    crowded !== undefined &&
    blocks.every(({ label, first }) => namesPlace(label, lines.slice(0, lines.indexOf(first))))
  ) {
    noteEmptyLog(crowded.first.line, reading);
    return lines;
  }
  const names = [...logsIn(lines), ...blocks.map(({ label }) => label)];
  const isName = ({ label, log, next }: (typeof blocks)[number], place: number): boolean =>
    place > 0 ||
    (isNodeName(label) && !(blocks.length === 1 && hasOnlyLog(next) && isRoleHeading(label, logsIn(lines)))) ||
    isInSeries(label, names) ||
    (blocks.length > 1 &&
      !isAboveSeries(
        log,
        blocks.slice(1).map((one) => one.label),
      ));
  const named = blocks.filter(isName);
  return lines.flatMap((one) => {
    const block = named.find(({ parts }) => parts.includes(one));
    if (block === undefined) return [one];
    const { first, label, log, parts, next } = block;
    if (hasOnlyLog(next)) {
      refuse(
        first.line,
        `several logs follow ${quote(first.text)}. Give each log its own name, and write one case at a time.`,
      );
    }
    if (one !== log) return [];
    const facts = parts.flatMap(({ facts: own, statement }) => [
      ...own,
      ...(statement?.type === 'facts' ? statement.facts : []),
    ]);
    const remark = parts.flatMap((part) => part.remark ?? []).join(', ');
    const read = { ...log.read, name: label.name, mark: 'colon' as const };
    return [{ ...log, text: `${label.name}: ${log.text}`, read, remark, facts: [...label.facts, ...facts] }];
  });
}

/** In the lines `1`, `n2` and `1 2`, n2 has the name of its place among logs without names. So its log is empty. */
function isAmongUnnamed(label: LogLine, above: readonly Line[], next: Line | undefined): boolean {
  const first = above.find(canBeNode);
  if (!namesPlace(label, above)) return false;
  return first === undefined
    ? label.facts.some(({ isDown }) => isDown === true) && hasOnlyLog(next)
    : hasOnlyLog(first);
}

function namesPlace({ name }: LogLine, above: readonly Line[]): boolean {
  return name === `n${above.filter(canBeNode).length + 1}`;
}

function canBeNode({ read, statement }: Line): boolean {
  return !('error' in read) && statement === undefined;
}

/** Returns true for a row of indexes between a heading and names such as `S1` and `S2`. */
function isAboveSeries({ text }: Line, labels: readonly LogLine[]): boolean {
  return /\d\D+\d/.test(text) && firstIndexOf(text) !== undefined && labels.every((label) => isInSeries(label, labels));
}

/** Returns the lines from the first log on. */
function skipHeadings(lines: readonly Line[], reading: Reading): readonly Line[] {
  let isInTable = false;
  for (const [place, one] of lines.entries()) {
    const { line, text, read } = one;
    const below = lines.slice(place + 1);
    if (
      reading.nodes.length === 0 &&
      (below[0]?.line ?? line) === line &&
      !('error' in read && below.some((row) => row.line > line))
    ) {
      return lines.slice(place);
    }
    const isLog = !('error' in read);
    const hasTerms = isLog && (read.name !== undefined || below.every((row) => !/^\s*\d/.test(row.text)));
    if (!hasTerms && namesColumns(text)) {
      refuse(line, 'the nodes are the columns here, but each node needs a line, such as “n1: 1 1 2”.');
    }
    const first = firstIndexOf(text);
    const hasFacts = one.facts.length > 0 || (isLog && read.facts.length > 0);
    const isOnlyUnnamed = isLog && read.name === undefined && !hasFacts && areNamed(below);
    const nodes = below.flatMap((row) => ('error' in row.read ? [] : [row.read]));
    const canBeIndexes = isLog && !hasFacts && !hasIndexLabel(one) && !/\[|^\W*terms?\b/i.test(text);
    const kind: FirstRow =
      canBeIndexes && !isInTable && below[0]?.line !== line ? judgeFirstRow([read, ...nodes]) : 'log';
    if (first !== undefined && (hasIndexLabel(one) || isOnlyUnnamed || kind === 'indexes')) {
      reading.notes.push(
        `Line ${line} was read as a row of indexes.${first === 1 ? '' : ` Its index ${first} is entry 1 here.`}`,
      );
      reading.firstIndex = first;
    } else if (
      one.isHead ||
      (!(isInTable && isLog && read.mark === 'cell') &&
        isHeading(one, read, [...logsIn(below), ...reading.nodes], nodes))
    ) {
      noteHeading(one, reading);
    } else {
      if (isLog && kind === 'unclear') {
        reading.notes.push(
          `Line ${line} was read as a log, so ${read.name} is a node. If it is a row of indexes, write “index: ${read.numbers?.join(' ')}”.`,
        );
      }
      return lines.slice(place);
    }
    isInTable ||= hasIndexLabel(one) || kind === 'indexes';
  }
  return [];
}

function areNamed(lines: readonly Line[]): boolean {
  const logs = lines.filter(({ read }) => !('error' in read));
  return logs.length > 0 && logs.every(({ read }) => read.name !== undefined);
}

function addNode(
  { line, text, read, facts, remark }: Line,
  logs: readonly LogLine[],
  canStartGroup: boolean,
  reading: Reading,
): void {
  if ('error' in read) refuse(line, read.error);
  const { name = '', mark } = read;
  if (/^\s*n *= *\d\s*$/i.test(text) && !isInSeries(read, logs)) {
    refuse(line, `${quote(name)} could be a node or the number of nodes. Write that number as in “nodes: 5”.`);
  }
  if ((mark === 'cell' && /^(?:total|sum)$/i.test(name)) || (read.numbers?.length === 1 && VARIABLE.test(name))) {
    refuse(line, `${quote(name)} is not a node. Leave out this line.`);
  }
  const isOnlyUnnamed = name === '' && logs.length > 1 && logs.every((one) => one === read || one.name !== undefined);
  if (
    (isOnlyUnnamed && read.numbers?.length === 0) ||
    (read.isBare && checkEmptyLog(line, read, logs, canStartGroup))
  ) {
    noteEmptyLog(line, reading);
  }
  if (read.isBare && /[:=] *term/i.test(text.replace(/\(.*\)/, ''))) {
    refuse(
      line,
      `this could be an entry or the current term. Write “${name} (term 4): 1 2”, with “-” for an empty log.`,
    );
  }
  if (/^terms?$/i.test(name) && logs.length > 1) {
    refuse(
      line,
      `${quote(name)} could be a log or the terms of the nodes. Write a node's term as in “n1 (term 4): 1 2”.`,
    );
  }
  if (
    mark === 'cell' &&
    / \d+$/.test(name) &&
    text.includes(`${name},`) &&
    !isPlainName(name) &&
    !isInSeries(read, logs)
  ) {
    refuse(line, `the number in ${quote(name)} could be a term or a part of the name. Write a colon after the name.`);
  }
  noteRemark(line, read.remark, reading);
  noteRemark(line, remark, reading);
  reading.nodes.push({ ...read, line, facts: [...read.facts, ...facts] });
}

function noteEmptyLog(line: number, { notes }: Reading): void {
  notes.push(`Line ${line} was read as a node with an empty log. If it is none, put “#” before it.`);
}

function noteRemark(line: number, remark: string | undefined, { notes }: Reading): void {
  if (remark !== undefined && remark !== '') notes.push(`The remark ${quote(remark)} in line ${line} was left out.`);
}

function noteHeading(row: Row, reading: Reading): void {
  if (row.hasUsedLabels === true) reading.notes.push(`Line ${row.line} was read as the names of the columns.`);
  else leaveOut(row, 'heading', reading);
}

function leaveOut({ line, text }: Row, kind: 'heading' | 'remark', { notes }: Reading): void {
  notes.push(`Line ${line}, ${quote(text)}, was left out as a ${kind}.`);
}
