import { majorityOf } from '../../core/base/majority.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { obstacleOf } from '../../core/timeline/view/membership.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { canPass } from './network.ts';

/** True if a voter behind a cut reaches a majority of voters that do not hear the leader either. They can elect another one. */
export function hasMajorityElsewhere(view: View, leader: NodeId): boolean {
  return view.world.nodes.some((candidate) => {
    const configuration = view.nodes[candidate]?.configuration;
    if (configuration === undefined) return false;
    const canVote = (id: NodeId): boolean =>
      id !== leader && !canPass(view.world, leader, id) && obstacleOf(view, configuration, id, candidate) === undefined;
    const isWon = (voters: readonly NodeId[]): boolean => voters.filter(canVote).length >= majorityOf(voters.length);
    const { voters, outgoing } = configuration;
    return (
      voters.includes(candidate) && canVote(candidate) && isWon(voters) && (outgoing.length === 0 || isWon(outgoing))
    );
  });
}
