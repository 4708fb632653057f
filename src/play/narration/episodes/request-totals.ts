import { MIN_P99_VALUES, quantile } from '../../../core/base/quantile.ts';
import { durationOf } from '../../../core/base/text.ts';
import type { NotedRequest } from './chronicle.ts';
import { lengthOf } from './stretches.ts';

/** The latencies and outcomes of requests, for a report's summary and for _Compare_. It keeps no request, so it can follow a long run. */
export class RequestTotals {
  /** The latencies of the requests that the cluster has answered with a result, microseconds. */
  readonly writesUs: number[] = [];
  readonly readsUs: number[] = [];
  /** With any outcome, or none. */
  sentWrites = 0;
  failed = 0;
  unknown = 0;
  pending = 0;

  /** Each request must be added only once. */
  add(requests: readonly NotedRequest[]): this {
    for (const request of requests) {
      const { operation, outcome } = request;
      const isRead = operation.type === 'get';
      if (!isRead) this.sentWrites += 1;
      if (outcome?.type === 'committed') (isRead ? this.readsUs : this.writesUs).push(lengthOf(request, 0));
      else this[outcome?.type ?? 'pending'] += 1;
    }
    return this;
  }
}

/** `p50 78 ms, p99 1.20 s, slowest 1.31 s`. Undefined without latencies. */
export function describeLatencies(latenciesUs: readonly number[]): string | undefined {
  if (latenciesUs.length === 0) return undefined;
  const sortedUs = latenciesUs.toSorted((one, other) => one - other);
  const at = (share: number): string => durationOf(quantile(sortedUs, share) ?? 0);
  const tail = sortedUs.length < MIN_P99_VALUES ? 'too few for a p99' : `p99 ${at(0.99)}`;
  return `p50 ${at(0.5)}, ${tail}, slowest ${at(1)}`;
}
