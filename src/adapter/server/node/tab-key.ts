import { createHmac } from 'node:crypto';
import type { NodeId } from '../../../core/raft/types.ts';

/** The key with which a tab of a hosted cluster runs its node. Every node can check it, and the invitation does not reveal it. */
export function deriveTabKey(peerSecret: string, node: NodeId): string {
  return createHmac('sha256', peerSecret).update(`tab ${node}`).digest('hex').slice(0, 32);
}
