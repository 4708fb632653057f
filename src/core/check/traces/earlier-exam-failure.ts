import type { RecordedFailure } from '../../timeline/describe/recorded-failure.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';

/** The rule, its place in the paper in parentheses, and the caveat of a Maelstrom node. */
const AFTER_WHAT = /^(.*?\.) \(([^()]+)\)(?: (.+))?$/s;

/**
 * Earlier releases wrote the failure of an exam only as the `remark` of the header, and as a note that ends the timeline. This is
 * the one place that reads those words. They are frozen: a change of `describeRecordedFailure` does not belong here.
 */
export function readEarlierFailure(
  remark: string | undefined,
  last: TimelineEvent | undefined,
): RecordedFailure | undefined {
  if (last?.event.type !== 'note') return undefined;
  const start = `The exam has found: ${last.event.text} `;
  if (remark?.startsWith(start) !== true) return undefined;
  const [, requirement, source, caveat] = AFTER_WHAT.exec(remark.slice(start.length)) ?? [];
  if (requirement === undefined || source === undefined) return undefined;
  const { actor: node, atUs, event } = last;
  return { requirement, source, what: event.text, node, atUs, ...(caveat !== undefined && { caveat }) };
}
