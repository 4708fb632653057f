import { describe, expect, it } from 'vitest';
import { measurementOf } from '../../src/lab/answers/answer.ts';
import { experiments, playSample, runOfSample, settingsOf, withRegions } from '../../src/lab/experiments.ts';
import { answerRandomness, compareWithPaper, paperGraphs } from '../../src/lab/figure-16.ts';
import type { LabCase } from '../../src/lab/lab-case.ts';
import { explainDashes, summarize, tableOf } from '../../src/lab/summary.ts';
import { playRun } from '../../src/core/sim/simulator.ts';

const paper = settingsOf('thesis');
const seedsTo = (length: number): number[] => Array.from({ length }, (_, place) => place + 1);
const measure = (one: LabCase, seeds: number) =>
  summarize(
    one,
    seedsTo(seeds).flatMap((seed) => playSample(one, seed) ?? []),
  );

function caseOf(range: string, settings = paper): LabCase {
  const one = experiments.thesis.cases(settings).find(({ series }) => series === `${range} ms`);
  if (one === undefined) throw new Error(`There is no series ${range} ms.`);
  return one;
}

/** Reads a trial from the run that a person watches. */
function replay(one: LabCase, seed: number) {
  const sample = playSample(one, seed);
  const run = sample && runOfSample(one, sample);
  if (run === undefined || sample?.type !== 'failover' || sample.failover === undefined) {
    throw new Error('No leader crashed.');
  }
  const { leader, crashedUs, tookUs } = sample.failover;
  const logs = new Map<string, number>();
  const events = playRun(run, ({ nodes }) => {
    for (const [id, { core }] of nodes) if (id !== leader && core.term === 1) logs.set(id, core.durableIndex);
  });
  const heartbeats = events
    .flatMap(({ actor, atUs, event }) =>
      actor === leader && event.type === 'message-sent' && event.message.type === 'append-entries'
        ? { atUs, ...event }
        : [],
    )
    .slice(-logs.size);
  const after = events.filter(({ atUs }) => atUs >= crashedUs);
  const candidates = after.filter(({ event }) => event.type === 'became-candidate');
  const elected = after.find(({ event }) => event.type === 'became-leader');
  return { crashedUs, tookUs, logs, heartbeats, after, candidates, elected };
}

describe('The experiment of Figure 16', () => {
  it('has the ranges of both graphs, also on a network that takes the whole broadcast time', () => {
    const cases = experiments.thesis.cases({ ...paper, latencyMs: 7.5 });
    expect(paperGraphs.map(({ places }) => places.map((place) => cases[place]?.series).join(', '))).toEqual([
      '150–150 ms, 150–151 ms, 150–155 ms, 150–175 ms, 150–200 ms, 150–300 ms',
      '12–24 ms, 25–50 ms, 50–100 ms, 100–200 ms, 150–300 ms',
    ]);
  });

  it.each([
    ['the machines of the paper', paper],
    ['nine nodes', { ...paper, nodes: 9 }],
    ['no delays', { nodes: 3, latencyMs: 0, syncMs: 0 }],
    ['slow disks', { ...paper, syncMs: 1_000 }],
    ['regions', withRegions(paper, settingsOf('regions').regions)],
  ])('gives each follower a log of another length, with %s', (_, settings) => {
    for (const one of experiments.thesis.cases(settings).slice(5, 7)) {
      for (const seed of seedsTo(5)) expect(new Set(replay(one, seed).logs.values()).size).toBe(settings.nodes - 1);
    }
  });

  it('lets all four followers campaign, but only the two with the longest logs win', () => {
    const trials = seedsTo(40).map((seed) => replay(caseOf('150–300'), seed));
    expect(new Set(trials.map(({ logs, candidates }) => logs.get(candidates[0]?.actor ?? ''))).size).toBe(4);
    expect(new Set(trials.map(({ logs, elected }) => logs.get(elected?.actor ?? '')))).toEqual(new Set([3, 4]));
    for (const { elected, crashedUs, tookUs = 0 } of trials) expect(elected?.atUs).toBe(crashedUs + tookUs);
  });

  it('restarts all timers with one heartbeat, so that without randomness each vote splits for 10 s', () => {
    const { heartbeats, candidates, after, tookUs } = replay(caseOf('150–150'), 1);
    expect(new Set(heartbeats.map(({ atUs }) => atUs)).size).toBe(1);
    for (const { to, dueUs } of heartbeats) {
      expect(candidates.find(({ actor }) => actor === to)?.atUs).toBe(dueUs + 150_000);
    }
    expect(new Set(after.flatMap(({ event }) => (event.type === 'vote-cast' ? event.rule : [])))).toEqual(
      new Set(['vote-taken']),
    );
    expect([4 * 66, 4 * 67]).toContain(candidates.length);
    expect(tookUs).toBeUndefined();
  });

  it('crashes the leader uniformly within the heartbeat interval', () => {
    const shares = seedsTo(200)
      .map((seed) => replay(caseOf('150–300'), seed))
      .map(({ crashedUs, heartbeats }) => (crashedUs - (heartbeats[0]?.atUs ?? 0)) / 75_000)
      .sort((one, other) => one - other);
    expect(shares.at(-1)).toBeLessThan(1);
    // The Kolmogorov–Smirnov test at a level of 1 %.
    expect(Math.max(...shares.map((share, place) => Math.abs(share - place / 200)))).toBeLessThan(
      1.63 / Math.sqrt(200),
    );
  });

  it('elects a single candidate in about the broadcast time of 15 ms', () => {
    const timesUs = seedsTo(40)
      .map((seed) => replay(caseOf('150–300'), seed))
      .flatMap(({ candidates: [first, second], elected }) =>
        first && elected && !second ? elected.atUs - first.atUs : [],
      );
    expect(timesUs.length).toBeGreaterThan(5);
    for (const us of timesUs) expect(Math.abs(us - 15_000)).toBeLessThanOrEqual(3_100);
  });

  it('answers that more randomness elects a leader sooner', () => {
    const cases = ['150–150', '150–155', '150–200'].map((range) => caseOf(range));
    const summaries = cases.map((one) => measure(one, 20));
    expect(answerRandomness(measurementOf(cases, summaries))).toMatch(
      /^On 5 idle nodes, .* over 10 s if all timeouts are equal, (1,\d|[5-9])\d\d ms if they vary by 5 ms,? and 1\d\d ms if they vary by 50 ms\.$/,
    );
    expect(explainDashes(summaries, 5)).toMatch(/^A dash .* cut off/);
  });

  it('gives no time for a figure that depends on a trial that was cut off', () => {
    const one = caseOf('12–24');
    const summary = summarize(
      one,
      [20, 30, 40, undefined].map((tookMs, seed) => ({ type: 'failover', seed, tookMs, failover: undefined })),
    );
    expect(tableOf([summary])[1]?.join()).toMatch(/^12–24 ms,4,40,-,-,-,1,.*1 cut off after 10 s$/);
    expect(compareWithPaper(measurementOf([one], [summary]))).toMatch(/mean: cut off.*worst: cut off/);
  });
});
