import type { Playground } from '../../state/store.ts';
import { runDiagramOf } from '../../views/diagram/run-diagram.ts';
import { followEnd, reveal } from '../../views/diagram/time-window.ts';
import { stretchOfEpisode } from '../../views/timeline/episode-stretch.ts';
import { runEpisodesOf } from '../../views/timeline/run-episodes.ts';
import type { Stretch } from './draw-picture.tsx';

/** The part of the run that the diagram shows. On a phone the diagram can be closed: then what it would show. */
export function findDiagramStretch(playground: Playground): Stretch {
  const { clock, liveTimeline, cursor, shownUs } = playground;
  const endUs = Math.max(clock.nowUs, liveTimeline.view.atUs);
  const settledUs = runEpisodesOf(playground).readAll(playground).episodes.at(-1)?.settledUs;
  const shown = runDiagramOf(playground).timeWindow.getState();
  const followed = followEnd(shown, endUs, false, settledUs);
  const { fromUs, toUs } = cursor === undefined || followed === shown ? followed : reveal(followed, shownUs, endUs);
  return { fromUs, toUs: Math.min(toUs, endUs) };
}

/** Without an episode, an animation shows this much before the moment shown. */
const FALLBACK_US = 500_000;

/** The episode that is open in the timeline, as far as the page holds its events. Of a longer one than `maxUs`, its end. */
export function findAnimatedStretch(playground: Playground, maxUs: number): Stretch {
  const { timeline, shownUs } = playground;
  const { episodes, openPlace = -1 } = runEpisodesOf(playground).readAll(playground);
  const episode = episodes[openPlace];
  const heldUs = timeline.first === 0 ? 0 : (timeline.at(timeline.first)?.atUs ?? 0);
  const stretch = episode && stretchOfEpisode(episode, episodes[openPlace + 1], playground);
  const { fromUs, toUs } =
    stretch !== undefined && stretch.toUs > heldUs ? stretch : { fromUs: shownUs - FALLBACK_US, toUs: shownUs };
  return { fromUs: Math.max(heldUs, fromUs, toUs - maxUs), toUs };
}
