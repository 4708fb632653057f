/** A line of a list, or a row of a CSV file. */
export interface ListRow {
  readonly line: number;
  /** The cells that are not empty. */
  readonly cells: readonly string[];
  /** The text beside the links, without times. */
  readonly name: string;
  readonly hashes: readonly string[];
  readonly hasTime: boolean;
  /** True if it is the first row, or follows an empty line. */
  readonly startsBlock: boolean;
  /** Says what is ambiguous about the row. */
  readonly note?: string;
}

const COLUMN =
  /^(?:(?:your |full |first |last |student |user|vor|nach|sur)?name|student|e-?mail(?:[ -]ad+resse?)?|timestamp|zeitstempel|(?:pré)?nom|nombre|nome|naam|horodateur|marca temporal)$/i;
const TITLE =
  /(?<!\p{L})(?:homework|assignment|exercise|submissions|exported|hausaufgabe|übung|abgaben|devoir|tarea)(?!\p{L})/iu;

/** The same words can be in a remark after a name, as in `Bob: forgot the homework`. */
function isTitle({ cells }: ListRow): boolean {
  const [start = ''] = cells.join().split(/[,:(]| [-–] /);
  return TITLE.test(start);
}

function hasLink(row: ListRow | undefined): boolean {
  return row !== undefined && row.hashes.length > 0;
}

/**
 * Counts the rows at the top that are a heading, or a title. A heading has a known name of a column, or it has a word for each cell of
 * a row that has a time. In doubt a line is not a heading, so that a student without a link gets a row. `sep=` is a line of Excel.
 */
export function countHeadings(rows: readonly ListRow[]): number {
  const first = rows.find(hasLink);
  const above = first === undefined ? rows : rows.slice(0, rows.indexOf(first));
  const isHeading = ({ cells }: ListRow): boolean =>
    cells.some((cell) => COLUMN.test(cell)) ||
    /^(?:links?|url)$/i.test(cells.join()) ||
    (first?.hasTime === true &&
      cells.length >= first.cells.length &&
      cells.every((cell) => /^\p{L}[^@]*$/u.test(cell)));
  const heading = above.findIndex(isHeading);
  if (heading >= 0) return heading + 1;
  const student = above.findIndex((row) => row.cells.join() !== 'sep=' && !isTitle(row));
  return student < 0 ? above.length : student;
}

/** In a list without a known heading, the first row can be one. */
export function noteUnknownHeading(rows: readonly ListRow[]): readonly ListRow[] {
  const [top, ...rest] = rows;
  if (top === undefined || hasLink(top) || top.note !== undefined || !rest.some(hasLink)) return rows;
  return [{ ...top, note: `If line ${top.line} is a heading or a title, delete it.` }, ...rest];
}

/**
 * Gives a link that is alone in its line the name from the line above or below. That line can also be a student without a link, and a
 * wrong guess credits that student with another one's work. So a name moves only if an empty line or a colon groups it with the link,
 * or if all links of the list have such a name.
 */
export function attachNames(rows: readonly ListRow[]): readonly ListRow[] {
  const links = rows.flatMap((row, at) => (hasLink(row) ? [at] : []));
  const bare = links.filter((at) => rows[at]?.name === '');
  const isName = (at: number): boolean => rows[at]?.hashes.length === 0 && rows[at].name !== '';
  const isGap = (before: number): boolean => rows[before]?.startsBlock ?? true;
  const isEverywhere = (step: number): boolean => bare.length === links.length && bare.every((at) => isName(at + step));
  const isGrouped = (at: number, step: number): boolean => {
    const top = Math.min(at, at + step);
    const isIntroduced = step < 0 && rows[top]?.cells.at(-1)?.endsWith(':') === true;
    return isName(at + step) && (isIntroduced || (isGap(top) && !isGap(top + 1) && isGap(top + 2)));
  };
  const [isAbove, isBelow] = [isEverywhere(-1), isEverywhere(1)];
  const isClearlyBelow = isBelow && bare.every((at) => isGrouped(at, 1) || (!isAbove && bare.length > 1));
  const result: (ListRow | undefined)[] = [...rows];
  for (const at of bare) {
    const step = isClearlyBelow ? 1 : -1;
    const [link, named] = [rows[at], rows[at + step]];
    if (link === undefined || named === undefined || !isName(at + step)) continue;
    if (isClearlyBelow || isAbove || isGrouped(at, step)) {
      const isUnsure = !isClearlyBelow && isAbove && isBelow && !isGrouped(at, step) && !isGap(at + 1);
      const note = `The name is from line ${named.line}, but line ${rows[at + 1]?.line} can be the name too.`;
      result[at] = { ...link, name: named.name, ...(isUnsure && { note }) };
      result[at + step] = undefined;
    } else {
      const note = `If this is the name for the link in line ${link.line}, put both in one line.`;
      result[at + step] = { ...named, note };
    }
  }
  return result.filter((row) => row !== undefined);
}
