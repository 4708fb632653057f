import { timeOf } from '../../../core/timeline/events/event.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { lastInheritedIndex } from '../../../core/timeline/view/selectors.ts';
import { isOverdue } from '../../../core/timeline/view/outside-faults.ts';
import { termAt, type View } from '../../../core/timeline/view/view.ts';
import type { Noted } from '../facts/fact.ts';
import { follow, isOpen, type Stretch } from './stretches.ts';

/** A time in which the page heard too few nodes to tell whether a leader had a majority. It is no outage, and no proof against one. */
export interface BlindSpot extends Stretch {
  /** The highest terms that the page knew at its start and at its end. 0 if it knew none. */
  firstTerm?: number;
  lastTerm?: number;
  /** The new entries that a leader committed meanwhile, the time of the last, and the longest wait for one. */
  commits?: { readonly count: number; readonly lastUs: number; readonly longestGapUs: number };
}

/**
 * Opens or closes the last blind spot. `outageUs` is the start of an outage that the page notices now: the followers of a silent leader
 * tell afterwards since when it was gone. What is left does not count if it is within the error of an outage.
 */
export function followBlindSpots(spots: BlindSpot[], view: View, noted: Noted, outageUs = noted.atUs): void {
  const wasOpen = isOpen(spots);
  follow(spots, view.leadership.state === 'unknown', noted);
  const last = spots.at(-1);
  if (last === undefined || wasOpen === isOpen(spots)) return;
  const term = Math.max(0, ...Object.values(view.nodes).map((node) => node.term));
  last.firstTerm ??= term;
  last.lastTerm = term;
  if (view.hasHearing !== true || !wasOpen) return;
  last.end = { ...noted, atUs: Math.min(noted.atUs, outageUs) };
  if (!isOverdue(view.world, '', last.end.atUs - last.start.atUs)) spots.pop();
}

/** Counts a leader's commit during a blind spot. One that has restarted commits its old log again, which does not count. */
export function countCommits(
  spots: readonly BlindSpot[],
  row: Row,
  { from, commitIndex }: { readonly from: number; readonly commitIndex: number },
): void {
  const spot = isOpen(spots) ? spots.at(-1) : undefined;
  const leader = spot && row.after.nodes[row.event.actor];
  if (spot === undefined || leader === undefined) return;
  const oldIndex = termAt(leader, from + 1) === leader.term ? from : Math.max(from, lastInheritedIndex(leader));
  const { count, lastUs, longestGapUs } = spot.commits ?? { count: 0, lastUs: spot.start.atUs, longestGapUs: 0 };
  const atUs = timeOf(row.event);
  // A late event can tell of a commit before the blind spot.
  if (commitIndex <= oldIndex || atUs < spot.start.atUs) return;
  spot.commits = {
    count: count + commitIndex - oldIndex,
    lastUs: Math.max(lastUs, atUs),
    longestGapUs: Math.max(longestGapUs, atUs - lastUs),
  };
}

/** The longest part of a blind spot without a known commit. An open one lasts until `endUs`. */
export function findLongestGapUs({ start, end, commits }: BlindSpot, endUs: number): number {
  return Math.max(commits?.longestGapUs ?? 0, (end?.atUs ?? endUs) - (commits?.lastUs ?? start.atUs));
}

/** Returns true if the page came back to a later term. Only an election begins a term (§5.1). */
export function hasLaterTerm({ end, firstTerm = 0, lastTerm = 0 }: BlindSpot): boolean {
  return end !== undefined && firstTerm > 0 && lastTerm > firstTerm;
}
