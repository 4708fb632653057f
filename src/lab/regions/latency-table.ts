import { measureOutage, type OutageRow } from './measure-outage.ts';
import { type LatencyRow, measureRequests } from './measure-requests.ts';
import { type PlacedConfig, regionsWithNodes } from './placement.ts';

/** How often each region fails with the leader, and how often without it. */
export const FAILURES = 10;

/** One row to measure. Rows are independent, so that workers can share them. */
export type RowTask = { readonly config: PlacedConfig } & (
  | { readonly type: 'requests'; readonly leader: string; readonly clients: string }
  | { readonly type: 'outage'; readonly region: string; readonly seeds: number }
);

export type MeasuredRow = LatencyRow | OutageRow;

export interface LatencyTable {
  readonly config: PlacedConfig;
  readonly rows: readonly LatencyRow[];
  readonly outages: readonly OutageRow[];
}

/** Lists the rows to measure. Those for clients in each other region with nodes come last. */
export function planRows(config: PlacedConfig, seeds = FAILURES): readonly RowTask[] {
  const regions = regionsWithNodes(config.regions);
  const planFor = (clients: string): RowTask[] =>
    regions.map((leader) => ({ type: 'requests', config, leader, clients }));
  return [
    ...planFor(config.regions.clients),
    ...regions.map((region): RowTask => ({ type: 'outage', config, region, seeds })),
    ...regions.filter((region) => region !== config.regions.clients).flatMap(planFor),
  ];
}

/** How many of the planned rows are about the cluster's own clients and its outages. The page shows them before the rest. */
export function countFirstRows(config: PlacedConfig): number {
  return 2 * regionsWithNodes(config.regions).length;
}

/** The same task always gives the same row. */
export function measureRow(task: RowTask): MeasuredRow {
  return task.type === 'requests'
    ? measureRequests(task.config, task.leader, task.clients)
    : measureOutage(task.config, task.region, task.seeds);
}

export function assembleTable(config: PlacedConfig, measured: readonly MeasuredRow[]): LatencyTable {
  return {
    config,
    rows: measured.filter((row) => row.type === 'requests'),
    outages: measured.filter((row) => row.type === 'outage'),
  };
}
