import type { MembershipChange } from './membership-change.ts';
import type { DiskId, NodeId } from './types.ts';

/** The nodes that a change names. */
export function nodesIn(change: MembershipChange): readonly NodeId[] {
  if (change.type === 'set-voters') return change.voters;
  return change.type === 'leave-joint' ? [] : [change.node];
}

/** Adds what a host knows about the nodes that the change names. `find` returns undefined for a node that it cannot reach. */
export function describeNodes(
  change: MembershipChange,
  find: (node: NodeId) => { readonly diskId: DiskId | undefined } | undefined,
): MembershipChange {
  const found = nodesIn(change).flatMap((node) => {
    const known = find(node);
    return known === undefined ? [] : [{ node, disk: known.diskId }];
  });
  const disks = found.flatMap(({ node, disk }) => (disk === undefined ? [] : [[node, disk] as const]));
  return {
    ...change,
    reachable: found.map(({ node }) => node),
    ...(disks.length > 0 && { disks: Object.fromEntries(disks) }),
  };
}
