import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { timeOf } from '../../../core/timeline/events/event.ts';
import { findHandStartUs, findMoveNumber } from '../../../core/timeline/view/move-columns.ts';
import { reportMoment } from '../names/report-names.ts';
import type { Episode } from './episodes.ts';

/**
 * `0.60 to 0.68 s`, or `Moves 3 to 7`. The range ends with the last thing that the episode can tell. Its last event can be much
 * later, because a node that is cut off campaigns without end. A file without roles shows no progress, so all its time counts.
 * An estimated outage begins before the event that reveals it, so the range can overlap that of the episode before.
 */
export function describeTime(
  { firstIndex, startedUs, settledUs, untilUs, facts, violations, outages }: Episode,
  { spacing, knowsRoles }: Pick<Excerpt, 'spacing' | 'knowsRoles'>,
): string {
  const outage = outages.find(({ start }) => start.index >= firstIndex);
  const fromUs = Math.min(startedUs, outage?.start.atUs ?? Infinity);
  const toldUs = facts.reduce((latestUs, fact) => Math.max(latestUs, timeOf(fact)), settledUs);
  const toUs = knowsRoles ? Math.max(toldUs, violations[0]?.atUs ?? 0) : untilUs;
  const [first, last] = [findMoveNumber(spacing, fromUs), findMoveNumber(spacing, toUs)];
  if (first !== undefined && findHandStartUs(spacing, fromUs) === findHandStartUs(spacing, toUs)) {
    return first === last ? `Move ${first}` : `Moves ${first} to ${last}`;
  }
  const [from, to] = [reportMoment(fromUs), reportMoment(toUs)];
  if (from === to) return from;
  // The days, hours and minutes of a late moment are not repeated.
  const [start = '', end = ''] = [from, to].map((moment) => moment.replace(/[\d.]+ s$/, ''));
  return start === end ? `${from.slice(0, -' s'.length)} to ${to.slice(end.length)}` : `${from} to ${to}`;
}
