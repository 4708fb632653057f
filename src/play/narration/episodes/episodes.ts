import { firstWhere } from '../../../core/base/first-where.ts';
import type { ViolationMark } from '../../../core/timeline/view/outline.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { isAside, isSmallMove } from '../facts/small-moves.ts';
import { joinNoted, type ToldAction } from './action-titles.ts';
import type { Chronicle, NotedRequest } from './chronicle.ts';
import type { Stretch } from './stretches.ts';
import type { Outage } from './outage-writer.ts';
import type { NotedStall } from './stall-writer.ts';
import type { Cut } from './cut.ts';
import type { ConnectionChange } from './lost-connections.ts';
import { addCounts, countRequests, MAX_NAMED_REQUESTS, noRequests, type RequestCounts } from './request-counts.ts';
import { type Fact, isRoutine, type Noted } from '../facts/fact.ts';
import { addOtherWrites, noOtherWrites, type OtherWrites } from '../facts/other-writes.ts';

/** A stretch of a run that is told as one: an election, a write, a failure and what followed. */
export interface Episode {
  readonly cause: Cut['cause'];
  readonly silentNode: Cut['silentNode'];
  /** It has only requests to a cluster that kept its leader. */
  readonly isCalm: boolean;
  /** Its events are those from `firstIndex` up to but not including `endIndex`. */
  readonly firstIndex: number;
  readonly endIndex: number;
  readonly fromUs: number;
  /** When its first event happened. That is before `fromUs` if the event was late. */
  readonly startedUs: number;
  /** The time of its last progress. */
  readonly settledUs: number;
  /** When the next episode begins, or the excerpt ends. */
  readonly untilUs: number;
  /** The number of its events that the export contains. */
  readonly events: number;
  readonly before: View;
  readonly after: View;
  readonly actions: readonly ToldAction[];
  readonly connections: readonly ConnectionChange[];
  /** Without the routine facts of requests that are only counted. */
  readonly facts: readonly Fact[];
  readonly violations: readonly ViolationMark[];
  /** The first few that begin or end in the episode. `counts` covers all. */
  readonly requests: readonly NotedRequest[];
  readonly counts: RequestCounts;
  readonly otherWrites: OtherWrites;
  /** Those that overlap the episode. */
  readonly outages: readonly Outage[];
  /** Those that begin in it. `withStalls` adds them. */
  readonly stalls: readonly NotedStall[];
  readonly hasBlindSpot: boolean;
}

/** The most episodes that _Timeline_ and a report list. The last ones stay, and keep their numbers. */
export const MAX_EPISODES = 1_000;
/** With more episodes than this, requests that follow each other are told together. The last one keeps its own sentences. */
const MAX_SINGLE_EPISODES = 8;

/** The start of the next episode, or the end of the events. */
export type EpisodeEnd = Pick<Cut, 'index' | 'fromUs' | 'before'>;

/** The episodes that have ended. _Timeline_ and the reports both collect them here, so they have the same numbers. */
export class FinishedEpisodes {
  readonly all: Episode[] = [];
  #added: number;

  /** `joinsRequests`: enough episodes have ended before the first one here. */
  constructor(joinsRequests = false) {
    this.#added = joinsRequests ? MAX_SINGLE_EPISODES : 0;
  }

  get joinsRequests(): boolean {
    return this.#added >= MAX_SINGLE_EPISODES;
  }

  add(finished: Episode): void {
    const { all } = this;
    this.#added += 1;
    // From here on requests that follow each other are told together, the earlier ones too.
    const waiting = this.#added === MAX_SINGLE_EPISODES ? [...all.splice(0), finished] : [finished];
    for (const episode of waiting) {
      const last = all.at(-1);
      const joins = this.joinsRequests && last?.isCalm === true && episode.isCalm;
      if (joins) all[all.length - 1] = joinEpisodes(last, episode);
      else all.push(episode);
    }
  }
}

/** All episodes of an excerpt, however many. It yields after each cut, so that the page can draw. */
export function* findEpisodes(
  chronicle: Chronicle,
  excerpt: Excerpt,
  finished: FinishedEpisodes,
): Generator<string, readonly Episode[], void> {
  const { cuts, after } = chronicle;
  const end = { index: excerpt.firstIndex + excerpt.events.length, fromUs: excerpt.toUs, before: after };
  const requests = divideRequests(chronicle);
  for (const [place, cut] of cuts.entries()) {
    const next = cuts[place + 1];
    const own = { ...chronicle, requests: requests[place] ?? [] };
    const episode = episodeOf(own, cut, next ?? end, excerpt.violations);
    if (next === undefined) return [...finished.all, episode];
    finished.add(episode);
    yield '';
  }
  return finished.all;
}

/** The requests that begin or end after each cut. A long run has too many to search them all for each cut. */
function divideRequests({ cuts, requests }: Chronicle): readonly NotedRequest[][] {
  const divided = cuts.map((): NotedRequest[] => []);
  const placeOf = ({ index }: Noted): number => firstWhere(cuts.length, (at) => (cuts[at]?.index ?? 0) > index) - 1;
  for (const request of requests) {
    const [first, last] = [placeOf(request.start), placeOf(request.end ?? request.start)];
    divided[first]?.push(request);
    if (last !== first) divided[last]?.push(request);
  }
  return divided;
}

/** `forgotten` counts the requests that the chronicle no longer has. */
export function episodeOf(
  chronicle: Chronicle,
  cut: Cut,
  next: EpisodeEnd,
  violations: readonly ViolationMark[],
  forgotten = noRequests,
): Episode {
  const [firstIndex, endIndex] = [cut.index, next.index];
  const isInside = (noted: Noted | undefined): boolean =>
    noted !== undefined && noted.index >= firstIndex && noted.index < endIndex;
  const inside = <One extends Noted>(all: readonly One[]): readonly One[] => {
    const placeOf = (index: number): number => firstWhere(all.length, (at) => (all[at]?.index ?? 0) >= index);
    return all.slice(placeOf(firstIndex), placeOf(endIndex));
  };
  const overlaps = ({ start, end }: Stretch): boolean =>
    start.index < endIndex && (end === undefined || end.index >= firstIndex);
  const requests = chronicle.requests.filter(({ start, end }) => isInside(start) || isInside(end));
  const counts = addCounts(countRequests(requests, firstIndex, endIndex), forgotten);
  return {
    cause: cut.cause,
    silentNode: cut.silentNode,
    isCalm: cut.cause === 'request' && cut.connections === undefined && cut.outages === 0,
    firstIndex,
    endIndex,
    fromUs: cut.fromUs,
    startedUs: cut.startedUs,
    settledUs: cut.settledUs,
    untilUs: next.fromUs,
    events: cut.events,
    before: cut.before,
    after: next.before,
    actions: joinNoted(inside(chronicle.actions)).filter(
      (one) => !isSmallMove(one.action, one) && !isAside(one.action, one),
    ),
    connections: [...(cut.connections ?? [])],
    facts: dropCounted(inside(chronicle.facts), counts),
    violations: violations.filter(isInside),
    requests: requests.slice(0, MAX_NAMED_REQUESTS),
    counts,
    otherWrites: cut.otherWrites ?? noOtherWrites,
    outages: chronicle.outages.filter(overlaps),
    stalls: [],
    hasBlindSpot: chronicle.blindSpots.some(overlaps),
  };
}

/** Two calm neighbours as one. They share no request, because a request begins an episode only if none is pending. */
function joinEpisodes(one: Episode, next: Episode): Episode {
  const counts = addCounts(one.counts, next.counts);
  return {
    ...next,
    firstIndex: one.firstIndex,
    fromUs: one.fromUs,
    startedUs: one.startedUs,
    before: one.before,
    events: one.events + next.events,
    facts: dropCounted([...one.facts, ...next.facts], counts),
    violations: [...one.violations, ...next.violations],
    requests: [...one.requests, ...next.requests].slice(0, MAX_NAMED_REQUESTS),
    counts,
    otherWrites: addOtherWrites(one.otherWrites, next.otherWrites),
  };
}

function dropCounted(facts: readonly Fact[], counts: RequestCounts): readonly Fact[] {
  return counts.all > MAX_NAMED_REQUESTS ? facts.filter((fact) => !isRoutine(fact)) : facts;
}
