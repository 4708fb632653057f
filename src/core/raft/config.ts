import type { Command, DiskId, Disks, Entry, LogPlace, NodeId, Snapshot } from './types.ts';

/** The default of {@link RaftConfig.snapshotChunkBytes}. */
export const SNAPSHOT_CHUNK_BYTES = 65_536;

/** The default of {@link RaftConfig.maxSnapshotBytes}. It limits how much memory a leader can make a follower use. */
export const MAX_SNAPSHOT_BYTES = 256 * 1_048_576;

/** The default of {@link RaftConfig.maxInflightMessages}. */
export const MAX_INFLIGHT_MESSAGES = 256;

/** The times that can change while a node runs, in microseconds. No safety rule depends on them. */
export interface RaftTiming {
  /** Each election timeout is drawn uniformly from [min, max) (§5.2). */
  readonly electionTimeoutMinUs: number;
  readonly electionTimeoutMaxUs: number;
  readonly heartbeatUs: number;
}

/** The configuration of one node. Only its {@link RaftTiming}, `manualElections`, `manualTimers` and the length of its lease can change while the node runs. Times are in microseconds. */
export interface RaftConfig extends RaftTiming {
  readonly id: NodeId;
  /** The voters of a new cluster, in a fixed order. Empty for a node that joins a running cluster. */
  readonly members: readonly NodeId[];
  /** The disks of `members`. A member without an entry has its first disk, which has no name. */
  readonly disks?: Disks | undefined;
  /** The name of this node's disk. Left out: it is the first disk of the node. */
  readonly disk?: DiskId | undefined;
  readonly maxEntriesPerAppend: number;
  /** A leader refuses proposals while this many entries are uncommitted. */
  readonly maxUncommittedEntries: number;
  /** The size of a command in bytes, the same on every node. Without it, limits in bytes have no effect. */
  readonly sizeOf?: ((command: Command) => number) | undefined;
  /** The maximum size of the entries of one AppendEntries. A single larger entry is still sent. Default: no limit. */
  readonly maxBytesPerAppend?: number | undefined;
  /** A leader refuses proposals while this many bytes of entries are uncommitted. Default: no limit. */
  readonly maxUncommittedBytes?: number | undefined;
  /**
   * Replicate as in Figure 2: `nextIndex` moves only with replies and goes back by one after a refusal, so each append repeats the
   * unacknowledged entries. `pipelining`, the windows of peers and `probeSilent` then have no effect. Default: false.
   */
  readonly plainReplication?: boolean | undefined;
  /** Send entries to a peer before it has acknowledged earlier ones (thesis 10.2.2). Default: true. */
  readonly pipelining?: boolean | undefined;
  /** The maximum number of unacknowledged appends with entries to one peer, at least 1. Default: 256. */
  readonly maxInflightMessages?: number | undefined;
  /** Send no more entries to a peer while this many bytes are unacknowledged. Default: no limit. */
  readonly maxInflightBytes?: number | undefined;
  /**
   * For links with a limited bandwidth. The leader fills a peer's window with several appends at once. That window and the uncommitted
   * bytes follow what was acknowledged recently, within their maximums. Needs `sizeOf`. Default: false.
   */
  readonly adaptiveWindows?: boolean | undefined;
  /**
   * A learner has also caught up if it has all entries that the leader had an election timeout ago (thesis 4.2.1). Otherwise a distant
   * learner is always behind while clients write. Default: false.
   */
  readonly catchUpRounds?: boolean | undefined;
  /**
   * Probe a peer that leaves an append unanswered for the minimum election timeout: send it one append at a time.
   * Default: false, which probes only peers whose whole window is unanswered.
   */
  readonly probeSilent?: boolean | undefined;
  /** An idle leader announces a new commit index at once instead of with the next heartbeat. Default: false. */
  readonly eagerCommit?: boolean | undefined;
  /**
   * With `eagerCommit`: the idle leader waits this long, because the next entries would carry the commit index too. That halves the
   * messages of a client that writes without a pause. Default: 0.
   */
  readonly commitDelayUs?: number | undefined;
  /** One step applies at most this many entries, so that a long log does not block the node. The host must call the next step. Default: no limit. */
  readonly maxAppliedPerStep?: number | undefined;
  /** The election timer never expires, so only `time-out-now` or a transfer starts an election. It can change while the node runs. Default: false. */
  readonly manualElections?: boolean | undefined;
  /** No timer runs, not even that of a leader, which waits for `heartbeat-now`. It can change while the node runs. Default: false. */
  readonly manualTimers?: boolean | undefined;
  /**
   * A new leader appends a no-op (§8). Without one it commits earlier entries, serves reads outside the log and changes the
   * membership only after a client has written in its term. Default: true.
   */
  readonly noOp?: boolean | undefined;
  /** A node asks a majority whether it would win before it starts an election (thesis 9.6). Default: false. */
  readonly preVote?: boolean | undefined;
  /** A leader steps down if no majority answers it for the maximum election timeout (thesis 6.2). Default: false. */
  readonly checkQuorum?: boolean | undefined;
  /**
   * A node that heard from a leader within the minimum election timeout ignores vote requests and their terms
   * (thesis 4.2.3). Default: false.
   */
  readonly leaderStickiness?: boolean | undefined;
  /**
   * A leader refuses a membership change after which the voters that answer would not be a majority (thesis 4.2), unless the change
   * says `force`. Default: false.
   */
  readonly keepsMajority?: boolean | undefined;
  /** A leader that has committed its own removal transfers its leadership, so that no election timeout passes (thesis 4.2.2). Default: false. */
  readonly transfersWhenRemoved?: boolean | undefined;
  /** How many entries stay in the log behind a snapshot, for followers that lag a little. Default: 0. */
  readonly keepEntries?: number | undefined;
  /** The maximum size of those entries in bytes. With it, a leader also keeps the entries that its followers still need. Default: no limit. */
  readonly keepBytes?: number | undefined;
  /** The maximum size of the snapshot data in one message, above 0. Default: {@link SNAPSHOT_CHUNK_BYTES}. Chunks exceed that default only on links that are fast enough. */
  readonly snapshotChunkBytes?: number | undefined;
  /** The maximum size of a snapshot that the node takes or receives. Default: {@link MAX_SNAPSHOT_BYTES}. */
  readonly maxSnapshotBytes?: number | undefined;
  /** Leaders answer reads by lease (thesis 6.4.1). Must be the same on every member. Default: no leases. */
  readonly lease?: LeaseConfig | undefined;
  /** Produce `event` effects. Production nodes and benchmarks turn this off to save the work. */
  readonly observe: boolean;
}

export interface LeaseConfig {
  /** The length of a lease in real time, microseconds. */
  readonly durationUs: number;
  /** The longest lease that the node may have promised before it started, if that is more than `durationUs`. */
  readonly longestUs?: number;
  /** The maximum clock drift in parts per million, below 1,000,000. */
  readonly driftPpm: number;
}

/** How many appends with entries one peer may leave unanswered. Without pipelining, each append waits for its answer. */
export function inFlightLimit({
  pipelining,
  maxInflightMessages = MAX_INFLIGHT_MESSAGES,
}: Pick<RaftConfig, 'pipelining' | 'maxInflightMessages'>): number {
  return pipelining === false ? 1 : maxInflightMessages;
}

/** Returns true if an append can start after entries that the peer has not acknowledged. */
export function isPipelining(
  config: Pick<RaftConfig, 'plainReplication' | 'pipelining' | 'maxInflightMessages'>,
): boolean {
  return config.plainReplication !== true && inFlightLimit(config) > 1;
}

/** The content of a node's disk when it started. `entries[i].index === base.index + i + 1`. */
export interface Persisted {
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  /** The disk with which that candidate asked. Absent for a disk without a name. */
  readonly votedForDisk?: DiskId | undefined;
  readonly entries: readonly Entry[];
  /** The last entry that compaction removed. Absent if the log is complete. */
  readonly base?: LogPlace;
  /** The latest snapshot, at `base` or later. Required if `base` is set. */
  readonly snapshot?: Snapshot | undefined;
}
