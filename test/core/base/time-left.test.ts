import { expect, it } from 'vitest';
import { describeTimeLeft, TimeLeft } from '../../../src/core/base/time-left.ts';

/** The estimate after each second, in seconds. */
function estimate(seconds: number, shareAt: (second: number) => number): readonly (number | undefined)[] {
  const timeLeft = new TimeLeft();
  return Array.from({ length: seconds + 1 }, (_, second) => {
    const leftMs = timeLeft.estimateMs(shareAt(second), second * 1_000);
    return leftMs === undefined ? undefined : Math.round(leftMs / 1_000);
  });
}

it('A job of four hours has an estimate after five seconds', () => {
  expect(estimate(6, (second) => second / 14_400).slice(4)).toEqual([undefined, 14_395, 14_395]);
});

it('Only a job of more than a minute has an estimate, and keeps it to its end', () => {
  expect(new Set(estimate(59, (second) => second / 59))).toEqual(new Set([undefined]));
  expect(estimate(61, (second) => second / 61).slice(5)).not.toContain(undefined);
});

it('A part of the run that took no time does not shorten the estimate', () => {
  expect(estimate(10, (second) => (second === 0 ? 0 : 0.99 + second / 100_000)).at(-1)).toBe(990);
});

/** The estimates of a job of `seconds` that stands still for an hour after its tenth second, in seconds. */
function estimateWithPause(seconds: number): readonly (number | undefined)[] {
  const timeLeft = new TimeLeft();
  return Array.from({ length: 30 }, (_, second) => {
    const leftMs = timeLeft.estimateMs(second / seconds, (second + (second > 10 ? 3_600 : 0)) * 1_000);
    return leftMs === undefined ? undefined : Math.round(leftMs / 1_000);
  });
}

it('A pause, as of a frozen tab or a machine that sleeps, does not make a short job long', () => {
  expect(new Set(estimateWithPause(30))).toEqual(new Set([undefined]));
});

it('A pause does not lengthen the estimate', () => {
  const estimates = estimateWithPause(600);
  expect(Math.max(...estimates.map((seconds) => seconds ?? 0))).toBe(595);
  expect(estimates.at(-1)).toBe(574);
});

it('A job whose steps are all slow has an estimate', () => {
  const timeLeft = new TimeLeft();
  expect([0, 1, 2].map((step) => timeLeft.estimateMs(step / 16, step * 20_000)).at(-1)).toBe(280_000);
});

it('A job that does not advance has no estimate', () => {
  expect(estimate(100, () => 0).at(-1)).toBeUndefined();
});

it('A second job does not inherit the estimate of the first', () => {
  const estimates = estimate(30, (second) => (second < 10 ? second / 1_000 : (second - 10) / 20));
  expect(new Set(estimates.slice(10))).toEqual(new Set([undefined]));
});

it.each([
  [59, 'less than a minute'],
  [61, 'about 1 minute'],
  [5_300, 'about 88 minutes'],
  [14_000, 'about 4 hours'],
  [260_000, 'about 3 days'],
])('%d seconds are %s', (seconds, words) => {
  expect(describeTimeLeft(seconds * 1_000)).toBe(words);
});
