import MiniSearch from 'minisearch';
import * as v from 'valibot';

const passageSchema = v.object({ address: v.string(), page: v.string(), heading: v.string(), text: v.string() });

/** A heading of the manual, with the text below it. Its address starts at the root of the site. */
export type Passage = v.InferOutput<typeof passageSchema>;

export interface Hit extends Passage {
  /** The text around the first match. The parts at odd positions are the words that match. */
  readonly excerpt: readonly string[];
}

export type Search = (question: string) => readonly Hit[];

const MAX_HITS = 20;
const EXCERPT_LENGTH = 150;
const WORDS_BEFORE_MATCH = 6;

/** People type whole questions. These words say nothing about the topic. */
const fillers = new Set('a an are can do does how i is it my of the to what why'.split(' '));

/** The factor for a passage that has the words of the question in a row. */
const PHRASE_BOOST = 4;

const splitWords = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];

/** Matches the words of the question in a row. Undefined for a single word. */
function phraseOf(question: string): RegExp | undefined {
  const words = splitWords(question);
  return words.length < 2 ? undefined : new RegExp(`\\b${words.join('\\W+')}\\b`, 'i');
}

function boostOf({ address, heading, text }: Passage, phrase: RegExp | undefined): number {
  const hasPhrase = phrase?.test(`${heading} ${text}`) === true;
  return (address.startsWith('manual/guides/') ? 1.5 : 1) * (hasPhrase ? PHRASE_BOOST : 1);
}

export function titleOf({ page, heading }: Passage): string {
  return page === heading ? page : `${page} › ${heading}`;
}

/** Builds the index in small steps, so that the page keeps responding to keys. */
export async function createSearch(json: unknown): Promise<Search> {
  const passages = v.parse(v.array(passageSchema), json);
  const byAddress = new Map(passages.map((passage) => [passage.address, passage]));
  const index = new MiniSearch<Passage>({
    idField: 'address',
    fields: ['page', 'heading', 'text'],
    tokenize: splitWords,
    processTerm: (word) => !fillers.has(word) && word,
    searchOptions: {
      combineWith: 'AND',
      // The 8 of “Figure 8” is not the start of 80.
      prefix: (word) => /\D/.test(word),
      boost: { heading: 3, page: 1.5 },
    },
  });
  await index.addAllAsync(passages, { chunkSize: 50 });
  return (question) => {
    const exact = index.search(question);
    const found = exact.length > 0 ? exact : index.search(question, { fuzzy: 0.25 });
    const phrase = phraseOf(question);
    return found
      .flatMap(({ id, terms, score }) => {
        const passage = byAddress.get(String(id));
        return passage === undefined ? [] : { passage, terms, score: score * boostOf(passage, phrase) };
      })
      .sort((one, other) => other.score - one.score)
      .slice(0, MAX_HITS)
      .map(({ passage, terms }) => ({ ...passage, excerpt: cutExcerpt(passage.text, terms, phrase) }));
  };
}

/** `words` consist of letters and digits. */
function cutExcerpt(text: string, words: readonly string[], phrase: RegExp | undefined): readonly string[] {
  const pattern = new RegExp(`\\b(${words.join('|')})\\b`, 'i');
  const before = text.slice(0, phrase?.exec(text)?.index ?? Math.max(0, text.search(pattern)));
  const start = before.split(' ').slice(0, -WORDS_BEFORE_MATCH).join(' ').length;
  const end = start + EXCERPT_LENGTH;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`.split(pattern);
}
