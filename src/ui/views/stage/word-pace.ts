import { findLastAction } from '../../../timeline/account/recent-actions.ts';
import type { Playground } from '../../state/store.ts';

/** The least time between two texts on the stage, in real milliseconds, so that a fast cluster does not flicker. */
export const WORD_INTERVAL_MS = 200;

/** A change of this is worth new words at once. */
export function selectTurn(playground: Playground): unknown {
  const { view, cursor, playback, timeline } = playground;
  if (playback?.isPlaying === false) return cursor;
  return `${view.leadership.state} ${findLastAction(playground)?.index} ${timeline.outline.violations.length}`;
}
