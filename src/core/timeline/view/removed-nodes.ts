import { majorityOf } from '../../base/majority.ts';
import { membersOf, type NodeId } from '../../raft/types.ts';
import { lacksCommitted } from './membership.ts';
import { nodesOf } from './selectors.ts';
import type { View } from './view.ts';

/**
 * Returns true if the removal of a node is committed, and no later configuration has added it again. False while that is in doubt.
 *
 * A configuration counts as soon as it is in a log (thesis §4.1), so the committed one does not decide alone. But while a majority
 * holds the last committed entry, each future leader is among its holders (§5.4). If none of them counts the node, no quorum needs it.
 */
export function isSurelyRemoved(view: View, id: NodeId): boolean {
  const { committedConfiguration: committed } = view;
  if (committed?.removed?.includes(id) !== true) return false;
  const { voters } = committed.configuration;
  const holders = nodesOf(view).filter((node) => !lacksCommitted(view, node));
  return (
    holders.filter((node) => voters.includes(node.id)).length >= majorityOf(voters.length) &&
    holders.every(({ configuration }) => !membersOf(configuration).includes(id))
  );
}
