import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { isNoise } from '../../../core/timeline/view/step.ts';
import { AHEAD, type TimeWindow } from './time-window.ts';

type Stretch = Pick<TimeWindow, 'fromUs' | 'toUs'>;

/** A quiet stretch of time that is drawn narrower than the rest. */
export interface Fold extends Stretch {
  readonly widthPx: number;
  /** True if nothing has happened since. It then reaches to the end of the window. */
  readonly isOpen: boolean;
}

/** A shorter pause is part of what happens, such as the wait for an election timeout. */
const MIN_QUIET_US = 1_500_000;
/** The time beside a fold that keeps its scale, so that the marks there have room. */
const MARGIN_US = 150_000;
const MAX_STRETCHES = 1_024;
const FOLD_PX = 84;
const MIN_FOLD_PX = 8;
/** The share of the width that all closed folds together can take. */
const FOLDS_SHARE = 0.25;

/** The stretches of a run in which only heartbeats happened. */
export class QuietTime {
  readonly #stretches: Stretch[] = [];
  /** The moment of the last other event. */
  #sinceUs = Infinity;
  /** A move has the same width however long it takes, so it is never folded. */
  #isByHand = false;

  see({ atUs, event }: TimelineEvent): void {
    // A leader can repeat entries for as long as a node is down. Entries that arrive cause other events.
    const isAppend = event.type === 'message-sent' && event.message.type === 'append-entries';
    if (this.#sinceUs !== Infinity && (isAppend || isNoise(event, undefined))) return;
    if (!this.#isByHand && atUs - this.#sinceUs >= MIN_QUIET_US) {
      this.#stretches.push({ fromUs: this.#sinceUs + MARGIN_US, toUs: atUs - MARGIN_US });
      if (this.#stretches.length > MAX_STRETCHES) this.#stretches.shift();
    }
    this.#sinceUs = atUs;
    if (event.type === 'action' && event.action.type === 'set-by-hand') this.#isByHand = event.action.isOn;
  }

  /** Notes that events are missing before the next one, so that their time does not count as quiet. */
  skip(): void {
    this.#sinceUs = Infinity;
  }

  /**
   * The folds of a window, in their order. All events up to `seenUs` have been seen. `spaced` is the window in spaced time.
   *
   * The picture must stand still while only the playhead moves. A running cluster is always in the last part of its window, so
   * only the time before that part decides whether the end is folded. That fold then appears when the window moves anyway.
   */
  fold(window: Stretch, widthPx: number, seenUs: number, spaced: Stretch): readonly Fold[] {
    const clip = ({ fromUs, toUs }: Stretch): Stretch => ({
      fromUs: Math.max(fromUs, window.fromUs),
      toUs: Math.min(toUs, window.toUs),
    });
    const closed = this.#stretches
      .map(clip)
      .filter((stretch) => lengthOf(stretch) > 0)
      .sort((one, other) => lengthOf(other) - lengthOf(one))
      .slice(0, Math.floor((widthPx * FOLDS_SHARE) / MIN_FOLD_PX))
      .sort((one, other) => one.fromUs - other.fromUs);
    const foldPx = Math.min(FOLD_PX, widthPx / 6, (widthPx * FOLDS_SHARE) / closed.length);
    const folds = closed.map((stretch): Fold => ({ ...stretch, widthPx: foldPx, isOpen: false }));
    if (!this.#isByHand && Math.min(seenUs, window.toUs - lengthOf(spaced) * AHEAD) - this.#sinceUs >= MIN_QUIET_US) {
      const rest = clip({ fromUs: this.#sinceUs + MARGIN_US, toUs: Infinity });
      folds.push({ ...rest, widthPx: widthPx * AHEAD, isOpen: true });
    }
    // A window without an event has nothing to make room for.
    if (folds.some((fold) => lengthOf(spaced) - lengthOf(fold) < MARGIN_US)) return [];
    const pxPerUs = unfoldedPxPerUs(spaced, widthPx, folds);
    return folds.filter((fold) => lengthOf(fold) * pxPerUs > fold.widthPx);
  }
}

/** The scale of the time between the folds. */
export function unfoldedPxPerUs(window: Stretch, widthPx: number, folds: readonly Fold[] = []): number {
  return (
    folds.reduce((restPx, fold) => restPx - fold.widthPx, widthPx) /
    folds.reduce((restUs, fold) => restUs - lengthOf(fold), lengthOf(window))
  );
}

function lengthOf({ fromUs, toUs }: Stretch): number {
  return toUs - fromUs;
}
