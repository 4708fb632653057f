import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { fold } from '../../../core/timeline/view/fold.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';

/** Beyond this many events, the keyframes of the timeline give a view sooner than a fold from the last view. */
const MAX_FOLDED_EVENTS = 4_096;

/** Finds views for a reader that moves forward and needs few of them. The view at the live end costs nothing. */
export class ViewFinder {
  readonly #timeline: Timeline;
  #known: { readonly index: number; readonly view: View } | undefined;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  findBefore(index: number): View {
    const timeline = this.#timeline;
    const known = this.#known;
    if (known?.index === index) return known.view;
    const isNear =
      known !== undefined && known.index < index && known.index >= Math.max(timeline.first, index - MAX_FOLDED_EVENTS);
    const view =
      isNear && index < timeline.length
        ? fold(known.view, timeline.slice(known.index, index))
        : timeline.viewAfter(index - 1);
    this.#known = { index, view };
    return view;
  }

  /** It is folded from the view before, because readers take a part of it that is another object for a change. */
  findAfter({ index, event, before }: Row): View {
    const view = fold(before, [event]);
    this.#known = { index: index + 1, view };
    return view;
  }
}

/** A row whose views are folded only if they are read. */
export class LazyRow implements Row {
  readonly index: number;
  readonly event: TimelineEvent;
  readonly isExported = false;
  readonly #views: ViewFinder;
  #before: View | undefined;
  #after: View | undefined;

  constructor(views: ViewFinder, index: number, event: TimelineEvent) {
    this.#views = views;
    this.index = index;
    this.event = event;
  }

  get before(): View {
    this.#before ??= this.#views.findBefore(this.index);
    return this.#before;
  }

  get after(): View {
    this.#after ??= this.#views.findAfter(this);
    return this.#after;
  }
}
