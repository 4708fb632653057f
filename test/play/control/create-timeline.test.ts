import { expect, it, vi } from 'vitest';
import { defaultRunConfig, RUN_VERSION } from '../../../src/core/run/run.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { requestsOf } from '../../../src/core/timeline/request-queries/requests-of.ts';
import { RequestIndex } from '../../../src/core/timeline/requests/request-index.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { findIdlePart } from '../../../src/core/timeline/causes/busy-events.ts';
import { createTimeline } from '../../../src/play/control/create-timeline.ts';

const config = defaultRunConfig;
const events = playRun({ format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions: [], untilUs: 2e6 });

/** True if the timeline has an index before anybody asks for it. */
function hasIndex(timeline: Timeline): boolean {
  const fresh = new RequestIndex();
  return timeline.indexRequests(() => fresh) !== fresh;
}

it('a timeline for the screen indexes its requests before anybody reads them, and so does its fork', async () => {
  const indexRequests = vi.spyOn(Timeline.prototype, 'indexRequests');
  const timeline = createTimeline(config);
  await vi.waitUntil(() => indexRequests.mock.contexts.includes(timeline), 20_000);
  indexRequests.mockRestore();
  timeline.append(events);
  expect([hasIndex(timeline), hasIndex(timeline.fork(config, 0))]).toEqual([true, true]);
});

it('a timeline for the screen packs its older events', async () => {
  const timeline = createTimeline(config);
  const heartbeats = events.slice(-100);
  const grow = (): boolean => {
    for (let count = 0; count < 41; count += 1) timeline.append(heartbeats);
    return findIdlePart(timeline, timeline.first, 'n1') !== undefined;
  };
  await vi.waitUntil(grow, { timeout: 20_000, interval: 1 });
  expect(timeline.slice(timeline.length - 100)).toEqual(heartbeats);
}, 30_000);

it('what other timelines have loaded does not change a plain one', () => {
  requestsOf(createTimeline(config));
  const plain = new Timeline(config);
  while (plain.length < 10 * 4_096) plain.append(events.slice(-100));
  expect([hasIndex(plain), findIdlePart(plain, 0, 'n1')]).toEqual([false, undefined]);
});
