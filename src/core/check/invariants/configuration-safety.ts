import { majorityOf } from '../../base/majority.ts';
import {
  type Configuration,
  type DiskId,
  type Entry,
  isJoint,
  isVoter,
  membersOf,
  type NodeId,
} from '../../raft/types.ts';
import { BoundedMap, type Checks, type Invariant, type TrackedCluster, type TrackedNode } from './tracked-cluster.ts';
import type { EventRef, ViolationDetails } from './invariant-catalog.ts';
import { Coverage } from './coverage.ts';

/** The number of terms, the last ones, whose quorums are remembered. */
const MAX_REMEMBERED_QUORUMS = 64;

/** Nodes with their disks. A node with another disk is another member. */
type NodeDisks = ReadonlyMap<NodeId, DiskId | undefined>;

/** The nodes that elected a leader, or that hold the entry it committed. */
interface Quorum {
  readonly term: number;
  readonly leader: NodeId;
  readonly nodes: NodeDisks;
  readonly at: EventRef;
}

/**
 * §6, thesis 4.1: a quorum of voters elects a leader, a quorum of disks holds what it commits, and an election shares a node with
 * the last commit of an earlier term. A leader changes its configuration only if the quorums of both overlap, and only after it
 * has committed an entry of its term. Otherwise a change of an earlier leader may still be committed by a quorum that does not
 * overlap with its own (the author's correction). Counts sent votes and entries on disk, not what the leader believes.
 */
export class ConfigurationSafety implements Invariant {
  readonly name = 'configuration-safety';
  readonly coverage = new Coverage();
  /** By `term/candidate`. */
  readonly #votes = new BoundedMap<string, Map<NodeId, DiskId | undefined>>(MAX_REMEMBERED_QUORUMS * 4);
  readonly #elections = new BoundedMap<number, Quorum>(MAX_REMEMBERED_QUORUMS);
  /** By the leader's term: the quorum of its last commit. */
  readonly #commits = new BoundedMap<number, Quorum>(MAX_REMEMBERED_QUORUMS);

  readonly checks: Checks = {
    'became-candidate': ({ term }, { event: { actor } }, cluster) => {
      this.#votes.set(`${term}/${actor}`, new Map([[actor, cluster.node(actor).diskId]]));
      return undefined;
    },
    'message-sent': ({ message, to }, { event: { actor } }, cluster) => {
      if (message.type === 'request-vote-reply' && message.granted) {
        this.#votes.get(`${message.term}/${to}`)?.set(actor, cluster.node(actor).diskId);
      }
      return undefined;
    },
    'became-leader': ({ term }, at, cluster) => this.#checkElection(at, term, cluster.node(at.event.actor)),
    'commit-advanced': ({ rule, commitIndex }, at, cluster) =>
      rule === 'commit-majority' ? this.#checkCommit(at, commitIndex, cluster) : undefined,
    'configuration-changed': ({ configuration }, at, cluster) =>
      this.#checkChange(at, cluster.node(at.event.actor), configuration),
  };

  #checkElection(at: EventRef, term: number, { id, configuration }: TrackedNode): ViolationDetails | undefined {
    const votes = this.#votes.get(`${term}/${id}`);
    if (votes === undefined || configuration === undefined) return void this.#skipUnknown(at);
    this.coverage.count();
    const voters = new Map(
      [...votes].filter(([voter, disk]) => isVoter(configuration, voter) && disk === configuration.disks?.[voter]),
    );
    if (!isQuorum(configuration, voters)) {
      const description = `${id} becomes leader of term ${term} with the votes of ${listed(voters)}, which are not a quorum of ${shown(configuration)}.`;
      return { description, nodes: [id, ...voters.keys()] };
    }
    const election = { term, leader: id, nodes: voters, at };
    this.#elections.set(term, election);
    // Later commits may use another configuration, so only the closest commit has to overlap.
    const commit = closestTo(term, this.#commits, -1);
    return commit && checkOverlap(election, commit, commit.at);
  }

  #checkCommit(at: EventRef, index: number, cluster: TrackedCluster): ViolationDetails | undefined {
    const { configuration, term, id, log } = cluster.node(at.event.actor);
    const entry = log.entryAt(index);
    if (configuration === undefined || entry === undefined) return void this.#skipUnknown(at);
    // A disk that was lost after it acknowledged the entry counts: it never votes again.
    const isOnDisk = (member: NodeId): boolean | undefined => holdsOnDisk(cluster.member(configuration, member), entry);
    const holders = new Map(
      membersOf(configuration)
        .filter((member) => isOnDisk(member) !== false)
        .map((member) => [member, configuration.disks?.[member]]),
    );
    const isProven = isQuorum(configuration, { has: (member) => isOnDisk(member) === true });
    if (isProven || !isQuorum(configuration, holders)) this.coverage.count();
    else this.#skipUnknown(at);
    if (!isQuorum(configuration, holders)) {
      const who = `${holders.size === 0 ? '' : 'only '}${listed(holders)} ${holders.size > 1 ? 'have' : 'has'}`;
      const description = `${id} commits entry ${index}, but ${who} it on disk, which is not a quorum of ${shown(configuration)}.`;
      return { description, nodes: [id, ...holders.keys()], entries: [entry] };
    }
    const commit = { term, leader: id, nodes: holders, at };
    this.#commits.set(term, commit);
    const election = closestTo(term, this.#elections, 1);
    return election && checkOverlap(election, commit, election.at);
  }

  #checkChange(at: EventRef, node: TrackedNode, next: Configuration): ViolationDetails | undefined {
    const { id, role, term, log, commitIndex, configuration } = node;
    if (role !== undefined && role !== 'leader') return undefined;
    if (role === undefined || configuration === undefined) return void this.#skipUnknown(at);
    if (membersOfBoth(configuration, next).length <= MAX_MEMBERS) this.coverage.count();
    else this.coverage.skip({ type: 'too-many-members', limit: MAX_MEMBERS }, at.event.atUs);
    const change = `${id} changes the configuration from ${shown(configuration)} to ${shown(next)}`;
    const committedTerm = commitIndex === undefined ? undefined : log.termAt(commitIndex);
    if (committedTerm !== undefined && committedTerm !== term) {
      return { description: `${change} before it has committed an entry of its term ${term}.`, nodes: [id] };
    }
    const quorum = findDisjointQuorum(configuration, next);
    if (quorum === undefined) return undefined;
    const description = `${change}, but ${quorum.join(', ')} are a quorum of the first that shares no node with a quorum of the second.`;
    return { description, nodes: [id, ...quorum] };
  }

  #skipUnknown({ event }: EventRef): void {
    this.coverage.skip({ type: 'unknown-state' }, event.atUs);
  }
}

/** The quorum of the closest later term (`direction` 1) or earlier term (-1). */
function closestTo(term: number, quorums: BoundedMap<number, Quorum>, direction: 1 | -1): Quorum | undefined {
  let found: Quorum | undefined;
  let best = Infinity;
  for (const [other, quorum] of quorums.entries()) {
    const distance = (other - term) * direction;
    if (distance <= 0 || distance >= best) continue;
    best = distance;
    found = quorum;
  }
  return found;
}

/** Returns true if the entry is on the node's disk, and undefined if that is unknown. */
function holdsOnDisk(node: TrackedNode | undefined, { index, term }: Entry): boolean | undefined {
  const log = node?.disk.log;
  if (log?.lastIndex === undefined) return undefined;
  if (index <= log.base.index) return true;
  if (index > log.lastIndex) return false;
  const held = log.termAt(index);
  return held === undefined ? undefined : held === term;
}

function checkOverlap(election: Quorum, commit: Quorum, earlier: EventRef): ViolationDetails | undefined {
  for (const [id, disk] of election.nodes) if (commit.nodes.has(id) && commit.nodes.get(id) === disk) return undefined;
  return {
    description: `${listed(election.nodes)} elect ${election.leader} in term ${election.term}, but ${listed(commit.nodes)} hold what ${commit.leader} committed in term ${commit.term}: the quorums share no node.`,
    earlier,
    nodes: [...election.nodes.keys(), ...commit.nodes.keys()],
  };
}

function listed(nodes: NodeDisks): string {
  return nodes.size === 0 ? 'no node' : [...nodes.keys()].join(', ');
}

function shown(configuration: Configuration): string {
  const { voters, outgoing } = configuration;
  return isJoint(configuration) ? `${voters.join(' ')} jointly with ${outgoing.join(' ')}` : voters.join(' ');
}

/** With more members than this, {@link findDisjointQuorum} would take too long. */
export const MAX_MEMBERS = 14;

/** Returns true if the nodes contain a majority of the voters; in a joint configuration also of the outgoing ones (§6). */
export function isQuorum({ voters, outgoing }: Configuration, nodes: Pick<NodeDisks, 'has'>): boolean {
  return hasMajority(voters, nodes) && (outgoing.length === 0 || hasMajority(outgoing, nodes));
}

/** Finds a quorum of the first configuration that shares no node with some quorum of the second. Tries every set of members. */
export function findDisjointQuorum(first: Configuration, second: Configuration): readonly NodeId[] | undefined {
  const members = membersOfBoth(first, second);
  if (members.length > MAX_MEMBERS) return undefined;
  for (let bits = 0; bits < 2 ** members.length; bits += 1) {
    const some = new Set(members.filter((_, position) => (bits & (2 ** position)) !== 0));
    if (isQuorum(first, some) && isQuorum(second, new Set(members.filter((id) => !some.has(id))))) return [...some];
  }
  return undefined;
}

function membersOfBoth(first: Configuration, second: Configuration): readonly NodeId[] {
  return [...new Set([...membersOf(first), ...membersOf(second)])];
}

function hasMajority(voters: readonly NodeId[], nodes: Pick<NodeDisks, 'has'>): boolean {
  return voters.filter((id) => nodes.has(id)).length >= majorityOf(voters.length);
}
