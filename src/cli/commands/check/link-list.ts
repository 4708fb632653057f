import { decodeHTMLStrict } from 'entities/decode';
import { attachNames, countHeadings, type ListRow, noteUnknownHeading } from './list-layout.ts';
import { findHashes, isLikePiece, joinWrappedLinks, REMOVED_LINE } from './wrapped-links.ts';

/** A link that was handed in, or a line that lacks one. */
export interface ListedLink {
  readonly line: number;
  /** The text beside the link, without times. */
  readonly name: string;
  /** The part after the `#`. */
  readonly hash: string | undefined;
  /** Says which line is ambiguous, and why. */
  readonly note?: string | undefined;
}

/** A line that is not a student: a heading or a title, or a piece of a link whose start is missing. */
export interface SkippedLine extends ListedLink {
  readonly kind: 'heading' | 'piece';
}

/** A shorter word without a link before it can be a user name. */
const MIN_LONE_PIECE = 40;
const QUOTE_OR_FENCE = /^(?:> ?)+|^ *(?:`{3,}|~{3,})\w* *$/gm;
const ADDRESS = /[<(["']?(?:https?|file):\/\//i;
const TIME = /^\d{1,4}[-/.]\d\d?[-/.]\d{1,4}[ T]\d\d?:\d\d[\d:.]*(?:\s?[AP]M)?(?:Z| GMT\S*| [A-Z]{2,4}T| UTC)?$/;

/** Returns true if an argument is meant as a link, even as one that is cut off. */
export function looksLikeLink(text: string): boolean {
  return ADDRESS.test(text) || findHashes(text).length > 0;
}

/** Finds the links in plain lines or CSV. Each line with text is a part of an entry, or is skipped. */
export async function readLinkList(written: string): Promise<{
  readonly links: readonly ListedLink[];
  readonly skipped: readonly SkippedLine[];
}> {
  // A page of a course can leave `&amp;` in its export. Its semicolon separates no cells.
  const decoded = written.replaceAll(/&#?\w+;/g, (entity) => decodeHTMLStrict(entity).replace(/\s/, ' '));
  const { text, brokenUntil } = await joinWrappedLinks(decoded.replaceAll(QUOTE_OR_FENCE, ''));
  const skipped: SkippedLine[] = [];
  const rows: ListRow[] = [];
  let isAfterPiece = false;
  for (const row of readRows(text)) {
    const word = row.cells.join(' ');
    const isPiece: boolean =
      !looksLikeLink(word) && isLikePiece(word) && (isAfterPiece || word.length >= MIN_LONE_PIECE);
    if (!isPiece) rows.push(row);
    else skipped.push({ kind: 'piece', line: row.line, name: row.name, hash: undefined });
    isAfterPiece = isPiece;
  }
  const headings = rows.splice(0, countHeadings(rows));
  const students = headings.length > 0 ? attachNames(rows) : noteUnknownHeading(attachNames(rows));
  const links = students.flatMap(({ line, name, hashes, note }): ListedLink[] => {
    if (hashes.length === 0) return [{ line, name, hash: undefined, note }];
    return hashes.map((hash) => {
      const last = brokenUntil.get(hash);
      const broken = last && `The pieces of this link up to line ${last} do not give a whole link.`;
      return { line, name, hash, note: [broken, note].filter(Boolean).join(' ') || undefined };
    });
  });
  return {
    links,
    skipped: [
      ...headings.map(({ line, name }) => ({ kind: 'heading', line, name, hash: undefined }) as const),
      ...skipped,
    ],
  };
}

function* readRows(text: string): Generator<ListRow, void, void> {
  for (const { line, cells, startsBlock } of readRecords(text)) {
    const words = cells.map((cell) => cell.split(/\s+/));
    const name = words
      .map((cell) =>
        cell
          .map(removeLink)
          .filter(Boolean)
          .join(' ')
          .replace(/:$| -$/, ''),
      )
      .filter((cell) => cell !== '' && !TIME.test(cell))
      .join(', ');
    const hashes = [...new Set(words.flat().flatMap(findHashes))];
    yield { line, cells, name, hashes, hasTime: cells.some((cell) => TIME.test(cell)), startsBlock };
  }
}

function removeLink(word: string): string {
  return looksLikeLink(word) ? word.slice(0, Math.max(0, word.search(ADDRESS))) : word;
}

/**
 * Splits at commas, semicolons and tabs alike, because no column has a meaning. A quote counts only around a whole cell: in a CSV
 * parser, a stray quote in a typed list would swallow the students after it.
 */
function* readRecords(text: string): Generator<Pick<ListRow, 'line' | 'cells' | 'startsBlock'>, void, void> {
  let cells: string[] = [];
  let line = 1;
  let nextLine = 1;
  let startsBlock = true;
  for (const [whole, quoted, plain = '', end] of `${text}\n`.matchAll(
    /(?:"([^"]*(?:""[^"]*)*)"|([^,;\t\n]*))([,;\t\n])/g,
  )) {
    const cell = (quoted?.replaceAll('""', '"') ?? plain).trim();
    if (cell !== '') cells.push(cell);
    nextLine += whole.split('\n').length - 1;
    if (end !== '\n') continue;
    if (cells.length > 0) yield { line, cells, startsBlock };
    if (cells.length > 0 || !whole.startsWith(REMOVED_LINE)) startsBlock = cells.length === 0;
    cells = [];
    line = nextLine;
  }
}
