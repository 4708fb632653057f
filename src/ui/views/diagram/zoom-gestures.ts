import { select } from 'd3-selection';
import { type D3ZoomEvent, zoom, zoomIdentity } from 'd3-zoom';
import type { Lanes } from './lanes.ts';
import { unfoldedPxPerUs } from './quiet-time.ts';
import { isPartial, isZoomed, limitWindow, panWindow, type TimeWindowStore } from './time-window.ts';

interface Zoomable {
  readonly lanes: Lanes | undefined;
  readonly endUs: number;
  momentAt(x: number): number;
  toSpaced(atUs: number): number;
}

/** True if a drag from that height moves the window. Every other drag moves the playhead. */
export function isPanning(window: TimeWindowStore, lanes: Lanes | undefined, y: number): boolean {
  return isZoomed(window.getState()) && lanes !== undefined && y > lanes.top && y < lanes.bottom;
}

/** Wheel, pinch and drag change the window. A sideways wheel moves it. Returns a function that stops listening. */
export function listenToGestures(canvas: HTMLCanvasElement, window: TimeWindowStore, diagram: Zoomable): () => void {
  const selection = select(canvas);
  // The transform counts in seconds: at a factor of 1 a second is one pixel wide.
  const keepTransform = (): void => {
    const { fromUs, toUs } = window.getState();
    const { left = 0, right = 1 } = diagram.lanes ?? {};
    const factor = ((right - left) / (toUs - fromUs)) * 1e6;
    selection.property('__zoom', zoomIdentity.translate(left - (fromUs / 1e6) * factor, 0).scale(factor));
  };
  // A zoomed diagram has no folds. So zooming in starts from the scale between them, at the moment under the pointer.
  const startGesture = (event: MouseEvent | TouchEvent): void => {
    keepTransform();
    const { left = 0, right = 1, folds = [] } = diagram.lanes ?? {};
    const shown = window.getState();
    if (folds.length === 0 || isZoomed(shown) || (event instanceof WheelEvent && event.deltaY >= 0)) return;
    const { clientX } = 'touches' in event ? (event.touches[0] ?? { clientX: 0 }) : event;
    const x = clientX - canvas.getBoundingClientRect().left;
    const pxPerUs = unfoldedPxPerUs(shown, right - left, folds);
    selection.property(
      '__zoom',
      zoomIdentity.translate(x - diagram.toSpaced(diagram.momentAt(x)) * pxPerUs, 0).scale(pxPerUs * 1e6),
    );
  };
  const isGesture = (event: MouseEvent | TouchEvent): boolean => {
    // A wheel that cannot zoom out any further scrolls the page.
    if (event instanceof WheelEvent) {
      return !isSideways(event) && (event.deltaY < 0 || event.ctrlKey || isPartial(window.getState()));
    }
    if (event.type === 'dblclick' || ('touches' in event && event.touches.length > 1)) return true;
    const { clientY } = 'touches' in event ? (event.touches[0] ?? { clientY: 0 }) : event;
    const y = clientY - canvas.getBoundingClientRect().top;
    return ('touches' in event || event.button === 0) && isPanning(window, diagram.lanes, y);
  };
  const behavior = zoom<HTMLCanvasElement, unknown>()
    .filter(isGesture)
    .clickDistance(4)
    .on('zoom', ({ transform, sourceEvent }: D3ZoomEvent<HTMLCanvasElement, unknown>) => {
      if (sourceEvent === null || diagram.lanes === undefined) return;
      const fromUs = transform.invertX(diagram.lanes.left) * 1e6;
      const toUs = transform.invertX(diagram.lanes.right) * 1e6;
      window.setState(limitWindow({ fromUs, toUs }, diagram.toSpaced(diagram.endUs)));
    });
  const pan = (event: WheelEvent): void => {
    if (!isSideways(event) || diagram.lanes === undefined) return;
    event.preventDefault();
    const shown = window.getState();
    const byPx = event.deltaX === 0 ? event.deltaY : event.deltaX;
    const byUs = (byPx / (diagram.lanes.right - diagram.lanes.left)) * (shown.toUs - shown.fromUs);
    window.setState(panWindow(shown, byUs, diagram.toSpaced(diagram.endUs)));
  };
  // Before the behavior, which starts from this transform. The width can have changed since the last gesture.
  const starts = ['wheel', 'mousedown', 'touchstart', 'dblclick'] as const;
  for (const type of starts) canvas.addEventListener(type, startGesture, { capture: true, passive: true });
  selection.call(behavior);
  const unsubscribe = window.subscribe(keepTransform);
  canvas.addEventListener('wheel', pan, { passive: false });
  return () => {
    selection.on('.zoom', null);
    unsubscribe();
    for (const type of starts) canvas.removeEventListener(type, startGesture, { capture: true });
    canvas.removeEventListener('wheel', pan);
  };
}

function isSideways(event: WheelEvent): boolean {
  return !event.ctrlKey && (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY));
}
