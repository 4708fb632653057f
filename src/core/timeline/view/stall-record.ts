export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** A time in which a write waits and none succeeds, whatever the reason. `fold-stalls.ts` has the exact rule. */
export interface Stall extends Period {
  /** The writes that failed in it, and those that ended with an unknown outcome. */
  readonly failed: number;
  readonly unknown: number;
  /** How much of it lies within outages. */
  readonly outageUs: number;
  /** A write still waits at `toUs`. */
  readonly isOngoing?: true;
}

export interface StallTotals {
  readonly count: number;
  readonly totalUs: number;
  readonly longestUs: number;
}

type Setbacks = Pick<Stall, 'failed' | 'unknown'>;

/** The time since a write began to wait without a success. Most end within milliseconds, and are no stall. */
export interface Wait {
  readonly fromUs: number;
  /** So far, and at `sinceUs`. They differ if a write for a named node ends in a pause. */
  readonly setbacks: Setbacks;
  readonly setbacksSince: Setbacks;
  /** Whether a write waits since `sinceUs`, and for how long writes had waited before that. */
  readonly isWaiting: boolean;
  readonly sinceUs: number;
  readonly waitedUs: number;
  /** It was a stall at `sinceUs`. It stays one, even if the election timeouts grow. */
  readonly isStall: boolean;
}

/** The stalls of a view, and the writes that wait. Read it with `stallsIn`, because a stall can begin and end between two events. */
export interface StallRecord {
  /** The last {@link MAX_STALLS} that have ended, oldest first. */
  readonly ended: readonly Stall[];
  /** Of all that have ended. */
  readonly totals: StallTotals;
  readonly wait: Wait | undefined;
  /** The ids of the writes without an outcome. Those for one named node are apart. They are few, so lists are faster than maps. */
  readonly waiting: readonly string[];
  readonly named: readonly string[];
  /** The names in the commands of the clients whose outcomes are among the events. */
  readonly clients: readonly string[];
}

export const MAX_STALLS = 400;

/** The least wait that is a stall, the pause that ends one, and the least part of one that outages must leave unexplained. */
export const STALL_US = 1_000_000;

export const noStalls: StallRecord = {
  ended: [],
  totals: { count: 0, totalUs: 0, longestUs: 0 },
  wait: undefined,
  waiting: [],
  named: [],
  clients: [],
};
