import MiniSearch, { type SearchResult } from 'minisearch';
import { namesTopic, splitTerms } from './search-terms.ts';
import { learnSpelling } from './spelling.ts';
import { listSynonyms, synonymLines } from './synonyms.ts';

/** Something that answers a question. */
export interface Topic {
  readonly title: string;
  /** Other names under which people look for it. */
  readonly keywords: readonly string[];
  readonly text: string;
  /** A long text, in which a word says little about the topic. */
  readonly body?: string;
}

export interface Match<One> {
  readonly topic: One;
  readonly score: number;
  /** The share of the question that the topic has, from 0 to 1. Rare words weigh more. */
  readonly coverage: number;
}

const boost = { title: 1.6, keywords: 1.4, text: 1, body: 0.3 };
const SYNONYM_WEIGHT = 0.7;
const PAIR_WEIGHT = 0.5;
const MAX_TERMS = 24;
const MAX_KNOWN = 200;

/** Each two neighbours as one term, so that “commit index” ranks above “commit” and “index” apart. */
function listPairs(terms: readonly string[]): readonly string[] {
  return terms.slice(1).map((term, at) => `__${terms[at]}_${term}`);
}

function tokenize(text: string): string[] {
  return text
    .split(/\n|[.?] /)
    .map(splitTerms)
    .flatMap((terms) => [...terms, ...listPairs(terms)]);
}

/**
 * Resolves to a function that finds the topics of a question, the best first.
 *
 * Each word is looked up alone, and counts once for a topic: by itself or by its best synonym. One query for all words would favour a
 * text with five synonyms of one word over a text with each word. Only an unknown word is taken for a typo or an unfinished word. If
 * most words stay unknown, the question is about something else, and nothing is found.
 */
export async function indexTopics<One extends Topic>(
  topics: readonly One[],
): Promise<(question: string) => readonly Match<One>[]> {
  const index = new MiniSearch({
    fields: Object.keys(boost),
    tokenize,
    searchOptions: { boost, tokenize: (term) => [term], bm25: { k: 0.8, b: 0.5, d: 0.5 } },
  });
  await index.addAllAsync(
    topics.map(({ title, keywords, text, body }, id) => ({ id, title, keywords: keywords.join('\n'), text, body })),
    { chunkSize: 50 },
  );

  const lookUp = (term: string, isLast: boolean): readonly SearchResult[] => {
    const exact = index.search(term);
    // A rare synonym must not outrank the word itself.
    const limit = exact[0]?.score ?? Infinity;
    const similar = listSynonyms(term).flatMap((synonym) => {
      const hits = index.search(synonym);
      const factor = SYNONYM_WEIGHT * Math.min(1, limit / (hits[0]?.score ?? 1));
      return hits.map((hit) => ({ ...hit, score: hit.score * factor }));
    });
    // The 8 of “Figure 8” is not the start of 80.
    if (exact.length + similar.length > 0 || /\d/.test(term)) return [...exact, ...similar];
    return isLast ? index.search(term, { prefix: true, weights: { prefix: 0.9, fuzzy: 0 } }) : [];
  };

  // A key changes only one word of the question.
  const known = new Map<string, Hits>();
  const recall = (term: string, isLast: boolean): Hits => {
    const key = `${term} ${isLast}`;
    const hits = known.get(key) ?? keepBest(lookUp(term, isLast));
    if (known.size >= MAX_KNOWN) known.clear();
    known.set(key, hits);
    return hits;
  };

  // Typos are corrected before stemming, so that “apendEntries” becomes one name and gets its synonyms.
  const correct = learnSpelling(
    [synonymLines, ...topics.flatMap(({ title, keywords, text, body }) => [title, ...keywords, text, body])].join(' '),
  );

  return (question) => {
    if (!namesTopic(question)) return [];
    const typed = splitTerms(question).slice(0, MAX_TERMS);
    const typos = typed.filter((term) => recall(term, term === typed.at(-1)).size === 0);
    const corrected = question.replaceAll(/\p{L}+/gu, (word) =>
      splitTerms(word).some((term) => typos.includes(term)) ? correct(word) : word,
    );
    const terms = splitTerms(corrected).slice(0, MAX_TERMS);
    const words = [...new Set(terms)].map((term) => recall(term, term === terms.at(-1)));
    const unknown = words.filter(({ size }) => size === 0).length;
    const hasOnlyGuesses = (): boolean =>
      typed.every((term) => listSynonyms(term).length + index.search(term).length === 0);
    if (2 * unknown > words.length || (unknown > 0 && hasOnlyGuesses())) return [];
    const pairs = listPairs(terms).map((pair) => keepBest(index.search(pair)));
    const rarityOf = ({ size }: Hits): number => Math.log(1 + topics.length / (size + 5));
    const total = sum(words.map(rarityOf));
    return topics
      .map((topic, id) => {
        const scoreIn = (hits: Hits): number => hits.get(id)?.score ?? 0;
        const coverage = sum(words.map((hits) => rarityOf(hits) * shareOf(hits.get(id)))) / total;
        return { topic, coverage, score: coverage * (sum(words.map(scoreIn)) + PAIR_WEIGHT * sum(pairs.map(scoreIn))) };
      })
      .filter(({ score }) => score > 0)
      .sort((one, other) => other.score - one.score);
  };
}

/** By the position of the topic. */
type Hits = ReadonlyMap<number, SearchResult>;

function keepBest(hits: readonly SearchResult[]): Hits {
  return new Map(hits.toSorted((one, other) => one.score - other.score).map((hit) => [Number(hit.id), hit]));
}

function shareOf(hit: SearchResult | undefined): number {
  if (hit === undefined) return 0;
  return Object.values(hit.match)
    .flat()
    .every((field) => field === 'body')
    ? 0.5
    : 1;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
