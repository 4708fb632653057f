import { listed } from '../../core/base/text.ts';
import { formatMs } from '../regions/describe-table.ts';
import type { LatencyTable } from '../regions/latency-table.ts';
import { REQUESTS } from '../regions/measure-requests.ts';
import { regionsWithNodes } from '../regions/placement.ts';
import { recommendLeader } from '../regions/recommend-leader.ts';

/** Undefined until each region has led for these clients. */
export function answerRegions(table: LatencyTable, clients = table.config.regions.clients): string | undefined {
  const rows = table.rows.filter((row) => row.clients === clients);
  if (rows.length < regionsWithNodes(table.config.regions).length) return undefined;
  const { region, equals } = recommendLeader(table, clients);
  const best = rows.find(({ leader }) => leader === region);
  const load = `a single client in ${clients}`;
  if (best === undefined) return `No region keeps a leader that answers all writes of ${load}.`;
  const { write, lease, 'read-index': index } = best.latencies;
  const reads = [
    ...(lease?.answered === REQUESTS && lease.leaseMisses === 0 ? [`${formatMs(lease.p50Ms)} with a lease`] : []),
    ...(index?.answered === REQUESTS ? [`${formatMs(index.p50Ms)} with read index`] : []),
  ];
  const place = `The leader ${rows.length === 1 ? 'can only be' : 'is best'} in ${best.leader}`;
  const tie = equals.length === 0 ? '' : ` (writes are as fast with it in ${listed(equals, 'or')})`;
  const reading = reads.length === 0 ? 'but some reads failed' : `and reads in ${listed(reads, 'or')}`;
  return `${place}${tie}: ${load} writes in ${formatMs(write?.p50Ms)}, ${reading}.`;
}
