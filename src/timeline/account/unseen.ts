import type { NodeId } from '../../raft/types.ts';
import { isUnreported, presentConfiguration } from '../view/membership.ts';
import { runningAmong } from './network.ts';
import { findQuorumLoss, type QuorumLoss } from './quorum-loss.ts';
import type { Situation } from './situation.ts';

/** The page cannot tell whether a real cluster works, because it lacks the state of some nodes. */
export interface Unseen {
  readonly type: 'unseen';
  readonly nodes: readonly NodeId[];
  /** The node that a visible voter takes for the leader. */
  readonly leader: NodeId | undefined;
  /** Set if there is no such node, and the visible voters are too few. */
  readonly loss: QuorumLoss | undefined;
}

/** Returns true for a real node that has not reported yet, or that the page cannot reach. It may well be running. */
export function isUnseen({ view, origin }: Pick<Situation, 'view' | 'origin'>, id: NodeId): boolean {
  const machine = view.world.machines[id];
  if (origin !== 'real' || machine === undefined) return false;
  return machine.status === 'down' ? machine.failure !== undefined : isUnreported(view, presentConfiguration(view), id);
}

/** Call it while no visible leader has a visible majority. Undefined if the visible nodes are about to elect one. */
export function findUnseen(situation: Situation): Unseen | undefined {
  const { view } = situation;
  const { voters } = presentConfiguration(view);
  const nodes = voters.filter((id) => isUnseen(situation, id));
  if (nodes.length === 0) return undefined;
  const witness = runningAmong(view, voters).find(
    ({ role, leader = '' }) => role === 'follower' && nodes.includes(leader),
  );
  const loss = witness === undefined ? findQuorumLoss(situation) : undefined;
  return (witness ?? loss) === undefined ? undefined : { type: 'unseen', nodes, leader: witness?.leader, loss };
}
