import {
  type Box,
  CLIENT_RADIUS,
  contains,
  overlaps,
  type Point,
  type StageLayout,
  sharedArea,
  SMALL_RADIUS,
  squareAround,
} from '../stage/geometry.ts';
import { titleBox } from '../stage/layout.ts';
import { labelBox, topBadgeBox } from '../stage/ring.ts';

// The messages to one receiver form one stack, with the oldest at the top. A chip does not name its receiver, so a stack must be
// nearer to its receiver than to any other node or client.
//
// A person aims at the next chip while the last click still takes effect. So a delivery leaves a gap, and a new message goes to the
// bottom. A stack moves only when it cannot grow in its place.

export const CHIP_HEIGHT = 24;
const GAP = 3;
const ROW = CHIP_HEIGHT + GAP;
/** A longer stack is harder to read than the list. */
export const MAX_STACK_ROWS = 6;
/** A request to all peers brings a reply from each, so the first reply leaves room for up to this many. */
const REPLY_ROWS = 4;

export interface ChipRequest {
  readonly messageId: string;
  readonly to: string;
  readonly width: number;
  readonly isReply: boolean;
}

/** The place of a stack, seen from its receiver. `x` is the edge that faces the receiver, or the middle above or below it. */
interface Anchor extends Point {
  readonly side: 'left' | 'right' | 'above' | 'below';
}

export interface Stack {
  readonly to: string;
  readonly anchor: Anchor;
  /** The boxes of its chips by the ids of their messages. */
  readonly chips: ReadonlyMap<string, Box>;
  /** The box around its chips. */
  readonly box: Box;
}

/** Returns a stack for each receiver, or undefined if one has no room. Requests come oldest first, and `before` is for the same layout. */
export function placeStacks(
  layout: StageLayout,
  requests: readonly ChipRequest[],
  before: readonly Stack[] = [],
): readonly Stack[] | undefined {
  const groups = groupRequests(requests);
  if (groups.some(([, group]) => group.length > MAX_STACK_ROWS)) return undefined;
  const obstacles = listObstacles(layout);
  const stacks: Stack[] = [];
  const fits = ({ to, box }: Stack): boolean =>
    contains(groundOf(layout, to), box) &&
    !obstacles.some((one) => overlaps(one, box)) &&
    !stacks.some((other) => overlaps(grow(other.box, GAP), box)) &&
    isAtReceiver(layout, to, box);
  for (const [to, group] of groups) {
    const kept = continueStack(
      before.find((one) => one.to === to),
      group,
    );
    if (kept !== undefined && fits(kept)) stacks.push(kept);
  }
  for (const [to, group] of groups) {
    if (stacks.some((one) => one.to === to)) continue;
    const expected = group.some(({ isReply }) => isReply) ? Math.min(REPLY_ROWS, layout.nodes.length - 1) : 0;
    const roomy = expected > group.length && isNode(layout, to) ? listPlaces(layout, to, group, expected) : [];
    const found = roomy.find(fits) ?? listPlaces(layout, to, group).find(fits);
    // The stacks that have kept their places can be in the way.
    if (found === undefined) return before.length === 0 ? undefined : placeStacks(layout, requests);
    stacks.push(buildStack(to, found.anchor, group));
  }
  return stacks;
}

/** The costs of a place, in covered square pixels of a label: one of a node or a chip, and being nearer to another node. */
const ESSENTIAL_WEIGHT = 100;
const FAR_COST = 400;

/** Returns a stack for each receiver, also if there is no room: each goes where it covers the least. */
export function forceStacks(layout: StageLayout, requests: readonly ChipRequest[]): readonly Stack[] {
  const obstacles = listObstacles(layout);
  const essential = layout.nodes.map((node) => squareAround(node, layout.nodeRadius));
  const coverOf = (parts: readonly Box[], box: Box): number =>
    parts.reduce((sum, one) => sum + sharedArea(one, box), 0);
  return groupRequests(requests).flatMap(([to, group]) => {
    const places = listPlaces(layout, to, group).map((place) => moveInto(layout.box, place, group));
    const costs = places.map(
      ({ box }) =>
        ESSENTIAL_WEIGHT * coverOf(essential, box) +
        coverOf(obstacles, box) +
        (isAtReceiver(layout, to, box) ? 0 : FAR_COST),
    );
    const best = places[costs.indexOf(Math.min(...costs))];
    if (best !== undefined) essential.push(best.box);
    return best ?? [];
  });
}

/** The largest group comes first, because it has the fewest places. */
function groupRequests(requests: readonly ChipRequest[]): readonly (readonly [string, readonly ChipRequest[]])[] {
  return [...new Set(requests.map(({ to }) => to))]
    .map((to) => [to, requests.filter((one) => one.to === to)] as const)
    .sort(([, one], [, other]) => other.length - one.length);
}

function buildStack(to: string, anchor: Anchor, group: readonly ChipRequest[], kept?: Stack['chips']): Stack {
  const leftOf = (width: number): number =>
    Math.round(anchor.x - width * { left: 1, right: 0, above: 0.5, below: 0.5 }[anchor.side]);
  const chips = new Map<string, Box>();
  let [top, next] = [Infinity, anchor.y];
  for (const { messageId, width } of group) {
    const y = kept?.get(messageId)?.y ?? next;
    chips.set(messageId, { x: leftOf(width), y, width, height: CHIP_HEIGHT });
    [top, next] = [Math.min(top, y), y + ROW];
  }
  const width = Math.max(...group.map((one) => one.width));
  return { to, anchor, chips, box: { x: leftOf(width), y: top, width, height: next - GAP - top } };
}

/** Returns the stack with its remaining chips in their places. Undefined if none remains, or if Undo has brought back an older one. */
function continueStack(before: Stack | undefined, group: readonly ChipRequest[]): Stack | undefined {
  const isKept = group.map(({ messageId }) => before?.chips.has(messageId) === true);
  const firstNew = isKept.includes(false) ? isKept.indexOf(false) : group.length;
  if (before === undefined || firstNew === 0 || isKept.includes(true, firstNew)) return undefined;
  return buildStack(before.to, before.anchor, group, before.chips);
}

function moveInto(bounds: Box, { to, anchor, box }: Stack, group: readonly ChipRequest[]): Stack {
  const x = Math.max(bounds.x, Math.min(box.x, bounds.x + bounds.width - box.width));
  const y = Math.max(bounds.y, Math.min(box.y, bounds.y + bounds.height - box.height));
  return buildStack(to, { ...anchor, x: anchor.x + x - box.x, y: anchor.y + y - box.y }, group);
}

/** The distances from its receiver that a stack tries. The larger ones pass the badge of votes or of a write. */
const DISTANCES = [0, 8, 16, 24, 32, 42];
const SHIFTS = [0, -16, 16, -32, 32, -48, 48, -64, 64];
/** The side that faces away from the other nodes is preferred by this many pixels. */
const OUTER_BONUS = 40;

/** Lists the places around the receiver for a stack of this many rows, the best one first. */
function listPlaces(
  layout: StageLayout,
  to: string,
  group: readonly ChipRequest[],
  rows = group.length,
): readonly Stack[] {
  const center = layout.places.get(to);
  if (center === undefined) return [];
  const [disc, body] = [discOf(layout, to, center), bodyOf(layout, to, center)];
  const height = rows * ROW - GAP;
  const outer = outerSideOf(layout, to, center) < 0 ? 'left' : 'right';
  const anchors: (Anchor & { readonly cost: number })[] = [];
  for (const away of DISTANCES) {
    for (let rise = -disc.height / 4; rise <= height + disc.height / 4; rise += 4) {
      const cost = away + Math.abs(rise - CHIP_HEIGHT / 2) / 2;
      const y = Math.round(center.y - rise);
      anchors.push(
        { side: 'left', x: disc.x - GAP - away, y, cost: cost + (outer === 'left' ? 0 : OUTER_BONUS) },
        { side: 'right', x: disc.x + disc.width + GAP + away, y, cost: cost + (outer === 'right' ? 0 : OUTER_BONUS) },
      );
    }
  }
  for (const shift of SHIFTS) {
    const [x, cost] = [center.x + shift, OUTER_BONUS + Math.abs(shift) / 2];
    const top = Math.min(body.y, badgeOf(layout, to, center)?.y ?? body.y);
    anchors.push(
      { side: 'below', x, y: Math.ceil(body.y + body.height + 2 * GAP), cost },
      { side: 'above', x, y: Math.floor(top - 2 * GAP - height), cost },
    );
  }
  return anchors
    .sort((one, other) => one.cost - other.cost)
    .map((anchor) => buildStack(to, anchor, group))
    .map((stack) => ({ ...stack, box: { ...stack.box, height } }));
}

function isNode({ nodes }: StageLayout, id: string): boolean {
  return nodes.some((node) => node.id === id);
}

/** A node with its timer, or a client. */
export function discOf(layout: StageLayout, id: string, center: Point): Box {
  const rim = layout.nodeRadius >= SMALL_RADIUS ? 11 : 8;
  return squareAround(center, isNode(layout, id) ? layout.nodeRadius + rim : CLIENT_RADIUS + 4);
}

/** The label of a node, or the name of a client. */
function wordsOf(layout: StageLayout, id: string, center: Point): Box | undefined {
  const node = layout.nodes.find((one) => one.id === id);
  if (node === undefined) return { ...discOf(layout, id, center), y: center.y + CLIENT_RADIUS, height: 22 };
  return layout.labels === 'none' ? undefined : labelBox(node, layout);
}

/** The widths of the badge with a candidate's votes, and of that with a leader's write. Long stacks are those of such nodes. */
const BADGE_WIDTH = { votes: 128, write: 152 };

/** The room for the badge on top of a node. */
function badgeOf(layout: StageLayout, id: string, center: Point, width = BADGE_WIDTH.votes): Box | undefined {
  if (!isNode(layout, id) || layout.nodeRadius < SMALL_RADIUS) return undefined;
  return topBadgeBox(center, layout.nodeRadius, width);
}

/** The disc, with the height of the words above or below it. */
function bodyOf(layout: StageLayout, id: string, center: Point): Box {
  const disc = discOf(layout, id, center);
  const words = wordsOf(layout, id, center) ?? disc;
  const y = Math.min(disc.y, words.y);
  return { ...disc, y, height: Math.max(disc.y + disc.height, words.y + words.height) - y };
}

/** Everything that a chip must leave in sight. */
function listObstacles(layout: StageLayout): readonly Box[] {
  return [
    ...(layout.covered ?? []),
    ...(layout.signs ?? []),
    ...layout.islands.flatMap((island) => titleBox(island) ?? []),
    ...[...layout.places].flatMap(([id, center]) =>
      [discOf, wordsOf, badgeOf].flatMap((partOf) => partOf(layout, id, center) ?? []),
    ),
  ];
}

/** Returns true if the box is clear of its receiver's badge, and nearer to that receiver than to any other. */
function isAtReceiver(layout: StageLayout, to: string, box: Box): boolean {
  const gapTo = (id: string, center: Point): number => measureGap(bodyOf(layout, id, center), box);
  const receiver = layout.places.get(to) ?? box;
  const badge = badgeOf(layout, to, receiver, BADGE_WIDTH.write);
  if (badge !== undefined && overlaps(badge, box)) return false;
  const own = Math.min(gapTo(to, receiver), badge === undefined ? Infinity : measureGap(badge, box));
  return [...layout.places].every(([id, center]) => id === to || gapTo(id, center) > own);
}

function measureGap(one: Box, other: Box): number {
  return Math.hypot(
    Math.max(0, one.x - other.x - other.width, other.x - one.x - one.width),
    Math.max(0, one.y - other.y - other.height, other.y - one.y - one.height),
  );
}

/** A stack stays on the island of its receiver. */
export function groundOf({ islands, box }: StageLayout, to: string): Box {
  return islands.find(({ nodes }) => nodes.includes(to)) ?? grow(box, 4);
}

/** Returns -1 if the receiver is left of the middle of the nodes around it, and otherwise 1. */
export function outerSideOf({ nodes, islands }: StageLayout, to: string, { x }: Point): number {
  const island = islands.find((one) => one.nodes.includes(to));
  const xs = nodes.filter(({ id }) => island?.nodes.includes(id) !== false).map((node) => node.x);
  return x < (Math.min(...xs) + Math.max(...xs)) / 2 - 1 ? -1 : 1;
}

function grow({ x, y, width, height }: Box, by: number): Box {
  return { x: x - by, y: y - by, width: width + 2 * by, height: height + 2 * by };
}

export function centerOf({ x, y, width, height }: Box): Point {
  return { x: x + width / 2, y: y + height / 2 };
}
