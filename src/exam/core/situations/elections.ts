import type { NodeId } from '../../../core/raft/types.ts';
import { holds } from '../program/node-state.ts';
import { fits, lastOf, logOf } from './logs.ts';
import { atDelivery, type Context, deliveriesIn, type Delivery, sentIn, type Situation } from './situation.ts';
import { hasCampaigned, hasNewerLog, hasVoted, isCandidate, voteIn, votersIn } from './votes.ts';

export const firstLeader: Situation = {
  ...atDelivery(['append'], 'a node hears from the winner of an election', ({ from, term }, { earlier }) =>
    hasCampaigned(earlier(from), term),
  ),
  includesRecovery: true,
};

export const lastingLeader = atDelivery(
  ['append'],
  'a follower hears from one leader for longer than an election timeout on its own clock',
  ({ node, term, step }, { earlier, electionMs }) => {
    const first = deliveriesIn(earlier(node), 'append').find((append) => append.term === term);
    return first !== undefined && step.clockMs - first.step.clockMs > electionMs;
  },
);

export const lostLeader = atDelivery(
  ['vote'],
  'a follower that no longer hears from its leader is asked for its vote by another node',
  ({ node, from, term }, { earlier, later }) => {
    const last = deliveriesIn(earlier(node), 'append').at(-1);
    if (last === undefined || last.from === from || last.term >= term) return false;
    return !deliveriesIn(later(node), 'append').some((append) => append.from === last.from);
  },
);

export const failedElections: Situation = {
  words: 'each node asks for votes, and none receives a vote',
  occursIn: ({ nodes, steps, setUpSteps }) => {
    const own = steps.slice(setUpSteps);
    const candidates = new Set(sentIn(own, 'vote').map(({ from }) => from));
    return candidates.size === nodes.length && !deliveriesIn(own, 'vote-reply').some(({ rpc }) => rpc.isGranted);
  },
};

/** If a candidate receives a vote of its term: itself, and the senders of all such votes until the script ends. */
function supportersAt(reply: Delivery<'vote-reply'>, context: Context): readonly NodeId[] {
  const { node, rpc, term, before, step } = reply;
  if (!rpc.isGranted || term !== before.term || !isCandidate(reply, context)) return [];
  return [node, ...votersIn([...context.earlier(node), step, ...context.later(node)], term)];
}

export const halfOfTheVotes = atDelivery(
  ['vote-reply'],
  'a candidate has the votes of exactly half of the nodes',
  (reply, context) => 2 * new Set(supportersAt(reply, context)).size === context.nodes.length,
);

export const repeatedVote = atDelivery(
  ['vote-reply'],
  'a candidate receives a vote again that would make a majority if it counted twice',
  (reply, context) => {
    const supporters = supportersAt(reply, context);
    return supporters.length >= context.majority && new Set(supporters).size < context.majority;
  },
);

export const oldVotes = atDelivery(
  ['vote-reply'],
  'a candidate receives granted votes of an earlier term that would make a majority',
  (reply, context) => {
    const { node, rpc, term, before, step } = reply;
    if (!rpc.isGranted || term >= before.term || !isCandidate(reply, context)) return false;
    const steps = [...context.earlier(node), step].filter((one) => one.before.term === before.term);
    const valid = new Set([node, ...votersIn(steps, before.term)]);
    return valid.size < context.majority && new Set([...valid, ...votersIn(steps, term)]).size >= context.majority;
  },
);

export const twoCandidates = atDelivery(
  ['vote'],
  'two candidates with up-to-date logs ask a node in one term, and one of them gets its vote',
  (request, context) => {
    const { node, from, term, before, step } = request;
    const earlier = context.earlier(node);
    return (
      term >= before.term &&
      deliveriesIn(earlier, 'vote').some((first) => first.term === term && first.from !== from) &&
      voteIn([...earlier, step, ...context.later(node)], term) !== undefined &&
      !hasNewerLog(request, context)
    );
  },
);

/** The candidate that the node has voted for, if that vote is its only reason to refuse the request. */
function findChosen(request: Delivery<'vote'>, context: Context): NodeId | undefined {
  const { node, from, term, before } = request;
  const chosen = term === before.term ? voteIn(context.earlier(node), term) : undefined;
  return chosen === from || hasNewerLog(request, context) ? undefined : chosen;
}

function hasHeardLeader({ node, term }: Delivery<'vote'>, { earlier }: Context): boolean {
  return deliveriesIn(earlier(node), 'append').some((append) => append.term === term);
}

/** Some leaders repeat a no-op in place of heartbeats. That entry would give the node a second reason to refuse. */
export const rivalAfterElection = atDelivery(
  ['vote'],
  'a node has voted for the winner and received its heartbeat, if it sends any without entries, and another candidate of that term with an up-to-date log asks it',
  (request, context) => {
    const chosen = findChosen(request, context);
    if (chosen === undefined) return false;
    const appends = sentIn(context.earlier(chosen), 'append').filter(
      ({ to, rpc }) => to === request.node && rpc.term === request.term,
    );
    return (
      appends.length > 0 && (hasHeardLeader(request, context) || appends.every(({ rpc }) => rpc.entries.length > 0))
    );
  },
);

export const rivalWhileBehind = atDelivery(
  ['vote'],
  'a node follows the leader that it has voted for but lacks its last entry, if there is one, and another candidate of that term asks it',
  (request, context) => {
    const leader = findChosen(request, context);
    if (leader === undefined || !hasHeardLeader(request, context)) return false;
    const last = lastOf(leader, context);
    return last.index === 0 || !holds(logOf(request.node, context), last);
  },
);

export const oldCandidate = atDelivery(
  ['vote'],
  'a node that has not voted in its term is asked by a candidate of an earlier term with an up-to-date log',
  (request, context) =>
    request.term < request.before.term &&
    !hasVoted(context.earlier(request.node), request.before.term) &&
    !hasNewerLog(request, context),
);

export const oldLeader = atDelivery(
  ['append'],
  'a node receives AppendEntries of an earlier term that fits its log',
  ({ node, rpc, before }, context) => rpc.term < before.term && fits(logOf(node, context), rpc.prev),
);

export const newerLeader = atDelivery(
  ['append'],
  'a leader receives AppendEntries of a later term',
  ({ term, before }) => before.role === 'leader' && term > before.term,
);

export const lostElection = atDelivery(
  ['append'],
  'a candidate receives AppendEntries of its own term',
  (append, context) => append.term === append.before.term && isCandidate(append, context),
);
