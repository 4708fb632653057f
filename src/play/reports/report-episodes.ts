import { countOf } from '../../core/base/text.ts';
import type { Excerpt } from '../../core/timeline/export/excerpt.ts';
import { wordsOf } from '../narration/episodes/action-titles.ts';
import type { Chronicle } from '../narration/episodes/chronicle.ts';
import { listContactChanges } from '../narration/episodes/contact-titles.ts';
import { withStalls } from '../narration/episodes/episode-stalls.ts';
import { type EpisodeWords, tellEpisode } from '../narration/episodes/episode-words.ts';
import { type Episode, findEpisodes, FinishedEpisodes, MAX_EPISODES } from '../narration/episodes/episodes.ts';
import type { KeptEpisodes } from '../narration/episodes/live-episodes.ts';
import { clockMoment, reportMoment } from '../narration/names/report-names.ts';

export interface ReportExcerpt extends Excerpt {
  /** The episodes of a real cluster's _Timeline_. They outlast their events. */
  readonly kept?: KeptEpisodes | undefined;
}

/** Where room is short, episodes of a higher rank stay. */
export const ranks = { other: 0, fault: 1, violation: 2 } as const;

/** Its indexes and its count of events are those of the events that the report has. */
export interface ToldEpisode extends Episode, EpisodeWords {
  readonly number: number;
  readonly rank: number;
}

interface ToldEpisodes {
  readonly episodes: readonly ToldEpisode[];
  /** Set if some episodes began before the first event. */
  readonly earlier: string | undefined;
  /** Set if there are too many. */
  readonly leftOut: string | undefined;
}

/** An episode, and the part of the report's events that it has. */
interface Listed {
  readonly episode: Episode;
  readonly share?: Pick<Episode, 'firstIndex' | 'endIndex' | 'events'>;
}

/** The episodes that a report lists: the last ones, as in _Timeline_, and every earlier one with a violation. */
export function* tellEpisodes(chronicle: Chronicle, excerpt: ReportExcerpt): Generator<string, ToldEpisodes, void> {
  const { kept, filter } = excerpt;
  const earlier = listEarlier(excerpt);
  const isWhole = earlier.length > 0 && (filter.fromUs ?? 0) <= 0;
  const found = yield* findEpisodes(
    chronicle,
    excerpt,
    new FinishedEpisodes(earlier.length > 0 && kept?.joinsRequests),
  );
  const all = addEarlier(earlier, withStalls(found, chronicle.stalls), excerpt);
  const firstNumber = isWhole ? (kept?.firstNumber ?? 1) : 1;
  const excess = Math.max(0, all.length - MAX_EPISODES);
  const context = { ...excerpt, endIndex: excerpt.firstIndex + excerpt.events.length, isOngoing: false };
  const episodes: ToldEpisode[] = [];
  for (const [place, { episode, share }] of all.entries()) {
    if (place < excess && episode.violations.length === 0) continue;
    const words = tellEpisode(share === undefined ? episode : applyFilter(episode, excerpt), context);
    episodes.push({ ...episode, ...share, ...words, number: firstNumber + place, rank: rankOf(episode) });
    yield '';
  }
  const lastLeftOut = firstNumber + excess - 1;
  const advice = excess === 0 ? '' : adviseOnRest(all[excess]?.episode.fromUs ?? 0, excerpt);
  const exceptions = episodes.length - (all.length - excess);
  return {
    episodes,
    earlier: describeEarlier(
      episodes.filter(({ number }) => number < firstNumber + earlier.length),
      excerpt,
    ),
    leftOut: lastLeftOut === exceptions ? undefined : describeLeftOut(lastLeftOut, exceptions > 0) + advice,
  };
}

/** The episodes of _Timeline_ that began in the chosen time, but before the oldest event. */
function listEarlier({ kept, missingUntilUs, dropped, filter }: ReportExcerpt): readonly Episode[] {
  if (kept === undefined || missingUntilUs === undefined) return [];
  const { fromUs: chosenFromUs = 0, toUs = Infinity } = filter;
  return kept.episodes.filter(
    ({ firstIndex, fromUs }) => firstIndex < dropped && fromUs >= chosenFromUs && fromUs <= toUs,
  );
}

/**
 * The events begin in the middle of an episode, and so lack its cause. _Timeline_ has seen all of that episode, so its version replaces
 * what the events show until the next one, and gets their list. The later numbers then are those of _Timeline_ too.
 */
function addEarlier(earlier: readonly Episode[], own: readonly Episode[], excerpt: ReportExcerpt): readonly Listed[] {
  const { kept, firstIndex, events } = excerpt;
  const last = earlier.at(-1);
  if (last === undefined) return own.map((episode) => ({ episode }));
  const next = kept?.episodes[kept.episodes.indexOf(last) + 1];
  const endUs = next === undefined ? Infinity : Math.min(next.startedUs, next.fromUs);
  const isLater = ({ fromUs, settledUs }: Episode, place: number): boolean =>
    events.length > 0 && (fromUs >= endUs || (place > 0 && settledUs > endUs));
  const firstLater = own.findIndex(isLater);
  const rest = own.slice(0, firstLater === -1 ? own.length : firstLater);
  const share = {
    firstIndex,
    endIndex: rest.at(-1)?.endIndex ?? firstIndex,
    events: rest.reduce((sum, one) => sum + one.events, 0),
  };
  const violations = last.violations.length > 0 ? last.violations : rest.flatMap((one) => one.violations);
  return [
    ...earlier.slice(0, -1).map((episode) => ({ episode, share: { firstIndex, endIndex: firstIndex, events: 0 } })),
    { episode: { ...last, violations }, share },
    ...own.slice(rest.length).map((episode) => ({ episode })),
  ];
}

/** _Timeline_ names the writes of other clients. A report only counts them if its filter can hide their events. */
function applyFilter(episode: Episode, { filter: { actors, kinds, key } }: Excerpt): Episode {
  if ((actors ?? kinds ?? key) === undefined) return episode;
  return { ...episode, otherWrites: { ...episode.otherWrites, first: [] } };
}

function rankOf({ violations, actions, outages, stalls, connections, firstIndex }: Episode): number {
  if (violations.length > 0) return ranks.violation;
  const hasFault =
    stalls.length > 0 ||
    actions.some((action) => wordsOf(action).fault !== undefined) ||
    outages.some(({ start, isFirstWait }) => start.index >= firstIndex && isFirstWait !== true) ||
    [...connections, ...listContactChanges(actions)].some(({ isLoss }) => isLoss);
  return hasFault ? ranks.fault : ranks.other;
}

function describeEarlier(earlier: readonly ToldEpisode[], { fromUs }: Excerpt): string | undefined {
  const [first, last] = [earlier[0], earlier.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const began = `${nameRange(first.number, last.number)} began before ${reportMoment(fromUs)}, and the events of that time were dropped.`;
  return `${began} The summary, the checks and any embedded timeline do not cover that time.`;
}

function describeLeftOut(last: number, hasExceptions: boolean): string {
  const subject = `${nameRange(1, last)} ${last === 1 ? 'is' : 'are'} left out`;
  return `${subject}${hasExceptions ? ' unless they have a violation' : ''}, because a report lists the last ${countOf(MAX_EPISODES)}.`;
}

/** Times are shown in hundredths of a second. */
const SHOWN_US = 10_000;

function adviseOnRest(firstListedUs: number, { filter: { fromUs = 0 } }: Excerpt): string {
  const end = clockMoment(Math.ceil(firstListedUs / SHOWN_US) * SHOWN_US);
  return ` To get them, export the time ${fromUs > 0 ? `from ${clockMoment(fromUs)}` : 'up'} to ${end}.`;
}

function nameRange(first: number, last: number): string {
  return first === last ? `Episode ${first}` : `Episodes ${first} to ${last}`;
}
