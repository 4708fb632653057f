import { countOf, momentOf } from '../../base/text.ts';
import { shownDrift, shownDriftSize } from '../../timeline/describe/drift-words.ts';
import type { Skip, SkipReason } from './coverage.ts';

/**
 * Says when and why an invariant was not checked: `Not checked since 3.30 s: n2’s clock ran 50 % slow, and leases allow 1 %.` With a
 * `title`, the text names the invariant. Empty without skips.
 */
export function tellSkips(skips: readonly Skip[], title?: string): string {
  const tell = (skip: Skip, start: string): string => `${start} ${tellTime(skip)}: ${tellReason(skip.reason)}.`;
  const [first, ...later] = skips;
  if (first === undefined) return '';
  const opening = tell(first, title === undefined ? 'Not checked' : `“${title}” was not checked`);
  const last = later.at(-1);
  if (last === undefined) return opening;
  return `${opening} ${tell(last, 'Nor')}${later.length > 1 ? ' It skipped other checks too.' : ''}`;
}

function tellTime(skip: Skip): string {
  const from = momentOf(skip.fromUs, 2);
  if (skip.toUs === undefined) return `since ${from}`;
  const to = momentOf(skip.toUs, 2);
  if (from === to) return `at ${from}`;
  return `${skip.type === 'events' ? `in ${countOf(skip.count)} cases ` : ''}from ${from} to ${to}`;
}

/** A cause can end before its period does, so each is told in the past. */
function tellReason(reason: SkipReason): string {
  switch (reason.type) {
    case 'clock-drift':
      return `${reason.node}’s clock ran ${shownDrift(reason.driftPpm)}, and leases allow ${shownDriftSize(reason.allowedPpm)}`;
    case 'clock-jump':
      return 'a clock jumped ahead, which leases do not allow';
    case 'too-many-clients':
      return `there were more clients than the ${countOf(reason.limit)} that the store remembers`;
    case 'too-many-members':
      return `a change of the configuration involved more than ${reason.limit} members`;
    case 'unknown-state':
      return 'the events did not show the state that the check needs';
    case 'forgotten':
      return 'the entries were older than those that the check remembers';
    case 'unlisted-keys':
      return 'a node listed only some keys of its snapshot';
    case 'lost-state':
      return `${reason.node} reported an older state than before, so the check started again`;
    case 'dropped-events':
      return 'the timeline dropped events before they were checked';
  }
}
