import { useEffect, useState } from 'react';
import { findLastAction } from '../../../timeline/account/recent-actions.ts';
import { captionOf, isStillTrue } from '../../../narration/moment/caption.ts';
import type { Narrated } from '../../../narration/narrated.ts';
import type { CaptionText } from '../../../narration/moment/news.ts';
import { isBusy } from '../../../timeline/view/busy.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';

/** The least time between two texts on the stage, in real milliseconds, so that a fast cluster does not flicker. */
export const WORD_INTERVAL_MS = 200;

/** A change of this is worth new words at once. */
export function selectTurn(playground: Playground): unknown {
  const { view, cursor, playback, timeline } = playground;
  if (playback?.isPlaying === false) return cursor;
  return `${view.leadership.state} ${findLastAction(playground)?.index} ${timeline.outline.violations.length}`;
}

/** The time to read one caption, in real milliseconds. */
export const CAPTION_HOLD_MS = 2_000;

type Shown = Narrated & Pick<Playground, 'playback'>;

/** The caption on the screen, with the real time and the moment at which it appeared. */
export interface HeldCaption {
  readonly caption: CaptionText;
  readonly sinceMs: number;
  readonly shown: Shown;
}

/** Returns the caption to show at that real time. An earlier one stays until it is read, has become false, or the person acts. */
export function holdCaption(held: HeldCaption | undefined, shown: Shown, nowMs: number): HeldCaption {
  const isUnread = held !== undefined && nowMs < held.sinceMs + CAPTION_HOLD_MS;
  if (isUnread && hasOnlyPlayed(held.shown, shown) && isStillTrue(held.caption, shown)) return held;
  const caption = captionOf(shown);
  return { caption, shown, sinceMs: caption.text === held?.caption.text ? held.sinceMs : nowMs };
}

/** Returns true if the clock runs, and the person has neither changed the cluster nor gone to another run or back in time. */
function hasOnlyPlayed(before: Shown, now: Shown): boolean {
  return (
    (now.playback?.isPlaying ?? now.clock.playing) &&
    now.timeline === before.timeline &&
    now.shownUs >= before.shownUs &&
    (now.playback === undefined) === (before.playback === undefined) &&
    findLastAction(now)?.index === findLastAction(before)?.index &&
    (isBusy(now.view) || now.view.requests.last()?.requestId === before.view.requests.last()?.requestId)
  );
}

/** The caption of the moment shown, at the pace of a reader. */
export function usePacedCaption(): CaptionText {
  const store = usePlaygroundStore();
  const [caption, setCaption] = useState(() => captionOf(store.getState()));
  useEffect(() => {
    let held: HeldCaption | undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = (): void => {
      const before = held;
      held = holdCaption(before, store.getState(), performance.now());
      // The comparison leaves out functions, which are new each time.
      if (JSON.stringify(held.caption) !== JSON.stringify(before?.caption)) setCaption(held.caption);
      clearTimeout(timer);
      // A hold must end even if nothing else changes.
      timer = held === before ? setTimeout(update, WORD_INTERVAL_MS) : undefined;
    };
    update();
    const unsubscribe = store.subscribe((now, before) => {
      if (!hasOnlyPlayed(before, now) || selectTurn(now) !== selectTurn(before)) update();
      else timer ??= setTimeout(update, WORD_INTERVAL_MS);
    });
    return () => {
      unsubscribe();
      clearTimeout(timer);
    };
  }, [store]);
  return caption;
}
