import { endOf, holds, termAt } from '../program/node-state.ts';
import { snapshotIn } from '../program/step.ts';
import { findConflict, lastOf, logAfter, logOf } from './logs.ts';
import { atDelivery, atRestart, atStep, deliveriesIn, type Situation } from './situation.ts';

/** The same situation, in a play whose set-up has left each node with a snapshot. */
export function afterSnapshots(situation: Situation): Situation {
  return {
    ...situation,
    words: `each node has a snapshot, and then ${situation.words}`,
    occursIn: (played) => {
      const setUp = played.steps.slice(0, played.setUpSteps);
      const logs = played.nodes.map((node) => logAfter(setUp.filter((step) => step.node === node)));
      return logs.every(({ base }) => base.index > 0) && situation.occursIn(played);
    },
  };
}

export const snapshotBeyondLog = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot that ends after its log',
  ({ node, rpc, before }, context) => rpc.term >= before.term && rpc.last.index > lastOf(node, context).index,
);

export const newerSnapshot = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot or its first chunk, and then a newer snapshot',
  ({ node, rpc, before }, { earlier }) =>
    rpc.term >= before.term &&
    deliveriesIn(earlier(node), 'snapshot').some((old) => old.rpc.last.index < rpc.last.index),
);

export const restartAfterInstall = atRestart(
  'a follower restarts after it has installed the snapshot of a leader',
  ({ node }, { earlier }) =>
    deliveriesIn(earlier(node), 'snapshot').length > 0 &&
    earlier(node).some(({ outputs }) => outputs.some(({ type }) => type === 'restore')),
);

export const ownSnapshotInsideLog = atStep(
  'the service of a follower makes a snapshot that ends before the last entry of the log',
  (step, context) => {
    const snapshot = snapshotIn(step);
    return snapshot !== undefined && step.before.role !== 'leader' && snapshot.index < lastOf(step.node, context).index;
  },
);

export const snapshotInsideLog = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot that ends with an entry that it has not committed, and its log has later ones',
  ({ node, rpc: { term, last }, before }, context) => {
    const log = logOf(node, context);
    return term >= before.term && before.commit < last.index && holds(log, last) && last.index < endOf(log).index;
  },
);

export const snapshotBeforeLaterTerm = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot that ends with an entry that it has not committed, and its next entry has a later term',
  ({ node, rpc: { term, last }, before }, context) => {
    const log = logOf(node, context);
    const isBeforeLaterTerm = (termAt(log, last.index + 1) ?? 0) > last.term;
    return term >= before.term && before.commit < last.index && holds(log, last) && isBeforeLaterTerm;
  },
);

export const repeatedSnapshot = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot that is no newer than its own, and it has committed later entries',
  ({ node, rpc: { term, last }, before }, context) =>
    term >= before.term && last.index < before.commit && last.index <= logOf(node, context).base.index,
);

export const appliedSnapshot = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot that is newer than its own, but it has committed later entries',
  ({ node, rpc: { term, last }, before }, context) =>
    term >= before.term && last.index < before.commit && last.index > logOf(node, context).base.index,
);

export const conflictingSnapshot = atDelivery(
  ['snapshot'],
  'a follower receives a snapshot whose last entry conflicts with its log, and that log has later entries',
  ({ node, rpc: { term, last }, before }, context) => {
    const log = logOf(node, context);
    return term >= before.term && findConflict(log, [last]) !== undefined && last.index < endOf(log).index;
  },
);

export const oldLeadersSnapshot = atDelivery(
  ['snapshot'],
  'a node receives a snapshot of an earlier term that ends after its log',
  ({ node, rpc, before }, context) => rpc.term < before.term && rpc.last.index > lastOf(node, context).index,
);

export const entriesInsideSnapshot = atDelivery(
  ['append'],
  'a follower receives entries from its leader that begin inside its snapshot',
  (
    {
      node,
      rpc: {
        term,
        entries: [first],
      },
      before,
    },
    context,
  ) => term === before.term && first !== undefined && first.index <= logOf(node, context).base.index,
);
