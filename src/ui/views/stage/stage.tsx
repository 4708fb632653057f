import { type RefObject, useEffect, useMemo, useRef, useState } from 'react';
import type { NodeId } from '../../../raft/types.ts';
import { hasLinkFault } from '../../../timeline/world.ts';
import {
  useActions,
  useBoxSize,
  useControl,
  usePlayground,
  usePlaygroundStore,
  useThrottledSelector,
} from '../../shell/hooks.ts';
import { lazyPart } from '../../shell/lazy-part.tsx';
import { CLIENT_RADIUS, type Lane, layOut, linksOf, type Point, type Scene, splitAlong, targetAt } from './geometry.ts';
import { useMotion } from './motion.ts';
import { NodeMark } from './node-mark.tsx';
import type { MenuRequest } from './stage-menu.tsx';
import { useStagePointer } from './stage-pointer.ts';
import { focusNode, useNodeKeys } from './use-node-keys.ts';
import './stage.css';

const StageTooltip = lazyPart('The tooltip', async () => (await import('./stage-tooltip.tsx')).StageTooltip);
const faultMarks = () => import('./fault-marks.tsx');
const LinkMarks = lazyPart('The faults of links', async () => (await faultMarks()).LinkMarks);
const SplitSides = lazyPart('The sides of a split', async () => (await faultMarks()).SplitSides);
const SplitLine = lazyPart('The line of a split', async () => (await faultMarks()).SplitLine);
const JointCaption = lazyPart('The joint configuration', async () => (await faultMarks()).JointCaption);
const SplitText = lazyPart('The text of a split', async () => (await faultMarks()).SplitText);
const RingLegend = lazyPart('The legend', async () => (await import('./ring-legend.tsx')).RingLegend);
const StageMenu = lazyPart('The menu', async () => (await import('./stage-menu.tsx')).StageMenu);

interface StageProps {
  /** The width at the left that the controls cover, in pixels. */
  readonly leftInset: number;
}

/** The ring of nodes. React draws what has a fixed place, and the frame scheduler what moves. */
export function Stage({ leftInset }: StageProps) {
  const area = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const actions = useActions();
  const scene = useScene(area, leftInset);
  const marks = useMotion(scene, canvas);
  const [tabStop, setTabStop] = useState<NodeId>('n1');
  const [menu, setMenu] = useState<MenuRequest>();
  const store = usePlaygroundStore();
  const openMessages = (node: NodeId): void => {
    const { view } = store.getState();
    const places = new Map(marks().map((place) => [place.messageId, place]));
    const message = view.messages.find(
      ({ messageId, from, to }) => places.has(messageId) && (from === node || to === node),
    );
    const place = message && places.get(message.messageId);
    const { left, top } = area.current?.getBoundingClientRect() ?? { left: 0, top: 0 };
    if (message === undefined || place === undefined) {
      actions.notify('info', `No message from or to ${node} is in flight.`);
      return;
    }
    const target = { type: 'message', messageId: message.messageId } as const;
    actions.select(target);
    setMenu({ target, at: { x: left + place.x + 16, y: top + place.y + 16 } });
  };
  const keys = useNodeKeys(setTabStop, openMessages);
  const openMenu = useRef<MenuRequest>(undefined);
  useEffect(() => {
    openMenu.current = menu;
  }, [menu]);
  const closeMenu = (): void => {
    setMenu(undefined);
    // The highlight marks the target of the menu.
    actions.select(undefined);
  };
  const { over, drag, handlers } = useStagePointer({
    findTarget: (point, reach) => (scene === undefined ? undefined : targetAt(scene, point, marks(), reach)),
    onSplit: (from, to) => {
      const groups = scene === undefined ? undefined : splitAlong(scene, from, to);
      if (groups !== undefined) actions.act({ type: 'split', groups });
    },
    onMenu: (request) => {
      const { pickNode } = store.getState();
      if (pickNode === undefined || request.target?.type !== 'node') {
        setMenu(request);
        return;
      }
      actions.select(undefined);
      pickNode(request.target.node);
    },
  });
  const hasTabStop = scene?.nodes.some(({ id }) => id === tabStop) === true;

  return (
    <>
      {/* The stage handles the pointer, because the scheduler draws most targets on a canvas; nodes are buttons. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <div
        ref={area}
        className="stage"
        role="group"
        aria-label="Ring of nodes"
        data-dragging={drag === undefined ? undefined : ''}
        data-over={over?.target.type}
        {...handlers}
        onKeyDown={keys}
      >
        {scene !== undefined && (
          <>
            <StageDrawing scene={scene} tabStop={hasTabStop ? tabStop : 'n1'} drag={drag} />
            <canvas ref={canvas} className="messages" aria-hidden="true" />
          </>
        )}
        <StageTooltip pointed={menu === undefined && drag === undefined ? over : undefined} />
      </div>
      <AddNode />
      <RingLegend load="later" />
      {/* Beside the stage, because the stage would otherwise handle the keys and clicks of the menu. */}
      <StageMenu
        load="later"
        isNeeded={menu !== undefined}
        onLoadFailed={closeMenu}
        request={menu}
        onClose={closeMenu}
        onReturnFocus={() => {
          // A click elsewhere can close one menu and open the next, which then has the focus.
          const target = openMenu.current === undefined ? menu?.target : undefined;
          if (target === undefined) return;
          focusNode(area.current, target.type === 'node' ? target.node : tabStop);
          // The person did not point at that node, so it gets no tooltip.
          handlers.onPointerLeave();
        }}
        // The menu of the node has closed by the next frame.
        onMessages={(node) => requestAnimationFrame(() => openMessages(node))}
      />
    </>
  );
}

/** Lays the ring out in an element; undefined until that has a size. */
function useScene(area: RefObject<HTMLDivElement | null>, leftInset: number): Scene | undefined {
  const { width, height } = useBoxSize(area);
  const nodes = usePlayground(({ view }) => view.world.nodes);
  // The person at the screen is always a client; others are known by their requests.
  const clients = useThrottledSelector(({ view }) =>
    [...new Set(['c1', ...view.requests.map(({ client }) => client)])].join(),
  );
  return useMemo(() => {
    if (width === 0 || height === 0) return undefined;
    return layOut(nodes, clients.split(','), { x: leftInset, y: 0, width: width - leftInset, height });
  }, [width, height, nodes, clients, leftInset]);
}

interface StageDrawingProps {
  readonly scene: Scene;
  /** The node that takes the Tab key. */
  readonly tabStop: NodeId;
  /** The line that a person draws across the ring. */
  readonly drag: Lane | undefined;
}

export function StageDrawing({ scene, tabStop, drag }: StageDrawingProps) {
  const sides = drag === undefined ? undefined : splitAlong(scene, drag.from, drag.to);
  return (
    <svg className="stage-drawing">
      <defs>
        {['hatch', 'hatch-leader'].map((id) => (
          <pattern key={id} id={id} width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
            <line className={`${id}-line`} x1="0" y1="0" x2="0" y2="6" />
          </pattern>
        ))}
      </defs>
      {drag === undefined ? <SplitSides load="later" scene={scene} /> : <SplitLine drag={drag} sides={sides} />}
      <Links scene={scene} />
      <JointCaption scene={scene} />
      {scene.nodes.map((place) => (
        <NodeMark
          key={place.id}
          scene={scene}
          place={place}
          isTabStop={place.id === tabStop}
          side={sides === undefined ? undefined : sides[0].includes(place.id) ? 'left' : 'right'}
        />
      ))}
      {scene.clients.map((place) => (
        <ClientMark key={place.id} place={place} />
      ))}
      {drag !== undefined && <SplitText drag={drag} sides={sides} />}
    </svg>
  );
}

/** All links. Those without a fault are one shape, because a large ring has thousands. */
function Links({ scene }: { readonly scene: Scene }) {
  const world = usePlayground(({ view }) => view.world);
  const selected = usePlayground(({ selection }) => (selection?.type === 'link' ? selection.link : undefined));
  const links = linksOf(scene).map((link) => {
    const ends = [link.from.id, link.to.id] as const;
    const isSelected = selected !== undefined && ends.includes(selected.from) && ends.includes(selected.to);
    return { ...link, isSelected, isMarked: isSelected || hasLinkFault(world, ...ends) };
  });
  return (
    <g className="links" data-crowded={scene.nodes.length > 12 ? '' : undefined}>
      <g className="link">
        <path
          className="link-line"
          d={links.map(({ from, to, isMarked }) => (isMarked ? '' : `M${from.x},${from.y}L${to.x},${to.y}`)).join('')}
        />
      </g>
      <LinkMarks load="later" scene={scene} links={links.filter(({ isMarked }) => isMarked)} />
    </g>
  );
}

/** Adds a node to the live cluster; the leader reports if it refuses. */
export function AddNode() {
  const actions = useActions();
  const control = useControl();
  const isRewound = usePlayground(({ cursor }) => cursor !== undefined);
  const unsupported = usePlayground(({ clock }) => clock.real?.unsupported.starts);
  if (isRewound) return null;
  return (
    <button
      type="button"
      className="button quiet stage-add"
      aria-disabled={unsupported !== undefined}
      title={unsupported}
      onClick={() => actions.attempt(() => control.addNode())}
    >
      Add a node
    </button>
  );
}

/** A client beside the ring, filled while it waits for an answer. */
function ClientMark({ place }: { readonly place: Point & { readonly id: string } }) {
  // From the last one on, because all others have an outcome most of the time.
  const isWaiting = usePlayground(
    ({ view: { traffic, requests } }) =>
      traffic.pending > 0 &&
      requests.findLast(({ client, outcome }) => client === place.id && outcome === undefined) !== undefined,
  );
  return (
    <g className="client-mark" data-waiting={isWaiting ? '' : undefined} transform={`translate(${place.x} ${place.y})`}>
      <circle className="client-hull" r={CLIENT_RADIUS} />
      <circle cy={-4} r={3.5} />
      <path d="M-6.5,7.5 a6.5,6 0 0 1 13,0" />
      <text y={CLIENT_RADIUS + 15}>{place.id === 'c1' ? 'you' : place.id}</text>
    </g>
  );
}
