import { describe, expect, it, vi } from 'vitest';
import { drawRun } from '../../../src/core/sim/fuzz/draw-run.ts';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import type { TimelineEvent } from '../../../src/core/timeline/events/event.ts';
import { excerptOf } from '../../../src/core/timeline/export/excerpt.ts';
import type { Provenance } from '../../../src/core/timeline/export/provenance.ts';
import { MAX_EPISODES } from '../../../src/play/narration/episodes/episodes.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { createReport } from '../../../src/play/reports/report.ts';
import type { Action, TimedAction } from '../../../src/core/run/action.ts';
import { defaultRunConfig, type Run } from '../../../src/core/run/run.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { finish, reportOn } from '../../support/reported.ts';

const simulated: Provenance = { origin: 'simulator' };
const at = (ms: number, action: Action): TimedAction => ({ atUs: ms * 1_000, action });
const write = (ms: number): TimedAction =>
  at(ms, { type: 'request', client: 'c1', requestId: `r${ms}`, operation: { type: 'set', key: 'x', value: `${ms}` } });

/** With this seed n5 is the first leader. */
function runOf(actions: readonly TimedAction[], untilMs: number): Run {
  return { ...drawRun(1), seed: 77, config: defaultRunConfig, actions, untilUs: untilMs * 1_000 };
}

const tour = runOf(
  [
    ...[500, 700, 900, 1_100].map(write),
    at(1_400, { type: 'kill', node: 'n5' }),
    at(2_200, { type: 'revive', node: 'n5' }),
    ...[2_500, 2_800, 3_100, 3_400, 3_700].map(write),
  ],
  4_000,
);

/** Appends events in pieces, as frames do. */
function follow(
  timeline: Timeline,
  events: readonly TimelineEvent[],
  size: number,
  provenance = simulated,
  look?: (live: LiveEpisodes) => void,
): LiveEpisodes {
  const live = new LiveEpisodes(timeline, provenance);
  for (let from = 0; from < events.length; from += size) {
    timeline.append(events.slice(from, from + size));
    live.advance(() => true);
    look?.(live);
  }
  return live;
}

function tellLive(live: LiveEpisodes) {
  return live.list().map((episode) => ({ firstIndex: episode.firstIndex, ...live.tell(episode, false) }));
}

function tellReported(timeline: Timeline, provenance = simulated) {
  const { episodes } = finish(createReport(excerptOf(timeline, {}, { seed: 0, provenance })));
  return episodes.map(({ firstIndex, title, label, time, sentences }) => ({
    firstIndex,
    title,
    label,
    time,
    sentences,
  }));
}

describe('Live episodes', () => {
  it('are those of the report at each moment, also when writes begin to be told together', () => {
    const timeline = new Timeline(tour.config);
    const live = follow(timeline, recordRun(tour), 97, simulated, (now) =>
      expect(tellLive(now)).toEqual(tellReported(timeline)),
    );
    expect(reportOn(tour).report.episodes).toMatchObject(tellLive(live));
    expect(
      tellLive(live)
        .slice(-2)
        .map(({ title }) => title),
    ).toEqual(['4 writes are committed', 'x=3700 is committed']);
  });

  it.each([
    [1, 'simulator', 13],
    [7, 'simulator', 1_000_000],
    [26, 'simulator', 300],
    [6, 'real', 50],
    [3, 'program', 50],
  ] as const)('are those of the report on the random run %i of the origin %s', (seed, origin, size) => {
    const run = drawRun(seed);
    const timeline = new Timeline(run.config);
    expect(tellLive(follow(timeline, recordRun(run), size, { origin }))).toEqual(tellReported(timeline, { origin }));
  });

  it('call nothing failed or ended that can still succeed', () => {
    const said = new Set<string>();
    follow(new Timeline(tour.config), recordRun(tour), 1, simulated, (live) => {
      for (const episode of live.list().slice(-1)) {
        const { title, sentences } = live.tell(episode, true);
        for (const text of [title, ...sentences]) said.add(text);
      }
    });
    expect([...said].filter((text) => /the end|no node wins|won none\./.test(text))).toEqual([]);
    expect([...said]).toEqual(
      expect.arrayContaining([
        'x=500 has no answer yet.',
        'n5 is killed, and an election begins',
        'No leader has a majority now.',
      ]),
    );
  });

  it('do not say that the nodes of a real cluster start when the page first hears of them', () => {
    const live = follow(new Timeline(tour.config), recordRun(runOf([], 10)), 100, { origin: 'real' });
    expect(tellLive(live).map(({ title }) => title)).toEqual(['The recording begins']);
  });

  it('stay when their events are dropped, also if those were dropped unread', () => {
    const events = recordRun(tour);
    const short = (): Timeline => new Timeline(tour.config, { maxEvents: 1_000 });
    expect(reportOn(tour).report.episodes).toMatchObject(tellLive(follow(short(), events, 100)));
    expect(tellLive(follow(short(), events, events.length))).toEqual(tellLive(follow(short(), events, 100)));
  });

  it('begin after the events that even the archive has dropped', () => {
    const events = recordRun(tour);
    const timeline = new Timeline(tour.config, { maxEvents: 1_000, maxArchivedEvents: 100 });
    const [first] = tellLive(follow(timeline, events, events.length));
    expect(timeline.archive.start.index).toBeGreaterThan(0);
    expect(first?.firstIndex).toBe(timeline.archive.start.index);
  });

  it('tell a violation that the checks find after its episode has ended', () => {
    const timeline = new Timeline(tour.config);
    const live = follow(timeline, recordRun(tour), 100);
    const { revision } = live;
    timeline.outline.addViolation({ atUs: 0, index: 3, property: 'Election Safety', description: 'Two leaders.' });
    expect(live.revision).toBeGreaterThan(revision);
    expect(tellLive(live)[0]?.title).toBe('n5 wins the first election; safety is violated');
  });

  it('keep their numbers beyond the limit, and read only new events however many there are', () => {
    const count = MAX_EPISODES + 10;
    const actions = Array.from({ length: count }, (_, place) =>
      at(500 + 6 * place, { type: place % 2 === 0 ? 'pause' : 'resume', node: 'n1' }),
    );
    const events = recordRun(runOf(actions, 7_500));
    const timeline = new Timeline(defaultRunConfig);
    const live = follow(timeline, events.slice(0, -50), 200);
    expect(live.list()).toHaveLength(MAX_EPISODES);
    expect(live.firstNumber + MAX_EPISODES - 1).toBe(count + 1);
    const { revision } = live;
    const slice = vi.spyOn(timeline, 'slice');
    timeline.append(events.slice(-50));
    live.advance(() => true);
    expect(slice.mock.calls.map(([from]) => from)).toEqual([events.length - 50]);
    expect(live.revision).toBe(revision);
  });
});
