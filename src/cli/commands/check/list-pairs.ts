import { hasLink, type ListRow } from './list-cells.ts';
import type { NamedRows } from './list-columns.ts';

interface Pair {
  readonly link: ListRow;
  readonly text: ListRow;
}

interface Reading {
  readonly pairs: readonly Pair[];
  readonly doubt?: string;
}

const RISK = 'That is wrong if such a line is a title, a sentence, or the name of a student without a link.';

/**
 * Gives each link that is alone in its line the name from the line next to it, if the list shows which line that is.
 *
 * That line can also be the name of the next link, a title, a sentence or a student who handed in nothing. Two omissions can even give
 * the very text of a complete list. A wrong choice credits a student with another one's work, so each reading states its doubt.
 */
export function moveNames(rows: readonly ListRow[]): NamedRows {
  const { pairs, doubt } = chooseReading(rows);
  const texts = new Map(pairs.map(({ link, text }) => [link, text]));
  const moved = new Set(texts.values());
  const name = (row: ListRow): ListRow => {
    const text = texts.get(row);
    return text === undefined ? row : { ...row, name: text.name, note: `The name is from line ${text.line}.` };
  };
  return { rows: rows.filter((row) => !moved.has(row)).map(name), doubt };
}

/** Empty lines can be inside a pair as well as between pairs, so blocks count only if the order of the lines does not contradict them. */
function chooseReading(rows: readonly ListRow[]): Reading {
  const whole = pairAll(rows);
  if (whole.length * 2 === rows.length && isOnOneSide(whole)) return describeTurns(whole, 'Names and links take turns');

  const blocks = pairBlocks(rows);
  // All lines above the first link can be a title, or all but the last.
  const firstLink = rows.findIndex(hasLink);
  const [namesAbove = [], namesBelow = []] = [firstLink - 1, firstLink].map((start) =>
    start > 0 ? pairAll(rows.slice(start)) : [],
  );
  const rivals = [whole, ...[namesAbove, namesBelow].filter(isOnOneSide)];
  const disputed = rivals.map((pairs) => findDispute(blocks, pairs)).find((link) => link !== undefined);
  if (disputed !== undefined) {
    return {
      pairs: [],
      doubt: `The list has two readings: the name for line ${disputed.line} can be above or below it.`,
    };
  }
  // With names below their links, the title could be the first name, and the last student could lack a link.
  if (namesAbove.length > 1 && isOnOneSide(namesAbove) && rows.every(({ kind }) => kind !== 'both')) {
    return describeTurns(namesAbove, `Names and links take turns from line ${namesAbove[0]?.text.line}`);
  }
  if (blocks.length === 0) return { pairs: [] };
  return { pairs: blocks, doubt: `Where empty lines group a link with one other line, that line is its name. ${RISK}` };
}

function describeTurns(pairs: readonly Pair[], reason: string): Reading {
  return {
    pairs,
    doubt: `${reason}, so each link has the line ${pairs.some(isNameAbove) ? 'above' : 'below'} it as its name. ${RISK}`,
  };
}

function pair(one: ListRow | undefined, other: ListRow | undefined): Pair | undefined {
  if (one?.kind === 'link' && other?.kind === 'text') return { link: one, text: other };
  return one?.kind === 'text' && other?.kind === 'link' ? { link: other, text: one } : undefined;
}

function pairBlocks(rows: readonly ListRow[]): readonly Pair[] {
  const isGap = (before: number): boolean => rows[before]?.startsBlock ?? true;
  return rows.flatMap((row, at) =>
    isGap(at) && !isGap(at + 1) && isGap(at + 2) ? (pair(row, rows[at + 1]) ?? []) : [],
  );
}

/** Returns no pairs if a line is left over. A line with a link and its own name needs no partner. */
function pairAll(rows: readonly ListRow[]): readonly Pair[] {
  const pairs: Pair[] = [];
  for (let at = 0; at < rows.length; at++) {
    const row = rows[at];
    if (row !== undefined && hasLink(row) && row.name !== '') continue;
    const next = pair(row, rows[++at]);
    if (next === undefined) return [];
    pairs.push(next);
  }
  return pairs;
}

function isNameAbove({ link, text }: Pair): boolean {
  return text.line < link.line;
}

function isOnOneSide(pairs: readonly Pair[]): boolean {
  return new Set(pairs.map(isNameAbove)).size === 1;
}

/** Returns a link that has different names in two readings. */
function findDispute(one: readonly Pair[], other: readonly Pair[]): ListRow | undefined {
  const texts = new Map(other.map(({ link, text }) => [link, text]));
  return one.find(({ link, text }) => (texts.get(link) ?? text) !== text)?.link;
}
