import type { Run } from '../../../core/run/run.ts';
import { findMoment, type Moment, type Timeline } from '../../../core/timeline/timeline.ts';
import { loadChunk } from '../load-chunk.ts';
import type { RunControl } from '../run-control.ts';
import { readArchivedStretch } from './archived-stretch.ts';
import type { OlderEvents, OnProgress } from './older-events.ts';
import { finishInSlices } from './time-slices.ts';

export const LACKS_HEARTBEATS = 'Old parts of the timeline lack their routine heartbeats.';

interface Request {
  readonly control: RunControl;
  readonly liveTimeline: Timeline;
  readonly wanted: Moment;
  /** The result of the last request for this run, which can go on. */
  readonly earlier: OlderEvents | undefined;
  readonly onProgress: OnProgress;
}

export interface FoundMoment {
  readonly older?: OlderEvents;
  readonly timeline: Timeline;
  /** Undefined if it was stopped. */
  readonly cursor: number | undefined;
  /** A notice about the events that are missing there. */
  readonly remark?: string;
}

/** Finds a moment whose events the live timeline has dropped: the simulator plays the run again up to there, or the archive has them. */
export async function findOlder({ control, liveTimeline, wanted, earlier, onProgress }: Request): Promise<FoundMoment> {
  let run: Run;
  try {
    run = await control.run();
  } catch {
    // A real cluster or an opened file.
    return findArchived(liveTimeline, wanted, onProgress);
  }
  // On demand, because the page of a real cluster needs no simulator.
  const replay = await loadChunk(import('./older-events.ts'));
  const older = earlier?.canReach(wanted) === true ? earlier : new replay.OlderEvents(run);
  const { timeline } = older;
  if (!(await older.playTo(run, wanted, onProgress))) return { older, timeline, cursor: undefined };
  const cursor = findMoment(timeline, wanted);
  // An earlier request may have gone past the wanted moment meanwhile.
  if (cursor === undefined && older === earlier) {
    return findOlder({ control, liveTimeline, wanted, earlier: undefined, onProgress });
  }
  return { older, timeline, cursor };
}

async function findArchived(live: Timeline, wanted: Moment, onProgress: OnProgress): Promise<FoundMoment> {
  const timeline = await finishInSlices(readArchivedStretch(live, wanted), onProgress);
  if (timeline === undefined) return { timeline: live, cursor: undefined };
  const cursor = findMoment(timeline, wanted);
  return cursor === undefined
    ? { timeline, cursor: timeline.first, remark: 'The page no longer holds the events before this moment.' }
    : { timeline, cursor, remark: LACKS_HEARTBEATS };
}
