import { oneLine, shown } from '../../core/base/text.ts';
import { type Entries, NO_ENTRY, readEntries } from './read-entries.ts';
import { type Facts, readFacts, splitFacts } from './read-facts.ts';

export interface Named {
  readonly name: string | undefined;
  /** What sets the name apart: `(a)` or `a)`, `a:` or `a =`, `a,`, or nothing. */
  readonly mark: 'bracket' | 'colon' | 'cell' | 'none';
}

/** One node as a line names it. */
export interface LogLine extends Named, Entries {
  readonly facts: readonly Facts[];
  /** No log follows the name, not even a mark for an empty one. */
  readonly isBare: boolean;
  /** Words in brackets after the log. */
  readonly remark: string | undefined;
}

export type ReadLine = LogLine | (Named & { readonly error: string });

const MAX_NAME_LENGTH = 24;

/** A name that needs no colon after it. */
export const PLAIN_NAME =
  /^(?:(?:server|node|follower|replica|peer) ?(?:\d+|[a-z])|[a-z]\d*|leader|follower)(?=$|[\s,;[])/i;
const MARKED_NAMES = [
  ['bracket', /^\(([^()]+)\)\s*[:=]?/],
  ['colon', /^([^:=[\t]+?)\s*(?:[:=]|->|→)/],
  ['bracket', /^(\w+)[).](?=\s|$)/],
  ['cell', /^(?=[^\t]*\p{L})([^\t]*)(?=\t)/u],
] as const;
const FIRST_CELL = /^\p{L}(?:[^,;[(<⟨{]|\([^,;()]*\))*(?=[,;])/u;
/** The start of a log without a name: `T1 T2`, `<1,1,add>`, `(1,1,add)`, `(1) (2)`, `1 2 term=4`, and all of `(1, 2)` and `1.`. */
const NO_NAME =
  /^(?:t\d+[\s,;]+t\d|[<⟨] *\d+ *,|\( *\d+ *, *\d+ *, *'?\p{L}|\([^\p{L}()]+\)[\s,;]*(?:$|\(\d+[,)])|\d[\d ,]* (?:term|current|commit)|\d+[.)]$)/iu;
const DOWN = /\((?:down|crashed|dead|offline)\)|\b(?:down|crashed|dead|offline)\b(?![^()]*\))/i;
const REMARK = /(?<=[\d\]?-]) +\((?!t\d|empty\)|none\))(\p{L}[^()]*)\)[\s,;]*$/iu;
/** Labels of lines that stand beside logs on a slide. */
const NOT_A_NODE =
  /^(?:(?:log|commit|next|match)?[ _]?index(?:es)?|indices|idx|commit(?:ted)?|current[ _]?term|last[ _]?applied|voted[ _]?for)$/i;

export function isPlainName(text: string): boolean {
  return PLAIN_NAME.exec(text)?.[0] === text;
}

/** Reads a line such as `n1: 1 2 4`, `S1 (leader) = [1, 2, 4]` or `(a) 1,2,4 down`. Tabs separate the cells of a table. */
export function readLogLine(line: string): ReadLine {
  const facts: Facts[] = DOWN.test(line) ? [{ isDown: true }] : [];
  const text = line
    .replace(DOWN, '')
    // `1*3` must not become 13.
    .replaceAll(/(?<![\d"“”`*])["“”`*]+|["“”`*]+(?![\d"“”`*])/g, '')
    .replaceAll(/(?<=\S) *\(([^()]+)\)/g, (whole, inside: string, at: number, all: string) => {
      const found = canBeFacts(all.slice(0, at), all.slice(at + whole.length)) ? readFacts(inside) : undefined;
      facts.push(...(found ?? []));
      return found === undefined ? whole : '';
    })
    .replace(/^ *[-•] +(?=[^-\s])(?!\([^()]*\)\s*$)/, '')
    .replace(/^ +/, '');
  const { rest, ...named } = splitName(text);
  const { name = '' } = named;
  if (name.length > MAX_NAME_LENGTH) {
    return { ...named, error: `the name ${shown(name)} has more than ${MAX_NAME_LENGTH} characters.` };
  }
  if (NOT_A_NODE.test(name)) {
    return { ...named, error: `${shown(name)} is not a node. Leave out this line, and write only the logs.` };
  }
  const after = splitFacts(rest.replace(REMARK, '').replace(/^ *log *[:=]?(?= *[[\d])/i, ''));
  const entries = readEntries(after.before);
  if ('error' in entries) return { ...named, error: describeStatement(line, rest) ?? entries.error };
  const isBare = /^[\s,;.]*$/.test(after.before);
  return { ...named, ...entries, facts: [...facts, ...after.facts], isBare, remark: REMARK.exec(rest)?.[1] };
}

/** The error of a line that is meant as a statement, and not as a log. `rest` follows its name. */
function describeStatement(line: string, rest: string): string | undefined {
  const label = /^\s*(\w+) *[:=]/.exec(line)?.[1];
  if (label !== undefined && DOWN.test(label)) {
    return `“${label}:” needs the name of one node, as in “${label}: n2”. Write one such line for each node.`;
  }
  return /\b(?:is|are|was|has|not)(?:n['’]t)?\b/i.test(rest)
    ? 'this is neither a log nor a known fact, such as “n1 is down” or “n1 is in term 4”. Put “#” before a remark.'
    : undefined;
}

/** Brackets hold a name in `- (leader) 1 2`, and belong to an entry in `n1: 1 (term 1) 2`. */
function canBeFacts(before: string, after: string): boolean {
  return !/^[\s,;:=[]*\d/.test(after) || !/^ *[-•]$|(?:^|[:=])[\d\s,;[]*\d$/.test(before);
}

function splitName(text: string): Named & { readonly rest: string } {
  if (NO_NAME.test(text)) return { name: undefined, mark: 'none', rest: text };
  const [plain] = PLAIN_NAME.exec(text) ?? [];
  const rest = text.slice(plain?.length ?? 0);
  // In `S1 1 2 term=4`, the sign belongs to the fact.
  const { before, facts } = splitFacts(rest);
  const hasMark = plain === undefined || facts.length === 0 || !/^[\d\s,;]*\d[\s,;]*$/.test(before);
  for (const [mark, pattern] of hasMark ? MARKED_NAMES : []) {
    const [whole = '', found] = pattern.exec(text) ?? [];
    const name = found?.trim();
    if (name !== undefined && !NO_ENTRY.test(name)) {
      return { name: /^\d+$/.test(name) ? `n${name}` : oneLine(name), mark, rest: text.slice(whole.length) };
    }
  }
  const [cell] = FIRST_CELL.exec(text) ?? [];
  // In `n1 1,2,4`, the first cell has a name and a term.
  const hasTerm =
    (plain !== undefined && /^ +(?:[(<⟨]?t?\d|[-?]|empty|none|unknown)/i.test(rest)) || /\d +\d/.test(cell ?? '');
  if (cell === undefined || hasTerm || NO_ENTRY.test(cell) || cell === 'unknown') {
    return { name: plain, mark: 'none', rest };
  }
  return { name: oneLine(cell.trim()), mark: 'cell', rest: text.slice(cell.length) };
}
