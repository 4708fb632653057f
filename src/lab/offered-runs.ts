import { loadRate, MAX_LOAD_RATE } from '../core/run/load.ts';
import type { LabCase, LabSample } from './lab-case.ts';
import { loadOf } from './load.ts';

/** Returns false if the case has a larger load than a run may have. */
export function isPlayable(one: LabCase): boolean {
  return one.type === 'failover' || loadRate(loadOf(one.settings)) <= MAX_LOAD_RATE;
}

/** The samples that show the result of a case and have a run: for crashes the median and the worst. */
export function listOffers(
  one: LabCase,
  samples: readonly LabSample[],
): readonly (readonly [label: string, sample: LabSample])[] {
  const [first] = samples;
  if (first === undefined || !isPlayable(one)) return [];
  if (one.type === 'load') return [['loaded', first]];
  const timeOf = (sample: LabSample): number => (sample.type === 'failover' ? sample.tookMs : 0) ?? Number.MAX_VALUE;
  const inOrder = samples.toSorted((sample, other) => timeOf(sample) - timeOf(other));
  return Object.entries({ typical: 0.5, slow: 1 }).flatMap(([label, share]) => {
    const sample = inOrder[Math.floor((inOrder.length - 1) * share)];
    // A cluster that never had a leader has no crash to watch.
    return sample?.type === 'failover' && sample.failover !== undefined ? [[label, sample] as const] : [];
  });
}
