import type { RequestView, View } from '../../../core/timeline/view/view.ts';

/**
 * Returns true for a read that one node answered alone, and for a read that missed a write which had ended before it began. The
 * second kind needs a broken rule or a bad clock. Index 0 means that the program does not tell what the read saw.
 */
export function hasStaleAnswer({ operation, outcome, submittedUs }: RequestView, { requests }: View): boolean {
  if (outcome?.type !== 'committed' || outcome.via === undefined) return false;
  if (outcome.via === 'stale') return true;
  const isMissed = (write: RequestView): boolean =>
    write.operation.type !== 'get' &&
    write.operation.key === operation.key &&
    write.outcome?.type === 'committed' &&
    write.outcome.result.type === 'ok' &&
    write.outcome.index > outcome.index &&
    (write.endedUs ?? Infinity) < submittedUs;
  return outcome.index > 0 && requests.some(isMissed);
}
