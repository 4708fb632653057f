import { type StageLayout, squareAround } from '../stage/geometry.ts';
import type { Room } from '../stage/layout.ts';
import { createBendOf } from './map-arcs.ts';
import { boxOfNotes, findVacantRegions, type MapLayout } from './map-layout.ts';

/** The dot of a vacant region counts as a sign that reaches this far from its centre. */
const VACANT_DOT_PX = 6;

/** The layout of the stage on the map, in which all clients share one place. */
export function stageLayoutOfMap(mapLayout: MapLayout, clientIds: readonly string[], room: Room): StageLayout {
  const nodes = mapLayout.sites
    .flatMap((site) => site.nodes)
    .sort((one, other) => one.id.localeCompare(other.id, 'en', { numeric: true }));
  const clients = clientIds.map((id) => ({ id, ...mapLayout.clients }));
  const places = new Map([...nodes, ...clients].map(({ id, x, y }) => [id, { x, y }]));
  const signs = [
    ...mapLayout.sites.map(({ region, sign }) => ({ region, ...sign })),
    ...findVacantRegions(mapLayout).map((dot) => ({ region: dot.region, ...squareAround(dot, VACANT_DOT_PX) })),
  ];
  const { nodeRadius } = mapLayout;
  return {
    nodeRadius,
    labels: 'none',
    nodes,
    clients,
    places,
    islands: [],
    borders: [],
    box: room.box,
    isGuided: room.isGuided === true,
    bendOf: createBendOf(mapLayout, nodes, places),
    signs,
    notes: boxOfNotes(mapLayout),
  };
}
