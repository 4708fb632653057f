import { expect, it } from 'vitest';
import type { Action, TimedAction } from '../../../../src/core/run/action.ts';
import { defaultRunConfig, type Run } from '../../../../src/core/run/run.ts';
import { linksAmong } from '../../../../src/core/run/links.ts';
import { changeWorld, nodeIds, initialWorld } from '../../../../src/core/run/world.ts';
import { addRegions } from '../../../../src/core/sim/fuzz/draw-regions.ts';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { stallsIn } from '../../../../src/core/timeline/view/stalls.ts';
import { LiveEpisodes } from '../../../../src/play/narration/episodes/live-episodes.ts';
import { laterOutages } from '../../../../src/play/narration/episodes/outage-summary.ts';
import { reportOn } from '../../../support/reported.ts';
import { enough, listSeeds } from '../../../support/scale.ts';
import { delay, lineOf, listStallSentences } from './stall-runs.ts';

const SECOND_US = 1_000_000;

interface Span {
  fromUs: number;
  toUs: number;
}

const startLoad = (seed: number): TimedAction => ({
  atUs: 0,
  action: {
    type: 'set-load',
    load: { clients: 1 + (seed % 2), intervalMs: [150, 400, 1_300][seed % 3] ?? 0, readShare: 0.2 },
  },
});

/** A fault under which a leader can keep its majority, and its end. The fuzzer's are too mild to stop the writes for seconds. */
function drawGreyFault(seed: number, { config }: Run): readonly TimedAction[] {
  const nodes = nodeIds(config.nodes).slice(seed % 2);
  const links = linksAmong(nodes);
  const lengthMs = 700 + ((seed * 613) % 3_000);
  const setLinks = (quality: object): Action => ({ type: 'set-links', links, quality });
  const heal: Action = { type: 'heal', links: undefined };
  const faults: readonly (readonly Action[])[] = [
    [lengthMs, 3].map((ms) => ({ type: 'set-disk', nodes, latency: delay(ms) })),
    [300, 0].map((ms) => ({ type: 'set-handling', nodes, delay: delay(ms) })),
    [lengthMs, 18].map((ms) => setLinks({ latency: delay(ms) })),
    [0.7, 0].map((loss) => setLinks({ loss })),
    [{ type: 'clog', links, forMs: lengthMs }, heal],
    [{ type: 'flap', links, downMs: lengthMs / 2, upMs: 100 }, heal],
    [{ type: 'cut', links: nodes.map((to) => ({ from: 'clients', to })) }, heal],
  ];
  return (faults[seed % faults.length] ?? []).map((action, place) => ({
    atUs: (3_000 + place * lengthMs) * 1_000,
    action,
  }));
}

/** The faults of the fuzzer, each four times as long, and a grey one. */
function drawLoadedRun(seed: number): Run {
  const run = drawRun(seed, { nodes: 3 + (seed % 3) });
  const stretch = (key: string, value: unknown) =>
    typeof value === 'number' && (key === 'forMs' || key === 'downMs' || (key === 'meanMs' && value > 30))
      ? value * 4
      : value;
  const actions = run.actions
    .filter(({ atUs, action }) => action.type !== 'set-load' && atUs < 2.5 * SECOND_US)
    .map(({ atUs, action }) => ({ atUs: 4 * atUs, action: JSON.parse(JSON.stringify(action, stretch)) as Action }));
  const all = [startLoad(seed), ...actions, ...drawGreyFault(seed, run)].sort((one, other) => one.atUs - other.atUs);
  return { ...run, actions: all, untilUs: 12 * SECOND_US };
}

function joinSpans(spans: readonly Span[], gapUs: number): Span[] {
  const joined: Span[] = [];
  for (const span of spans.toSorted((one, other) => one.fromUs - other.fromUs)) {
    const last = joined.at(-1);
    if (last !== undefined && span.fromUs - last.toUs < gapUs) last.toUs = Math.max(last.toUs, span.toUs);
    else joined.push({ ...span });
  }
  return joined;
}

const clip = (spans: readonly Span[], { fromUs, toUs }: Span): Span[] =>
  spans
    .map((one) => ({ fromUs: Math.max(one.fromUs, fromUs), toUs: Math.min(one.toUs, toUs) }))
    .filter((one) => one.fromUs <= one.toUs);
const measure = (spans: readonly Span[]): number =>
  joinSpans(spans, 1).reduce((sum, { fromUs, toUs }) => sum + toUs - fromUs, 0);

/** Reads the stalls from the whole list of writes: it cuts their waits at each success, and joins what is left. */
function readStalls(run: Run, events: readonly TimelineEvent[], readyUs: number) {
  const endUs = events.at(-1)?.atUs ?? 0;
  const writes = new Map<string, Span & { isNamed: boolean; outcome?: string }>();
  for (const { atUs, event } of events) {
    if (event.type === 'request-submitted' && event.operation.type !== 'get') {
      writes.set(event.requestId, { fromUs: atUs, toUs: endUs, isNamed: event.operation.node !== undefined });
    } else if (event.type === 'request-ended' && writes.has(event.requestId)) {
      Object.assign(writes.get(event.requestId) ?? {}, { toUs: atUs, outcome: event.outcome.type });
    }
  }
  let world = initialWorld(run.config);
  const limits = [{ fromUs: 0, world }];
  for (const { atUs, event } of events) {
    if (event.type === 'action') limits.push({ fromUs: atUs, world: (world = changeWorld(world, event.action, atUs)) });
  }
  const waits = [...writes.values()].filter(({ isNamed }) => !isNamed);
  const successes = [...writes.values()].filter(({ outcome }) => outcome === 'committed').map(({ toUs }) => toUs);
  const borders = [readyUs, ...successes.filter((atUs) => atUs > readyUs).sort((one, other) => one - other), Infinity];
  return borders.slice(1).flatMap((successUs, place) => {
    const fromUs = borders[place] ?? 0;
    const own = clip(
      waits.filter(({ toUs }) => toUs > fromUs),
      { fromUs, toUs: successUs },
    );
    return joinSpans(own, SECOND_US).flatMap((span, at, all) => {
      const isLong = limits.some((limit, next) => {
        const untilUs = limits[next + 1]?.fromUs ?? Infinity;
        const shortestMs = Math.min(
          ...Object.values(limit.world.machines).map(({ timing }) => timing.electionTimeoutMs.max),
        );
        const hasWaited = measure(clip(clip(own, span), { fromUs: limit.fromUs, toUs: untilUs })) > 0;
        return (
          hasWaited &&
          measure(clip(own, { ...span, toUs: Math.min(span.toUs, untilUs) })) > Math.max(SECOND_US, shortestMs * 1_000)
        );
      });
      const toUs = at === all.length - 1 && successUs - span.toUs < SECOND_US ? successUs : span.toUs;
      const count = (outcome: string) =>
        [...writes.values()].filter((one) => one.outcome === outcome && one.toUs > span.fromUs && one.toUs <= toUs)
          .length;
      return isLong ? [{ fromUs: span.fromUs, toUs, failed: count('failed'), unknown: count('unknown') }] : [];
    });
  });
}

it('the stalls of runs with every kind of fault are those that the requests show', () => {
  const seen = { told: 0, explained: 0 };
  for (const seed of listSeeds(300)) {
    const run = drawLoadedRun(seed);
    const { report, timeline } = reportOn(run);
    const { view } = timeline;
    const readyUs = view.leaderChanges.find(({ committedUs }) => committedUs !== undefined)?.committedUs ?? Infinity;
    const expected = readStalls(run, timeline.slice(), readyUs);
    expect(stallsIn(view, view.atUs), `seed ${seed}`).toMatchObject(expected);

    const outages = laterOutages(report.chronicle).map(({ start, end }) => ({
      fromUs: start.atUs,
      toUs: end?.atUs ?? Infinity,
    }));
    const told = report.episodes.flatMap(({ stalls }) => stalls);
    for (const stall of expected) {
      const unexplainedUs = stall.toUs - stall.fromUs - measure(clip(outages, stall));
      const isTold = told.some(({ fromUs, toUs }) => fromUs === stall.fromUs && toUs === stall.toUs);
      expect(isTold, `seed ${seed}, at ${stall.fromUs}, ${unexplainedUs} µs unexplained`).toBe(
        unexplainedUs >= SECOND_US,
      );
      seen[isTold ? 'told' : 'explained'] += 1;
    }
    const longestUs = Math.max(...told.map(({ fromUs, toUs }) => toUs - fromUs));
    if (told.length === 0) expect(lineOf(report, 'Outages')).not.toMatch(/stall/);
    else expect(report.title).toMatch(new RegExp(`stalled for (at least )?${(longestUs / SECOND_US).toFixed(2)} s`));

    const live = new LiveEpisodes(timeline, { origin: 'simulator' });
    live.advance(() => true);
    const episodes = live.list().map((one, place) => ({ number: place + 1, ...live.tell(one, false) }));
    expect(listStallSentences({ episodes } as never), `seed ${seed}`).toEqual(listStallSentences(report));
  }
  expect(seen.told).toBeGreaterThan(enough(100));
  expect(seen.explained).toBeGreaterThan(enough(50));
});

it('a calm run has no stall, also with regions, and neither has a run without clients', () => {
  for (const seed of listSeeds(50)) {
    const loaded = drawLoadedRun(seed);
    const calm = { ...loaded, config: { ...defaultRunConfig, nodes: 3 + (seed % 5) }, actions: [startLoad(seed)] };
    const isRequest = ({ action }: TimedAction) => action.type === 'request' || action.type === 'set-load';
    const runs = [
      calm,
      { ...addRegions(calm, 1), actions: calm.actions },
      { ...loaded, actions: loaded.actions.filter((one) => !isRequest(one)) },
    ];
    for (const run of runs) {
      const { view } = reportOn(run).timeline;
      expect(stallsIn(view, run.untilUs), `seed ${seed}`).toEqual([]);
    }
  }
});
