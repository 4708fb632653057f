import type { NodeId } from '../../../core/raft/types.ts';
import { sidesOf } from '../../../core/run/links.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import {
  between,
  type Box,
  CLIENT_RADIUS,
  type Island,
  type Lane,
  type Point,
  type StageLayout,
  SMALL_RADIUS,
  squareAround,
} from './geometry.ts';
import { orderSides, placeOnUnitRing } from '../side-order.ts';
import { fitRing, type NodeSize, placeOnRing } from './ring.ts';

/** The room for the nodes, and what else stands on the stage. */
export interface Room {
  readonly box: Box;
  /** Parts of the box that the headline and the tools cover. A ring can reach between them. */
  readonly covered: readonly Box[];
  /** The largest part of the box without them, for islands. */
  readonly clear: Box;
  /** The place of the first client. The others stand above it. */
  readonly client: Point;
  /** True in a story, where roles matter more than large nodes. */
  readonly isGuided?: boolean;
  /** True in a hosted cluster, where the label of a node names its device. */
  readonly hasDevices?: boolean;
  /** True on a phone, where large nodes matter more than their labels. */
  readonly isCompact?: boolean;
  /** Smaller nodes leave more room for messages. */
  readonly maxRadius?: number;
  /** True if messages wait beside the nodes. */
  readonly isByHand?: boolean;
}

/** A room in which nothing but the clients stands beside the nodes. */
export function emptyRoom(box: Box): Room {
  return {
    box,
    covered: [],
    clear: { ...box, width: box.width - 2 * CLIENT_RADIUS - 24 },
    client: { x: box.x + box.width - CLIENT_RADIUS - 12, y: box.y + box.height - CLIENT_RADIUS - 24 },
  };
}

/** The person at the screen is always a client. Others are known by their requests. */
export function clientsOf({ requests }: Pick<View, 'requests'>): readonly string[] {
  return [...new Set(['c1', ...requests.map(({ client }) => client)])];
}

/** Lays out the cluster of a moment. */
export function stageLayoutOf(view: View, room: Room): StageLayout {
  return layOut(view.world.nodes, orderSides(view.world.nodes, sidesOf(view.world)), clientsOf(view), room);
}

const sizesOf = (labels: StageLayout['labels'], radii: readonly number[]): readonly NodeSize[] =>
  radii.map((nodeRadius) => ({ nodeRadius, labels }));
const SMALLEST: NodeSize = { nodeRadius: 8, labels: 'none' };
/** The sizes that are tried, the best one first. A node loses its role, then its term, and never its crown. */
const nodeSizes = [
  ...sizesOf('role', [42, 38, 34, 30, 27, SMALL_RADIUS]),
  ...sizesOf('small-role', [SMALL_RADIUS, 22, 20, 18, 16]),
  ...sizesOf('none', [20, 17, 15, 13, 11, 9]),
];
const compactSizes = [
  ...sizesOf('small-role', [27, SMALL_RADIUS]),
  ...sizesOf('none', [27, SMALL_RADIUS, 22, 20, 17, 15, 13, 11, 9]),
];
const deviceSizes = [
  ...sizesOf('device', [42, 38, 34, 30, 27, SMALL_RADIUS]),
  ...sizesOf('small-device', [30, 27, SMALL_RADIUS, 20]),
  ...sizesOf('device-name', [20, 18, 16, 14]),
  ...sizesOf('none', [20, 17, 15, 13, 11, 9]),
];
/** A story needs the badges of large nodes more than large type. Without badges, smaller nodes leave room for its messages. */
const guidedSizes = [
  ...sizesOf('role', [42, 38, 34, 30, 27, SMALL_RADIUS]),
  ...sizesOf('small-role', [SMALL_RADIUS]),
  ...sizesOf('role', [22, 20, 18, 16]),
  ...sizesOf('small-role', [22, 20, 18, 16]),
  ...sizesOf('none', [20, 17, 15, 13, 11, 9]),
];

/** The width of a candidate's votes without their word, as node-badges.tsx draws them. */
function measureVotes(voters: number): number {
  return 11 * Math.max(3, Math.min(voters, 7)) + 22;
}

/**
 * Places the nodes on a ring, n1 at the top and then clockwise. In a partition each side is a ring on an island of its own, in
 * the order of `sides`. The nodes are as large as the room allows.
 */
export function layOut(
  nodes: readonly NodeId[],
  sides: readonly (readonly NodeId[])[],
  clients: readonly string[],
  room: Room,
): StageLayout {
  const step = Math.min(60, (room.client.y - room.clear.y) / clients.length);
  const clientPlaces = clients.map((id, position) => ({
    id,
    x: room.client.x,
    y: room.client.y - position * step,
  }));
  const covered = [...room.covered, ...clientPlaces.map((place) => squareAround(place, CLIENT_RADIUS + 18))];
  const isSparse =
    room.isByHand === true && room.isGuided !== true && sides.length < 2 && nodes.length < 7 && room.box.width > 700;
  // By hand the ring leaves the width of a chip at each side. On a low stage, only small nodes leave room for four replies.
  const { x, y, width, height } = room.box;
  const ringBox = isSparse ? { x: x + 236, y, width: Math.max(width - 396, 370), height } : room.box;
  const maxRadius =
    room.isByHand === true ? (nodes.length > 6 ? 22 : isSparse && height < 400 ? SMALL_RADIUS : 30) : room.maxRadius;
  const arrange = (size: NodeSize): Arrangement | undefined =>
    sides.length < 2 ? arrangeRing(nodes, ringBox, covered, size) : arrangeIslands(nodes, sides, room.clear, size);
  const findBest = (): NodeSize & Arrangement => {
    const sizes = room.hasDevices === true ? deviceSizes : room.isCompact === true ? compactSizes : nodeSizes;
    for (const { nodeRadius, labels } of [...(room.isGuided === true ? guidedSizes : sizes), SMALLEST]) {
      if (nodeRadius > (maxRadius ?? Infinity)) continue;
      const size = { nodeRadius, labels, badgeWidth: measureVotes(nodes.length) };
      // A label beside its node would take the place of the messages that wait there.
      const fitting =
        (room.isByHand === true ? arrange({ ...size, hasLabelsBelow: true }) : undefined) ?? arrange(size);
      if (fitting !== undefined) return { ...size, ...fitting };
    }
    // In a tiny room the nodes overlap.
    return { ...SMALLEST, nodes: placeOnRing(nodes, room.box, 0, SMALLEST), islands: [], borders: [] };
  };
  const found = findBest();
  const ordered = found.nodes.toSorted((one, other) => nodes.indexOf(one.id) - nodes.indexOf(other.id));
  return {
    ...found,
    box: room.box,
    covered: room.covered,
    isGuided: room.isGuided === true,
    nodes: ordered,
    clients: clientPlaces,
    places: placesOf(ordered, clientPlaces),
  };
}

type Arrangement = Pick<StageLayout, 'nodes' | 'islands' | 'borders'>;

function placesOf(nodes: StageLayout['nodes'], clients: StageLayout['clients']): StageLayout['places'] {
  return new Map([...nodes, ...clients].map(({ id, x, y }) => [id, { x, y }]));
}

/** Returns the layout on the way from one to the next. `share` is the part of the way that is done, 0 to 1. */
export function blend(from: StageLayout, to: StageLayout, share: number): StageLayout {
  if (share >= 1) return to;
  const nodes = to.nodes.map((node) => ({ ...node, ...between(from.places.get(node.id) ?? node, node, share) }));
  const nodeRadius = from.nodeRadius + (to.nodeRadius - from.nodeRadius) * share;
  return { ...to, nodeRadius, isGliding: true, nodes, places: placesOf(nodes, to.clients) };
}

/** Returns the layout with one node at another place, as far as it stays in the box with its timer. */
export function moveNode(layout: StageLayout, id: NodeId, { x, y }: Point): StageLayout {
  const { box, nodeRadius, clients } = layout;
  const at = {
    x: Math.max(box.x + nodeRadius + 10, Math.min(x, box.x + box.width - nodeRadius - 10)),
    y: Math.max(box.y + nodeRadius, Math.min(y, box.y + box.height - nodeRadius)),
  };
  const nodes = layout.nodes.map((node) => (node.id === id ? { ...node, ...at } : node));
  return { ...layout, isGliding: true, nodes, places: placesOf(nodes, clients) };
}

/** Returns the layout of an enlarged drawing in the pixels of the page, for the controls that lie over it. */
export function enlarge(layout: StageLayout, zoom: number): StageLayout {
  if (zoom === 1) return layout;
  const move = <Place extends Point>(place: Place): Place => ({ ...place, x: place.x * zoom, y: place.y * zoom });
  const grow = <Area extends Box>(box: Area): Area => ({
    ...move(box),
    width: box.width * zoom,
    height: box.height * zoom,
  });
  const [nodes, clients] = [layout.nodes.map(move), layout.clients.map(move)];
  return {
    ...layout,
    nodeRadius: layout.nodeRadius * zoom,
    nodes,
    clients,
    places: placesOf(nodes, clients),
    islands: layout.islands.map(grow),
    borders: layout.borders.map(({ from, to }) => ({ from: move(from), to: move(to) })),
    box: grow(layout.box),
    ...(layout.covered && { covered: layout.covered.map(grow) }),
    ...(layout.signs && { signs: layout.signs.map(grow) }),
  };
}

/** The insets at the top and at both sides that are tried, so that a ring keeps clear of what covers the corners. */
const insets = [0, 16, 32, 68, 96].flatMap((top) => [0, 40, 80].map((side) => ({ top, side })));

function arrangeRing(
  nodes: readonly NodeId[],
  box: Box,
  covered: readonly Box[],
  size: NodeSize,
): Arrangement | undefined {
  for (const { top, side } of insets) {
    const inner = { x: box.x + side, y: box.y + top, width: box.width - 2 * side, height: box.height - top };
    const places = fitRing(nodes, inner, covered, [0], size);
    if (places !== undefined) return { nodes: places, islands: [], borders: [] };
  }
  return undefined;
}

/** The gap between two islands, and the height of the title of one. */
const ISLAND_GAP = 28;
const ISLAND_TITLE_HEIGHT = 32;

/** Returns the box of an island's title; undefined if the island is too low for one. */
export function titleBox({ x, y, width, height }: Island): Box | undefined {
  const titleWidth = Math.min(width, width > 170 ? 156 : 108);
  return height < 96
    ? undefined
    : { x: x + (width - titleWidth) / 2, y, width: titleWidth, height: ISLAND_TITLE_HEIGHT };
}

/** Places the sides in rows, with as few rows as fit. */
function arrangeIslands(
  nodes: readonly NodeId[],
  sides: readonly (readonly NodeId[])[],
  box: Box,
  size: NodeSize,
): Arrangement | undefined {
  for (let perRow = sides.length; perRow > 0; perRow -= 1) {
    const rows = Array.from({ length: Math.ceil(sides.length / perRow) }, (_, row) =>
      sides.slice(row * perRow, (row + 1) * perRow),
    );
    const { islands, borders } = divide(rows, box, size.labels === 'none' ? ISLAND_GAP / 2 : ISLAND_GAP);
    const rings = islands.map((island) => {
      const top = titleBox(island)?.height ?? 0;
      const edge = size.nodeRadius >= SMALL_RADIUS && box.width > 500 ? 16 : 4;
      const ground = {
        x: island.x + edge,
        y: island.y + top,
        width: island.width - 2 * edge,
        height: island.height - top - edge,
      };
      // Two nodes stand above each other, or else side by side. Four make a square.
      const turns = island.nodes.length === 4 ? [-1 / 8] : island.nodes.length === 2 ? [0, -1 / 4] : [0];
      const ring = fitRing(island.nodes, ground, [], turns, size);
      return ring && keepBearings(ring, nodes);
    });
    if (rings.every((ring) => ring !== undefined)) return { nodes: rings.flat(), islands, borders };
  }
  return undefined;
}

/**
 * Turns the nodes of an island through its places, so that they lie to each other as on the whole ring. The best turn has the
 * largest sum of dot products of old and new places, which is the least sum of squared ways, wherever the island is.
 */
function keepBearings(ring: StageLayout['nodes'], nodes: readonly NodeId[]): StageLayout['nodes'] {
  const turns = ring.map((_, turn) => ring.map((place, at) => ({ ...place, id: ring.at(at - turn)?.id ?? place.id })));
  const fits = turns.map((places) =>
    places.reduce((sum, { id, x, y }) => {
      const home = placeOnUnitRing(nodes, id);
      return sum + home.x * x + home.y * y;
    }, 0),
  );
  // Rounding errors must not decide between equals.
  return turns[fits.findIndex((fit) => fit > Math.max(...fits) - 0.001)] ?? ring;
}

/** Divides the box among rows of sides. A larger side gets more room. */
function divide(
  rows: readonly (readonly (readonly NodeId[])[])[],
  box: Box,
  gap: number,
): Pick<StageLayout, 'islands' | 'borders'> {
  const weightOf = (side: readonly NodeId[]): number => side.length ** 0.6;
  const islands: Island[] = [];
  const borders: Lane[] = [];
  const heights = share(
    box.height,
    gap,
    rows.map((row) => Math.max(...row.map(weightOf))),
  );
  let { y } = box;
  for (const [place, row] of rows.entries()) {
    const height = heights[place] ?? 0;
    if (place > 0) borders.push({ from: { x: box.x, y: y - gap / 2 }, to: { x: box.x + box.width, y: y - gap / 2 } });
    const widths = share(box.width, gap, row.map(weightOf));
    let { x } = box;
    for (const [column, nodes] of row.entries()) {
      const width = widths[column] ?? 0;
      if (column > 0) borders.push({ from: { x: x - gap / 2, y }, to: { x: x - gap / 2, y: y + height } });
      islands.push({ nodes, x, y, width, height });
      x += width + gap;
    }
    y += height + gap;
  }
  return { islands, borders };
}

function share(length: number, gap: number, weights: readonly number[]): readonly number[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return weights.map((weight) => ((length - gap * (weights.length - 1)) * weight) / total);
}
