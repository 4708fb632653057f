import { describe, expect, it } from 'vitest';
import { drawRun } from '../../../../src/core/sim/fuzz/draw-run.ts';
import {
  type FailingSeed,
  SeedPlan,
  type SeedShare,
  type SeedsPlayed,
} from '../../../../src/core/sim/fuzz/play-seeds.ts';

function found(seed: number): FailingSeed {
  return { seed, failure: { kind: 'error', name: 'one', description: 'One.', atUs: 1, events: 1 }, run: drawRun(seed) };
}

/** As if the share had been played, where the seeds in `failing` fail. */
function played({ from, count }: SeedShare, failing: readonly number[] = []): SeedsPlayed {
  const first = failing.find((seed) => seed >= from && seed < from + count);
  const seeds = first === undefined ? count : first - from + 1;
  return {
    seeds,
    playedUs: seeds * 1_000,
    events: seeds * 10,
    faults: { kill: seeds },
    found: first === undefined ? undefined : found(first),
  };
}

function dealtBy(plan: SeedPlan): SeedShare {
  const share = plan.nextShare();
  if (share === undefined) throw new Error('Nothing was dealt.');
  return share;
}

describe('A seed plan', () => {
  it('assigns each seed once and adds up the results', () => {
    const plan = new SeedPlan(5, 25, 10);
    const shares = [dealtBy(plan), dealtBy(plan), dealtBy(plan)];
    expect(shares).toEqual([
      { from: 5, count: 10 },
      { from: 15, count: 10 },
      { from: 25, count: 5 },
    ]);
    expect(plan.nextShare()).toBeUndefined();
    for (const share of shares) plan.addResult(played(share));
    expect(plan.sum).toEqual({ seeds: 25, playedUs: 25_000, events: 250, faults: { kill: 25 }, found: undefined });
    expect(plan.isDone).toBe(true);
  });

  it('finds the lowest failing seed in any order of results, and assigns no higher seed', () => {
    const plan = new SeedPlan(0, 100, 10);
    const [low, high] = [dealtBy(plan), dealtBy(plan)];
    plan.addResult(played(high, [13]));
    expect(plan.nextShare()).toBeUndefined();
    expect(plan.isDone).toBe(false);
    plan.addResult(played(low, [4]));
    expect(plan.sum.found?.seed).toBe(4);
    expect(plan.isDone).toBe(true);
  });
});
