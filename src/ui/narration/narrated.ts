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
  const devices = Object.values(real?.hosted?.devices ?? {});
  const page = real && {
    member: real.member,
    reachesMachine: devices.some((one) => one.kind === 'machine' && one.isReachable),
  };
  return { timeline, view, config, nowUs: shownUs, origin, page, measured: measuredRoundTrips(real) };
}
