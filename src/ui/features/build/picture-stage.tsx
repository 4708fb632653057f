import { useMemo, useRef } from 'react';
import { usePlayground } from '../../state/hooks.ts';
import { findBlamedMessage } from '../../views/diagram/draw-numbered.ts';
import { angleOf, distance, type Lane, laneOf, partOf, type Point, pointOn } from '../../views/stage/geometry.ts';
import { nameMessage } from '../../views/stage/pointed-messages.ts';
import { bareRoomOf } from '../../views/stage/room.ts';
import { StageDrawing } from '../../views/stage/stage-drawing.tsx';
import { useNetwork } from '../../views/stage/use-network.ts';
import { useStageLayout } from '../../views/stage/use-stage-layout.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import type { Blame } from './build-session.ts';
import '../../views/emphasis.css';
import '../../views/stage/stage.css';
import '../../views/stage/marks.css';

/** The nodes alone. At the end of a run that breaks a rule, the message at which it breaks lies in front of them. */
export function PictureStage({ blame }: { readonly blame: Blame | undefined }) {
  const area = useRef<HTMLElement>(null);
  const { width, height } = useBoxSize(area);
  const layout = useStageLayout(
    useNetwork(),
    useMemo(() => (width === 0 ? undefined : bareRoomOf(width, height)), [width, height]),
  );
  const message = useBlamedMessage(blame);
  const lane = layout && message && laneOf(layout, message.from, message.to);
  return (
    <section ref={area} className="stage-area" aria-label="Cluster" data-mark={blame?.type}>
      {layout !== undefined && <StageDrawing layout={layout} zoom={1} mode="inert" />}
      {lane && <BlamedMessage lane={lane} nodes={layout.nodes} {...message} />}
    </section>
  );
}

/** The wrong message, or else the one that the node was handling. Undefined before the end of the run. */
function useBlamedMessage(blame: Blame | undefined) {
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  const isShown = usePlayground(({ cursor }) => cursor === undefined) && blame !== undefined;
  const messageId = blame?.messageId;
  return useMemo(() => {
    const blamed = isShown ? findBlamedMessage(timeline, messageId) : undefined;
    if (blamed === undefined) return undefined;
    const { from, event, isWrong } = blamed;
    return { from, to: event.to, name: nameMessage(event.message, {}), isWrong };
  }, [timeline, isShown, messageId]);
}

interface BlamedMessageProps {
  readonly lane: Lane;
  readonly nodes: readonly Point[];
  /** False if the node only handles it wrongly. */
  readonly isWrong: boolean;
  readonly name: string;
  readonly from: string;
  readonly to: string;
}

/** The room for the badges above and below a node, in pixels. */
const BADGE_PX = 14;

/** The name stands beside the arrow, which can be shorter than the name. It takes the place that is farthest from all nodes. */
function placeName(lane: Lane, name: string, nodes: readonly Point[]): Point {
  const { x, y } = pointOn(lane, 0.5);
  const aside = 24 + measureWidth(name, 'sans', 14) / 2;
  const roomAt = (place: Point): number => Math.min(...nodes.map((node) => distance(node, place)));
  const places = isSteep(lane)
    ? [
        { x: x - aside, y: y - 6 },
        { x: x + aside, y: y - 6 },
      ]
    : [
        { x, y: y - 20 },
        { x, y: y + 20 },
      ];
  return places.reduce((best, place) => (roomAt(place) > roomAt(best) ? place : best));
}

function isSteep({ from, to }: Lane): boolean {
  return 2 * Math.abs(to.y - from.y) > Math.abs(to.x - from.x);
}

function BlamedMessage({ lane: whole, nodes, isWrong, name, from, to }: BlamedMessageProps) {
  const inset = isSteep(whole) ? Math.min(0.2, BADGE_PX / distance(whole.from, whole.to)) : 0;
  const lane = partOf(whole, inset, 1 - inset);
  const { x, y } = placeName(lane, name, nodes);
  return (
    <div
      className="blamed-message"
      data-handled={isWrong ? undefined : ''}
      role="img"
      aria-label={`“${name}” from ${from} to ${to}`}
    >
      <svg>
        <path d={`M${lane.from.x} ${lane.from.y}L${lane.to.x} ${lane.to.y}`} />
        <path
          d="M-8 -5L0 0L-8 5"
          transform={`translate(${lane.to.x} ${lane.to.y}) rotate(${angleOf(lane.from, lane.to)})`}
        />
      </svg>
      <span style={{ left: x, top: y }}>{name}</span>
    </div>
  );
}
