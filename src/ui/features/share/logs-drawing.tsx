import type { Entry } from '../../../raft/types.ts';
import { entryAt, lastIndexOf, type NodeView, type View } from '../../../timeline/view.ts';
import { entryBrief } from '../../views/logs/log-details.tsx';
import { shortenToFit } from '../../views/logs/log-rows.tsx';
import { termColor } from '../../../timeline/term-hues.ts';

const NAMES_WIDTH = 92;
const HEAD_HEIGHT = 30;
const ROW_HEIGHT = 44;
const COLUMN_WIDTH = 70;
const TERM_WIDTH = 20;
/** Letters of a command that fit beside its term. */
const MAX_LETTERS = 5;

export function logsHeight(view: View): number {
  return HEAD_HEIGHT + view.world.nodes.length * ROW_HEIGHT;
}

/** The last entries of all logs, one row per node and one column per index. */
export function LogsDrawing({ view, width }: { readonly view: View; readonly width: number }) {
  const rows = view.world.nodes.flatMap((id) => view.nodes[id] ?? []);
  const columns = Math.floor((width - NAMES_WIDTH - 8) / COLUMN_WIDTH);
  const first = Math.max(1, Math.max(0, ...rows.map(lastIndexOf)) - columns + 1);
  const indexes = Array.from({ length: columns }, (_, place) => first + place);
  const leftOf = (index: number): number => NAMES_WIDTH + (index - first) * COLUMN_WIDTH;
  return (
    <svg
      width={width}
      height={logsHeight(view)}
      style={{ fontSize: 12, fill: 'var(--ink)', fontFamily: 'var(--sans)' }}
    >
      <g style={{ fill: 'var(--ink-soft)' }}>
        <text x={16} y={20}>
          index
        </text>
        {indexes.map((index) => (
          <text key={index} x={leftOf(index) + COLUMN_WIDTH / 2 - 3} y={20} textAnchor="middle">
            {index}
          </text>
        ))}
      </g>
      {rows.map((node, row) => (
        <g key={node.id} transform={`translate(0 ${HEAD_HEIGHT + row * ROW_HEIGHT})`}>
          <line x1={16} x2={width - 16} style={{ stroke: 'var(--line-soft)' }} />
          <RowName node={node} isDown={view.world.machines[node.id]?.status === 'down'} />
          {node.base.index >= first && (
            <text x={leftOf(first)} y={21} style={{ fill: 'var(--ink-soft)' }}>
              {`snapshot up to ${node.base.index}`}
            </text>
          )}
          {indexes.map((index) => {
            const entry = entryAt(node, index);
            if (entry === undefined) return null;
            const isCommitted = index <= node.commitIndex;
            return (
              <g key={index} transform={`translate(${leftOf(index)} 5)`}>
                <EntryCell entry={entry} color={termColor(entry.term, view.termHues)} isCommitted={isCommitted} />
              </g>
            );
          })}
        </g>
      ))}
    </svg>
  );
}

function RowName({ node, isDown }: { readonly node: NodeView; readonly isDown: boolean }) {
  return (
    <>
      <text x={16} y={19} style={{ fontSize: 13, fontWeight: 600 }}>
        {node.id}
        {node.role === 'leader' && !isDown && (
          <tspan dx={5} style={{ fill: 'var(--ink-soft)', fontSize: 12, fontWeight: 400 }}>
            leader
          </tspan>
        )}
      </text>
      <text x={16} y={35} style={{ fill: 'var(--ink-soft)' }}>
        {isDown ? 'down' : `term ${node.term}`}
      </text>
    </>
  );
}

interface EntryCellProps {
  readonly entry: Entry;
  readonly color: string;
  readonly isCommitted: boolean;
}

function EntryCell({ entry, color, isCommitted }: EntryCellProps) {
  const brief = entryBrief(entry);
  return (
    <>
      <rect
        width={COLUMN_WIDTH - 6}
        height={24}
        rx={3}
        style={{
          stroke: color,
          strokeWidth: 1.5,
          strokeDasharray: isCommitted ? 'none' : '4 3',
          fill: isCommitted ? `color-mix(in oklab, ${color} 13%, var(--paper))` : 'none',
        }}
      />
      <rect width={TERM_WIDTH} height={24} rx={3} style={{ fill: color }} />
      <text x={TERM_WIDTH / 2} y={16} textAnchor="middle" style={{ fill: 'var(--on-term)', fontWeight: 600 }}>
        {entry.term}
      </text>
      <text x={TERM_WIDTH + 4} y={16} style={{ fontFamily: 'var(--mono)', fontSize: 11 }}>
        {shortenToFit(brief, MAX_LETTERS) ?? brief.slice(0, 3)}
      </text>
    </>
  );
}
