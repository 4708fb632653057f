import type { NodeId } from '../../../../core/raft/types.ts';
import type { Action } from '../../../../core/run/action.ts';
import { sideOf } from '../../../../core/run/links.ts';
import type { World } from '../../../../core/run/world.ts';
import { cutOff } from '../cut-off.ts';
import { distance, distanceToBox, distanceToSegment, type Island, type Point, type StageLayout } from '../geometry.ts';
import { joinSide } from './join-side.ts';
import { type Carry, type Drag, isNearItsPlace, type Stroke } from './read-pointer.ts';
import { encloses, splitAlong } from './stroke.ts';

/** The effect of a drag on the network if it ends now. The preview draws this, and the release performs it. */
export type Plan = Change | { readonly type: 'nothing'; readonly advice: string };

export type Change = { readonly actions: readonly Action[] } &
  /** `nodes` are those in the loop, or on the smaller side of the line. */
  (
    | { readonly type: 'line' | 'loop'; readonly nodes: readonly NodeId[] }
    | { readonly type: 'isolate'; readonly node: NodeId; readonly at: Point }
    | { readonly type: 'join'; readonly node: NodeId; readonly island: Island }
  );

const nothing = (advice: string): Plan => ({ type: 'nothing', advice });

/** Plans a stroke, or a carry on the ring. */
export function planDrag(drag: Drag, layout: StageLayout, world: World): Plan {
  if (drag.type === 'needs-tool') {
    return nothing('To partition the network with a finger, choose Partition first.');
  }
  if (drag.type === 'interrupted') return nothing('The browser interrupted the gesture, so nothing changed.');
  if (world.nodes.length === 1) return nothing('One node has no links to cut. Add a node first.');
  return drag.type === 'carry' ? planCarry(drag, layout, world) : planStroke(drag, layout, world);
}

/**
 * Returns what a release does. A gesture acts only if `shown`, the last preview, had the same actions. The exception is a line, because a
 * quick swipe can end before the page has drawn anything. But a stroke that was shown as a loop must not cut as a line.
 */
export function planRelease(plan: Plan, shown: Plan | undefined): Plan {
  if (plan.type === 'nothing' || (plan.type === 'line' && shown?.type !== 'loop')) return plan;
  const isShown = shown?.type === plan.type && JSON.stringify(shown.actions) === JSON.stringify(plan.actions);
  return isShown ? plan : nothing('Nothing changed. Wait until the preview shows what you want, and then release.');
}

function planStroke({ type, points }: Stroke, layout: StageLayout, world: World): Plan {
  const nodes = type === 'loop' ? listEnclosed(points, layout) : listSmallerSide(points, layout);
  // The nodes of a map stay in their places.
  const xOf = layout.signs && ((id: NodeId): number => layout.places.get(id)?.x ?? 0);
  const split = cutOff(world, nodes, xOf);
  if (split !== undefined) return { type, nodes, actions: [split] };
  if (nodes.length > 0 && nodes.length < world.nodes.length) {
    return nothing('These nodes are cut off already. Draw through a side to split it further.');
  }
  if (type === 'line') return nothing('Nothing was cut. Draw the line between the nodes, or a loop around some.');
  return nothing(
    // A line that doubles back counts as a loop.
    nodes.length === 0
      ? 'Nothing was cut. Draw a line that does not turn back, or a loop around some nodes.'
      : 'Nothing was cut. Draw the loop around some of the nodes, but not all.',
  );
}

function listEnclosed(points: readonly Point[], { nodes }: StageLayout): readonly NodeId[] {
  return nodes.filter((place) => encloses(points, place)).map(({ id }) => id);
}

function listSmallerSide(points: readonly Point[], layout: StageLayout): readonly NodeId[] {
  const [one, other] = splitAlong(layout, points) ?? [[], []];
  return one.length <= other.length ? one : other;
}

function planCarry(carry: Carry, layout: StageLayout, world: World): Plan {
  const { actor: node, at } = carry;
  const isAlone = sideOf(world, node).length === 1;
  const isSplit = layout.islands.length > 0;
  const stays = nothing(
    isAlone
      ? `${node} is cut off already. Drop it on another side to connect it.`
      : isSplit
        ? `Nothing changed. Drop ${node} on another side, or outside all sides.`
        : `Nothing was cut. Drop ${node} outside the ring, away from the others.`,
  );
  if (isNearItsPlace(layout, carry)) return stays;
  const island = findIsland(layout, at);
  if (island !== undefined) {
    return island.nodes.includes(node)
      ? stays
      : { type: 'join', node, island, actions: joinSide(world, node, island.nodes) };
  }
  const isAway = isSplit || isOutsideRing(layout, node, at);
  return isAway && !isAlone ? { type: 'isolate', node, at, actions: [{ type: 'isolate', node }] } : stays;
}

/** The gap between two islands belongs to the nearer one, so that a drop on the border isolates nothing. */
function findIsland({ islands }: StageLayout, at: Point): Island | undefined {
  const isAmong =
    islands.some(({ x, y }) => x <= at.x && y <= at.y) &&
    islands.some(({ x, y, width, height }) => x + width >= at.x && y + height >= at.y);
  return isAmong ? islands.toSorted((one, other) => distanceToBox(at, one) - distanceToBox(at, other))[0] : undefined;
}

/** The node has to clear the outline of the ring, and must not touch another node. */
function isOutsideRing({ nodes, nodeRadius }: StageLayout, node: NodeId, at: Point): boolean {
  const isClear = nodes.every(
    (place, position) =>
      distanceToSegment(at, place, nodes.at(position - 1) ?? place) > nodeRadius &&
      (place.id === node || distance(at, place) > 2 * nodeRadius),
  );
  return isClear && !encloses(nodes, at);
}
