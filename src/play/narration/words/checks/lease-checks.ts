import { durationOf, percent } from '../../../../core/base/text.ts';
import type { LeaseChecks } from '../../../../core/raft/check.ts';
import { type CheckWordings, noted, VARIANT_OF } from './check-wording.ts';

const section = 'thesis §6.4.1';
const variant = `${VARIANT_OF} ${section}`;

const nameDrift = (driftPpm: number): string =>
  driftPpm === 0 ? '' : `, and clocks may drift by ${percent(driftPpm / 1_000_000)}`;

/** A broken rule can change a lease by less than `durationOf` shows. */
const nameExactly = (us: number): string => `${us / 1_000} ms`;

export const leaseChecks: CheckWordings<keyof LeaseChecks> = {
  lease: {
    section,
    fact: ({ state, remainingUs }) =>
      ({
        off: 'This cluster uses no leases',
        'given-up': 'It gave up its lease at a transfer in this term, because its TimeoutNow can still arrive',
        none: 'No majority has granted it a lease in this term yet',
        granted:
          remainingUs > 0
            ? `Its lease lasts another ${durationOf(remainingUs)}`
            : `Its lease ended ${durationOf(Math.abs(remainingUs))} ago`,
      })[state],
  },
  'lease-length': {
    section,
    fact: ({ ageUs, durationUs, driftPpm }) =>
      `That round began ${durationOf(ageUs)} ago, and asked for a lease of ${durationOf(durationUs)}${nameDrift(driftPpm)}`,
    consequence: ({ result }) => `. That leaves ${result > 0 ? durationOf(result) : 'nothing'}`,
    mark: noted,
    action: (result) => (result > 0 ? `use the lease for ${nameExactly(result)}` : 'use no lease'),
  },
  'lease-promise': {
    // In the thesis, followers promise nothing: the leader relies on their election timers.
    section: variant,
    fact: ({ durationUs, driftPpm, isRestart }) =>
      `${isRestart ? 'Before this start it may have promised' : 'The leader asks for'} a lease of ${durationOf(durationUs)}${nameDrift(driftPpm)}`,
    consequence: ({ result }) => `. It respects that lease for ${durationOf(result)}`,
    mark: noted,
    action: (result) => (result > 0 ? `respect that lease for ${nameExactly(result)}` : 'forget that promise'),
  },
  'earlier-lease': {
    section: variant,
    fact: ({ remainingUs }) =>
      remainingUs > 0
        ? `An earlier leader may hold a lease for another ${durationOf(remainingUs)}`
        : 'Its wait for the lease of an earlier leader is over',
    action: (result) => (result ? 'ignore that lease' : 'wait until that lease ends'),
  },
  'lease-renewed': { section: variant, fact: () => 'No majority has renewed its lease in time' },
};
