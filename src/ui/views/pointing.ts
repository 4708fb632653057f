import type { Target } from '../../learn/stories/picture.ts';
import type { NodeId } from '../../raft/types.ts';
import { lastIndexOf, type MessageView, type View } from '../../timeline/view/view.ts';

/** Undefined for a mark that is drawn as usual. */
export type Prominence = 'pointed' | 'dimmed' | undefined;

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

/** A node that holds a pointed entry, or is an end of a pointed message, is not dimmed. */
export function findNodeProminence(point: readonly Target[], view: View, id: NodeId): Prominence {
  const node = view.nodes[id];
  if (point.length === 0 || node === undefined) return undefined;
  if (isNodePointed(point, id)) return 'pointed';
  const isInvolved =
    findPointedIndexes(point, id).some((index) => index <= lastIndexOf(node)) ||
    view.messages.some(
      (message) => (message.from === id || message.to === id) && isMessagePointed(point, message, view.atUs),
    );
  return isInvolved ? undefined : 'dimmed';
}

/** For the entries from `first` to `last` in one log. The entries of a pointed node are not dimmed. */
export function findEntryProminence(point: readonly Target[], id: NodeId, first: number, last = first): Prominence {
  if (point.length === 0) return undefined;
  if (findPointedIndexes(point, id).some((index) => first <= index && index <= last)) return 'pointed';
  return isNodePointed(point, id) ? undefined : 'dimmed';
}
