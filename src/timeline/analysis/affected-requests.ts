import type { TimelineEvent } from '../events/event.ts';
import type { Timeline } from '../timeline.ts';
import { type Interruption, type LeaderChange, leaderChangeAt, type RequestView } from '../view/view.ts';
import { isTimeoutClause, RESENT_CLAUSE } from '../../kv/attempt-reasons.ts';

/** A change of leader, or an interruption in the same form. That has no term, and `electedUs` is its end. */
export type OutageCost = Omit<LeaderChange, 'term' | 'leader'> & { readonly term?: number };

const costs = new WeakMap<Interruption, OutageCost>();

/** Returns the same object for the same interruption, because results are cached by it. */
export function costOf(outage: Interruption): OutageCost {
  const { fromUs, toUs, waiting, failed, noQuorumUs } = outage;
  const times = { lostUs: fromUs, leaderlessUs: fromUs, electedUs: toUs, committedUs: toUs };
  const cost = costs.get(outage) ?? {
    ...times,
    waiting,
    retried: 0,
    failed,
    ...(noQuorumUs !== undefined && { noQuorumUs }),
  };
  costs.set(outage, cost);
  return cost;
}

/** A request that an {@link OutageCost} counts as waiting or as failed. */
export interface AffectedRequest
  extends Pick<RequestView, 'requestId' | 'client' | 'operation' | 'submittedUs'>, RequestEnd {
  /** The position of its first event on the timeline. */
  readonly submittedIndex: number;
}

/** Empty while the request has no outcome. */
interface RequestEnd extends Partial<Pick<RequestView, 'outcome' | 'endedUs'>> {
  readonly endedIndex?: number;
}

/** Results that cannot change any more, because scripts ask for the status often. */
const finished = new WeakMap<OutageCost, readonly AffectedRequest[]>();

/**
 * The requests that an outage delayed or failed, oldest first. They are read from the events on demand, so that a load
 * does not slow down the fold. Requests are missing if the timeline dropped their events before.
 */
export function findAffectedRequests(timeline: Timeline, change: OutageCost): readonly AffectedRequest[] {
  if (change.waiting + change.failed === 0) return [];
  const known = finished.get(change);
  if (known !== undefined) return known;
  const earlier = searchBackwards(timeline, change);
  const later = findRetried(timeline, change).filter((one) =>
    earlier.every(({ submittedIndex }) => submittedIndex !== one.submittedIndex),
  );
  const requests = addLaterEnds(timeline, change, [...earlier, ...later]);
  if (requests.every(({ outcome }) => outcome !== undefined)) finished.set(change, requests);
  return requests;
}

/** Counts a request once if it was open at the election and failed before the first commit, unless its events are dropped. */
export function countAffectedRequests(timeline: Timeline, change: OutageCost): number {
  const { electedUs, committedUs = electedUs, waiting, failed } = change;
  if (failed === 0) return waiting;
  const inBoth = findAffectedRequests(timeline, change).filter(
    ({ submittedUs, endedUs = Infinity, outcome }) =>
      submittedUs < electedUs && endedUs > electedUs && endedUs <= committedUs && outcome?.type !== 'committed',
  );
  return waiting + failed - inBoth.length;
}

/** Returns true if a client sent one of the requests again because its attempt timeout ran out. */
export function hasAttemptTimedOut(timeline: Timeline, requests: readonly AffectedRequest[]): boolean {
  const open = new Set(requests.map((one) => keyOf(one.client, one)));
  for (let index = requests[0]?.submittedIndex ?? 0; open.size > 0 && index < timeline.length; index += 1) {
    const timed = timeline.at(index);
    if (timed === undefined) continue;
    const { actor, event } = timed;
    if (event.type === 'request-ended') open.delete(keyOf(actor, event));
    if (event.type !== 'request-attempted' || !open.has(keyOf(actor, event))) continue;
    if (isTimeoutClause(event.reason) && event.reason !== RESENT_CLAUSE) return true;
  }
  return false;
}

/** Reads from the end of the change backwards, until it has found as many requests as the change counts. */
function searchBackwards(timeline: Timeline, change: OutageCost): readonly AffectedRequest[] {
  const ends = new Map<string, RequestEnd>();
  const found: AffectedRequest[] = [];
  let { failed } = change;
  let waiting = change.waiting - change.retried;
  const endIndex = endOf(timeline, change);
  let electedIndex = change.term === undefined ? endIndex : -1;
  for (let index = endIndex; waiting > 0 || failed > 0; index -= 1) {
    const timed = timeline.at(index);
    if (timed === undefined) break;
    const { atUs, actor, event } = timed;
    if (electedIndex < 0 && leaderChangeAt(timeline.view, timed)?.term === change.term) electedIndex = index;
    if (event.type === 'request-ended') ends.set(keyOf(actor, event), requestEndOf(timed, index));
    if (event.type !== 'request-submitted') continue;
    const end = ends.get(keyOf(actor, event)) ?? {};
    const hasWaited = index < electedIndex && (end.endedIndex ?? Infinity) > electedIndex;
    const hasFailed = (end.endedUs ?? -1) >= change.lostUs && end.outcome?.type !== 'committed';
    if (!hasWaited && !hasFailed) continue;
    waiting -= Number(hasWaited);
    failed -= Number(hasFailed);
    const { requestId, operation } = event;
    found.push({ requestId, client: actor, operation, submittedUs: atUs, submittedIndex: index, ...end });
  }
  return found.reverse();
}

/** Reads from the election forwards, until it has found the requests that still went to the former leader. */
function findRetried(timeline: Timeline, { term = 0, electedUs, retried }: OutageCost): readonly AffectedRequest[] {
  const former = timeline.view.leaderChanges.filter((change) => change.term < term).at(-1)?.leader;
  const candidates = new Map<string, AffectedRequest>();
  const found: AffectedRequest[] = [];
  for (let index = timeline.indexAt(electedUs - 1); found.length < retried; index += 1) {
    const timed = timeline.at(index);
    if (timed === undefined) break;
    const { atUs, actor: client, event } = timed;
    if (event.type === 'request-submitted' && atUs >= electedUs) {
      const { requestId, operation } = event;
      candidates.set(keyOf(client, event), { requestId, client, operation, submittedUs: atUs, submittedIndex: index });
    }
    if (event.type !== 'request-attempted') continue;
    const request = candidates.get(keyOf(client, event));
    if (event.attempt === 2 && request !== undefined) found.push(request);
    if (event.node !== former) candidates.delete(keyOf(client, event));
  }
  return found.sort((one, other) => one.submittedIndex - other.submittedIndex);
}

function addLaterEnds(
  timeline: Timeline,
  change: OutageCost,
  requests: readonly AffectedRequest[],
): readonly AffectedRequest[] {
  const open = new Set(requests.flatMap((one) => (one.outcome === undefined ? keyOf(one.client, one) : [])));
  const ends = new Map<string, RequestEnd>();
  for (
    let index = Math.min(timeline.indexAt(change.electedUs), endOf(timeline, change)) + 1;
    open.size > 0 && index < timeline.length;
    index += 1
  ) {
    const timed = timeline.at(index);
    if (timed?.event.type !== 'request-ended') continue;
    const key = keyOf(timed.actor, timed.event);
    if (open.delete(key)) ends.set(key, requestEndOf(timed, index));
  }
  return requests.map((one) => ({ ...one, ...ends.get(keyOf(one.client, one)) }));
}

function endOf(timeline: Timeline, { term, electedUs, committedUs }: OutageCost): number {
  let index = timeline.indexAt(committedUs ?? electedUs);
  if (term !== undefined) return index;
  // Requests can start or end at the same moment, after the event that ended the interruption.
  while (index > timeline.first && timeline.viewAfter(index - 1).interruptions.at(-1)?.toUs === electedUs) index -= 1;
  return index;
}

function requestEndOf({ atUs, event }: TimelineEvent, endedIndex: number): RequestEnd {
  return event.type === 'request-ended' ? { outcome: event.outcome, endedUs: atUs, endedIndex } : {};
}

/** In traces of other programs, two clients can use the same id. */
function keyOf(client: string, { requestId }: { readonly requestId: string }): string {
  return `${client} ${requestId}`;
}
