import { defaultRun } from '../../../../../src/core/driver/real-node-config.ts';
import { overlaps, type Situation } from './situation.ts';
import type { Span } from './true-run.ts';

/** An outage from outside counts from the leader's last contact with a majority, which is at most a heartbeat before the fault. */
const HEARTBEAT_ERROR_MS = defaultRun.heartbeatMs;

/**
 * The page knows a clock within half of its fastest round trip. It assumes equal clocks beyond a round trip of 100 ms, and the clocks of
 * a run with late streams are equal. This also covers the last batch of a killed node, and the rounding of a duration.
 * A page and its export can differ by as much, because an export moves a late receipt behind its sending.
 */
export const CLOCK_ERROR_MS = 50;

/** A busy node drops events until the end of a window of this length. That can hide the start of an outage, and also its end. */
const DROP_ERROR_MS = 250;

/** A leader that works for a shorter time may not have exchanged a heartbeat. The outages around it can be told as one. */
export const UNPROVEN_MS = 2 * defaultRun.heartbeatMs;

/** The allowed error of one moment in that span. */
export function findMomentErrorMs({ troubles }: Situation, span: Span): number {
  const isBusy = troubles.some((one) => one.type === 'busy' && overlaps(one, span, 2 * DROP_ERROR_MS));
  return HEARTBEAT_ERROR_MS + CLOCK_ERROR_MS + (isBusy ? DROP_ERROR_MS : 0);
}

/** The allowed error of the span's length. */
export function findLengthErrorMs(situation: Situation, span: Span): number {
  return 2 * findMomentErrorMs(situation, span) - HEARTBEAT_ERROR_MS - CLOCK_ERROR_MS;
}
