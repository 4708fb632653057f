import { type ReactElement, type ReactNode, useEffect, useLayoutEffect, useRef } from 'react';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { type Point, SMALL_RADIUS, type StageLayout } from './geometry.ts';
import { placePopover } from './popover-place.ts';
import { stageShapeOf } from './room.ts';

interface NodePopoverProps {
  /** The layout and the place of the node, in the pixels of the page. */
  readonly layout: StageLayout;
  readonly place: Point;
  /** `isByKey`: the focus should return to the node. */
  readonly onClose: (isByKey: boolean) => void;
  readonly children: ReactNode;
}

/** The areas that the box should not cover. Controls come first, because a tap that is meant for one would press a button of the box. */
const OBSTACLES = [
  '.stage-tools, .stage-switch, .hosted-tools, .repair-buttons',
  '.node-name',
  '.node-hull, .chip-target',
  '.caption p, .headline, .first-step',
];

/**
 * A box that touches a node, points at it and moves with it. It measures the page once. Radix's popover would do so several
 * times, and each time the browser must compute styles again.
 */
export function NodePopover({ layout, place, onClose, children }: NodePopoverProps): ReactElement {
  const box = useRef<HTMLDivElement>(null);
  const arrow = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const [popover, pointer] = [box.current, arrow.current];
    if (popover === null || pointer === null) return undefined;
    // While the nodes glide, the box stays on its side.
    if (layout.isGliding === true && popover.dataset['side'] !== undefined) return undefined;
    // An observer is first called between layout and paint, when to measure costs nothing.
    const observer = new ResizeObserver(() => moveToNode(popover, pointer, place, layout.nodeRadius));
    observer.observe(popover);
    return () => observer.disconnect();
  }, [layout, place]);
  useEffect(() => {
    // The focus follows only a person who uses the keyboard.
    if (!isFocusByPointer() && document.activeElement?.matches('[data-node]') === true) {
      box.current?.querySelector('button')?.focus({ preventScroll: true });
    }
  }, []);
  useEffect(() => {
    // At the press, because the click that follows can select something else. The stage handles its own clicks.
    const closeIfOutside = ({ target }: Event): void => {
      if (target instanceof Element && target.closest('.stage, .node-popover') === null) onClose(false);
    };
    const closeByKey = (event: KeyboardEvent): void => {
      const hasFocus = box.current?.contains(document.activeElement) === true;
      // Tab goes on from the node.
      if (event.key === 'Tab' && hasFocus) onClose(true);
      if (event.key !== 'Escape' || document.activeElement?.closest('[role=dialog], [role=menu]')) return;
      // Otherwise the same key would also close the sheet.
      event.preventDefault();
      onClose(hasFocus);
    };
    addEventListener('pointerdown', closeIfOutside);
    addEventListener('input', closeIfOutside);
    document.addEventListener('keydown', closeByKey, true);
    return () => {
      removeEventListener('pointerdown', closeIfOutside);
      removeEventListener('input', closeIfOutside);
      document.removeEventListener('keydown', closeByKey, true);
    };
  }, [onClose]);
  return (
    <div ref={box} className="node-popover floating" style={{ left: place.x, top: place.y }}>
      {children}
      <i ref={arrow} className="node-popover-arrow" />
    </div>
  );
}

function moveToNode(popover: HTMLElement, arrow: HTMLElement, place: Point, nodeRadius: number): void {
  const stage = popover.parentElement;
  if (stage === null) return;
  const frame = stage.getBoundingClientRect();
  const isNarrow = stageShapeOf(frame.width, frame.height) === 'narrow';
  const reach = nodeRadius + (isNarrow ? 3 : nodeRadius < SMALL_RADIUS ? 8 : 12);
  const area = stage.closest('.stage-area') ?? stage;
  const { side, offset } = placePopover(popover.getBoundingClientRect(), {
    anchor: { x: frame.x + place.x - reach, y: frame.y + place.y - reach, width: 2 * reach, height: 2 * reach },
    frame,
    obstacles: OBSTACLES.map((parts) => [...area.querySelectorAll(parts)].map((part) => part.getBoundingClientRect())),
  });
  const [x, y] = [Math.round(offset.x), Math.round(offset.y)];
  popover.dataset['side'] = side;
  popover.style.margin = `${y}px 0 0 ${x}px`;
  arrow.style.margin = side === 'top' || side === 'bottom' ? `0 0 0 ${-x}px` : `${-y}px 0 0`;
}
