import type { NodeId } from '../../../../core/raft/types.ts';
import { distance, type Point, REACH, type StageLayout, targetAt } from '../geometry.ts';
import { extendStroke, isLoop } from './stroke.ts';

/** A mouse, a pen or one finger. */
export interface Pointer {
  readonly id: number;
  readonly type: 'mouse' | 'pen' | 'finger';
  /** False for a second finger. Each type has a primary pointer of its own. */
  readonly isPrimary: boolean;
}

/** An input on the stage. Places are in the pixels of the layout. */
export type PointerInput =
  | { readonly type: 'down' | 'move' | 'up'; readonly pointer: Pointer; readonly at: Point }
  /** The browser takes the pointer. `canScroll` is true if the page has anything to scroll. A finger without Partition then does that. */
  | { readonly type: 'lost'; readonly pointer: Pointer; readonly canScroll: boolean }
  /** Escape, or a menu. */
  | { readonly type: 'cancel' };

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

export type Drag =
  | Carry
  | Stroke
  /** A finger draws a loop, pulls a node or swipes up or down without Partition. */
  | { readonly type: 'needs-tool' }
  /** The browser took a pointer that needs no tool. */
  | { readonly type: 'interrupted' };

/** A pointer that is down. */
export interface Press {
  readonly pointer: Pointer;
  readonly from: Point;
  /** The actor that a drag would carry, and its place as seen from the pointer. Undefined if a drag would draw. */
  readonly held: { readonly actor: string; readonly offset: Point } | undefined;
  readonly needsTool: boolean;
  readonly points: readonly Point[];
  /** True once a carried node has been away from its place. */
  readonly hasLeft?: boolean;
  /** Undefined while the press can still be a click. */
  readonly drag: Drag | undefined;
}

/** The result of a drag. A press without one is a click, which the browser reports itself. */
export type Intent = Drag | { readonly type: 'select'; readonly node: NodeId };

export interface Reading {
  readonly press: Press | undefined;
  readonly intent?: Intent;
  readonly advice?: string;
}

/** A pointer that moves this far from its press is dragged, in pixels. A carried node that hardly moves is still selected. */
const DRAG_DISTANCE = { carry: 6, stroke: 12 };

/** Reads one input. Only the pointer that began a press can move or end it. `press` is that of the reading before. */
export function readPointer(press: Press | undefined, input: PointerInput, surface: Surface): Reading {
  if (input.type === 'cancel' || surface.kind === 'fixed') return { press: undefined };
  if (input.type === 'down') return { press: readDown(press, input.pointer, input.at, surface) };
  if (press?.pointer.id !== input.pointer.id) return { press };
  if (input.type === 'lost') {
    if (!press.needsTool) return { press: undefined, intent: { type: 'interrupted' } };
    return input.canScroll ? { press: undefined } : { press: undefined, intent: { type: 'needs-tool' } };
  }
  const moved = movePress(press, input.at, surface);
  if (input.type === 'move') return { press: moved };
  const { drag } = moved;
  if (drag === undefined) return { press: undefined };
  const isClick = drag.type === 'carry' && surface.kind === 'ring' && isNearItsPlace(surface.layout, drag);
  if (!isClick) return { press: undefined, intent: drag };
  // A loop that starts on a node carries it away and back.
  const advice = 'Nothing was cut. To draw a loop, start beside a node, not on it.';
  return { press: undefined, intent: { type: 'select', node: drag.actor }, ...(moved.hasLeft === true && { advice }) };
}

/** Returns true if a carried node is within its own width of its place. */
export function isNearItsPlace({ places, nodeRadius }: StageLayout, { actor, at }: Carry): boolean {
  return distance(places.get(actor) ?? at, at) <= 2 * nodeRadius;
}

/**
 * A palm touches the screen before or while a pen draws. So a touch is ignored while a pen or a mouse is down, and a press that is
 * no drag yet gives way to them. A second finger cancels the first, because the two are about to zoom the page.
 */
function readDown(press: Press | undefined, pointer: Pointer, at: Point, surface: Surface): Press | undefined {
  const isOtherType = press !== undefined && press.pointer.type !== pointer.type;
  if (isOtherType && (pointer.type === 'finger' || press.drag !== undefined)) return press;
  return pointer.isPrimary ? startPress(pointer, at, surface) : undefined;
}

function startPress(pointer: Pointer, from: Point, { layout, kind, isCutting }: Surface): Press {
  const isFinger = pointer.type === 'finger';
  const press = { pointer, from, needsTool: isFinger && !isCutting, points: [from], drag: undefined };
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
  const hasLeft = press.hasLeft === true || !isNearItsPlace(layout, carry);
  if (kind === 'map' || !needsTool) return { ...press, hasLeft, drag: carry };
  // A finger that slips on a node still selects it.
  const home = layout.places.get(held.actor) ?? from;
  return { ...press, hasLeft, drag: hasLeft ? { type: 'needs-tool' } : { ...carry, at: home } };
}
