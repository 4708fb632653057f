import { createHash, randomUUID } from 'node:crypto';
import type { NodeId } from '../../../core/raft/types.ts';
import type { NodeDisk } from '../disk/node-disk.ts';

/** Gives an identity to a cluster whose identity records have version 1, as commit a315414 wrote them. Its disks have no names. */
export async function nameLegacyCluster(disk: NodeDisk, members: readonly NodeId[]): Promise<void> {
  const { identity, lastWrite } = disk;
  if (identity.disk !== undefined || identity.clusterId !== undefined) return;
  // Without a write the node has promised nothing, so its disk is as good as new.
  if (lastWrite < 0) await disk.setIdentity({ ...identity, disk: randomUUID() });
  else {
    const created = { members, disks: {} };
    await disk.setIdentity({ ...identity, clusterId: legacyClusterId(identity.cluster), created });
  }
}

/** All nodes of such a cluster compute the same identity from its name. */
export function legacyClusterId(cluster: string): string {
  return createHash('sha256').update(`cluster ${cluster}`).digest('hex').slice(0, 32);
}
