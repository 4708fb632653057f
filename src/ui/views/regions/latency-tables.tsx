import { Crown, Download } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import {
  describeMethod,
  describeOutage,
  explainGaps,
  flattenTable,
  formatMs,
  markOf,
  requestTitles,
} from '../../../lab/regions/describe-table.ts';
import type { LatencyTable } from '../../../lab/regions/latency-table.ts';
import { type LatencyRow, type RequestKind, requestKinds } from '../../../lab/regions/measure-requests.ts';
import { recommendLeader } from '../../../lab/regions/recommend-leader.ts';
import { csvOf } from '../../../lab/summary.ts';
import { Button } from '../../widgets/button.tsx';
import { download } from '../../widgets/download.ts';
import { Segmented } from '../../widgets/segmented.tsx';
import { Select } from '../../widgets/select.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

export interface LatencyTablesProps {
  readonly table: LatencyTable;
  /** False while the other regions of the clients are measured. */
  readonly isComplete: boolean;
  /** There is room for a column for each kind of request. */
  readonly isWide?: boolean;
  /** The region of the present leader. */
  readonly leader?: string | undefined;
  /** Replaces the heading and the short recommendation. */
  readonly answer?: (table: LatencyTable, clients: string) => string | undefined;
  /** Draws the control that moves the leader to the recommended region. */
  readonly renderMove?: (region: string) => ReactNode;
}

type Percentile = 'p50Ms' | 'p99Ms';

const percentiles = [
  { value: 'p50Ms', label: 'p50' },
  { value: 'p99Ms', label: 'p99' },
] as const;

const barKinds = requestKinds.filter((kind) => kind !== 'write-peer-down');
const narrowKinds: readonly RequestKind[] = ['write', 'lease', 'write-peer-down'];

function figureOf({ latencies }: LatencyRow, kind: RequestKind, percentile: Percentile): string {
  const ms = latencies[kind]?.[percentile];
  return ms === undefined ? '–' : formatMs(ms) + markOf(latencies[kind]);
}

/** What requests cost with the leader in each region, and what the failure of each region costs. */
export function LatencyTables({ table, isComplete, isWide = false, leader, answer, renderMove }: LatencyTablesProps) {
  const [wanted, setClients] = useState<string>();
  const clients = table.rows.find((row) => row.clients === wanted)?.clients ?? table.config.regions.clients;
  const [percentile, setPercentile] = useState<Percentile>('p50Ms');
  // The choice of a row lasts until the leader changes.
  const [choice, setChoice] = useState<{ readonly region: string; readonly leader: string | undefined }>();
  const rows = table.rows.filter((row) => row.clients === clients);
  const { region: best, sentence } = recommendLeader(table, clients);
  const chosen = choice?.leader === leader ? choice?.region : undefined;
  const shown = rows.find((row) => row.leader === (chosen ?? leader ?? best)) ?? rows[0];
  const clientChoices = [...new Set(table.rows.map((row) => row.clients))].map((value) => ({
    value,
    label: `Clients in ${value}`,
  }));
  // Its figures change until all is measured.
  const Advice = isComplete ? Translatable : 'span';
  return (
    <>
      <div className="latency-choices">
        <Select label="Show the figures for" choices={clientChoices} value={clients} onChange={setClients} />
        <Segmented label="Percentile" choices={percentiles} value={percentile} onChange={setPercentile} />
      </div>
      <section>
        {answer === undefined && <Translatable as="h3">Where should the leader be?</Translatable>}
        <div className="latency-advice">
          <p role="status">
            <Advice>{answer?.(table, clients) ?? sentence}</Advice>
          </p>
          {best !== undefined && renderMove?.(best)}
        </div>
        <LeaderTable
          rows={rows}
          kinds={isWide ? requestKinds : narrowKinds}
          percentile={percentile}
          best={best}
          leader={leader}
          shown={shown?.leader}
          onChoose={(region) => setChoice({ region, leader })}
        />
        {explainGaps(table).map((gap) => (
          <Translatable as="p" key={gap} className="note">
            {gap}
          </Translatable>
        ))}
      </section>
      {shown && <Bars row={shown} percentile={percentile} />}
      <OutageTable table={table} />
      <Translatable as="p" className="note">
        {describeMethod(table).join(' ')}
      </Translatable>
      <Button
        icon={Download}
        disabled={!isComplete}
        onClick={() => download('whitewater-regions.csv', 'text/csv', [csvOf(flattenTable(table))])}
      >
        Save as CSV
      </Button>
    </>
  );
}

function Bars({ row, percentile }: { readonly row: LatencyRow; readonly percentile: Percentile }) {
  const msOf = (kind: RequestKind): number => row.latencies[kind]?.[percentile] ?? 0;
  const longestMs = Math.max(1, ...barKinds.map(msOf));
  return (
    <section>
      <h3>{`What clients wait for with the leader in ${row.leader}`}</h3>
      <dl className="latency-bars">
        {barKinds.map((kind) => (
          <div key={kind} title={`p50 ${figureOf(row, kind, 'p50Ms')}, p99 ${figureOf(row, kind, 'p99Ms')}`}>
            <dt>{requestTitles[kind]}</dt>
            <dd>
              <span data-kind={kind} style={{ width: `calc((100% - 72px) * ${msOf(kind) / longestMs})` }} />
              {figureOf(row, kind, percentile)}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

interface LeaderTableProps {
  readonly rows: readonly LatencyRow[];
  readonly kinds: readonly RequestKind[];
  readonly percentile: Percentile;
  /** The regions that are recommended, have the leader, and are shown as bars. */
  readonly best: string | undefined;
  readonly leader: string | undefined;
  readonly shown: string | undefined;
  readonly onChoose: (region: string) => void;
}

function LeaderTable({ rows, kinds, percentile, best, leader, shown, onChoose }: LeaderTableProps) {
  return (
    <div className="latency-scroll">
      <table aria-label="Latency by region of the leader">
        <thead>
          <tr>
            <th scope="col">Leader</th>
            {kinds.map((kind) => (
              <th key={kind} scope="col">
                {requestTitles[kind]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.leader} data-best={row.leader === best ? '' : undefined}>
              <th scope="row">
                <button
                  type="button"
                  aria-pressed={row.leader === shown}
                  title="Show all kinds of requests as bars"
                  onClick={() => onChoose(row.leader)}
                >
                  {row.leader}
                  {row.leader === leader && <Crown size={14} aria-label="leads now" />}
                </button>
              </th>
              {kinds.map((kind) => (
                <td key={kind}>{figureOf(row, kind, percentile)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function OutageTable({ table }: { readonly table: LatencyTable }) {
  return (
    <section>
      <h3>How long do writes stop when a region fails?</h3>
      <table aria-label="Time without writes">
        <thead>
          <tr>
            <th scope="col">Region</th>
            <th scope="col">With the leader</th>
            <th scope="col">Leader elsewhere</th>
          </tr>
        </thead>
        <tbody>
          {table.outages.map(({ region, withLeader, withoutLeader }) => (
            <tr key={region} data-broken={withLeader.type === 'no-majority' ? '' : undefined}>
              <th scope="row">{region}</th>
              <td>{describeOutage(withLeader)}</td>
              <td>{describeOutage(withoutLeader)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
