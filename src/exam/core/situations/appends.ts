import type { LogPlace } from '../../../core/raft/types.ts';
import { endOf, entryAt, holds } from '../program/node-state.ts';
import { lastIndexIn } from '../program/rpc.ts';
import { findConflict, fits, lastOf, logOf } from './logs.ts';
import { atDelivery, type Context, deliveriesIn, type Delivery } from './situation.ts';

export const missingEntries = atDelivery(
  ['append'],
  'a new leader reaches a follower that lacks several entries of an earlier term',
  ({ node, from, term, before }, context) => {
    const second = entryAt(logOf(from, context), lastOf(node, context).index + 2);
    return term >= before.term && second !== undefined && second.term < term;
  },
);

/** The first entry of a current leader that conflicts with the log of the receiver. */
function findLeadersConflict({ node, from, term, before }: Delivery<'append'>, context: Context): LogPlace | undefined {
  return term < before.term ? undefined : findConflict(logOf(node, context), logOf(from, context).entries);
}

export const inheritedConflict = atDelivery(
  ['append'],
  'a leader reaches a follower whose log conflicts with entries that the leader had before its election',
  (append, context) => (findLeadersConflict(append, context)?.term ?? Infinity) < append.term,
);

export const conflictOfSeveralTerms = atDelivery(
  ['append'],
  'a leader reaches a follower whose conflicting entries are of three terms',
  (append, context) => {
    const conflict = findLeadersConflict(append, context);
    if (conflict === undefined) return false;
    const stale = logOf(append.node, context).entries.filter(({ index }) => index >= conflict.index);
    return new Set(stale.map(({ term }) => term)).size >= 3;
  },
);

/** The receiver must replace one of its entries. */
export function isOverwriting({ node, rpc, before }: Delivery<'append'>, context: Context): boolean {
  if (rpc.term < before.term || rpc.entries.length === 0) return false;
  const log = logOf(node, context);
  return fits(log, rpc.prev) && findConflict(log, rpc.entries) !== undefined;
}

export const entriesAfterConflict = atDelivery(
  ['append'],
  'a follower receives conflicting entries that end before its log does, and is later asked for its vote',
  (append, context) =>
    isOverwriting(append, context) &&
    lastIndexIn(append.rpc) < lastOf(append.node, context).index &&
    deliveriesIn(context.later(append.node), 'vote', 'pre-vote').length > 0,
);

export const overtakenEntries = atDelivery(
  ['append'],
  'a follower receives entries from its leader that it has already, and its log has later ones',
  ({ node, rpc, before }, context) => {
    const last = rpc.entries.at(-1);
    if (rpc.term !== before.term || last === undefined) return false;
    const log = logOf(node, context);
    return holds(log, last) && last.index < endOf(log).index;
  },
);

export const repeatedEntries = atDelivery(
  ['append'],
  'a follower receives the same entries twice, and they fit its log',
  ({ node, rpc, before }, context) =>
    rpc.term === before.term &&
    rpc.entries.length > 0 &&
    fits(logOf(node, context), rpc.prev) &&
    deliveriesIn(context.earlier(node), 'append').some(
      ({ rpc: first }) =>
        first.term === rpc.term && first.prev?.index === rpc.prev?.index && lastIndexIn(first) === lastIndexIn(rpc),
    ),
);
