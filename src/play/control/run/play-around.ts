import type { Run } from '../../../core/run/run.ts';
import { Simulator } from '../../../core/sim/simulator.ts';
import { loadPacker } from '../../../core/timeline/blocks/packer.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { MAX_EVENTS, Timeline } from '../../../core/timeline/timeline.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { replayInSlices } from './simulated-engine.ts';

export interface Playing {
  /** Stops the replay, which then rejects. */
  readonly signal: AbortSignal;
  readonly onProgress: (share: number) => void;
}

/** A timeline that holds the last events before a moment. It has no archive and no records of turns, and is not yet packed. */
export interface HeldStretch {
  readonly timeline: Timeline;
  readonly untilUs: number;
}

interface PlayedWhole {
  readonly around: HeldStretch;
  /** Its timeline has the outline of the whole run. */
  readonly last: HeldStretch;
}

type SeeEvents = (events: readonly TimelineEvent[], before: View) => void;

/** Half of what a timeline keeps, so that the part before the moment stays visible, too. */
const MAX_EVENTS_AFTER = MAX_EVENTS / 2;

/** Plays a run in a simulator until shortly after that moment, without blocking the page. */
export async function playAround(run: Run, aroundUs: number, playing: Playing): Promise<HeldStretch> {
  return (await play(run, aroundUs, playing)).around;
}

/** The same until the end of the run. `see` gets all events, with the view before them. */
export function playWhole(run: Run, aroundUs: number, playing: Playing, see: SeeEvents): Promise<PlayedWhole> {
  return play(run, aroundUs, playing, see);
}

/** Ends a replay early. */
class Stop extends Error {}

async function play(
  run: Run,
  aroundUs: number,
  { signal, onProgress }: Playing,
  see?: SeeEvents,
): Promise<PlayedWhole> {
  const timeline = new Timeline(run.config, { getPacker: loadPacker(), maxArchivedEvents: 0 });
  const endsEarly = see === undefined;
  let around: HeldStretch | undefined;
  let eventsAfter = 0;
  try {
    await replayInSlices(
      new Simulator({ seed: run.seed, config: run.config }),
      run,
      (events) => {
        see?.(events, timeline.view);
        timeline.append(events, { packs: false });
        if (timeline.view.atUs > aroundUs) eventsAfter += events.length;
        if (eventsAfter <= MAX_EVENTS_AFTER) return;
        around ??= { timeline: timeline.copyHeld(), untilUs: timeline.view.atUs };
        if (endsEarly) throw new Stop();
      },
      (share) => {
        signal.throwIfAborted();
        onProgress(share);
      },
    );
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
  }
  signal.throwIfAborted();
  const last = { timeline, untilUs: run.untilUs };
  return { around: around ?? last, last };
}
