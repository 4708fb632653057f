import { tableOf } from '../../../core/regions/regions.ts';
import {
  between,
  type Box,
  CLIENT_RADIUS,
  contains,
  distance,
  overlaps,
  type Point,
  squareAround,
} from '../stage/geometry.ts';
import type { MapLayout } from './map-layout.ts';
import { signAround } from './region-sign.ts';
import { centerOf, findFreeSpot, grow } from './spread.ts';

/** A name on which a node or the clients can be dropped. */
export interface DropSpot {
  readonly region: string;
  readonly sign: Box;
  /** The points that count as the region. */
  readonly points: readonly Point[];
}

/** A drop farther than this from every region moves nothing, in pixels. */
const DROP_REACH = 64;
const SIGN_GAP_PX = 4;
/** The distance from the mark of the clients to the centre of their region's name. */
const CLIENT_SIGN_BELOW_PX = 16;
/** The direction of a far region keeps only this share of its height above or below the middle. */
const FAR_HEIGHT_SHARE = 0.3;

/** Gives every region a place on the stage. One that is out of sight stands at the edge, in its direction. */
export function placeDropSpots({ regions, sites, locations, area, taken, clients }: MapLayout): readonly DropSpot[] {
  const covered = [...taken];
  const spots: DropSpot[] = [];
  for (const region of tableOf(regions).regions) {
    const site = sites.find((one) => one.region === region);
    const hasClients = region === regions.clients;
    const at = findExpectedPlace(locations.get(region), area);
    const sign =
      site?.sign ??
      (hasClients
        ? signAround({ x: clients.x, y: clients.y + CLIENT_RADIUS + CLIENT_SIGN_BELOW_PX }, region)
        : findFreeSpot(signAround(pullIntoArea(at, area), region), covered, area));
    if (sign === undefined) continue;
    covered.push(grow(sign, SIGN_GAP_PX));
    const marks = [...(site ? [site.center, ...site.nodes] : []), ...(hasClients ? [clients] : [])];
    // During a drag the dot of a region lies above the nodes of other regions, so it counts there too.
    const isInSight = contains(area, squareAround(at, 1));
    spots.push({ region, sign, points: [centerOf(sign), ...marks, ...(isInSight ? [at] : [])] });
  }
  return spots;
}

/** Returns the point at which people look for a region. It can be outside the area. */
function findExpectedPlace(location: Point | undefined, area: Box): Point {
  const middle = centerOf(area);
  const at = location ?? { x: middle.x, y: area.y + area.height };
  // People look for a far continent at the side, although the shortest way to it leads north.
  const isFar = Math.abs(at.x - middle.x) > area.width;
  return isFar ? { x: at.x, y: between(middle, at, FAR_HEIGHT_SHARE).y } : at;
}

/** Moves a point towards the middle of the area until it is inside. */
function pullIntoArea(at: Point, area: Box): Point {
  const middle = centerOf(area);
  const beyond = Math.max(
    1,
    (2 * Math.abs(at.x - middle.x)) / area.width,
    (2 * Math.abs(at.y - middle.y)) / area.height,
  );
  return between(middle, at, 1 / beyond);
}

export function findDropRegion(spots: readonly DropSpot[], at: Point): string | undefined {
  const distanceOf = ({ sign, points }: DropSpot): number =>
    overlaps(sign, squareAround(at, 1)) ? -1 : Math.min(...points.map((point) => distance(point, at)));
  return spots
    .filter((spot) => distanceOf(spot) < DROP_REACH)
    .sort((one, other) => distanceOf(one) - distanceOf(other))[0]?.region;
}
