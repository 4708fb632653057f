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
  const byNode = new Map<string, Stop[]>();
  for (const stop of stops) {
    const key = `${stop.node} ${stop.state}`;
    byNode.set(key, [...(byNode.get(key) ?? []), stop]);
  }
  // Nodes that stopped together share a sentence.
  const alike = new Map<string, string[]>();
  for (const same of byNode.values()) {
    const [first] = same;
    if (first === undefined) continue;
    const rest = `${first.state} ${same.some(isUnseen) ? FOR_UNKNOWN_TIME : tellStretches(same, toUs)}`;
    alike.set(rest, [...(alike.get(rest) ?? []), first.node]);
  }
  const stopped = [...alike].map(
    ([rest, nodes]) => `${listNodes(excerpt, nodes, 5)} ${nodes.length === 1 ? 'was' : 'were'} ${rest}.`,
  );
  const longestUs = stops.reduce((most, one) => Math.max(most, lengthOf(one, toUs)), 0);
  if (stopped.length <= MAX_NAMED) return stopped;
  const length = stops.some(isUnseen) ? '' : `, for ${durationOf(longestUs)} at most`;
  return [`${countNodes(stops)} ${verb} ${timesOf(stops.length)}${length}.`];
}

/** Undefined if the page reached all running nodes all the time. */
export function tellContact({ stops, after }: Chronicle, excerpt: Excerpt): string | undefined {
  const losses = stops.filter(isLostContact);
  if (losses.length === 0) return undefined;
  const absent = losses.filter(({ isInitial }) => isInitial).map(({ node }) => node);
  const later = losses.filter(({ isInitial }) => !isInitial);
  const sentences = [
    absent.length > 0 && `The page did not reach ${listNodes(excerpt, absent, MAX_NAMED)} when it attached.`,
    ...tellStops(later.filter(hasLasted), 'became unreachable', excerpt),
    later.some(hasLasted) &&
      after.hasHearing !== true &&
      'The page can take several seconds to notice a silence, so it may have begun earlier.',
    'An unreachable node may have kept running, and the page itself may have been offline.',
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}
