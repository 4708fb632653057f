/** Something that answers a question. */
export interface Topic {
  readonly title: string;
  /** Other names under which people look for it. */
  readonly keywords: readonly string[];
  /** Its summary. A match there counts least. */
  readonly text: string;
}

/** The words of a question that name no topic. */
const fillers: ReadonlySet<string> = new Set(
  'a an and are can do does for happen happens how i if in is it mean of on raft rpc rpcs the to versus vs what when who why with work works'.split(
    ' ',
  ),
);

/** One or two letters are the start of too many words. */
const MIN_LETTERS = 3;

/** Lower case, without punctuation, fillers and plurals: `Why stale-reads?` gives `stale` and `read`. */
export function splitTerms(text: string): readonly string[] {
  const words = text.toLowerCase().match(/\p{L}+|\d+/gu) ?? [];
  return words.filter((word) => !fillers.has(word)).map((word) => (word.length > 3 ? word.replace(/s$/, '') : word));
}

export function namesTopic(question: string): boolean {
  return splitTerms(question).join('').length >= MIN_LETTERS;
}

/** A term may be the start of a word, because the person is still typing. A number must be the whole word. */
function hasAll(terms: readonly string[], text: string): boolean {
  const words = splitTerms(text);
  return terms.every((term) => words.some((word) => (/\d/.test(term) ? word === term : word.startsWith(term))));
}

/** Returns the topics that have all terms of the question: first in the title, then in one keyword, then anywhere. */
export function matchTopics<One extends Topic>(question: string, topics: readonly One[]): readonly One[] {
  if (!namesTopic(question)) return [];
  const terms = splitTerms(question);
  const matches = [
    ...topics.filter(({ title }) => hasAll(terms, title)),
    ...topics.filter(({ keywords }) =>
      keywords.some((keyword) => hasAll(terms, keyword) || hasAll([terms.join('')], keyword)),
    ),
    ...topics.filter(({ title, keywords, text }) => hasAll(terms, [title, ...keywords, text].join(' '))),
  ];
  return [...new Set(matches)];
}
