import { useMemo } from 'react';
import { countOf, durationOf, secondsOf } from '../../../core/base/text.ts';
import { quantile } from '../../../lab/load.ts';
import { REQUESTS } from '../../../lab/regions/measure-requests.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { runNames } from './compared-moment.tsx';
import { type RequestTotals, totalRequests } from './request-totals.ts';

function describeLatencies(sortedUs: readonly number[]): string {
  if (sortedUs.length === 0) return '0';
  const at = (share: number): string => durationOf(quantile(sortedUs, share) ?? 0);
  const tail = sortedUs.length < REQUESTS ? ', too few for a p99' : `, p99 ${at(0.99)}`;
  return `${countOf(sortedUs.length)} answered: p50 ${at(0.5)}${tail}, slowest ${at(1)}`;
}

const measures: readonly (readonly [string, (totals: RequestTotals) => string])[] = [
  ['Writes', ({ writesUs }) => describeLatencies(writesUs)],
  ['Reads', ({ readsUs }) => describeLatencies(readsUs)],
  ['Failed', ({ failed }) => countOf(failed)],
  ['Outcome unknown', ({ unknown }) => countOf(unknown)],
  ['Still waiting', ({ pending }) => countOf(pending)],
];

interface RequestTableProps {
  readonly timelines: readonly Timeline[];
  readonly startUs: number;
  readonly endUs: number;
}

/** The latency and the failed requests of both runs in the same span of time. Rows that differ are marked. */
export function RequestTable({ timelines, startUs, endUs }: RequestTableProps) {
  const rows = useMemo(() => {
    const totals = timelines.map((timeline) => totalRequests(timeline, startUs, endUs));
    return measures.map(([title, describe]) => ({ title, cells: totals.map(describe) }));
  }, [timelines, startUs, endUs]);
  if (rows.every(({ cells }) => cells.every((cell) => cell === '0'))) {
    return <p className="compare-wide note">Neither run has requests here, so there is no latency to compare.</p>;
  }
  return (
    <table className="compare-wide compare-nodes" aria-label="Requests">
      <thead>
        <tr>
          <th scope="col">{`Requests, ${secondsOf(startUs)} to ${secondsOf(endUs)} s`}</th>
          {runNames.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ title, cells }) => (
          <tr key={title} data-different={cells[0] === cells[1] ? undefined : ''}>
            <th scope="row">{title}</th>
            {runNames.map((name, place) => (
              <td key={name}>{cells[place]}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
