import {
  type KeyboardEvent,
  type MouseEvent,
  type PointerEvent,
  useCallback,
  useMemo,
  useRef,
  useState,
  type WheelEvent,
} from 'react';
import { usePlaygroundStore } from '../../state/hooks.ts';
import type { TipContent } from '../../widgets/explained-text.tsx';
import { type LogPlace, PlaceDetails } from './log-details.tsx';
import type { LogOpener } from './use-log-opening.ts';

/** Explains the entry under the pointer, or the one that the arrow keys select, up to index `last`. A click opens a fold. */
export function useLogPointing(
  grid: { readonly current: HTMLDivElement | null },
  last: number,
  { reveal, scroll, close }: LogOpener,
) {
  const [active, setActive] = useState<LogPlace>();
  const [tip, setTip] = useState<TipContent>();
  const explained = useRef<string>(undefined);
  const hide = useCallback(() => {
    explained.current = undefined;
    setTip(undefined);
  }, []);
  const explain = useCallback((place: LogPlace, element: Element) => {
    explained.current = element.id;
    const from = element.getAttribute('data-from');
    setTip({
      anchor: measureColumnOf(element),
      prefersBelow: true,
      content: <PlaceDetails place={place} foldedFrom={from === null ? undefined : Number(from)} />,
    });
  }, []);
  const move = useCallback(
    (place: LogPlace): void => {
      setActive(place);
      reveal(place.index, place.index);
      // A fold may have to open first.
      requestAnimationFrame(() =>
        requestAnimationFrame(() => {
          const cell = elementAt(grid.current, place);
          if (cell instanceof Element) explain(place, cell);
          else hide();
        }),
      );
    },
    [explain, hide, reveal, grid],
  );
  const onArrowKey = useArrowKeys(active, last, move);
  const point = useCallback(
    (event: PointerEvent): void => {
      const cell = event.target instanceof Element ? event.target.closest('[data-index]') : null;
      const node = cell?.closest('[data-node]')?.getAttribute('data-node');
      if (cell === null || node === null || node === undefined) hide();
      else if (cell.id !== explained.current) explain({ node, index: Number(cell.getAttribute('data-index')) }, cell);
    },
    [explain, hide],
  );
  const handlers = useMemo(
    () => ({
      // Only a move of the pointer or a tap explains a cell. Scrolling does not.
      onPointerMove: point,
      onPointerUp: point,
      // A finger leaves when it is lifted.
      onPointerLeave: (event: PointerEvent) => event.pointerType !== 'touch' && hide(),
      onPointerCancel: hide,
      onWheel: ({ deltaX, deltaY, shiftKey }: WheelEvent) => {
        hide();
        scroll(Math.abs(deltaX) > Math.abs(deltaY) ? deltaX : shiftKey ? deltaY : 0);
      },
      onClick: ({ target, detail }: MouseEvent) => {
        const cell = target instanceof Element ? target.closest('.log-fold, .log-cell') : null;
        // The second click of a double click would hit another column.
        if (cell === null || detail > 1) return;
        const to = Number(cell.getAttribute('data-index'));
        if (reveal(Number(cell.getAttribute('data-from') ?? to), to)) hide();
      },
      onBlur: () => {
        setActive(undefined);
        hide();
      },
      onKeyDown: (event: KeyboardEvent) => {
        onArrowKey(event);
        if (event.key !== 'Escape') return;
        if (close()) event.preventDefault();
        setActive(undefined);
        hide();
      },
    }),
    [point, hide, onArrowKey, reveal, scroll, close],
  );
  return { active, tip, handlers };
}

/** The explanation of an entry counts its copies, so it must leave all rows in sight. */
function measureColumnOf(cell: Element): TipContent['anchor'] {
  const grid = cell.closest('.log-grid') ?? cell;
  const { left, width } = cell.getBoundingClientRect();
  const { top, bottom } = grid.getBoundingClientRect();
  return { left, width, top, bottom: Math.min(bottom, (grid.lastElementChild ?? grid).getBoundingClientRect().bottom) };
}

function useArrowKeys(active: LogPlace | undefined, last: number, move: (place: LogPlace) => void) {
  const store = usePlaygroundStore();
  return useCallback(
    (event: KeyboardEvent) => {
      const { nodes } = store.getState().view.world;
      const row = Math.max(0, nodes.indexOf(active?.node ?? ''));
      const index = active?.index ?? last;
      const next = {
        ArrowLeft: { row, index: index - 1 },
        ArrowRight: { row, index: index + 1 },
        ArrowUp: { row: row - 1, index },
        ArrowDown: { row: row + 1, index },
        PageUp: { row, index: index - 10 },
        PageDown: { row, index: index + 10 },
        Home: { row, index: 1 },
        End: { row, index: last },
      }[event.key];
      if (next === undefined) return;
      event.preventDefault();
      const node = nodes[Math.max(0, Math.min(next.row, nodes.length - 1))];
      if (node !== undefined) move({ node, index: Math.max(0, Math.min(next.index, last)) });
    },
    [active, last, move, store],
  );
}

/** Finds the cell of an entry, or the block of the snapshot that replaces it. */
function elementAt(grid: Element | null, { node, index }: LogPlace): Element | null | undefined {
  const block = grid?.querySelector(`[data-node="${node}"] .log-snapshot`);
  const isInBlock = index > 0 && index <= Number(block?.getAttribute('data-index') ?? 0);
  return isInBlock ? block : grid?.querySelector(`[id="${cellId(node, index)}"]`);
}

export function cellId(node: string, index: number): string {
  return `log-${node}-${index}`;
}
