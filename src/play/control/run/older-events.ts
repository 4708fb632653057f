import type { RunControl } from '../run-control.ts';
import { replayInSlices } from './simulated-engine.ts';
import { Simulator } from '../../../core/sim/simulator.ts';
import type { Run } from '../../../core/run/run.ts';
import { findMoment, type Moment, Timeline } from '../../../core/timeline/timeline.ts';
import { readArchivedStretch } from './archived-stretch.ts';
import { yieldToEventLoop } from './engine.ts';

/** How many events after the wanted one are played too, so that a person can go on from there. */
const EVENTS_AHEAD = 50_000;

export const LACKS_HEARTBEATS = 'Old parts of the timeline lack their routine heartbeats.';

interface Request {
  readonly control: RunControl;
  readonly liveTimeline: Timeline;
  readonly wanted: Moment;
  /** The result of the last request for this run, which can go on. */
  readonly earlier: OlderEvents | undefined;
  /** Gets the share that is done, and returns false to stop. */
  readonly onProgress: (share: number) => boolean;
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
  const older = earlier?.canReach(wanted) === true ? earlier : new OlderEvents(run);
  const { timeline } = older;
  if (!(await older.playTo(run, wanted, onProgress))) return { older, timeline, cursor: undefined };
  const cursor = findMoment(timeline, wanted);
  // An earlier request may have gone past the wanted moment meanwhile.
  if (cursor === undefined && older === earlier) {
    return findOlder({ control, liveTimeline, wanted, earlier: undefined, onProgress });
  }
  return { older, timeline, cursor };
}

async function findArchived(live: Timeline, wanted: Moment, onProgress: Request['onProgress']): Promise<FoundMoment> {
  const steps = readArchivedStretch(live, wanted);
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) {
    if (!onProgress(step.value)) return { timeline: live, cursor: undefined };
    await yieldToEventLoop();
  }
  const timeline = step.value;
  const cursor = findMoment(timeline, wanted);
  return cursor === undefined
    ? { timeline, cursor: timeline.first, remark: 'The page no longer holds the events before this moment.' }
    : { timeline, cursor, remark: LACKS_HEARTBEATS };
}

/** The events of a run from its start. They are the same each time that the run is played. */
export class OlderEvents {
  readonly timeline: Timeline;
  readonly #simulator: Simulator;
  /** How many actions of the run have been performed. */
  #performed = 0;
  /** Settles when the last request has ended. */
  #idle: Promise<unknown> = Promise.resolve();

  constructor({ seed, config }: Run) {
    this.#simulator = new Simulator({ seed, config, recordsTurns: true });
    this.timeline = new Timeline(config);
  }

  /** Returns false if the wanted event is dropped here too. */
  canReach(wanted: Moment): boolean {
    const { timeline } = this;
    const index = 'index' in wanted ? wanted.index : Math.max(0, timeline.indexAt(wanted.atUs));
    return index >= timeline.first;
  }

  /** Plays on until the timeline holds the wanted event and some more. Resolves to false if `onProgress` stopped it. */
  playTo(run: Run, wanted: Moment, onProgress: Request['onProgress']): Promise<boolean> {
    const played = this.#idle.then(() => this.#play(run, wanted, onProgress));
    this.#idle = played.catch(() => undefined);
    return played;
  }

  async #play({ actions, untilUs }: Run, wanted: Moment, onProgress: Request['onProgress']): Promise<boolean> {
    const { timeline } = this;
    const simulator = this.#simulator;
    const share = (): number =>
      'index' in wanted ? timeline.length / (wanted.index + 1) : (timeline.view.atUs + 1) / (wanted.atUs + 1);
    let isStopped = false;
    let enough = Infinity;
    const look = (): void => {
      if (enough === Infinity && share() >= 1) enough = timeline.length + EVENTS_AHEAD;
      isStopped = !onProgress(Math.min(1, share()));
      if (isStopped || timeline.length >= enough) throw STOPPED;
    };
    try {
      const rest = { actions: actions.slice(this.#performed), untilUs };
      await replayInSlices(simulator, rest, (events) => timeline.append(events), look);
    } catch (error) {
      if (error !== STOPPED) throw error;
    } finally {
      this.#performed += simulator.takePerformed().length;
    }
    return !isStopped;
  }
}

const STOPPED = new Error('The replay was stopped.');
