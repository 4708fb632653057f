import { countOf, listed } from '../../../core/base/text.ts';
import { MAX_ARCHIVED_EVENTS } from '../../../core/timeline/archive/archive.ts';
import type { ExportFilter } from '../../../core/timeline/export/excerpt.ts';
import { type FormatName, formatOf } from '../../../play/reports/formats.ts';

// An export of nothing looks like a run in which nothing went wrong, so options that select nothing are refused.

/** One moment can have events, but a report measures faults by their duration, so it needs more than a moment. */
export function describeEmptyRange(
  { fromUs, toUs }: ExportFilter,
  endUs: number,
  isReport: boolean,
): string | undefined {
  if ((fromUs ?? toUs) === undefined) return undefined;
  const lengthUs = Math.min(toUs ?? endUs, endUs) - Math.max(fromUs ?? 0, 0);
  if (lengthUs > 0 || (lengthUs === 0 && !isReport)) return undefined;
  const flags = [
    ...(fromUs === undefined ? [] : [`--from ${fromUs / 1_000}`]),
    ...(toUs === undefined ? [] : [`--to ${toUs / 1_000}`]),
  ];
  return `${flags.join(' ')} selects no time of the run, which lasts from 0 to ${endUs / 1_000} ms.`;
}

/** For a time with too many events, of which only those after `missingUntilUs` fit. */
export function describeLongRange(format: FormatName, missingUntilUs: number): string {
  const problem = `The chosen time has more than ${countOf(MAX_ARCHIVED_EVENTS)} events besides heartbeats.`;
  if (formatOf(format).isHistory === true) {
    return `${problem} A history begins with its run, so --from does not shorten it: choose an earlier end with --to.`;
  }
  const fromMs = Math.floor(missingUntilUs / 1_000) + 1;
  return `${problem} Export it in parts with --from and --to. The last part that fits begins at --from ${fromMs}.`;
}

/** Names the chosen nodes and clients that are not among those of the run. */
export function findAbsentActors(
  { actors = [], toUs }: ExportFilter,
  present: ReadonlySet<string>,
): { readonly message: string; readonly areAll: boolean } | undefined {
  const isSingle = (actor: string): boolean => actor !== 'cluster' && actor !== 'clients';
  const absent = actors.filter((actor) => isSingle(actor) && !present.has(actor));
  if (absent.length === 0) return undefined;
  const subject = toUs === undefined ? 'The run' : 'Up to that time, the run';
  return {
    message: `${subject} has no ${absent.join(' or ')}, only ${listed([...present].filter(isSingle))}.`,
    areAll: absent.length === actors.length,
  };
}
