import type { NodeId } from '../../../core/raft/types.ts';
import { endOf } from '../program/node-state.ts';
import { lastIndexIn } from '../program/rpc.ts';
import { rpcIn, type Step } from '../program/step.ts';
import { isOverwriting } from './appends.ts';
import { holdersOf, lastOf, logAfter } from './logs.ts';
import { atDelivery, atRestart, type Context, deliveriesIn, sentIn } from './situation.ts';
import { hasCampaigned, hasVoted, voteIn } from './votes.ts';

function isAskedByRival(node: NodeId, term: number, chosen: NodeId, { later }: Context): boolean {
  return deliveriesIn(later(node), 'vote').some((request) => request.term === term && request.from !== chosen);
}

export const restartInNewTerm = atRestart(
  'a node restarts in a term in which it has not voted, does not campaign for that term, and hears from a leader of an earlier term',
  ({ node, after }, { earlier, later }, start) =>
    !hasVoted(earlier(node), after.term) &&
    // A campaign at the start can bring a lost term back.
    !hasCampaigned([start, ...later(node)], after.term) &&
    deliveriesIn(later(node), 'append').some(({ term }) => term < after.term),
);

export const restartAfterVote = atRestart(
  'a node grants its vote and restarts, and then another candidate of that term asks it',
  ({ node, after: { term } }, context) => {
    const chosen = voteIn(context.earlier(node), term);
    return chosen !== undefined && isAskedByRival(node, term, chosen, context);
  },
);

export const restartAfterCampaign = atRestart(
  'a node votes for itself and restarts, and then another candidate of that term asks it',
  ({ node, after: { term } }, context) =>
    hasCampaigned(context.earlier(node), term) && isAskedByRival(node, term, node, context),
);

export const crashInSaveOfVote = atRestart(
  'a node that is free to vote crashes in the save after a RequestVote, and then another candidate of that term asks it',
  ({ node, isCutShort }, context) => {
    const steps = context.earlier(node);
    const request = deliveriesIn(steps, 'vote').at(-1);
    if (!isCutShort || request === undefined || request.term < request.before.term) return false;
    return !hasCampaigned(steps, request.term) && isAskedByRival(node, request.term, request.from, context);
  },
);

export const restartWithEntries = atRestart(
  'a follower restarts with committed entries, and asks for votes before a leader can send them again',
  ({ node, after }, context) => {
    const { index } = lastOf(node, context);
    const isCommitted = index > 0 && context.nodes.some((other) => context.stateOf(other).commit >= index);
    const next = context.later(node).find((step) => rpcIn(step)?.kind === 'append' || isAsking(step));
    return after.role !== 'leader' && isCommitted && next !== undefined && isAsking(next);
  },
);

function isAsking(step: Step): boolean {
  return sentIn([step], 'vote', 'pre-vote').length > 0;
}

export const crashInSaveOfEntries = atRestart(
  'a follower crashes in its first save after it has received a new entry',
  ({ node, isCutShort }, { earlier }) => {
    const steps = earlier(node);
    const saved =
      steps.map((step) => !step.isCutShort && step.outputs.some(({ type }) => type === 'save')).lastIndexOf(true) + 1;
    const { index } = endOf(logAfter(steps.slice(0, saved)));
    const appends = deliveriesIn(steps.slice(saved), 'append');
    return isCutShort && appends.some(({ rpc }) => rpc.entries.length > 0 && lastIndexIn(rpc) > index);
  },
);

export const restartAfterCommit = atRestart(
  'a leader restarts after it has committed an entry whose majority needs its own copy',
  ({ node, after }, context) => {
    const last = lastOf(node, context);
    return (
      after.role === 'leader' && after.commit >= last.index && holdersOf(last, context).length === context.majority
    );
  },
);

export const restartAfterRepair = atDelivery(
  ['append'],
  'a follower receives entries that replace some of its own, and then restarts',
  (append, context) =>
    isOverwriting(append, context) && context.later(append.node).some(({ input }) => input.type === 'start'),
);

export const restartWithUncommitted = atRestart(
  'a node restarts with an entry that only a minority has',
  ({ node }, context) => holdersOf(lastOf(node, context), context).length < context.majority,
);
