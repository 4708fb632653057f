import { hasLink, hasOnlyTasks, type ListRow, onlyCitesTask } from './list-cells.ts';
import { countKnownTitles, describeGroups, hasNameTitle, isColumnHeading, readColumns } from './list-columns.ts';
import { moveNames } from './list-pairs.ts';

export interface Layout {
  readonly headings: readonly ListRow[];
  readonly rows: readonly ListRow[];
  /** Says what the list leaves open about its names, and how to save it. */
  readonly note: string | undefined;
}

const TITLE =
  /^[#* ]*(?:homework|assignment|exercise|submissions|exported|hausaufgabe|übung|abgaben|devoir|tarea)(?!\p{L})/iu;
/** A later word in lower case. The few names that have one only cause a note. */
const SENTENCE = /\p{L} \p{Ll}+(?: |$)/u;
const ADVICE = 'Save the list with one student in each line, as in “Ann Lee,LINK”.';

/** Finds the headings, and the name of each link. No name moves to another row in a table. */
export function readLayout(all: readonly ListRow[]): Layout {
  const clearAt = findClearHeading(all);
  const above = all.slice(0, Math.max(0, clearAt));
  // A link of a run can be a student's work. So lines above the heading that have one are a list of their own.
  const parts = above.some(hasRun)
    ? [readPart(above, findLikelyHeading(above)), readPart(all.slice(clearAt), 0)]
    : [readPart(all, clearAt >= 0 ? clearAt : findLikelyHeading(all))];
  const doubts = parts.flatMap((part) => part.doubts).filter(Boolean);
  return {
    headings: parts.flatMap(({ headings }) => headings),
    rows: parts.flatMap(({ rows }) => rows),
    note: doubts.length > 0 ? [...doubts, ADVICE].join(' ') : undefined,
  };
}

interface Part extends Omit<Layout, 'note'> {
  readonly doubts: readonly (string | undefined)[];
}

const hasRun = (row: ListRow): boolean => hasLink(row) && !hasOnlyTasks(row);

/** `headingAt` is -1 if no row names the columns. */
function readPart(all: readonly ListRow[], headingAt: number): Part {
  const heading = all[headingAt];
  const headings = all.slice(0, headingAt + 1 || countTitles(all));
  const body = all.slice(headings.length);
  const isTable = heading !== undefined && heading.cells.length > 1;
  const { rows, doubt } = isTable ? readColumns(heading, body) : moveNames(body);
  const nameless = isTable && doubt !== undefined ? undefined : describeNameless(rows);
  const doubts = [doubt, nameless, ...(isTable ? [] : [describeOwnText(body), describeGroups(rows)])];
  return {
    headings,
    rows: headings.length > 0 || nameless !== undefined ? rows : noteUnknownHeading(rows),
    doubts,
  };
}

/**
 * Returns the index of a row that names the columns whatever is above it, or -1. It has two known titles. One title of names is enough
 * above the first link of a run.
 */
function findClearHeading(rows: readonly ListRow[]): number {
  const canBeHeading = (row: ListRow): boolean => row.cells.length > 1 && (!hasLink(row) || onlyCitesTask(row));
  const firstRun = rows.findIndex(hasRun);
  const heading =
    rows.find((row) => canBeHeading(row) && countKnownTitles(row) > 1) ??
    rows.slice(0, firstRun < 0 ? undefined : firstRun).find((row) => canBeHeading(row) && hasNameTitle(row));
  if (heading === undefined) return -1;
  const at = rows.indexOf(heading);
  return isColumnHeading(heading, rows.slice(at + 1).find(hasLink) ?? rows.find(hasRun)) ? at : -1;
}

function findLikelyHeading(rows: readonly ListRow[]): number {
  const plainAt = findColumnHeading(rows);
  return plainAt >= 0 ? plainAt : findHeadingBelowTask(rows);
}

/** Returns the index of the row that names the columns, or -1. In doubt a line is no heading, so that a student keeps a row. */
function findColumnHeading(rows: readonly ListRow[]): number {
  const [first, second] = rows.filter(hasLink);
  const above = first === undefined ? rows : rows.slice(0, rows.indexOf(first));
  const titles = countTitles(rows);
  // A single word below other text can be a label under a student's name.
  const found = above.findIndex((row, at) => (row.cells.length > 1 || at <= titles) && isColumnHeading(row, first));
  if (found >= 0 || first === undefined) return found;
  return first.cells.length > 1 && onlyCitesTask(first) && isColumnHeading(first, second) ? above.length : -1;
}

/** A title can have the link of the task. Only a heading of several cells below it shows that no student has handed that link in. */
function findHeadingBelowTask(rows: readonly ListRow[]): number {
  const isTitle = (row: ListRow): boolean => hasOnlyTasks(row) && (row.cells.length === 1 || TITLE.test(row.name));
  const others = rows.filter((row) => !isTitle(row));
  const heading = others[findColumnHeading(others)];
  return heading !== undefined && heading.cells.length > 1 ? rows.indexOf(heading) : -1;
}

/** `sep=` is a line of Excel. If later lines start like titles too, they can all name students, as in `Homework of Ann`. */
function countTitles(rows: readonly ListRow[]): number {
  const count = rows.findIndex((row) => hasLink(row) || (row.name !== 'sep=' && !TITLE.test(row.name)));
  if (count < 0) return rows.length;
  return rows.slice(count).some(({ name }) => TITLE.test(name)) ? 0 : count;
}

/** In a list without a known heading, the first row can be one. */
function noteUnknownHeading(rows: readonly ListRow[]): readonly ListRow[] {
  const [top, ...rest] = rows;
  if (top === undefined || hasLink(top) || !rest.some(hasLink)) return rows;
  return [{ ...top, note: `If line ${top.line} is a heading or a title, delete it.` }, ...rest];
}

function describeNameless(rows: readonly ListRow[]): string | undefined {
  const nameless = rows.find((row) => hasLink(row) && row.name === '');
  if (nameless === undefined || rows.every(({ name }) => name === '')) return undefined;
  return `The list does not show whose link is in line ${nameless.line}. Each such link is marked by its line number, and can belong to a student whose row has no link.`;
}

/** In a pasted mail, the text beside a link is a sentence, and the name is elsewhere. */
function describeOwnText(rows: readonly ListRow[]): string | undefined {
  const named = rows.filter(({ kind }) => kind === 'both');
  const hasLoneText = rows.some(({ kind }) => kind === 'text');
  const row = named.find(({ name }) => SENTENCE.test(name)) ?? (hasLoneText ? named[0] : undefined);
  return (
    row && `The text beside a link is its name, as in line ${row.line}. That is wrong if it is a sentence or a label.`
  );
}
