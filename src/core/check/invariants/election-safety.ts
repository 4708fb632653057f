import type { NodeId } from '../../raft/types.ts';
import { BoundedMap, type Checks, type Invariant, MAX_REMEMBERED, type TrackedNode } from './tracked-cluster.ts';
import type { EventRef, ViolationDetails } from './invariant-catalog.ts';
import { Coverage } from './coverage.ts';

/** §5.2: at most one leader is elected in a term. */
export class ElectionSafety implements Invariant {
  readonly name = 'election-safety';
  readonly coverage = new Coverage();
  /** The election of each term. */
  readonly #elections = new BoundedMap<number, EventRef>(MAX_REMEMBERED);

  readonly checks: Checks = {
    'became-leader': ({ term }, at) => {
      this.coverage.count();
      const { actor } = at.event;
      const earlier = this.#elections.get(term);
      this.#elections.set(term, at);
      if (earlier === undefined) return undefined;
      const other = earlier.event.actor;
      const description =
        other === actor
          ? `${actor} is elected leader of term ${term} twice.`
          : `${other} and ${actor} are both elected leader of term ${term}.`;
      return { description, earlier, nodes: [other, actor] };
    },
  };
}

interface Vote {
  readonly term: number;
  readonly candidate: NodeId;
  readonly at: EventRef;
}

/**
 * §5.2: a node votes for at most one candidate in a term. While the node runs, a vote counts when it is cast. After a crash it
 * counts only if it was sent, because the node may forget a vote that never left. A candidate's own vote is sent with its requests.
 */
export class OneVote implements Invariant {
  readonly name = 'one-vote';
  readonly coverage = new Coverage();
  /** By `node/disk/term`. */
  readonly #sent = new BoundedMap<string, Vote>(MAX_REMEMBERED);
  /** The last vote of each node since it started. */
  readonly #cast = new Map<NodeId, Vote>();

  readonly checks: Checks = {
    started: (_, at) => {
      this.#cast.delete(at.event.actor);
      return undefined;
    },
    'became-candidate': ({ term }, at) => this.#checkCast({ term, candidate: at.event.actor, at }),
    'vote-cast': ({ granted, term, candidate }, at) => (granted ? this.#checkCast({ term, candidate, at }) : undefined),
    'message-sent': ({ message, to }, at, cluster) => {
      const { actor } = at.event;
      const { diskId = '' } = cluster.node(actor);
      if (message.type === 'request-vote') {
        return this.#checkSent({ term: message.term, candidate: actor, at }, diskId);
      }
      const isVote = message.type === 'request-vote-reply' && message.granted;
      return isVote ? this.#checkSent({ term: message.term, candidate: to, at }, diskId) : undefined;
    },
  };

  #checkCast(vote: Vote): ViolationDetails | undefined {
    const { actor } = vote.at.event;
    const before = this.#cast.get(actor);
    this.#cast.set(actor, vote);
    return before?.term === vote.term ? compareVotes(actor, before, vote) : undefined;
  }

  /** A node that lost its disk may vote again. That vote must not count, which other invariants check. */
  #checkSent(vote: Vote, diskId: string): ViolationDetails | undefined {
    this.coverage.count();
    const { actor } = vote.at.event;
    const key = `${actor}/${diskId}/${vote.term}`;
    const before = this.#sent.get(key);
    if (before !== undefined) return compareVotes(actor, before, vote);
    this.#sent.set(key, vote);
    return undefined;
  }
}

/** Two votes of one node in one term. */
function compareVotes(voter: NodeId, before: Vote, { term, candidate }: Vote): ViolationDetails | undefined {
  if (before.candidate === candidate) return undefined;
  const [first, second] = [before.candidate, candidate].map((id) => (id === voter ? 'itself' : id));
  return {
    description: `${voter} votes for ${first} and then for ${second} in term ${term}.`,
    earlier: before.at,
    nodes: [voter, before.candidate, candidate],
  };
}

/**
 * §5.1, Figure 2: the term never decreases, not even after a crash. While a node runs, commitIndex and lastApplied only grow,
 * lastApplied by one entry at a time, and only committed entries are applied.
 */
export class Monotonic implements Invariant {
  readonly name = 'monotonic';
  readonly coverage = new Coverage();

  readonly checks: Checks = {
    'term-advanced': ({ term }, at, cluster) => this.#checkTerm(cluster.node(at.event.actor), term, true),
    'became-candidate': ({ term }, at, cluster) => this.#checkTerm(cluster.node(at.event.actor), term, true),
    'became-leader': ({ term }, at, cluster) => this.#checkTerm(cluster.node(at.event.actor), term, false),
    'became-follower': ({ term }, at, cluster) => this.#checkTerm(cluster.node(at.event.actor), term, false),
    'commit-advanced': ({ from, commitIndex }, at, cluster) => {
      const { id, commitIndex: known } = cluster.node(at.event.actor);
      if (known !== undefined) this.coverage.count();
      const before = known ?? from;
      if (from === before && commitIndex > before) return undefined;
      return { description: `${id} changes its commitIndex from ${before} to ${commitIndex}.`, nodes: [id] };
    },
    applied: ({ entry: { index } }, at, cluster) => {
      const node = cluster.node(at.event.actor);
      if ((node.lastApplied ?? node.commitIndex) !== undefined) this.coverage.count();
      const { id, lastApplied = index - 1, commitIndex = index } = node;
      if (index === lastApplied + 1 && index <= commitIndex) return undefined;
      const fault =
        index > commitIndex ? `but its commitIndex is ${commitIndex}` : `but its lastApplied is ${lastApplied}`;
      return { description: `${id} applies entry ${index}, ${fault}.`, nodes: [id] };
    },
  };

  #checkTerm({ id, role, term: before }: TrackedNode, term: number, isNewTerm: boolean): ViolationDetails | undefined {
    // Term 0 without a role is that of a node which no event has shown yet.
    if (before > 0 || role !== undefined) this.coverage.count();
    if (term > before || (term === before && !isNewTerm)) return undefined;
    return { description: `${id} moves from term ${before} to term ${term}.`, nodes: [id] };
  }
}
