import { browserRecordings } from './browser-recordings.ts';
import { RecordingList } from './recording-list.ts';

/** The recordings of this browser, for the panel Runs. */
export const pageList = new RecordingList(browserRecordings);

export const onRelease = (listener: () => void): (() => void) => browserRecordings.onRelease(listener);
