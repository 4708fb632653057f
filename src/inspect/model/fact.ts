/** The errors of the caller's own machine. They tell nothing about the peer. */
export const machineReasons = ['system-files', 'local-address', 'buffer-space', 'memory'] as const;
export type MachineReason = (typeof machineReasons)[number];

export function isMachineReason(reason: NetworkReason): reason is MachineReason {
  return machineReasons.some((one) => one === reason);
}

/**
 * Why a peer cannot be reached. `silent`: it has not answered for a while, and the line has no error. `open-files`: the caller has no
 * file descriptor left. `proxy`: the call has ended at a web proxy.
 */
export type NetworkReason =
  | 'refused'
  | 'timeout'
  | 'dns'
  | 'tls'
  | 'no-route'
  | 'closed'
  | 'silent'
  | 'other-cluster'
  | 'proxy'
  | 'open-files'
  | MachineReason
  | 'unknown';

/**
 * The state of the seal of Vault in a line. `logged`: the level of the log would show an unsealing. `no-stored-keys`: auto-unseal finds
 * no key, which usually means `uninitialized`. `initializing`: the server is being initialized, or tries to join a cluster.
 */
export type SealState =
  | 'started'
  | 'logged'
  | 'uninitialized'
  | 'no-stored-keys'
  | 'initializing'
  | 'unsealing'
  | 'unseal-failed'
  | 'unsealed'
  | 'sealed'
  | 'stopping';

/** The names that a line has for one server. An address is `host` or `host:port`, with or without a scheme. */
export interface Server {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly address?: string | undefined;
}

/** The end of a candidate's log. */
interface LogEnd {
  readonly lastLogTerm: number;
  readonly lastLogIndex: number;
}

/** Fields that a line can lack. */
type Some<Fields> = { readonly [Key in keyof Fields]?: Fields[Key] | undefined };
type Of<Type extends string, Optional = unknown, Needed = unknown> = { readonly type: Type } & Some<Optional> &
  Readonly<Needed>;

/**
 * What a line says about the server that wrote it, in terms that all systems share. `peer` and `leader` are an ID, a name or an address,
 * whole and as in the line.
 */
export type Fact =
  /** A round of an election begins. */
  | Of<'campaigns', { term: number; isPreVote: boolean }>
  /** Here and in `gets-vote`, a pre-vote has no `term`. */
  | Of<'asks-vote', { address: string; term: number; log: LogEnd }, { peer: string }>
  /** A request for its vote arrives, to be answered to `inbox`. `log` only if the candidate does not log each request. */
  | Of<'is-asked', { log: LogEnd; inbox: string }, { peer: string; term: number }>
  /** It answers the last request with this `inbox`. */
  | Of<'answers-vote', { inbox: string }, { term: number; isGranted: boolean }>
  /** It has voted for `peer`, or else for itself. */
  | Of<'votes', { peer: string; term: number }>
  /** The term for the next lines, which lack it. */
  | Of<'in-term', unknown, { term: number }>
  /** An answer to its request. Its own vote can be among them. */
  | Of<'gets-vote', { peer: string; term: number }, { isGranted: boolean }>
  /** It refuses its vote to `peer`. */
  | Of<'refuses-vote', { peer: string }, { reason: 'has-leader' | 'log-behind' | 'old-term' | 'voted' | 'not-member' }>
  | Of<'needs-votes', unknown, { count: number }>
  /** Its election has ended without a winner. */
  | Of<'election-times-out'>
  /** It has won an election. */
  | Of<'leads', { term: number }>
  /** It has become the leader of a group about which the log tells nothing else. */
  | Of<'leads-group', unknown, { group: string }>
  /** If it leads, it will hand its leadership over. */
  | Of<'hands-over'>
  /**
   * The leader can be the server itself, unless `isOther`. `previous` led before. `isMention`: the line is about something else.
   * `mayBeOld`: after a vote, such a line names the old leader for the new term, even a dead one.
   */
  | Of<
      'learns-leader',
      { leader: string; term: number; previous: string; isMention: boolean; isOther: boolean; mayBeOld: boolean }
    >
  /**
   * It knows no leader. `previous` is the one that it has lost. `isPassedOn`: another server says so, maybe of another cluster.
   * `isOwnState`: a leader tells with this line alone that it has stepped down.
   */
  | Of<'no-leader', { previous: string; isPassedOn: boolean; isOwnState: boolean }>
  /**
   * It was the leader. With `newer-term` or `unknown`, the fact counts only if it is known to have led, or with `wasLeader`.
   * `term` is the one that it has now. `isPeerLeader`: the newer term comes from a leader, not from a candidate.
   */
  | Of<
      'steps-down',
      { peer: string; wasLeader: boolean; term: number; isPeerLeader: boolean },
      { reason: 'no-majority' | 'newer-term' | 'transfer' | 'removed' | 'shutdown' | 'unknown' }
    >
  /**
   * `ms` is how long the peer has been silent. `isLeader`: only a leader writes this line. `ageMs`: the failure can be this old.
   * `fitsScheme`: whether a call of this server has failed as it does if only one side uses TLS. Undefined if the line does not tell.
   */
  | Of<
      'unreachable',
      {
        peer: string;
        address: string;
        ms: number;
        isLeader: boolean;
        ageMs: number;
        mayBeSealed: boolean;
        fitsScheme: boolean;
      },
      { reason: NetworkReason }
    >
  | Of<'reaches', { peer: string; address: string }>
  /** A connection has arrived from `address`, whose port is arbitrary. */
  | Of<'is-called', unknown, { address: string }>
  /** The whole member list. A member is a voter unless `isVoter` is false. */
  | Of<'members', unknown, { list: readonly (Server & Some<{ isVoter: boolean }>)[] }>
  /** Names that belong to one server. */
  | Of<'peer', Server>
  /** Its own names. `address` is the one that it has now, for its peers. */
  | Of<'self', Server>
  /** The peer URLs in the settings of this start, with their schemes. The member list can hold others. */
  | Of<'advertises', unknown, { urls: readonly string[] }>
  /** `disk` only if the line has measured the disk. `heartbeat`: as the leader, it has sent one `ms` late. */
  | Of<'slow', { ms: number }, { what: 'disk' | 'heartbeat' | 'request' | 'network' }>
  | Of<'full', unknown, { what: 'disk' | 'quota' }>
  /** Its quota no longer blocks writes. */
  | Of<'has-room'>
  /** It gets a snapshot or old entries. With `peer`, it sends them to that server. */
  | Of<'catching-up', { peer: string }>
  /** A snapshot from the leader is on its way to it, or that transfer has ended, with or without success. */
  | Of<'snapshot', unknown, { isArriving: boolean }>
  /** It loads a snapshot into its state. Only a start logs `begins` and `ends`. */
  | Of<'restores', { sizeBytes: number }, { stage: 'begins' | 'continues' | 'ends' }>
  | Of<'joining'>
  /** Gossip says that an agent has left. It can be a client. */
  | Of<'agent-leaves', unknown, { name: string }>
  /** It no longer sends requests to a server, which has left or failed. */
  | Of<'drops-server', unknown, { name: string }>
  /** The cluster has removed a member. */
  | Of<'removes', unknown, { peer: string }>
  /** The ID of a peer or of the cluster, which only tells what logs belong together. */
  | Of<'knows-id', unknown, { id: string }>
  /** The process goes on without Raft. `part` is the product's name for what is off. */
  | Of<'turns-off', { part: 'JetStream' }>
  /** `isBeforeRaft`: the process starts, and its Raft groups have lines of their own for that. */
  | Of<'starts', { term: number; lastIndex: number; isBeforeRaft: boolean }>
  | Of<'seal', unknown, { state: SealState }>
  /** It was told to stop. */
  | Of<'stops', { signal: 'SIGTERM' | 'SIGINT' }>
  /** A member of another cluster has called it. */
  | Of<'rejects-stranger', { cluster: string }, { peer: string }>
  /** `isOfGroup`: only its member of one Raft group has crashed. */
  | Of<'fatal', { isOfGroup: boolean }>;

/** A row of the table that turns the lines of a system into facts. */
export interface FactPattern {
  /** `read` gets the lines that hold one of these. They are like the `words` of a `SystemReader`. */
  readonly words: readonly string[];
  readonly read: (text: string) => readonly Fact[];
  /** Other programs write such lines, too, so they do not tell the system. */
  readonly isGeneric?: boolean;
}
