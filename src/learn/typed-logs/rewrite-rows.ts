import { hasIndexLabel, isNodeName, NODE_COLUMN } from './read-headings.ts';
import { readLogLine } from './read-log-line.ts';
import { COMMENT, type Row } from './read-rows.ts';

// Some forms have two meanings, and the other rows decide. These functions rewrite them into forms with one meaning.

const ROUND_PAIR = /\(( *\d+ *, *\d+ *)\)/g;
const NUMBER_SIGN = /^\s*#(?=\d+ *[:=][\d\s,;[\]?-]*(?:down\s*)?$)/;

/** In a table with a column of names, a row such as `,,-,-` is no node. */
export function withoutFillers(rows: readonly Row[], notes: string[]): readonly Row[] {
  const head = rows.findIndex(({ text }) => NODE_COLUMN.test(text));
  return rows.filter(({ line, text }, place) => {
    const isFiller = head >= 0 && place > head && /[\t,;]/.test(text) && /^[\s,;"_–—-]*$/.test(text);
    if (isFiller) notes.push(`Line ${line} has neither a name nor an entry, and was left out.`);
    return !isFiller;
  });
}

/** `#1: 1 2` is a remark beside other logs, and otherwise the log of n1. */
export function withNumberedNames(rows: readonly Row[]): readonly Row[] {
  const hasLog = rows.some((row) => {
    const read = readLogLine(row.text);
    return !COMMENT.test(row.text) && !hasIndexLabel(row) && !('error' in read) && !read.isBare;
  });
  return hasLog ? rows : rows.map((row) => ({ ...row, text: row.text.replace(NUMBER_SIGN, '') }));
}

/** `(1,1)` can be a log or an entry. A node has one log, so several pairs after its name show that all pairs are entries. */
export function withAnglePairs(rows: readonly Row[]): readonly Row[] {
  const rewrite = (row: Row): Row => ({ ...row, text: row.text.replaceAll(ROUND_PAIR, '<$1>') });
  const countPairs = ({ text }: Row): number => text.match(ROUND_PAIR)?.length ?? 0;
  const paired = rows.filter((row) => countPairs(row) > 0);
  const areEntries = paired.some((row) => {
    const read = readLogLine(rewrite(row).text);
    const isNode = isNodeName(read) || (read.name !== undefined && !('error' in read) && paired.length > 1);
    return countPairs(row) > 1 && isNode;
  });
  return areEntries ? rows.map(rewrite) : rows;
}
