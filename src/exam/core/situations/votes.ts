import type { NodeId } from '../../../core/raft/types.ts';
import type { Step } from '../program/step.ts';
import { isNewer } from '../rules/known-entries.ts';
import { lastOf } from './logs.ts';
import { type Context, deliveriesIn, type Delivery, sentIn } from './situation.ts';

// The votes that messages show. `steps` are those of one node.

export function hasCampaigned(steps: readonly Step[], term: number): boolean {
  return sentIn(steps, 'vote').some(({ rpc }) => rpc.term === term);
}

/** The other node that has got its vote in the term. */
export function voteIn(steps: readonly Step[], term: number): NodeId | undefined {
  return sentIn(steps, 'vote-reply').find(({ rpc, request }) => rpc.isGranted && (request ?? rpc).term === term)?.to;
}

export function hasVoted(steps: readonly Step[], term: number): boolean {
  return hasCampaigned(steps, term) || voteIn(steps, term) !== undefined;
}

/** The senders of the votes of that term that have reached it, once for each delivery. */
export function votersIn(steps: readonly Step[], term: number): readonly NodeId[] {
  return deliveriesIn(steps, 'vote-reply')
    .filter((reply) => reply.rpc.isGranted && reply.term === term)
    .map(({ from }) => from);
}

/** The node has asked for votes in its term, and knows of no winner. */
export function isCandidate({ node, before }: Pick<Step, 'node' | 'before'>, { earlier }: Context): boolean {
  if (before.role === 'leader') return false;
  const steps = earlier(node);
  return hasCampaigned(steps, before.term) && !deliveriesIn(steps, 'append').some(({ term }) => term === before.term);
}

/** Neither its term nor its vote is a reason to refuse the request. */
export function isFreeToVote({ node, before, term }: Delivery<'vote' | 'pre-vote'>, { earlier }: Context): boolean {
  return term > before.term || (term === before.term && !hasVoted(earlier(node), term));
}

/** The log of the receiver is more up to date than that of the sender (§5.4.1). */
export function hasNewerLog({ node, from }: Pick<Delivery<'vote'>, 'node' | 'from'>, context: Context): boolean {
  return isNewer(lastOf(node, context), lastOf(from, context));
}
