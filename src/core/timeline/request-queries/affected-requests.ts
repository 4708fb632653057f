import { doubtsOf } from '../events/outage-types.ts';
import { requestsOf } from './requests-of.ts';
import type { RequestLife } from '../requests/request-life.ts';
import type { Timeline } from '../timeline.ts';
import { type Interruption, type LeaderChange, leaderChangeAt, type RequestView } from '../view/view.ts';

/** A change of leader, or an interruption in the same form. That has no term, and `electedUs` is its end. */
export type OutageCost = Omit<LeaderChange, 'term' | 'leader'> & { readonly term?: number };

const costs = new WeakMap<Interruption, OutageCost>();

/** Returns the same object for the same interruption, because results are cached by it. */
export function costOf(outage: Interruption): OutageCost {
  const { fromUs, toUs, waiting, failed, noQuorumUs } = outage;
  const times = { lostUs: fromUs, leaderlessUs: fromUs, electedUs: toUs, committedUs: toUs };
  const cost = costs.get(outage) ?? {
    ...times,
    ...doubtsOf(outage),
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

/** The requests that an outage delayed or failed, oldest first. Requests are missing if the timeline dropped their events before. */
export function findAffectedRequests(timeline: Timeline, change: OutageCost): readonly AffectedRequest[] {
  if (change.waiting + change.failed === 0) return [];
  const known = finished.get(change);
  if (known !== undefined) return known;
  const requests = selectLives(timeline, change).map(
    ({ requestId, client, operation, submittedUs, position = 0, end }): AffectedRequest => ({
      requestId,
      client,
      operation,
      submittedUs,
      submittedIndex: position,
      ...(end && { outcome: end.outcome, endedUs: end.atUs, endedIndex: end.position }),
    }),
  );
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
  const positions = new Set<number | undefined>(requests.map(({ submittedIndex }) => submittedIndex));
  return requestsOf(timeline)
    .listTroubled()
    .some(
      ({ position, attempts }) =>
        positions.has(position) && attempts.slice(0, -1).some(({ setback }) => setback?.cause === 'no-answer'),
    );
}

/** The requests that were open at the election, those that failed during the outage, and those that still went to the former leader. */
function selectLives(timeline: Timeline, change: OutageCost): readonly RequestLife[] {
  const { term, lostUs, electedUs, retried } = change;
  const endIndex = endOf(timeline, change);
  const electedIndex = term === undefined ? endIndex : findElection(timeline, change);
  const former = timeline.view.leaderChanges.filter((one) => one.term < (term ?? 0)).at(-1)?.leader;
  const lives = requestsOf(timeline)
    .listTroubled()
    .filter(({ position = -1 }) => position >= timeline.first);
  const waiting = lives.filter(
    ({ position = 0, end }) => position < electedIndex && (end?.position ?? Infinity) > electedIndex,
  );
  const failed = lives.filter(
    ({ end }) =>
      end !== undefined && end.outcome.type !== 'committed' && end.atUs >= lostUs && end.position <= endIndex,
  );
  const misdirected = lives
    .filter(
      ({ submittedUs, attempts }) => submittedUs >= electedUs && attempts.length > 1 && attempts[0]?.node === former,
    )
    .sort((one, other) => (one.attempts[1]?.position ?? 0) - (other.attempts[1]?.position ?? 0))
    .slice(0, retried);
  return [...new Set([...waiting, ...failed, ...misdirected])].sort(
    (one, other) => (one.position ?? 0) - (other.position ?? 0),
  );
}

/** The index of the event that elected the leader; -1 if it is dropped. */
function findElection(timeline: Timeline, { term, electedUs }: OutageCost): number {
  const from = timeline.indexAt(electedUs - 1) + 1;
  const place = timeline
    .slice(from, timeline.indexAt(electedUs) + 1)
    .findIndex((timed) => leaderChangeAt(timeline.view, timed)?.term === term);
  return place < 0 ? -1 : from + place;
}

function endOf(timeline: Timeline, { term, electedUs, committedUs }: OutageCost): number {
  let index = timeline.indexAt(committedUs ?? electedUs);
  if (term !== undefined) return index;
  // Requests can start or end at the same moment, after the event that ended the interruption.
  while (index > timeline.first && timeline.viewAfter(index - 1).interruptions.at(-1)?.toUs === electedUs) index -= 1;
  return index;
}
