import type { NodeId } from '../../raft/types.ts';

/** Why an invariant did not make a comparison that an event called for. */
export type SkipReason =
  | { readonly type: 'clock-drift'; readonly node: NodeId; readonly driftPpm: number; readonly allowedPpm: number }
  | { readonly type: 'clock-jump' }
  | { readonly type: 'too-many-clients' | 'too-many-members'; readonly limit: number }
  /** The comparison needs a state that no checked event has shown. */
  | { readonly type: 'unknown-state' }
  /** The comparison needs something that the bounded memory of the checker has dropped. */
  | { readonly type: 'forgotten' }
  /** The event lists only a part of a restored store. */
  | { readonly type: 'unlisted-keys' }
  /** A real node knows less than before, so its events may be those of another cluster. */
  | { readonly type: 'lost-state'; readonly node: NodeId }
  /** The timeline dropped events before the checker read them. */
  | { readonly type: 'dropped-events' };

/** A time in which the condition of an invariant did not hold. */
export interface SkippedPeriod {
  readonly type: 'period';
  readonly reason: SkipReason;
  readonly fromUs: number;
  /** Undefined while it lasts. */
  toUs: number | undefined;
}

/** The single comparisons that were skipped for one type of reason. Others between them may have been made. */
interface SkippedEvents {
  readonly type: 'events';
  readonly reason: SkipReason;
  readonly fromUs: number;
  toUs: number;
  count: number;
}

export type Skip = Readonly<SkippedPeriod | SkippedEvents>;

/** A further skip replaces the last one. So the list has the first and the latest, and shows whether there were others. */
const MAX_SKIPS = 3;

/**
 * Counts the comparisons of one invariant, and records those that it skipped. An invariant without a violation has held only if it skipped nothing.
 *
 * An event that calls for no comparison is neither counted nor skipped. Examples are an election before the first commit, and the first
 * commit index that a partial timeline shows of a node.
 */
export class Coverage {
  #checkCount = 0;
  readonly #skips: (SkippedPeriod | SkippedEvents)[] = [];

  get checkCount(): number {
    return this.#checkCount;
  }

  /** In the order in which they began. */
  get skips(): readonly Skip[] {
    return this.#skips;
  }

  count(): void {
    this.#checkCount += 1;
  }

  /** Records one skipped comparison. */
  skip(reason: SkipReason, atUs: number): void {
    const known = this.#skips.find((skip) => skip.type === 'events' && skip.reason.type === reason.type);
    if (known?.type === 'events') {
      known.toUs = atUs;
      known.count += 1;
    } else {
      this.#add({ type: 'events', reason, fromUs: atUs, toUs: atUs, count: 1 });
    }
  }

  /** Records that a comparison was skipped in a period. The invariant sets the end of that period when it comes. */
  skipDuring(period: SkippedPeriod): void {
    if (!this.#skips.includes(period)) this.#add(period);
  }

  #add(skip: SkippedPeriod | SkippedEvents): void {
    this.#skips[Math.min(this.#skips.length, MAX_SKIPS - 1)] = skip;
  }
}

export function beginPeriod(reason: SkipReason, fromUs: number): SkippedPeriod {
  return { type: 'period', reason, fromUs, toUs: undefined };
}
