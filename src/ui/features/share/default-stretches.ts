import type { Playground } from '../../state/store.ts';
import { runDiagramOf } from '../../views/diagram/run-diagram.ts';
import { followEnd, reveal } from '../../views/diagram/time-window.ts';
import { stretchOfEpisode } from '../../views/timeline/episode-stretch.ts';
import { runEpisodesOf } from '../../views/timeline/run-episodes.ts';
import type { Stretch } from './draw-picture.tsx';
import { spacingOf, toSpaced } from '../../../core/timeline/view/spacing.ts';
import { findHandStartUs, listColumns, toVirtualStretch } from '../../../core/timeline/view/move-columns.ts';
import { MAX_FRAMES } from './frames.ts';

export function findWholeStretch({ clock }: Playground): Stretch {
  return { fromUs: 0, toUs: clock.nowUs };
}

/** The part of the run that the diagram shows. On a phone the diagram can be closed: then what it would show. */
export function findDiagramStretch(playground: Playground): Stretch {
  const { liveTimeline, cursor, shownUs } = playground;
  const endUs = findWholeStretch(playground).toUs;
  const settledUs = runEpisodesOf(playground).readAll(playground).episodes.at(-1)?.settledUs;
  const shown = runDiagramOf(playground).timeWindow.getState();
  const spacing = spacingOf(liveTimeline);
  const handUs = findHandStartUs(spacing, endUs);
  // A picture grows with the moves, so it has room for all of them.
  if (handUs !== undefined && handUs < endUs && handUs <= shownUs && shown.isDefault === true) {
    return { fromUs: handUs, toUs: endUs };
  }
  const spaced = (atUs: number): number => toSpaced(spacing, atUs);
  const followed = followEnd(shown, spaced(endUs), false, spaced(settledUs ?? Infinity));
  const revealed =
    cursor === undefined || followed === shown ? followed : reveal(followed, spaced(shownUs), spaced(endUs));
  const { fromUs, toUs } = toVirtualStretch(spacing, revealed);
  return { fromUs, toUs: Math.min(toUs, endUs) };
}

/** Without an episode, an animation shows this much before the moment shown. */
const FALLBACK_US = 500_000;

/** The episode that is open in the timeline. Of a longer one than `maxUs`, its end. */
export function findAnimatedStretch(playground: Playground, maxUs: number): Stretch {
  const { liveTimeline, shownUs } = playground;
  const { episodes, openPlace = -1 } = runEpisodesOf(playground).readAll(playground);
  const episode = episodes[openPlace];
  const spacing = spacingOf(liveTimeline);
  const handUs = findHandStartUs(spacing, shownUs);
  if (handUs !== undefined) {
    // By hand it shows the moves so far.
    const first = listColumns(spacing, { fromUs: handUs, toUs: shownUs }).at(1 - MAX_FRAMES);
    return { fromUs: first?.fromUs ?? handUs, toUs: shownUs };
  }
  const stretch = episode && stretchOfEpisode(episode, episodes[openPlace + 1], playground);
  const { fromUs, toUs } =
    stretch !== undefined && stretch.fromUs < playground.clock.nowUs
      ? stretch
      : { fromUs: shownUs - FALLBACK_US, toUs: shownUs };
  const endUs = Math.min(toUs, playground.clock.nowUs);
  return { fromUs: Math.max(0, fromUs, endUs - maxUs), toUs: endUs };
}
