import type { NodeId } from '../../../core/raft/types.ts';

export function describeEmptyDisk(id: NodeId, cluster: string): string {
  return `${id} came back with an empty disk, ${describeEffect(cluster)}. Run whitewater member replace ${id} to re-admit it.`;
}

export function describeReplacedDisk(id: NodeId, cluster: string): string {
  return `${id} came back with a disk that was replaced, ${describeEffect(cluster)}. Start it with its latest disk, or run whitewater member replace ${id} to re-admit it with this one.`;
}

function describeEffect(cluster: string): string {
  return `so it neither votes nor counts in cluster ${JSON.stringify(cluster)}`;
}
