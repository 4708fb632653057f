import type { NodeId } from '../../../core/raft/types.ts';
import { type Box, type NodePlace, type Point, SMALL_RADIUS } from '../stage/geometry.ts';
import { SIGN_HEIGHT, signAround } from './region-sign.ts';

/** A region with nodes. They stand beside its true place if they would cover others there. */
export interface Site {
  readonly region: string;
  readonly center: Point;
  /** How far its ground reaches from the centres of its nodes. */
  readonly reach: number;
  readonly sign: Box;
  readonly nodes: readonly NodePlace[];
}

/** The nodes of a region, and the place that they would have if nothing were in the way. */
export interface WantedSite {
  readonly region: string;
  readonly ids: readonly NodeId[];
  readonly anchor: Point;
}

/** The ground around a node. A large node needs more, because it has badges on its upper rim. */
const SMALL_RIM_PX = 9;
const LARGE_RIM_PX = 18;
/** The box of a site reaches this far from the centres of its nodes, in node radii. */
const BOX_REACH_RADII = 1.5;

/** Places the nodes of a region on a ring, with `apartPx` between the centres of neighbours, and its name above them. */
export function placeSite({ region, ids }: WantedSite, center: Point, nodeRadius: number, apartPx: number): Site {
  const ringRadius = ids.length === 1 ? 0 : apartPx / 2 / Math.sin(Math.PI / ids.length);
  // An even number of nodes is turned by half a step, so that two nodes stand side by side.
  const turn = ids.length % 2 === 0 ? 0.5 : 0;
  const nodes = ids.map((id, at): NodePlace => {
    const angle = (2 * Math.PI * (at - turn)) / ids.length;
    const [x, y] = [center.x + ringRadius * Math.sin(angle), center.y - ringRadius * Math.cos(angle)];
    return { id, x, y, labelAt: 'below' };
  });
  const reach = nodeRadius + (nodeRadius < SMALL_RADIUS ? SMALL_RIM_PX : LARGE_RIM_PX);
  const top = Math.min(...nodes.map(({ y }) => y)) - reach;
  return { region, center, reach, sign: signAround({ x: center.x, y: top - SIGN_HEIGHT / 2 }, region), nodes };
}

/** The box of a site's nodes and its name. */
export function boxOfSite({ center, sign, nodes }: Site, nodeRadius: number): Box {
  const reach = nodeRadius * BOX_REACH_RADII;
  const halfWidth = Math.max(sign.width / 2, ...nodes.map(({ x }) => x - center.x + reach));
  const bottom = Math.max(...nodes.map(({ y }) => y)) + reach;
  return { x: center.x - halfWidth, y: sign.y, width: 2 * halfWidth, height: bottom - sign.y };
}
