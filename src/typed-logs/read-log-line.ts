import { oneLine, shown } from '../base/text.ts';

/** One node as a line names it. */
export interface LogLine {
  readonly name: string | undefined;
  /** The digits of each entry. Undefined for a log that is unknown. */
  readonly numbers: readonly string[] | undefined;
  /** The numbers stand in a list or in cells, so each is one term. */
  readonly isList: boolean;
  readonly isDown: boolean;
  /** Nothing follows the name, not even a mark for an empty log. */
  readonly isBare: boolean;
}

const MAX_NAME_LENGTH = 24;
const GAP = 'a log has no gaps, but this one has an empty cell before an entry.';
const GROUPS =
  'the numbers are in several groups, which could be logs or entries. Write one line for each node, with only the terms of its entries.';

/** A name that needs no colon after it. */
export const PLAIN_NAME =
  /^(?:(?:server|node|follower|replica|peer) ?(?:\d+|[a-z])|[a-z]\d*|leader|follower)(?=$|[\s,;[])/i;
const MARKED_NAME = /^(?:\(([^()]+)\)\s*[:=]?|([^:=[\t]+?)\s*(?:[:=]|->|→)|(\w+)[).](?=\s)|([^\t]*\p{L}[^\t]*)(?=\t))/u;
const DOWN = /\(?\b(?:down|crashed|dead|offline)\b\)?/i;
/** Labels of lines that stand beside logs on a slide. */
const NOT_A_NODE =
  /^(?:(?:log|commit|next|match)?[ _]?index(?:es)?|indices|idx|commit(?:ted)?|current[ _]?term|last[ _]?applied|voted[ _]?for)$/i;
const NO_ENTRY = /^(?:[-–—∅_]+|empty|none)$/i;

/** Reads a line such as `n1: 1 2 4`, `S1 = [1, 2, 4]` or `(a) 1,2,4 down`. Tabs separate the cells of a table. */
export function readLogLine(line: string): LogLine | { readonly error: string } {
  const isDown = DOWN.test(line);
  const text = line
    .replace(DOWN, '')
    // `1*3` must not become 13.
    .replaceAll(/(?<![\d"“”`*])["“”`*]+|["“”`*]+(?![\d"“”`*])/g, '')
    .replace(/^ *[-•] +(?=[^-\s])/, '')
    .replace(/^ +/, '');
  const { name, rest } = splitName(text);
  if (name !== undefined && name.length > MAX_NAME_LENGTH) {
    return { error: `the name ${shown(name)} has more than ${MAX_NAME_LENGTH} characters.` };
  }
  if (name !== undefined && NOT_A_NODE.test(name)) {
    return { error: `${shown(name)} is not a node. Leave out this line, and write only the logs.` };
  }
  const body = rest.replace(/^ *[\t,;]?/, '').replace(/[\s,;.]+$/, '');
  const cells = body.split(/[\t,;]/);
  const lastCell = cells.map((cell) => /\d/.test(cell)).lastIndexOf(true);
  if (cells.slice(0, Math.max(0, lastCell)).some((cell) => cell.trim() === '')) return { error: GAP };
  const words = body.split(/[\s,;[\]()]+/).filter((word) => word !== '');
  const known = { name, isDown, isList: /\[|\t.*\t/.test(rest), isBare: body === '' && !isDown };
  if (words.length === 1 && (words[0] === '?' || words[0] === 'unknown')) return { ...known, numbers: undefined };
  const count = words.map((word) => NO_ENTRY.test(word)).lastIndexOf(false) + 1;
  const wrong = words.slice(0, count).find((word) => !/^\d+$/.test(word));
  if (wrong === undefined) return hasGroups(body) ? { error: GROUPS } : { ...known, numbers: words.slice(0, count) };
  return NO_ENTRY.test(wrong)
    ? { error: GAP }
    : {
        error: `${shown(wrong)} is not a term. Write a colon after the name, and each term as a number, such as “n1: 1 1 2”.`,
      };
}

/** Returns true for `1 2; 1` and `(1,1) (2,1)`: one separator parts the numbers, and another joins some of them. */
function hasGroups(body: string): boolean {
  return [/[\t;]/, /[\t,;]/, /[\])][\s,;]*[[(]/].some((separator) => {
    const counts = body.split(separator).flatMap((group) => group.match(/\d+/g)?.length ?? []);
    return counts.length > 1 && counts.some((count) => count > 1);
  });
}

function splitName(text: string): { readonly name: string | undefined; readonly rest: string } {
  const marked = MARKED_NAME.exec(text);
  const name = marked
    ?.slice(1)
    .find((group?: string) => group !== undefined)
    ?.trim();
  // `(1, 2)` and `(1) (2)` have no name.
  const isLog =
    marked?.[1] !== undefined &&
    /^[\s,;]*(?:$|\(\d+[,)])/.test(text.slice(marked[0].length)) &&
    !/\p{L}/u.test(marked[1]);
  if (marked !== null && name !== undefined && !isLog && !NO_ENTRY.test(name)) {
    return { name: /^\d+$/.test(name) ? `n${name}` : oneLine(name), rest: text.slice(marked[0].length) };
  }
  const [plain] = PLAIN_NAME.exec(text) ?? [];
  return { name: plain, rest: text.slice(plain?.length ?? 0) };
}
