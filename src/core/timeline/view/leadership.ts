import { type Configuration, isVoter, type NodeId } from '../../raft/types.ts';
import { isOutOfSight } from './contact.ts';
import {
  findConfiguration,
  findForemost,
  isUnreported,
  lacksCommitted,
  obstacleOf,
  workingLeader,
} from './membership.ts';
import { isQuorum, rulesIn, tallyVoters } from './quorum.ts';
import { type Leadership, tellsLog, type View } from './view.ts';

/**
 * Whether a leader reaches its quorum. If not: whether any node does, and whether such a node campaigns.
 *
 * A real node that is out of sight may run or not, so each answer must hold either way. `leader` counts only the nodes in sight. The
 * states without a leader count the others as running. Between them is `unknown`: a leader has its quorum if those nodes run. That
 * leader is in sight, or it is one of them, and then only its own followers in sight count for it.
 *
 * A leader counts by its own configuration. So does a node that may be elected. If it must first get entries from another, it also
 * needs a quorum of the cluster's configuration. A node that knows no members starts no election.
 */
export function findLeadership(view: Pick<View, 'nodes' | 'world' | 'sabotages' | 'committed'>): Leadership['state'] {
  const present = findConfiguration(view);
  if (present.voters.length === 0) {
    if (areAllVotersDown(view)) return 'no-quorum';
    return isAllUnheard(view) ? 'unknown' : 'waiting';
  }
  const newest = workingLeader(view);
  const leader = newest !== undefined && isOutOfSight(view, newest.id) ? undefined : newest;
  const configurationFor = (id: NodeId): Configuration => {
    const node = view.nodes[id];
    if (node === undefined || node.configuration === present || node.configuration.voters.length === 0) return present;
    return node === leader || (tellsLog(node) && !lacksCommitted(view, node)) ? node.configuration : present;
  };
  const isHidden = (id: NodeId): boolean => isOutOfSight(view, id);
  const mayAnswer = (id: NodeId, asker: NodeId): boolean => {
    const obstacle = obstacleOf(view, configurationFor(asker), id, asker);
    return obstacle === undefined || (obstacle === 'unreachable' && isHidden(id));
  };
  const reachesQuorum = (asker: NodeId, counts: (id: NodeId) => boolean = () => true): boolean =>
    isQuorum(tallyVoters(rulesIn(view), configurationFor(asker), (id) => mayAnswer(id, asker) && counts(id)));
  if (leader !== undefined) {
    // Nodes in a higher term reject its entries.
    const accepts = (id: NodeId): boolean => (view.nodes[id]?.term ?? 0) <= leader.term;
    if (reachesQuorum(leader.id, (id) => accepts(id) && !isHidden(id))) return 'leader';
    if (reachesQuorum(leader.id, accepts)) return 'unknown';
  }
  const reachesOwnQuorum = (id: NodeId): boolean => {
    const node = view.nodes[id];
    if (node === undefined || !tellsLog(node) || isHidden(id) || isUnreported(view, present, id)) return true;
    return isQuorum(tallyVoters(rulesIn(view), node.configuration, (voter) => mayAnswer(voter, id)));
  };
  // Each test asks all voters, so the searches end at their first node, and test the cheap conditions first.
  const known = [...new Set([...present.outgoing, ...present.voters, ...view.world.nodes])];
  const isElectable = (id: NodeId): boolean =>
    isVoter(configurationFor(id), id) && mayAnswer(id, id) && reachesQuorum(id) && reachesOwnQuorum(id);
  if (!known.some(isElectable)) {
    // Only a node that runs and is in sight can tell the page of a revival or a heal.
    const isHeard = (id: NodeId): boolean => view.world.machines[id]?.status === 'up' && !isHidden(id);
    return view.world.nodes.some(isHidden) && !view.world.nodes.some(isHeard) ? 'unknown' : 'no-quorum';
  }
  const mayLead = (one: NodeId): boolean => reachesQuorum(one, (id) => isHidden(id) || view.nodes[id]?.leader === one);
  if (known.some((id) => isHidden(id) && isElectable(id) && mayLead(id))) return 'unknown';
  if (known.some((id) => view.nodes[id]?.isRoleUnknown === true && isElectable(id))) return 'unknown';
  const campaigns = (id: NodeId): boolean => !isHidden(id) && view.nodes[id]?.role.endsWith('candidate') === true;
  return known.some((id) => campaigns(id) && isElectable(id)) ? 'electing' : 'waiting';
}

/** Returns true if the nodes out of sight are a majority by themselves. They may then elect a leader of which no event tells. */
export function isMajorityOutOfSight(view: Pick<View, 'nodes' | 'world' | 'sabotages' | 'committed'>): boolean {
  return isQuorum(tallyVoters(rulesIn(view), findConfiguration(view), (id) => isOutOfSight(view, id)));
}

/** Returns true if the page has given up a node and hears no other one. Those nodes may know members, and have a leader. */
function isAllUnheard(view: Pick<View, 'nodes' | 'world'>): boolean {
  const { nodes, machines } = view.world;
  const isUnheard = (id: NodeId): boolean => machines[id]?.status !== 'up' || isOutOfSight(view, id);
  return nodes.some((id) => machines[id]?.isUnreachable === true) && nodes.every(isUnheard);
}

/** The running nodes may all be new, and know no members. The nodes that are down still do. */
function areAllVotersDown(view: Pick<View, 'nodes' | 'world' | 'committed'>): boolean {
  const isDown = (id: NodeId): boolean => view.world.machines[id]?.status === 'down';
  const down = Object.values(view.nodes).filter(({ id }) => isDown(id));
  const { voters = [] } = findForemost(view, down)?.configuration ?? {};
  return voters.length > 0 && voters.every(isDown);
}
