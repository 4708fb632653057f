import { Crown } from 'lucide-react';
import type { Entry } from '../../../core/raft/types.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { entryAt, isInSnapshot, lastIndexOf, type NodeView, type View } from '../../../core/timeline/view/view.ts';
import { toldIndex } from '../../state/tells-storage.ts';
import { isCommitted } from '../../views/logs/log-details.tsx';
import {
  type Column,
  COMMITS_WIDTH,
  type LogsLayout,
  MARGIN,
  NAMES_WIDTH,
  ROW_HEIGHT,
  TERMS_WIDTH,
  TOP,
} from './logs-layout.ts';
import { measureWidth } from '../../widgets/text-width.ts';

const CELL_HEIGHT = 36;
const GAP = 4;
const TERMS_X = MARGIN + NAMES_WIDTH - TERMS_WIDTH / 2;
const soft = { fill: 'var(--ink-soft)' };

interface LogsDrawingProps {
  readonly view: View;
  readonly layout: LogsLayout;
  readonly isStorageTold: boolean;
}

/** The table of the screen: a row for each node, with its term, its last entries and its commit index. */
export function LogsDrawing({ view, layout, isStorageTold }: LogsDrawingProps) {
  const { rows, columns, width, height } = layout;
  const commitsX = width - MARGIN - COMMITS_WIDTH / 2;
  return (
    <svg width={width} height={height} style={{ fontSize: 14, fill: 'var(--ink)', fontFamily: 'var(--sans)' }}>
      <g style={{ ...soft, fontSize: 12 }}>
        <text x={TERMS_X} y={TOP - 10} textAnchor="middle">
          term
        </text>
        <text x={commitsX} y={TOP - 10} textAnchor="middle">
          commit
        </text>
        {columns.map(({ index, left, width: room }) => (
          <text key={index} x={left + (room - GAP) / 2} y={TOP - 10} textAnchor="middle">
            {index}
          </text>
        ))}
      </g>
      {rows.map((node, row) => (
        <g key={node.id} transform={`translate(0 ${TOP + row * ROW_HEIGHT})`}>
          <LogRow
            row={row}
            node={node}
            view={view}
            columns={columns}
            commitsX={commitsX}
            isStorageTold={isStorageTold}
          />
        </g>
      ))}
      <text x={MARGIN} y={height - 28} style={soft}>
        Colour and number are the term. The bar is the commit index.
      </text>
      <text x={MARGIN} y={height - 8} style={soft}>
        Filled entries are known to be committed. Dashed entries are only stored.
      </text>
    </svg>
  );
}

interface LogRowProps {
  readonly row: number;
  readonly node: NodeView;
  readonly view: View;
  readonly columns: readonly Column[];
  readonly commitsX: number;
  readonly isStorageTold: boolean;
}

function LogRow({ row, node, view, columns, commitsX, isStorageTold }: LogRowProps) {
  const { id, role, term, base, commitIndex } = node;
  const isDown = view.world.machines[id]?.status === 'down';
  const absence = view.world.machines[id]?.isUnreachable === true ? 'silent' : 'down';
  const noEntries = isStorageTold ? 'empty' : '–';
  const hue = termColor(term, view.termHues);
  const termWidth = Math.max(24, 10 + measureWidth(String(term), 'sans', 14));
  const left = MARGIN + NAMES_WIDTH;
  const endOf = (wanted: number): number | undefined => {
    const column = columns.find(({ index }) => index === wanted);
    return column && column.left + column.width;
  };
  const [snapshotEnd, commitEnd] = [endOf(base.index), endOf(commitIndex)];
  return (
    <>
      <text x={MARGIN} y={24} style={{ fontSize: 16, fontWeight: 600, ...(isDown && soft) }}>
        {id}
      </text>
      {!isDown && role === 'leader' && <Crown x={left - TERMS_WIDTH - 22} y={9} size={18} style={{ stroke: hue }} />}
      <rect x={TERMS_X - termWidth / 2} y={6} width={termWidth} height={24} rx={12} style={{ fill: hue }} />
      <text x={TERMS_X} y={23} textAnchor="middle" style={{ fill: 'var(--on-term)', fontWeight: 700 }}>
        {node.isRoleUnknown === true ? '–' : term}
      </text>
      <text x={commitsX} y={23} textAnchor="middle" style={isDown ? soft : { fontSize: 16, fontWeight: 700 }}>
        {isDown ? absence : (toldIndex(commitIndex, isStorageTold) ?? '–')}
      </text>
      {columns
        .filter(({ index }) => index > lastIndexOf(node))
        .map(({ index, left: x, width }) => (
          <rect key={index} x={x} width={width - GAP} height={CELL_HEIGHT} rx={6} style={{ fill: 'var(--wash)' }} />
        ))}
      {lastIndexOf(node) < (columns[0]?.index ?? 1) && (
        <text x={left + 8} y={23} style={soft}>
          {lastIndexOf(node) === 0 ? noEntries : `ends at index ${lastIndexOf(node)}`}
        </text>
      )}
      {snapshotEnd !== undefined && (
        <>
          <rect x={left} width={snapshotEnd - left - GAP} height={CELL_HEIGHT} rx={6} style={{ fill: 'var(--wash)' }} />
          <text x={(left + snapshotEnd - GAP) / 2} y={23} textAnchor="middle" style={soft}>
            {isInSnapshot(node, base.index) ? 'snapshot' : 'not loaded'}
          </text>
        </>
      )}
      {columns.map((column) => {
        const entry = entryAt(node, column.index);
        if (entry === undefined) return null;
        // A node that is down has no commit index, but its entries stay committed.
        const isFilled = isCommitted(entry, commitIndex, isDown ? view.committed : undefined);
        const color = termColor(entry.term, view.termHues);
        return (
          <EntryCell
            key={column.index}
            entry={entry}
            text={column.texts[row] ?? ''}
            column={column}
            color={color}
            isFilled={isFilled}
          />
        );
      })}
      {commitEnd !== undefined && !isDown && (
        <rect x={commitEnd - GAP + 0.5} y={-2} width={3} height={CELL_HEIGHT + 4} rx={1.5} />
      )}
    </>
  );
}

interface EntryCellProps {
  readonly entry: Entry;
  readonly text: string;
  readonly column: Column;
  readonly color: string;
  readonly isFilled: boolean;
}

function EntryCell({ entry, text, column, color, isFilled }: EntryCellProps) {
  const width = column.width - GAP;
  return (
    <g transform={`translate(${column.left} 0)`}>
      <rect
        x={0.75}
        y={0.75}
        width={width - 1.5}
        height={CELL_HEIGHT - 1.5}
        rx={6}
        style={{
          stroke: color,
          strokeWidth: 1.5,
          strokeDasharray: isFilled ? 'none' : '4 3',
          fill: isFilled ? color : 'none',
        }}
      />
      <text x={7} y={23} style={{ fill: isFilled ? 'var(--on-term)' : color, fontWeight: 700 }}>
        {entry.term}
      </text>
      <text
        x={12 + measureWidth(String(entry.term), 'sans', 14)}
        y={23}
        style={{ fill: isFilled ? 'var(--on-term)' : 'var(--ink)', fontFamily: 'var(--mono)', fontWeight: 600 }}
      >
        {text}
      </text>
    </g>
  );
}
