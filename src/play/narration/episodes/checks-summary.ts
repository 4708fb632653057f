import { listed, pluralize } from '../../../core/base/text.ts';
import { describeRecordedFailure } from '../../../core/timeline/describe/recorded-failure.ts';
import type { Checked, Excerpt } from '../../../core/timeline/export/excerpt.ts';
import type { Chronicle } from './chronicle.ts';
import { reportMoment } from '../names/report-names.ts';

/** The line "Checks" of a report. */
export function tellChecks({ requests }: Chronicle, excerpt: Excerpt): string {
  const {
    violations: [first, ...later],
    provenance: { examFailure },
    checked,
    config,
    toUs,
  } = excerpt;
  if (examFailure !== undefined) return describeRecordedFailure(examFailure);
  const skips = (checked?.skipped ?? []).filter(({ fromUs }) => fromUs <= toUs).map(({ description }) => description);
  if (first !== undefined) {
    const others = new Set(later.map(({ property }) => property).filter((property) => property !== first.property));
    const rest =
      others.size === 0 ? '' : ` Later, ${listed([...others].map((property) => `“${property}”`))} failed too.`;
    return [`“${first.property}” failed at ${reportMoment(first.atUs)}: ${first.description}${rest}`, ...skips].join(
      ' ',
    );
  }
  if (checked === undefined || checked.invariants === 0) return 'No invariant was checked.';
  if (skips.length === checked.invariants) return skips.join(' ');
  const held = `${nameUnskipped(checked, skips.length)} held`;
  if (!checked.isLinearizable) return [...skips, `${held}.`].join(' ');
  // The check skips stale reads, because they promise nothing.
  const hasStale = requests.some(
    ({ operation }) => operation.type === 'get' && (operation.mode ?? config.reads) === 'stale',
  );
  const answers = `the clients’ answers are linearizable${hasStale ? ', apart from stale reads' : ''}`;
  return [...skips, `${held}, and ${answers}.`].join(' ');
}

function nameUnskipped({ invariants, areAll }: Checked, skipped: number): string {
  if (areAll && skipped === 0) return `All ${invariants} invariants`;
  const named = pluralize(invariants - skipped, skipped === 0 ? 'invariant' : 'other invariant');
  return `The ${named}${areAll ? '' : ' that these events can test'}`;
}
