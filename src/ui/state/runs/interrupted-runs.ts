import type { Timeline } from '../../../core/timeline/timeline.ts';

/** The runs that the monitor has paused at a violation. The replay of a link continues after such a pause, but not after a person's Stop. */
export const interruptedRuns = new WeakSet<Timeline>();
