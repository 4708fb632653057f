import { secondsOf } from '../../../core/base/text.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { readWhole } from '../../../core/timeline/export/read-whole.ts';
import { LACKS_HEARTBEATS } from '../../../play/control/run/find-older.ts';
import { PastReader } from '../../../play/control/run/past-reader.ts';
import type { Playground } from '../../state/store.ts';
import { finishInSlices } from '../../../play/control/run/time-slices.ts';
import type { Stretch } from './draw-picture.tsx';

/** The playground to draw. The remark says which of its events are missing. */
interface Past {
  readonly shown: Playground;
  readonly remark: string | undefined;
}

/** Gives pictures and animations the events that the live timeline has dropped. */
export class PastEvents {
  readonly #playground: Playground;
  readonly #reader: PastReader;
  #whole: Promise<Timeline> | undefined;

  constructor(playground: Playground) {
    this.#playground = playground;
    this.#reader = new PastReader(playground);
  }

  /** Returns the playground as it was at that moment. Rejects if the page no longer knows it. */
  async showMoment(shownUs: number, signal: AbortSignal): Promise<Past> {
    const { timeline, cursor, remark } = await this.#reader.find(shownUs, signal);
    if (cursor === undefined) throw new RangeError(`${describeStart(timeline)} Choose a later start.`);
    return { shown: { ...this.#playground, timeline, cursor, view: timeline.viewAfter(cursor), shownUs }, remark };
  }

  /** Returns the playground with a timeline that has that stretch. A long one comes from the archive, which lacks routine heartbeats. */
  async showStretch({ fromUs, toUs }: Stretch, signal: AbortSignal): Promise<Past> {
    const playground = this.#playground;
    const { timeline, cursor, remark } = await this.#reader.find(fromUs, signal);
    if (cursor !== undefined && (timeline === playground.liveTimeline || timeline.view.atUs > toUs)) {
      return { shown: { ...playground, timeline }, remark };
    }
    this.#whole ??= finishInSlices(readWhole(playground.liveTimeline));
    const whole = await this.#whole;
    const isMissing = whole.indexAt(fromUs) < whole.first && whole.first > 0;
    return { shown: { ...playground, timeline: whole }, remark: isMissing ? describeStart(whole) : LACKS_HEARTBEATS };
  }
}

/** The time is rounded up, so that a person can type it as a start. */
function describeStart(timeline: Timeline): string {
  const firstUs = Math.ceil((timeline.at(timeline.first)?.atUs ?? 0) / 1_000) * 1_000;
  return `The page no longer holds the events before ${secondsOf(firstUs)} s.`;
}
