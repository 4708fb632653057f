import type { Count } from './check.ts';
import type { RaftCore } from './core.ts';
import type { Peer } from './state.ts';
import { membersOf } from './types.ts';

/**
 * The highest value that a quorum has reached. `own` is this node's value, `valueOf` gives each peer's. A quorum is a
 * majority of the voters, and in a joint configuration also of the old voters (§6). -Infinity without voters.
 */
export function quorumIndex(core: RaftCore, own: number, valueOf: (peer: Peer) => number): number {
  const incoming = majorityIndex(core, own, valueOf, false);
  if (!core.isJoint) return incoming;
  return core.rules.jointQuorumIndex(incoming, majorityIndex(core, own, valueOf, true));
}

/**
 * Returns false if no quorum can have reached `least`. It counts once, so it is cheaper than {@link quorumIndex}. In a
 * joint configuration it always returns true.
 */
export function mayHaveReached(core: RaftCore, own: number, valueOf: (peer: Peer) => number, least: number): boolean {
  if (core.isJoint) return true;
  const { votes, needed } = countVotes(core, own, valueOf, least, false);
  return votes >= needed;
}

/**
 * Counts the voters that have reached `least`, and how many form a majority. `outgoing` selects the old voters of a joint
 * configuration.
 */
export function countVotes(
  core: RaftCore,
  own: number,
  valueOf: (peer: Peer) => number,
  least: number,
  outgoing: boolean,
): { readonly votes: number; readonly needed: number } {
  const { configuration, rules } = core;
  const members = (outgoing ? configuration.outgoing : configuration.voters).length;
  let votes = (outgoing ? core.isOutgoing : core.isIncoming) && own >= least ? 1 : 0;
  for (const peer of core.peers) {
    if ((outgoing ? peer.isOutgoing : peer.isIncoming) && valueOf(peer) >= least) votes++;
  }
  return { votes, needed: members === 0 ? Infinity : rules.majoritySize(members) };
}

/** For a tracer: the members that have reached `least`. */
export function describeCount(core: RaftCore, own: number, valueOf: (peer: Peer) => number, least: number): Count {
  const { configuration, config } = core;
  const reached = core.peers.filter((peer) => valueOf(peer) >= least);
  const learners = reached.filter((peer) => !peer.isIncoming && !peer.isOutgoing).map(({ id }) => id);
  const countsItself = (core.isIncoming || core.isOutgoing) && own >= least;
  const voters = membersOf(configuration).filter((id) =>
    id === config.id ? countsItself : reached.some((peer) => peer.id === id) && !learners.includes(id),
  );
  const tallies = [configuration.outgoing, configuration.voters].flatMap((set, place) => {
    const { votes, needed } = countVotes(core, own, valueOf, least, place === 0);
    return set.length === 0 ? [] : { count: votes, voters: set.length, needed };
  });
  return { configuration, voters, learners, tallies };
}

function majorityIndex(core: RaftCore, own: number, valueOf: (peer: Peer) => number, outgoing: boolean): number {
  const isMajority = (least: number): boolean => {
    const { votes, needed } = countVotes(core, own, valueOf, least, outgoing);
    return votes >= needed;
  };
  let best = (outgoing ? core.isOutgoing : core.isIncoming) && isMajority(own) ? own : -Infinity;
  for (const peer of core.peers) {
    if (!(outgoing ? peer.isOutgoing : peer.isIncoming)) continue;
    const value = valueOf(peer);
    if (value > best && isMajority(value)) best = value;
  }
  return best;
}
