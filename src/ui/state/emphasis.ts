import { createContext, useContext } from 'react';
import type { Target } from '../../learn/stories/picture.ts';
import type { Detail } from '../../play/narration/names/story-terms.ts';

/** How a story or a challenge wants the cluster to be drawn. */
export interface Emphasis {
  /** An arrow points at each of these. Nothing changes its own look, because every look has a meaning in Raft. */
  readonly point: readonly Target[];
  /** Details that the reader has no word for yet. */
  readonly hide: readonly Detail[];
  /** The words for writes: `Ann pays 5` for `ann=5`. */
  readonly labels: Readonly<Record<string, string>>;
}

export const NO_EMPHASIS: Emphasis = { point: [], hide: [], labels: {} };

/** Each new value draws the views again, so a provider memoizes it. */
export const EmphasisContext = createContext<Emphasis>(NO_EMPHASIS);

export function useEmphasis(): Emphasis {
  return useContext(EmphasisContext);
}
