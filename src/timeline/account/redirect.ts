import type { NodeId } from '../../raft/types.ts';
import type { RequestView } from '../view/view.ts';
import { isRunning } from './network.ts';
import { findTrailOf } from './request-entry.ts';
import type { Situation } from './situation.ts';

/** The client asked a follower, which names its leader instead of taking the request (§8). */
export interface Redirect {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** Finds the redirect of a write: from the moment at which it travels to the follower, for as long as the client asks that leader. */
export function findRedirect(situation: Situation, request: RequestView): Redirect | undefined {
  const { view, config, origin } = situation;
  if (origin !== 'simulator' || config.forwarding === true) return undefined;
  const attempts = findTrailOf(situation, request)?.attempts ?? [];
  const [previous, last] = [attempts.at(-2), attempts.at(-1)];
  const asked = view.nodes[last?.node ?? ''];
  if (asked === undefined) return undefined;
  if (asked.role === 'leader') {
    const isPointed = previous?.leader === asked.id && view.nodes[previous.node]?.role !== 'leader';
    return isPointed ? { from: previous.node, to: asked.id } : undefined;
  }
  if (asked.leader === undefined || !isRunning(view, asked)) return undefined;
  const isUnderWay = view.messages.some(({ from, to, delivery, message }) => {
    if (delivery !== 'sent' || !('requestId' in message) || message.requestId !== request.requestId) return false;
    if (message.type !== 'client-reply') return to === asked.id;
    return from === asked.id && message.outcome.type === 'not-leader' && message.outcome.leader === asked.leader;
  });
  return isUnderWay ? { from: asked.id, to: asked.leader } : undefined;
}
