import { provenanceOf } from '../../../core/check/run-checker.ts';
import { nameRunFiles } from '../../state/runs/given-name.ts';
import type { Playground } from '../../state/store.ts';

/** The start of the name of a saved file. A real cluster has no seed, so the local time tells its files apart. An opened one has that of its start. */
export function startOfFileName(
  { seed, clock }: Pick<Playground, 'seed' | 'clock'>,
  runName?: string,
  now = new Date(),
): string {
  if (provenanceOf(clock).origin !== 'real') return nameRunFiles(seed, runName);
  const date = new Date(clock.file?.startedAt ?? now);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString();
  return `whitewater-${local.slice(0, 10)}-${local.slice(11, 13)}${local.slice(14, 16)}`;
}
