import type { PlaygroundStore } from '../store.ts';

/** The playgrounds that run pasted lines. A jump to a violation waits for them, because the next line would act in the past. */
export const pastingStores = new WeakSet<PlaygroundStore>();
