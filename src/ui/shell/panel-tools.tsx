import { type KeyboardEvent, type PointerEvent, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { useLayout, usePlayground, usePlaygroundStore } from './hooks.ts';
import { recall, remember } from './store.ts';
import './panel-tools.css';

/** The boundaries that a person can move. layout.css uses their shares as `--side-track` and so on. */
type Track = 'side' | 'below' | 'client' | 'logs';

interface Boundary {
  readonly label: string;
  /** True if it lies between an upper and a lower box. */
  readonly isHorizontal: boolean;
  /** The box that it divides, and the part whose share is stored. */
  readonly box: string;
  readonly part: 'first' | 'last';
  /** The least sizes of the part and of the rest, in pixels: their buttons fit. */
  readonly minPx: number;
  readonly restPx: number;
  readonly max: number;
}

const boundaries: Readonly<Record<Track, Boundary>> = {
  side: {
    label: 'Width of the side panels',
    isHorizontal: false,
    box: '.deck',
    part: 'last',
    minPx: 300,
    restPx: 500,
    max: 60,
  },
  below: {
    label: 'Height of the lower panels',
    isHorizontal: true,
    box: '.deck',
    part: 'last',
    minPx: 150,
    restPx: 220,
    max: 65,
  },
  client: {
    label: 'Height of the client',
    isHorizontal: true,
    box: '.side',
    part: 'first',
    minPx: 150,
    restPx: 80,
    max: 85,
  },
  logs: {
    label: 'Width of the logs',
    isHorizontal: false,
    box: '.below',
    part: 'first',
    minPx: 200,
    restPx: 200,
    max: 85,
  },
};

const MIN_SHARE = 15;
const KEY_STEP = 2;

/** A boundary between panels that can be dragged, or moved with the arrow keys. A double click or Enter resets it. */
export function Splitter({ track }: { readonly track: Track }) {
  const { label, isHorizontal, box, part, minPx, restPx, max } = boundaries[track];
  const key = `size.${useLayout()}.${track}`;
  const handle = useRef<HTMLDivElement>(null);
  const [share, setShare] = useState(() => Number(recall(key) ?? '') || undefined);

  useLayoutEffect(() => {
    const deck = handle.current?.closest<HTMLElement>('.deck');
    if (share === undefined) deck?.style.removeProperty(`--${track}-track`);
    else deck?.style.setProperty(`--${track}-track`, `clamp(${minPx}px, ${share}%, calc(100% - ${restPx}px))`);
    return () => {
      deck?.style.removeProperty(`--${track}-track`);
    };
  }, [minPx, restPx, share, track]);

  const change = (next: number | undefined): void => {
    const inside = next === undefined ? undefined : Math.round(Math.max(MIN_SHARE, Math.min(max, next)) * 10) / 10;
    setShare(inside);
    remember(key, String(inside ?? ''));
  };
  /** The share that a boundary at this place of the window gives. */
  const shareAt = ({ x, y }: { readonly x: number; readonly y: number }): number => {
    const { left, top, width, height } = handle.current?.closest(box)?.getBoundingClientRect() ?? new DOMRect();
    const first = isHorizontal ? (y - top) / height : (x - left) / width;
    return 100 * (part === 'first' ? first : 1 - first);
  };
  const presentShare = (): number => {
    const { x, y, width, height } = handle.current?.getBoundingClientRect() ?? new DOMRect();
    return shareAt({ x: x + width / 2, y: y + height / 2 });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const direction = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    if (direction === undefined && event.key !== 'Enter') return;
    event.preventDefault();
    if (direction === undefined) change(undefined);
    else change(presentShare() + direction * (part === 'first' ? KEY_STEP : -KEY_STEP));
  };
  return (
    <div
      ref={handle}
      className="splitter"
      data-track={track}
      role="separator"
      aria-label={label}
      aria-orientation={isHorizontal ? 'horizontal' : 'vertical'}
      aria-valuemin={MIN_SHARE}
      aria-valuemax={max}
      aria-valuenow={share}
      title="Drag to resize. Double click to reset."
      tabIndex={0}
      onKeyDown={onKeyDown}
      onDoubleClick={() => change(undefined)}
      onPointerDown={(event: PointerEvent) => event.currentTarget.setPointerCapture(event.pointerId)}
      onPointerMove={(event: PointerEvent) => {
        if (!event.currentTarget.hasPointerCapture(event.pointerId)) return;
        change(shareAt({ x: event.clientX, y: event.clientY }));
      }}
    />
  );
}

/** Lets the panel around it fill the page, and back. `panels`: the ids of the panels in its place, the one shown first. */
export function MaximizeButton({ panels }: { readonly panels: readonly [string, ...string[]] }) {
  const button = useRef<HTMLButtonElement>(null);
  const store = usePlaygroundStore();
  const isMaximized = usePlayground(({ maximized }) => maximized !== undefined && panels.includes(maximized));
  useLayoutEffect(() => {
    const panel = button.current?.closest('.slot, .tabbed');
    panel?.toggleAttribute('data-maximized', isMaximized);
    return () => panel?.removeAttribute('data-maximized');
  }, [isMaximized]);
  useEffect(() => {
    if (!isMaximized) return undefined;
    const restore = (event: KeyboardEventInit & { readonly defaultPrevented: boolean }): void => {
      if (event.key === 'Escape' && !event.defaultPrevented) store.setState({ maximized: undefined });
    };
    addEventListener('keydown', restore);
    return () => removeEventListener('keydown', restore);
  }, [isMaximized, store]);
  const label = isMaximized ? 'Restore the panel' : 'Maximise the panel';
  return (
    <button
      ref={button}
      type="button"
      className="maximize"
      aria-label={label}
      title={label}
      aria-pressed={isMaximized}
      onClick={() => store.setState({ maximized: isMaximized ? undefined : panels[0] })}
    >
      <svg viewBox="0 0 16 16" width="14" height="14" aria-hidden="true">
        <path d={isMaximized ? 'M9 3 v4 h4 M7 13 v-4 h-4' : 'M9.5 3 h3.5 v3.5 M6.5 13 h-3.5 v-3.5'} />
      </svg>
    </button>
  );
}
