import { durationOf, pluralize } from '../../../core/base/text.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { listNodes, timesOf } from '../names/report-names.ts';
import type { Chronicle, Stop } from './chronicle.ts';
import { tellStretches } from './stretch-words.ts';
import { lengthOf, type Stretch } from './stretches.ts';

export function nameStops(stops: readonly Stop[]): string {
  const count = new Set(stops.map(({ node }) => node)).size;
  const [nodes, were] = count === 1 ? ['a node', 'was'] : [`${count} nodes`, 'were'];
  if (stops.every(({ state }) => state === 'halted')) return `${nodes} halted`;
  return `${nodes} ${were} stopped`;
}

/** The most sentences about stopped nodes. Beyond it the stops are counted. */
const MAX_NAMED = 3;
/** The share of their length by which two stops can differ in their start, and still be told as one. */
const MAX_SHIFT = 0.05;
export const FOR_UNKNOWN_TIME = 'for an unknown time';

export function isLostContact({ state }: Stop): boolean {
  return state === 'unreachable';
}

export function isFailure({ state }: Stop): boolean {
  return state !== 'unreachable' && state !== 'shut down';
}

export function hasLasted({ start, end }: Stretch): boolean {
  return end?.atUs !== start.atUs;
}

export function countNodes(stops: readonly Stop[]): string {
  return pluralize(new Set(stops.map(({ node }) => node)).size, 'node');
}

/** `verb` is for the sentence that only counts them. */
export function tellStops(
  stops: readonly Stop[],
  verb: string,
  excerpt: Excerpt,
  isUnseen = (_stop: Stop): boolean => false,
): string[] {
  const { toUs } = excerpt;
  // A node that is killed prints nothing, so a trace can tell of its stop later.
  const { isTrace } = excerpt.after;
  const doubts = isTrace ? { isLowerBound: isTrace } : {};
  const byNode = new Map<string, Stop[]>();
  for (const stop of stops) {
    const key = `${stop.node} ${stop.state}`;
    byNode.set(key, [...(byNode.get(key) ?? []), stop]);
  }
  // Nodes with the same words share a sentence. Equal lengths do not mean the same time, so it then says "each".
  const alike = new Map<string, Stop[][]>();
  for (const same of byNode.values()) {
    const [first] = same;
    if (first === undefined) continue;
    const rest = `${first.state} ${same.some(isUnseen) ? FOR_UNKNOWN_TIME : tellStretches(same, toUs, doubts)}`;
    alike.set(rest, [...(alike.get(rest) ?? []), same]);
  }
  const stopped = [...alike].map(([rest, lists]) => {
    const nodes = lists.flatMap(([first]) => first?.node ?? []);
    const verb = nodes.length === 1 ? 'was' : areTogether(lists, toUs) ? 'were' : 'were each';
    return `${listNodes(excerpt, nodes, 5)} ${verb} ${rest}.`;
  });
  const longestUs = stops.reduce((most, one) => Math.max(most, lengthOf(one, toUs)), 0);
  if (stopped.length <= MAX_NAMED) return stopped;
  const length = isTrace === true || stops.some(isUnseen) ? '' : `, for ${durationOf(longestUs)} at most`;
  return [`${countNodes(stops)} ${verb} ${timesOf(stops.length)}${length}.`];
}

/** Returns true if the stops of all nodes begin at nearly the same times. Each list has the stops of one node. */
function areTogether([first = [], ...others]: readonly (readonly Stop[])[], toUs: number): boolean {
  const isNear = (one: Stop, other: Stop | undefined): boolean =>
    other !== undefined && Math.abs(one.start.atUs - other.start.atUs) <= lengthOf(one, toUs) * MAX_SHIFT;
  return others.every((stops) => stops.every((stop, place) => isNear(stop, first[place])));
}

/** Undefined if the page reached all running nodes all the time. */
export function tellContact({ stops, absences, after }: Chronicle, excerpt: Excerpt): string | undefined {
  const away = absences.length === 0 ? undefined : `The page was away ${tellStretches(absences, excerpt.toUs)}.`;
  const losses = stops.filter(isLostContact);
  if (losses.length === 0) return away;
  const absent = losses.filter(({ isInitial }) => isInitial).map(({ node }) => node);
  const later = losses.filter(({ isInitial }) => !isInitial);
  const sentences = [
    absent.length > 0 && `The page did not reach ${listNodes(excerpt, absent, MAX_NAMED)} when it attached.`,
    ...tellStops(later.filter(hasLasted), 'became unreachable', excerpt),
    later.some(hasLasted) &&
      after.hasHearing !== true &&
      'The page can take several seconds to notice a silence, so it may have begun earlier.',
    'An unreachable node may have kept running, and the page itself may have been offline.',
    away ?? false,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}
