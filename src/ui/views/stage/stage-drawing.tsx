import { type ReactNode, type RefObject, useCallback, useEffect, useMemo, useRef, useState } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import type { Sides } from '../side-order.ts';
import { type StageLayout, targetAt } from './geometry.ts';
import { ChangedLinks, GesturePreview } from './gestures/gesture-preview.tsx';
import type { Plan } from './gestures/plan-drag.ts';
import type { Carry } from './gestures/read-pointer.ts';
import { useDragPlan } from './gestures/use-drag-plan.ts';
import { IdlePace } from './idle-pace.tsx';
import type { FindMarks } from './motion-layer.ts';
import { NetworkLayer } from './network-layer.tsx';
import { NodeLayer } from './node-layer.tsx';
import type { MenuRequest } from './stage-menu.tsx';
import { type StageMode, useStagePointer } from './stage-pointer.ts';
import { focusNode, useNodeKeys } from './use-node-keys.ts';
import { enlarge, moveNode } from './layout.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { showMessagesTo, showsWaiting } from '../../state/waiting.ts';
import type { View } from '../../../core/timeline/view/view.ts';

const MotionLayer = lazyPart('The messages', async () => (await import('./motion-layer.ts')).MotionLayer);
const Moments = lazyPart('The waves', async () => (await import('./moments.tsx')).Moments);
const StageTooltip = lazyPart('The tooltip', async () => (await import('./stage-tooltip.tsx')).StageTooltip);
const NodeToolbar = lazyPart('The toolbar', async () => (await import('./node-toolbar.tsx')).NodeToolbar);
const WaitingLayer = lazyPart(
  'The waiting messages',
  async () => (await import('../waiting/waiting-layer.tsx')).WaitingLayer,
);
const StageMenu = lazyPart('The menu', async () => (await import('./stage-menu.tsx')).StageMenu);

/** What the map adds to the drawing. */
interface MapParts {
  /** Lies below the links. */
  readonly ground: ReactNode;
  /** Lies between the links and the messages. */
  readonly routes: ReactNode;
  /** Draws what lies above the nodes. */
  readonly renderSigns: (carried: Carry | undefined, onMenu: (request: MenuRequest) => void) => ReactNode;
  readonly onDrop: (carried: Carry) => void;
}

export interface StageDrawingProps {
  readonly map?: MapParts;
  readonly layout: StageLayout;
  /** The pixels of the page for one pixel of the layout. */
  readonly zoom: number;
  readonly mode: StageMode;
  /** Gets the sides that a gesture is about to make, from left to right. */
  readonly onArrange?: (sides: Sides) => void;
}

/** The drawing, and all that a pointer and the keys do in it. */
export function StageDrawing({ layout, zoom, mode, map, onArrange }: StageDrawingProps) {
  const isGuided = mode === 'guided';
  const { point, hide } = useEmphasis();
  const isPicking = usePlayground(({ pickNode }) => pickNode !== undefined);
  const area = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const actions = useActions();
  const store = usePlaygroundStore();
  const marksRef = useRef<FindMarks>(null);
  const marks: FindMarks = () => marksRef.current?.() ?? [];
  const [tabStop, setTabStop] = useState<NodeId>('n1');
  const { menu, setMenu, openMenu, closeMenu } = useMenu();
  const cutting = usePlayground((playground) => playground.cutting);
  const { selected, closeToolbar } = useSelectedNode(area);
  const hasWaiting = usePlayground(showsWaiting);
  const hasClients = usePlayground(({ view }) => !isGuided || view.requests.size > 0);

  const chooseNode = (node: NodeId): void => {
    const { pickNode } = store.getState();
    setTabStop(node);
    if (cutting !== undefined) {
      store.setState({ cutting: cutting.includes(node) ? cutting.filter((id) => id !== node) : [...cutting, node] });
    } else if (pickNode !== undefined) pickNode(node);
    else if (!isGuided) actions.select({ type: 'node', node });
  };
  const openMessages = (node: NodeId): void => {
    const place = findOldestMark(store.getState().view, marks(), node);
    const { left, top } = area.current?.getBoundingClientRect() ?? { left: 0, top: 0 };
    if (place === undefined) {
      if (hasWaiting) showMessagesTo(node, actions);
      else actions.notify('info', `No message from or to ${node} is in flight.`);
      return;
    }
    const target = { type: 'message', messageId: place.messageId } as const;
    actions.select(target);
    setMenu({ target, at: { x: left + place.x * zoom + 16, y: top + place.y * zoom + 16 } });
  };
  const keys = useNodeKeys(setTabStop, chooseNode);
  const { over, drag, handlers, endHover } = useStagePointer({
    area,
    surface: { layout, kind: mode !== 'free' ? 'fixed' : map ? 'map' : 'ring', isCutting: cutting !== undefined },
    zoom,
    mode,
    findTarget: (at, reach) => targetAt(layout, at, marks(), reach),
    onRelease: (ended) => (map !== undefined && ended.type === 'carry' ? map.onDrop(ended) : release(ended)),
    onMenu: setMenu,
    // A second click closes the toolbar, which uncovers what lies below it.
    onNode: (node) =>
      node === selected && !isPicking && cutting === undefined ? closeToolbar(false) : chooseNode(node),
  });
  const carried = drag?.type === 'carry' ? drag : undefined;
  const previewed = drag !== undefined && 'points' in drag ? drag : map ? undefined : carried;
  const { plan, release } = useDragPlan(previewed, layout, onArrange);
  const moved = previewed?.type === 'carry' ? moveNode(layout, previewed.actor, previewed.at) : layout;
  const picked = usePicked(previewed?.type === 'carry' ? previewed.actor : undefined, plan);
  const enlarged = useMemo(() => enlarge(layout, zoom), [layout, zoom]);
  const hasToolbar = !isGuided && selected !== undefined && menu === undefined && drag === undefined;

  return (
    <>
      {/* The stage handles the pointer, because the scheduler draws most targets on a canvas; nodes are buttons. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <div
        ref={area}
        className="stage"
        role="group"
        aria-label={map ? 'Map of nodes' : 'Ring of nodes'}
        data-mode={mode}
        data-map={map && ''}
        data-carrying={carried && ''}
        data-joining={plan?.type === 'join' ? '' : undefined}
        inert={mode === 'inert'}
        data-hide={hide.join(' ')}
        data-pointing={point.map(({ type }) => type).join(' ')}
        data-picking={isPicking ? '' : undefined}
        data-cutting={cutting === undefined && drag === undefined ? undefined : ''}
        data-over={over?.target.type}
        {...handlers}
        onKeyDown={keys}
      >
        {map?.ground}
        <NetworkLayer layout={moved} />
        {map?.routes}
        {plan !== undefined && plan.type !== 'nothing' && <ChangedLinks change={plan} layout={moved} />}
        <Moments layout={layout} />
        <canvas ref={canvas} className="messages" aria-hidden="true" />
        <MotionLayer layout={moved} canvas={canvas} zoom={zoom} marksRef={marksRef} />
        <IdlePace>
          <NodeLayer
            hasClients={hasClients && map === undefined}
            layout={layout}
            tabStop={layout.places.has(tabStop) ? tabStop : (layout.nodes[0]?.id ?? '')}
            picked={picked ?? cutting}
          />
        </IdlePace>
        {map?.renderSigns(carried, setMenu)}
        {mode !== 'embedded' && (
          <StageTooltip
            load="later"
            layout={layout}
            onClose={endHover}
            isGuided={isGuided}
            pointed={
              menu === undefined && drag === undefined && !hasToolbar && cutting === undefined ? over : undefined
            }
          />
        )}
      </div>
      {/* Beside the stage, so that it lies above the headline and the tools. */}
      {previewed && plan && <GesturePreview drag={previewed} plan={plan} layout={layout} moved={moved} />}
      {/* Beside the stage, because the stage would otherwise handle their keys and clicks. */}
      {hasWaiting && <WaitingLayer isNeeded layout={layout} zoom={zoom} mode={mode} onMenu={setMenu} />}
      {!isGuided && (
        <NodeToolbar
          load="later"
          isNeeded={hasToolbar}
          node={hasToolbar ? selected : undefined}
          layout={enlarged}
          onClose={closeToolbar}
          onFailed={() => closeToolbar(false)}
          onMessages={openMessages}
          onMore={mode === 'free' ? (node, at) => setMenu({ target: { type: 'node', node }, at }) : undefined}
        />
      )}
      <StageMenu
        load="later"
        isNeeded={menu !== undefined}
        onFailed={closeMenu}
        request={menu}
        onClose={closeMenu}
        onReturnFocus={() => {
          // A click elsewhere can close one menu and open the next, which then has the focus.
          const target = openMenu.current === undefined ? menu?.target : undefined;
          if (target === undefined) return;
          if (menu?.opener?.isConnected === true) menu.opener.focus();
          else focusNode(area.current, target.type === 'node' ? target.node : tabStop);
          // The person did not point at that node, so it gets no tooltip.
          endHover();
        }}
        // The menu of the node has closed by the next frame.
        onMessages={(node) => requestAnimationFrame(() => openMessages(node))}
      />
    </>
  );
}

/** The nodes that a drag would take from the others, as the same array while they stay the same. */
function usePicked(carried: NodeId | undefined, plan: Plan | undefined): readonly NodeId[] | undefined {
  const names = carried ?? (plan !== undefined && 'nodes' in plan ? plan.nodes.join() : undefined);
  return useMemo(() => names?.split(','), [names]);
}

/** The node with the toolbar. A toolbar that a key closes returns the focus to it. */
function useSelectedNode(area: RefObject<HTMLElement | null>) {
  const actions = useActions();
  const selected = usePlayground(({ selection }) => (selection?.type === 'node' ? selection.node : undefined));
  const closeToolbar = useCallback(
    (isByKey: boolean): void => {
      if (isByKey && selected !== undefined) focusNode(area.current, selected);
      actions.select(undefined);
    },
    [actions, area, selected],
  );
  return { selected, closeToolbar };
}

/** The open menu, also as a ref for the handlers of a menu that has closed. */
function useMenu() {
  const actions = useActions();
  const [menu, setMenu] = useState<MenuRequest>();
  const openMenu = useRef<MenuRequest>(undefined);
  useEffect(() => {
    openMenu.current = menu;
  }, [menu]);
  const closeMenu = (): void => {
    setMenu(undefined);
    // The highlight marks the target of the menu.
    actions.select(undefined);
  };
  return { menu, setMenu, openMenu, closeMenu };
}

/** The mark of the oldest drawn message from or to the node. */
function findOldestMark({ messages }: View, marks: ReturnType<FindMarks>, node: NodeId) {
  const places = new Map(marks.map((place) => [place.messageId, place]));
  const message = messages.find(({ messageId, from, to }) => places.has(messageId) && (from === node || to === node));
  return message && places.get(message.messageId);
}
