import type { NodeId } from '../../../core/raft/types.ts';
import type { Sides } from '../side-order.ts';
import type { StageLayout } from './geometry.ts';
import { layOut } from './layout.ts';
import { roomOf, type StageParts } from './room.ts';

/** The labels of a node, from the one that says least to the one that says most. */
const labelRanks: Readonly<Record<StageLayout['labels'], number>> = {
  none: 0,
  'small-role': 1,
  role: 2,
  'device-name': 1,
  'small-device': 2,
  device: 3,
};

/** The size of a stage, in pixels, that the drawing is designed for. A larger stage enlarges the drawing, up to a limit. */
const USUAL_STAGE = { width: 860, height: 540 };
const MAX_ZOOM = 1.25;
const ZOOM_STEP = 0.05;

export interface StageSize {
  readonly width: number;
  readonly height: number;
  /** While presenting: the part of the height that the stage does not have otherwise. */
  readonly gainPx?: number;
}

/** The factors for the drawing, and for the headline and the caption. */
export interface StageScale {
  readonly zoom: number;
  readonly typeScale: number;
}

/**
 * Returns how far a projector or a large window enlarges the stage. Larger words leave less room, which can make the nodes shrink
 * or lose their labels. So these are the largest factors at which the nodes have all that they have without them.
 */
export function findScale(nodes: readonly NodeId[], sides: Sides, size: StageSize, parts: StageParts): StageScale {
  const { width, height, gainPx = 0 } = size;
  const { typeScale = 1 } = parts;
  const wanted = typeScale * Math.max(1, Math.min(MAX_ZOOM, width / USUAL_STAGE.width, height / USUAL_STAGE.height));
  const plain = { zoom: 1, typeScale: 1 };
  if (wanted === 1) return plain;
  const usualParts = { ...parts, typeScale: 1 };
  const usual = typeScale === 1 ? plain : findScale(nodes, sides, { width, height: height - gainPx }, usualParts);
  const least = layOut(nodes, sides, ['c1'], roomOf(width, height - gainPx, usualParts, usual.zoom));
  const steps = Math.ceil((wanted - usual.zoom) / ZOOM_STEP);
  for (let step = 0; step <= steps; step += 1) {
    const zoom = Math.max(usual.zoom, wanted - step * ZOOM_STEP);
    const { nodeRadius, labels } = layOut(nodes, sides, ['c1'], roomOf(width, height, parts, zoom));
    if (nodeRadius * zoom >= least.nodeRadius * usual.zoom && labelRanks[labels] >= labelRanks[least.labels]) {
      return { zoom, typeScale };
    }
  }
  return usual;
}
