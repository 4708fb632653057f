import { targetOf } from '../events/event-merge.ts';
import { type TimelineEvent, timeOf } from '../events/event.ts';
import { isOverdueNote } from '../view/contact.ts';

/** An effect is put behind a cause that seems to be at most this much later, because of the errors of clocks. */
export const LOOK_AHEAD_US = 500_000;

/**
 * Returns the events of a live timeline as the page would have them if none had been late: each at its own time, not before `startUs`,
 * and without the notes that follow from their order. They stay marked as late.
 */
export function orderByOwnTimes(events: readonly TimelineEvent[], startUs: number): readonly TimelineEvent[] {
  const lastUs = new Map<string, number>();
  const wins = listWins(events);
  const ordered = dateReturns(settleStreams(events)).map((timed): TimelineEvent => {
    const { happenedUs: _, leaderContact: _contact, correction: _correction, ...rest } = timed;
    // The events of a node keep their order, even if the estimate of its clock has changed. So do the actions on it.
    const source = timed.actor === 'cluster' ? `cluster ${targetOf(timed)}` : timed.actor;
    // A report stays behind the loss that it ends. Other events can be of a connection from before that loss.
    const notes = `notes ${timed.actor}`;
    const noteUs = timed.event.type === 'state-report' ? (lastUs.get(notes) ?? 0) : 0;
    const atUs = Math.max(timeOf(timed), lastUs.get(source) ?? startUs, noteUs, findEarliestUs(timed, wins));
    if (targetOf(timed) !== 'cluster') lastUs.set(timed.event.type === 'stream-changed' ? notes : source, atUs);
    return { ...rest, atUs };
  });
  return ordered.sort((one, other) => one.atUs - other.atUs);
}

/** Returns the event of each election, by its winner and term. */
function listWins(events: readonly TimelineEvent[]): ReadonlyMap<string, TimelineEvent> {
  const wins = new Map<string, TimelineEvent>();
  for (const timed of events) {
    if (timed.event.type === 'became-leader') wins.set(`${timed.actor} ${timed.event.term}`, timed);
  }
  return wins;
}

/**
 * No node learns of a leader before its election. In the other order, the outage would end before the election that ends it.
 * If both events were on time, they have the order of their merge already.
 */
function findEarliestUs(timed: TimelineEvent, wins: ReadonlyMap<string, TimelineEvent>): number {
  const { event } = timed;
  if (event.type !== 'leader-known' && event.type !== 'became-follower') return 0;
  const win = wins.get(`${event.leader} ${event.term}`);
  if (win === undefined || (win.happenedUs ?? timed.happenedUs) === undefined) return 0;
  return timeOf(win) - timeOf(timed) <= LOOK_AHEAD_US ? timeOf(win) + 1 : 0;
}

/** A stream that has caught up was never silent. One that is still late lacks the events after its last one. */
function settleStreams(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const late = new Map<string, TimelineEvent>();
  const settled = events.filter((timed) => {
    const { actor, event } = timed;
    if (event.type !== 'stream-changed') return true;
    if (isOverdueNote(timed)) late.set(actor, timed);
    const hasCaughtUp = event.state !== 'late' && late.delete(actor) && event.state === 'live';
    return event.state !== 'late' && !hasCaughtUp;
  });
  const ends = [...late.values()].map((timed): TimelineEvent => ({
    ...timed,
    event: { type: 'stream-changed', state: 'lost' },
  }));
  return [...settled, ...ends];
}

/** A busy page reads the first report of a connection late. The node was back by the time of that report, and the page's loss of it is older. */
export function dateReturns(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const reportsUs = new Map<string, number>();
  const date = (timed: TimelineEvent): TimelineEvent => {
    const { actor, event } = timed;
    if (event.type === 'state-report') reportsUs.set(actor, timeOf(timed));
    if (event.type !== 'action') return timed;
    const { action } = event;
    if (action.type !== 'revive' && !(action.type === 'crash' && action.isUnreachable === true)) return timed;
    const reportUs = reportsUs.get(action.node) ?? Infinity;
    return reportUs < timeOf(timed) ? { ...timed, happenedUs: reportUs } : timed;
  };
  return events.toReversed().map(date).reverse();
}
