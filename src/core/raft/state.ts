import { AdaptiveWindow } from './adaptive-window.ts';
import type { DiskId, LogPlace, NodeId, Snapshot } from './types.ts';

/**
 * How a leader sends entries to a peer.
 * - `replicate`: continuously, without waiting for answers.
 * - `probe`: one append at a time, until the peer's log matches. Never with `plainReplication`.
 * - `snapshot`: the peer needs entries that the leader has compacted, so it gets the snapshot first.
 */
export type ReplicationState = 'probe' | 'replicate' | 'snapshot';

/** A leader's knowledge about a peer's log. */
export interface Progress {
  /** The next entry to send. Always above `matchIndex`. */
  readonly nextIndex: number;
  /** The peer's log matches the leader's up to here. 0 if unknown. */
  readonly matchIndex: number;
  readonly state: ReplicationState;
  /** The number of unanswered appends with entries, and the size of those entries. */
  readonly inFlight: { readonly messages: number; readonly bytes: number };
  /** The snapshot transfer in state `snapshot`. */
  readonly sending?: Readonly<SentSnapshot> | undefined;
}

/** Another member, as this node sees it. Everything but its votes matters only while this node leads. */
export class Peer implements Progress {
  readonly id: NodeId;
  /** The disk that the configuration names. Replies of the node from any other disk do not count. */
  readonly disk: DiskId | undefined;
  nextIndex: number;
  matchIndex = 0;
  state: ReplicationState = 'replicate';
  readonly inFlight = new InFlight();
  /** With `adaptiveWindows`: the limit of `inFlight`. */
  readonly window = new AdaptiveWindow();
  /** With `catchUpRounds`: the current round ends when the peer has the leader's log as it was at the start of the round. */
  catchUpRound: { readonly lastIndex: number; readonly startUs: number } | undefined = undefined;
  /** The peer has all entries that the leader had at this moment. */
  caughtUpToUs = -Infinity;
  sending: SentSnapshot | undefined = undefined;
  /** In state `probe`: an append is unanswered. The next one waits for the answer or the heartbeat. */
  probeSent = false;
  /** With `plainReplication`: where the latest append ended. 0 if the peer has refused it. */
  sentIndex = 0;
  /** When the peer last answered this leader, or when this node became the leader. */
  lastContactUs: number;
  /** The last commit index that the leader sent to the peer. */
  commitSent = 0;
  /** The last heartbeat round that the peer acknowledged. */
  round = 0;
  /** The peer is one of the voters, in a joint configuration one of the new voters. */
  isIncoming = false;
  /** The peer is one of the old voters of a joint configuration. */
  isOutgoing = false;

  constructor(id: NodeId, disk: DiskId | undefined, nextIndex: number, nowUs: number) {
    this.id = id;
    this.disk = disk;
    this.nextIndex = nextIndex;
    this.lastContactUs = nowUs;
  }

  /** This node became the leader and knows nothing about the peer's log yet (Figure 2, volatile state on leaders). */
  reset(nextIndex: number, matchIndex: number, nowUs: number): void {
    this.nextIndex = nextIndex;
    this.matchIndex = matchIndex;
    this.state = 'replicate';
    this.inFlight.clear();
    this.sending = undefined;
    this.probeSent = false;
    this.lastContactUs = nowUs;
    this.sentIndex = 0;
    this.commitSent = 0;
    this.round = 0;
    this.catchUpRound = undefined;
    this.caughtUpToUs = -Infinity;
  }

  /** Continues from `nextIndex` with one append at a time, until the logs match. */
  probeFrom(nextIndex: number): void {
    this.nextIndex = nextIndex;
    this.state = 'probe';
    this.probeSent = false;
    this.inFlight.clear();
  }
}

/** The unanswered appends with entries to one peer, oldest first. The sender limits their number. */
export class InFlight {
  bytes = 0;
  private readonly appends: { readonly lastIndex: number; readonly bytes: number }[] = [];

  get messages(): number {
    return this.appends.length;
  }

  add(lastIndex: number, bytes: number): void {
    this.appends.push({ lastIndex, bytes });
    this.bytes += bytes;
  }

  /** The peer's log matches up to `matchIndex`, which answers every append that ends there or before. */
  freeUpTo(matchIndex: number): void {
    const { appends } = this;
    for (let oldest = appends[0]; oldest !== undefined && oldest.lastIndex <= matchIndex; oldest = appends[0]) {
      appends.shift();
      this.bytes -= oldest.bytes;
    }
  }

  clear(): void {
    this.appends.length = 0;
    this.bytes = 0;
  }
}

/** A snapshot transfer to a peer, chunk by chunk. */
export interface SentSnapshot {
  /** A newer snapshot does not replace it, because a transfer that restarts each time might never end. */
  readonly snapshot: Snapshot;
  /** The peer is known to hold this many bytes. The next chunk starts here. */
  heldBytes: number;
  /** A chunk is unanswered. The next one waits for the answer, or the heartbeat repeats this one. */
  inFlight: boolean;
  /** When that chunk was sent first. */
  sentUs: number;
  /** The shortest time until a chunk was answered. Most of it is the latency of the link. */
  fastestUs: number;
  /** The size of the next chunk, unless the configuration allows less. */
  chunkBytes: number;
}

/** A snapshot transfer from a leader to this node. */
export interface ReceivedSnapshot extends LogPlace {
  readonly from: NodeId;
  /** Leaders of other terms may encode the same snapshot in other bytes. */
  readonly leaderTerm: number;
  readonly totalBytes: number;
  /** This many bytes of `buffer` have arrived. The rest is spare room. */
  readonly heldBytes: number;
  readonly buffer: Uint8Array;
}

/** A leadership transfer in progress (thesis 3.10). */
export interface Transfer {
  readonly to: NodeId;
  /** When the leader gives up and accepts proposals again. */
  readonly untilUs: number;
}

/** A follower that asked for the read index. */
export interface Reader {
  readonly id: NodeId;
  /** The addressee of the reply. */
  readonly forDisk: DiskId;
}

/** A read that waits for its confirmation. */
export interface WaitingRead {
  /** The caller's id for the read. For a read of a follower: that follower's token. */
  readonly readId: number;
  /** Undefined for this node's own reads. */
  readonly from: Reader | undefined;
  /** The round (on a leader) or the token (on a follower) that will confirm the read. 0 until it is sent. */
  round: number;
  /** On a leader: the read index, the commit index that must be applied before the read is answered. */
  index: number;
}

/** A node's reads that do not go through the log (thesis 6.4). */
export interface ReadState {
  /** The last heartbeat round of this leader. It counts from 1 in each term. */
  round: number;
  /** The last round that a majority acknowledged. */
  confirmedRound: number;
  /** The rounds that no majority has acknowledged, oldest first. `sentUs`: when the round's first message left. `leaseUs`: the shortest lease since then. */
  readonly open: { readonly round: number; readonly sentUs: number; leaseUs: number }[];
  /** In order of arrival. */
  readonly waiting: WaitingRead[];
  /** On a follower: the token of its next request to the leader. Never reused, not even after a restart. */
  nextToken: number;
  /** On a follower: the request that the leader has not answered. */
  asked: { readonly token: number; readonly askedUs: number } | undefined;
}

/** The leases that a node knows (thesis 6.4.1), by its own clock in microseconds. 0 means none. */
export interface LeaseState {
  /** On a leader: until when it may answer reads alone. */
  heldUntilUs: number;
  /** On a leader: when it sent the last round that a majority acknowledged, or when it became the leader. */
  renewedUs: number;
  /** On a leader that holds a lease: the shortest lease that it has asked for since `renewedUs`. */
  shortestUs: number;
  /** On a leader: it started a leadership transfer, so it holds no lease for the rest of its term. */
  givenUp: boolean;
  /** Until when a leader that this node heard from may hold a lease. It stays valid in later terms. */
  promisedUntilUs: number;
  /** On a candidate or a leader: until when an earlier leader may hold a lease. */
  waitUntilUs: number;
}
