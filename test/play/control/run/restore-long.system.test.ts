import { createHash } from 'node:crypto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { playInParts, Simulator } from '../../../../src/core/sim/simulator.ts';
import { requestsOf } from '../../../../src/core/timeline/request-queries/requests-of.ts';
import type { TimedAction } from '../../../../src/core/run/action.ts';
import { defaultLoad } from '../../../../src/core/run/load.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import type { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { restoreCluster, restoreFromDatabases } from '../../../../src/play/control/run/restore.ts';
import { SimulatedEngine } from '../../../../src/play/control/run/simulated-engine.ts';

const SECOND_US = 1_000_000;

function runOf(untilS: number, actions: readonly TimedAction[] = []): Run {
  const config = defaultRunConfig;
  return { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions, untilUs: untilS * SECOND_US };
}

/** Requests are open, and have been troubled by a fault, in each part of the timeline. */
const longRun = runOf(40, [
  { atUs: SECOND_US, action: { type: 'set-load', load: defaultLoad } },
  ...Array.from({ length: 19 }, (_, place): TimedAction[] => {
    const [atUs, node] = [2 * (place + 1) * SECOND_US, `n${(place % defaultRunConfig.nodes) + 1}`];
    return [
      { atUs, action: { type: 'kill', node } },
      { atUs: atUs + SECOND_US, action: { type: 'revive', node } },
    ];
  }).flat(),
]);

/** Restores the run with a counter that has reached `eventCount` at once. */
async function restore(run: Run, eventCount: number, onProgress = (): void => undefined) {
  const counters = { started: 0, stopped: 0 };
  const saved = { cluster: 'one', run, marks: new Map(), recording: undefined };
  const restored = await restoreCluster(saved, new Map([['n1', run.untilUs - 1]]), {
    createEngine: () => new SimulatedEngine(new Simulator(run)),
    onProgress: () => (counters.started > 0 ? onProgress() : undefined),
    countEvents: () => {
      counters.started += 1;
      return { eventCount, stop: () => void (counters.stopped += 1) };
    },
  }).catch(() => undefined);
  return { timeline: restored?.timeline, counters };
}

function contentOf(timeline: Timeline | undefined): object {
  if (timeline === undefined) throw new Error('The run was not restored.');
  const { first, length, archive, outline } = timeline;
  const hashOf = (parts: Iterable<unknown>): string =>
    [...parts]
      .reduce<ReturnType<typeof createHash>>((hash, part) => hash.update(JSON.stringify(part)), createHash('sha256'))
      .digest('hex');
  return {
    first,
    length,
    held: hashOf(timeline.unpack()),
    archived: hashOf(archive.read()),
    views: hashOf([first - 1, first, first + 5_000, length].map((index) => timeline.viewAfter(index))),
    outline: hashOf([[...outline.nodes], outline.leaders, outline.actions, outline.commits]),
    troubled: hashOf(requestsOf(timeline).listTroubled()),
  };
}

describe('restoring a long run', () => {
  it('gives the same timeline whether the counter is ahead or has failed', async () => {
    let eventCount = 0;
    for (const part of playInParts(longRun)) eventCount += part.length;
    const [counted, uncounted] = [await restore(longRun, eventCount), await restore(longRun, 0)];
    expect(counted.counters).toEqual({ started: 1, stopped: 1 });
    expect(counted.timeline?.first).toBeGreaterThan(100_000);
    expect(contentOf(counted.timeline)).toEqual(contentOf(uncounted.timeline));
  }, 120_000);

  it('returns before it packs the events, and then packs them although the clock stands', async () => {
    const run = runOf(400, [{ atUs: 400 * SECOND_US, action: { type: 'kill', node: 'n1' } }]);
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const saved = { cluster: 'one', run, marks: new Map(), recording: undefined };
    const restored = await restoreFromDatabases(saved, new Map(), {
      createEngine: () => new SimulatedEngine(new Simulator(run)),
      onProgress: () => undefined,
    });
    if ('recording' in restored) throw new Error('The run was replaced.');
    const { timeline } = restored;
    const countUnpacked = (): number => timeline.blocks.all.filter(({ events }) => Array.isArray(events)).length;
    expect(countUnpacked()).toBeGreaterThan(40);
    await vi.waitUntil(() => vi.getTimerCount() > 0, 60_000);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(countUnpacked()).toBeLessThanOrEqual(3);
    expect(vi.getTimerCount()).toBe(0);
  }, 120_000);

  it('stops the counter if the restore is given up', async () => {
    const stopped = await restore(runOf(100_000), 0, () => {
      throw new Error('A new cluster was asked for.');
    });
    expect(stopped).toEqual({ timeline: undefined, counters: { started: 1, stopped: 1 } });
  });

  it('starts no counter for a short run', async () => {
    expect((await restore(runOf(20), 0)).counters.started).toBe(0);
  });
});
