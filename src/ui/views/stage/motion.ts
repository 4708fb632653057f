import { type RefObject, useCallback, useEffect, useRef } from 'react';
import { isVoter } from '../../../raft/types.ts';
import { presentConfiguration } from '../../../timeline/membership.ts';
import type { MessageView, NodeView, View } from '../../../timeline/view.ts';
import type { DrawingContext } from '../../widgets/standalone-svg.ts';
import { useMedia, usePlaygroundStore, useScheduler } from '../../shell/hooks.ts';
import type { Point, Scene } from './geometry.ts';
import { createStamps, drawBurst, type DrawMark, drawMessage, flightOf, shapeOf } from './message-mark.ts';
import { createInk, type Ink } from '../../widgets/ink.ts';

/** The most messages drawn at once, the oldest first. */
const MAX_MARKS = 400;

/** The place where a message was drawn last. */
type MarkPlace = Point & { readonly messageId: string };

/**
 * Draws messages and timers on a canvas in every frame, and returns a function that gives the places of the messages. With
 * reduced motion they move in steps.
 */
export function useMotion(scene: Scene | undefined, canvas: RefObject<HTMLCanvasElement | null>) {
  const store = usePlaygroundStore();
  const scheduler = useScheduler();
  const isStepwise = useMedia('(prefers-reduced-motion: reduce)');
  const marks = useRef<readonly MarkPlace[]>([]);

  useEffect(() => {
    if (scene === undefined || canvas.current === null) return undefined;
    const motion = createMotion(canvas.current, scene);
    const stop = scheduler.add('draw', () => {
      const { view, shownUs, selection } = store.getState();
      const selected = selection?.type === 'message' ? selection.messageId : undefined;
      marks.current = motion.draw(view, shownUs, isStepwise, selected) ?? marks.current;
    });
    return () => {
      stop();
      motion.dispose();
    };
  }, [scene, store, scheduler, isStepwise, canvas]);

  return useCallback((): readonly MarkPlace[] => marks.current, []);
}

export interface Motion {
  /**
   * Draws a moment and returns the places of the messages, or undefined if that moment is drawn already. The message with the id
   * `selected` has a circle around it.
   */
  draw(view: View, nowUs: number, isStepwise: boolean, selected?: string): readonly MarkPlace[] | undefined;
  dispose(): void;
}

/** The space that timers and messages need around the centers of nodes, beyond the radius of a node, in pixels. */
const MARGIN = 24;

/** Places the canvas over the ring, inside its parent. Nothing else draws on it. */
export function createMotion(canvas: HTMLCanvasElement, scene: Scene): Motion {
  const context = canvas.getContext('2d');
  // Read once, because a read in every frame would force a layout. A new size is a new scene.
  const { clientWidth, clientHeight } = canvas.parentElement ?? document.body;
  const places = [...scene.places.values()];
  const margin = scene.nodeRadius + MARGIN;
  const [left, right] = extentOf(
    places.map(({ x }) => x),
    margin,
    clientWidth,
  );
  const [top, bottom] = extentOf(
    places.map(({ y }) => y),
    margin,
    clientHeight,
  );
  const [width, height] = [right - left, bottom - top];
  Object.assign(canvas.style, { left: `${left}px`, top: `${top}px`, width: `${width}px`, height: `${height}px` });
  let drawn: { view: View; nowUs: number; scale: number; selected: string | undefined } | undefined;
  let drawMark: DrawMark | undefined;
  const { ink, dispose } = createInk(canvas.parentElement ?? document.body, () => {
    drawn = undefined;
    drawMark = undefined;
  });
  let canvasScale: number | undefined;
  let isClear = true;
  return {
    draw(view, nowUs, isStepwise, selected) {
      const scale = devicePixelRatio;
      const isDrawn = drawn?.view === view && drawn.nowUs === nowUs && drawn.scale === scale;
      if (isDrawn && drawn?.selected === selected) return undefined;
      if (context === null) return [];
      drawn = { view, nowUs, scale, selected };
      if (canvasScale !== scale) {
        canvasScale = scale;
        drawMark = undefined;
        // This also clears the canvas.
        canvas.width = Math.round(width * scale);
        canvas.height = Math.round(height * scale);
        context.scale(scale, scale);
        context.translate(-left, -top);
      } else if (!isClear) {
        context.clearRect(left, top, width + 1, height + 1);
      }
      drawMark ??= createStamps(context, ink, scale);
      const moment = { view, scene, nowUs, isStepwise, ink };
      const hasTimers = drawTimers(context, moment);
      const marks = drawMessages(context, moment, drawMark, selected);
      isClear = !hasTimers && marks.length === 0;
      return marks;
    },
    dispose,
  };
}

/** Returns the smallest and the largest of these, with a margin, as whole pixels from 0 to `size`. */
function extentOf(values: readonly number[], margin: number, size: number): readonly [number, number] {
  return [
    Math.max(0, Math.floor(Math.min(...values) - margin)),
    Math.min(size, Math.ceil(Math.max(...values) + margin)),
  ];
}

interface DrawnMoment {
  readonly view: View;
  readonly scene: Scene;
  readonly nowUs: number;
  readonly isStepwise: boolean;
  readonly ink: Ink;
}

/** Draws the messages in flight, and returns their places. The message with the id `selected` has a circle around it. */
export function drawMessages(
  context: DrawingContext,
  { view, scene, nowUs, isStepwise, ink }: DrawnMoment,
  drawMark: DrawMark,
  selected?: string,
): readonly MarkPlace[] {
  const places: MarkPlace[] = [];
  for (const message of view.messages.values()) {
    if (places.length >= MAX_MARKS) break;
    const flight = flightOf(message, view.world, scene, isStepwise ? middleOfStep(message, nowUs) : nowUs);
    if (flight === undefined) continue;
    const { at } = flight;
    places.push({ messageId: message.messageId, x: at.x, y: at.y });
    if (flight.state === 'burst') {
      drawAt(context, at, () => drawBurst(context, isStepwise ? 0.4 : flight.share, ink));
      continue;
    }
    const isFaded = flight.state === 'flying' && flight.faded;
    drawMark(shapeOf(message.message), view.termHues, at, flight.angle, isFaded ? 0.4 : 1);
    if (message.messageId === selected) drawAt(context, at, () => drawSelection(context, ink));
  }
  return places;
}

/** Draws marks by their outlines, which saved pictures keep sharp at every size. */
export function createOutlines(context: DrawingContext, ink: Ink): DrawMark {
  return (shape, hues, at, angle, alpha) =>
    drawAt(context, at, () => {
      context.globalAlpha = alpha;
      drawMessage(context, shape, ink, hues, angle);
    });
}

function drawAt(context: DrawingContext, { x, y }: Point, draw: () => void): void {
  context.save();
  context.translate(x, y);
  draw();
  context.restore();
}

function drawSelection(context: DrawingContext, ink: Ink): void {
  context.strokeStyle = ink('var(--accent)');
  context.lineWidth = 2;
  context.beginPath();
  context.arc(0, 0, 16, 0, 2 * Math.PI);
  context.stroke();
}

/** With reduced motion a message moves in this many steps, and a timer in twice as many. */
const STEPS = 4;

function middleOfStep({ sentUs, dueUs }: MessageView, nowUs: number): number {
  if (nowUs >= dueUs) return nowUs;
  const stepUs = (dueUs - sentUs) / STEPS;
  return sentUs + (Math.floor((nowUs - sentUs) / stepUs) + 0.5) * stepUs;
}

/** The distance of an arc from its node, and its thickness, in pixels. */
const GAP = 6;
const THICKNESS = 2.5;

/** Draws an arc around each node: the rest of its election timeout, or of a leader's lease. Returns true if it drew any. */
export function drawTimers(context: DrawingContext, { view, scene, nowUs, isStepwise, ink }: DrawnMoment): boolean {
  let hasDrawn = false;
  context.strokeStyle = ink('var(--ink-soft)');
  context.lineWidth = THICKNESS;
  for (const { id, x, y } of scene.nodes) {
    const node = view.nodes[id];
    if (node === undefined || node.halted !== undefined || view.world.machines[id]?.status === 'down') continue;
    const left = timerLeft(view, node, nowUs);
    const shown = isStepwise ? Math.ceil(left * STEPS * 2) / (STEPS * 2) : left;
    if (shown <= 0) continue;
    context.beginPath();
    context.arc(x, y, scene.nodeRadius + GAP, -Math.PI / 2, (2 * shown - 0.5) * Math.PI);
    context.stroke();
    hasDrawn = true;
  }
  return hasDrawn;
}

function timerLeft(
  view: View,
  { id, role, lease, configuration, isRemoved, timerSetUs, deadlineUs }: NodeView,
  nowUs: number,
) {
  if (role === 'leader') {
    return lease.heldUntilUs === undefined ? 0 : shareLeft(lease.extendedUs, lease.heldUntilUs, nowUs);
  }
  // The timer of a node without a vote has no effect.
  const canVote = (isVoter(configuration, id) && !isRemoved) || presentConfiguration(view).voters.length === 0;
  return canVote ? shareLeft(timerSetUs, deadlineUs, nowUs) : 0;
}

/** Returns the rest of a timer, from 0 to 1. */
export function shareLeft(setUs: number, deadlineUs: number, nowUs: number): number {
  if (deadlineUs <= setUs) return 0;
  return Math.max(0, Math.min(1, (deadlineUs - nowUs) / (deadlineUs - setUs)));
}
