import { createStore } from 'zustand/vanilla';

export interface WatchStarts {
  /** Where _Watch from the start_ begins. */
  readonly startUs: number;
  /** Where the moves begin with which the run ends. Undefined if it ends without one. */
  readonly movesUs: number | undefined;
}

interface SharedLink extends WatchStarts {
  /** The part of the address from its `#`. */
  readonly hash: string;
  /** The title of the run's report, if the sender gave the run no name. */
  readonly title?: string;
}

/** The link whose run Play shows, until the visitor changes that run. */
export const sharedLinkStore = createStore<SharedLink | undefined>()(() => undefined);
