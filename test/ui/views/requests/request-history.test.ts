import { describe, expect, it } from 'vitest';
import type { EventBody, TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { MAX_ENDED_REQUESTS, RequestHistory } from '../../../../src/ui/views/requests/request-history.ts';

const of = (atMs: number, event: EventBody, actor = 'c101'): TimelineEvent => ({ atUs: atMs * 1_000, actor, event });
const submitted = (atMs: number, requestId: string): TimelineEvent =>
  of(atMs, { type: 'request-submitted', requestId, operation: { type: 'get', key: 'x' } });
const committed = (atMs: number, requestId: string): TimelineEvent =>
  of(atMs, {
    type: 'request-ended',
    requestId,
    outcome: { type: 'committed', index: 1, result: { type: 'ok', value: '' } },
  });
const failed = (atMs: number, requestId: string): TimelineEvent =>
  of(atMs, { type: 'request-ended', requestId, outcome: { type: 'failed', reason: 'No leader.' } });

function historyOf(...events: readonly TimelineEvent[]): RequestHistory {
  const timeline = new Timeline(defaultRunConfig);
  const history = new RequestHistory(timeline);
  for (const event of events) {
    timeline.append([event]);
    history.advance();
  }
  return history;
}

describe('The latencies of requests', () => {
  it('are known from the first event that is held, unless the dropped ones were read in time', () => {
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 4 });
    const [following, late] = [new RequestHistory(timeline), new RequestHistory(timeline)];
    for (let atMs = 1; atMs <= 10; atMs += 1) {
      timeline.append([submitted(atMs, `r${atMs}`)]);
      following.advance();
    }
    late.advance();
    expect([following.knownFromUs, late.knownFromUs]).toEqual([0, 7_000]);
  });

  it('count in the span in which the requests end, with the median and the worst of them', () => {
    const history = historyOf(
      submitted(0, 'a'),
      submitted(0, 'b'),
      submitted(0, 'c'),
      committed(10, 'a'),
      committed(20, 'b'),
      committed(90, 'c'),
      submitted(110, 'd'),
      failed(115, 'd'),
    );
    expect(history.hasLoad).toBe(true);
    expect(history.spans(0, 100_000, 2, 150_000)).toEqual([
      { fromUs: 0, medianUs: 20_000, worstUs: 90_000, answered: 3, failed: 0 },
      { fromUs: 100_000, medianUs: undefined, worstUs: 5_000, answered: 0, failed: 1 },
    ]);
  });

  it('grow while a request waits, whether or not it has ended since', () => {
    const worst = (history: RequestHistory): readonly number[] =>
      history.spans(0, 100_000, 4, 350_000).map(({ worstUs }) => worstUs / 1_000);
    expect(worst(historyOf(submitted(50, 'a'), of(350, { type: 'timer-set', deadlineUs: 0 }, 'n1')))).toEqual([
      50, 150, 250, 0,
    ]);
    expect(worst(historyOf(submitted(50, 'a'), committed(350, 'a')))).toEqual([50, 150, 250, 300]);
  });

  it(`are kept for at most ${MAX_ENDED_REQUESTS} requests`, () => {
    const timeline = new Timeline(defaultRunConfig);
    const history = new RequestHistory(timeline);
    const requests = Array.from({ length: MAX_ENDED_REQUESTS + 1 }, (_, place) => String(place));
    timeline.append(requests.flatMap((id) => [submitted(Number(id), id), failed(Number(id), id)]));
    history.advance();
    const [all] = history.spans(0, 1e12, 1, 1e12);
    expect(all?.failed).toBe(MAX_ENDED_REQUESTS / 2);
  });
});
