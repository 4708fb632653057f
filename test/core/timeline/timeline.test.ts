import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { fold, initialView } from '../../../src/core/timeline/view/fold.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { MAX_EVENTS, Timeline } from '../../../src/core/timeline/timeline.ts';
import * as packer from '../../../src/core/timeline/events/packed-events.ts';
import { toPlainView } from './view/plain-view.ts';
import { put } from './samples.ts';

/** Event i happens at i * 10 us and appends entry i + 1 to n1's log. */
function events(from: number, to: number): TimelineEvent[] {
  return Array.from({ length: to - from }, (_, position) => {
    const index = from + position;
    return {
      atUs: index * 10,
      actor: 'n1',
      event: { type: 'entries-appended', entries: [put(index + 1, 1)], from: undefined },
    };
  });
}

function logSize(timeline: Timeline, index: number): number | undefined {
  return timeline.viewAfter(index).nodes['n1']?.log.size;
}

describe('A timeline', () => {
  it('starts empty, with the initial view', () => {
    const timeline = new Timeline(defaultRunConfig);
    expect([timeline.first, timeline.length, timeline.dropped, timeline.revision]).toEqual([0, 0, 0, 0]);
    expect(toPlainView(timeline.view)).toEqual(toPlainView(initialView(defaultRunConfig)));
    expect(timeline.at(0)).toBeUndefined();
    expect(timeline.slice()).toEqual([]);
    expect(timeline.indexAt(5)).toBe(-1);
    expect(timeline.viewAfter(-1)).toBe(timeline.view);
  });

  it('returns its events, and the view after any of them', () => {
    const all = events(0, 9_000);
    const timeline = new Timeline(defaultRunConfig);
    timeline.append(all.slice(0, 1_500));
    timeline.append([]);
    timeline.append(all.slice(1_500));
    expect([timeline.first, timeline.length, timeline.revision]).toEqual([0, 9_000, 2]);
    expect(timeline.slice()).toEqual(all);
    expect(timeline.slice(8_180, 8_200)).toEqual(all.slice(8_180, 8_200));
    expect(timeline.slice(8_990, 9_999)).toEqual(all.slice(8_990));
    for (const index of [0, 8_190, 8_191, 8_192, 8_998, 17, 18, 16]) {
      expect(timeline.at(index)).toEqual(all[index]);
      expect(logSize(timeline, index)).toBe(index + 1);
    }
    expect(timeline.viewAfter(8_999)).toBe(timeline.view);
    expect(timeline.viewAfter(99_999)).toBe(timeline.view);
    expect(logSize(timeline, -1)).toBe(0);
  });

  it('drops its oldest events beyond maxEvents, and still returns the view after each remaining one', () => {
    const all = events(0, 1_000);
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 100 });
    for (let from = 0; from < 1_000; from += 37) {
      timeline.append(all.slice(from, from + 37));
      const held = timeline.length - timeline.first;
      expect(held).toBeLessThanOrEqual(100);
      expect(held).toBeGreaterThanOrEqual(Math.min(timeline.length, 50));
    }
    expect([timeline.length, timeline.dropped]).toEqual([1_000, timeline.first]);
    expect(timeline.first).toBeGreaterThanOrEqual(900);
    expect(timeline.at(timeline.first - 1)).toBeUndefined();
    expect(timeline.at(timeline.first)).toBe(all[timeline.first]);
    expect(timeline.slice(0)).toEqual(all.slice(timeline.first));
    for (let index = timeline.first - 1; index < 1_000; index += 1) expect(logSize(timeline, index)).toBe(index + 1);
    // For a dropped event, the timeline returns its earliest view.
    expect(logSize(timeline, 3)).toBe(timeline.first);
  });

  it('has an archive that begins with its oldest event if it may archive none', () => {
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 100, maxArchivedEvents: 0 });
    timeline.append(events(0, 1_000));
    const { index, view } = timeline.archive.start;
    expect([index, view.nodes['n1']?.log.size, timeline.first]).toEqual([900, 900, 900]);
    expect([...timeline.archive.read()].flat()).toEqual([]);
  });

  it('keeps only the last events of a batch that is larger than maxEvents', () => {
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 100 });
    timeline.append(events(0, 5_000));
    expect(timeline.length).toBe(5_000);
    expect(timeline.length - timeline.first).toBeLessThanOrEqual(100);
    expect(timeline.view.eventCount).toBe(5_000);
  });

  it(`keeps at most ${MAX_EVENTS} events by default`, () => {
    const timeline = new Timeline({ ...defaultRunConfig, nodes: 1 });
    const tick = (atUs: number): TimelineEvent => ({
      atUs,
      actor: 'n1',
      event: { type: 'timer-set', deadlineUs: atUs },
    });
    const batch = 20_000;
    for (let from = 0; from < MAX_EVENTS + batch; from += batch) {
      timeline.append(Array.from({ length: batch }, (_, position) => tick(from + position)));
      expect(timeline.length - timeline.first).toBeLessThanOrEqual(MAX_EVENTS);
    }
    expect(timeline.length).toBe(MAX_EVENTS + batch);
    expect(timeline.dropped).toBeGreaterThanOrEqual(batch);
    expect(timeline.dropped).toBeLessThan(batch + 8_192);
  });

  it('returns the same events and views after it has packed them', () => {
    const all = events(0, 40_000);
    const timeline = new Timeline(defaultRunConfig, { getPacker: () => packer });
    for (let from = 0; from < all.length; from += 1_000) timeline.append(all.slice(from, from + 1_000));
    for (const index of [9_000, 4_095, 4_096, 5_000, 8_191, 8_192, 39_998]) {
      expect(timeline.at(index)).toEqual(all[index]);
      expect(logSize(timeline, index)).toBe(index + 1);
    }
  });

  it('holds the same events and views whenever it packs them', async () => {
    const all = events(0, 220_000);
    const step = fc.record({ count: fc.integer({ min: 1, max: 4 }), packs: fc.boolean(), catchUps: fc.nat(1) });
    const property = fc.property(fc.array(step, { minLength: 6, maxLength: 6 }), async (steps) => {
      const options = { maxEvents: 45_000, getPacker: () => packer };
      const [timeline, prompt] = [new Timeline(defaultRunConfig, options), new Timeline(defaultRunConfig, options)];
      for (const { count, packs, catchUps } of steps) {
        const next = all.slice(timeline.length, timeline.length + 9_001 * count);
        prompt.append(next);
        timeline.append(next, { packs });
        for (let call = 0; call < catchUps; call += 1) timeline.packOlder();
        const { first, length } = timeline;
        expect(first).toBe(prompt.first);
        for (const index of [first - 1, Math.floor((first + length - 1) / 2), length - 1]) {
          expect(logSize(timeline, index)).toBe(index + 1);
          if (index >= first) expect(timeline.at(index)).toEqual(all[index]);
        }
      }
    });
    await fc.assert(property, { numRuns: 5 });
  }, 60_000);

  it('leaves a fork no blocks to pack', () => {
    const timeline = new Timeline(defaultRunConfig, { getPacker: () => packer });
    timeline.append(events(0, 40_000), { packs: false });
    const fork = timeline.fork(defaultRunConfig, Infinity);
    expect([fork.length, fork.packOlder()]).toEqual([36_864, false]);
  });

  it('finds the last event at or before a moment', () => {
    const at = (atUs: number): TimelineEvent => ({ atUs, actor: 'n1', event: { type: 'timer-set', deadlineUs: 0 } });
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 4 });
    timeline.append([at(1), at(5), at(5), at(9)]);
    expect([0, 1, 4, 5, 8, 9, 100].map((moment) => timeline.indexAt(moment))).toEqual([-1, 0, 0, 2, 2, 3, 3]);
    timeline.append([at(10), at(11)]);
    expect(timeline.first).toBe(2);
    expect([0, 5, 9, 10].map((moment) => timeline.indexAt(moment))).toEqual([1, 2, 3, 4]);
  });

  it('returns the same view for an event, whichever views were requested before', () => {
    const all = events(0, 300);
    const timeline = new Timeline(defaultRunConfig, { maxEvents: 300 });
    timeline.append(all);
    for (const index of [10, 11, 12, 200, 199, 201, 10, 299, 149, 150, 151]) {
      const scratch = fold(initialView(defaultRunConfig), all.slice(0, index + 1));
      expect(toPlainView(timeline.viewAfter(index))).toEqual(toPlainView(scratch));
    }
  });
});
