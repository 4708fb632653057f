import type { RecordedFailure } from '../describe/recorded-failure.ts';
import type { Origin } from '../events/origin.ts';

/**
 * What a checker must know about events besides the events. An export passes it on, because the same events can be a violation in
 * the simulator, and only a difference of clocks on a real cluster.
 */
export interface Provenance {
  readonly origin: Origin;
  /** The invariants that the events suffice to check. Left out: all. */
  readonly invariants?: readonly string[] | undefined;
  /** Some state before the first event is unknown. */
  readonly isPartial?: boolean | undefined;
  /** Set if the events end with a failure of the exam. */
  readonly examFailure?: RecordedFailure | undefined;
  /** When the timeline of a real cluster began, with the offset of its page from UTC: `2027-01-08T09:30:00.000+01:00`. */
  readonly startedAt?: string | undefined;
  /** The name of each node's device, in a cluster of `whitewater host`. */
  readonly deviceNames?: Readonly<Record<string, string>> | undefined;
}

/** A page does not hear of all clients of a real cluster, and a program answers no reads. */
export function hasAllRequests({ origin, isPartial = false }: Provenance): boolean {
  return origin === 'simulator' && !isPartial;
}
