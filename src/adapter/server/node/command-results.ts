import type { SnapshotRefusal, TransferRefusal } from '../../../core/raft/event.ts';
import type { MissingMajority } from '../../../core/raft/membership-change.ts';
import { assertUnreachable, type NodeId } from '../../../core/raft/types.ts';
import { describe } from '../../../core/timeline/describe/describe.ts';

/** Whether a leader has started a command. An accepted command is in its log, or continues without further requests. */
export type CommandResult<Reason> =
  | { readonly type: 'accepted' }
  | {
      readonly type: 'refused';
      readonly reason: Reason;
      readonly leader: NodeId | undefined;
      /** Set if a membership change is refused because voters do not answer. */
      readonly missing?: MissingMajority;
    };

export type SnapshotResult =
  | { readonly type: 'taken'; readonly index: number }
  | { readonly type: 'refused'; readonly reason: SnapshotRefusal | 'no-space' };

/** A real node also refuses a transfer that cannot end in time, because it accepts no writes meanwhile. */
export type TransferResult = CommandResult<TransferRefusal | 'target-not-ready'>;

export function transferRefusalMessage(reason: TransferRefusal | 'target-not-ready', from: NodeId, to: NodeId): string {
  if (reason === 'target-not-ready') {
    return `${from} stays the leader, because ${to} is not connected or needs a snapshot.`;
  }
  const event = { type: 'transfer-refused', to, reason, rule: 'transfer' } as const;
  return `${describe({ atUs: 0, actor: from, event }).text}.`;
}

export function snapshotRefusalMessage(reason: SnapshotRefusal | 'no-space', node: NodeId): string {
  switch (reason) {
    case 'nothing-new':
      return `${node} has applied nothing since its last snapshot.`;
    case 'not-applied':
      return `${node} has not applied its log up to that snapshot yet.`;
    case 'too-large':
      return `The snapshot of ${node} would be too large to send to other nodes.`;
    case 'no-members':
      return `${node} takes no snapshot, because it does not know the members of the cluster yet.`;
    case 'no-space':
      return `${node} takes no snapshot, because it may not fit on its disk. Free some space, or delete keys.`;
    default:
      return assertUnreachable(reason);
  }
}
