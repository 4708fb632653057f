import type { NodeId } from '../../../../core/raft/types.ts';
import { distance, type Point, REACH, type StageLayout, targetAt } from '../geometry.ts';
import { extendStroke, isLoop } from './stroke.ts';

/** An input of a pointer on the stage. Places are in the pixels of the layout. */
export type PointerInput =
  | { readonly type: 'down'; readonly at: Point; readonly isFinger: boolean }
  | { readonly type: 'move' | 'up'; readonly at: Point }
  /** Escape, a second finger, a menu, or the browser takes the touch to scroll the page. */
  | { readonly type: 'cancel' }
  /** The browser takes the touch, although the page has nothing to scroll. */
  | { readonly type: 'lost' };

export interface Surface {
  readonly layout: StageLayout;
  /** A `fixed` stage has no drags: that of a story, or of a frame without tools. */
  readonly kind: 'ring' | 'map' | 'fixed';
  /** True while the tool Partition is active. A finger then does not scroll. */
  readonly isCutting: boolean;
}

/** A node, or on the map the clients, on the way to another place. */
export interface Carry {
  readonly type: 'carry';
  /** The id of a node, or `clients`. */
  readonly actor: string;
  readonly at: Point;
}

export interface Stroke {
  readonly type: 'line' | 'loop';
  readonly points: readonly Point[];
}

/** `needs-tool`: a finger draws a loop, pulls a node or swipes up or down without Partition. */
export type Drag = Carry | Stroke | { readonly type: 'needs-tool' };

/** A pointer that is down. */
export interface Press {
  readonly from: Point;
  /** The actor that a drag would carry, and its place as seen from the pointer. Undefined if a drag would draw. */
  readonly held: { readonly actor: string; readonly offset: Point } | undefined;
  readonly needsTool: boolean;
  readonly points: readonly Point[];
  /** Undefined while the press can still be a click. */
  readonly drag: Drag | undefined;
}

/** The result of a drag. A press without one is a click, which the browser reports itself. */
export type Intent = Drag | { readonly type: 'select'; readonly node: NodeId };

export interface Reading {
  readonly press: Press | undefined;
  readonly intent?: Intent;
}

/** A pointer that moves this far from its press is dragged, in pixels. A carried node that hardly moves is still selected. */
const DRAG_DISTANCE = { carry: 6, stroke: 12 };

/** Reads one input of a pointer. `press` is that of the reading before. */
export function readPointer(press: Press | undefined, input: PointerInput, surface: Surface): Reading {
  if (input.type === 'cancel' || surface.kind === 'fixed') return { press: undefined };
  if (input.type === 'down') return { press: startPress(input.at, input.isFinger, surface) };
  if (press === undefined) return { press };
  if (input.type === 'lost') return { press: undefined, ...(press.needsTool && { intent: { type: 'needs-tool' } }) };
  const moved = movePress(press, input.at, surface);
  if (input.type === 'move') return { press: moved };
  const { drag } = moved;
  if (drag === undefined) return { press: undefined };
  const isClick = drag.type === 'carry' && surface.kind === 'ring' && isNearItsPlace(surface.layout, drag);
  return { press: undefined, intent: isClick ? { type: 'select', node: drag.actor } : drag };
}

/** Returns true if a carried node is within its own width of its place. */
export function isNearItsPlace({ places, nodeRadius }: StageLayout, { actor, at }: Carry): boolean {
  return distance(places.get(actor) ?? at, at) <= 2 * nodeRadius;
}

function startPress(from: Point, isFinger: boolean, { layout, kind, isCutting }: Surface): Press {
  const press = { from, needsTool: isFinger && !isCutting, points: [from], drag: undefined };
  if (kind === 'map') {
    const target = targetAt(layout, from, [], isFinger ? REACH.finger : REACH.mouse);
    const actor = target?.type === 'node' ? target.node : target?.type === 'client' ? 'clients' : undefined;
    return { ...press, held: actor === undefined ? undefined : { actor, offset: { x: 0, y: 0 } } };
  }
  // Only the circle counts, because on a phone a wider target would leave no gap in which a stroke can start.
  const node = layout.nodes.find((place) => distance(place, from) <= layout.nodeRadius);
  return { ...press, held: node && { actor: node.id, offset: { x: node.x - from.x, y: node.y - from.y } } };
}

function movePress(press: Press, to: Point, { kind, layout }: Surface): Press {
  const { from, held, needsTool } = press;
  const isDragged = press.drag !== undefined || distance(from, to) >= DRAG_DISTANCE[held ? 'carry' : 'stroke'];
  if (!isDragged) return press;
  if (held === undefined) {
    const points = extendStroke(press.points, to);
    if (!isLoop(points)) return { ...press, points, drag: { type: 'line', points } };
    return { ...press, points, drag: needsTool ? { type: 'needs-tool' } : { type: 'loop', points } };
  }
  const carry: Carry = { type: 'carry', actor: held.actor, at: { x: to.x + held.offset.x, y: to.y + held.offset.y } };
  if (kind === 'map' || !needsTool) return { ...press, drag: carry };
  // A finger that slips on a node still selects it.
  const hasLeft = press.drag?.type === 'needs-tool' || !isNearItsPlace(layout, carry);
  const home = layout.places.get(held.actor) ?? from;
  return { ...press, drag: hasLeft ? { type: 'needs-tool' } : { ...carry, at: home } };
}
