import { listed } from '../../../core/base/text.ts';
import { commonPart } from '../../../core/run/common-part.ts';
import type { Run } from '../../../core/run/run.ts';
import { describeDifference, firstDifference } from '../../../core/timeline/branches/branch.ts';
import { describeDifferentSettings } from '../../../core/timeline/describe/describe-settings.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { packLater } from '../../../play/control/run/pack-later.ts';
import { type HeldStretch, playAround, type Playing, playWhole } from '../../../play/control/run/play-around.ts';
import { RunCounter, type RunTotals } from '../../../play/narration/episodes/run-totals.ts';

export type Pair<Item> = readonly [Item, Item];

export function mapPair<From, To>([one, other]: Pair<From>, change: (item: From, place: 0 | 1) => To): Pair<To> {
  return [change(one, 0), change(other, 1)];
}

export interface PlayedRun extends RunTotals {
  /** As it was saved, so it can end before the comparison does. */
  readonly run: Run;
  /** Of a long run it holds only the last events, and the outline of all. */
  readonly timeline: Timeline;
}

/** A time for which two timelines hold all events of their runs. */
export interface Part {
  readonly timelines: Pair<Timeline>;
  readonly fromUs: number;
  readonly toUs: number;
}

export interface Comparison {
  readonly runs: Pair<PlayedRun>;
  /** The end of the longer run. The shorter one goes on until then, so that all figures cover the same time. */
  readonly endUs: number;
  readonly difference: { readonly atUs: number; readonly text: string };
  /** The parts that have been played. One of them has the first difference. */
  readonly parts: readonly Part[];
}

/** Plays the whole of both runs in simulators. Rejects if the signal is aborted. */
export async function playComparison(saved: Pair<Run>, playing: Playing): Promise<Comparison> {
  const endUs = Math.max(saved[0].untilUs, saved[1].untilUs);
  const extended = mapPair(saved, (run) => ({ ...run, untilUs: endUs }));
  const atUs = commonPart(...extended)?.untilUs ?? 0;
  const counters = mapPair(saved, ({ config }) => new RunCounter(config));
  const played = await playInTurn(playing, (place, options) =>
    playWhole(extended[place], atUs, options, (events, before) => counters[place].add(events, before)),
  );
  const last = joinStretches(
    mapPair(played, ({ last: stretch }) => stretch),
    endUs,
  );
  const first = hasMoment(last, atUs)
    ? last
    : joinStretches(
        mapPair(played, ({ around }) => around),
        atUs,
      );
  return {
    runs: mapPair(saved, (run, place) => ({ run, timeline: last.timelines[place], ...counters[place].finish(endUs) })),
    endUs,
    difference: { atUs, text: compareSettings(...saved) ?? compareEvents(...first.timelines, atUs) },
    parts: [last, first],
  };
}

/** Plays both runs until shortly after that moment. Rejects if the signal is aborted. */
export async function playPart(runs: Pair<Run>, aroundUs: number, playing: Playing): Promise<Part> {
  const stretches = await playInTurn(playing, (place, options) => playAround(runs[place], aroundUs, options));
  return joinStretches(stretches, aroundUs);
}

async function playInTurn<Result>(
  { signal, onProgress }: Playing,
  play: (place: 0 | 1, playing: Playing) => Promise<Result>,
): Promise<Pair<Result>> {
  const playHalf = (place: 0 | 1) => play(place, { signal, onProgress: (share) => onProgress((place + share) / 2) });
  return [await playHalf(0), await playHalf(1)];
}

function joinStretches(stretches: Pair<HeldStretch>, aroundUs: number): Part {
  const timelines = mapPair(stretches, ({ timeline }) => timeline);
  const startsUs = timelines.map((timeline) => (timeline.first === 0 ? 0 : (timeline.at(timeline.first)?.atUs ?? 0)));
  for (const timeline of timelines) packLater(timeline);
  return {
    timelines,
    fromUs: Math.min(aroundUs, Math.max(...startsUs)),
    toUs: Math.min(...stretches.map(({ untilUs }) => untilUs)),
  };
}

export function hasMoment({ fromUs, toUs }: Part, atUs: number): boolean {
  return atUs >= fromUs && atUs <= toUs;
}

function compareEvents(first: Timeline, second: Timeline, sameUntilUs: number): string {
  const from = Math.max(first.first, second.first, first.indexAt(sameUntilUs - 1) + 1);
  return describeDifference(first, second, firstDifference(first, second, from, Math.max(first.length, second.length)));
}

/** Names the settings with which only one of the runs starts; undefined if there are none. */
function compareSettings(first: Run, second: Run): string | undefined {
  const settings = describeDifferentSettings(first, second);
  if (settings.length === 0) return undefined;
  const [ones, others] = [listed(settings.map(([one]) => one)), listed(settings.map(([, other]) => other))];
  return `They differ from the start. The first run has ${ones}; the second has ${others}.`;
}
