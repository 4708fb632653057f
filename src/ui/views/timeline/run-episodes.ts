import { useEffect } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { Episode } from '../../../play/narration/episodes/episodes.ts';
import { shareEpisodes } from '../../../play/narration/episodes/shared-episodes.ts';
import type { LiveEpisodes } from '../../../play/narration/episodes/live-episodes.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { firstWhere } from '../../../core/base/first-where.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import { usePlayground, usePlaygroundStore, useScheduler } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';

/** Episodes in their order. The person looks at one of them. */
export interface NumberedEpisodes {
  readonly episodes: readonly Episode[];
  readonly firstNumber: number;
  /** The place in `episodes` of the one that the person looks at. */
  readonly openPlace: number | undefined;
}

/** The episode with that event is open, while the screen stays in one episode or plays up to one moment. */
type Choice = { readonly index: number } & ({ readonly during: number | undefined } | { readonly untilUs: number });

interface Published extends Omit<NumberedEpisodes, 'openPlace'> {
  readonly choice?: Choice | undefined;
}

/** Real time per frame for reading events. */
const BUDGET_MS = 6;
/** Real time between two changes of the list while the clock runs. */
const CALM_INTERVAL_MS = 200;
const BUSY_INTERVAL_MS = 1_000;

/** The episodes of a run on the screen. The timeline, the diagram and the pictures share them. */
export class RunEpisodes {
  readonly reader: LiveEpisodes;
  readonly store = createStore<Published>()(() => ({ episodes: [], firstNumber: 1 }));
  #revision = -1;
  #publishedMs = -Infinity;
  #frameMs: number | undefined;

  constructor({ liveTimeline: timeline, clock, config }: Playground) {
    this.reader = shareEpisodes({ timeline, clock, config });
    // A short run has its episodes at once, so that the list does not blink after an undo.
    this.#read(BUDGET_MS);
    this.#publish();
  }

  /** True while the store lacks something that has happened. */
  get isBehind(): boolean {
    return this.reader.isBehind || this.reader.revision !== this.#revision;
  }

  /** Reads new events once a frame, however many views ask. */
  follow(frameMs: number, { clock, liveTimeline }: Playground): void {
    if (frameMs === this.#frameMs) return;
    this.#frameMs = frameMs;
    this.#read(BUDGET_MS);
    if (this.reader.revision === this.#revision) return;
    const intervalMs = isBusy(liveTimeline.view) ? BUSY_INTERVAL_MS : CALM_INTERVAL_MS;
    if (clock.playing && frameMs - this.#publishedMs < intervalMs) return;
    if (this.#publish()) this.#publishedMs = frameMs;
  }

  /** Reads all events now, for a picture. */
  readAll(playground: Playground): NumberedEpisodes {
    this.#read(Infinity);
    const published = { ...this.store.getState(), episodes: this.reader.list(), firstNumber: this.reader.firstNumber };
    return { ...published, openPlace: findOpenPlace(published, playground) };
  }

  open({ firstIndex: index }: Episode, playground: Playground): void {
    this.store.setState(({ episodes }) => ({ choice: { index, during: findAnchor(episodes, playground) } }));
  }

  close(): void {
    this.store.setState({ choice: undefined });
  }

  /** Keeps it open during a replay, which starts a moment before it. */
  openUntil({ firstIndex: index }: Episode, untilUs: number): void {
    this.store.setState({ choice: { index, untilUs } });
  }

  #read(budgetMs: number): void {
    if (!this.reader.isBehind) return;
    const untilMs = performance.now() + budgetMs;
    this.reader.advance(() => performance.now() < untilMs);
  }

  /** A reader that is behind would tell an old episode as the present one. */
  #publish(): boolean {
    const { reader } = this;
    if (reader.isBehind) return false;
    this.#revision = reader.revision;
    this.store.setState({ episodes: reader.list(), firstNumber: reader.firstNumber });
    return true;
  }
}

const known = new WeakMap<Timeline, RunEpisodes>();

/** An undo and a branch have a new timeline, and so their own episodes. */
export function runEpisodesOf(playground: Playground): RunEpisodes {
  const run = known.get(playground.liveTimeline) ?? new RunEpisodes(playground);
  known.set(playground.liveTimeline, run);
  return run;
}

export interface ShownEpisodes extends NumberedEpisodes {
  readonly run: RunEpisodes;
  /** True if the person has clicked the episode at `openPlace`. Otherwise it is one line, because the caption tells it already. */
  readonly isExpanded: boolean;
}

/** Follows the episodes of the run on the screen. It draws nothing again while only heartbeats happen. */
export function useEpisodes(): ShownEpisodes {
  const store = usePlaygroundStore();
  const scheduler = useScheduler();
  const run = usePlayground(runEpisodesOf);
  useEffect(
    () =>
      scheduler.add('read-panels', (frameMs) => {
        run.follow(frameMs, store.getState());
        return run.isBehind;
      }),
    [run, scheduler, store],
  );
  const published = useStore(run.store);
  const openPlace = usePlayground((playground) => findOpenPlace(published, playground));
  const { episodes, firstNumber, choice } = published;
  const isExpanded = choice !== undefined && findPlace(episodes, choice.index) === openPlace;
  return { run, episodes, firstNumber, openPlace, isExpanded };
}

/** The place of the episode with that event, or of the last one without an event. It is -1 before the first. */
export function findPlace(episodes: readonly Episode[], index = Infinity): number {
  return firstWhere(episodes.length, (place) => (episodes[place]?.firstIndex ?? 0) > index) - 1;
}

/** It changes when the person acts or goes to another episode. An election alone does not take away what the person reads. */
function findAnchor(episodes: readonly Episode[], { cursor }: Playground): number | undefined {
  let place = findPlace(episodes, cursor);
  if (cursor === undefined) while (['election', 'connections'].includes(episodes[place]?.cause ?? '')) place -= 1;
  return episodes[place]?.firstIndex;
}

function findOpenPlace({ episodes, choice }: Published, playground: Playground): number | undefined {
  const isChosen =
    choice !== undefined &&
    ('untilUs' in choice
      ? choice.untilUs === playground.playback?.untilUs
      : choice.during === findAnchor(episodes, playground));
  const place = findPlace(episodes, isChosen ? choice.index : playground.cursor);
  return place < 0 ? undefined : place;
}
