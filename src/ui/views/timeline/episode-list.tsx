import { ChevronRight } from 'lucide-react';
import { memo, type ReactNode, useEffect, useRef, useState } from 'react';
import { pluralize } from '../../../core/base/text.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import type { Episode } from '../../../play/narration/episodes/episodes.ts';
import { reportMoment } from '../../../play/narration/names/report-names.ts';
import { usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { EpisodeActions } from './episode-actions.tsx';
import { findPlace, type RunEpisodes, type ShownEpisodes } from './run-episodes.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** How many episodes are drawn on each side of the current one, and how many more on request. */
const PAGE = 25;

interface EpisodeListProps extends ShownEpisodes {
  /** The list replaces the button that had the focus. */
  readonly takesFocus: boolean;
  /** Shows the events of an episode, or all events. */
  readonly onEvents: (episode?: Episode) => void;
}

/** A row for each episode. The one that the person looks at is marked, and stays in sight. A click opens it. */
export function EpisodeList({
  run,
  episodes,
  firstNumber,
  openPlace,
  isExpanded,
  takesFocus,
  onEvents,
}: EpisodeListProps) {
  const shownPlace = usePlayground(({ cursor }) => findPlace(episodes, cursor));
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const [reach, setReach] = useState(PAGE);
  const from = Math.max(0, (openPlace ?? 0) - reach);
  const to = Math.min(episodes.length, (openPlace ?? 0) + reach + 1);
  const box = useCurrentRowInSight(episodes[openPlace ?? -1]?.firstIndex, takesFocus);
  const [first] = episodes;
  const isMaximized = usePlayground(({ maximized }) => maximized !== undefined);
  const isUntouched = usePlayground(
    ({ liveTimeline: { outline, view } }) => outline.actions.length === 0 && view.requests.size === 0,
  );
  // The first screen needs no tools.
  const isOneLine = episodes.length === 1 && isUntouched && !isExpanded && !isMaximized;
  const offerMore = (count: number, noun: string): ReactNode =>
    count > 0 && (
      <p className="episodes-note">
        <Button
          look="link"
          onClick={() => setReach(2 * reach)}
        >{`Show ${pluralize(Math.min(count, reach), noun)}`}</Button>
      </p>
    );
  return (
    <section
      ref={box}
      className="episodes"
      aria-label="Episodes"
      data-one-line={isOneLine ? '' : undefined}
      data-many={firstNumber + to > 100 ? '' : undefined}
    >
      {first === undefined && (
        <Translatable as="p" className="episodes-note">
          {run.reader.isBehind ? 'Reading the events…' : 'Nothing has happened yet.'}
        </Translatable>
      )}
      {first !== undefined && first.firstIndex > 0 && from === 0 && (
        <Translatable
          as="p"
          className="episodes-note"
        >{`The episodes before ${reportMoment(first.fromUs)} are not kept.`}</Translatable>
      )}
      {offerMore(from, 'earlier episode')}
      <ol>
        {episodes.slice(from, to).map((episode, offset) => {
          const place = from + offset;
          const next = episodes[place + 1];
          return (
            <EpisodeRow
              key={episode.firstIndex}
              run={run}
              episode={episode}
              number={firstNumber + place}
              isOngoing={next === undefined && !isFile}
              isCurrent={place === openPlace}
              isLater={place > shownPlace}
              violations={run.reader.findViolations(episode).length}
            >
              {place === openPlace && isExpanded && (
                <EpisodeActions run={run} episode={episode} next={next} onEvents={onEvents} />
              )}
            </EpisodeRow>
          );
        })}
      </ol>
      {offerMore(episodes.length - to, 'later episode')}
      {!isOneLine && (
        <p className="episodes-note episodes-all">
          <Button look="link" onClick={() => onEvents()}>
            All events
          </Button>
        </p>
      )}
    </section>
  );
}

interface EpisodeRowProps {
  readonly run: RunEpisodes;
  readonly episode: Episode;
  readonly number: number;
  readonly isOngoing: boolean;
  readonly isCurrent: boolean;
  /** It begins after the moment shown. */
  readonly isLater: boolean;
  /** The checks can find a violation after its episode has ended. */
  readonly violations: number;
  /** The actions of an open row. */
  readonly children: ReactNode;
}

const EpisodeRow = memo(function EpisodeRow({
  run,
  episode,
  number,
  isOngoing,
  isCurrent,
  isLater,
  violations,
  children,
}: EpisodeRowProps) {
  const store = usePlaygroundStore();
  const { title, time, sentences } = run.reader.tell(episode, isOngoing);
  const isOpen = children !== false;
  // Under a load the words count requests, and a translator would start again with each.
  const isCounting = usePlayground(({ liveTimeline }) => isOngoing && isBusy(liveTimeline.view));
  const Words = isCounting ? 'span' : Translatable;
  return (
    <li
      className="episode"
      data-current={isCurrent ? '' : undefined}
      data-open={isOpen ? '' : undefined}
      data-later={isLater ? '' : undefined}
      data-broken={violations > 0 ? '' : undefined}
    >
      <button
        type="button"
        className="episode-head"
        aria-expanded={isOpen}
        onClick={() => (isOpen ? run.close() : run.open(episode, store.getState()))}
      >
        <span className="episode-number">{number}</span> <Words className="episode-title">{title}</Words>{' '}
        <span className="episode-time">{time}</span>
        <ChevronRight className="episode-arrow" size={16} aria-hidden="true" />
      </button>
      {isOpen && sentences.length > 0 && (
        <p className="episode-words">
          <Words>{sentences.join(' ')}</Words>
        </p>
      )}
      {children}
    </li>
  );
});

/** Room between the current row and the border of the list, in pixels. */
const MARGIN_PX = 6;

/** Scrolls to the current row when that changes. It follows a growing row, unless the person has scrolled away. */
function useCurrentRowInSight(currentIndex: number | undefined, takesFocus: boolean) {
  const box = useRef<HTMLElement>(null);
  useEffect(() => {
    const list = box.current;
    const row = list?.querySelector<HTMLElement>('[data-current]');
    if (!list || !row) return undefined;
    let placedTop: number | undefined;
    // An observer measures after the layout of the frame, and so forces none.
    const observer = new ResizeObserver(() => {
      const lastTop = list.scrollHeight - list.clientHeight;
      if (placedTop !== undefined && list.scrollTop < Math.min(placedTop, lastTop) - MARGIN_PX) return;
      // The link below the last row stays in sight with it.
      const bottom = row.nextElementSibling ? row.offsetTop + row.offsetHeight + MARGIN_PX : list.scrollHeight;
      const top = Math.max(list.scrollTop, bottom - list.clientHeight);
      list.scrollTop = Math.min(row.offsetTop, top);
      placedTop = list.scrollTop;
    });
    observer.observe(row);
    observer.observe(list);
    return () => observer.disconnect();
  }, [currentIndex]);
  useEffect(() => {
    if (takesFocus) box.current?.querySelector<HTMLElement>('[data-current] button')?.focus({ preventScroll: true });
  }, [takesFocus]);
  return box;
}
