import { type Configuration, isJoint, isVoter, type NodeId } from '../../../src/core/raft/types.ts';
import type { RaftEvent } from '../../../src/core/raft/event.ts';

/** The state of a node, derived from its events. */
interface NodeState {
  configuration: Configuration;
  isLeader: boolean;
  term: number;
  /** The nodes that voted for it, itself included. */
  votes: Set<NodeId>;
  /** The match index of each peer, and its own durable index. */
  readonly matchIndexes: Map<NodeId, number>;
}

/** Checks that consecutive quorums always have a node in common. It uses only events. Throws if they do not. */
export class ConfigurationChecker {
  readonly seen = { changes: 0, joint: 0, promoted: 0, elections: 0, removedLeaders: 0 };
  /** The nodes that held the last committed entry of each term, when its leader committed it. */
  private readonly holdersByTerm = new Map<number, readonly NodeId[]>();
  private readonly nodes = new Map<NodeId, NodeState>();

  onEvent(id: NodeId, event: RaftEvent): void {
    if (event.type === 'started') this.nodes.set(id, createNodeState(event.configuration));
    const node = this.nodes.get(id);
    if (node === undefined) return;
    switch (event.type) {
      case 'configuration-changed':
        if (node.isLeader) this.checkChange(id, node.configuration, event.configuration);
        node.configuration = event.configuration;
        break;
      case 'became-candidate':
        node.votes = new Set([id]);
        break;
      case 'vote-counted':
        if (event.granted && event.rule === 'vote-tally') node.votes.add(event.from);
        break;
      case 'became-leader':
        node.isLeader = true;
        node.term = event.term;
        for (const peer of event.peers) node.matchIndexes.set(peer, 0);
        this.checkElection(id, node);
        break;
      case 'became-follower':
        node.isLeader = false;
        if (event.rule === 'removed-leader') this.seen.removedLeaders++;
        break;
      case 'progress-changed':
        node.matchIndexes.set(event.peer, event.matchIndex);
        break;
      case 'durable':
        node.matchIndexes.set(id, event.durableIndex);
        break;
      case 'commit-advanced':
        if (node.isLeader) this.holdersByTerm.set(node.term, findHolders(node, event.commitIndex));
        break;
      default:
        break;
    }
  }

  /** Thesis 4.1, §6: any quorum of a configuration and any quorum of the next one have a node in common. */
  private checkChange(id: NodeId, before: Configuration, next: Configuration): void {
    this.seen.changes++;
    if (isJoint(next)) this.seen.joint++;
    if (next.voters.some((voter) => before.learners.includes(voter))) this.seen.promoted++;
    const apart = listQuorums(before).find((quorum) => listQuorums(next).some((other) => !overlaps(quorum, other)));
    if (apart === undefined) return;
    const change = `from ${describe(before)} to ${describe(next)}`;
    throw new Error(
      `Configuration safety: ${id} changes ${change}, but the old quorum ${apart.join(' ')} has no node in common with a new one.`,
    );
  }

  /** Thesis 4.1: the voters of a leader and the holders of the last commit have a node in common. */
  private checkElection(id: NodeId, { configuration, term, votes }: NodeState): void {
    this.seen.elections++;
    const earlier = [...this.holdersByTerm.keys()].filter((committed) => committed < term);
    const holders = this.holdersByTerm.get(Math.max(...earlier));
    const electors = [...votes].filter((voter) => isVoter(configuration, voter));
    if (holders === undefined || overlaps(holders, electors)) return;
    throw new Error(
      `Configuration safety: ${electors.join(' ')} elected ${id} in term ${term}, but only ${holders.join(' ')} had the last committed entry.`,
    );
  }
}

function createNodeState(configuration: Configuration): NodeState {
  return { configuration, isLeader: false, term: 0, votes: new Set(), matchIndexes: new Map() };
}

/** The voters that have the leader's log up to `index`. */
function findHolders({ configuration, matchIndexes }: NodeState, index: number): readonly NodeId[] {
  return [...matchIndexes].flatMap(([id, matchIndex]) =>
    matchIndex >= index && isVoter(configuration, id) ? [id] : [],
  );
}

/** All minimal quorums: majorities of the voters, in a joint configuration of both voter sets. */
function listQuorums({ voters, outgoing }: Configuration): readonly (readonly NodeId[])[] {
  const majorities = (members: readonly NodeId[]): NodeId[][] =>
    listSubsets(members, Math.floor(members.length / 2) + 1);
  if (outgoing.length === 0) return majorities(voters);
  return majorities(voters).flatMap((one) => majorities(outgoing).map((other) => [...new Set([...one, ...other])]));
}

function listSubsets(members: readonly NodeId[], size: number): NodeId[][] {
  if (size === 0) return [[]];
  return members.flatMap((first, place) =>
    listSubsets(members.slice(place + 1), size - 1).map((rest) => [first, ...rest]),
  );
}

function overlaps(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.some((id) => other.includes(id));
}

function describe({ voters, outgoing }: Configuration): string {
  return outgoing.length === 0 ? voters.join(' ') : `${voters.join(' ')} jointly with ${outgoing.join(' ')}`;
}
