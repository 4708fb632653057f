import type { NodeId } from '../../raft/types.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import { rulesIn } from '../../timeline/view/quorum.ts';
import type { View } from '../../timeline/view/view.ts';
import type { Turn } from '../../timeline/analysis/turns.ts';

/**
 * Returns the followers whose matchIndex a broken rule has kept from an earlier term, each with the lower index that it has confirmed in
 * this term. A reply at or below a kept value changes no view, so the replies are read from the timeline, back to the election.
 */
export function findKeptMatches(timeline: Timeline, turn: Turn, before: View): ReadonlyMap<NodeId, number> {
  const kept = new Map<NodeId, number>();
  const node = before.nodes[turn.node];
  if (node === undefined || rulesIn(before).matchIndexAfterElection(1) === 0) return kept;
  const matchOf = (peer: NodeId): number => node.progress[peer]?.matchIndex ?? 0;
  const doubted = new Map(
    Object.keys(node.progress)
      .filter((peer) => matchOf(peer) > 0)
      .map((peer) => [peer, 0]),
  );
  const received = new Set<string>();
  for (let index = turn.to - 1; doubted.size > 0; index -= 1) {
    const timed = timeline.at(index);
    if (timed === undefined) break;
    const { actor, event } = timed;
    if (actor === node.id) {
      if (event.type === 'became-leader') break;
      if (event.type === 'message-received' && doubted.has(event.from)) received.add(event.messageId);
      if (event.type !== 'progress-changed') continue;
      const confirmed = doubted.get(event.peer);
      if (event.matchIndex !== matchOf(event.peer)) doubted.delete(event.peer);
      else if (event.rule === 'match-index-reset' && confirmed !== undefined) kept.set(event.peer, confirmed);
    } else if (event.type === 'message-sent' && received.delete(event.messageId) && doubted.has(actor)) {
      const { message } = event;
      if (!('matchIndex' in message) || message.term !== node.term) continue;
      if (message.matchIndex >= matchOf(actor)) doubted.delete(actor);
      else doubted.set(actor, Math.max(doubted.get(actor) ?? 0, message.matchIndex));
    }
  }
  return kept;
}
