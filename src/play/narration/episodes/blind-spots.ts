import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { lastInheritedIndex } from '../../../core/timeline/view/selectors.ts';
import { isOverdue } from '../../../core/timeline/view/outside-faults.ts';
import { termAt, type View } from '../../../core/timeline/view/view.ts';
import type { Noted } from '../facts/fact.ts';
import { follow, isOpen, type Stretch } from './stretches.ts';

/** A time in which the page heard too few nodes to tell whether a leader had a majority. It is no outage, and no proof against one. */
export interface BlindSpot extends Stretch {
  /** The new entries that a leader in sight committed meanwhile. */
  commits?: number;
}

/**
 * Opens or closes the last blind spot. `outageUs` is the start of an outage that the page notices now: the followers of a silent leader
 * tell afterwards since when it was gone. What is left does not count if it is within the error of an outage.
 */
export function followBlindSpots(spots: BlindSpot[], view: View, noted: Noted, outageUs = noted.atUs): void {
  const wasOpen = isOpen(spots);
  follow(spots, view.leadership.state === 'unknown', noted);
  const last = spots.at(-1);
  if (view.hasHearing !== true || !wasOpen || last?.end === undefined) return;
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
  spot.commits = (spot.commits ?? 0) + Math.max(0, commitIndex - oldIndex);
}
