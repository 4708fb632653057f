/** A node limits the events that it sends to a page in each window of this length, and drops the rest. */
export const EVENT_WINDOW_MS = 250;
