import { shown } from '../../core/base/text.ts';

export interface Entries {
  /** The digits of each entry's term. Undefined for a log that is unknown. */
  readonly numbers: readonly string[] | undefined;
  /** The numbers stand in a list or in cells, so each is one term. */
  readonly isList: boolean;
  /** For entries with an index and a term: which number is the term. Undefined if both give the same log. */
  readonly termPlace?: 'first' | 'second';
}

export const NO_ENTRY = /^(?:[-–—∅_]+|empty|none)$/i;
export const ONLY_LENGTH =
  'an index or a length does not say which terms the entries have. Write the term of each entry, such as “n1: 1 1 2”.';
const GAP = 'a log has no gaps, but this one has an empty cell before an entry.';
const GROUPS =
  'the numbers are in several groups, which could be logs or entries. Write one line for each node, with only the terms of its entries.';
const LENGTH = /^(?:(?:last|match|next|log|up to)[ _]?)*(?:index|length)[ :=]*\d+$|^\d+ entries$/i;
/** `<1,1,add>`, `(1,1,add)` and `1.1`. A pair in round brackets could be a log of two entries. */
const PAIRS = [
  /[<⟨] *(\d+) *, *(\d+) *(?:,[^>⟩]*)?[>⟩]/g,
  /\( *(\d+) *, *(\d+) *, *'?[a-z][^()]*\)/gi,
  /\b(\d+)\.(\d+)/g,
];

/** Reads what follows the name of a node. */
export function readEntries(text: string): Entries | { readonly error: string } {
  const body = text.replace(/^ *[\t,;]?/, '').replace(/[\s,;.]+$/, '');
  if (LENGTH.test(body)) return { error: ONLY_LENGTH };
  if (body.includes('[') && !body.includes(']')) return { error: 'the list does not end. Write each log on one line.' };
  const pair = PAIRS.find((one) => body.search(one) >= 0 && /^[\s,;[\]]*$/.test(body.replaceAll(one, '')));
  if (pair !== undefined) return readPairs([...body.matchAll(pair)]);
  const cells = body.split(/[\t,;]/);
  const lastCell = cells.map((cell) => /\d/.test(cell)).lastIndexOf(true);
  if (cells.slice(0, Math.max(0, lastCell)).some((cell) => cell.trim() === '')) return { error: GAP };
  const words = body.split(/[\s,;[\]()]+/).filter((word) => word !== '');
  const isList = /\[|\t.*\t|t\d/i.test(text);
  if (words.length === 1 && (words[0] === '?' || words[0] === 'unknown')) return { isList, numbers: undefined };
  const terms = words.slice(0, words.map((word) => NO_ENTRY.test(word)).lastIndexOf(false) + 1);
  const wrong = terms.find((word) => !/^t?\d+$/i.test(word));
  if (wrong !== undefined) return { error: describeWrong(wrong, words) };
  return hasGroups(body) ? { error: GROUPS } : { isList, numbers: terms.map((word) => word.replace(/t/i, '')) };
}

function describeWrong(wrong: string, words: readonly string[]): string {
  if (words.some((word) => /^or$/i.test(word))) {
    return '“or” joins several cases. Write the logs of one case at a time.';
  }
  if (NO_ENTRY.test(wrong)) return GAP;
  return `${shown(wrong)} is not a term. Write a colon after the name, and each term as a number, such as “n1: 1 1 2”.`;
}

/** Courses write the index before or after the term. The index is the number that counts 1, 2, 3. If both do, both give the same log. */
function readPairs(pairs: readonly RegExpMatchArray[]): Entries | { readonly error: string } {
  const [first, second] = [pairs.map(([, one = '']) => one), pairs.map((pair) => pair[2] ?? '')];
  const counts = (numbers: readonly string[]): boolean => numbers.every((one, place) => Number(one) === place + 1);
  if (counts(first) && counts(second)) return { numbers: first, isList: true };
  if (counts(first)) return { numbers: second, isList: true, termPlace: 'second' };
  if (counts(second)) return { numbers: first, isList: true, termPlace: 'first' };
  return { error: 'each entry has two numbers, but neither counts from 1 as an index does. Write only the terms.' };
}

/** Returns true for `1 2; 1` and `(1,1) (2,1)`: one separator parts the numbers, and another joins some of them. */
function hasGroups(body: string): boolean {
  return [/[\t;]/, /[\t,;]/, /[\])][\s,;]*[[(]/].some((separator) => {
    const counts = body.split(separator).flatMap((group) => group.match(/\d+/g)?.length ?? []);
    return counts.length > 1 && counts.some((count) => count > 1);
  });
}
