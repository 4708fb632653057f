import { hasRun, isSimulated } from '../../play/control/clock-status.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import type { Speed } from '../../play/control/clock-speed.ts';
import { MAX_FRAME_MS } from '../../play/control/run/clock.ts';
import { MovePace } from '../../play/control/run/move-pace.ts';
import { findUsualSpeed, loadPacingRules, Pacer } from '../../play/control/run/pacer.ts';
import { isSameData } from '../../core/run/world.ts';
import { findMoment, type Moment, type Timeline } from '../../core/timeline/timeline.ts';
import { stepEnd, stepStart } from '../../core/timeline/view/step.ts';
import type { FoundMoment } from '../../play/control/run/find-older.ts';
import type { OlderEvents } from '../../play/control/run/older-events.ts';
import type { InputQueue } from './input-queue.ts';
import { findJump } from './jumps.ts';
import { findNextMove, paceMoves } from './past-moves.ts';
import type { Playback, PlaybackActions, Playground, PlaygroundActions, PlaygroundStore } from './store.ts';

/** Returns the playground with the `view` and `shownUs` of its cursor. */
export function withView(playground: Playground): Playground {
  const { liveTimeline, clock } = playground;
  if (playground.cursor === undefined) {
    const { view } = liveTimeline;
    const shownUs = Math.max(clock.nowUs, view.atUs);
    return { ...playground, timeline: liveTimeline, playback: undefined, view, shownUs };
  }
  const cursor = Math.max(playground.cursor, playground.timeline.first);
  const view = playground.timeline.viewAfter(cursor);
  return { ...playground, cursor, view, shownUs: Math.max(playground.shownUs, view.atUs) };
}

type SpeedSetting = Pick<Playback, 'speed' | 'isAuto' | 'slowdown'>;

export function chosenSpeedOf({ speed, isAuto }: SpeedSetting): Speed {
  return isAuto === true ? 'auto' : speed;
}

/** Returns how the past plays at that speed. Only a run of our own nodes has Auto. */
function prepareSpeed({ clock, config }: Playground, speed: Speed): SpeedSetting {
  if (speed !== 'auto') return { speed, isAuto: false, slowdown: undefined };
  if (!hasRun(clock)) return { speed: clock.speed };
  if (clock.isAuto !== true) void loadPacingRules();
  return { speed: findUsualSpeed(config), isAuto: true };
}

/** Returns where a frame of the past ends, and why it is slow. */
function planFrame(
  { timeline, view, config, shownUs: nowUs }: Playground,
  { speed, isAuto }: Playback,
  pacer: Pacer,
  elapsedMs: number,
): { readonly atUs: number } & Pick<Playback, 'slowdown'> {
  const plan = isAuto === true && view.move === undefined ? pacer.plan({ timeline, view, config, nowUs }) : undefined;
  const lengthUs = Math.max(1, Math.round(elapsedMs * 1_000 * (plan?.speed ?? speed)));
  return { atUs: Math.min(nowUs + lengthUs, plan?.untilUs ?? Infinity), slowdown: plan?.slowdown };
}

interface PlaybackControl {
  readonly rewind: PlaygroundActions['rewind'];
  readonly playback: PlaybackActions;
  /** Plays the past for the time since the last frame. */
  readonly playFrame: (frameMs: number) => void;
}

/** Returns a function that gives the real milliseconds that a frame plays. */
function createFrameTimer(): (frameMs: number, isPlaying: boolean) => number {
  let wasPlaying = false;
  let lastFrameMs: number | undefined;
  return (frameMs, isPlaying) => {
    const gapMs = frameMs - (lastFrameMs ?? frameMs);
    // A pause has no frames, so a long gap after one is not a slow frame.
    const elapsedMs = !wasPlaying && gapMs > MAX_FRAME_MS ? 0 : Math.min(MAX_FRAME_MS, gapMs);
    [lastFrameMs, wasPlaying] = [frameMs, isPlaying];
    return elapsedMs;
  };
}

/** Shows and plays the past of a cluster. */
export function createPlayback(
  store: PlaygroundStore,
  { attempt, notify }: Pick<PlaygroundActions, 'attempt' | 'notify'>,
): PlaybackControl {
  /** True if the clock ran when the person left the live end. */
  let ranBefore = false;
  /** The speed that the person has chosen since then. */
  let chosen: Speed | undefined;
  const pacer = new Pacer();
  const movePace = new MovePace();
  const measureFrame = createFrameTimer();
  /** Rises with each moment that is asked for, so that only the last one is shown. */
  let request = 0;
  /** The last older stretch, until the person returns to the live end. */
  let older: { readonly liveTimeline: Timeline; readonly events: OlderEvents } | undefined;
  /** The last notice about such a stretch, so that it is not repeated. */
  let remarked: string | undefined;

  const change = (changes: Partial<Playground>): void => {
    store.setState(withView({ ...store.getState(), ...changes }));
  };
  const showLive = (): void => {
    request += 1;
    older = undefined;
    remarked = undefined;
    change({ cursor: undefined, replayedShare: undefined });
  };
  const setPlayback = (changes: Partial<Playback>): void => {
    store.setState(({ playback }) => ({ playback: playback && { ...playback, ...changes } }));
  };

  /** Shows a moment of the past. If its events were dropped, the simulator or the archive supplies them. */
  const show = (wanted: Moment, playing: Partial<Playback> = {}): void => {
    request += 1;
    const { clock, control, timeline, liveTimeline, cursor, playback: before } = store.getState();
    if (before === undefined) [ranBefore, chosen] = [clock.playing, undefined];
    pacer.forgetSkip();
    movePace.restart();
    if (clock.playing && clock.real === undefined) attempt(() => control.pause());
    const playback = {
      isPlaying: false,
      ...prepareSpeed(store.getState(), chosenSpeedOf(before ?? clock)),
      ...playing,
    };
    const shownUs = 'atUs' in wanted ? wanted.atUs : 0;
    for (const held of [liveTimeline, timeline]) {
      // The events after an older stretch are not computed yet.
      const isPastEnd = held !== liveTimeline && shownUs >= held.view.atUs;
      const index = isPastEnd ? undefined : findMoment(held, wanted);
      if (index === undefined) continue;
      change({ timeline: held, cursor: index, shownUs, playback, replayedShare: undefined });
      return;
    }
    change({
      cursor: cursor ?? liveTimeline.length - 1,
      playback: { ...playback, isPlaying: false },
      replayedShare: 0,
    });
    const mine = request;
    const isWanted = (): boolean => request === mine && store.getState().liveTimeline === liveTimeline;
    attempt(async () => {
      try {
        const earlier = older?.liveTimeline === liveTimeline ? older.events : undefined;
        const found = await replayTo(store, wanted, earlier, isWanted);
        if (store.getState().playback !== undefined) older = found.older && { liveTimeline, events: found.older };
        if (!isWanted() || found.cursor === undefined) return;
        change({ timeline: found.timeline, cursor: found.cursor, shownUs, playback });
        if (found.remark !== undefined && found.remark !== remarked) notify('info', found.remark);
        remarked = found.remark;
      } finally {
        if (isWanted()) store.setState({ replayedShare: undefined });
      }
    });
  };

  const rewind: PlaygroundActions['rewind'] = (cursor) => {
    const { control, liveTimeline, playback } = store.getState();
    if (cursor !== undefined && cursor < liveTimeline.length) return show({ index: Math.max(0, cursor) });
    if (cursor === undefined && playback !== undefined && ranBefore) attempt(() => control.play({ staysByHand: true }));
    showLive();
  };

  /** The past has reached the present. The cluster continues, and runs if the past was playing. */
  const joinLive = (speed: Speed | undefined): void => {
    const { control, clock } = store.getState();
    showLive();
    if (!isSimulated(clock)) return;
    if (speed !== undefined) attempt(() => control.speed(speed));
    attempt(() => control.play({ staysByHand: true }));
  };

  const playTo = (atUs: number, playback: Playback): void => {
    const { timeline, liveTimeline, clock } = store.getState();
    const { untilUs = Infinity } = playback;
    const shownUs = Math.min(atUs, untilUs);
    const isLive = timeline === liveTimeline;
    if (isLive && shownUs < untilUs && shownUs >= Math.max(clock.nowUs, timeline.view.atUs)) return joinLive(chosen);
    const next = advanceWithin(store.getState(), playback, shownUs);
    if (next === undefined) show({ atUs: shownUs }, playback);
    else change(next);
  };

  return {
    rewind,
    playback: {
      play(options) {
        movePace.skip();
        const { clock, control, playback, shownUs } = store.getState();
        // An opened file ends where a cluster would go on.
        if (playback === undefined && clock.file !== undefined) show({ atUs: 0 }, { isPlaying: true });
        else if (playback === undefined) attempt(() => control.play(options));
        else setPlayback({ isPlaying: true, ...(shownUs >= (playback.untilUs ?? 0) && { untilUs: undefined }) });
      },
      pause() {
        const { control, playback } = store.getState();
        if (playback === undefined) attempt(() => control.pause());
        else setPlayback({ isPlaying: false });
      },
      step: (direction) => takeStep(store, { attempt, rewind }, direction),
      setSpeed(speed) {
        const { control, playback } = store.getState();
        if (playback === undefined) attempt(() => control.speed(speed));
        else setPlayback(prepareSpeed(store.getState(), speed));
        chosen = speed;
      },
      skip() {
        const { control, playback, shownUs } = store.getState();
        (playback === undefined ? control.pacer : pacer)?.skip(shownUs);
      },
      goTo: (atUs) => show({ atUs }),
      jump(kind, direction) {
        const index = findJump(store.getState(), kind, direction);
        // The outline knows the other kinds of the whole run.
        const where = kind === 'commit' && store.getState().liveTimeline.first > 0 ? ' in this part of the run' : '';
        const side = direction === 1 ? 'later' : 'earlier';
        if (index === undefined) notify('info', `There is no ${side} ${kind}${where}.`);
        else show({ index });
      },
      watch: ({ fromUs, untilUs, speed }) =>
        show({ atUs: fromUs }, { isPlaying: true, untilUs, ...prepareSpeed(store.getState(), speed) }),
      stopReplay() {
        request += 1;
        store.setState({ replayedShare: undefined });
      },
    },
    playFrame(frameMs) {
      const { playback, replayedShare } = store.getState();
      const elapsedMs = measureFrame(frameMs, playback?.isPlaying === true);
      if (playback?.isPlaying !== true || replayedShare !== undefined || elapsedMs <= 0) return;
      const { atUs, slowdown } = planFrame(store.getState(), playback, pacer, elapsedMs);
      if (!isSameData(slowdown, playback.slowdown)) setPlayback({ slowdown });
      const pacedUs = paceMoves(store.getState(), movePace, elapsedMs, atUs);
      if (pacedUs !== undefined) playTo(pacedUs, playback);
    },
  };
}

function takeStep(
  store: PlaygroundStore,
  { attempt, rewind }: Pick<PlaygroundActions, 'attempt' | 'rewind'>,
  direction: 1 | -1,
): void {
  const { control, cursor, timeline } = store.getState();
  const { move } = cursor === undefined ? timeline.view : timeline.viewAfter(cursor);
  if (move !== undefined) {
    if (direction === -1) return rewind(move.index - 1);
    return cursor === undefined ? attempt(() => control.step()) : rewind(findNextMove(timeline, cursor));
  }
  const mark = ({ atUs, eventCount }: Playground['view']): void => store.setState({ stepped: { atUs, eventCount } });
  if (direction === -1) rewind(stepStart(timeline, cursor ?? timeline.length - 1) - 1);
  else if (cursor === undefined) return attempt(() => control.step().then(() => mark(timeline.view)));
  else rewind(cursor + 1 < timeline.length ? stepEnd(timeline, cursor + 1) - 1 : cursor + 1);
  mark(store.getState().view);
}

/** Lets the controls of the clock wait while a run is rebuilt, because they are meant for the result. */
export function queuePlayback(
  { rewind, playback, playFrame }: PlaybackControl,
  queue: InputQueue,
  attempt: PlaygroundActions['attempt'],
): PlaybackControl {
  const inTurn = (input: () => void): void => attempt(() => queue.take(async () => input()));
  return {
    rewind: (cursor) => queue.move(() => rewind(cursor)),
    playback: {
      play: (options) => inTurn(() => playback.play(options)),
      pause: () => inTurn(playback.pause),
      step: (direction) => inTurn(() => playback.step(direction)),
      setSpeed: (speed) => inTurn(() => playback.setSpeed(speed)),
      jump: (kind, direction) => inTurn(() => playback.jump(kind, direction)),
      goTo: (atUs) => queue.move(() => playback.goTo(atUs)),
      watch: (stretch) => queue.move(() => playback.watch(stretch)),
      skip: playback.skip,
      stopReplay: playback.stopReplay,
    },
    playFrame: (frameMs) => (queue.isHeld ? undefined : playFrame(frameMs)),
  };
}

/** Gets dropped events back, and shows how far that is. */
async function replayTo(
  store: PlaygroundStore,
  wanted: Moment,
  earlier: OlderEvents | undefined,
  isWanted: () => boolean,
): Promise<FoundMoment> {
  const { control, liveTimeline } = store.getState();
  const { findOlder } = await loadChunk(import('../../play/control/run/find-older.ts'));
  return findOlder({
    control,
    liveTimeline,
    wanted,
    earlier,
    onProgress: (replayedShare) => {
      if (isWanted()) store.setState({ replayedShare });
      return isWanted();
    },
  });
}

/** Returns the changes that show a later moment, or undefined if an older stretch of events ends before it. */
function advanceWithin(
  { timeline, liveTimeline, cursor = 0 }: Playground,
  playback: Playback,
  shownUs: number,
): Partial<Playground> | undefined {
  const index = Math.max(cursor, timeline.indexAt(shownUs));
  if (timeline !== liveTimeline && index === timeline.length - 1) return undefined;
  return {
    timeline: index >= liveTimeline.first ? liveTimeline : timeline,
    cursor: index,
    shownUs,
    ...(shownUs === playback.untilUs && { playback: { ...playback, isPlaying: false, untilUs: undefined } }),
  };
}
