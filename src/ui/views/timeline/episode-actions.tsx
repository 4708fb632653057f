import { Play } from 'lucide-react';
import { hasRun } from '../../../play/control/clock-status.ts';
import { MAX_SPEED, MIN_SPEED } from '../../../play/control/clock-speed.ts';
import type { Episode } from '../../../play/narration/episodes/episodes.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { stretchOfEpisode } from './episode-stretch.ts';
import type { RunEpisodes } from './run-episodes.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** About how long a replay at a fixed speed takes, in real microseconds. */
const REPLAY_US = 5_000_000;

interface EpisodeActionsProps {
  readonly run: RunEpisodes;
  readonly episode: Episode;
  readonly next: Episode | undefined;
  readonly onEvents: (episode: Episode) => void;
}

export function EpisodeActions({ run, episode, next, onEvents }: EpisodeActionsProps) {
  const store = usePlaygroundStore();
  const { playback, rewind, show } = useActions();
  const endIndex = next?.firstIndex ?? Infinity;
  // The simulator can play dropped events again. Those of a real cluster are only in the archive.
  const canReplay = usePlayground(
    ({ clock, liveTimeline }) => hasRun(clock) || episode.firstIndex >= liveTimeline.archive.start.index,
  );
  const hasEvents = usePlayground(
    ({ clock, liveTimeline }) => hasRun(clock) || endIndex > liveTimeline.archive.start.index,
  );
  const replay = (): void => {
    const playground = store.getState();
    const { fromUs, toUs: untilUs } = stretchOfEpisode(episode, next, playground);
    const speed = Math.min(MAX_SPEED, Math.max(MIN_SPEED, 1 / Number((REPLAY_US / (untilUs - fromUs)).toPrecision(1))));
    // Auto would take too long for many writes, or for a long outage.
    const isAuto = playground.clock.isAuto === true && episode.counts.all <= 1 && speed <= 2 * playground.clock.speed;
    run.openUntil(episode, untilUs);
    // A maximized panel and the sheet of a phone would hide the replay.
    store.setState({ maximized: undefined });
    show('stage');
    playback.watch({ fromUs, untilUs, speed: isAuto ? 'auto' : speed });
  };
  const showEvents = (): void => {
    const { timeline } = store.getState();
    if (endIndex <= timeline.first || episode.firstIndex >= timeline.length) rewind(episode.firstIndex);
    onEvents(episode);
  };
  return (
    <div className="episode-actions">
      {canReplay && (
        <Button look="link" icon={Play} onClick={replay}>
          Replay
        </Button>
      )}
      {hasEvents ? (
        <Button look="link" onClick={showEvents}>
          Its events
        </Button>
      ) : (
        <Translatable className="note">Its events are no longer kept.</Translatable>
      )}
    </div>
  );
}
