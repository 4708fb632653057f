import { useVirtualizer } from '@tanstack/react-virtual';
import { type CSSProperties, memo, useMemo, useRef } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { isKeyKnown } from '../../../core/timeline/view/known-keys.ts';
import { Tip } from '../../widgets/explained-text.tsx';
import { cutAfter } from '../../../core/base/text.ts';
import { shortenMiddle } from '../../../play/narration/names/shorten.ts';
import { isUnreachable } from '../../../play/narration/names/devices.ts';
import { usePlayground } from '../../state/hooks.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { absenceOf, isSilent, type StoreRows } from './store-comparison.ts';
import { hasUnappliedWrite } from './store-lag.ts';
import { stateCellId, useStatePointing } from './use-state-pointing.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { isNodePointed } from '../pointing.ts';
import '../emphasis.css';

const FONT_PX = 14;
/** All Latin letters of the monospaced typeface are equally wide. */
const LETTER_PX = measureWidth('0', 'mono', FONT_PX);
const ROW_PX = 28;
/** The limits of the columns, in letters. If the columns do not fit, the nodes scroll. */
const MIN_KEY_LETTERS = 5;
const MAX_KEY_LETTERS = 18;
const MAX_VALUE_LETTERS = 8;
/** The padding of a cell, the word "old" beside a value, and the words "missing" and "not applied", in pixels. */
const PADDING_PX = 10;
const MARK_PX = 24;
const MISSING_PX = 44;
const UNAPPLIED_PX = 64;
/** Long values are cut, so that all nodes are visible, but not to less than this width in pixels. */
const READABLE_CELL_PX = 52;
const MAX_CELL_TEXT = 80;

interface StateGridProps {
  readonly view: View;
  readonly rows: StoreRows;
  /** The size of the type, as a multiple of 14 px. The grid reads it once. */
  readonly scale: number;
  /** Without these the keys have no filter. */
  readonly prefix?: string;
  readonly setPrefix?: (prefix: string) => void;
}

/** One row per key, one column per node. */
export function StateGrid({ view, rows, scale, prefix, setPrefix }: StateGridProps) {
  const scroller = useRef<HTMLDivElement>(null);
  const width = useBoxSize(scroller).width / scale;
  const rowPx = Math.round(ROW_PX * scale);
  const virtual = useVirtualizer({
    count: rows.keys.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowPx,
    paddingStart: rowPx,
    scrollPaddingStart: rowPx,
    overscan: 1,
    useFlushSync: false,
  });
  const pointing = useStatePointing(scroller, rows, (row) => virtual.scrollToIndex(row));
  const { nodes } = view.world;
  const stores = nodes.map((id) => (isSilent(view, id) ? undefined : view.nodes[id]));
  const reference = view.nodes[rows.reference ?? ''];
  const visible = virtual.getVirtualItems().map(({ index, start }) => {
    const key = rows.keys[index] ?? '';
    const cells = stores.map((node): Cell => {
      if (node === undefined || !isKeyKnown(node, key)) return { value: undefined, state: 'unknown' };
      const value = node.store.get(key);
      const isComparable = reference !== undefined && isKeyKnown(reference, key);
      if (!isComparable || value === reference.store.get(key)) return { value, state: 'same' };
      if (value === undefined && hasUnappliedWrite(node, reference, key)) return { value, state: 'unapplied' };
      return { value, state: node.lastApplied < reference.lastApplied ? 'old' : 'wrong' };
    });
    return { key, index, start, cells };
  });
  const keyLetters = useMemo(
    () =>
      Math.min(
        MAX_KEY_LETTERS,
        rows.keys.reduce((most, key) => Math.max(most, key.length), MIN_KEY_LETTERS),
      ),
    [rows.keys],
  );
  const wantedPx = findCellWidth(
    view,
    visible.flatMap(({ cells }) => cells),
  );
  const keyPx = Math.ceil(keyLetters * LETTER_PX) + PADDING_PX;
  const sharePx = Math.floor((width - keyPx) / nodes.length);
  const cellPx = sharePx < READABLE_CELL_PX ? wantedPx : Math.min(wantedPx, sharePx);
  const bodyStyle = {
    height: virtual.getTotalSize(),
    minWidth: (keyPx + cellPx * nodes.length) * scale,
    fontSize: 14 * scale,
    '--row': `${rowPx}px`,
    '--state-columns': `${keyPx * scale}px repeat(${nodes.length}, minmax(${cellPx * scale}px, 1fr))`,
  } as CSSProperties;
  return (
    <>
      <div
        ref={scroller}
        className="state-grid"
        style={{ scrollPaddingLeft: keyPx * scale }}
        role="grid"
        aria-label="Keys and their values on each node"
        aria-rowcount={rows.keys.length + 1}
        aria-colcount={nodes.length + 1}
        aria-activedescendant={pointing.active && stateCellId(pointing.active.row, pointing.active.column)}
        tabIndex={0}
        {...pointing.handlers}
      >
        <div className="state-body" style={bodyStyle}>
          <div className="state-head" role="row" aria-rowindex={1}>
            <div role="columnheader">
              <span className="visually-hidden">Key</span>
              {setPrefix && (
                <input
                  className="state-prefix"
                  placeholder="key"
                  aria-label="Key prefix"
                  title="Show only the keys that start with this text"
                  autoCapitalize="none"
                  value={prefix}
                  onChange={(event) => setPrefix(event.target.value)}
                  // The arrow keys select a cell only outside this field.
                  onKeyDown={(event) => event.stopPropagation()}
                />
              )}
            </div>
            {nodes.map((id) => (
              <NodeHead key={id} id={id} absence={absenceOf(view, id)} />
            ))}
          </div>
          {visible.map(({ key, index, start, cells }) => (
            <StateRow
              key={key}
              label={shortenMiddle(makeVisible(key), keyLetters)}
              row={index}
              top={start}
              nodes={nodes}
              cells={cells}
              activeColumn={pointing.active?.row === index ? pointing.active.column : undefined}
            />
          ))}
        </div>
      </div>
      <Tip tip={pointing.tip} />
    </>
  );
}

/**
 * A key on one node. `old`: the node has applied fewer entries than the reference. `wrong`: as many, but another value.
 * `unapplied`: it lacks the key, but its log has the entry. `same`: no difference is known.
 */
interface Cell {
  readonly value: string | undefined;
  readonly state: 'same' | 'old' | 'unapplied' | 'wrong' | 'unknown';
}

function findCellWidth({ world }: View, cells: readonly Cell[]): number {
  // Under load the marks come and go all the time, and must not move the columns.
  const markPx = world.load === undefined ? MARK_PX : 0;
  const widths = cells.map(({ value, state }) => {
    if (state === 'unapplied') return markPx > 0 ? UNAPPLIED_PX : 0;
    if (value === undefined) return markPx > 0 && state !== 'unknown' ? MISSING_PX : 0;
    return (
      Math.min(
        MAX_VALUE_LETTERS * LETTER_PX,
        measureWidth(makeVisible(value.slice(0, 4 * MAX_VALUE_LETTERS)), 'mono', FONT_PX),
      ) + (state === 'old' ? markPx : 0)
    );
  });
  return Math.ceil(Math.max(...world.nodes.map((id) => measureWidth(id, 'mono', FONT_PX)), ...widths)) + PADDING_PX;
}

function NodeHead({ id, absence }: { readonly id: NodeId; readonly absence: string | undefined }) {
  const isPointed = isNodePointed(useEmphasis().point, id);
  const isLost = usePlayground((playground) => isUnreachable(playground, id));
  return (
    <div role="columnheader" className={absence && 'down'} data-pointed={isPointed ? '' : undefined}>
      {id}
      {absence !== undefined && <span className="visually-hidden">{`, ${isLost ? 'unreachable' : absence}`}</span>}
    </div>
  );
}

interface StateRowProps {
  readonly label: string;
  readonly row: number;
  readonly top: number;
  readonly nodes: readonly NodeId[];
  readonly cells: readonly Cell[];
  readonly activeColumn: number | undefined;
}

const StateRow = memo(function StateRow({ label, row, top, nodes, cells, activeColumn }: StateRowProps) {
  return (
    <div className="state-row" role="row" aria-rowindex={row + 2} style={{ top }} data-row={row}>
      <div
        className={activeColumn === 0 ? 'state-key active' : 'state-key'}
        role="rowheader"
        id={stateCellId(row, 0)}
        data-column="0"
      >
        {label}
      </div>
      {cells.map(({ value, state }, position) => (
        <div
          key={nodes[position]}
          className={`state-cell ${state === 'unapplied' ? 'old' : state}${activeColumn === position + 1 ? ' active' : ''}`}
          role="gridcell"
          id={stateCellId(row, position + 1)}
          data-column={position + 1}
          aria-label={state === 'unknown' ? 'unknown' : undefined}
        >
          {state === 'unknown' ? (
            <span>–</span>
          ) : value === undefined ? (
            <small>{state === 'unapplied' ? 'not applied' : 'missing'}</small>
          ) : (
            <span>{makeVisible(value)}</span>
          )}
          {state === 'old' && value !== undefined && <small>old</small>}
          {state === 'wrong' && <small>differs</small>}
        </div>
      ))}
    </div>
  );
}, hasSameProps);

/** Quotes a text that would be invisible, and cuts a long one. */
export function makeVisible(text: string): string {
  return text.trim() === '' ? `"${text.slice(0, MAX_CELL_TEXT)}"` : cutAfter(text, MAX_CELL_TEXT);
}

/** Each render creates new cells, so they are compared one by one. */
function hasSameProps(before: StateRowProps, after: StateRowProps): boolean {
  return (
    (['label', 'row', 'top', 'nodes', 'activeColumn'] as const).every((name) => before[name] === after[name]) &&
    before.cells.every(
      ({ value, state }, place) => value === after.cells[place]?.value && state === after.cells[place]?.state,
    )
  );
}
