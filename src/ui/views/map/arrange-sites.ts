import {
  type Box,
  CLIENT_RADIUS,
  contains,
  distance,
  distanceToSegment,
  type Point,
  SMALL_RADIUS,
} from '../stage/geometry.ts';
import { signAround } from './region-sign.ts';
import { boxOfSite, placeSite, type Site, type WantedSite } from './sites.ts';
import { centerOf, findFreeSpot, grow, pushApart } from './spread.ts';

/** The marks that need a place in the area. An anchor is a region's true place, or a substitute if that is unknown. */
interface WantedMarks {
  readonly sites: readonly WantedSite[];
  readonly clients: { readonly region: string; readonly anchor: Point };
  /** The true places of the regions with a known location. */
  readonly locations: ReadonlyMap<string, Point>;
  readonly area: Box;
  readonly isNarrow: boolean;
}

export interface Arrangement {
  readonly nodeRadius: number;
  readonly sites: readonly Site[];
  readonly clients: Point;
  /** The boxes of the sites and of the clients, with their names. */
  readonly taken: readonly Box[];
}

interface Attempt {
  readonly arrangement: Arrangement;
  /** All marks are in the area, cover no other mark, and leave enough of the map visible. */
  readonly fits: boolean;
}

/** The radii of nodes that are tried, the best one first. */
const RADII = [28, SMALL_RADIUS, 20, 17, 15, 13, 11, 9];
/** The largest radius for several sites on a narrow stage. */
const MAX_NARROW_RADIUS = 20;
/** That many of the radii are tried before a site leaves its city. */
const TRUE_PLACE_RADII = 3;
const SMALLEST_RADIUS = 7;
/** The sites cover at most this share of the area, so that the map and the arcs stay visible. */
const MAX_COVER = 0.42;

/** The gaps, in node radii: between the nodes of a site, between sites, and between a site and the clients. */
const NODE_GAP_RADII = 0.9;
const SITE_GAP_RADII = 2.2;
const CLIENT_GAP_RADII = 0.5;
/** A site that is alone on the map and has few nodes gets a wider gap, as room for their messages. */
const WIDE_NODE_GAP_RADII = 4.4;
const MAX_NODES_WITH_WIDE_GAP = 5;

/** The room for the two lines of text below the mark of the clients. */
const CLIENT_LABEL_PX = 36;
/** A place for the clients counts as free at this distance from the lines to other sites. */
const FREE_DISTANCE_PX = 64;
/** A box that touches the edge of the area can exceed it by a rounding error. */
const EDGE_TOLERANCE_PX = 1;

/**
 * Places the sites and the clients, with nodes as large as they fit. The first of these that succeeds counts:
 *
 * 1. Each site stands on its city, with one of the largest radii. That matters more than the room for messages, so each radius is
 *    also tried without gaps between the sites.
 * 2. The sites move aside as far as they must, with the largest radius that fits.
 * 3. The nodes get the smallest radius, even if marks then cover each other.
 */
export function arrangeSites(wanted: WantedMarks): Arrangement {
  const isCrowded = wanted.isNarrow && wanted.sites.length !== 1;
  const radii = RADII.filter((radius) => !isCrowded || radius <= MAX_NARROW_RADIUS);
  for (const radius of radii.slice(0, TRUE_PLACE_RADII)) {
    for (const hasSiteGaps of [true, false]) {
      const { arrangement, fits } = tryRadius(wanted, radius, hasSiteGaps);
      if (fits && isOnCities(arrangement, wanted.locations)) return arrangement;
    }
  }
  for (const radius of radii) {
    const { arrangement, fits } = tryRadius(wanted, radius, true);
    if (fits) return arrangement;
  }
  return tryRadius(wanted, SMALLEST_RADIUS, true).arrangement;
}

function isOnCities({ sites, nodeRadius }: Arrangement, locations: WantedMarks['locations']): boolean {
  return sites.every(({ region, center }) => distance(center, locations.get(region) ?? center) <= nodeRadius);
}

/** Gives each mark a box at its anchor, pushes the boxes apart, and then moves each one to the nearest free place. */
function tryRadius(wanted: WantedMarks, nodeRadius: number, hasSiteGaps: boolean): Attempt {
  const { area } = wanted;
  const apartPx = nodeRadius * 2 + nodeRadius * chooseNodeGapRadii(wanted.sites);
  const siteBoxes = wanted.sites.map((site) =>
    boxOfSite(placeSite(site, site.anchor, nodeRadius, apartPx), nodeRadius),
  );
  const clientBox = boxOfClients(wanted, siteBoxes, nodeRadius);
  const boxes = hasSiteGaps ? addSiteGaps(wanted, siteBoxes, clientBox, nodeRadius) : [...siteBoxes, clientBox];

  const taken: Box[] = [];
  let isEachPlaced = true;
  for (const [at, box] of boxes.entries()) {
    const gapPx = at < siteBoxes.length ? 0 : nodeRadius * CLIENT_GAP_RADII;
    const obstacles = taken.map((other) => grow(other, gapPx));
    const spot = findFreeSpot(box, obstacles, area);
    if (spot === undefined || !contains(grow(area, EDGE_TOLERANCE_PX), spot)) isEachPlaced = false;
    taken.push(spot ?? box);
  }

  // Each site moves as far as its box has moved.
  const sites = wanted.sites.map((site, at) => {
    const [{ x, y }, from = area, to = area] = [site.anchor, siteBoxes[at], taken[at]];
    return placeSite(site, { x: x + to.x - from.x, y: y + to.y - from.y }, nodeRadius, apartPx);
  });
  const clients = markOfClients(taken.at(-1) ?? clientBox);
  return {
    arrangement: { nodeRadius, sites, clients, taken },
    fits: isEachPlaced && leavesMapVisible(siteBoxes, area),
  };
}

function chooseNodeGapRadii(sites: readonly WantedSite[]): number {
  const hasRoom = sites.length === 1 && sites.every(({ ids }) => ids.length <= MAX_NODES_WITH_WIDE_GAP);
  return hasRoom ? WIDE_NODE_GAP_RADII : NODE_GAP_RADII;
}

function leavesMapVisible(siteBoxes: readonly Box[], area: Box): boolean {
  const covered = siteBoxes.reduce((sum, { width, height }) => sum + width * height, 0);
  return siteBoxes.length === 1 || covered / (area.width * area.height) < MAX_COVER;
}

/** Returns the boxes of the sites and, last, that of the clients. Clients beside a site are not pushed, because they share its anchor. */
function addSiteGaps(
  { sites, clients, area }: WantedMarks,
  siteBoxes: readonly Box[],
  clientBox: Box,
  nodeRadius: number,
): readonly Box[] {
  const anchors = sites.map(({ anchor }) => anchor);
  const gapPx = nodeRadius * SITE_GAP_RADII;
  return sites.some(({ region }) => region === clients.region)
    ? [...pushApart(siteBoxes, anchors, gapPx, area), clientBox]
    : pushApart([...siteBoxes, clientBox], [...anchors, clients.anchor], gapPx, area);
}

/** The box of the clients is at their anchor, or beside the site of their region if it has one. */
function boxOfClients({ sites, clients, area }: WantedMarks, siteBoxes: readonly Box[], nodeRadius: number): Box {
  const { x, width } = signAround(clients.anchor, `in ${clients.region}`);
  const atAnchor = { x, width, y: clients.anchor.y - CLIENT_RADIUS, height: 2 * CLIENT_RADIUS + CLIENT_LABEL_PX };
  const siteBox = siteBoxes[sites.findIndex(({ region }) => region === clients.region)];
  if (siteBox === undefined) return atAnchor;
  const anchors = sites.map(({ anchor }) => anchor);
  return placeBeside(atAnchor, grow(siteBox, nodeRadius, nodeRadius * CLIENT_GAP_RADII), anchors, area);
}

function markOfClients(box: Box): Point {
  return { x: centerOf(box).x, y: box.y + CLIENT_RADIUS };
}

/** Moves the clients from the place of a site to the side of it that is farthest from its arcs, the outer side if that is free. */
function placeBeside(clients: Box, site: Box, anchors: readonly Point[], area: Box): Box {
  const home = markOfClients(clients);
  const outward = home.x < centerOf(area).x + CLIENT_RADIUS ? -1 : 1;
  const asidePx = ((site.width + clients.width) / 2) * outward;
  const clearanceOf = (box: Box): number =>
    contains(area, box)
      ? Math.min(FREE_DISTANCE_PX, ...anchors.map((anchor) => distanceToSegment(markOfClients(box), home, anchor)))
      : 0;
  const outside = { ...clients, x: clients.x + asidePx };
  const below = { ...clients, y: site.y + site.height };
  const inside = { ...clients, x: clients.x - asidePx };
  return [outside, below, inside].reduce((best, box) => (clearanceOf(box) > clearanceOf(best) ? box : best));
}
