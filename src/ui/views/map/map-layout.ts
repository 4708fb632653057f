import type { GeoProjection } from 'd3-geo';
import type { NodeId } from '../../../core/raft/types.ts';
import { type Coordinates, coordinatesOf } from '../../../core/regions/coordinates.ts';
import { SHORT_TABLE_SOURCE, TABLE_SOURCE } from '../../../core/regions/published-table.ts';
import { regionOf, type Regions, tableOf } from '../../../core/regions/regions.ts';
import { type Box, contains, overlaps, type Point, squareAround } from '../stage/geometry.ts';
import type { Room } from '../stage/layout.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { type Arrangement, arrangeSites } from './arrange-sites.ts';
import { fitProjection } from './projection.ts';
import { shorten } from './region-sign.ts';
import { boxAround, centerOf, grow } from './spread.ts';

/** The size of the stage, which the land fills, and the room for the nodes on it. */
export interface MapFrame {
  readonly room: Room;
  readonly width: number;
  readonly height: number;
}

export interface MapLayout extends Arrangement {
  readonly regions: Regions;
  /** Undefined if no region in use has a known location. */
  readonly projection: GeoProjection | undefined;
  /** The true places of the regions with a known location. Some can be outside the stage. */
  readonly locations: ReadonlyMap<string, Point>;
  readonly area: Box;
  /** The lines below the map. */
  readonly notes: readonly string[];
}

export const NOTE_HEIGHT = 16;
const NOTE_LETTER_WIDTH = 6;
/** A note lists at most this many regions of unknown location. */
const MAX_NAMED_UNKNOWN = 2;
/** A narrower map cannot hold the whole source in one line. */
const FULL_SOURCE_WIDTH = 700;
/** Below this width the nodes are smaller, and the map shows only the regions in use. */
const NARROW_WIDTH = 480;
const RIGHT_MARGIN_PX = 12;

/** The cities keep this distance from the edges of the area, so that their nodes fit. A small area gives up only a part of its size. */
const CITY_MARGIN = { sidePx: 64, widthDivisor: 9, topPx: 60, heightDivisor: 5 };
/** The cities move down by this much, because each name is above its nodes. */
const CITY_SHIFT_PX = 10;
/** The map zooms in on the regions in use only if that enlarges it by this factor. */
const MIN_ZOOM_GAIN = 1.4;
/** The radius of the ring of regions on a map without land, as a share of the area. */
const UNKNOWN_RING_SHARE = 0.32;
/** The name of a vacant region, and the distance of its centre from the dot. */
const VACANT_NAME = { fontPx: 12, height: 14, belowPx: 13 };

/** Places the nodes and the clients at their regions, as large as they fit without covering each other. */
export function layOutMap(nodes: readonly NodeId[], regions: Regions, frame: MapFrame): MapLayout {
  const withNodes = [...new Set(nodes.map((id) => regionOf(regions, id)))];
  const used = [...new Set([...withNodes, regions.clients])];
  const unknown = used.filter((region) => coordinatesOf(region) === undefined);
  const all = tableOf(regions).regions;

  const notes = listNotes(regions, unknown, frame.width);
  const area = areaAboveNotes(frame, notes);
  const projection = chooseProjection(used, all, area)?.clipExtent([
    [0, 0],
    [frame.width, frame.height],
  ]);
  const locations = projectRegions(all, projection);
  const anchorOf = (region: string): Point =>
    locations.get(region) ?? placeUnknown(unknown.indexOf(region), unknown.length, area, projection !== undefined);

  const arrangement = arrangeSites({
    sites: withNodes.map((region) => ({
      region,
      ids: nodes.filter((id) => regionOf(regions, id) === region),
      anchor: anchorOf(region),
    })),
    clients: { region: regions.clients, anchor: anchorOf(regions.clients) },
    locations,
    area,
    isNarrow: frame.width < NARROW_WIDTH,
  });
  return { regions, projection, locations, area, notes, ...arrangement };
}

function listNotes({ table }: Regions, unknown: readonly string[], width: number): readonly string[] {
  const publishedSource = width < FULL_SOURCE_WIDTH ? SHORT_TABLE_SOURCE : TABLE_SOURCE;
  const sourceNote = `Round trips: ${table === undefined ? publishedSource : 'your own table'}`;
  if (unknown.length === 0) return [sourceNote];
  const names = unknown.length > MAX_NAMED_UNKNOWN ? 'the dashed regions' : unknown.map(shorten).join(', ');
  return [`Location unknown: ${names}`, sourceNote];
}

function areaAboveNotes({ room: { clear, isCompact }, width }: MapFrame, notes: readonly string[]): Box {
  return {
    ...clear,
    // A phone has the switch to the ring at that side.
    width: isCompact === true ? clear.width : width - clear.x - RIGHT_MARGIN_PX,
    height: clear.height - NOTE_HEIGHT * notes.length,
  };
}

/** Shows all regions of the table if that costs little, because the map then stays still when a node moves. */
function chooseProjection(used: readonly string[], all: readonly string[], area: Box): GeoProjection | undefined {
  const locate = (names: readonly string[]): Coordinates[] => names.map(coordinatesOf).filter((at) => at !== undefined);
  if (locate(used).length === 0) return undefined;
  const { sidePx, widthDivisor, topPx, heightDivisor } = CITY_MARGIN;
  const inner = grow(area, -Math.min(sidePx, area.width / widthDivisor), -Math.min(topPx, area.height / heightDivisor));
  const box = { ...inner, y: inner.y + CITY_SHIFT_PX };
  const [close, wide] = [fitProjection(locate(used), box), fitProjection(locate(all), box)];
  const minGain = area.width < NARROW_WIDTH ? 1 : MIN_ZOOM_GAIN;
  return close.scale() < minGain * wide.scale() ? wide : close;
}

function projectRegions(names: readonly string[], projection: GeoProjection | undefined): MapLayout['locations'] {
  return new Map(
    names.flatMap((region) => {
      const coordinates = coordinatesOf(region);
      const at = coordinates && projection?.(coordinates);
      return at ? [[region, { x: at[0], y: at[1] }] as const] : [];
    }),
  );
}

/** Regions of unknown location stand in a row below the land, or on a ring if there is no land. */
function placeUnknown(position: number, count: number, area: Box, hasLand: boolean): Point {
  if (hasLand) return { x: area.x + (area.width * (position + 1)) / (count + 1), y: area.y + area.height };
  const { x, y } = centerOf(area);
  const [angle, reach] = [(2 * Math.PI * position) / count, count === 1 ? 0 : UNKNOWN_RING_SHARE];
  return { x: x - Math.cos(angle) * area.width * reach, y: y - Math.sin(angle) * area.height * reach };
}

/** The box of the lines below the map. */
export function boxOfNotes({ area, notes }: MapLayout): Box {
  const width = Math.max(...notes.map(({ length }) => length)) * NOTE_LETTER_WIDTH;
  return { x: area.x + area.width - width, y: area.y + area.height, width, height: NOTE_HEIGHT * notes.length };
}

/** The box of the name below the dot of a vacant region. */
export function boxOfVacantName({ x, y, region }: Point & { readonly region: string }): Box {
  const { fontPx, height, belowPx } = VACANT_NAME;
  return boxAround({ x, y: y + belowPx }, measureWidth(region, 'sans', fontPx), height);
}

/** The regions without nodes and clients whose true place is in sight. */
export function findVacantRegions({
  locations,
  sites,
  regions,
  area,
  taken,
}: MapLayout): readonly (Point & { readonly region: string })[] {
  return [...locations]
    .filter(([region]) => region !== regions.clients && !sites.some((site) => site.region === region))
    .filter(([, at]) => contains(area, squareAround(at, 1)) && !taken.some((box) => overlaps(box, squareAround(at, 2))))
    .map(([region, at]) => ({ region, ...at }));
}
