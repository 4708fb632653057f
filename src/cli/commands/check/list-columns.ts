import { quoteTitle } from './list-origins.ts';
import { nameRows, type TableRow } from './list-names.ts';
import { hasLink, type ListRow, looksLikeLink, readName, splitCells } from './list-cells.ts';

/** The rows of a list with their names, and what the list leaves open about these. */
export interface NamedRows {
  readonly rows: readonly ListRow[];
  readonly doubt?: string | undefined;
}

const NAME =
  /^(?:(?:what is )?(?:your )?(?:full|first|given|middle|last|first (?:and|&) last|family|student(?:['’]s)?|user|vor|nach|familien|sur|fore)?[ _-]?names?|name of (?:the )?student|(?:pré)?nom|nom de famille|nombre|apellidos?|(?:cog|sobre)?nome|(?:voor|achter)?naam)$/i;
const NAME_OR_STUDENT = new RegExp(`${NAME.source}|^student$`, 'i');
const TIME = /^(?:timestamp|zeitstempel|horodateur|marca temporal)$/i;
/** These identify a student who left the name empty. */
const IDENTITY = /^(?:student|(?:student|user)?[ _-]?id|student number|e-?mail(?:[ -]ad+resse?)?)$/i;
/** These name the student if no other column has text. Any other title can mean another person, as `Partner` or `Worked with` does. */
const SENDER = new RegExp(
  `^(?:your )?(?:${[
    '(?:submitted|handed in|sent) by|submitter|sender|from|author|who(?: are you)?',
    '(?:participant|pupil|learner|candidate|team|group)(?: name)?',
    'login|nickname|handle|net ?id|github(?: (?:user ?name|handle|id))?|(?:student |school |university )?e-?mail(?: address)?',
    'matrikelnummer|(?:matriculation|candidate|roll|student) (?:number|no\\.?)',
    '(?:schüler|teilnehmer)(?:in)?|gruppe|élève|étudiante?|alumn[oa]|estudiante|alun[oa]|姓名|氏名|名前|이름|имя|фио',
  ].join('|')})$`,
  'i',
);
const LINK = /^(?:your )?(?:links?|url)$/i;
const COMMENT = /^(?:comments?|notes?|remarks?)$/i;
/** The remark of a title starts at its first bracket. */
const REMARK = /[([（].*/s;
/** The words of a remark that only says how to write one's own name, as in `Name (first and last)`. */
const HARMLESS_WORD =
  /^(?:(?:first|given|middle|last|family|full|sur|fore|vor|nach)?(?:names?)?|and|und|then|your|own|please|required|optional)$/i;

/** Counts the known titles in a row of several cells. Returns 0 unless one of them is that of names or of links. */
export function countKnownTitles({ cells }: ListRow): number {
  const titles = cells.map(readTitle);
  if (cells.length < 2 || !titles.some((title) => NAME.test(title) || LINK.test(title))) return 0;
  return titles.filter((title) => [NAME, LINK, IDENTITY, TIME].some((known) => known.test(title))).length;
}

/** Returns true if a row has the title of a column of names. */
export function hasNameTitle({ cells }: ListRow): boolean {
  return cells.some((cell) => NAME.test(readTitle(cell)));
}

/** Returns true if a row names the columns of the table in which `first` is the first row with a link. */
export function isColumnHeading({ cells }: ListRow, first: ListRow | undefined): boolean {
  // The titles are at the start of each row, as in `Name: Ann` above `Link: …`.
  if (LINK.test(readTitle(first?.cells[0] ?? ''))) return false;
  const words = cells.map((cell) => (first?.cells.includes(cell) === true ? '' : readTitle(cell)));
  // These words can also follow a student's name, as in `Bob,email`.
  const isWeak = (word: string): boolean => IDENTITY.test(word) || LINK.test(word);
  // The cells of a row leave out the empty ones.
  const allBelow = Array.from(splitCells(first?.written ?? ''), ({ text }) => text);
  const isAboveLink = (at: number): boolean =>
    [first?.cells[at], allBelow[at]].some((cell) => looksLikeLink(cell ?? ''));
  return (
    words.some((word, at) => NAME.test(word) || TIME.test(word) || (LINK.test(word) && isAboveLink(at))) ||
    isWeak(words[0] ?? '') ||
    words.filter(isWeak).length > 1
  );
}

/**
 * Takes the names from their columns, because another answer can mention another student. A row that does not fit the heading keeps
 * all its text, unless the table has such answers. If groups are side by side, a row has several students, so its links get no name. Any of this can be wrong, so each
 * row also keeps all its cells with their titles.
 */
export function readColumns(heading: ListRow, rows: readonly ListRow[]): NamedRows {
  const separator = findSeparator(heading);
  const split = ({ written }: ListRow): readonly string[] =>
    Array.from(splitCells(written, separator), ({ text }) => text);
  // The columns of a second group can have a number or a letter, as in `Name 2` and `Group B`.
  const written = split(heading);
  const titles = written.map((cell) =>
    readTitle(cell)
      .replace(/(?:[ ._]?\d\d?| [A-Z])$/, '')
      .toLowerCase(),
  );
  const linkTitles = new Set(titles.filter((title) => LINK.test(title)));
  const hasLinkTitle = linkTitles.size > 0;
  const linkColumns = new Set(titles.flatMap((title, at) => (LINK.test(title) ? at : [])));
  const findColumns = (pattern: RegExp): readonly number[] =>
    titles.flatMap((title, at) => (pattern.test(title) && !hasUnknownRemark(written[at] ?? '') ? at : []));
  const [nameColumns, identityColumns] = [findColumns(NAME_OR_STUDENT), findColumns(IDENTITY)];
  const hasStudents = nameColumns.length + identityColumns.length > 0;
  const unclearTitle = hasStudents ? undefined : written.find((_, at) => NAME_OR_STUDENT.test(titles[at] ?? ''));
  const placed = rows.map((row) => {
    const cells = split(row);
    const places = cells.flatMap((cell, at) => (looksLikeLink(cell) ? at : []));
    const isShifted = hasLinkTitle && places.length > 0 && !places.some((at) => LINK.test(titles[at] ?? ''));
    for (const at of places) linkTitles.add(titles[at] ?? '');
    for (const at of places) if (at < titles.length && (!isShifted || titles[at] === '')) linkColumns.add(at);
    const fits = !isShifted && !cells.slice(titles.length).some(Boolean);
    return { row, cells, fits };
  });
  const textColumns = new Set(
    placed.flatMap(({ cells, fits }) =>
      cells.flatMap((cell, at) => (fits && !linkColumns.has(at) && readName([cell]) !== '' ? at : [])),
    ),
  );
  const sureColumns = new Set([...nameColumns, ...identityColumns]);
  const senderColumns = new Set([...findColumns(SENDER), ...findColumns(/^$/)].filter((at) => !linkColumns.has(at)));
  // The rows that do not fit the heading can be the only ones with text.
  const hasOtherTitle = titles.some((title, at) => !linkColumns.has(at) && !TIME.test(title));
  const hasUnsureText = hasStudents
    ? !textColumns.isSubsetOf(sureColumns)
    : textColumns.size > 1 || !textColumns.isSubsetOf(senderColumns) || (senderColumns.size === 0 && hasOtherTitle);
  const hasUnsureName = written.some((title, at) => NAME_OR_STUDENT.test(titles[at] ?? '') && hasUnknownRemark(title));
  const table = placed.map(({ row, cells, fits }): TableRow => {
    // All the text of a row would include a column that can name another person.
    const fallback = hasUnsureName || (hasUnsureText && (!hasStudents || hasLink(row))) ? [] : 'all';
    const hasTitles = fits || cells.length === titles.length;
    if (unclearTitle !== undefined) return { row, cells, hasTitles, source: [] };
    if (!hasStudents || !fits) return { row, cells, hasTitles, source: fallback };
    const hasText = (columns: readonly number[]): boolean => readName(columns.map((at) => cells[at] ?? '')) !== '';
    if (hasText(nameColumns)) return { row, cells, hasTitles, source: nameColumns };
    const isNameless = hasLink(row) && cells.length >= titles.length;
    return {
      row,
      cells,
      hasTitles,
      source: hasText(identityColumns) || isNameless ? identityColumns : fallback,
      lacksName: nameColumns.length > 0,
    };
  });
  const groups = hasGroups(titles, linkTitles)
    ? 'repeats its columns'
    : mayHaveGroups(titles, [...linkColumns]) && 'has another column between two columns of links';
  if (groups !== false) {
    return {
      rows: nameRows(
        table.map((one) => ({ ...one, source: hasLink(one.row) ? [] : 'all' })),
        written,
      ),
      doubt: `Line ${heading.line} ${groups}, so a row can have several students. Each link is marked by its line number, and a student without a link can lack a row.`,
    };
  }
  if (!hasStudents && hasUnsureText && unclearTitle === undefined) {
    return {
      rows: nameRows(table, written),
      doubt: `No title in line ${heading.line} shows which column names the student, so each row is marked by its line number. Call that column “Name”.`,
    };
  }
  return {
    rows: nameRows(table, written),
    doubt:
      unclearTitle &&
      `The column ${quoteTitle(unclearTitle)} in line ${heading.line} can name another person, so each row is marked by its line number. If it names the student, delete the remark in brackets.`,
  };
}

/** The column between two links can name a second student, whatever its title is. */
function mayHaveGroups(titles: readonly string[], linkColumns: readonly number[]): boolean {
  const [first = 0, ...later] = linkColumns.toSorted((one, other) => one - other);
  const between = titles.slice(0, later.at(-1) ?? 0);
  return between.some((title, at) => at > first && !later.includes(at) && !COMMENT.test(title));
}

/** Without a heading, only the cells of a row can show groups side by side: text between two links, or after an empty cell. */
export function describeGroups(rows: readonly ListRow[]): string | undefined {
  const shapeOf = ({ written }: ListRow): string =>
    Array.from(splitCells(written), ({ text }) => (text === '' ? '_' : looksLikeLink(text) ? 'L' : 'T')).join('');
  const row = rows.find(
    (each) => each.kind === 'other' && hasLink(each) && /L_*T+L|T_+T+L|TL_+T+_$/.test(shapeOf(each)),
  );
  return row && `Line ${row.line} can have several students. Each link has all the text of its row as its name.`;
}

/** Returns true if a column of students returns after a column of links, and there is a second such column. Where no title says which one that is, any column counts. */
function hasGroups(titles: readonly string[], linkTitles: ReadonlySet<string>): boolean {
  const isStudent = (title: string): boolean => NAME.test(title) || IDENTITY.test(title);
  const hasStudents = titles.some(isStudent);
  const firstColumns = new Map<string, number>();
  const isLink = (title: string): boolean => linkTitles.has(title) && !isStudent(title);
  const repeatsLinks = titles.filter(isLink).length > 1;
  let lastLink = -1;
  for (const [at, title] of titles.entries()) {
    if (isLink(title)) lastLink = at;
    else if (title !== '' && !COMMENT.test(title) && (isStudent(title) || !hasStudents)) {
      const first = firstColumns.get(title) ?? at;
      if (first < lastLink && repeatsLinks) return true;
      firstColumns.set(title, first);
    }
  }
  return false;
}

/** A cell can have the other separators as text, as in `Lee, Ann;LINK`. */
export function findSeparator({ written }: ListRow): string {
  const ends = new Set(Array.from(splitCells(written), (cell) => cell.written.at(-1)));
  return ['\t', ';'].find((separator) => ends.has(separator)) ?? ',';
}

/** Removes what forms and Markdown add to the title of a column, as in `**Name** (first and last):`. */
function readTitle(cell: string): string {
  return cell.replace(REMARK, '').replaceAll(/[*:?]/g, '').trim();
}

/** A remark can make a column that of another person, as in `Name (lab partner)`. */
function hasUnknownRemark(title: string): boolean {
  const words = REMARK.exec(title)?.[0].match(/[\p{L}\p{N}]+/gu) ?? [];
  return !words.every((word) => HARMLESS_WORD.test(word));
}
