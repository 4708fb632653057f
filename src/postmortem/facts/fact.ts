/** Why a peer cannot be reached. `silent`: it has not answered for a while, and the line has no error. */
export type NetworkReason =
  'refused' | 'timeout' | 'dns' | 'tls' | 'no-route' | 'closed' | 'silent' | 'other-cluster' | 'unknown';

/** The names that a line has for one server. An address is `host` or `host:port`, with or without a scheme. */
export interface Server {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly address?: string | undefined;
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
  | Of<'asks-vote', { address: string }, { peer: string }>
  /** An answer to its request. Its own vote can be among them. */
  | Of<'gets-vote', { peer: string }, { isGranted: boolean }>
  /** It refuses its vote to `peer`. */
  | Of<'refuses-vote', { peer: string }, { reason: 'has-leader' | 'log-behind' | 'old-term' | 'voted' | 'not-member' }>
  | Of<'needs-votes', unknown, { count: number }>
  /** Its election has ended without a winner. */
  | Of<'election-times-out'>
  /** It has won an election. */
  | Of<'leads', { term: number }>
  /** The leader can be the server itself. `previous` led before. `isMention`: the line is about something else. */
  | Of<'learns-leader', { leader: string; term: number; previous: string; isMention: boolean }>
  /** It knows no leader. `previous` is the one that it has lost. `isPassedOn`: another server says so, maybe of another cluster. */
  | Of<'no-leader', { previous: string; isPassedOn: boolean }>
  /** It was the leader. With `newer-term` or `unknown`, the fact counts only if it is known to have led, or with `wasLeader`. */
  | Of<
      'steps-down',
      { peer: string; wasLeader: boolean },
      { reason: 'no-majority' | 'newer-term' | 'transfer' | 'removed' | 'shutdown' | 'unknown' }
    >
  /** `ms` is how long the peer has been silent. `isLeader`: only a leader writes this line. */
  | Of<'unreachable', { peer: string; address: string; ms: number; isLeader: boolean }, { reason: NetworkReason }>
  | Of<'reaches', { peer: string; address: string }>
  /** The whole member list. A member is a voter unless `isVoter` is false. */
  | Of<'members', unknown, { list: readonly (Server & Some<{ isVoter: boolean }>)[] }>
  /** Names that belong to one server. */
  | Of<'peer', Server>
  /** Its own names. `address` is the one that it has now, for its peers. */
  | Of<'self', Server>
  /** `disk` only if the line has measured the disk. `heartbeat`: as the leader, it has sent one `ms` late. */
  | Of<'slow', { ms: number }, { what: 'disk' | 'heartbeat' | 'request' | 'network' }>
  | Of<'full', unknown, { what: 'disk' | 'quota' }>
  /** Its quota no longer blocks writes. */
  | Of<'has-room'>
  /** It gets a snapshot or old entries. With `peer`, it sends them to that server. */
  | Of<'catching-up', { peer: string }>
  | Of<'joining'>
  | Of<'starts'>
  /** It was told to stop. */
  | Of<'stops'>
  | Of<'fatal'>;

/** A row of the table that turns the lines of a system into facts. */
export interface FactPattern {
  /** `read` gets the lines that hold one of these. They are like the `words` of a `SystemReader`. */
  readonly words: readonly string[];
  readonly read: (text: string) => readonly Fact[];
  /** Other programs write such lines, too, so they do not tell the system. */
  readonly isGeneric?: boolean;
}

/** A warning, error or panic of a system. Its texts are whole sentences, and hold nothing from the line. */
export interface KnownMessage {
  readonly id: string;
  /** The line holds one of these, and matches `pattern`. Of several rows that fit, the first one counts. */
  readonly words: readonly string[];
  readonly pattern?: RegExp;
  readonly meaning: string;
  /** The next step. Several have a line each, and an indented line is a command. */
  readonly check: string;
  /** Replaces both if the line is repeated for minutes under one leader. It is then a cause. */
  readonly ifLasting?: { readonly meaning: string; readonly check: string };
  /** What not to do. */
  readonly avoid?: string;
  /** The process ends, or does not start. */
  readonly isFatal?: boolean;
  /** The data of the server that wrote it is damaged or incomplete, so no recovery may start from it. */
  readonly isDataDamaged?: boolean;
  /** That damage is in the log, so a database beside it can still be restored. */
  readonly isOnlyLogDamaged?: boolean;
  /** It tells why there is no leader, so it is over once there is one. */
  readonly endsWithLeader?: boolean;
  /** It is logged once, and lasts until the message with this ID. */
  readonly lastsUntil?: string;
  /** A `cause` can be the likely cause of an answer. A `symptom` follows from something else. `noise` is harmless. */
  readonly weight: 'cause' | 'symptom' | 'noise';
  /** As in {@link FactPattern}. */
  readonly isGeneric?: boolean;
}
