import { majorityOf } from '../../core/base/majority.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { hasStoppedTimers } from '../../core/run/world.ts';
import { obstacleOf } from '../../core/timeline/view/membership.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { canPass } from './network.ts';

/**
 * True if a majority of voters does not hear the leader, and elects another one by itself. They must all reach each other, so that the
 * most up-to-date one gets their votes: a voter that alone reaches a majority can be behind (§5.4.1).
 */
export function hasMajorityElsewhere(view: View, leader: NodeId): boolean {
  if (hasStoppedTimers(view.world)) return false;
  const apart = view.world.nodes.filter((id) => id !== leader && !canPass(view.world, leader, id));
  return apart.some((first) => {
    const configuration = view.nodes[first]?.configuration;
    if (configuration === undefined) return false;
    const { voters, outgoing } = configuration;
    const answers = (id: NodeId, asker: NodeId): boolean => obstacleOf(view, configuration, id, asker) === undefined;
    const group = apart.filter((id) => (voters.includes(id) || outgoing.includes(id)) && answers(id, first));
    const isWon = (ids: readonly NodeId[]): boolean =>
      ids.filter((id) => group.includes(id)).length >= majorityOf(ids.length);
    const isConnected = group.every((asker) => group.every((id) => answers(id, asker)));
    return isConnected && isWon(voters) && (outgoing.length === 0 || isWon(outgoing));
  });
}
