import { listed, pluralize } from '../../../core/base/text.ts';
import { describeRecordedFailure } from '../../../core/timeline/describe/recorded-failure.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import type { Chronicle } from './chronicle.ts';
import { reportMoment } from '../names/report-names.ts';

/** The line "Checks" of a report. */
export function tellChecks({ requests }: Chronicle, excerpt: Excerpt): string {
  const {
    violations: [first, ...later],
    provenance: { examFailure },
    checked,
    config,
  } = excerpt;
  if (examFailure !== undefined) return describeRecordedFailure(examFailure);
  if (first !== undefined) {
    const others = new Set(later.map(({ property }) => property).filter((property) => property !== first.property));
    const rest =
      others.size === 0 ? '' : ` Later, ${listed([...others].map((property) => `“${property}”`))} failed too.`;
    return `“${first.property}” failed at ${reportMoment(first.atUs)}: ${first.description}${rest}`;
  }
  if (checked === undefined || checked.invariants === 0) return 'No invariant was checked.';
  const { invariants, areAll, isLinearizable } = checked;
  const held = areAll
    ? `All ${invariants} invariants held`
    : `The ${pluralize(invariants, 'invariant')} that these events can test held`;
  if (!isLinearizable) return `${held}.`;
  // The check skips stale reads, because they promise nothing.
  const hasStale = requests.some(
    ({ operation }) => operation.type === 'get' && (operation.mode ?? config.reads) === 'stale',
  );
  return `${held}, and the clients’ answers are linearizable${hasStale ? ', apart from stale reads' : ''}.`;
}
