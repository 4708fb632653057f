import type { EventTrace } from '../../../core/timeline/causes/causes.ts';
import type { LiveEpisodes } from '../../../play/narration/episodes/live-episodes.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { presentingStore } from '../../state/presenting.ts';
import { themeStore } from '../../widgets/theme.ts';
import type { EventIndex } from '../events/event-index.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import type { NumberedEpisodes } from '../timeline/run-episodes.ts';
import { drawEpisodes, type EpisodeBadge } from './draw-episodes.ts';
import { momentsOf, type NumberedSteps } from './draw-numbered.ts';
import { drawOverview, OVERVIEW_PX } from './draw-overview.ts';
import { drawDiagram } from './draw.ts';
import { EventTables } from './event-tables.ts';
import type { Label } from './labels.ts';
import type { Mark } from './marks.ts';
import { type Lanes, layOutLanes, TALL_PX } from './lanes.ts';
import { foldLanes, forgetWidths, type Palette, type Pen, readPalette, scaleOf, Targets } from './pen.ts';
import { hasStayedQuiet } from '../quiet-run.ts';
import { followEnd, isPartial, isZoomed, type TimeWindow, type TimeWindowStore } from './time-window.ts';
import { listenToGestures } from './zoom-gestures.ts';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';
import { toVirtualStretch } from '../../../core/timeline/view/move-columns.ts';
import { fitMoves } from './moves-window.ts';

/** The state of a canvas besides the run. Moments are virtual microseconds. */
interface DiagramState {
  readonly width: number;
  readonly height: number;
  /** The end of the run so far. */
  readonly endUs: () => number;
  /** True while that end moves on by itself. */
  readonly isRunning: boolean;
  /** The moment of the playhead. Undefined at the live end. */
  readonly shownUs: () => number | undefined;
  /** The moment that the moment shown is compared with. */
  readonly comparedUs: number | undefined;
  readonly trace: EventTrace | undefined;
  readonly found: EventIndex | undefined;
  readonly numbered?: NumberedSteps | undefined;
  readonly episodes?: DiagramEpisodes | undefined;
}

/** The episodes whose numbers a diagram carries. */
export interface DiagramEpisodes extends NumberedEpisodes {
  readonly reader: LiveEpisodes;
}

/** The elements of a diagram. `box` contains the others. */
interface DiagramElements {
  readonly box: HTMLElement;
  readonly canvas: HTMLCanvasElement;
  readonly overview: HTMLCanvasElement;
  readonly playhead: HTMLElement;
  readonly compared: HTMLElement;
}

/** The content of the canvas. */
interface Drawn {
  readonly window: TimeWindow;
  readonly endUs: number;
  readonly view: View;
  readonly revision: number;
  readonly milestones: number;
  readonly isAhead: boolean;
  readonly frameMs: number;
}

/** Time per frame for reading events. A person waits for the detail, but the summary catches up in the background. */
const DETAIL_BUDGET_MS = 12;
const SUMMARY_BUDGET_MS = 4;
/** Real time between two drawings while time passes. Without a load they are cheap, and messages then appear promptly. */
const CALM_INTERVAL_MS = 100;
const LOADED_INTERVAL_MS = 400;
/** How long the window takes to make room for the run. */
const GLIDE_MS = 280;
/** A glide draws in every frame, so a window that moves on more often than this jumps. */
const GLIDE_INTERVAL_MS = 4_000;

const wallMs = (): number => performance.now();

/**
 * Draws the diagram outside of React. While time passes it draws a few times a second, with the lanes ahead of the run. In between
 * only the playhead moves, and uncovers them.
 */
export class DiagramCanvas {
  lanes: Lanes | undefined;
  #heldUs: number | undefined;
  readonly #elements: DiagramElements;
  readonly #window: TimeWindowStore;
  readonly #summary: EventTables;
  readonly #targets = new Targets();
  readonly #wake: () => void;
  readonly #dispose: () => void;
  /** The tables of all events. They exist only while they are shown. */
  #detail: EventTables | undefined;
  #state: DiagramState | undefined;
  #palette: Palette | undefined;
  #drawn: Drawn | undefined;
  /** The scale of the last drawing. */
  #x: Pen['x'] | undefined;
  #labels: readonly Label[] = [];
  #badges: readonly EpisodeBadge[] = [];
  /** When the window last made room for the run. */
  #followedMs = -Infinity;
  #pixelRatio = 0;
  #glide: { readonly from: TimeWindow; readonly to: TimeWindow; readonly startMs: number } | undefined;
  readonly #places = new Map<HTMLElement, number>();

  /** `whole` is the timeline of the whole run, if `timeline` is only an older stretch of it. `wake` requests a frame. */
  constructor(
    elements: DiagramElements,
    timeline: Timeline,
    whole: Timeline,
    window: TimeWindowStore,
    wake: () => void,
  ) {
    this.#wake = wake;
    this.#elements = elements;
    this.#window = window;
    this.#summary = new EventTables(timeline, whole, 'summary');
    const restyle = (): void => {
      forgetWidths();
      this.#palette = undefined;
      this.#drawn = undefined;
      wake();
    };
    const unsubscribeWindow = window.subscribe(wake);
    const stopGestures = listenToGestures(elements.canvas, window, this);
    const unsubscribe = themeStore.subscribe(restyle);
    const unsubscribePresenting = presentingStore.subscribe(restyle);
    const fonts = 'fonts' in document ? document.fonts : undefined;
    fonts?.addEventListener('loadingdone', restyle);
    this.#dispose = () => {
      stopGestures();
      unsubscribe();
      unsubscribeWindow();
      unsubscribePresenting();
      fonts?.removeEventListener('loadingdone', restyle);
    };
  }

  dispose(): void {
    this.#dispose();
  }

  get endUs(): number {
    return Math.max(this.#summary.whole.view.atUs, this.#state?.endUs() ?? 0);
  }

  /** A moment in the time of the window. */
  toSpaced(atUs: number): number {
    return toSpaced(spacingOf(this.#summary.whole), atUs);
  }

  /** The moment of the oldest event held, roughly. */
  get heldFromUs(): number {
    return (this.#detail ?? this.#summary).heldFromUs;
  }

  get heldUs(): number | undefined {
    return this.#heldUs;
  }

  /** Keeps the playhead at the moment where a person holds it, and the window still. Undefined releases both. */
  hold(atUs: number | undefined): void {
    this.#heldUs = atUs;
    this.#wake();
  }

  update(state: DiagramState): void {
    const before = this.#state;
    this.#state = state;
    this.#wake();
    const parts = ['width', 'height', 'trace', 'found', 'numbered'] as const;
    if (keyOf(before?.episodes) !== keyOf(state.episodes)) this.#drawn = undefined;
    // A search adds to what it has found.
    if (state.found !== undefined || parts.some((part) => before?.[part] !== state[part])) this.#drawn = undefined;
  }

  /** The index of the event whose mark is near that place. */
  find(x: number, y: number, reachPx: number): number | undefined {
    return this.#targets.find(x, y, reachPx);
  }

  /** The number of an episode at that place. */
  findBadge(x: number, y: number): EpisodeBadge | undefined {
    if (y > (this.lanes?.labelsTop ?? 0)) return undefined;
    return this.#badges.find((badge) => Math.abs(badge.x - x) <= badge.width / 2 + 1);
  }

  /** The marks that share a label with the mark of that event, itself included. Undefined if it has its own label, or none. */
  findMerged(index: number): readonly Mark[] | undefined {
    return this.#labels.find(({ marks }) => marks.length > 1 && marks.some((mark) => mark.index === index))?.marks;
  }

  /** How long the request took that was submitted with that event. */
  describeRequest(submitted: number): string | undefined {
    return this.#detail?.describeRequest(submitted);
  }

  /** The moment at a place, within the window. */
  momentAt(x: number): number {
    // The scale of moves reaches beyond the window. The last microsecond of a move is wide, and must not count to the next.
    const { left = 0, right = 0 } = this.lanes ?? {};
    return Math.floor(this.#x?.invert(Math.max(left, Math.min(right, x))) ?? 0);
  }

  /** The moment at a place of the overview, in spaced time. */
  overviewMomentAt(x: number): number {
    const { left = 0, right = 1 } = this.lanes ?? {};
    return ((x - left) / (right - left)) * Math.max(this.toSpaced(this.endUs), this.#window.getState().toUs);
  }

  /** Returns true while the drawing is not final. */
  frame(frameMs: number): boolean {
    const state = this.#state;
    if (state === undefined || state.width === 0 || state.height === 0) return false;
    const { endUs } = this;
    const shownUs = this.#heldUs ?? state.shownUs();
    const { whole } = this.#summary;
    const intervalMs = isBusy(whole.view) ? LOADED_INTERVAL_MS : CALM_INTERVAL_MS;
    const { isDefault = false, isZoomedOut = false } = this.#window.getState();
    // Diagrams without episodes can share their window, and would fit it to different moves.
    const window =
      whole.view.world.byHand === true && isDefault && !isZoomedOut && state.episodes !== undefined
        ? this.#followMoves(state.width, shownUs)
        : this.#follow(this.toSpaced(endUs), state.isRunning, shownUs, frameMs, intervalMs);
    const milestones = countMilestones(whole);
    if (this.#pixelRatio !== devicePixelRatio) this.#drawn = undefined;
    this.#pixelRatio = devicePixelRatio;
    const drawn = this.#drawn;
    const hasMoved = drawn !== undefined && drawn.endUs !== endUs;
    const isDue =
      drawn?.window !== window ||
      drawn.milestones !== milestones ||
      (drawn.isAhead && shownUs !== undefined) ||
      ((hasMoved || drawn.isAhead || drawn.revision !== whole.revision) && frameMs - drawn.frameMs >= intervalMs);
    if (isDue) {
      const isAhead = hasMoved && state.isRunning && shownUs === undefined && whole.view.world.byHand !== true;
      const next = { window, endUs, view: whole.view, revision: whole.revision, milestones, isAhead, frameMs };
      if (drawn !== undefined && this.#looksAlike(drawn, next, state.width)) {
        this.#read(state, window);
        this.#drawn = { ...next, endUs: drawn.endUs };
      } else this.#draw(state, next);
    }
    this.#place(this.#elements.playhead, shownUs ?? endUs, window);
    if (state.comparedUs !== undefined) this.#place(this.#elements.compared, state.comparedUs, window);
    const last = this.#drawn;
    if (last === undefined || last.isAhead) return true;
    return last.window !== this.#window.getState() || last.endUs !== endUs || last.revision !== whole.revision;
  }

  /** A summary that is drawn ahead stays the same while only heartbeats happen, until its overview has grown by a pixel. */
  #looksAlike(drawn: Drawn, { window, endUs, milestones, isAhead }: Drawn, width: number): boolean {
    if (this.#detail !== undefined || !drawn.isAhead || !isAhead) return false;
    if (drawn.window !== window || drawn.milestones !== milestones) return false;
    if (isPartial(window) && ((endUs - drawn.endUs) / window.toUs) * width >= 1) return false;
    return hasStayedQuiet(this.#summary.whole, drawn.view);
  }

  /** By hand, the default window shows the last moves. A playhead in the past stays in sight. */
  #followMoves(width: number, shownUs: number | undefined): TimeWindow {
    const window = this.#window.getState();
    const spacing = spacingOf(this.#summary.whole);
    if (!window.follows || this.#heldUs !== undefined) return window;
    const next = fitMoves(spacing, this.endUs, width) ?? window;
    if (this.toSpaced(shownUs ?? Infinity) < next.fromUs) return window;
    if (next.fromUs === window.fromUs && next.toUs === window.toUs) return window;
    this.#window.setState(next, true);
    return next;
  }

  /** Makes room for the run if the window follows it. Returns the window to draw, which may be on its way there. */
  #follow(
    endUs: number,
    isRunning: boolean,
    shownUs: number | undefined,
    frameMs: number,
    intervalMs: number,
  ): TimeWindow {
    const window = this.#window.getState();
    const reader = this.#state?.episodes?.reader;
    const settledUs = this.toSpaced((reader?.isBehind === false ? reader.settledUs : undefined) ?? Infinity);
    const wanted = this.#heldUs === undefined ? followEnd(window, endUs, isRunning, settledUs) : window;
    const sinceMs = frameMs - this.#followedMs;
    const slides = wanted.fromUs > window.fromUs;
    // A fast run would move the window in every frame. A playhead in the past stays in sight.
    const waits = slides && ((isRunning && sinceMs < intervalMs) || this.toSpaced(shownUs ?? Infinity) < wanted.fromUs);
    const next = waits ? window : wanted;
    if (next !== window) {
      this.#window.setState(next, true);
      this.#followedMs = frameMs;
      const isCalm =
        !isBusy(this.#summary.whole.view) && endUs <= window.toUs && (!slides || sinceMs >= GLIDE_INTERVAL_MS);
      const canGlide = isCalm && !matchMedia('(prefers-reduced-motion: reduce)').matches;
      this.#glide = canGlide ? { from: this.#drawn?.window ?? window, to: next, startMs: frameMs } : undefined;
    }
    const glide = this.#glide;
    if (glide?.to !== next || frameMs >= glide.startMs + GLIDE_MS) return next;
    const share = 1 - (1 - (frameMs - glide.startMs) / GLIDE_MS) ** 3;
    const between = (from: number, to: number): number => from + (to - from) * share;
    return { ...next, fromUs: between(glide.from.fromUs, next.fromUs), toUs: between(glide.from.toUs, next.toUs) };
  }

  /** Takes in new events. Returns the tables to draw. */
  #read({ height, found, numbered }: DiagramState, window: TimeWindow): EventTables {
    const { timeline, whole } = this.#summary;
    const isDetailed = height >= TALL_PX || isZoomed(window) || found !== undefined || numbered !== undefined;
    this.#detail = isDetailed ? (this.#detail ?? new EventTables(timeline, whole)) : undefined;
    const tables = this.#detail ?? this.#summary;
    tables.advance(isDetailed ? DETAIL_BUDGET_MS : SUMMARY_BUDGET_MS, wallMs);
    return tables;
  }

  #draw(state: DiagramState, drawn: Drawn): void {
    const { box, canvas, overview } = this.#elements;
    const { width, height, trace, found, numbered, episodes } = state;
    const { endUs, isAhead } = drawn;
    const window = toVirtualStretch(spacingOf(this.#summary.whole), drawn.window);
    const tables = this.#read(state, window);
    this.#drawn = tables.isComplete ? drawn : undefined;
    const plain = layOutLanes(tables, width, height, {
      hasOnlyNodes: numbered !== undefined,
      hasEpisodes: episodes !== undefined,
    });
    // Diagrams without episodes can share their window, and must then share their scale.
    const folded = episodes === undefined || isZoomed(window) ? plain : foldLanes(plain, tables, window, endUs);
    const lanes = numbered === undefined ? folded : { ...plain, moments: momentsOf(tables.timeline, numbered) };
    const x = scaleOf(window, lanes);
    this.lanes = lanes;
    this.#x = x;
    setStyle(box, '--lanes-top', `${lanes.top}px`);
    setStyle(box, '--lanes-bottom', `${height - lanes.bottom}px`);
    box.toggleAttribute('data-ahead', isAhead);
    box.toggleAttribute('data-partial', isPartial(window));
    box.toggleAttribute('data-zoomed', isZoomed(window));
    box.toggleAttribute('data-detailed', !tables.isSummary);
    const context = contextOf(canvas, width, height);
    if (context === undefined) return;
    this.#palette ??= readPalette(canvas, presentingStore.getState());
    const palette = this.#palette;
    const isFaint = trace !== undefined || found !== undefined;
    const pen = { context, tables, window, lanes, palette, targets: this.#targets, endUs, x, isFaint, isAhead };
    this.#labels = drawDiagram(pen, { shownUs: undefined, trace, found, numbered });
    this.#badges = episodes === undefined ? [] : drawEpisodes(pen, episodes);
    const strip = isPartial(window) ? contextOf(overview, width, OVERVIEW_PX) : undefined;
    if (strip !== undefined) drawOverview({ ...pen, context: strip });
  }

  /** Moves an element to a moment, or to the border beyond which that moment is. */
  #place(element: HTMLElement, atUs: number, window: TimeWindow): void {
    const { fromUs, toUs } = toVirtualStretch(spacingOf(this.#summary.whole), window);
    const insideUs = Math.max(fromUs, Math.min(toUs, atUs));
    const x = Math.round(this.#x?.(insideUs) ?? 0);
    const place = insideUs === atUs ? x : -x;
    if (this.#places.get(element) === place) return;
    this.#places.set(element, place);
    element.style.transform = `translateX(${x}px)`;
    element.toggleAttribute('data-outside', insideUs !== atUs);
  }
}

/** Changes with each election, action, move and violation. */
export function countMilestones({ outline: { leaders, actions, moves, violations } }: Timeline): number {
  return leaders.length + actions.length + moves.length + violations.length;
}

/** Changes with the numbers, but not with the progress of the last episode. */
function keyOf(numbered: NumberedEpisodes | undefined): string {
  return [numbered?.episodes.length, numbered?.episodes.at(-1)?.firstIndex, numbered?.openPlace].join();
}

function setStyle({ style }: HTMLElement, name: string, value: string): void {
  if (style.getPropertyValue(name) !== value) style.setProperty(name, value);
}

/** Returns the context of a canvas of that size in CSS pixels. */
function contextOf(canvas: HTMLCanvasElement, width: number, height: number): CanvasRenderingContext2D | undefined {
  const [columns, rows] = [Math.round(width * devicePixelRatio), Math.round(height * devicePixelRatio)];
  if (canvas.width !== columns || canvas.height !== rows) Object.assign(canvas, { width: columns, height: rows });
  const context = canvas.getContext('2d') ?? undefined;
  context?.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  return context;
}
