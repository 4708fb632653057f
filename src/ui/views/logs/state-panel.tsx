import { useVirtualizer } from '@tanstack/react-virtual';
import { type KeyboardEvent, memo, type PointerEvent, useCallback, useMemo, useRef, useState } from 'react';
import { usePlayground, usePlaygroundStore } from '../../shell/hooks.ts';
import { tellsLog, type View } from '../../../timeline/view.ts';
import { pluralize, listed } from '../../../timeline/words.ts';
import { isRemoved } from '../stage/node-mark.tsx';
import { RoleMark } from './role-mark.tsx';
import { Tip, type TipContent } from '../../widgets/explained-text.tsx';
import './state.css';
import type { Map as ImmutableMap } from 'immutable';
import type { NodeId } from '../../../raft/types.ts';

const ROW_PX = 28;
const HEAD_PX = 28;
/** Minimum widths of the columns. If they do not fit, the nodes scroll. */
const KEY_PX = 68;
const CELL_PX = 44;
/** Above this number of nodes the columns are narrower, so that nine of them fit. */
const MANY_NODES = 5;
const SMALL_KEY_PX = 56;
const SMALL_CELL_PX = 29;
const MAX_TIP_TEXT = 2_000;

/** The key-value store of each node, with the differences marked. */
export function StatePanel() {
  const view = usePlayground((playground) => playground.view);
  const untold = usePlayground(({ clock }) => clock.real?.unsupported.others?.['keys']);
  const [comparison] = useState(() => new StoreComparison());
  const all = comparison.of(view);
  const [prefix, setPrefix] = useState('');
  const rows = useMemo(
    () => (prefix === '' ? all : { ...all, keys: all.keys.filter((key) => key.startsWith(prefix)) }),
    [all, prefix],
  );
  const scroller = useRef<HTMLDivElement>(null);
  const virtual = useVirtualizer({
    count: rows.keys.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PX,
    paddingStart: HEAD_PX,
    scrollPaddingStart: HEAD_PX,
    overscan: 2,
    useFlushSync: false,
  });
  const { nodes } = view.world;
  const pointing = usePointing(scroller, rows, (row) => virtual.scrollToIndex(row));
  const isCrowded = nodes.length > MANY_NODES;
  const [keyPx, cellPx] = isCrowded ? [SMALL_KEY_PX, SMALL_CELL_PX] : [KEY_PX, CELL_PX];
  const columns = `minmax(${keyPx}px, 1.2fr) repeat(${nodes.length}, minmax(${cellPx}px, 1fr))`;
  const summary =
    prefix === ''
      ? (untold ?? summaryOf(all, view))
      : `${rows.keys.length} of ${pluralize(all.keys.length, 'key')} start with “${prefix}”.`;
  const bodyStyle = {
    height: virtual.getTotalSize(),
    '--state-columns': columns,
    minWidth: keyPx + cellPx * nodes.length + 8,
  };
  const reference = rows.reference === undefined ? undefined : view.nodes[rows.reference]?.store;
  return (
    <section className="panel state" aria-label="State: stored keys">
      <div
        ref={scroller}
        className="state-grid"
        data-many={isCrowded ? '' : undefined}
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
              <input
                className="state-prefix"
                placeholder="key"
                aria-label="Key prefix"
                title="Show only the keys that start with this text"
                value={prefix}
                onChange={(event) => setPrefix(event.target.value)}
                // The arrow keys select a cell only outside this field.
                onKeyDown={(event) => event.stopPropagation()}
              />
            </div>
            {nodes.map((id) => (
              <NodeHead key={id} id={id} view={view} />
            ))}
          </div>
          {virtual.getVirtualItems().map((item) => {
            const key = rows.keys[item.index] ?? '';
            return (
              <StateRow
                key={key}
                storeKey={key}
                row={item.index}
                top={item.start}
                nodes={nodes}
                values={valuesOf(view, key)}
                expected={reference?.get(key)}
                activeColumn={pointing.active?.row === item.index ? pointing.active.column : undefined}
              />
            );
          })}
        </div>
        {all.keys.length === 0 && all.reference !== undefined && untold === undefined && (
          <NothingStored awaitsLeader={awaitsLeader(view)} />
        )}
      </div>
      <p className="panel-foot" role="status" title={summary}>
        {summary}
      </p>
      <Tip tip={pointing.tip} />
    </section>
  );
}

function NothingStored({ awaitsLeader }: { readonly awaitsLeader: boolean }) {
  return awaitsLeader ? (
    <p className="empty">
      The keys return when a leader commits an entry of its own term (§5.4.2). Until then no node knows how much of its
      log is committed.
    </p>
  ) : (
    <p className="empty">
      No keys yet. Type <kbd>x=5</kbd> in the client. The key appears on each node when it applies the entry.
    </p>
  );
}

/** After a restart of all nodes, their logs have commands, but no node knows a commit index. */
function awaitsLeader({ nodes, world }: View): boolean {
  const running = world.nodes.flatMap((id) => (world.machines[id]?.status === 'down' ? [] : (nodes[id] ?? [])));
  return (
    running.every(({ commitIndex }) => commitIndex === 0) &&
    running.some(({ log }) => log.some(({ type }) => type === 'command'))
  );
}

function NodeHead({ id, view }: { readonly id: string; readonly view: View }) {
  const node = view.nodes[id];
  const absence = absenceOf(view, id);
  const status = absence === undefined ? (view.world.machines[id]?.status ?? 'down') : 'down';
  if (node === undefined) return null;
  return (
    <div role="columnheader" className={absence && 'down'}>
      <RoleMark role={node.role} status={status} term={node.term} />
      {id}
      {absence !== undefined && <span className="visually-hidden">{`, ${absence}`}</span>}
    </div>
  );
}

function valuesOf(view: View, key: string): readonly (string | undefined | null)[] {
  return view.world.nodes.map((id) => (isSilent(view, id) ? null : view.nodes[id]?.store.get(key)));
}

/** Why the keys of a node are not compared with the others. */
function absenceOf(view: View, id: NodeId): 'removed' | 'down' | undefined {
  if (isRemoved(view, id)) return 'removed';
  return view.world.machines[id]?.status === 'down' ? 'down' : undefined;
}

/** Returns true if a node is down or removed, or if another program runs it that does not tell its keys. */
function isSilent(view: View, id: NodeId): boolean {
  const node = view.nodes[id];
  if (node === undefined || absenceOf(view, id) !== undefined) return true;
  return node.store.size === 0 && !tellsLog(node);
}

function summaryOf({ keys, reference, differing }: StoreRows, view: View): string {
  const absent = view.world.nodes.filter((id) => absenceOf(view, id) !== undefined);
  const untold = view.world.nodes.filter((id) => isSilent(view, id) && !absent.includes(id));
  const also = [
    ...(['down', 'removed'] as const).map((absence) => {
      const nodes = absent.filter((id) => absenceOf(view, id) === absence);
      return nodes.length === 0 ? '' : ` ${listed(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${absence}.`;
    }),
    untold.length === 0 ? '' : ` The keys of ${listed(untold)} are unknown.`,
  ].join('');
  const running = view.world.nodes.length - absent.length - untold.length;
  if (reference === undefined) return 'All nodes are down. Their keys return with them.';
  if (differing.length === 0) {
    if (keys.length === 0) return `All stores are empty.${also}`;
    return running === 1
      ? `${pluralize(keys.length, 'key')}.${also}`
      : `${running === 2 ? 'Both' : `All ${running}`} running nodes agree on ${pluralize(keys.length, 'key')}.${also}`;
  }
  const counts = [...new Set(differing.map(({ keys: count }) => count))].sort((one, other) => one - other);
  const who = counts.map((count) => {
    const nodes = differing.filter((one) => one.keys === count).map(({ node }) => node);
    return `${listed(nodes)} ${nodes.length === 1 ? 'differs' : 'differ'} in ${pluralize(count, 'key')}`;
  });
  return `Compared with ${reference} (most entries applied): ${who.join('; ')}.${also}`;
}

interface Place {
  readonly row: number;
  readonly column: number;
}

/** Shows the full text of the cell under the pointer, or of the one that the arrow keys select. */
function usePointing(
  scroller: { readonly current: HTMLDivElement | null },
  rows: StoreRows,
  reveal: (row: number) => void,
) {
  const store = usePlaygroundStore();
  const [active, setActive] = useState<Place>();
  const [tip, setTip] = useState<TipContent>();

  const explain = useCallback(
    (place: Place, element: Element) => {
      const { view } = store.getState();
      const key = rows.keys[place.row];
      const id = view.world.nodes[place.column - 1];
      if (key === undefined) return;
      const value = id === undefined ? undefined : view.nodes[id]?.store.get(key);
      const isUnknown = id !== undefined && isSilent(view, id);
      const absence = id === undefined ? undefined : absenceOf(view, id);
      const why = absence === undefined ? 'does not tell its keys' : `is ${absence}`;
      const says = isUnknown ? `${id} ${why}` : value === undefined ? `${id} does not have this key` : `on ${id}`;
      const content = (
        <>
          <strong className="tip-key">{key.slice(0, MAX_TIP_TEXT)}</strong>
          {id !== undefined && <span>{says}</span>}
          {value !== undefined && !isUnknown && (
            <span className="tip-value">{value === '' ? '(empty)' : value.slice(0, MAX_TIP_TEXT)}</span>
          )}
        </>
      );
      setTip({ anchor: element.getBoundingClientRect(), content });
    },
    [rows, store],
  );

  const handlers = useMemo(
    () => ({
      onPointerOver: (event: PointerEvent) => {
        const cell = event.target instanceof Element ? event.target.closest('[data-column]') : null;
        const row = cell?.closest('[data-row]')?.getAttribute('data-row');
        if (cell === null || row === null || row === undefined) setTip(undefined);
        else explain({ row: Number(row), column: Number(cell.getAttribute('data-column')) }, cell);
      },
      onPointerLeave: () => setTip(undefined),
      onBlur: () => {
        setActive(undefined);
        setTip(undefined);
      },
      onKeyDown: (event: KeyboardEvent) => {
        const step = steps[event.key];
        if (step === undefined || rows.keys.length === 0) return;
        event.preventDefault();
        const { nodes } = store.getState().view.world;
        const from = active ?? { row: -step.row, column: -step.column };
        const place = {
          row: Math.max(0, Math.min(from.row + step.row, rows.keys.length - 1)),
          column: Math.max(0, Math.min(from.column + step.column, nodes.length)),
        };
        setActive(place);
        reveal(place.row);
        requestAnimationFrame(() => {
          const cell = scroller.current?.querySelector(`#${stateCellId(place.row, place.column)}`);
          if (!(cell instanceof Element)) return;
          cell.scrollIntoView({ block: 'nearest', inline: 'nearest' });
          explain(place, cell);
        });
      },
    }),
    [active, explain, reveal, rows, scroller, store],
  );
  return { active, tip, handlers };
}

const steps: Readonly<Record<string, Place | undefined>> = {
  ArrowLeft: { row: 0, column: -1 },
  ArrowRight: { row: 0, column: 1 },
  ArrowUp: { row: -1, column: 0 },
  ArrowDown: { row: 1, column: 0 },
  PageUp: { row: -10, column: 0 },
  PageDown: { row: 10, column: 0 },
};

export interface StateRowProps {
  readonly storeKey: string;
  readonly row: number;
  readonly top: number;
  /** One per node: undefined if it does not have the key, null if that is unknown. */
  readonly values: readonly (string | undefined | null)[];
  readonly nodes: readonly string[];
  /** The value on the reference node. */
  readonly expected: string | undefined;
  readonly activeColumn: number | undefined;
}

const MAX_CELL_TEXT = 80;

export const StateRow = memo(function StateRow(props: StateRowProps) {
  const { storeKey, row, top, values, nodes, expected, activeColumn } = props;
  return (
    <div className="state-row" role="row" aria-rowindex={row + 2} style={{ top }} data-row={row}>
      <div
        className={activeColumn === 0 ? 'state-key active' : 'state-key'}
        role="rowheader"
        id={stateCellId(row, 0)}
        data-column="0"
      >
        {seen(storeKey)}
      </div>
      {values.map((value, position) => {
        const column = position + 1;
        const differs = value !== null && value !== expected;
        const classes = ['state-cell'];
        if (differs) classes.push('differs');
        if (value === null) classes.push('down');
        if (activeColumn === column) classes.push('active');
        return (
          <div
            key={nodes[position]}
            className={classes.join(' ')}
            role="gridcell"
            id={stateCellId(row, column)}
            data-column={column}
            aria-label={
              value === null
                ? 'unknown'
                : value === undefined
                  ? 'missing'
                  : differs
                    ? `differs: ${seen(value)}`
                    : undefined
            }
          >
            {typeof value === 'string' ? seen(value) : '–'}
          </div>
        );
      })}
    </div>
  );
}, sameProps);

/** Quotes a text that would be invisible, and shortens a long one. */
function seen(text: string): string {
  return text.trim() === '' ? `"${text}"` : text.slice(0, MAX_CELL_TEXT);
}

/** Each render creates a new array of values, so the values are compared one by one. */
function sameProps(before: StateRowProps, after: StateRowProps): boolean {
  return (
    before.storeKey === after.storeKey &&
    before.row === after.row &&
    before.top === after.top &&
    before.expected === after.expected &&
    before.activeColumn === after.activeColumn &&
    before.nodes === after.nodes &&
    before.values.length === after.values.length &&
    before.values.every((value, position) => value === after.values[position])
  );
}

export function stateCellId(row: number, column: number): string {
  return `state-${row}-${column}`;
}

export interface StoreRows {
  /** All keys on running nodes, sorted. */
  readonly keys: readonly string[];
  /** The running node that has applied the most entries. The others are compared with it. */
  readonly reference: NodeId | undefined;
  /** Running nodes that differ from the reference, with the number of differing keys. */
  readonly differing: readonly { readonly node: NodeId; readonly keys: number }[];
}

type Store = ImmutableMap<string, string>;

const byNumberInText = new Intl.Collator('en', { numeric: true });

/**
 * Compares the stores of running nodes, as far as they are known. With the `previous` result, it sorts the keys only if they changed.
 */
export function storeRows(view: View, previous?: StoreRows): StoreRows {
  const running = view.world.nodes.flatMap((id) => {
    const node = view.nodes[id];
    return node === undefined || isSilent(view, id) ? [] : [node];
  });
  let reference = running[0];
  for (const node of running) {
    if (node.lastApplied > (reference?.lastApplied ?? 0)) reference = node;
    else if (node.lastApplied === reference?.lastApplied && node.role === 'leader') reference = node;
  }
  if (reference === undefined) return { keys: [], reference: undefined, differing: [] };
  const distinct = [...new Set(running.map(({ store }) => store))];
  const mine = reference.store;
  const counts = new Map(distinct.map((store) => [store, countDifferences(mine, store)]));
  return {
    keys: keysOf(distinct, previous?.keys ?? []),
    reference: reference.id,
    differing: running.flatMap(({ id, store }) => {
      const keys = counts.get(store) ?? 0;
      return keys === 0 ? [] : [{ node: id, keys }];
    }),
  };
}

function countDifferences(reference: Store, store: Store): number {
  if (store === reference) return 0;
  let different = 0;
  let shared = 0;
  for (const [key, value] of store) {
    const mine = reference.get(key);
    if (mine !== undefined) shared += 1;
    if (mine !== value) different += 1;
  }
  return different + reference.size - shared;
}

function keysOf(stores: readonly Store[], previous: readonly string[]): readonly string[] {
  const keys = new Set<string>();
  for (const store of stores) for (const key of store.keys()) keys.add(key);
  if (keys.size === previous.length && previous.every((key) => keys.has(key))) return previous;
  return [...keys].sort(byNumberInText.compare);
}

/** Above this number of values, the stores are compared less often. */
const MANY_VALUES = 10_000;
const COMPARE_EVERY_MS = 500;

/** Compares the stores of one view after another, no more often than they change; large ones every half second. */
export class StoreComparison {
  readonly #wallMs: () => number;
  #rows: StoreRows | undefined;
  #compared: readonly unknown[] = [];
  #atMs = 0;

  constructor(wallMs: () => number = () => performance.now()) {
    this.#wallMs = wallMs;
  }

  of(view: View): StoreRows {
    const parts = view.world.nodes.flatMap((id) => {
      const node = view.nodes[id];
      return [node?.store, node?.role, isSilent(view, id)];
    });
    const same = parts.length === this.#compared.length && parts.every((part, place) => part === this.#compared[place]);
    if (this.#rows !== undefined && same) return this.#rows;
    const values = view.world.nodes.reduce((sum, id) => sum + (view.nodes[id]?.store.size ?? 0), 0);
    const nowMs = this.#wallMs();
    if (this.#rows !== undefined && values > MANY_VALUES && nowMs - this.#atMs < COMPARE_EVERY_MS) return this.#rows;
    this.#rows = storeRows(view, this.#rows);
    this.#compared = parts;
    this.#atMs = nowMs;
    return this.#rows;
  }
}
