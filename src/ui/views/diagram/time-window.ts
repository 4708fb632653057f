import { createStore, type StoreApi } from 'zustand/vanilla';

/**
 * The stretch that a diagram shows, microseconds. If it `follows`, it moves on with the end of the run. A store and all functions
 * here count in spaced time (see `toSpaced`), so that moves by hand zoom and pan like any other stretch.
 */
export interface TimeWindow {
  readonly fromUs: number;
  readonly toUs: number;
  readonly follows: boolean;
  /** No person has chosen its length. It grows with the run up to {@link RECENT_US}, and then shows the recent past. */
  readonly isDefault?: boolean;
  /** It is a default only because a person has zoomed out to the whole of a short run. */
  readonly isZoomedOut?: boolean;
}

/** Diagrams with the same store show the same stretch. */
export type TimeWindowStore = StoreApi<TimeWindow>;

/** The shortest stretch that can be shown. */
export const MIN_WINDOW_US = 10;

/** The part of a window after the end of the run, so that what happens there does not stick to the border. */
const MARGIN = 0.015;
/** The free part of a window that has just made room for the run. The picture stands still until the run has filled it. */
export const AHEAD = 0.2;

/** The length of the window when a run starts. */
const FIRST_WINDOW_US = 1_000_000;
/** The length of the window that {@link latest} returns. */
const LATEST_US = 3_000_000;
/** The length of the default window of a long run. An election is still wide enough to be seen in it. */
export const RECENT_US = 10_000_000;

export function createTimeWindow(window: Partial<TimeWindow> = {}): TimeWindowStore {
  return createStore<TimeWindow>()(() => ({ fromUs: 0, toUs: FIRST_WINDOW_US, follows: true, ...window }));
}

/** Keeps the stretch within the run. It stops following when it no longer shows the end. */
export function limitWindow(
  { fromUs, toUs, isDefault = false }: Omit<TimeWindow, 'follows'>,
  endUs: number,
): TimeWindow {
  const lengthUs = Math.max(MIN_WINDOW_US, Math.min(toUs - fromUs, Math.max(endUs / (1 - AHEAD), FIRST_WINDOW_US)));
  // Rounding must not move the whole run away from its start.
  const lastUs = Math.max(Math.floor(endUs - lengthUs * (1 - AHEAD)), 0);
  const startUs = Math.max(Math.min(fromUs, lastUs), 0);
  const follows = startUs + lengthUs >= endUs;
  // A person who zooms out to the whole of a short run is back at the default.
  const isShortRun = startUs === 0 && follows && lengthUs <= RECENT_US;
  return {
    fromUs: startUs,
    toUs: startUs + lengthUs,
    follows,
    isDefault: isDefault || isShortRun,
    ...(isShortRun && !isDefault && { isZoomedOut: true }),
  };
}

export function wholeRun(endUs: number): TimeWindow {
  return { fromUs: 0, toUs: Math.max(endUs / (1 - MARGIN), FIRST_WINDOW_US), follows: true, isDefault: false };
}

/** A default window does not move on beyond this moment, so that a quiet stretch does not push the last episode out of sight. */
function findKeptUs(settledUs: number): number {
  return Math.max(0, settledUs - RECENT_US * (1 - AHEAD));
}

/** The whole of a short run, and the last seconds of a longer one. The time after the last progress, at `settledUs`, is added to them. */
export function defaultWindow(endUs: number, isRunning = false, settledUs = Infinity): TimeWindow {
  const whole = wholeRun(endUs);
  if (!isRunning && whole.toUs <= RECENT_US) return { ...whole, isDefault: true };
  const recent = limitWindow({ fromUs: endUs, toUs: endUs + RECENT_US, isDefault: true }, endUs);
  const fromUs = findKeptUs(settledUs);
  return fromUs >= recent.fromUs ? recent : { ...recent, fromUs, toUs: fromUs + (endUs - fromUs) / (1 - AHEAD) };
}

/** True if a default window has moved on too far, or is still long although a quiet stretch has ended. */
function isMisplaced({ fromUs, toUs }: TimeWindow, settledUs: number): boolean {
  const keptUs = findKeptUs(settledUs);
  return fromUs > keptUs || (toUs - fromUs > 2 * RECENT_US && keptUs > fromUs);
}

/** True if it leaves out a part of the run. */
export function isPartial({ fromUs, follows }: TimeWindow): boolean {
  return fromUs > 0 || !follows;
}

/** True if a person has zoomed in. */
export function isZoomed(window: TimeWindow): boolean {
  return window.isDefault !== true && isPartial(window);
}

/** A stretch that shows all these moments, with a little room around them. */
export function windowAround(moments: readonly number[], endUs: number): TimeWindow {
  const [fromUs, toUs] = [Math.min(...moments), Math.max(...moments)];
  const marginUs = (toUs - fromUs + MIN_WINDOW_US) * 0.06;
  return { ...limitWindow({ fromUs: fromUs - marginUs, toUs: toUs + marginUs }, endUs), follows: false };
}

/** Changes the length of the stretch by a factor, around one moment. */
export function zoomWindow({ fromUs, toUs }: TimeWindow, factor: number, aroundUs: number, endUs: number): TimeWindow {
  const lengthUs = Math.max(MIN_WINDOW_US, (toUs - fromUs) * factor);
  const share = (aroundUs - fromUs) / (toUs - fromUs);
  const startUs = aroundUs - share * lengthUs;
  return limitWindow({ fromUs: startUs, toUs: startUs + lengthUs }, endUs);
}

export function panWindow({ fromUs, toUs, isDefault = false }: TimeWindow, byUs: number, endUs: number): TimeWindow {
  return limitWindow({ fromUs: fromUs + byUs, toUs: toUs + byUs, isDefault }, endUs);
}

/** The last seconds of the run. */
export function latest(endUs: number): TimeWindow {
  return limitWindow({ fromUs: endUs, toUs: endUs + LATEST_US }, endUs);
}

/**
 * Makes room when the run reaches the border of a window that follows it. A window that begins at the start of the run grows, a
 * default one only up to its limit. Any other window keeps its length and moves on. A run whose clock stands still gets the whole width.
 */
export function followEnd(window: TimeWindow, endUs: number, isRunning: boolean, settledUs = Infinity): TimeWindow {
  const { fromUs, toUs, follows } = window;
  if (follows && window.isDefault === true && isMisplaced(window, settledUs)) {
    return defaultWindow(endUs, isRunning, settledUs);
  }
  if (!follows || endUs <= toUs - (toUs - fromUs) * MARGIN + 1) return window;
  if (window.isDefault === true) return defaultWindow(endUs, isRunning, settledUs);
  if (fromUs > 0) return panWindow(window, endUs, endUs);
  return isRunning ? limitWindow({ fromUs, toUs: Infinity }, endUs) : wholeRun(endUs);
}

/** Moves the stretch only if it does not show the moment. */
export function reveal(window: TimeWindow, atUs: number, endUs: number): TimeWindow {
  const { fromUs, toUs } = window;
  if (atUs >= fromUs && atUs <= toUs) return window;
  return panWindow(window, atUs - (fromUs + toUs) / 2, endUs);
}

/** Zooms around the moment shown, or around the middle if the stretch does not show that moment. */
export function zoomAround(window: TimeWindow, factor: number, shownUs: number, endUs: number): TimeWindow {
  const { fromUs, toUs } = window;
  return zoomWindow(window, factor, shownUs >= fromUs && shownUs <= toUs ? shownUs : (fromUs + toUs) / 2, endUs);
}
