import { findMoment, type Timeline } from '../../../core/timeline/timeline.ts';
import type { RunControl } from '../run-control.ts';
import { findOlder, type FoundMoment, LACKS_HEARTBEATS } from './find-older.ts';

/** Finds the events of any moment of a run as _Replay_ does, for a picture of it. It is quickest if the moments rise. */
export class PastReader {
  readonly #control: RunControl;
  readonly #liveTimeline: Timeline;
  #last: FoundMoment | undefined;

  constructor({ control, liveTimeline }: { readonly control: RunControl; readonly liveTimeline: Timeline }) {
    this.#control = control;
    this.#liveTimeline = liveTimeline;
  }

  /** Without a cursor, even the archive has dropped that moment, and the timeline begins later. Rejects if the signal is aborted. */
  async find(atUs: number, signal: AbortSignal): Promise<FoundMoment> {
    signal.throwIfAborted();
    const [control, liveTimeline, wanted] = [this.#control, this.#liveTimeline, { atUs }];
    const cursor = findMoment(liveTimeline, wanted);
    if (cursor !== undefined) return { timeline: liveTimeline, cursor };
    let found = this.#last;
    // The events after an older stretch are not computed yet.
    if (found === undefined || atUs >= found.timeline.view.atUs || findMoment(found.timeline, wanted) === undefined) {
      const onProgress = (): boolean => !signal.aborted;
      found = await findOlder({ control, liveTimeline, wanted, earlier: found?.older, onProgress });
      signal.throwIfAborted();
      this.#last = found;
    }
    // Only a stretch of the archive has a remark, which can be about the moment that it was read for.
    const { timeline, remark } = found;
    return {
      timeline,
      cursor: findMoment(timeline, wanted),
      ...(remark !== undefined && { remark: LACKS_HEARTBEATS }),
    };
  }
}
