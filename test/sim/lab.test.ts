import { describe, expect, it } from 'vitest';
import { experiments, type LabCase, playSample, runOfSample } from '../../src/sim/lab/experiments.ts';
import { explainDashes, summarize } from '../../src/sim/lab/summary.ts';
import { playRun } from '../../src/sim/simulator.ts';

/** The network of the thesis' experiment was slow: with 0.5 ms, candidates of 150 to 155 ms would seldom split the vote. */
const slowNetwork = { nodes: 5, latencyMs: 3, syncMs: 0.2 };

function measure(one: LabCase | undefined, seeds: number) {
  if (one === undefined) throw new Error('The experiment has no such case.');
  const samples = Array.from({ length: seeds }, (_, place) => playSample(one, place + 1) ?? []).flat();
  return { samples, summary: summarize(one, samples) };
}

describe('The lab', () => {
  it('says why a row has no times, but not before it is measured', () => {
    const row = { type: 'failover', series: '1–5 ms', tookMs: [], withoutLeader: 3 } as const;
    expect(explainDashes([row])).toMatch(/^With 1–5 ms no leader was elected within 10 s/);
    expect(
      explainDashes([
        { ...row, withoutLeader: 0 },
        { ...row, tookMs: [80] },
      ]),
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

  it('finds that 150 to 200 ms elect a leader sooner than 150 to 155 ms, as in Figure 16 of the paper', () => {
    const [little, more] = experiments.thesis.cases(slowNetwork).map((one) => measure(one, 60).summary);
    const medianOf = (summary: typeof little): number =>
      summary?.type === 'failover' ? (summary.tookMs[Math.floor(summary.tookMs.length / 2)] ?? Infinity) : Infinity;
    expect(medianOf(more)).toBeLessThan(medianOf(little) * 0.8);
  });

  it('finds that one slow follower costs nothing, and a majority of them slows all writes', () => {
    const cases = experiments.stragglers.cases({ nodes: 5, latencyMs: 0.5, syncMs: 0.2 });
    const perSecond = ['none slow', 'one slow', 'a majority slow'].map((series) => {
      const { summary } = measure(
        cases.find((one) => one.series === series && one.type === 'load' && one.x === 5),
        1,
      );
      return summary.type === 'load' ? summary.perSecond : Number.NaN;
    });
    const [none = 0, one = 0, majority = 0] = perSecond;
    expect(one).toBeGreaterThan(none * 0.8);
    expect(majority).toBeLessThan(none * 0.5);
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
