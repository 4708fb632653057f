import type { HistoryOperation, Value } from './compiled-history.ts';

/**
 * Finds a write that was acknowledged before a read began, and that the answer of the read does not reflect.
 *
 * The candidate is the acknowledged write that began last. The read reflects it if its value can come from that write, or from one that
 * can follow it. So the read has missed it if each write that can leave that value had returned before the candidate began. If that
 * fails for this candidate, it fails for all that began earlier. Where writes overlap, their order is open, and none is named.
 */
export function findMissedWrite(
  operations: readonly HistoryOperation[],
  read: HistoryOperation,
): HistoryOperation | undefined {
  const { call, outcome } = read;
  if (call.type !== 'read' || outcome.type !== 'saw') return undefined;
  const write = operations.findLast((one) => isAcknowledgedWrite(one) && one.returnedAt < read.invokedAt);
  if (write === undefined) return undefined;
  const canBeReflected = operations.some(
    (one) => one.returnedAt > write.invokedAt && one.invokedAt < read.returnedAt && canLeave(one, outcome.value),
  );
  return canBeReflected ? undefined : write;
}

export function isAcknowledgedWrite({ call, outcome }: HistoryOperation): boolean {
  return call.type !== 'read' && (outcome.type === 'saw' || outcome.type === 'ok');
}

/** Returns true if the key can hold the value because of this operation. An append that is applied twice leaves a longer value. */
export function canLeave({ call, outcome }: HistoryOperation, value: Value): boolean {
  if (call.type === 'read' || ['none', 'mismatch', 'found'].includes(outcome.type)) return false;
  if (call.type === 'delete') return value === undefined;
  if (call.type !== 'append') return value === call.value;
  if (typeof value !== 'string') return false;
  const result = outcome.type === 'saw' ? outcome.value : undefined;
  return typeof result === 'string' ? value.startsWith(result) : value.includes(call.value);
}
