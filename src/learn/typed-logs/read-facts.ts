/** What a text says about a node, besides its log. */
export interface Facts {
  /** `leader`, `follower` or `candidate`. */
  readonly role?: string;
  readonly term?: number;
  readonly commitIndex?: number;
  readonly isDown?: true;
}

/** A line that is no log. Facts without a name do not say whose they are. */
export type Statement =
  | { readonly type: 'size'; readonly nodes: number }
  | { readonly type: 'facts'; readonly name: string | undefined; readonly facts: readonly Facts[] };

const TERM = '(?:current[ _-]?)?term';
const COMMIT = 'commit(?:ted)?(?:[ _-]?(?:index|idx)| up to)?';
const VALUE = String.raw` *(?:[:=,;\t]|is)? *(\d+)`;
const FACT = new RegExp(
  String.raw`\b(?:${TERM}${VALUE}|${COMMIT}${VALUE}|(?:(?:role|state|status) ?[:=] ?)?(leader|leads|follower|candidate)|down|crashed|dead|offline)\b`,
  'gi',
);
const FILLER = /\b(?:is|the|an?|has|in|of|for|at|with|and|current)\b|[\s,;.()]/gi;
const TERM_FIELD = new RegExp(`^${TERM}$`, 'i');
const COMMIT_FIELD = new RegExp(`^${COMMIT}$`, 'i');

/** Reads a text such as `leader, term 4, commit 2`. Returns undefined if it says anything else. */
export function readFacts(text: string): readonly Facts[] | undefined {
  const found = [...text.matchAll(FACT)];
  if (found.length === 0 || text.replaceAll(FACT, '').replaceAll(FILLER, '') !== '') return undefined;
  return found.map(([, term, commit, role]): Facts => {
    if (term !== undefined) return { term: Number(term) };
    if (commit !== undefined) return { commitIndex: Number(commit) };
    return role === undefined ? { isDown: true } : { role: role.toLowerCase().replace('leads', 'leader') };
  });
}

/** Splits `1 2, term 4` into the text before the facts, and the facts. */
export function splitFacts(text: string): { readonly before: string; readonly facts: readonly Facts[] } {
  const start = text.search(FACT);
  const facts = start < 0 ? undefined : readFacts(text.slice(start));
  return facts === undefined ? { before: text, facts: [] } : { before: text.slice(0, start), facts };
}

/** Reads `nodes: 5`, `leader: S1`, `S1 is in term 4` or `term: 4`. */
export function readStatement(line: string, isName: (text: string) => boolean): Statement | undefined {
  const text = line.replaceAll(/["*`]|^\s*[-•] |[\s,;.]+$/g, '').trim();
  const size = /^(?:(?:nodes|servers|replicas|cluster size) *[:=] *(\d+)|(\d+) (?:nodes|servers|replicas))$/i.exec(
    text,
  );
  if (size !== null) return { type: 'size', nodes: Number(size[1] ?? size[2]) };
  const [, leader, more = ''] =
    /^(?:the )?(?:current )?leader *(?:[:=,;\t]| is ) *([^,;(]+?) *([,;(].*)?$/i.exec(text) ?? [];
  const led = readFacts(`leader ${more}`);
  if (leader !== undefined && led !== undefined && isName(leader)) return { type: 'facts', name: leader, facts: led };
  const down = /^(?:down|crashed|dead|offline) *[:=] *(.+)$/i.exec(text)?.[1];
  if (down !== undefined && isName(down)) return { type: 'facts', name: down, facts: [{ isDown: true }] };
  for (const { index, 0: gap } of text.matchAll(/(?:['’]s)?[ .:]+/g)) {
    const name = text.slice(0, index);
    const facts = isName(name) ? readFacts(text.slice(index + gap.length)) : undefined;
    if (facts !== undefined) return { type: 'facts', name, facts };
  }
  const facts = readFacts(text);
  const areNumbers = facts?.every(({ term, commitIndex }) => (term ?? commitIndex) !== undefined) ?? false;
  return facts !== undefined && areNumbers ? { type: 'facts', name: undefined, facts } : undefined;
}

/** The meaning of a column of a table, or of a field of JSON. */
export type Field = 'name' | 'log' | 'term' | 'commit' | 'role' | 'leader' | 'down' | 'unused';

const FIELDS: readonly (readonly [Field, RegExp])[] = [
  ['name', /^(?:(?:node|server|replica|peer)(?:s|[ _]?(?:id|name))?|names?|id)$/i],
  ['log', /^(?:logs?|(?:log[ _]?)?(?:entries|terms))(?: \(.*\))?$/i],
  ['term', TERM_FIELD],
  ['commit', COMMIT_FIELD],
  ['role', /^(?:role|state|status)$/i],
  ['leader', /^(?:is[ _]?)?leader\??$/i],
  ['down', /^(?:is[ _]?)?down\??$/i],
  [
    'unused',
    /^(?:(?:next|match|last)[ _]?(?:log[ _]?)?(?:index|term)|(?:last[ _]?)?applied|voted[ _]?for|(?:log )?length|(?:remark|note|comment)s?)$/i,
  ],
];

export function fieldOf(label: string): Field | undefined {
  return FIELDS.find(([, pattern]) => pattern.test(label))?.[0];
}

export function isFactField(field: Field | undefined): field is Exclude<Field, 'name' | 'log' | 'unused'> {
  return field !== undefined && field !== 'name' && field !== 'log' && field !== 'unused';
}

/** Reads the value of a cell or a field. Returns undefined if it does not fit. */
export function readField(field: Field, value: string): readonly Facts[] | undefined {
  if (/^(?:[-–—?]|null)?$/.test(value)) return [];
  if (field === 'term' || field === 'commit') return readFacts(`${field} ${value}`);
  if (field === 'role') return /^(?:up|alive|running)$/i.test(value) ? [] : readFacts(value);
  if (/^(?:false|no|n|0)$/i.test(value)) return [];
  return readFacts(/^(?:true|yes|y|x|1|✓)$/i.test(value) ? field : value);
}
