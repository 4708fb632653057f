import { describe, expect, it } from 'vitest';
import { experiments, settingsOf, playSample, runOfSample } from '../../src/lab/experiments.ts';
import type { LabCase, LabSettings } from '../../src/lab/lab-case.ts';
import { explainDashes, explainGain, noteOf, summarize } from '../../src/lab/summary.ts';
import { loadResultOf } from '../../src/lab/load.ts';
import { playTenure, rateOf } from '../../src/lab/needless-elections.ts';
import { playRun } from '../../src/core/sim/simulator.ts';
import { fullOr } from '../support/scale.ts';

const slowNetwork = { nodes: 5, latencyMs: 3, syncMs: 0.2 };

function measure(one: LabCase | undefined, seeds: number) {
  if (one === undefined) throw new Error('The experiment has no such case.');
  const samples = Array.from({ length: seeds }, (_, place) => playSample(one, place + 1) ?? []).flat();
  return { samples, summary: summarize(one, samples) };
}

describe('The lab', () => {
  it('says why a row has no times, but not before it is measured', () => {
    const row = { type: 'failover', series: '1–5 ms', tookMs: [], withoutLeader: 3, limitMs: 10_000 } as const;
    expect(explainDashes([row], 3)).toMatch(/^With 1–5 ms no leader was elected/);
    expect(explainDashes([row], 2)).toMatch(/no majority/);
    expect(
      explainDashes(
        [
          { ...row, withoutLeader: 0 },
          { ...row, tookMs: [80] },
        ],
        3,
      ),
    ).toBeUndefined();
  });

  it('says that the heartbeat interval is that of the experiment', () => {
    expect(experiments.timeouts.remark).toContain('In this experiment, heartbeats come twice');
  });

  it('measures the own heartbeat interval, also with a usual range of timeouts', () => {
    const own = { ...slowNetwork, ownTimeoutMs: { min: 150, max: 300 }, ownHeartbeatMs: 20 };
    const heartbeats = experiments.timeouts
      .cases(own)
      .slice(2)
      .map((one) => {
        const sample = playSample(one, 1);
        return sample && runOfSample(one, sample)?.config.heartbeatMs;
      });
    expect(heartbeats).toEqual([75, 150, 20]);
  });

  it('crashes a leader, and gives a run that shows the crash and the next election', () => {
    const [one] = experiments.timeouts.cases({ nodes: 3, latencyMs: 0.5, syncMs: 0.2 }).slice(2);
    const { samples } = measure(one, 1);
    const [sample] = samples;
    if (one === undefined || sample?.type !== 'failover') throw new Error('There is no sample.');
    const run = runOfSample(one, sample);
    const events = run === undefined ? [] : playRun(run);
    const lastUs = (type: 'action' | 'became-leader'): number =>
      events.filter(({ event }) => event.type === type).at(-1)?.atUs ?? Number.NaN;
    expect((lastUs('became-leader') - lastUs('action')) / 1_000).toBe(sample.tookMs);
    expect(sample.tookMs).toBeGreaterThan(50);
  });

  it('gives a run that loads the cluster in the same way', () => {
    const [one] = experiments.reads.cases({ nodes: 3, latencyMs: 0.5, syncMs: 0.2 }).slice(-1);
    if (one === undefined) throw new Error('There is no case.');
    const sample = playSample(one, 1);
    if (sample?.type !== 'load') throw new Error('There is no sample.');
    const run = runOfSample(one, sample);
    const ended = (run === undefined ? [] : playRun(run)).filter(({ event }) => event.type === 'request-ended');
    // The measurement lasts 0.1 s. The run also shows the time before it.
    expect(ended.length).toBeGreaterThan(sample.perSecond * 0.1);
  });
});

function measureLoad(
  name: 'reads' | 'size' | 'batching' | 'stragglers',
  settings: LabSettings,
  series: string,
  x: number,
) {
  const cases = experiments[name].cases(settings);
  const { summary } = measure(
    cases.find((one) => one.series === series && one.type === 'load' && one.x === x),
    1,
  );
  if (summary.type !== 'load') throw new Error('The case has no load.');
  return summary;
}

function expectNear(value: number, expected: number): void {
  expect(Math.abs(value / expected - 1), `${value} against ${expected}`).toBeLessThan(0.1);
}

const apart = (latencyMs: number, syncMs = 0.2): LabSettings => ({ nodes: 3, latencyMs, syncMs });

describe('The work of the leader', () => {
  const near = settingsOf('stragglers');
  const compare = (settings: LabSettings) =>
    ['none slow', 'one slow'].map((series) => measureLoad('stragglers', settings, series, 5));

  it('explains the gain from a slow follower, which is gone if the leader has time to spare', () => {
    expect(explainGain(compare(near))).toMatch(/^5 nodes are faster .* 5\.0 messages .* leaves 4\.1\.$/);
    const distant = compare(apart(2));
    expectNear(distant[1]?.perSecond ?? 0, distant[0]?.perSecond ?? 0);
    expect(explainGain(distant)).toBeUndefined();
  });

  it('limits a slow leader of three nodes to one write in three messages of 1 ms', () => {
    const summary = measureLoad('stragglers', near, 'the leader slow', 3);
    expectNear(summary.perSecond, 1_000 / 3);
    expect(noteOf(summary)).toBe('');
  });

  it('is one message and one round trip for a write to a single node', () => {
    const { p50Ms, leaderWork } = measureLoad('size', apart(20), '0 % reads', 1);
    expectNear(p50Ms, 40);
    expectNear(leaderWork?.messages ?? 0, 1);
  });
});

describe('The lab with distant nodes or slow disks', () => {
  it.each(fullOr([35, 110], [110]))(
    'fills each row of reads at %i ms, and a lease saves one to two round trips',
    { tags: 'slow' },
    (latencyMs) => {
      const notes = experiments.reads.cases(apart(latencyMs)).map((one) => noteOf(measure(one, 1).summary));
      expect(notes).toEqual(Array.from({ length: 16 }, () => ''));
      const medianMs = (series: string): number => measureLoad('reads', apart(latencyMs), series, 100).p50Ms;
      const saved = (medianMs('read index') - medianMs('lease')) / (2 * latencyMs);
      expect(saved).toBeGreaterThanOrEqual(1);
      expect(saved).toBeLessThanOrEqual(2);
    },
  );

  it.each([
    ['size', '0 % reads', 3, 75, 32, 2],
    ['size', '0 % reads', 7, 75, 32, 2],
    ['batching', 'batches', 1, 75, 1, 2],
    ['batching', 'one entry a message', 16, 75, 16, 2],
    ['reads', 'through the log', 100, 20, 32, 2],
    ['reads', 'lease', 100, 20, 32, 1],
    ['reads', 'lease', 100, 10_000, 32, 1],
  ] as const)('agrees with arithmetic in %s, %s, %i at %i ms', (name, series, x, latencyMs, clients, roundTrips) => {
    const { p50Ms, perSecond } = measureLoad(name, apart(latencyMs), series, x);
    expectNear(p50Ms, roundTrips * 2 * latencyMs);
    expectNear(perSecond, (clients * 1_000) / (roundTrips * 2 * latencyMs));
  });

  it('needs two to three round trips for a read index at 20 ms, and more at a follower', () => {
    const { p50Ms, perSecond } = measureLoad('reads', apart(20), 'read index', 100);
    expect(p50Ms).toBeGreaterThan(80);
    expect(p50Ms).toBeLessThan(120);
    expectNear(perSecond, 32_000 / p50Ms);
    expect(measureLoad('reads', apart(20), 'follower', 100).p50Ms).toBeGreaterThan(120);
  });

  it('needs one sync for a write to a slow disk', () => {
    expectNear(measureLoad('batching', apart(0, 1_000), 'batches', 1).p50Ms, 1_000);
  });

  it('reads from São Paulo in 118 ms and writes in 193 ms, with the leader in Washington', () => {
    expectNear(measureLoad('reads', settingsOf('regions'), 'lease', 100).p50Ms, 118);
    expectNear(measureLoad('reads', settingsOf('regions'), 'lease', 0).p50Ms, 193);
  });

  it.each(['pre-vote', 'disk'] as const)('elects a leader in each row of %s at 1000 ms', (name) => {
    for (const one of experiments[name].cases(apart(1_000, 1_000))) {
      expect(measure(one, 5).summary).toMatchObject({ withoutLeader: 0 });
    }
  });

  it('counts the wait for the lease of the crashed leader', () => {
    const { summary } = measure(experiments.timeouts.cases({ ...apart(1), ownLeaseMs: 3_000 }).at(-1), 1);
    expectNear(summary.type === 'failover' ? (summary.tookMs[0] ?? 0) : 0, 3_000);
  });

  it('says when a row has too few requests, or failed ones', () => {
    const sample = { type: 'load', seed: 1, ...loadResultOf([5, 6], 1, 100) } as const;
    const [note] = experiments.reads.cases(apart(1)).map((one) => noteOf(summarize(one, [sample])));
    expect(note).toBe('too few requests (2 a cluster); times leave out failed requests (1)');
  });
});

function measureRate(timeoutMs: number, seeds: number) {
  const settings = { ...apart(0.5), electionTimeoutMs: { min: timeoutMs, max: 2 * timeoutMs }, preVote: false };
  return rateOf(Array.from({ length: seeds }, (_, seed) => playTenure(settings, seed) ?? []).flat());
}

describe('Needless elections', () => {
  it('are about as frequent as stalls that outlast the timeout', () => {
    // Each of the three nodes stalls for more than 20 ms 180 times an hour.
    const rate = measureRate(20, 80);
    expect(rate?.seen).toBeGreaterThan(5);
    expect(rate?.perHour).toBeGreaterThan(90);
    expect(rate?.perHour).toBeLessThan(540);
  });

  it('have an upper bound if the timeout outlasts all stalls', () => {
    expect(measureRate(3_000, 2)).toEqual({ seen: 0, hours: 0.25, perHour: 12 });
  });
});
