import { countOf, listed, pluralize } from '../../../core/base/text.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { hasAllRequests } from '../../../core/timeline/export/provenance.ts';
import { reportMoment } from '../names/report-names.ts';
import type { Chronicle } from './chronicle.ts';
import { describeLatencies, RequestTotals } from './request-totals.ts';

/** The episodes say more about fewer writes than a median does. */
const MIN_WRITES = 20;

/** The line "Latency" of a report: the requests that were sent in its time, by their state at its end. */
export function tellLatency({ requests }: Chronicle, excerpt: Excerpt): string | undefined {
  const { firstIndex, fromUs, toUs, provenance } = excerpt;
  const totals = new RequestTotals().add(requests.filter(({ start }) => start.index >= firstIndex));
  const { sentWrites, writesUs, readsUs, failed, unknown, pending } = totals;
  if (sentWrites < MIN_WRITES) return undefined;
  const writes = tellAnswered(writesUs, 'write') ?? 'no write succeeded.';
  const others = (
    [
      [failed, 'failed'],
      [unknown, 'ended with an unknown outcome'],
      [pending, 'still waited at the end'],
    ] as const
  )
    .filter(([count]) => count > 0)
    .map(([count, fate], place) => `${place === 0 ? pluralize(count, 'request') : countOf(count)} ${fate}`);
  return [
    `From ${reportMoment(fromUs)} to ${reportMoment(toUs)}, ${writes}`,
    tellAnswered(readsUs, 'read'),
    others.length === 0 ? undefined : `${listed(others)}.`,
    hasAllRequests(provenance) ? undefined : 'These figures count only the requests that the events show.',
  ]
    .filter((sentence) => sentence !== undefined)
    .join(' ');
}

function tellAnswered(latenciesUs: readonly number[], kind: 'write' | 'read'): string | undefined {
  const latencies = describeLatencies(latenciesUs);
  if (latencies === undefined) return undefined;
  return `${pluralize(latenciesUs.length, `${kind} was`, `${kind}s were`)} answered: ${latencies}.`;
}
