import { countOf, pluralize } from '../../../core/base/text.ts';
import type { StaleReads } from '../../../core/check/run-checker.ts';
import { nameRequest } from '../../../play/narration/names/report-names.ts';

/** `1 stale read is left out. It missed x=7.` Undefined without such reads. */
export function tellStaleReads({ count, outdated, lastMissed }: StaleReads): string | undefined {
  if (count === 0) return undefined;
  const leftOut = `${pluralize(count, 'stale read')} ${count === 1 ? 'is' : 'are'} left out.`;
  if (lastMissed === undefined) return leftOut;
  const write = nameRequest(lastMissed);
  if (outdated > 1) return `${leftOut} ${countOf(outdated)} missed an acknowledged write, and the last one ${write}.`;
  return `${leftOut} ${count === 1 ? 'It' : 'One'} missed the acknowledged write ${write}.`;
}
