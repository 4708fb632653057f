import { firstWhere, type ViolationMark } from '../../view/outline.ts';
import type { View } from '../../view/view.ts';
import type { Excerpt } from '../excerpt.ts';
import type {
  Candidacy,
  Chronicle,
  Election,
  Noted,
  NotedAction,
  NotedRequest,
  Outage,
  Repair,
  Stop,
} from './chronicle.ts';
import type { Cut } from './episode-cuts.ts';

/** A stretch of a run that is told as one: an election, a write, a failure and what followed. */
export interface Episode {
  /** Its events are those from `firstIndex` up to but not including `endIndex`. */
  readonly firstIndex: number;
  readonly endIndex: number;
  readonly fromUs: number;
  readonly toUs: number;
  /** When the next episode begins, or the excerpt ends. */
  readonly untilUs: number;
  /** The number of its events that the export contains. */
  readonly events: number;
  readonly before: View;
  readonly after: View;
  readonly actions: readonly NotedAction[];
  readonly elections: readonly Election[];
  readonly candidacies: readonly Candidacy[];
  readonly repairs: readonly Repair[];
  readonly violations: readonly ViolationMark[];
  /** Those that begin or end in the episode. */
  readonly requests: readonly NotedRequest[];
  /** Those that overlap the episode. */
  readonly outages: readonly Outage[];
  /** Those that begin in the episode. */
  readonly stops: readonly Stop[];
}

/** The most episodes of a report. Beyond it, neighbours are told together. */
export const MAX_EPISODES = 16;
/** With more episodes than this, requests that follow each other are told together. */
const MAX_SINGLE_EPISODES = 8;

/** Neighbours that are told together. */
interface Group {
  readonly first: Cut;
  readonly last: Cut;
  readonly events: number;
  /** How much there is to tell. The neighbours with the least are merged first. */
  readonly weight: number;
}

export function findEpisodes(chronicle: Chronicle, excerpt: Excerpt): readonly Episode[] {
  const groups = groupCuts(chronicle.cuts);
  return groups.map(({ first, last, events }, place) => {
    const next = groups[place + 1]?.first;
    const firstIndex = first.index;
    const endIndex = next?.index ?? excerpt.firstIndex + excerpt.events.length;
    const isInside = (noted: Noted | undefined): boolean =>
      noted !== undefined && noted.index >= firstIndex && noted.index < endIndex;
    const inside = <One extends Noted>(all: readonly One[]): readonly One[] => {
      const placeOf = (index: number): number => firstWhere(all.length, (at) => (all[at]?.index ?? 0) >= index);
      return all.slice(placeOf(firstIndex), placeOf(endIndex));
    };
    return {
      firstIndex,
      endIndex,
      fromUs: first.fromUs,
      toUs: last.toUs,
      untilUs: next?.fromUs ?? excerpt.toUs,
      events,
      before: first.before,
      after: next?.before ?? chronicle.after,
      actions: inside(chronicle.actions),
      elections: inside(chronicle.elections),
      candidacies: inside(chronicle.candidacies),
      repairs: inside(chronicle.repairs),
      violations: excerpt.violations.filter(isInside),
      requests: chronicle.requests.filter(({ start, end }) => isInside(start) || isInside(end)),
      outages: chronicle.outages.filter(
        ({ start, end }) => start.index < endIndex && (end === undefined || end.index >= firstIndex),
      ),
      stops: chronicle.stops.filter(({ start }) => isInside(start)),
    };
  });
}

function groupCuts(cuts: readonly Cut[]): readonly Group[] {
  let groups: readonly Group[] = cuts.map((cut) => ({ first: cut, last: cut, events: cut.events, weight: weigh(cut) }));
  if (groups.length > MAX_SINGLE_EPISODES) groups = mergeWhere(groups, (one, next) => one.weight + next.weight === 0);
  for (let limit = 1; groups.length > MAX_EPISODES; limit = Math.ceil(limit * 1.25)) {
    let excess = groups.length - MAX_EPISODES;
    groups = mergeWhere(groups, (one, next) => one.weight + next.weight <= limit && (excess -= 1) >= 0);
  }
  return groups;
}

/** Requests to a calm cluster weigh nothing, and an outage weighs most. */
function weigh({ cause, outages }: Cut): number {
  return (cause === 'request' ? 0 : 1) + 2 * outages;
}

function mergeWhere(groups: readonly Group[], merges: (one: Group, next: Group) => boolean): readonly Group[] {
  const merged: Group[] = [];
  for (const next of groups) {
    const one = merged.at(-1);
    if (one === undefined || !merges(one, next)) merged.push(next);
    else {
      const [events, weight] = [one.events + next.events, one.weight + next.weight];
      merged[merged.length - 1] = { first: one.first, last: next.last, events, weight };
    }
  }
  return merged;
}
