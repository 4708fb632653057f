import { type KeyboardEvent, type PointerEvent, useCallback, useMemo, useState } from 'react';
import { isKeyKnown } from '../../../core/timeline/view/known-keys.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import type { TipContent } from '../../widgets/explained-text.tsx';
import { absenceOf, isSilent, type StoreRows } from './store-comparison.ts';
import { hasUnappliedWrite } from './store-lag.ts';

const MAX_TIP_TEXT = 2_000;

interface Place {
  readonly row: number;
  readonly column: number;
}

/** Shows the full text of the cell under the pointer, or of the one that the arrow keys select. */
export function useStatePointing(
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
      const node = view.nodes[id ?? ''];
      const isUnloaded = node !== undefined && !isKeyKnown(node, key);
      const isUnknown = id !== undefined && (isUnloaded || isSilent(view, id));
      const absence = id === undefined ? undefined : absenceOf(view, id);
      const gap = isUnloaded ? 'may have this key, but the page has not loaded it' : 'does not report its keys';
      const why = absence === undefined ? gap : `is ${absence}`;
      const { reference = '' } = rows;
      const ahead = view.nodes[reference];
      const isUnapplied = node !== undefined && hasUnappliedWrite(node, ahead, key);
      const lack = isUnapplied ? 'has an entry for this key, and has not applied it' : 'does not have this key';
      const says = isUnknown ? `${id} ${why}` : value === undefined ? `${id} ${lack}` : `on ${id}`;
      const isComparable = id !== undefined && !isUnknown && ahead !== undefined && isKeyKnown(ahead, key);
      const differs = isComparable && value !== ahead.store.get(key);
      const content = (
        <>
          <strong className="tip-key">{key.slice(0, MAX_TIP_TEXT)}</strong>
          {id !== undefined && <span>{says}</span>}
          {value !== undefined && !isUnknown && (
            <span className="tip-value">{value === '' ? '(empty)' : value.slice(0, MAX_TIP_TEXT)}</span>
          )}
          {differs && <span>{`It differs on ${reference}, which has applied the most entries.`}</span>}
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
      // A finger leaves when it is lifted.
      onPointerLeave: (event: PointerEvent) => event.pointerType !== 'touch' && setTip(undefined),
      onPointerCancel: () => setTip(undefined),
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

export function stateCellId(row: number, column: number): string {
  return `state-${row}-${column}`;
}
