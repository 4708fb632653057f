import { createStore } from 'zustand/vanilla';

interface SharedLink {
  /** The part of the address from its `#`. */
  readonly hash: string;
  /** The title of the run's report, if the sender gave the run no name. */
  readonly title?: string;
}

/** The link whose run Play shows, until the visitor changes that run. */
export const sharedLinkStore = createStore<SharedLink | undefined>()(() => undefined);
