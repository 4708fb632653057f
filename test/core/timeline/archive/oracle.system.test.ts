// The same runs on a timeline with a tiny bound, and on one without a bound.
import { describe, expect, it } from 'vitest';
import { finishSteps } from '../../../../src/core/base/steps.ts';
import { checkTimeline } from '../../../../src/core/check/check-timeline.ts';
import { provenanceOf, type RunOrigin } from '../../../../src/core/check/run-checker.ts';
import { sabotageNames } from '../../../../src/core/raft/rules.ts';
import { drawHandRun } from '../../../../src/core/sim/fuzz/draw-moves.ts';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import { recordRun } from '../../../../src/core/sim/simulator.ts';
import { readArchivedStretch } from '../../../../src/play/control/run/archived-stretch.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { excerptOf } from '../../../../src/core/timeline/export/excerpt.ts';
import { ContactTracker } from '../../../../src/core/timeline/outages/contact-tracker.ts';
import type { Run } from '../../../../src/core/run/run.ts';
import { findMoment, Timeline } from '../../../../src/core/timeline/timeline.ts';
import * as packer from '../../../../src/core/timeline/events/packed-events.ts';
import { readWhole } from '../../../../src/core/timeline/export/read-whole.ts';
import { isNoise } from '../../../../src/core/timeline/view/step.ts';
import { LiveEpisodes } from '../../../../src/play/narration/episodes/live-episodes.ts';
import { exportTimeline, prepareExport, readForExport } from '../../../../src/play/reports/formats.ts';
import { createReport } from '../../../../src/play/reports/report.ts';
import { PastEvents } from '../../../../src/ui/features/share/past-events.ts';
import type { Playground } from '../../../../src/ui/state/store.ts';
import { EventTables } from '../../../../src/ui/views/diagram/event-tables.ts';
import { layOutLanes } from '../../../../src/ui/views/diagram/lanes.ts';
import { foldLanes } from '../../../../src/ui/views/diagram/pen.ts';
import { runInProcess } from '../../../cli/run-in-process.ts';
import { scaled } from '../../../support/scale.ts';

const TINY = 64;
const seeds = (count: number): readonly number[] => Array.from({ length: scaled(count) }, (_, place) => place + 1);

/** With quiet seconds between the faults, so that there are heartbeats to forget. */
function stretch(run: Run, factor = 3): Run {
  const actions = run.actions.filter(({ action }) => action.type !== 'set-load' && !('messageId' in action));
  return {
    ...run,
    actions: actions.map(({ atUs, action }) => ({ atUs: atUs * factor, action })),
    untilUs: run.untilUs * factor,
  };
}

function timelineOf({ config }: Run, events: readonly TimelineEvent[], maxEvents = Number.MAX_SAFE_INTEGER): Timeline {
  const timeline = new Timeline(config, { maxEvents, getPacker: () => packer });
  timeline.append(events);
  return timeline;
}

function tellReport(live: Timeline, { seed, untilUs }: Run, origin: RunOrigin): object {
  const whole = finishSteps(readWhole(live));
  const checked = finishSteps(checkTimeline(whole, origin));
  const excerpt = excerptOf(whole, {}, { seed, untilUs, checked, provenance: provenanceOf(origin) });
  const { title, facts, caveat, episodes, moves } = finishSteps(createReport(excerpt));
  const told = episodes.map((one) => ({ title: one.title, time: one.time, sentences: one.sentences }));
  return { title, facts, caveat, told, moves };
}

function tellEpisodes(live: Timeline): object {
  const reader = new LiveEpisodes(live, { origin: 'simulator' });
  reader.advance(() => true);
  return reader.list().map((episode) => ({ index: episode.firstIndex, ...reader.tell(episode, false) }));
}

async function checkExport(live: Timeline, seed: number): Promise<object> {
  const text = Array.from(exportTimeline(live, { format: 'ndjson', seed }), (piece) => piece.text).join('');
  const { code, out } = await runInProcess(['check', '-', '--json'], text);
  const { violated, description, atUs, invariants = {} } = JSON.parse(out) as Record<string, object | undefined>;
  return { code, violated, description, atUs, invariants: Object.keys(invariants) };
}

async function expectSameAsUnbounded(run: Run): Promise<void> {
  const events = recordRun(run);
  const [all, tiny] = [timelineOf(run, events), timelineOf(run, events, TINY)];
  const history = (timeline: Timeline): string =>
    JSON.stringify(
      timeline.slice().filter(({ event }) => !isNoise(event, undefined) || event.type === 'lease-extended'),
    );
  expect(history(finishSteps(readWhole(tiny))) === history(all)).toBe(true);
  expect(tellEpisodes(tiny)).toEqual(tellEpisodes(all));
  expect(tellReport(tiny, run, {})).toEqual(tellReport(all, run, {}));
  expect(await checkExport(tiny, run.seed)).toEqual(await checkExport(all, run.seed));
}

describe('Without its old heartbeats, a timeline has the same report, episodes and verdict', () => {
  it.each(seeds(200))('in the random run %i', (seed) => expectSameAsUnbounded(stretch(drawRun(seed), 1 + (seed % 3))));

  it.each(seeds(50))('in the random run by hand %i', (seed) => expectSameAsUnbounded(drawHandRun(seed)));

  it.each(sabotageNames.flatMap((name) => seeds(10).map((seed) => [name, seed] as const)))(
    'with the broken rule %s and the seed %i',
    (name, seed) => expectSameAsUnbounded(drawRun(seed, { sabotages: [name] })),
  );

  it.each(seeds(60))('in the random run %i, as a page gets it from real nodes, with late events', (seed) => {
    const run = stretch(drawRun(seed));
    const onTime = recordRun(run);
    // Each fifth campaign arrives some events late, and fewer than the timeline holds.
    const events = [...onTime];
    for (const [place, timed] of onTime.entries()) {
      if (timed.event.type !== 'became-candidate' || place % 5 !== 0 || events[place] !== timed) continue;
      const passed = events.slice(place + 1, place + TINY / 4);
      const late = { ...timed, atUs: passed.at(-1)?.atUs ?? timed.atUs, happenedUs: timed.atUs, isLate: true } as const;
      events.splice(place, passed.length + 1, ...passed, late);
    }
    const annotated = new ContactTracker().annotate(events);
    const [all, tiny] = [timelineOf(run, annotated), timelineOf(run, annotated, TINY)];
    expect(tellReport(tiny, run, { real: {} })).toEqual(tellReport(all, run, { real: {} }));
  });
});

function stateAt(timeline: Timeline, index = -1): object {
  const { nodes, world, leadership, eventCount } = timeline.viewAfter(index);
  const roles = Object.values(nodes).map((node) => [node.role, node.term, node.commitIndex, node.log.size]);
  return { roles, world, leadership, eventCount };
}

it.each(seeds(20))('the archive shows actions of the random run %i at their indexes, in the same state', (seed) => {
  const run = stretch(drawRun(seed));
  const events = recordRun(run);
  const [all, tiny] = [timelineOf(run, events), timelineOf(run, events, TINY)];
  const archived = all.outline.actions.filter(({ index }) => index < tiny.first);
  for (const { index } of archived.filter((_, place) => place % Math.ceil(archived.length / 3) === 0)) {
    const shown = finishSteps(readArchivedStretch(tiny, { index }));
    expect(shown.at(index)).toEqual(events[index]);
    expect(stateAt(shown, index)).toEqual(stateAt(all, index));
    const atUs = events[index]?.atUs ?? 0;
    const byTime = finishSteps(readArchivedStretch(tiny, { atUs }));
    expect(findMoment(byTime, { atUs })).toBeGreaterThanOrEqual(index);
    expect(byTime.viewAfter(findMoment(byTime, { atUs }) ?? -1).atUs).toBe(atUs);
  }
});

describe.each(['a replay', 'the archive'])('With old events from %s', (source) => {
  const { signal } = new AbortController();
  const open = (seed: number) => {
    const run = stretch(drawRun(seed));
    const events = recordRun(run);
    const [all, tiny] = [timelineOf(run, events), timelineOf(run, events, TINY)];
    const control = {
      run: () => (source === 'a replay' ? Promise.resolve(run) : Promise.reject(new Error('No run.'))),
    };
    return { all, tiny, past: new PastEvents({ control, timeline: tiny, liveTimeline: tiny } as Playground) };
  };

  it.each(seeds(20))('the frames of the random run %i show its states of their times', async (seed) => {
    const { all, past } = open(seed);
    for (let frame = 0; frame <= 40; frame += 1) {
      const atUs = Math.round((all.view.atUs * frame) / 40);
      const { shown } = await past.showMoment(atUs, signal);
      const expected = all.indexAt(atUs);
      if (source === 'a replay') expect(shown.view).toEqual(all.viewAfter(expected));
      // A heartbeat that the archive lacks has no time of its own.
      expect({ ...stateAt(shown.timeline, shown.cursor), eventCount: expected + 1 }).toEqual(stateAt(all, expected));
    }
  });

  it.each(seeds(20))('the diagram of the random run %i has the same folds, writes and requests', async (seed) => {
    const { all, tiny, past } = open(seed);
    for (const share of [0.3, 1]) {
      const window = { fromUs: 0, toUs: all.view.atUs * share, follows: false };
      const read = (timeline: Timeline, whole: Timeline): object => {
        const tables = new EventTables(timeline, whole);
        tables.advance(Infinity, () => 0);
        const { folds } = foldLanes(layOutLanes(tables, 880, 540), tables, window, window.toUs);
        const writes = tables.writes.filter(({ atUs }) => atUs <= window.toUs).map(({ atUs, text }) => [atUs, text]);
        return { folds, writes, requests: tables.requests.rowAt('submittedUs', window.toUs) };
      };
      expect(read((await past.showStretch(window, signal)).shown.timeline, tiny)).toEqual(read(all, all));
    }
  });
});

it.each(seeds(20))('an export of the random run %i is the same if the timeline drops its events meanwhile', (seed) => {
  const run = stretch(drawRun(seed));
  const events = recordRun(run);
  const write = (maxEvents: number): string => {
    const live = timelineOf(run, events.slice(0, TINY), maxEvents);
    const request = { format: 'ndjson', seed } as const;
    const read = finishSteps(readForExport(live, request));
    live.append(events.slice(TINY));
    const prepared = prepareExport(read, { ...request, filter: { toUs: events[TINY / 2]?.atUs } });
    return 'error' in prepared ? prepared.error : Array.from(prepared.pieces, ({ text }) => text).join('');
  };
  expect(write(TINY)).toBe(write(Number.MAX_SAFE_INTEGER));
});
