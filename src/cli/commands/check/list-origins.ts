// Says from which columns of a table the names and the links come.
import { listed, oneLine } from '../../../core/base/text.ts';
import { hasLink, type ListRow, wordsOfTitle } from './list-cells.ts';
import { findHashes } from './wrapped-links.ts';

/** The most titles in a note, and the most characters of each. */
const MAX_NOTED_TITLES = 12;
const MAX_TITLE_LENGTH = 80;

interface LinkOrigin {
  /** The title of the link's column. */
  readonly column?: string;
  readonly note?: string;
}

export interface Origins {
  /** About the whole table. */
  readonly notes: readonly string[];
  /** Returns the origin of each link of a row, in the order of its hashes. */
  readonly listOf: (row: ListRow) => readonly LinkOrigin[];
}

/** If all links are in one column, a note names it. Otherwise each link names its own, because it can be another student's work. */
export function findOrigins(rows: readonly ListRow[]): Origins {
  const titlesByRow = new Map(rows.map((row) => [row, findLinkTitles(row)]));
  const linkTitles = new Set([...titlesByRow.values()].flat());
  const [linkTitle = ''] = linkTitles;
  // A row without a name and a link, such as one of totals, has all its text as its name.
  const nameTitles = rows.flatMap((row) =>
    (row.columns ?? []).flatMap(({ title, isInName, isGuess }) =>
      isInName && (isGuess !== true || hasLink(row)) ? title : [],
    ),
  );
  const sources = [describeSource('names', nameTitles), linkTitles.size === 1 && describeSource('links', [linkTitle])];
  const pair = rows.find(hasSeveralLinks);
  const notes = [
    sources.filter(Boolean).join(' '),
    pair === undefined
      ? ''
      : `A row with two different links, such as line ${pair.line}, can hold another student’s work.`,
  ];
  const listOf = (row: ListRow): readonly LinkOrigin[] =>
    (titlesByRow.get(row) ?? []).map((column, at, all) => {
      const isOneOfSeveral = hasSeveralLinks(row);
      if (column === '') return isOneOfSeveral ? { note: `This is link ${at + 1} of ${all.length} in its row.` } : {};
      if (linkTitles.size === 1 && !isOneOfSeveral) return {};
      return { column, note: `The link is from the column ${quoteTitle(column)}.` };
    });
  return { notes: notes.filter((note) => note !== ''), listOf };
}

/** Only in a table, with or without a heading. */
function hasSeveralLinks({ hashes, columns, cells }: ListRow): boolean {
  return hashes.length > 1 && (columns !== undefined || cells.length > 1);
}

/** For each link, the title of the first column that has it. Empty if that column has none. */
function findLinkTitles({ columns = [], hashes }: ListRow): readonly string[] {
  const titles = new Map<string, string>();
  for (const { title, text } of columns) {
    for (const hash of text.split(/\s+/).flatMap(findHashes)) if (!titles.has(hash)) titles.set(hash, title);
  }
  return hashes.map((hash) => titles.get(hash) ?? '');
}

function describeSource(what: string, all: readonly string[]): string {
  const titles = [...new Set(all)].filter((title) => title !== '');
  if (titles.length === 0) return '';
  const quoted = titles.slice(0, MAX_NOTED_TITLES).map(quoteTitle);
  if (titles.length > quoted.length) quoted.push(`${titles.length - quoted.length} more`);
  return `The ${what} are from the ${titles.length === 1 ? 'column' : 'columns'} ${listed(quoted)}.`;
}

export function quoteTitle(title: string): string {
  return `“${oneLine(wordsOfTitle(title), MAX_TITLE_LENGTH)}”`;
}
