import { select } from 'd3-selection';
import { type D3ZoomEvent, zoom, zoomIdentity } from 'd3-zoom';
import { type DiagramMarks, drawDiagram } from './draw.ts';
import type { EventTables } from './event-tables.ts';
import { AXIS_PX, describePlace, LABEL_PX, type Lanes, layOutLanes } from './lanes.ts';
import { hueIndex, type Palette, type Pen, readPalette, scaleOf, Targets } from './pen.ts';
import { followEnd, limitWindow, panWindow, type TimeWindow, type TimeWindowStore } from './time-window.ts';

/** The state of a canvas besides the run. */
interface DiagramState extends DiagramMarks {
  readonly width: number;
  readonly height: number;
  readonly isDark: boolean;
  /** The end of the run so far, virtual microseconds. */
  readonly endUs: () => number;
}

/** The height of the overview. diagram.css has the same. */
const OVERVIEW_PX = 22;

/** Time per frame for reading new events. Before the first drawing nothing moves yet, so that it can take longer. */
const BUDGET_MS = 12;
const FIRST_BUDGET_MS = 40;

const wallMs = (): number => performance.now();

/** Draws the diagram outside of React, in the frames in which something has changed, and lets a person move and zoom it. */
export class DiagramCanvas {
  readonly #canvas: HTMLCanvasElement;
  readonly #overview: HTMLCanvasElement;
  readonly #window: TimeWindowStore;
  readonly #tables: EventTables;
  readonly #targets = new Targets();
  readonly #dispose: () => void;
  #state: DiagramState | undefined;
  #palette: Palette | undefined;
  #lanes: Lanes | undefined;
  /** The state that was drawn last; undefined if it must be drawn again. */
  #drawn: { readonly window: TimeWindow; readonly endUs: number } | undefined;

  /** The whole run is on the canvas `overview`. */
  constructor(canvas: HTMLCanvasElement, overview: HTMLCanvasElement, tables: EventTables, window: TimeWindowStore) {
    this.#canvas = canvas;
    this.#overview = overview;
    this.#window = window;
    this.#tables = tables;
    this.#dispose = this.#listen();
  }

  dispose(): void {
    this.#dispose();
  }

  get endUs(): number {
    return Math.max(this.#tables.whole.view.atUs, this.#state?.endUs() ?? 0);
  }

  update(state: DiagramState): void {
    const before = this.#state;
    if (before !== undefined && hasSameParts(before, state)) return;
    this.#state = state;
    const { width, height, isDark } = state;
    if (before?.width !== width || before.height !== height || before.isDark !== isDark) {
      this.#canvas.width = width * devicePixelRatio;
      this.#canvas.height = height * devicePixelRatio;
      this.#overview.width = Math.max(0, width - LABEL_PX) * devicePixelRatio;
      this.#overview.height = OVERVIEW_PX * devicePixelRatio;
      this.#palette = readPalette(this.#canvas);
      this.#lanes = undefined;
    }
    this.#drawn = undefined;
  }

  /** The index of the event whose mark is near that place. */
  find(x: number, y: number, reachPx: number): number | undefined {
    return this.#targets.find(x, y, reachPx);
  }

  /** How long the request took that was submitted with that event. */
  describeRequest(submitted: number): string | undefined {
    return this.#tables.describeRequest(submitted);
  }

  /** Describes the lane at that place, if no mark is there. */
  describe(x: number, y: number): string | undefined {
    const { outline } = this.#tables.whole;
    const atUs = this.momentAt(x);
    if (this.#lanes === undefined || atUs > this.endUs || x < this.#lanes.left) return undefined;
    return describePlace(this.#lanes, outline, atUs, y);
  }

  momentAt(x: number): number {
    return this.#lanes === undefined ? 0 : scaleOf(this.#window.getState(), this.#lanes).invert(x);
  }

  /** The moment at a place of the overview. */
  overviewMomentAt(x: number): number {
    const lastUs = Math.max(this.endUs, this.#window.getState().toUs);
    return (x / Math.max(1, this.#width - LABEL_PX)) * lastUs;
  }

  frame(): void {
    const { endUs } = this;
    const isFirst = this.#lanes === undefined;
    const hasNews = this.#tables.advance(isFirst ? FIRST_BUDGET_MS : BUDGET_MS, wallMs);
    const window = this.#follow(endUs);
    const [context, overview] = [this.#canvas.getContext('2d'), this.#overview.getContext('2d')];
    const palette = this.#palette;
    if (this.#state === undefined || palette === undefined || context === null || this.#canvas.width === 0) return;
    const { width, height, shownUs, trace, found } = this.#state;
    const drawn = this.#drawn;
    const movedPx = (Math.abs(endUs - (drawn?.endUs ?? 0)) * width) / (window.toUs - window.fromUs);
    if (!hasNews && drawn?.window === window && movedPx < 0.5) return;
    this.#drawn = { window, endUs };
    const tables = this.#tables;
    if (hasNews || this.#lanes === undefined) this.#lanes = layOutLanes(tables, width, height);
    const lanes = this.#lanes;
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    const isFaint = trace !== undefined || found !== undefined;
    const x = scaleOf(window, lanes);
    const pen = { context, tables, window, lanes, palette, targets: this.#targets, endUs, x, isFaint };
    drawDiagram(pen, { shownUs, trace, found });
    if (overview === null) return;
    overview.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    const size = { width: width - lanes.left, height: OVERVIEW_PX };
    drawOverview({ ...pen, context: overview, lanes: { ...lanes, ...size } });
  }

  /** Moves the window on if it follows the run and the run has reached its border. */
  #follow(endUs: number): TimeWindow {
    const window = this.#window.getState();
    const next = followEnd(window, endUs);
    this.#window.setState(next);
    return next;
  }

  get #left(): number {
    return this.#lanes?.left ?? 0;
  }

  get #width(): number {
    return this.#state?.width ?? 1;
  }

  /** Wheel, pinch and drag change the window. A sideways wheel moves it. */
  #listen(): () => void {
    const window = this.#window;
    const selection = select(this.#canvas);
    // The transform counts in seconds: at a factor of 1 a second is one pixel wide.
    const keepTransform = (): void => {
      const { fromUs, toUs } = window.getState();
      const factor = ((this.#width - this.#left) / (toUs - fromUs)) * 1e6;
      selection.property('__zoom', zoomIdentity.translate(this.#left - (fromUs / 1e6) * factor, 0).scale(factor));
    };
    const behavior = zoom<HTMLCanvasElement, unknown>()
      .filter((event: MouseEvent | TouchEvent) => {
        // The axis moves the moment shown.
        const { clientY } = 'touches' in event ? (event.touches[0] ?? { clientY: 0 }) : event;
        const isOnAxis = event.type !== 'wheel' && clientY - this.#canvas.getBoundingClientRect().top < AXIS_PX;
        return !isOnAxis && ('touches' in event || event.button === 0) && !isSideways(event);
      })
      .clickDistance(4)
      .on('zoom', ({ transform, sourceEvent }: D3ZoomEvent<HTMLCanvasElement, unknown>) => {
        if (sourceEvent === null) return;
        const fromUs = transform.invertX(this.#left) * 1e6;
        const toUs = transform.invertX(this.#width) * 1e6;
        window.setState(limitWindow({ fromUs, toUs }, this.endUs));
      });
    const pan = (event: WheelEvent): void => {
      if (!isSideways(event)) return;
      event.preventDefault();
      const shown = window.getState();
      const byPx = event.deltaX === 0 ? event.deltaY : event.deltaX;
      const byUs = (byPx / (this.#width - this.#left)) * (shown.toUs - shown.fromUs);
      window.setState(panWindow(shown, byUs, this.endUs));
    };
    // Before the behavior, which starts from this transform. The width can have changed since the last gesture.
    const starts = ['wheel', 'mousedown', 'touchstart', 'dblclick'] as const;
    for (const type of starts) this.#canvas.addEventListener(type, keepTransform, { capture: true, passive: true });
    selection.call(behavior);
    const unsubscribe = window.subscribe(keepTransform);
    this.#canvas.addEventListener('wheel', pan, { passive: false });
    return () => {
      selection.on('.zoom', null);
      unsubscribe();
      for (const type of starts) this.#canvas.removeEventListener(type, keepTransform, { capture: true });
      this.#canvas.removeEventListener('wheel', pan);
    };
  }
}

/** A search adds to what it has found. */
function hasSameParts(one: DiagramState, other: DiagramState): boolean {
  const parts = ['width', 'height', 'isDark', 'endUs', 'shownUs', 'trace', 'found'] as const;
  return other.found === undefined && parts.every((part) => one[part] === other[part]);
}

function isSideways(event: Event): boolean {
  if (!(event instanceof WheelEvent) || event.ctrlKey) return false;
  return event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
}

/** The whole run in one narrow strip, with the part that the diagram shows. */
function drawOverview({ context, tables, window, palette, endUs, lanes: { width, height } }: Pen): void {
  const { outline, view } = tables.whole;
  const lastUs = Math.max(endUs, window.toUs);
  const x = (us: number): number => (Math.min(us, lastUs) / lastUs) * width;
  const [top, bar] = [6, height - 12];
  context.clearRect(0, 0, width, height);
  context.fillStyle = outline.knowsRoles ? palette.brokenWash : palette.line;
  context.fillRect(0, top, x(endUs), bar);
  let lastX = -1;
  for (const { fromUs, toUs, term } of outline.leaders) {
    const [fromX, toX] = [x(fromUs), x(Math.min(toUs, endUs))];
    if (toX - fromX < 0.5 && fromX < lastX + 0.5) continue;
    lastX = fromX;
    context.fillStyle = palette.terms[hueIndex(term, view.termHues)] ?? palette.ink;
    context.fillRect(fromX, top, Math.max(0.5, toX - fromX), bar);
  }
  context.fillStyle = palette.broken;
  lastX = -2;
  for (const { atUs } of [...outline.actions, ...outline.violations]) {
    const place = x(atUs);
    if (place < lastX + 2 && place >= lastX) continue;
    lastX = place;
    context.fillRect(place, 1, 1, 4);
  }
  const [fromX, toX] = [x(window.fromUs), Math.max(x(window.fromUs) + 3, x(window.toUs))];
  context.fillStyle = palette.paper;
  context.globalAlpha = 0.6;
  context.fillRect(0, 0, fromX, height);
  context.fillRect(toX, 0, width - toX, height);
  context.globalAlpha = 1;
  context.strokeStyle = palette.accent;
  context.lineWidth = 1.5;
  context.strokeRect(fromX + 0.75, 1.5, Math.max(2, toX - fromX - 1.5), height - 3);
}
