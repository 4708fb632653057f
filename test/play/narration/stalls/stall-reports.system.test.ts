import { describe, expect, it } from 'vitest';
import type { Action } from '../../../../src/core/run/action.ts';
import { recordRun } from '../../../../src/core/sim/simulator.ts';
import { excerptOf } from '../../../../src/core/timeline/export/excerpt.ts';
import { readWhole } from '../../../../src/core/timeline/export/read-whole.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { LiveEpisodes } from '../../../../src/play/narration/episodes/live-episodes.ts';
import { exportTimeline } from '../../../../src/play/reports/formats.ts';
import { createReport } from '../../../../src/play/reports/report.ts';
import { finish, reportOn } from '../../../support/reported.ts';
import {
  delay,
  disk,
  lineOf,
  listStallSentences,
  load,
  runOf,
  slowFollowers,
  type Step,
  underLoad,
  write,
} from './stall-runs.ts';

const replies = [
  { from: 'n1', to: 'n2' },
  { from: 'n3', to: 'n2' },
];
const heal: Action = { type: 'heal', links: undefined };
const setLinks = (quality: object, links?: typeof replies): Action => ({ type: 'set-links', links, quality });
const slowNode = (meanMs: number): Action => ({ type: 'set-handling', nodes: ['n2'], delay: delay(meanMs) });

describe('A report', () => {
  it.each([
    ['slow followers’ disks', slowFollowers, '6.08 s', 8, 'n1 and n3 waited 6.00 s for their disks.'],
    ['a slow leader', underLoad(slowNode(300), slowNode(0)), '6.08 s', 8, 'In that time, n2 was slow.'],
    [
      'slow replies',
      underLoad(setLinks({ latency: delay(6_000) }, replies), setLinks({ latency: delay(18) })),
      '11.98 s',
      16,
      'In that time, links were slow.',
    ],
    [
      'a heavy loss',
      underLoad(setLinks({ loss: 0.6 }), setLinks({ loss: 0 })),
      '6.19 s',
      8,
      'In that time, links were lossy.',
    ],
  ])(
    'tells the stall under %s in its title, its summary and the episode of the fault',
    (_, run, length, unknown, why) => {
      const { report } = reportOn(run);
      const stalled = `Writes stalled at 3.00 s: none was acknowledged for ${length}.`;
      expect(report.title).toContain(`, writes stalled for ${length}, `);
      expect(lineOf(report, 'Outages')).toMatch(
        new RegExp(`^${stalled} In that time, ${unknown} writes ended with an unknown outcome\\. `),
      );
      expect(lineOf(report, 'Outages')).not.toMatch(/no outage|Writes stopped/);
      expect(lineOf(report, 'Faults')).toMatch(/ at 3\.00 s, until 9\.00 s\.$/);
      expect(listStallSentences(report)).toEqual([`3. ${stalled} ${why}`]);
    },
  );

  it('tells only the outage of a plain failover', () => {
    const { report } = reportOn(underLoad({ type: 'kill', node: 'n2' }, { type: 'revive', node: 'n2' }));
    expect(report.title).toBe('The leader was killed, and no acknowledged write was lost');
    expect(lineOf(report, 'Outages')).toBe('Writes stopped once, for 767 ms.');
    expect(listStallSentences(report)).toEqual([]);
  });

  it('blames the disk of the leader only while the majority needs it', () => {
    const run = underLoad(disk(['n2'], 10_000), disk(['n2'], 3));
    expect(lineOf(reportOn(run).report, 'Outages')).toBe(
      'The first leader was ready at 0.22 s. After that, there was no outage.',
    );
    const actions = [{ atUs: 500_000, action: { type: 'kill', node: 'n1' } } as const, ...run.actions];
    expect(listStallSentences(reportOn({ ...run, actions }).report).join()).toMatch(
      / n2 waited 10\.00 s for its own disk\.$/,
    );
  });

  it('does not blame a slow disk that the majority can do without', () => {
    const steps: Step[] = [[500, disk(['n1'], 3_000)], [500, slowNode(1_200)], write(1_000)];
    const told = listStallSentences(reportOn(runOf(3_400, steps)).report).join();
    expect(told).toMatch(/In that time, the disk of n1 was slow, and n2 was slow\.$/);
  });

  it('keeps the words for a stall, whatever happens after its last outcome', () => {
    const steps: Step[] = [[1_000, setLinks({ latency: delay(6_000) }, replies)], write(1_100), write(2_000)];
    const tell = (more: Step[]) => listStallSentences(reportOn(runOf(12_000, [...steps, ...more])).report);
    expect(tell([]).join()).toMatch(/links were slow\.$/);
    expect(tell([[9_000, { type: 'kill', node: 'n2' }]])).toEqual(tell([]));
  });

  it('does not blame attempts at a node while that node was the leader', () => {
    const run = underLoad(setLinks({ latency: delay(6_000) }, replies), { type: 'kill', node: 'n2' });
    expect(listStallSentences(reportOn(run).report).join()).toMatch(/In that time, .*links were slow/);
  });

  it('counts the failed writes for a named node within the stall, but none after it', () => {
    const named = [1_500, 5_300].map((atMs) => write(atMs, { node: 'n1' }));
    const { report } = reportOn(runOf(8_000, [[500, disk(['n1', 'n3'], 60_000)], write(1_000), ...named]));
    expect(lineOf(report, 'Outages')).toContain('In that time, 1 write failed and 1 ended with an unknown outcome.');
  });

  it('ends a slowdown when another setting replaces it', () => {
    const steps = [100, 6_000, 10].map((ms, place): Step => [1_000 * (place + 1), disk(['n1'], ms)]);
    expect(lineOf(reportOn(runOf(4_000, steps)).report, 'Faults')).toMatch(
      /100 ms at 1\.00 s, until 2\.00 s; .* 6,000 ms at 2\.00 s, until 3\.00 s\.$/,
    );
  });

  it('tells the longest stall of an episode, counts the others, and says when a link stopped flapping', () => {
    const { report } = reportOn(underLoad({ type: 'flap', links: replies, downMs: 1_500, upMs: 100 }, heal));
    expect(listStallSentences(report)).toEqual([
      '3. Writes stalled at 6.15 s: none was acknowledged for 1.59 s. In that time, links went down and up. 3 other stalls took 4.27 s in total.',
    ]);
    expect(lineOf(report, 'Faults')).toMatch(/, until 9\.00 s\.$/);
  });

  it('gives no end for a fault that goes on at one node, and a lower bound for a stall that lasts', () => {
    const { report } = reportOn({ ...underLoad(disk(['n1', 'n3'], 60_000), disk(['n1'], 3)), untilUs: 10_000_000 });
    expect(lineOf(report, 'Faults')).toMatch(/ at 3\.00 s\.$/);
    expect(report.title).toMatch(/writes stalled for at least 7\.00 s/);
  });

  it('begins its outages with one that is longer than the stall', () => {
    const steps: Step[] = [
      [500, disk(['n1', 'n3'], 1_500)],
      write(1_000),
      [4_000, { type: 'power-failure', nodes: ['n1', 'n3'], clients: false }],
    ];
    expect(lineOf(reportOn(runOf(9_000, steps)).report, 'Outages')).toMatch(
      /^No leader was ready with a majority for the last 5\.00 s\..* Writes stalled at 1\.00 s/,
    );
  });

  it('shows in its title whether pre-vote has helped', () => {
    const steps: Step[] = [
      [1_000, { type: 'set-timing', nodes: ['n3'], electionTimeoutMs: { min: 2_000, max: 3_000 } }],
      [
        2_000,
        {
          type: 'cut',
          links: [
            { from: 'n1', to: 'n2' },
            { from: 'n2', to: 'n1' },
          ],
        },
      ],
      [12_000, heal],
    ];
    const [without, helped] = [{}, { preVote: true, checkQuorum: true }].map(
      (settings) => reportOn(runOf(14_000, steps, settings)).report,
    );
    expect(without?.title).toMatch(/writes stopped for \d\.\d\d s in total/);
    expect(helped?.title).not.toMatch(/writes/);
    expect(helped && lineOf(helped, 'Outages')).toMatch(/there was no outage\.$/);
  });

  it('names the slowest success of an episode in which a write still waits', () => {
    const { report } = reportOn(
      runOf(8_000, [
        [1_000, load],
        [2_000, disk(['n1', 'n2', 'n3'], 150)],
      ]),
    );
    expect(report.episodes.at(-1)?.sentences.at(-1)).toMatch(
      /still waited at the end\. The slowest success took \d+ ms\.$/,
    );
  });

  it('draws the stall in its overview and in its chart', () => {
    const { timeline } = reportOn(slowFollowers);
    const textOf = (format: 'html' | 'markdown') =>
      [...exportTimeline(timeline, { format, seed: 1, untilUs: slowFollowers.untilUs })]
        .map(({ text }) => text)
        .join('');
    expect(textOf('html')).toMatch(/<rect class="stall" x="16\.6%" width="33\.8%"[^>]*><title>Stall: 6\.08 s/);
    expect(textOf('markdown')).toContain('stall :crit, done, 1970-01-01T00:00:02.995, 1970-01-01T00:00:09.071');
  });

  it('keeps the start of a stall that began before the chosen time, and leaves out one that had ended', () => {
    expect(lineOf(reportOn(slowFollowers, { fromUs: 5e6 }).report, 'Outages')).toMatch(
      /^Writes stalled at 3\.00 s: .* 6\.08 s/,
    );
    expect(lineOf(reportOn(slowFollowers, { fromUs: 10e6 }).report, 'Outages')).toBe('There was no outage.');
  });
});

it.each([
  ['follows the run', 200],
  ['reads the archive, as after a reload', Infinity],
])('Timeline tells a stall as the report does, if it %s and the events are dropped', (_, pieceEvents) => {
  const events = recordRun(slowFollowers);
  const timeline = new Timeline(slowFollowers.config, { maxEvents: 1_000 });
  const live = new LiveEpisodes(timeline, { origin: 'simulator' });
  for (let from = 0; from < events.length; from += pieceEvents) {
    timeline.append(events.slice(from, from + pieceEvents));
    live.advance(() => true);
    live.list();
  }
  const expected = listStallSentences(reportOn(slowFollowers).report);
  const report = finish(createReport(excerptOf(finish(readWhole(timeline)), {}, { seed: 1 })));
  const episodes = live.list().map((one, place) => ({ number: place + 1, ...live.tell(one, false) }));
  expect(timeline.viewAfter(timeline.first).atUs).toBeGreaterThan(10e6);
  expect(listStallSentences(report)).toEqual(expected);
  expect(listStallSentences({ episodes } as never)).toEqual(expected);
});
