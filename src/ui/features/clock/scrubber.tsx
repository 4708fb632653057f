import { type CSSProperties, type KeyboardEvent, type PointerEvent, useState } from 'react';
import { secondsOf } from '../../../core/base/text.ts';
import { useActions, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { joinParts } from '../../views/diagram/marks.ts';
import './scrubber.css';

/** The shares of the run by which keys move the scrubber. */
const strides: Readonly<Record<string, number | undefined>> = {
  ArrowLeft: -0.01,
  ArrowRight: 0.01,
  ArrowDown: -0.01,
  ArrowUp: 0.01,
  PageDown: -0.1,
  PageUp: 0.1,
  Home: -1,
  End: 1,
};

/** The most actions that get a mark. */
const MAX_MARKS = 30;

const endOf = ({ clock, liveTimeline }: Playground): number => Math.max(1, clock.nowUs, liveTimeline.view.atUs);
const selectCursor = ({ cursor, playback }: Playground): unknown => playback?.isPlaying === true || cursor;

/** A track for the whole run, with a mark for each action. Its knob sets the moment that the screen shows. */
export function Scrubber() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const endUs = useThrottledSelector(endOf);
  const pastUs = useThrottledSelector(
    ({ cursor, shownUs }) => (cursor === undefined ? undefined : shownUs),
    0,
    selectCursor,
  );
  const done = usePlayground(({ liveTimeline }) => liveTimeline.outline.actions);
  const absences = usePlayground(({ liveTimeline }) => liveTimeline.outline.absences);
  /** The share of the run at which a pointer holds the knob. */
  const [held, setHeld] = useState<number>();
  const goTo = (share: number, isDragged: boolean): void => {
    const now = store.getState();
    const atUs = Math.round(Math.max(0, share) * endOf(now));
    const { liveTimeline } = now;
    if (share >= 1) actions.rewind(undefined);
    // Older events must be played again first, which waits for the end of the drag.
    else if (!isDragged || liveTimeline.first === 0 || liveTimeline.indexAt(atUs) >= liveTimeline.first) {
      actions.playback.goTo(atUs);
    }
  };
  const drag = ({ clientX, currentTarget }: PointerEvent): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const share = Math.max(0, Math.min(1, (clientX - left) / width));
    setHeld(share);
    goTo(share, true);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const stride = strides[event.key];
    if (stride === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    const now = store.getState();
    goTo((now.cursor === undefined ? 1 : now.shownUs / endOf(now)) + stride, false);
  };
  return (
    <div
      className="scrubber"
      role="slider"
      tabIndex={0}
      aria-label="Moment shown"
      aria-valuemin={0}
      aria-valuemax={endUs}
      aria-valuenow={pastUs ?? endUs}
      aria-valuetext={pastUs === undefined ? 'live' : `${secondsOf(pastUs)} virtual seconds`}
      data-held={held === undefined ? undefined : ''}
      style={{ '--share': held ?? Math.min(1, (pastUs ?? endUs) / endUs) } as CSSProperties}
      onKeyDown={onKeyDown}
      onPointerDown={(event) => {
        if (event.button !== 0) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        drag(event);
      }}
      onPointerMove={(event) => held !== undefined && drag(event)}
      onLostPointerCapture={() => {
        if (held !== undefined) goTo(held, false);
        setHeld(undefined);
      }}
    >
      {absences.slice(-MAX_MARKS).map(({ fromUs, toUs }) => (
        <b
          key={fromUs}
          title="The page was away"
          style={{ left: `${(100 * fromUs) / endUs}%`, width: `${(100 * (Math.min(toUs, endUs) - fromUs)) / endUs}%` }}
        />
      ))}
      {joinParts(done.slice(-MAX_MARKS))
        .filter(({ isPageAway }) => isPageAway !== true)
        .map(({ index, atUs }) => (
          <i key={index} style={{ left: `${Math.min(100, (100 * atUs) / endUs)}%` }} />
        ))}
    </div>
  );
}
