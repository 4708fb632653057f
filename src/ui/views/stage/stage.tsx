import { type CSSProperties, type ReactNode, useMemo, useRef, useState } from 'react';
import { hasDeviceNames } from '../../../play/narration/names/devices.ts';
import { isToldByCard } from '../../state/demonstration.ts';
import { usePlayground } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import type { StageLayout } from './geometry.ts';
import { FirstPicture } from './first-picture.tsx';
import { type DiskCondition, listDiskConditions } from './disk-conditions.ts';
import { findGuidedZoom, guidedRoomOf, isShort, roomOf, type StageShape, stageShapeOf } from './room.ts';
import { findScale } from './stage-zoom.ts';
import { useArrangedNetwork, useNetwork } from './use-network.ts';
import { useStageLayout } from './use-stage-layout.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { enlarge } from './layout.ts';
import { type LinkCondition, listLinkConditions } from './link-conditions.ts';
import { useTypeScale } from '../type-scale.ts';
import '../emphasis.css';
import './stage.css';
import './marks.css';

export const StageDrawing = lazyPart('The stage', async () => (await import('./stage-drawing.tsx')).StageDrawing);
const LegendPopover = lazyPart('The legend', async () => (await import('./legend-popover.tsx')).LegendPopover);
const loadWords = () => import('./stage-words.tsx');
const Headline = lazyPart('The headline', async () => (await loadWords()).Headline);
const Caption = lazyPart('The caption', async () => (await loadWords()).Caption);
const MapView = lazyPart('The map', async () => (await import('../map/map-view.tsx')).MapView);
const CutControls = lazyPart('The tool that cuts', async () => (await import('./cut-controls.tsx')).CutControls);
const ConditionChips = lazyPart(
  'The conditions of the cluster',
  async () => (await import('./condition-chips.tsx')).ConditionChips,
);

interface StageProps {
  /** Draws the tools. Without them only nodes and waiting messages take clicks, which leaves a finger free to scroll the page around a frame. */
  readonly renderTools?: (ring: StageLayout | undefined, shape: StageShape) => ReactNode;
  /** True for the map in place of the ring. Without regions, only a stage with tools shows it, and offers some. */
  readonly prefersMap?: boolean;
  /** True in a story: larger, and without caption, menus and cutting. A click on a node only answers `pickNode`. */
  readonly isGuided?: boolean;
  /** Left out: true, unless the stage is guided. */
  readonly hasHeadline?: boolean;
  /** While presenting: the part of its height that the stage does not have otherwise. */
  readonly gainPx?: number;
}

/** The nodes, with the headline above and the caption below them. React draws what has a fixed place, and the frame scheduler what moves. */
export function Stage({
  renderTools,
  prefersMap = false,
  isGuided = false,
  hasHeadline = !isGuided,
  gainPx = 0,
}: StageProps) {
  const area = useRef<HTMLElement>(null);
  const { width, height } = useBoxSize(area);
  const hasTools = renderTools !== undefined;
  // A stage that is hidden has no size, and keeps its layout.
  const [size, setSize] = useState({ width, height });
  if (width > 0 && height > 0 && (width !== size.width || height !== size.height)) setSize({ width, height });
  const shape = stageShapeOf(size.width, size.height);
  const presentingScale = useTypeScale();
  const conditions = useLinkConditions();
  const disks = useDiskConditions();
  const isByHand = usePlayground(({ view }) => view.world.byHand === true);
  const isTold = usePlayground(isToldByCard);
  const hasManualElections = usePlayground(({ view }) => view.world.manualElections === true) && !isTold && !isByHand;
  const unhealed = useUnhealedNodes();
  const hasChips = !isGuided && (conditions.length + disks.length + unhealed.length > 0 || hasManualElections);
  const hasDevices = usePlayground(({ clock }) => hasDeviceNames(clock));
  const isMap = usePlayground(({ view }) => prefersMap && (hasTools || view.world.regions !== undefined));
  const hasSwitch = usePlayground(({ view }) => view.world.regions !== undefined);
  const parts = useMemo(
    () => ({ hasTools, hasChips, hasDevices, hasSwitch, isByHand }),
    [hasTools, hasChips, hasDevices, hasSwitch, isByHand],
  );
  const mode = isGuided ? 'guided' : hasTools ? 'free' : 'embedded';
  const plain = useNetwork();
  const [arranged, arrange] = useArrangedNetwork(plain);
  // A step of a story looks the same, from whichever step the reader comes.
  const network = mode === 'free' ? arranged : plain;
  const { nodes, sides } = network;
  const { zoom, typeScale } = useMemo(() => {
    const wanted = isGuided
      ? findGuidedZoom(size.width, size.height, presentingScale)
      : size.width < 600
        ? 1
        : presentingScale;
    if (isGuided || isMap) return { zoom: wanted, typeScale: wanted };
    return findScale(nodes, sides, { ...size, gainPx }, { ...parts, typeScale: wanted });
  }, [isGuided, isMap, size, gainPx, presentingScale, nodes, sides, parts]);
  const room = useMemo(() => {
    if (size.width === 0) return undefined;
    if (isGuided) {
      return { ...guidedRoomOf(size.width / zoom, size.height / zoom, hasHeadline), isByHand: parts.isByHand };
    }
    return roomOf(size.width, size.height, { ...parts, typeScale }, zoom);
  }, [size, zoom, typeScale, isGuided, hasHeadline, parts]);
  const layout = useStageLayout(network, isMap ? undefined : room, zoom);
  const cutting = usePlayground((playground) => playground.cutting);
  return (
    <section
      ref={area}
      className="stage-area"
      aria-label="Cluster"
      data-shape={room && (isGuided ? 'guided' : shape)}
      data-short={isShort(size.height) ? '' : undefined}
      data-usual-type={!isGuided && typeScale < presentingScale ? '' : undefined}
      data-zoomed={zoom === 1 ? undefined : ''}
      style={{ '--zoom': zoom, '--type-scale': typeScale } as CSSProperties}
    >
      {hasHeadline && (
        <div className="headline">
          <Headline placeholder={<h2>Starting</h2>} />
        </div>
      )}
      {layout !== undefined && (
        <StageDrawing
          showsLoadFailure
          placeholder={<FirstPicture layout={layout} />}
          layout={layout}
          zoom={zoom}
          mode={mode}
          onArrange={arrange}
        />
      )}
      {isMap && room !== undefined && (
        <MapView
          showsLoadFailure
          room={room}
          width={size.width / zoom}
          height={size.height / zoom}
          zoom={zoom}
          mode={mode}
        />
      )}
      {mode === 'free' && <CutControls isNeeded={cutting !== undefined} />}
      {room !== undefined && renderTools?.(layout && enlarge(layout, zoom), shape)}
      {hasTools && <LegendPopover load="on-request" requests={['legend']} />}
      {hasChips && (
        <ConditionChips
          isNeeded
          conditions={conditions}
          disks={disks}
          hasManualElections={hasManualElections}
          unhealed={unhealed}
          canEnd={hasTools}
        />
      )}
      {!isGuided && !isTold && (
        <div className={cutting === undefined && shape !== 'low' ? 'caption' : 'spoken-caption visually-hidden'}>
          <Caption canOpenRuns={hasTools} />
        </div>
      )}
    </section>
  );
}

/** Only of the present, because the timeline does not hold what waits. */
function useUnhealedNodes(): readonly string[] {
  const names = usePlayground(({ clock, cursor }) =>
    cursor === undefined
      ? clock.real?.nodes.flatMap(({ id, awaitsHeal }) => (awaitsHeal ? [id] : [])).join()
      : undefined,
  );
  return names === undefined || names === '' ? [] : names.split(',');
}

function useDiskConditions(): readonly DiskCondition[] {
  const world = usePlayground(({ view }) => view.world);
  const normal = usePlayground(({ config }) => config.disk);
  return useMemo(() => listDiskConditions(world, normal), [world, normal]);
}

function useLinkConditions(): readonly LinkCondition[] {
  const world = usePlayground(({ view }) => view.world);
  const config = usePlayground((playground) => playground.config);
  // Its button shows slow motion, and ends it together with the longer timeouts.
  const isSlowMotion = usePlayground(({ clock }) => clock.real?.hosted?.isSlowMotion === true);
  return useMemo(
    () => listLinkConditions(world, config).filter(({ name }) => !isSlowMotion || name !== 'latency'),
    [world, config, isSlowMotion],
  );
}
