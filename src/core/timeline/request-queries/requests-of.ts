import { RequestIndex } from '../requests/request-index.ts';
import type { Timeline } from '../timeline.ts';

/** Returns the index of a timeline's requests. It reaches to the live end. The first call reads all events that are held. */
export function requestsOf(timeline: Timeline): RequestIndex {
  return timeline.indexRequests(createIndex);
}

const createIndex = (): RequestIndex => new RequestIndex();
