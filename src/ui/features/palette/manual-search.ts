import * as v from 'valibot';
import { createSearch, titleOf } from '../../manual/search-index.ts';
import { matchTopics, namesTopic } from './match-topics.ts';
import type { PaletteItem } from './palette-items.ts';

const topicSchema = v.object({
  address: v.string(),
  title: v.string(),
  keywords: v.array(v.string()),
  text: v.string(),
});

/** A page of the manual, with its headings as the text. */
export type ManualTopic = v.InferOutput<typeof topicSchema>;

type ManualSearch = (question: string) => readonly PaletteItem[];

const MAX_PAGES = 3;
const MAX_ITEMS = 10;

let loaded: Promise<ManualSearch> | undefined;

/** Resolves to a function that finds the pages on a topic, and then the passages with its words. A failure is not kept. */
export function loadManualSearch(): Promise<ManualSearch> {
  loaded ??= createManualSearch().catch((error: unknown) => {
    loaded = undefined;
    throw error;
  });
  return loaded;
}

async function createManualSearch(): Promise<ManualSearch> {
  const [topics, search] = await Promise.all([
    fetchJson('manual/topics.json').then((json) => v.parse(v.array(topicSchema), json)),
    fetchJson('manual/passages.json').then(createSearch),
  ]);
  return (question) => {
    if (!namesTopic(question)) return [];
    const hits = search(question);
    const pages = matchTopics(question, topics).slice(0, MAX_PAGES);
    const passages = hits.filter((hit) => !pages.some(({ address }) => address === hit.address));
    return [
      ...pages.map(({ title, address }) => itemOf(title, address)),
      ...passages.map((hit) => ({ ...itemOf(titleOf(hit), hit.address), excerpt: hit.excerpt })),
    ].slice(0, MAX_ITEMS);
  };
}

async function fetchJson(address: string): Promise<unknown> {
  return (await fetch(address)).json();
}

function itemOf(label: string, address: string): PaletteItem {
  return {
    label,
    group: 'Manual',
    // To leave this tab would be a power failure for its cluster.
    run: () => void open(address, '_blank', 'noopener'),
    reason: undefined,
    keepsPlace: true,
  };
}
