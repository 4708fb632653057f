import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { isLoadClient } from '../../../core/run/load.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';

/** The most ended requests that are remembered. Beyond it the oldest are dropped. */
export const MAX_ENDED_REQUESTS = 50_000;

interface EndedRequest {
  readonly submittedUs: number;
  readonly endedUs: number;
  /** It failed, or its outcome is unknown. */
  readonly hasFailed: boolean;
}

/** The requests of one span of virtual time. Times are in microseconds. */
export interface RequestSpan {
  readonly fromUs: number;
  /** How many requests succeeded. */
  readonly answered: number;
  /** How many requests failed, or ended with an unknown outcome. */
  readonly failed: number;
  /** The median of the latencies of those that succeeded. Undefined if none did. */
  readonly medianUs: number | undefined;
  /** The longest latency, or how long a request had waited at the end of the span, if that is longer. */
  readonly worstUs: number;
}

/** Reads the latencies of all requests from a timeline as it grows, once it has a load. */
export class RequestHistory {
  readonly #timeline: Timeline;
  readonly #pending = new Map<string, number>();
  /** In order of their ends. */
  #ended: EndedRequest[] = [];
  #next = 0;
  /** True if the timeline has requests of a load. */
  hasLoad = false;
  /** It knows all requests from this moment on. The timeline had dropped earlier events before they were read. */
  knownFromUs = 0;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  advance(): void {
    if (!this.hasLoad && !this.#findLoad()) return;
    const { first } = this.#timeline;
    if (first > this.#next) {
      // The timeline may have dropped the ends of pending requests.
      this.#pending.clear();
      this.knownFromUs = this.#timeline.at(first)?.atUs ?? 0;
    }
    for (const event of this.#timeline.slice(this.#next)) this.#see(event);
    this.#next = this.#timeline.length;
    if (this.#ended.length > MAX_ENDED_REQUESTS) this.#ended = this.#ended.slice(-MAX_ENDED_REQUESTS / 2);
  }

  /** `count` spans of `lengthUs`, the first from `fromUs`. Requests that are pending have waited until `nowUs`. */
  spans(fromUs: number, lengthUs: number, count: number, nowUs: number): readonly RequestSpan[] {
    const spans = Array.from({ length: count }, () => ({ latenciesUs: [] as number[], failed: 0, worstUs: 0 }));
    const placeOf = (us: number): number => Math.floor((us - fromUs) / lengthUs);
    const wait = (submittedUs: number, untilUs: number): void => {
      for (let place = Math.max(0, placeOf(submittedUs)); place < Math.min(count, placeOf(untilUs)); place += 1) {
        const span = spans[place];
        const waitedUs = fromUs + (place + 1) * lengthUs - submittedUs;
        if (span !== undefined && waitedUs > span.worstUs) span.worstUs = waitedUs;
      }
    };
    for (let position = this.#ended.length - 1; position >= 0; position -= 1) {
      const request = this.#ended[position];
      if (request === undefined || request.endedUs < fromUs) break;
      const { submittedUs, endedUs, hasFailed } = request;
      wait(submittedUs, endedUs);
      const span = spans[placeOf(endedUs)];
      if (span === undefined) continue;
      span.worstUs = Math.max(span.worstUs, endedUs - submittedUs);
      if (hasFailed) span.failed += 1;
      else span.latenciesUs.push(endedUs - submittedUs);
    }
    for (const submittedUs of this.#pending.values()) wait(submittedUs, nowUs);
    return spans.map(({ latenciesUs, failed, worstUs }, place) => ({
      fromUs: fromUs + place * lengthUs,
      answered: latenciesUs.length,
      failed,
      medianUs: medianOf(latenciesUs),
      worstUs,
    }));
  }

  /** Then the requests before it are read, too. */
  #findLoad(): boolean {
    const events = this.#timeline.slice(this.#next);
    this.hasLoad = events.some(({ actor, event }) => event.type === 'request-submitted' && isLoadClient(actor));
    this.#next = this.hasLoad ? 0 : this.#timeline.length;
    return this.hasLoad;
  }

  #see({ atUs, event }: TimelineEvent): void {
    if (event.type === 'request-submitted') this.#pending.set(event.requestId, atUs);
    else if (event.type === 'request-ended') {
      const submittedUs = this.#pending.get(event.requestId);
      this.#pending.delete(event.requestId);
      if (submittedUs === undefined) return;
      this.#ended.push({ submittedUs, endedUs: atUs, hasFailed: event.outcome.type !== 'committed' });
    }
  }
}

function medianOf(values: readonly number[]): number | undefined {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)];
}
