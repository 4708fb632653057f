import { type PointerEvent, type ReactNode, type RefObject, useEffect, useRef, useState } from 'react';
import { timeOf } from '../../../core/timeline/events/event.ts';
import { describeMarkedAction, joinParts } from './marks.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import type { Origin } from '../../../core/timeline/events/origin.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { usePlayground } from '../../state/hooks.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import type { TipContent } from '../../widgets/explained-text.tsx';
import { explainEvent } from '../events/explain-event.tsx';
import { LeaderChangeCost } from '../events/leader-change.tsx';
import { describePlace } from './describe-window.ts';
import type { DiagramCanvas, DiagramEpisodes } from './diagram-canvas.ts';
import { MergedMarksTip } from './merged-marks.tsx';
import { countOf, secondsOf, splitFew } from '../../../core/base/text.ts';
import { toldStallsIn } from '../../../core/timeline/view/stalls.ts';
import { findMoveNumber } from '../../../core/timeline/view/move-columns.ts';

/** How near to a mark the mouse must be. */
export const REACH_PX = 7;
const TIP_DELAY_MS = 120;
/** The most other actions that a tip lists. */
const MAX_LISTED = 4;

/** Explains the mark, the lane or the moment under the pointer. */
export function usePointing(
  timeline: Timeline,
  whole: Timeline,
  drawing: RefObject<DiagramCanvas | undefined>,
  episodes: DiagramEpisodes | undefined,
) {
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const origin = usePlayground((playground) => contextOf(playground).origin);
  const knowsRoles = !usePlayground(hasOnlyMessages);
  const [tip, setTip] = useState<TipContent>();
  const waiting = useRef<ReturnType<typeof setTimeout>>(undefined);
  const hide = (): void => {
    clearTimeout(waiting.current);
    setTip(undefined);
  };
  useEffect(() => () => clearTimeout(waiting.current), []);
  const onPointerMove = (event: PointerEvent<HTMLElement>): void => {
    const { nativeEvent, currentTarget, buttons, pointerType, clientX, clientY } = event;
    const canvas = drawing.current;
    hide();
    if (buttons > 0 || pointerType === 'touch' || canvas === undefined) return;
    const { offsetX: x, offsetY: y } = nativeEvent;
    const index = canvas.find(x, y, REACH_PX);
    const badge = canvas.findBadge(x, y);
    currentTarget.toggleAttribute('data-on-mark', index !== undefined || badge !== undefined);
    waiting.current = setTimeout(() => {
      const content =
        badge !== undefined && episodes !== undefined
          ? nameEpisode(episodes, badge.number, isFile)
          : index === undefined
            ? explainPlace(whole, canvas, x, y, knowsRoles)
            : explainMark({ timeline, whole, canvas, origin, isFile, isReal }, index, x, y);
      if (content === undefined) return;
      // Above the lanes, unless they are so tall that the tip would be far from the pointer.
      const top = y < 160 ? clientY - y : clientY - 4;
      setTip({ anchor: { left: clientX, width: 0, top, bottom: clientY + 12 }, content });
    }, TIP_DELAY_MS);
  };
  return { tip, hide, onPointerMove };
}

function nameEpisode({ reader, episodes, firstNumber }: DiagramEpisodes, number: number, isFile: boolean): ReactNode {
  const episode = episodes[number - firstNumber];
  return episode && <strong>{reader.tell(episode, episode === episodes.at(-1) && !isFile).title}</strong>;
}

interface Pointed {
  readonly timeline: Timeline;
  readonly whole: Timeline;
  readonly canvas: DiagramCanvas;
  readonly origin: Origin;
  readonly isFile: boolean;
  readonly isReal: boolean;
}

/** The outline also knows the actions and violations whose events are dropped. */
function explainMark(pointed: Pointed, index: number, x: number, y: number): ReactNode {
  const { timeline, whole, canvas, origin, isFile, isReal } = pointed;
  const { outline } = whole;
  const merged = canvas.findMerged(index);
  if (merged !== undefined && y < (canvas.lanes?.top ?? 0)) return <MergedMarksTip marks={merged} />;
  const event = explainEvent(timeline, index, origin, isFile, isReal);
  const violation = outline.violations.find((mark) => mark.index === index);
  const request = canvas.describeRequest(index);
  const [fromUs, toUs] = [canvas.momentAt(x - REACH_PX), canvas.momentAt(x + REACH_PX)];
  const actions = joinParts(
    outline.actions.filter((mark) =>
      mark.index === index ? event === undefined : mark.atUs >= fromUs && mark.atUs <= toUs,
    ),
  );
  if (event === undefined && violation === undefined && actions.length === 0) return undefined;
  const { few, rest } = splitFew(actions, MAX_LISTED);
  return (
    <>
      {violation !== undefined && <strong className="broken">{violation.description}</strong>}
      {request !== undefined && <strong>{request}</strong>}
      {event}
      {few.map((mark) => (
        <span key={mark.index}>{`${describeMarkedAction(mark)} at ${secondsOf(timeOf(mark))} s.`}</span>
      ))}
      {rest > 0 && <span>{`And ${countOf(rest)} more.`}</span>}
    </>
  );
}

function explainPlace(whole: Timeline, canvas: DiagramCanvas, x: number, y: number, knowsRoles: boolean): ReactNode {
  const { lanes } = canvas;
  const atUs = canvas.momentAt(x);
  if (lanes === undefined || x < lanes.left || atUs > canvas.endUs) return undefined;
  const move = findMoveNumber(whole.outline, atUs);
  const place = knowsRoles ? describePlace(lanes, whole.outline, atUs, y) : undefined;
  const change = whole.view.leaderChanges.find(
    ({ lostUs, electedUs, committedUs = electedUs }) => lostUs <= atUs && atUs <= committedUs,
  );
  const stall = toldStallsIn(whole.view, canvas.endUs).find(({ fromUs, toUs }) => fromUs <= atUs && atUs <= toUs);
  return (
    <>
      <strong>{`${move === undefined ? '' : `Move ${move}, `}${secondsOf(atUs)} s`}</strong>
      {place !== undefined && <span>{`${place}.`}</span>}
      {change !== undefined && (
        <span>
          {atUs >= change.leaderlessUs && atUs < change.electedUs
            ? `No leader until ${secondsOf(change.electedUs)} s, when ${change.leader} is elected in term ${change.term}.`
            : `${change.leader} leads term ${change.term}.`}
        </span>
      )}
      {stall !== undefined && (
        <span>{`A stall: no write is acknowledged from ${secondsOf(stall.fromUs)} to ${secondsOf(stall.toUs)} s.`}</span>
      )}
      {atUs < canvas.heldFromUs && <span className="note">The page no longer holds the events of this moment.</span>}
      {/* The cost is a long text, so only the rule of the outage above the lanes has it. */}
      {change !== undefined && y < lanes.top && <LeaderChangeCost timeline={whole} change={change} />}
    </>
  );
}
