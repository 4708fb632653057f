import { scaleLinear, type ScaleLinear } from 'd3-scale';
import { memo, type PointerEvent, useCallback, useRef, useState } from 'react';
import { hasRun } from '../../../cluster/cluster-control.ts';
import { describeAction } from '../../../timeline/describe-action.ts';
import { MAX_PENDING_LOAD } from '../../../timeline/load.ts';
import type { Outline } from '../../../timeline/outline.ts';
import type { Timeline } from '../../../timeline/timeline.ts';
import { type LeaderChange, outagesIn } from '../../../timeline/view.ts';
import { capitalize, countOf, secondsOf } from '../../../timeline/words.ts';
import {
  useActions,
  useBoxSize,
  useMedia,
  usePlayground,
  usePlaygroundStore,
  useThrottledSelector,
} from '../../shell/hooks.ts';
import { AffectedRequests, LeaderChangeList } from '../../views/events/affected-requests.tsx';
import { LeaderChangeCost, stretchOf } from '../../views/events/leader-change.tsx';
import { Tip, type TipContent } from '../../widgets/explained-text.tsx';
import { jumpKinds } from '../../shell/shortcuts.ts';
import type { JumpKind, Playground } from '../../shell/store.ts';
import './scrubber.css';
import { termColor } from '../../../timeline/term-hues.ts';

const STEPS = 10_000;
/** The space beside the track. scrubber.css has the same. */
const INSET_PX = 8;
/** How near to a mark the pointer must be to explain it. */
const NEAR_PX = 4;
/** Narrower bands are left out, in percent of the track. */
const MIN_BAND = 0.1;
/** Real time between two updates of the track. */
const DRAW_EVERY_MS = 250;

interface Range {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The whole run on one line: who led, what was done, and the moment shown. */
export function Scrubber() {
  // The range does not grow while the person drags the slider.
  const [held, setHeld] = useState<Range>();
  return (
    <div className="scrubber-row">
      <JumpButtons />
      <LeaderChangeList />
      <div className="scrubber">
        <Track held={held} />
        <Thumb held={held} setHeld={setHeld} />
        <ComparedMoment />
      </div>
    </div>
  );
}

/** Keys move by events, because a step of the slider may contain none. */
const eventsBy: Readonly<Record<string, number | undefined>> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -50,
  PageUp: 50,
};

interface ThumbProps {
  readonly held: Range | undefined;
  readonly setHeld: (range: Range | undefined) => void;
}

function Thumb({ held, setHeld }: ThumbProps) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const moment = usePlayground(({ cursor, shownUs }) => (cursor === undefined ? undefined : shownUs));
  const frame = useRef<number>(undefined);
  const range = (): Range => held ?? rangeOf(store.getState());
  // During a drag the thumb follows the pointer, not the moment shown.
  const [wanted, setWanted] = useState<number>();
  const shown = moment === undefined ? STEPS : Math.round(stepsOver(range())(moment));
  const tips = useTips(range);

  const moveTo = (step: number, isDragged: boolean): void => {
    if (frame.current !== undefined) cancelAnimationFrame(frame.current);
    const atUs = Math.round(stepsOver(range()).invert(step));
    frame.current = requestAnimationFrame(() => {
      if (step >= STEPS) actions.rewind(undefined);
      // Older events must be played again first, which waits for the end of the drag.
      else if (!isDragged || atUs >= firstHeldUs(store.getState())) actions.playback.goTo(atUs);
    });
  };
  const endDrag = (): void => {
    if (held !== undefined && wanted !== undefined) moveTo(wanted, false);
    setHeld(undefined);
    setWanted(undefined);
  };
  return (
    <>
      <Tip tip={tips.tip} />
      <input
        type="range"
        min={0}
        max={STEPS}
        value={held === undefined ? shown : (wanted ?? shown)}
        aria-label="Moment shown"
        aria-valuetext={moment === undefined ? 'live' : `${secondsOf(moment)} virtual seconds`}
        onPointerDown={() => setHeld(range())}
        onPointerUp={endDrag}
        {...tips.handlers}
        onLostPointerCapture={endDrag}
        onKeyDown={(event) => {
          const events = eventsBy[event.key];
          if (events === undefined) return;
          event.preventDefault();
          const { cursor, timeline } = store.getState();
          if (cursor !== undefined || events < 0) actions.rewind(Math.max(0, (cursor ?? timeline.length - 1) + events));
        }}
        onChange={(event) => {
          const step = Number(event.target.value);
          if (held !== undefined) setWanted(step);
          moveTo(step, held !== undefined);
        }}
      />
    </>
  );
}

/** Explains what is under the pointer: the time, an election and its cost, and what was done to the cluster. */
function useTips(range: () => Range) {
  const store = usePlaygroundStore();
  const [tip, setTip] = useState<TipContent>();
  const onPointerMove = ({ currentTarget, clientX, pointerType }: PointerEvent<HTMLInputElement>): void => {
    if (pointerType === 'touch') return;
    const box = currentTarget.getBoundingClientRect();
    const { fromUs, toUs } = range();
    const toMoment = scaleLinear([box.left + INSET_PX, box.right - INSET_PX], [fromUs, toUs]).clamp(true);
    const near = { fromUs: toMoment(clientX - NEAR_PX), toUs: toMoment(clientX + NEAR_PX) };
    const atUs = toMoment(clientX);
    const content = (
      <>
        <strong>{`${secondsOf(atUs)} s`}</strong>
        <MarksNear timeline={store.getState().liveTimeline} near={near} atUs={atUs} />
      </>
    );
    setTip({ anchor: { left: clientX, width: 0, top: box.top, bottom: box.bottom }, content });
  };
  return { tip, handlers: { onPointerMove, onPointerLeave: () => setTip(undefined) } };
}

/** The most actions that a tip lists. */
const MAX_LISTED = 4;

interface MarksNearProps {
  readonly timeline: Timeline;
  readonly near: Range;
  readonly atUs: number;
}

function MarksNear({ timeline, near, atUs }: MarksNearProps) {
  const isNear = ({ atUs }: { readonly atUs: number }): boolean => atUs >= near.fromUs && atUs <= near.toUs;
  const { actions, violations } = timeline.outline;
  const done = actions.filter(isNear);
  const change = timeline.view.leaderChanges.filter(({ lostUs }) => lostUs <= near.toUs).at(-1);
  const endUs = change?.committedUs ?? change?.electedUs ?? 0;
  return (
    <>
      {violations.filter(isNear).map(({ index, description }) => (
        <span key={index}>{`Violation: ${description}`}</span>
      ))}
      {done.slice(0, MAX_LISTED).map(({ index, action }) => (
        <span key={index}>{`${capitalize(describeAction(action))}.`}</span>
      ))}
      {done.length > MAX_LISTED && <span>{`And ${countOf(done.length - MAX_LISTED)} more.`}</span>}
      {change !== undefined && endUs >= near.fromUs && (
        <>
          <span>
            {atUs >= change.leaderlessUs && atUs < change.electedUs
              ? `No leader until ${secondsOf(change.electedUs)} s, when ${change.leader} is elected in term ${change.term}.`
              : `${change.leader} leads term ${change.term}.`}
          </span>
          <LeaderChangeCost timeline={timeline} change={change} />
        </>
      )}
    </>
  );
}

/** The leaders in the colours of their terms, the times without commits, marks, and the time axis. */
const Track = memo(function Track({ held }: { readonly held: Range | undefined }) {
  useThrottledSelector(endOf, DRAW_EVERY_MS);
  const isNarrow = useMedia('(max-width: 819px)');
  const axis = useRef<HTMLDivElement>(null);
  const { width } = useBoxSize(axis);
  const playground = usePlaygroundStore().getState();
  const { liveTimeline, clock } = playground;
  const range = held ?? rangeOf(playground);
  const { fromUs, toUs } = range;
  const share = scaleLinear([fromUs, toUs], [0, 100]).clamp(true);
  const place = (startUs: number, endUs: number): { readonly left: string; readonly width: string } => ({
    left: `${share(startUs)}%`,
    width: `${Math.max(0, share(endUs) - share(startUs))}%`,
  });
  const { outline, view } = liveTimeline;
  const outages = outagesIn(view, toUs);
  const isWide = (span: Range): boolean => share(span.toUs) - share(span.fromUs) >= MIN_BAND;
  return (
    <div className="track">
      <LeaderMarks changes={view.leaderChanges} outages={outages} share={share} />
      <div className="bands" aria-hidden="true">
        {outline.leaders.filter(isWide).map(({ index, term, ...span }) => {
          const background = termColor(term, view.termHues);
          return <div key={index} className="band" style={{ ...place(span.fromUs, span.toUs), background }} />;
        })}
        {outages.map((outage) => (
          <div key={outage.fromUs} className="outage" style={place(outage.fromUs, outage.toUs)} />
        ))}
        {!hasRun(clock) && liveTimeline.first > 0 && (
          <div className="gone" style={place(fromUs, firstMomentUs(liveTimeline))} />
        )}
      </div>
      <Marks outline={outline} share={share} />
      <div ref={axis} className="ticks" aria-hidden="true">
        {ticksOf(range, isNarrow ? 2 : 10, width).map(({ atUs, label }) => (
          <span key={atUs} style={{ left: `${share(atUs)}%` }}>
            {label}
          </span>
        ))}
      </div>
    </div>
  );
});

interface LeaderMarksProps {
  readonly changes: readonly LeaderChange[];
  readonly outages: readonly Range[];
  readonly share: ScaleLinear<number, number>;
}

/** A button for each change of leader, with the number of the term. It plays the change again, slowly. */
function LeaderMarks({ changes, outages, share }: LeaderMarksProps) {
  // An open list keeps its button, also when the track has no room for it any more.
  const [openTerm, setOpenTerm] = useState<number>();
  const trackOpen = useCallback(
    (term: number, isOpen: boolean) => setOpenTerm((open) => (isOpen ? term : open === term ? undefined : open)),
    [],
  );
  const { playback } = useActions();
  const layout = useMedia('(max-width: 819px)') ? 'narrow' : 'wide';
  const isNarrow = layout === 'narrow';
  const termHues = usePlayground(({ liveTimeline }) => liveTimeline.view.termHues);
  const digits = String(changes.at(-1)?.term).length;
  const marked = spaced(changes, (isNarrow ? 3 : 0.8) * Math.max(3, digits), share, ({ electedUs }) => electedUs);
  const places = marked.map(({ electedUs }) => share(electedUs));
  const canHaveUnsent = marked.some(({ waiting }) => waiting >= MAX_PENDING_LOAD);
  /** The width of the button for requests, in percent of the track. It goes to a side of the term that has room. */
  const width = (canHaveUnsent ? { narrow: 100, medium: 32, wide: 19 } : { narrow: 50, medium: 15, wide: 13 })[layout];
  /** A button above a longer outage would seem to count the requests of that one. */
  const isFree = ({ lostUs, electedUs, committedUs = electedUs }: LeaderChange, from: number, to: number): boolean =>
    from >= 0 &&
    to <= 100 &&
    !places.some((at) => at > from && at < to) &&
    !outages.some(
      ({ fromUs, toUs }) =>
        fromUs !== lostUs && toUs - fromUs > committedUs - lostUs && share(toUs) > from && share(fromUs) < to,
    );
  return (
    <div className="leader-marks">
      {changes
        .filter((change) => change.term === openTerm || marked.includes(change))
        .map((change) => {
          const at = share(change.electedUs);
          const style = isFree(change, at - width, at)
            ? { right: `calc(${100 - at}% + 12px)` }
            : (change.term === openTerm || isFree(change, at, Math.max(at + width, Math.min(100, at + 2 * width)))) && {
                left: `calc(${at}% + 12px)`,
              };
          return (
            style !== false && (
              <div key={change.term} className="affected-mark" style={style}>
                <AffectedRequests change={change} onOpenChange={trackOpen} />
              </div>
            )
          );
        })}
      {marked.map((change) => (
        <button
          key={change.term}
          type="button"
          tabIndex={-1}
          style={{ left: `${share(change.electedUs)}%`, color: termColor(change.term, termHues) }}
          title={`${change.leader} leads term ${change.term}. Click to watch the change of leader again, slowly.`}
          aria-label={`Watch the change to term ${change.term} again, slowly`}
          onClick={() => playback.watch(stretchOf(change))}
        >
          {change.term}
        </button>
      ))}
    </div>
  );
}

interface MarksProps {
  readonly outline: Outline;
  readonly share: ScaleLinear<number, number>;
}

function Marks({ outline: { actions, violations }, share }: MarksProps) {
  return (
    <div className="marks" aria-hidden="true">
      {spaced(actions, 0.4, share, ({ atUs }) => atUs).map(({ atUs, index }) => (
        <span key={index} className="fault-mark" style={{ left: `${share(atUs)}%` }} />
      ))}
      {spaced(violations, 0.4, share, ({ atUs }) => atUs).map(({ atUs, index }) => (
        <span key={index} className="violation-mark" style={{ left: `${share(atUs)}%` }} />
      ))}
    </div>
  );
}

/** The moment that the panel of changes compares with. It can be dragged. */
function ComparedMoment() {
  const store = usePlaygroundStore();
  useThrottledSelector(endOf, DRAW_EVERY_MS);
  const marked = usePlayground((playground) => playground.marked);
  if (marked === undefined) return null;
  const onPointerMove = ({ currentTarget, clientX, buttons }: PointerEvent): void => {
    const track = currentTarget.parentElement?.getBoundingClientRect();
    if (track === undefined || buttons === 0) return;
    const playground = store.getState();
    const { fromUs, toUs } = rangeOf(playground);
    const atUs = scaleLinear([track.left + INSET_PX, track.right - INSET_PX], [fromUs, toUs]).clamp(true)(clientX);
    const { timeline } = playground;
    store.setState({ marked: timeline.viewAfter(Math.max(timeline.first, timeline.indexAt(atUs))) });
  };
  const share = marked.atUs / rangeOf(store.getState()).toUs;
  return (
    <div
      className="compared"
      style={{ left: `calc(${INSET_PX}px + ${share} * (100% - ${2 * INSET_PX}px))` }}
      title={`Compared with the moment shown: ${secondsOf(marked.atUs)} s. Drag it to another moment.`}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={onPointerMove}
    />
  );
}

/** Leaves out marks that are nearer than `gap` percent to the next one. The last ones stay. */
function spaced<Mark>(
  marks: readonly Mark[],
  gap: number,
  share: ScaleLinear<number, number>,
  momentOf: (mark: Mark) => number,
): readonly Mark[] {
  let last = Infinity;
  const isSpaced = (mark: Mark): boolean => {
    const at = share(momentOf(mark));
    if (last - at < gap) return false;
    last = at;
    return true;
  };
  return [...marks].reverse().filter(isSpaced).reverse();
}

/** The least distance between two labels of the axis. */
const TICK_PX = 60;
/** The greatest width of a character of a label. */
const CHARACTER_PX = 8;

const units = [
  { us: 3_600_000_000, name: 'h' },
  { us: 60_000_000, name: 'min' },
  { us: 1_000_000, name: 's' },
  { us: 1_000, name: 'ms' },
] as const;

/** Round moments for the axis, with their units. A label that would pass the end is left out. */
function ticksOf(
  { fromUs, toUs }: Range,
  count: number,
  widthPx: number,
): readonly { readonly atUs: number; readonly label: string }[] {
  const unit = units.find(({ us }) => toUs - fromUs >= 2 * us) ?? units[3];
  const toPx = scaleLinear([fromUs / unit.us, toUs / unit.us], [0, widthPx]);
  const ticks = toPx.ticks(count);
  const every = Math.ceil(TICK_PX / (toPx(ticks[1] ?? 0) - toPx(ticks[0] ?? 0)));
  return ticks
    .filter((_, place) => place % every === 0)
    .map((value) => ({ atUs: value * unit.us, label: `${countOf(value)} ${unit.name}` }))
    .filter(({ atUs, label }) => toPx(atUs / unit.us) + (label.length * CHARACTER_PX) / 2 <= widthPx + INSET_PX);
}

function stepsOver({ fromUs, toUs }: Range): ScaleLinear<number, number> {
  return scaleLinear([fromUs, toUs], [0, STEPS]).clamp(true);
}

/** From the start of the run, also if its first events are dropped. */
function rangeOf(playground: Playground): Range {
  return { fromUs: 0, toUs: Math.max(endOf(playground), 1) };
}

function firstMomentUs(timeline: Timeline): number {
  return timeline.first === 0 ? 0 : (timeline.at(timeline.first)?.atUs ?? 0);
}

function firstHeldUs({ timeline, liveTimeline }: Playground): number {
  return Math.min(firstMomentUs(timeline), firstMomentUs(liveTimeline));
}

function endOf({ liveTimeline, clock }: Playground): number {
  return Math.max(liveTimeline.view.atUs, clock.nowUs);
}

/** Returns the index of the next or previous event of that kind in the run, seen from the moment shown. */
export function findJump(playground: Playground, kind: JumpKind, direction: 1 | -1): number | undefined {
  const { liveTimeline, cursor = liveTimeline.length } = playground;
  if (kind === 'commit') return findCommit(playground, cursor, direction);
  const { leaders, actions, violations } = liveTimeline.outline;
  const indexes = { election: leaders, fault: actions, violation: violations }[kind].map(({ index }) => index);
  return direction === 1 ? indexes.find((index) => index > cursor) : indexes.filter((index) => index < cursor).at(-1);
}

/** Commits are too many for the outline. They are searched among the events that the page holds. */
function findCommit({ timeline }: Playground, cursor: number, direction: 1 | -1): number | undefined {
  for (let index = cursor + direction; index >= timeline.first && index < timeline.length; index += direction) {
    const event = timeline.at(index)?.event;
    // Followers learn of the commit later.
    if (event?.type === 'commit-advanced' && event.rule === 'commit-majority') return index;
  }
  return undefined;
}

/** Jumps to the next or previous event of a kind. */
function JumpButtons() {
  const { playback } = useActions();
  const [chosen, choose] = useState<JumpKind>('election');
  const { label, key } = jumpKinds.find(({ id }) => id === chosen) ?? jumpKinds[0];
  const name = label.toLowerCase();
  return (
    <div className="jumps" role="group" aria-label="Jump">
      <button
        type="button"
        aria-label={`Previous ${name}`}
        title={`Previous ${name} (Shift ${key})`}
        onClick={() => playback.jump(chosen, -1)}
      >
        ‹
      </button>
      <select
        aria-label="Jump to"
        value={chosen}
        onChange={({ target }) => choose(jumpKinds.find(({ id }) => id === target.value)?.id ?? 'election')}
      >
        {jumpKinds.map((kind) => (
          <option key={kind.id} value={kind.id}>
            {kind.label}
          </option>
        ))}
      </select>
      <button
        type="button"
        aria-label={`Next ${name}`}
        title={`Next ${name} (${key})`}
        onClick={() => playback.jump(chosen, 1)}
      >
        ›
      </button>
    </div>
  );
}
