import { countOf } from '../../core/base/text.ts';
import type { FailoverSettings } from '../failover.ts';
import type { LoadSettings } from '../load.ts';
import type { LatencyTable } from '../regions/latency-table.ts';
import type { Summary } from '../summary.ts';

export type FailoverRow = Extract<Summary, { readonly type: 'failover' }> & { readonly settings: FailoverSettings };
export type LoadRow = Extract<Summary, { readonly type: 'load' }> & { readonly settings: LoadSettings };

/** The data of an experiment, in the order of its cases. Rows without a sample are left out. */
export interface Measurement {
  readonly failovers: readonly FailoverRow[];
  readonly loads: readonly LoadRow[];
  /** Only the experiment "regions" has it. */
  readonly latencies?: LatencyTable;
}

/** Rounds as the table does, so that a reader finds the figure there. */
export function formatFigure(value: number): string {
  return countOf(Number(value.toPrecision(3)));
}
