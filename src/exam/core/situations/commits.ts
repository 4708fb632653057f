import type { LogPlace } from '../../../core/raft/types.ts';
import { entryAt } from '../program/node-state.ts';
import { lastIndexIn } from '../program/rpc.ts';
import type { Step } from '../program/step.ts';
import { acknowledgedBy, commitToldTo, findConflict, fits, holdersOf, lastOf, logOf, reachOf } from './logs.ts';
import { atDelivery, atStep, type Context, deliveriesIn, type Delivery } from './situation.ts';

/** The last entry that a reply of the current term acknowledges to a leader, unless the leader has committed it already. */
function findAcknowledged(reply: Delivery<'append-reply'>, context: Context): LogPlace | undefined {
  const { node, term, before } = reply;
  if (before.role !== 'leader' || term !== before.term) return undefined;
  const index = acknowledgedBy(reply, context);
  return index > before.commit ? entryAt(logOf(node, context), index) : undefined;
}

/** The entry of the write, if the step gives one to a leader. */
function findWritten({ node, input, before }: Step, context: Context): LogPlace | undefined {
  if (input.type !== 'propose' || before.role !== 'leader') return undefined;
  return { index: lastOf(node, context).index + 1, term: before.term };
}

export const writeOnAllNodes = atStep('a leader takes a write, and its entry reaches all nodes', (step, context) => {
  const entry = findWritten(step, context);
  return entry !== undefined && new Set([step.node, ...reachOf(entry, context)]).size === context.nodes.length;
});

export const bareMajority = atStep(
  'a leader takes a write, and its entry reaches only a bare majority',
  (step, context) => {
    const entry = findWritten(step, context);
    return entry !== undefined && new Set([step.node, ...reachOf(entry, context)]).size === context.majority;
  },
);

export const minority = atDelivery(
  ['append-reply'],
  'a leader receives an acknowledgement of an entry that reaches only a minority',
  (reply, context) => {
    const entry = findAcknowledged(reply, context);
    return entry !== undefined && reachOf(entry, context).size < context.majority;
  },
);

export const lateReply = atDelivery(
  ['append-reply'],
  'a leader receives an acknowledgement of an entry after it has taken a further write, which reaches no follower',
  (reply, context) =>
    findAcknowledged(reply, context) !== undefined && reachOf(lastOf(reply.node, context), context).size === 1,
);

/** The leader has an entry of its term that lacks a majority, unless it counts these replies. */
function wouldCommitWith(
  replies: readonly Delivery<'append-reply'>[],
  { node, before }: Step,
  context: Context,
): boolean {
  return logOf(node, context).entries.some((entry) => {
    if (entry.term !== before.term) return false;
    const holders = holdersOf(entry, context);
    if (holders.length >= context.majority) return false;
    const others = replies.filter((reply) => acknowledgedBy(reply, context) >= entry.index).map(({ from }) => from);
    return new Set([...holders, ...others]).size >= context.majority;
  });
}

export const oldProgress = atDelivery(
  ['append-reply'],
  'a node leads again, and the acknowledgements from its earlier term would make a majority for a new entry',
  ({ node, rpc, before, step }, context) => {
    if (before.role !== 'leader' || !rpc.isSuccess) return false;
    const old = deliveriesIn(
      context.earlier(node).filter((one) => one.before.term < before.term),
      'append-reply',
    );
    return old.length > 0 && wouldCommitWith(old, step, context);
  },
);

export const oldReply = atDelivery(
  ['append-reply'],
  'a leader receives an acknowledgement of an earlier term that would make a majority for a new entry',
  (reply, context) =>
    reply.before.role === 'leader' && reply.term < reply.before.term && wouldCommitWith([reply], reply.step, context),
);

export const oldEntryOnMajority = atDelivery(
  ['append-reply'],
  'a leader receives an acknowledgement of an uncommitted entry of an earlier term, which a majority has',
  (reply, context) => {
    const entry = findAcknowledged(reply, context);
    return entry !== undefined && entry.term < reply.term && holdersOf(entry, context).length >= context.majority;
  },
);

export const commitBeyondMessage = atDelivery(
  ['append'],
  'a follower receives AppendEntries that fits its log and ends before a conflicting entry, with a leaderCommit that covers that entry',
  ({ node, from, rpc, before }, context) => {
    const { commit = 0 } = rpc;
    if (rpc.term < before.term || commit <= lastIndexIn(rpc)) return false;
    const log = logOf(node, context);
    const index = findConflict(log, logOf(from, context).entries)?.index ?? Infinity;
    return fits(log, rpc.prev) && lastIndexIn(rpc) < index && index <= commit;
  },
);

export const oldLeaderCommit = atDelivery(
  ['append'],
  'a follower whose last entry only a minority has receives a lower leaderCommit than before',
  ({ node, rpc, before }, context) =>
    rpc.term === before.term &&
    (rpc.commit ?? 0) < commitToldTo(node, context) &&
    holdersOf(lastOf(node, context), context).length < context.majority,
);

export const uncommittedAtElection = atStep(
  'a node is elected with an entry that a majority has, and has not been told that it is committed',
  ({ node, before, after }, context) => {
    if (before.role === 'leader' || after.role !== 'leader') return false;
    const last = lastOf(node, context);
    return last.index > commitToldTo(node, context) && holdersOf(last, context).length >= context.majority;
  },
);
