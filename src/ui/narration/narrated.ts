import { measuredRoundTrips } from '../../cluster/measured-round-trips.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import type { Origin } from '../../timeline/events/origin.ts';
import type { Playground } from '../state/store.ts';

/** The parts of the playground from which all words follow. So the past and exported pictures have the same words as the present. */
export type Narrated = Pick<Playground, 'view' | 'config' | 'shownUs' | 'clock' | 'timeline' | 'challenge' | 'stepped'>;

export function situationOf({ timeline, view, config, shownUs, clock }: Narrated): Situation {
  const { real, file, program } = clock;
  let origin: Origin = file?.origin ?? 'simulator';
  if (real !== undefined) origin = 'real';
  if (program !== undefined) origin = 'program';
  return { timeline, view, config, nowUs: shownUs, origin, measured: measuredRoundTrips(real) };
}
