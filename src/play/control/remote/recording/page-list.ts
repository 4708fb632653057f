import { indexedDbStore } from './indexed-db-store.ts';
import { RecordingList } from './recording-list.ts';

/** The recordings of this browser, for the panel Runs. */
export const pageList = new RecordingList(indexedDbStore);

export const onRelease = (listener: () => void): (() => void) => indexedDbStore.onRelease(listener);
