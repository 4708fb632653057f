import type { View } from '../../../../src/core/timeline/view/view.ts';

/** Converts the view to plain data, so that tests compare its content and not the internal layout of its lists. */
export function toPlainView(view: View): unknown {
  return {
    ...view,
    world: { ...view.world, cuts: [...view.world.cuts].sort() },
    nodes: Object.values(view.nodes).map((node) => ({
      ...node,
      log: node.log.toArray(),
      store: Object.fromEntries(node.store),
      overwritten: node.overwritten.toArray(),
      disk: { ...node.disk, log: node.disk.log.toArray() },
      diskCopy: node.diskCopy && { ...node.diskCopy, log: node.diskCopy.log.toArray() },
      unsynced: node.unsynced.map((disk) => ({ ...disk, log: disk.log.toArray() })),
      diskWrite: node.diskWrite === undefined ? undefined : { ...node.diskWrite, log: node.diskWrite.log.toArray() },
    })),
    messages: [...view.messages.values()],
    requests: view.requests.toArray(),
  };
}
