import type { NodeId } from '../../../core/raft/types.ts';
import { snapshotIn } from '../program/step.ts';
import { commitToldTo, lastOf } from './logs.ts';
import { atDelivery, atRestart, atStep, type Context, deliveriesIn } from './situation.ts';

/** The last index that the service of the node has got. */
function appliedBy(node: NodeId, { earlier }: Context): number {
  const outputs = earlier(node).flatMap((step) => step.outputs);
  return outputs.filter((output) => output.type === 'apply' || output.type === 'restore').at(-1)?.index ?? 0;
}

/** The last indexes of the snapshots that have reached the node, but not its held service. */
function waitingSnapshotsOf(node: NodeId, context: Context): readonly number[] {
  const applied = appliedBy(node, context);
  return deliveriesIn(context.earlier(node), 'snapshot')
    .filter(({ step, rpc }) => step.wasServiceHeld === true && rpc.last.index > applied)
    .map(({ rpc }) => rpc.last.index);
}

function hasWaitingEntries(node: NodeId, context: Context): boolean {
  return Math.min(commitToldTo(node, context), lastOf(node, context).index) > appliedBy(node, context);
}

export const entriesWaiting = atStep(
  'the service of a node is held while further committed entries wait for it',
  ({ node, wasServiceHeld }, context) => wasServiceHeld === true && hasWaitingEntries(node, context),
);

export const lateSnapshotCall = atStep(
  'a held service makes a snapshot after a newer one from the leader has reached its node',
  (step, context) => {
    const own = snapshotIn(step);
    return own !== undefined && waitingSnapshotsOf(step.node, context).some((index) => index > own.index);
  },
);

export const snapshotAfterCall = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot after its held service has made an older one',
  ({ node, rpc, step }, { earlier }) =>
    step.wasServiceHeld === true &&
    earlier(node).some((own) => own.wasServiceHeld === true && (snapshotIn(own)?.index ?? Infinity) < rpc.last.index),
);

export const snapshotDuringBatch = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot while committed entries wait for its held service',
  ({ node, step }, context) =>
    step.wasServiceHeld === true && waitingSnapshotsOf(node, context).length === 0 && hasWaitingEntries(node, context),
);

export const secondSnapshotWaiting = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot while an older one waits for its held service',
  ({ node, rpc }, context) => waitingSnapshotsOf(node, context).some((index) => index < rpc.last.index),
);

export const restartWithSnapshotWaiting = atRestart(
  'a follower restarts while a snapshot waits for its held service',
  ({ node }, context) => waitingSnapshotsOf(node, context).length > 0,
);
