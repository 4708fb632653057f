import type { Target } from '../../learn/stories/picture.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { MessageView } from '../../core/timeline/view/view.ts';

/** The corners of the arrow that points, in a square of size 1. Its tip is at the origin, and it points up and to the left. */
export const POINTER_OUTLINE = [
  [0, 0],
  [0.86, 0.2],
  [0.63, 0.39],
  [1, 0.76],
  [0.76, 1],
  [0.39, 0.63],
  [0.2, 0.86],
] as const;

export function isNodePointed(point: readonly Target[], id: NodeId): boolean {
  return point.some((target) => target.type === 'node' && target.node === id);
}

/** A view keeps lost messages for a while. They are no longer on their way, so nothing points at them. */
export function isMessagePointed(point: readonly Target[], sent: MessageView, nowUs: number): boolean {
  const { message, from, to, delivery, dueUs } = sent;
  if (delivery !== 'sent' && dueUs < nowUs) return false;
  return point.some(
    (target) =>
      target.type === 'message' &&
      target.messageType === message.type &&
      (target.from ?? from) === from &&
      (target.to ?? to) === to,
  );
}

/** The indexes of the entries that are pointed at in the log of a node. */
export function findPointedIndexes(point: readonly Target[], id: NodeId): readonly number[] {
  return point.flatMap((target) =>
    target.type === 'entry' && target.nodes?.includes(id) !== false ? target.index : [],
  );
}
