import type { NodeId } from '../../raft/types.ts';
import { findConfiguration, obstacleOf, workingLeader } from './membership.ts';
import { isQuorum, rulesIn, tallyVoters } from './quorum.ts';
import type { Leadership, View } from './view.ts';

/** Whether a leader reaches its quorum. If not: whether any node does, and whether such a node campaigns. */
export function findLeadership(view: Pick<View, 'nodes' | 'world' | 'sabotages'>): Leadership['state'] {
  const configuration = findConfiguration(view);
  if (configuration.voters.length === 0) return 'waiting';
  const answers = (id: NodeId, asker: NodeId): boolean => obstacleOf(view, configuration, id, asker) === undefined;
  const reachesQuorum = (asker: NodeId, maxTerm = Infinity): boolean =>
    isQuorum(
      tallyVoters(rulesIn(view), configuration, (id) => answers(id, asker) && (view.nodes[id]?.term ?? 0) <= maxTerm),
    );
  const leader = workingLeader(view);
  // Nodes in a higher term reject its entries.
  if (leader !== undefined && reachesQuorum(leader.id, leader.term)) return 'leader';
  const electable = [...configuration.outgoing, ...configuration.voters].filter(
    (id) => answers(id, id) && reachesQuorum(id),
  );
  if (electable.length === 0) return 'no-quorum';
  return electable.some((id) => view.nodes[id]?.role.endsWith('candidate')) ? 'electing' : 'waiting';
}
