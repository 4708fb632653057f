import type { Delay, LinkQuality, TimedAction, Timing } from './action.ts';
import type { ClientReadMode } from '../kv/command.ts';
import type { Regions } from '../regions/regions.ts';
import type { SabotageName } from '../raft/rules.ts';

export const RUN_VERSION = 2;

/** The most actions of users in a run. */
export const MAX_ACTIONS = 100_000;

/** The most actions in a run. The page adds its own, such as a power failure at each reload, even to a full run. */
export const MAX_ACTIONS_IN_ALL = 110_000;

/** The limit for a run file, bytes in UTF-8. */
export const MAX_RUN_BYTES = 64 * 1024 * 1024;

/** The latest moment of a run, virtual microseconds. A few bytes can describe centuries. A page at speed 20 takes 18 days to get here. */
export const MAX_RUN_US = 365 * 24 * 3_600_000_000;
/** {@link MAX_RUN_US} in a sentence. */
export const RUN_TIME_LIMIT = 'the limit of one virtual year';

/** The largest seed: seeds are whole numbers from 0. */
export const MAX_SEED = 2 ** 32 - 1;

/**
 * A run is a value: every replay gives the same timeline, event for event. `actions` are ordered by time, and applied in that
 * order. `untilUs` is how far it was played, virtual microseconds.
 */
export interface Run {
  readonly format: 'whitewater-run';
  readonly version: typeof RUN_VERSION;
  /** 0 to {@link MAX_SEED}. */
  readonly seed: number;
  readonly config: RunConfig;
  readonly actions: readonly TimedAction[];
  readonly untilUs: number;
}

/** The smallest latency of a link, virtual microseconds. It lets nodes run in parallel. */
export const LATENCY_FLOOR_US = 100;

/** The shortest disk write, virtual microseconds. So no two writes end at one moment, and the moment identifies a write. */
export const DISK_FLOOR_US = 1;

/** How nodes take snapshots. Without `everyEntries` and `everyBytes` only actions start them. */
export interface SnapshotConfig {
  /** The number of applied entries after which a node takes the next snapshot. */
  readonly everyEntries?: number;
  /** The same in bytes of commands. */
  readonly everyBytes?: number;
  /**
   * With `everyEntries`: the node also waits until the applied entries are this many times as large as the last snapshot, so that large
   * stores cost few snapshots. Left out: 0.
   */
  readonly minShare?: number;
  /** How many entries covered by the snapshot stay in the log, for followers that are a little behind. */
  readonly keepEntries: number;
  /** The most bytes of those entries. Within it, a leader also keeps those that its followers need. Left out: exactly `keepEntries` stay. */
  readonly keepBytes?: number;
  /** The most bytes of a snapshot that one message carries. Left out: 65,536. */
  readonly chunkBytes?: number;
}

/** Snapshots often enough to be seen, in pieces that take a few messages. */
export const snapshotsToSee: SnapshotConfig = { everyEntries: 20, keepEntries: 4, chunkBytes: 512 };

/** Leases a few heartbeats long, on clocks that are trusted to be off by a hundredth at most. */
export const leasesToSee: NonNullable<RunConfig['leases']> = { durationMs: 200, driftPpm: 10_000 };

/** Sessions that expire soon enough to be seen. */
export const sessionsToSee: NonNullable<RunConfig['sessions']> = { expiryMs: 10_000 };

/** How a cluster is set up. Part of the run; all times virtual milliseconds. */
export interface RunConfig extends Timing {
  /** The number of nodes. They are named n1, n2 and so on. */
  readonly nodes: number;
  /** Latency, loss and duplication of all links at the start, including those of clients. */
  readonly network: LinkQuality;
  /** Where the nodes and clients are. Their distances replace `network.latency`. Left out: none. */
  readonly regions?: Regions;
  /** Messages on a link arrive in the order in which they were sent, as over TCP. New clusters turn this on. Without it, messages can overtake each other. Left out: `false`. */
  readonly orderedLinks?: boolean;
  /** How long a disk takes for a write. */
  readonly disk: Delay;
  /** The most entries in one append. */
  readonly maxEntriesPerAppend: number;
  /** The limit for uncommitted entries, beyond which a leader refuses commands. */
  readonly maxUncommittedEntries: number;
  /** No election timer expires by itself: the action `time-out-now` starts an election. The action `set-elections` changes it. Left out: `false`. */
  readonly manualElections?: boolean;
  /** A new leader appends a no-op (§8). Without one, earlier entries, reads outside the log and membership changes wait for the first write of its term. Left out: `true`. */
  readonly noOp?: boolean;
  /** A node runs a pre-vote before it starts an election (thesis 9.6). Left out: `false`. */
  readonly preVote?: boolean;
  /** A leader without contact to a majority for an election timeout steps down (thesis 6.2). Left out: `false`. */
  readonly checkQuorum?: boolean;
  /** A node that has just heard from a leader ignores vote requests (thesis 4.2.3). Left out: `false`. */
  readonly leaderStickiness?: boolean;
  /** As in Figure 2, `nextIndex` moves only with replies and goes back by one, and appends repeat unacknowledged entries. It overrides `pipelining`, `probeSilent` and the limits in flight. Left out: `false`. */
  readonly plainReplication?: boolean;
  /** The leader sends further entries before earlier ones are acknowledged (thesis 10.2.2). Left out: `true`. */
  readonly pipelining?: boolean;
  /** The most appends with entries in flight to one follower. Left out: `256`. */
  readonly maxInflightMessages?: number;
  /** The limit for bytes of entries in flight to one follower. Left out: no limit. */
  readonly maxInflightBytes?: number;
  /** The most bytes of entries in one append, which carries one entry at least. Left out: no limit. */
  readonly maxBytesPerAppend?: number;
  /** The limit for bytes of uncommitted entries, beyond which a leader refuses commands. Left out: no limit. */
  readonly maxUncommittedBytes?: number;
  /** The limit for bytes in the store, beyond which a leader refuses writes. Reads and deletes still work. Left out: no limit. */
  readonly quotaBytes?: number;
  /** A follower that is silent for an election timeout gets one append at a time. Otherwise that begins when its window is full. Left out: `false`. */
  readonly probeSilent?: boolean;
  /** An idle leader sends a new commit index at once. Otherwise it waits for the next heartbeat. Left out: `false`. */
  readonly eagerCommit?: boolean;
  /** With `eagerCommit`: how long an idle leader waits for entries that can carry the commit index. Left out: `0`. */
  readonly commitDelayMs?: number;
  /** The bytes in flight, the uncommitted bytes and the forwarded requests are limited by what was acknowledged recently. Left out: `false`. */
  readonly adaptiveWindows?: boolean;
  /** A learner has caught up if it has the entries that the leader had an election timeout ago (thesis 4.2.1). Otherwise it needs all committed entries. Left out: `false`. */
  readonly catchUpRounds?: boolean;
  /** A leader that has committed its own removal transfers its leadership (thesis 4.2.2). Otherwise it only steps down. Left out: `false`. */
  readonly transfersWhenRemoved?: boolean;
  /** A node ignores TimeoutNow if its election timeout has already passed, as after a pause. Left out: `false`. */
  readonly dropsLateTimeoutNow?: boolean;
  /** A node handles all messages that wait for it, and then its timer, in one turn. Otherwise each has its own turn. Left out: `false`. */
  readonly batchesInputs?: boolean;
  /** The most entries that a node applies in one step. The next step comes with the next input, or after the node's handling delay, at least 1 ms. Left out: no limit. */
  readonly maxAppliedPerStep?: number;
  /** The limit for `append` operations that wait on the leader, beyond which it refuses further ones. Left out: no limit. */
  readonly maxPendingAppends?: number;
  /** A node answers reads of long values last, and only 1 MiB of them in one turn. Left out: `false`. */
  readonly defersLongReads?: boolean;
  /** Leaders write the time into commands, so that the store can forget unused clients. With `sessions` they always do. Left out: `false`. */
  readonly writesTime?: boolean;
  /** A node writes a snapshot to its disk beside the log, and uses it only afterwards. Otherwise it uses the snapshot at once. Left out: `false`. */
  readonly stagedSnapshots?: boolean;
  /** While its log outgrows the snapshot in progress, a leader refuses commands and a follower treats appends as heartbeats. Needs `snapshot.everyBytes`. Left out: `false`. */
  readonly snapshotBackpressure?: boolean;
  /** Nodes take and accept snapshots of any size. Otherwise the limit is 256 MiB. Left out: `false`. */
  readonly unlimitedSnapshots?: boolean;
  /** A follower forwards client requests to the leader (thesis 6.2). Otherwise it refuses them and names the leader. Left out: `false`. */
  readonly forwarding?: boolean;
  /** When and how nodes take snapshots (§7). Without it, only actions start them. Left out: none. */
  readonly snapshot?: SnapshotConfig;
  /** The default consistency of reads (thesis 6.4). Left out: `log`. */
  readonly reads?: ClientReadMode;
  /**
   * Leaders hold leases (a variant of thesis 6.4.1) that last longer than the heartbeat interval. `driftPpm` is the most that clocks may drift, in
   * millionths. Left out: none.
   */
  readonly leases?: { readonly durationMs: number; readonly driftPpm: number };
  /**
   * Clients open sessions, which expire if they are unused for this time. Leaders write the time into the log, so that a session
   * expires at the same entry on all replicas (thesis 6.3). Without it, a client's first command starts its session. Left out: none.
   */
  readonly sessions?: { readonly expiryMs: number };
  /** Rules that are broken on purpose on every node. Left out: none. */
  readonly sabotages?: readonly SabotageName[];
  /** How clients retry. */
  readonly client: {
    /** How long the client waits for one node before it tries another. */
    readonly attemptTimeoutMs: number;
    /** How long the client tries in all before the outcome is failed or unknown. */
    readonly deadlineMs: number;
    /** How long it waits after a refusal before it retries. */
    readonly retryDelayMs: number;
    /** Simulated clients pace their attempts as `RaftClient` does. Left out: false. */
    readonly paced?: boolean;
  };
}

export const defaultRunConfig: RunConfig = {
  nodes: 5,
  electionTimeoutMs: { min: 150, max: 300 },
  heartbeatMs: 50,
  network: { latency: { meanMs: 18, spreadMs: 6 }, loss: 0, duplication: 0 },
  disk: { meanMs: 3, spreadMs: 1 },
  maxEntriesPerAppend: 64,
  maxUncommittedEntries: 1_000,
  client: { attemptTimeoutMs: 400, deadlineMs: 4_000, retryDelayMs: 60 },
};

/** The configuration of new clusters. It differs from {@link defaultRunConfig}, which must not change, because saved runs of versions 1 and 2 rely on it. */
export const newClusterConfig: RunConfig = { ...defaultRunConfig, orderedLinks: true };
