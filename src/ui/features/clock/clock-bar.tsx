import { memo, useCallback, useState } from 'react';
import { type ClockStatus, hasRun, MAX_SPEED, MIN_SPEED, speedInWords } from '../../../cluster/cluster-control.ts';
import { useActions, useControl, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../shell/hooks.ts';
import { lazyPart } from '../../shell/lazy-part.tsx';
import { secondsOf } from '../../../timeline/words.ts';
import { useClockKeys } from '../../shell/shortcuts.ts';
import type { Playground } from '../../shell/store.ts';
import './clock.css';

const Scrubber = lazyPart('The scrubber', async () => (await import('./scrubber.tsx')).Scrubber);

/** Virtual time: play, pause, step, speed and the moment shown. It fills its box and never changes size. */
export function ClockBar() {
  const store = usePlaygroundStore();
  const { playback } = useActions();
  const isPlaying = usePlayground(isClockPlaying);
  const isRewound = usePlayground(({ cursor }) => cursor !== undefined);
  const isAtStart = usePlayground(({ cursor, timeline }) => (cursor ?? timeline.length) === 0);
  const togglePlaying = useCallback(() => {
    if (isClockPlaying(store.getState())) playback.pause();
    else playback.play();
  }, [playback, store]);
  useClockKeys(togglePlaying);

  return (
    <section className="clock-bar" aria-label="Clock">
      <Scrubber load="later" placeholder={<div className="scrubber-row" />} />
      <div className="clock-buttons">
        <button
          type="button"
          onClick={() => playback.step(-1)}
          disabled={isAtStart}
          aria-label="Step back one event"
          title="Step back one event (,)"
          aria-keyshortcuts=","
        >
          <Icon d="M4 3.5 v9 M12.5 3.5 L6.5 8 l6 4.5 z" />
        </button>
        <button
          type="button"
          className="clock-play"
          onClick={togglePlaying}
          title="Play or pause (space bar)"
          aria-keyshortcuts="Space"
        >
          <Icon d={isPlaying ? 'M4.5 3 h2.5 v10 h-2.5 z M9 3 h2.5 v10 H9 z' : 'M4.5 2.5 L13 8 l-8.5 5.5 z'} />
          {isPlaying ? 'Pause' : 'Play'}
        </button>
        <button
          type="button"
          onClick={() => playback.step(1)}
          aria-label={isRewound ? 'Step forward one event' : 'Step to the next event'}
          title="Step forward one event (.)"
          aria-keyshortcuts="."
        >
          <Icon d="M12 3.5 v9 M3.5 3.5 L9.5 8 l-6 4.5 z" />
        </button>
      </div>
      <SpeedSlider />
      <CurrentTime />
      <ClockState />
    </section>
  );
}

const Icon = memo(function Icon({ d }: { readonly d: string }) {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <path d={d} fill="currentColor" stroke="currentColor" strokeWidth="1.5" strokeLinejoin="round" />
    </svg>
  );
});

/** Below the slider. */
const marks: readonly (readonly [speed: number, label: string])[] = [
  [0.001, '1/1000'],
  [0.01, '1/100'],
  [0.1, '1/10'],
  [1, '1'],
  [20, '20'],
];

const SpeedSlider = memo(function SpeedSlider() {
  const { playback } = useActions();
  const speed = usePlayground((playground) => playground.playback?.speed ?? playground.clock.speed);
  // The slider shows the chosen speed at once, before the clock confirms it.
  const [choice, setChoice] = useState<{ readonly speed: number; readonly insteadOf: number }>();
  const shown = choice?.insteadOf === speed ? choice.speed : speed;
  const choose = (next: number): void => {
    setChoice({ speed: next, insteadOf: speed });
    playback.setSpeed(next);
  };
  return (
    <label className="clock-speed">
      <span className="clock-speed-label">
        <span className="clock-label">speed</span> <output>{speedInWords(shown)}</output>
      </span>
      <span className="clock-slider">
        <input
          type="range"
          min={0}
          max={SPEED_STEPS}
          step={1}
          value={speedToStep(shown)}
          aria-label="Speed"
          aria-valuetext={speedInWords(shown)}
          onChange={(event) => choose(stepToSpeed(Number(event.target.value)))}
          onKeyDown={(event) => {
            // One step of the slider is too short to leave a round speed.
            const direction = ({ ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 } as const)[event.key];
            if (direction === undefined) return;
            event.preventDefault();
            choose(neighbourSpeed(shown, direction));
          }}
        />
        <span className="clock-marks" aria-hidden="true">
          {marks.map(([at, label]) => (
            <span key={at} style={{ left: `${(speedToStep(at) / SPEED_STEPS) * 100}%` }}>
              {label}
            </span>
          ))}
        </span>
      </span>
    </label>
  );
});

const CurrentTime = memo(function CurrentTime() {
  const shown = useThrottledSelector(({ shownUs }) => secondsOf(shownUs));
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  return (
    <div
      className="clock-now"
      title={isReal ? 'Real seconds since this page attached' : 'Virtual time: seconds of the cluster’s own clock'}
    >
      <span className="clock-time">{shown}</span>
      <span className="clock-label">{isReal ? 'real seconds' : 'virtual seconds'}</span>
    </div>
  );
});

const ClockState = memo(function ClockState() {
  const store = usePlaygroundStore();
  const control = useControl();
  const actions = useActions();
  const cursor = usePlayground((playground) => playground.cursor);
  const isRewound = cursor !== undefined;
  const canBranch = usePlayground(({ clock }) => hasRun(clock));
  const phrase = usePlayground(statePhrase);
  const replayedShare = usePlayground((playground) => playground.replayedShare);
  const share = usePlayground(({ clock }) => clock.progress?.share) ?? replayedShare;
  const canStop = usePlayground(({ clock }) => clock.progress?.canStop === true);
  const replayEndUs = usePlayground(({ clock }) => (clock.busy === undefined ? clock.replay?.untilUs : undefined));
  const [label, act] =
    replayedShare !== undefined
      ? ['Stop', actions.playback.stopReplay]
      : canStop
        ? ['Stop', () => actions.attempt(() => control.pause())]
        : isRewound || replayEndUs === undefined
          ? ['Back to live', () => actions.rewind(undefined)]
          : ['Skip to end', () => actions.attempt(() => control.advanceTo(replayEndUs / 1_000))];
  return (
    <div className="clock-state">
      <span role="status" title={phrase}>
        {phrase}
      </span>
      {share !== undefined && <progress value={share} aria-label={phrase} />}
      {cursor !== undefined && canBranch && (
        <button
          type="button"
          className="live branch-here"
          title="Starts a new run that is the same up to here. The present run is saved."
          onClick={() => actions.branch({ index: cursor, atUs: store.getState().shownUs })}
        >
          Continue from here
        </button>
      )}
      <button type="button" className="live" onClick={act} hidden={!isRewound && label === 'Back to live'}>
        {label}
      </button>
    </div>
  );
});

function isClockPlaying({ playback, clock }: Playground): boolean {
  return playback?.isPlaying ?? clock.playing;
}

function statePhrase({ clock, playback, replayedShare }: Playground): string {
  if (replayedShare !== undefined) return `playing the run again up to there: ${Math.round(replayedShare * 100)} %`;
  if (playback?.isPlaying === true) return 'playing the past';
  return clockPhrase(clock, playback !== undefined);
}

/** Below this share of the chosen speed the clock reports that it is slow. */
const MIN_PACE = 0.9;

/** Describes the state of the clock in one short phrase, which is empty while it runs as chosen. */
export function clockPhrase(clock: ClockStatus, isRewound: boolean): string {
  const { busy, progress, real, replay, playing, pace, speed } = clock;
  if (busy !== undefined) return progress === undefined ? `${busy}…` : `${busy}: ${Math.round(progress.share * 100)} %`;
  if (isRewound) return 'showing a past state';
  if (real !== undefined) {
    if (!playing) return 'view paused; the cluster keeps running';
    const behind = Math.round(real.behindUs / 1_000_000);
    return speed < 1 ? `slow motion, ${behind} s behind the cluster` : 'live, in real time';
  }
  if (replay !== undefined) {
    const { actionsLeft } = replay;
    if (actionsLeft === 0) return 'replaying: after the last action';
    return `replaying: ${actionsLeft} ${actionsLeft === 1 ? 'action' : 'actions'} left`;
  }
  if (!playing) return 'paused';
  return pace < MIN_PACE ? `slower than chosen: this machine reaches ${Number((pace * speed).toPrecision(1))}×` : '';
}

/** The steps of the speed slider, evenly spaced in powers of ten from the lowest to the highest speed. */
export const SPEED_STEPS = 430;

const minLog = Math.log10(MIN_SPEED);
const logRange = Math.log10(MAX_SPEED) - minLog;
/** The slider snaps to these speeds. */
const roundSpeeds = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20];
const SNAP_STEPS = 8;

export function speedToStep(speed: number): number {
  return Math.round(((Math.log10(speed) - minLog) / logRange) * SPEED_STEPS);
}

/** Returns the speed at a step of the slider, or a round speed near it. */
export function stepToSpeed(step: number): number {
  const near = roundSpeeds.find((speed) => Math.abs(speedToStep(speed) - step) <= SNAP_STEPS);
  if (near !== undefined) return near;
  const speed = 10 ** (minLog + (step / SPEED_STEPS) * logRange);
  return Math.min(MAX_SPEED, Math.max(MIN_SPEED, Number(speed.toPrecision(2))));
}

export function neighbourSpeed(speed: number, direction: 1 | -1): number {
  return direction === 1
    ? (roundSpeeds.find((one) => one > speed * 1.001) ?? MAX_SPEED)
    : (roundSpeeds.filter((one) => one < speed * 0.999).at(-1) ?? MIN_SPEED);
}
