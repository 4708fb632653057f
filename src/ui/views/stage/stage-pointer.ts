import {
  type FocusEvent,
  type MouseEvent,
  type PointerEvent,
  type RefObject,
  type TouchEvent,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useRef,
  useState,
} from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions } from '../../state/hooks.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { type Point, REACH, type Target } from './geometry.ts';
import { useBrowserGuards } from './gestures/use-browser-guards.ts';
import {
  type Drag,
  type Pointer,
  type PointerInput,
  type Press,
  readPointer,
  type Surface,
} from './gestures/read-pointer.ts';
import type { MenuRequest } from './stage-menu.tsx';

/** On a stage, a person can do everything, answer a story's question, use the toolbars of a frame's nodes, or nothing. */
export type StageMode = 'free' | 'guided' | 'embedded' | 'inert';

interface StagePointerOptions {
  readonly area: RefObject<HTMLElement | null>;
  readonly surface: Surface;
  /** The pixels of the page for one pixel of the layout. */
  readonly zoom: number;
  /** Only a free stage has menus and drags. */
  readonly mode: StageMode;
  readonly findTarget: (point: Point, reach: number) => Target;
  /** Called when a drag ends. */
  readonly onRelease: (drag: Drag) => void;
  readonly onMenu: (request: MenuRequest) => void;
  /** Called after a click on a node, in place of `onMenu`. */
  readonly onNode: (node: NodeId) => void;
}

/** The target of the pointer or of the keyboard focus, with its place on the stage. */
export interface Pointed {
  readonly target: NonNullable<Target>;
  readonly at: Point;
  readonly isByKey?: boolean;
}

/** A finger that rests this long asks for the menu, in real milliseconds; some browsers send no event for it. */
export const LONG_PRESS_MS = 600;

/** Passes the events of the pointer to `readPointer`, and handles clicks, right clicks and long presses on the stage. */
export function useStagePointer({
  area,
  surface,
  zoom,
  mode,
  findTarget,
  onRelease,
  onMenu,
  onNode,
}: StagePointerOptions) {
  const actions = useActions();
  const isFree = mode === 'free';
  const isMap = surface.kind === 'map';
  const [over, setOver] = useState<Pointed>();
  const [drag, setDrag] = useState<Drag>();
  /** The handlers read this and not the drawn state, because a quick swipe ends before React has rendered its first move. */
  const press = useRef<Press>(undefined);
  /** True if the last press was a drag or opened a menu, so that the click that follows counts for nothing. */
  const isHandled = useRef(false);
  /** The target of the last press. A message moves on before the click, and a hand can slip. */
  const pressed = useRef<Target>(undefined);
  const pressReach = useRef(REACH.mouse);
  const longPress = useRef<ReturnType<typeof setTimeout>>(undefined);
  useEffect(() => () => clearTimeout(longPress.current), []);

  const take = (input: PointerInput): void => {
    const { press: next, intent, advice } = readPointer(press.current, input, surface);
    press.current = next;
    setDrag(next?.drag);
    if (next === undefined || next.drag !== undefined) clearTimeout(longPress.current);
    if ((intent ?? next?.drag) !== undefined) isHandled.current = true;
    if (intent?.type === 'select') onNode(intent.node);
    else if (intent !== undefined) onRelease(intent);
    if (advice !== undefined) actions.advise(advice);
  };
  const cancel = (): void => take({ type: 'cancel' });
  useEscape(drag !== undefined, cancel);
  useBrowserGuards(area, press, surface.kind);

  const select = (target: Target): void =>
    actions.select(target?.type === 'client' || target?.type === 'region' ? undefined : target);
  const leave = (): void => setOver(undefined);
  const isPressing = ({ pointerId }: PointerEvent): boolean => press.current?.pointer.id === pointerId;
  const isDragging = (): boolean => press.current?.drag !== undefined;
  const move = (event: PointerEvent<HTMLDivElement>): void => {
    for (const at of listMoves(event, zoom)) take({ type: 'move', pointer: pointerOf(event), at });
  };
  const handlers = {
    onPointerDown(event: PointerEvent<HTMLDivElement>): void {
      if (event.button !== 0) return;
      const [at, pointer] = [pointOf(event, zoom), pointerOf(event)];
      take({ type: 'down', pointer, at });
      // A second finger, and a pointer that lands during the press of another, start no click either.
      if (!pointer.isPrimary || (press.current !== undefined && !isPressing(event))) return;
      pressReach.current = reachOf(event);
      const target = findTarget(at, pressReach.current);
      pressed.current = target;
      isHandled.current = false;
      if (isFree) actions.advise(undefined);
      clearTimeout(longPress.current);
      // With Partition, a finger may rest before it carries or draws.
      if (!isFree || pointer.type !== 'finger' || surface.isCutting) return;
      const place = { x: event.clientX, y: event.clientY };
      longPress.current = setTimeout(() => {
        isHandled.current = true;
        cancel();
        select(target);
        onMenu({ target, at: place });
      }, LONG_PRESS_MS);
    },
    onPointerMove(event: PointerEvent<HTMLDivElement>): void {
      // The release can have happened where the page did not see it.
      if (isPressing(event) && event.buttons === 0) cancel();
      if (press.current === undefined) {
        if (event.pointerType === 'touch') return;
        const at = pointOf(event, zoom);
        const target = findTarget(at, reachOf(event));
        setOver((now) => {
          if (target === undefined) return undefined;
          return JSON.stringify(now?.target) === JSON.stringify(target) ? now : { target, at };
        });
        return;
      }
      const wasDragged = isDragging();
      move(event);
      if (wasDragged || !isDragging()) return;
      leave();
      event.currentTarget.setPointerCapture(event.pointerId);
    },
    /** A press is captured only when it moves, so that a click reaches its element. Its first move can already leave the stage. */
    onPointerLeave(event: PointerEvent<HTMLDivElement>): void {
      leave();
      if (!isPressing(event) || event.buttons === 0) return;
      move(event);
      event.currentTarget.setPointerCapture(event.pointerId);
    },
    onPointerUp: (event: PointerEvent<HTMLDivElement>): void =>
      take({ type: 'up', pointer: pointerOf(event), at: pointOf(event, zoom) }),
    /** The mouse events that a browser adds after a touch would take the focus from the menu that a long press opened. */
    onTouchEnd(event: TouchEvent<HTMLDivElement>): void {
      if (isHandled.current && event.cancelable) event.preventDefault();
    },
    /** In a story a click leaves the focus where it is, so that the arrow keys go on turning the steps. */
    onMouseDown(event: MouseEvent<HTMLDivElement>): void {
      if (mode === 'guided') event.preventDefault();
    },
    onPointerCancel: (event: PointerEvent<HTMLDivElement>): void =>
      take({ type: 'lost', pointer: pointerOf(event), canScroll: canScrollPage() }),
    /** Selects the target. A link or a message gets the same menu as with a right click. */
    onClick(event: MouseEvent<HTMLDivElement>): void {
      if (isHandled.current || press.current !== undefined || event.detail === 0) return;
      // Without drags, the pointer can have gone far since the press.
      const target = isFree ? pressed.current : findTarget(pointOf(event, zoom), pressReach.current);
      if (target?.type === 'node') {
        leave();
        onNode(target.node);
        return;
      }
      if (mode === 'embedded') select(undefined);
      if (!isFree) return;
      select(target);
      const at = { x: event.clientX, y: event.clientY };
      if (target !== undefined && (target.type !== 'client' || isMap)) onMenu({ target, at });
    },
    /** A right click, or the Menu key. A key refers to the node with the focus. */
    onContextMenu(event: MouseEvent<HTMLDivElement>): void {
      if (!isFree) return;
      event.preventDefault();
      // Some browsers report a resting finger in this way. It can be about to draw, or be the palm beside a pen.
      const isByTouch = 'pointerType' in event.nativeEvent && event.nativeEvent.pointerType === 'touch';
      const holder = press.current?.pointer.type;
      if (holder !== undefined && (surface.isCutting || (isByTouch && holder !== 'finger'))) return;
      cancel();
      leave();
      const node = event.target instanceof Element && event.target.closest('[data-node]')?.getAttribute('data-node');
      const target: Target =
        typeof node === 'string' ? { type: 'node', node } : findTarget(pointOf(event, zoom), REACH.mouse);
      select(target);
      onMenu({ target, at: { x: event.clientX, y: event.clientY } });
    },
    /** A press on a node moves the focus too. Its tooltip ends with the click, so that the stage is drawn once. */
    onBlur(): void {
      if (over?.isByKey === true) leave();
    },
    onFocus(event: FocusEvent<HTMLDivElement>): void {
      const node = event.target.getAttribute('data-node');
      if (node === null || isFocusByPointer()) return;
      const { left, top, width, height } = event.target.getBoundingClientRect();
      const area = event.currentTarget.getBoundingClientRect();
      const at = { x: (left - area.left + width / 2) / zoom, y: (top - area.top + height / 2) / zoom };
      setOver({ target: { type: 'node', node }, at, isByKey: true });
    },
  };
  return { over, drag, handlers, endHover: leave };
}

/** Escape ends a drag, and nothing else with it. */
function useEscape(isDragging: boolean, onEscape: () => void): void {
  const escape = useEffectEvent(onEscape);
  // A passive effect can run after a key that was pressed when the drag was drawn already.
  useLayoutEffect(() => {
    if (!isDragging) return undefined;
    const listen = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape') return;
      event.stopPropagation();
      escape();
    };
    addEventListener('keydown', listen, { capture: true });
    return () => removeEventListener('keydown', listen, { capture: true });
  }, [isDragging]);
}

/** A frame cannot tell whether the page around it scrolls. */
function canScrollPage(): boolean {
  const { scrollHeight, clientHeight } = document.documentElement;
  return self !== top || scrollHeight > clientHeight || (visualViewport?.scale ?? 1) > 1;
}

function pointOf(event: MouseEvent, zoom: number): Point {
  const { left, top } = event.currentTarget.getBoundingClientRect();
  return { x: (event.clientX - left) / zoom, y: (event.clientY - top) / zoom };
}

/** A busy page gets one event for many moves, and a curve would lose its shape without them. */
function listMoves(event: PointerEvent, zoom: number): readonly Point[] {
  const moves = 'getCoalescedEvents' in globalThis.PointerEvent.prototype ? event.nativeEvent.getCoalescedEvents() : [];
  const { left, top } = event.currentTarget.getBoundingClientRect();
  const places: readonly Pick<MouseEvent, 'clientX' | 'clientY'>[] = moves.length > 0 ? moves : [event];
  return places.map(({ clientX, clientY }) => ({ x: (clientX - left) / zoom, y: (clientY - top) / zoom }));
}

function pointerOf({ pointerId, pointerType, isPrimary }: PointerEvent): Pointer {
  return {
    id: pointerId,
    type: pointerType === 'touch' ? 'finger' : pointerType === 'pen' ? 'pen' : 'mouse',
    isPrimary,
  };
}

function reachOf(event: PointerEvent): number {
  return event.pointerType === 'touch' ? REACH.finger : REACH.mouse;
}
