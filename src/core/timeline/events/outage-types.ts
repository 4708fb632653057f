import type { NodeId } from '../../raft/types.ts';

/**
 * Whether a leader can commit, the election timers run (`waiting`), a candidate can win, or no node reaches a majority; and since
 * when. `unknown`: that depends on real nodes that are out of sight. It is no outage, so the moments below treat it as `leader`.
 */
export interface Leadership {
  readonly state: 'leader' | 'waiting' | 'electing' | 'no-quorum' | 'unknown';
  /** In the state `unknown`: the last commit of a leader. It proves a majority at that moment. */
  readonly proof?: Sighting | undefined;
  readonly sinceUs: number;
  /** When a leader last accepted writes, or 0. Undefined while one does. A leader refuses them during a transfer (thesis 3.10). */
  readonly lostUs: number | undefined;
  /** Set if `lostUs` is the old leader's last contact with a majority, because a fault from outside has no event. */
  readonly isEstimate?: true;
  /** Set if the outage may have begun before `lostUs`, while the page lacked events. */
  readonly isLowerBound?: true;
  /** When the state was last `leader`, or 0. Undefined while it is. */
  readonly leaderlessUs: number | undefined;
  /** How long the state was `no-quorum` since `lostUs`, before `sinceUs`. Absent if it never was. */
  readonly noQuorumUs?: number;
}

/** A moment at which a leader in sight had news of nodes that are out of sight. */
export interface Sighting {
  readonly leader: NodeId;
  readonly atUs: number;
}

/**
 * An election, and how long no new write could be committed. Moments are virtual microseconds.
 *
 * The cluster loses its leader when that node stops, is paused, halts, steps down, or loses its majority: the voters that it
 * reaches over links that are not cut, and that are not in a higher term. In a joint configuration it needs both majorities. A
 * leader that is cut off may not know it. If it has its majority again before another is elected, there is no change.
 */
export interface LeaderChange {
  readonly term: number;
  readonly leader: NodeId;
  /**
   * When the cluster lost its leader, or when that leader started a transfer; 0 for the first election. If a leader was replaced
   * before it committed anything, the next change counts from the same moment.
   */
  readonly lostUs: number;
  /** Set if `lostUs` is the old leader's last contact with a majority, because a fault from outside has no event. */
  readonly isEstimate?: true;
  /** Set if the page lacked events at one end, so the outage lasted at least from `lostUs` to `committedUs`. */
  readonly isLowerBound?: true;
  /** When the cluster lost its leader. Later than `lostUs` only after a transfer, in which the leader refused new writes. */
  readonly leaderlessUs: number;
  /** For how much of the outage no node reached a majority. Absent if one always did. */
  readonly noQuorumUs?: number;
  readonly electedUs: number;
  /** Set if this leader later stepped down because its lease ended, although it was connected to a majority. */
  readonly hasLostLease?: true;
  /** When the new leader first committed an entry. Undefined before. Without a no-op it is `electedUs`, or the end of the wait for a lease, because the leader then waits for a client. */
  readonly committedUs: number | undefined;
  /** The requests that had no outcome when the leader was elected, and those in `retried`. */
  readonly waiting: number;
  /** The requests that still went to the former leader, up to `MISDIRECTED_WINDOW_US` after the election, and were sent again before the next outage. */
  readonly retried: number;
  /** The requests that failed, or ended with an unknown outcome, from `lostUs` to `committedUs`. */
  readonly failed: number;
}

/** The limits of a page's knowledge of an outage. */
export type Doubts = Pick<LeaderChange, 'isEstimate' | 'isLowerBound'>;

export function doubtsOf({ isEstimate, isLowerBound }: Doubts): Doubts {
  return { ...(isEstimate && { isEstimate }), ...(isLowerBound && { isLowerBound }) };
}

/** A time in which no new write could be committed. */
export interface Outage extends Doubts {
  readonly fromUs: number;
  readonly toUs: number;
}

/** An outage after which the leader stayed. */
export interface Interruption extends Outage, Pick<LeaderChange, 'noQuorumUs'> {
  /** The requests that had no outcome at its end. */
  readonly waiting: number;
  /** The requests that failed during it, or ended with an unknown outcome. */
  readonly failed: number;
  /** The target of the transfer, if the outage ended because that transfer timed out. */
  readonly transferTo?: NodeId;
}

/** The outages that end at `fromUs` or later, as they are with all events at their own times. See `LiveOutages`. */
export interface OutageCorrection {
  readonly fromUs: number;
  readonly leadership: Leadership;
  readonly leaderChanges: readonly LeaderChange[];
  readonly interruptions: readonly Interruption[];
  readonly otherOutages: readonly Outage[];
}
