import { HOUR_US, pluralize } from '../../core/base/text.ts';

interface TimeTick {
  readonly atUs: number;
  readonly text: string;
}

const MAX_STEPS = 5.5;
const DAY_US = 24 * HOUR_US;

/** Each unit serves an axis that is at least `fromUs` long. Its steps are then whole numbers. */
const largeUnits = [
  { fromUs: 5 * DAY_US, unitUs: DAY_US, name: (count: number) => pluralize(count, 'day') },
  { fromUs: 5 * HOUR_US, unitUs: HOUR_US, name: (count: number) => `${count} h` },
  { fromUs: HOUR_US, unitUs: 60_000_000, name: (count: number) => `${count} min` },
];
const seconds = { unitUs: 1_000_000, name: (count: number) => `${count} s` };

/** The labels of an axis of time, at round moments. An axis that begins late counts from its start, because a label has little room. */
export function listTimeTicks(fromUs: number, toUs: number): readonly TimeTick[] {
  const lengthUs = toUs - fromUs;
  const { unitUs, name } = largeUnits.find((unit) => lengthUs >= unit.fromUs) ?? seconds;
  const powerUs = Math.max(1, Math.round(unitUs * 10 ** Math.floor(Math.log10(lengthUs / 5 / unitUs))));
  const stepUs =
    [1, 2, 5].map((factor) => factor * powerUs).find((step) => lengthUs / step <= MAX_STEPS) ?? 10 * powerUs;
  const zeroUs = fromUs < HOUR_US ? 0 : fromUs;
  const ticks: TimeTick[] = [];
  for (let us = Math.ceil((fromUs - zeroUs) / stepUs) * stepUs; zeroUs + us <= toUs; us += stepUs) {
    ticks.push({ atUs: zeroUs + us, text: (zeroUs > 0 ? '+' : '') + name(us / unitUs) });
  }
  return ticks;
}
