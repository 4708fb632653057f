import { replayInSlices } from './simulated-engine.ts';
import { Simulator } from '../../../core/sim/simulator.ts';
import type { Run } from '../../../core/run/run.ts';
import type { Moment, Timeline } from '../../../core/timeline/timeline.ts';
import { createTimeline } from '../create-timeline.ts';
import { TaskQueue } from '../../../core/base/task-queue.ts';

/** How many events after the wanted one are played too, so that a person can go on from there. */
const EVENTS_AHEAD = 50_000;

/** Gets the share that is done, and returns false to stop. */
export type OnProgress = (share: number) => boolean;

/** The events of a run from its start. They are the same each time that the run is played. */
export class OlderEvents {
  readonly timeline: Timeline;
  readonly #simulator: Simulator;
  /** How many actions of the run have been performed. */
  #performed = 0;
  readonly #requests = new TaskQueue();

  constructor({ seed, config }: Run) {
    this.#simulator = new Simulator({ seed, config, recordsTurns: true });
    this.timeline = createTimeline(config);
  }

  /** Returns false if the wanted event is dropped here too. */
  canReach(wanted: Moment): boolean {
    const { timeline } = this;
    const index = 'index' in wanted ? wanted.index : Math.max(0, timeline.indexAt(wanted.atUs));
    return index >= timeline.first;
  }

  /** Plays on until the timeline holds the wanted event and some more. Resolves to false if `onProgress` stopped it. */
  playTo(run: Run, wanted: Moment, onProgress: OnProgress): Promise<boolean> {
    return this.#requests.run(() => this.#play(run, wanted, onProgress));
  }

  async #play({ actions, untilUs }: Run, wanted: Moment, onProgress: OnProgress): Promise<boolean> {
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
