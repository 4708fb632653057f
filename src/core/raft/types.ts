/** A node's name, `n1`, `n2`, ... The core treats it as an opaque, non-empty string. */
export type NodeId = string;

/** The random name of a node's disk. A node that lost its disk has forgotten what it promised, and its new disk tells. */
export type DiskId = string;

/** Stands for a disk without a name, such as the first one of a simulated node, in a field whose absence means something else. */
export const UNNAMED_DISK = '';

/** A `pre-candidate` asks whether it would win an election (thesis 9.6). Otherwise it behaves like a follower without a leader. */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** The end of a switch over a discriminated union: the compiler reports an error while a case is missing. */
export function assertUnreachable(value: never): never {
  throw new Error(`Unreachable: ${JSON.stringify(value)}`);
}

/** A command of the replicated state machine. The core never looks inside it. */
export type Command = unknown;

/**
 * One entry of the replicated log (§5.3). `index` counts from 1; `term` is the term of the leader that created the entry.
 * A new leader first appends a `no-op`, so that it learns what is committed (§8). A `configuration` changes the
 * membership from its own index on (§6).
 */
export type Entry =
  | { readonly type: 'no-op'; readonly index: number; readonly term: number }
  | { readonly type: 'command'; readonly index: number; readonly term: number; readonly command: Command }
  | {
      readonly type: 'configuration';
      readonly index: number;
      readonly term: number;
      readonly configuration: Configuration;
    };

/**
 * The members of the cluster (§6, thesis 4). A node uses the latest configuration in its log, committed or not
 * (thesis 4.1). Each list names a node at most once.
 */
export interface Configuration {
  /** Nodes that vote. In a joint configuration: the voters of the new configuration. */
  readonly voters: readonly NodeId[];
  /** In a joint configuration (§6) the voters of the old configuration, otherwise empty. */
  readonly outgoing: readonly NodeId[];
  /** Nodes that receive the log without a vote (thesis 4.2.1). A node that is also in `outgoing` votes until the joint configuration ends. */
  readonly learners: readonly NodeId[];
  /** For a joint configuration: the leader leaves it as soon as it is committed. If false, it waits for `leave-joint`. */
  readonly autoLeave: boolean;
  /** Learners that the leader promotes to voters once they have caught up (thesis 4.2.1). Left out: none. */
  readonly joining?: readonly NodeId[];
  /** The disks of the members. A member without an entry has its first disk, which has no name. */
  readonly disks?: Disks;
}

export type Disks = Readonly<Record<NodeId, DiskId>>;

/** The configuration with these voters, no learners and no old voters. */
export function configurationOf(voters: readonly NodeId[], disks?: Disks): Configuration {
  return { voters, outgoing: [], learners: [], autoLeave: false, ...(disks && { disks }) };
}

/** Returns true if decisions need a majority of both the old and the new voters (§6). */
export function isJoint({ outgoing }: Configuration): boolean {
  return outgoing.length > 0;
}

/** Returns true if the node votes, in a joint configuration as an old or a new voter. */
export function isVoter({ voters, outgoing }: Configuration, id: NodeId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

/** Every node that receives the log, once: voters, then old voters, then learners. */
export function membersOf({ voters, outgoing, learners }: Configuration): readonly NodeId[] {
  return [...new Set([...voters, ...outgoing, ...learners])];
}

/** The maximum length of each list of a configuration. */
export const MAX_MEMBERS = 1_000;

/** The maximum length of a disk's name. */
const MAX_DISK_ID_LENGTH = 64;

/** Returns true if the value has at least one voter, no duplicate names, no learner among the voters, and only disks of members. */
export function isConfiguration(configuration: Configuration): boolean {
  if (!isObject(configuration)) return false;
  const { voters, outgoing, learners, autoLeave, joining = [], disks = {} } = configuration;
  return (
    [voters, outgoing, learners, joining].every(areNodeIds) &&
    voters.length > 0 &&
    !learners.some((id) => voters.includes(id)) &&
    joining.every((id) => learners.includes(id)) &&
    typeof autoLeave === 'boolean' &&
    isObject(disks) &&
    Object.entries(disks).every(([id, disk]) => isDiskId(disk) && membersOf(configuration).includes(id))
  );
}

export function isDiskId(value: unknown): value is DiskId {
  return typeof value === 'string' && value.length > 0 && value.length <= MAX_DISK_ID_LENGTH;
}

/** Values from outside may have any type, whatever their declared type promises. */
export function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null;
}

function areNodeIds(ids: readonly NodeId[]): boolean {
  return (
    Array.isArray(ids) &&
    ids.length <= MAX_MEMBERS &&
    ids.every((id) => typeof id === 'string' && id.length > 0) &&
    new Set(ids).size === ids.length
  );
}

/** A position in the log: an entry's index and term. Both are 0 before the first entry. */
export interface LogPlace {
  readonly index: number;
  readonly term: number;
}

/** The state machine after the entry at `index` was applied. It replaces the log up to that entry (§7). */
export interface Snapshot extends LogPlace {
  /** The configuration in use at `index` (§7). */
  readonly configuration: Configuration;
  /** The state machine's own format. The core never reads or changes it. */
  readonly data: Uint8Array;
}

/**
 * How a node ensures that a read outside the log sees every earlier acknowledged write (thesis 6.4).
 * - `read-index`: the leader confirms its leadership with a majority.
 * - `lease`: the leader relies on its lease. Without a lease it uses `read-index`.
 * - `follower`: any node answers, after it asked the leader for the read index.
 */
export type ReadMode = 'read-index' | 'lease' | 'follower';

/** Why a node does not answer a read. A read changes nothing, so the client can retry it on any node. */
export type ReadRefusal = 'not-leader' | 'no-leader' | 'leadership-lost' | 'too-many-pending';
