import type { Timeline } from '../../../core/timeline/timeline.ts';

export interface RequestTotals {
  /** The latencies of the requests that succeeded, sorted, virtual microseconds. */
  readonly writesUs: readonly number[];
  readonly readsUs: readonly number[];
  readonly failed: number;
  readonly unknown: number;
  readonly pending: number;
}

/** Counts the requests that clients sent from `fromUs` on, by their state at `untilUs`. */
export function totalRequests(timeline: Timeline, fromUs: number, untilUs: number): RequestTotals {
  const [writesUs, readsUs]: [number[], number[]] = [[], []];
  const unanswered = { failed: 0, unknown: 0 };
  const pending = new Map<string, { readonly sentUs: number; readonly isRead: boolean }>();
  for (let index = timeline.first; index < timeline.length; index += 1) {
    const entry = timeline.at(index);
    if (entry === undefined || entry.atUs > untilUs) break;
    const { atUs, event } = entry;
    if (event.type === 'request-submitted' && atUs >= fromUs) {
      pending.set(event.requestId, { sentUs: atUs, isRead: event.operation.type === 'get' });
    }
    if (event.type !== 'request-ended') continue;
    const request = pending.get(event.requestId);
    if (request === undefined) continue;
    pending.delete(event.requestId);
    if (event.outcome.type === 'committed') (request.isRead ? readsUs : writesUs).push(atUs - request.sentUs);
    else unanswered[event.outcome.type] += 1;
  }
  for (const latencies of [writesUs, readsUs]) latencies.sort((one, other) => one - other);
  return { writesUs, readsUs, ...unanswered, pending: pending.size };
}
