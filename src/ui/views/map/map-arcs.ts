import { regionOf } from '../../../core/regions/regions.ts';
import { bendLane, contains, distance, distanceToLane, type Point, pointOn, squareAround } from '../stage/geometry.ts';
import type { MapLayout } from './map-layout.ts';

/** The bends that are tried, the best one first. A positive one leads away from the middle of the cluster. */
const BENDS = [0.18, 0.3, 0.42, -0.18, -0.3];
/** An arc with this bend is tried on each side, to find the outer one. */
const PROBE_BEND = 0.2;
/** If both sides have the same room, the upper one wins: this many pixels of height count as one of distance. */
const HEIGHT_PER_DISTANCE = 100;
/** The middle of an arc keeps this distance from the edges of the area. */
const EDGE_MARGIN_PX = 8;
/** An arc passes a mark freely at this distance, in node radii. */
const FREE_CLEARANCE_RADII = 2.6;
/** A later bend must gain this much clearance to be chosen, in node radii. */
const MIN_GAIN_RADII = 0.5;

/** Returns a function that gives the bend of the arc between two marks. Lanes within a region are straight. */
export function createBendOf(
  mapLayout: MapLayout,
  nodes: readonly Point[],
  places: ReadonlyMap<string, Point>,
): (from: string, to: string) => number {
  const bends = new Map<string, number>();
  const bendOf = (from: string, to: string): number => {
    if (from > to) return -bendOf(to, from);
    const [key, start, end] = [`${from} ${to}`, places.get(from), places.get(to)];
    const isLocal = regionOf(mapLayout.regions, from) === regionOf(mapLayout.regions, to);
    const bend = bends.get(key) ?? (start && end && !isLocal ? chooseBend(start, end, nodes, mapLayout) : 0);
    bends.set(key, bend);
    return bend;
  };
  return bendOf;
}

/** Bends an arc away from the middle of the cluster, and as far as it must to pass the other marks. */
function chooseBend(from: Point, to: Point, nodes: readonly Point[], { area, nodeRadius, clients }: MapLayout): number {
  const middleAt = (bend: number): Point => pointOn(bendLane(from, to, bend), 0.5);
  const roomAt = (middle: Point): number =>
    nodes.reduce((sum, node) => sum + distance(node, middle), -middle.y / HEIGHT_PER_DISTANCE);
  const outward = roomAt(middleAt(PROBE_BEND)) > roomAt(middleAt(-PROBE_BEND)) ? 1 : -1;
  const others = [...nodes, clients].filter((at) => distance(at, from) > 0 && distance(at, to) > 0);
  const clearanceAt = (bend: number): number => {
    if (!contains(area, squareAround(middleAt(bend), EDGE_MARGIN_PX))) return 0;
    const lane = bendLane(from, to, bend);
    return Math.min(nodeRadius * FREE_CLEARANCE_RADII, ...others.map((at) => distanceToLane(at, lane)));
  };
  return BENDS.map((bend) => bend * outward).reduce((best, bend) =>
    clearanceAt(bend) > clearanceAt(best) + nodeRadius * MIN_GAIN_RADII ? bend : best,
  );
}
