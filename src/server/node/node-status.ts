import type { NodeDriver } from '../../host/node-driver.ts';
import type { NodeEventLoop, NodeFailure } from '../../host/node-event-loop.ts';
import { defaultRules } from '../../raft/rules.ts';
import { type Configuration, type DiskId, membersOf, type NodeId, type Role } from '../../raft/types.ts';
import type { EventBody, LinkMessage, TimelineEvent } from '../../timeline/events/event.ts';
import type { LinkStatus } from '../peers/peer-link.ts';
import { MAX_WAITING_CHARACTERS } from '../system/memory-limits.ts';
import { countEventCharacters } from './text-size.ts';
import { listed } from '../../base/text.ts';

/** A connection to a peer. The replication fields are defined only on a leader. */
interface PeerStatus extends LinkStatus {
  /** Why the peer does not count although it is connected, as a sentence. */
  readonly problem: string | undefined;
  readonly matchIndex: number | undefined;
  readonly nextIndex: number | undefined;
  readonly replication: 'probe' | 'replicate' | 'snapshot' | undefined;
}

/** A node's state as the HTTP API reports it. Indexes as in Figure 2. */
export interface NodeStatus {
  readonly id: NodeId;
  /** The cluster's name. */
  readonly cluster: string;
  /** The cluster's random identity. Undefined until the node belongs to a cluster. */
  readonly clusterId: string | undefined;
  /** The random name of the node's disk. Undefined for disks that earlier versions made. */
  readonly disk: DiskId | undefined;
  /** Why the node takes part in no cluster yet, as a sentence. */
  readonly waiting: string | undefined;
  /** Set if the cluster has removed the node: what to do, as a sentence. */
  readonly removed: string | undefined;
  /** Milliseconds since 1970. */
  readonly startedMs: number;
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeId | undefined;
  readonly votedFor: NodeId | undefined;
  readonly configuration: Configuration;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly lastIndex: number;
  /** The first index that the log still holds, or the next index if the log is empty. */
  readonly firstIndex: number;
  readonly durableIndex: number;
  readonly snapshot: { readonly index: number; readonly term: number; readonly bytes: number } | undefined;
  readonly keys: number;
  readonly sessions: number;
  /** The approximate memory of the store, its limit, and the free space on the disk. Undefined if the system does not tell. */
  readonly storeBytes: number;
  readonly quotaBytes: number;
  readonly freeDiskBytes: number | undefined;
  /** Requests of local clients that wait for a reply. */
  readonly pendingRequests: number;
  /** Proposals that wait for their commit. */
  readonly proposals: number;
  readonly transferTo: NodeId | undefined;
  readonly peers: readonly PeerStatus[];
  /** Counts of the node's work since it started. */
  readonly counts: Readonly<NodeEventLoop['counts'] & NodeCounter['counts']>;
  readonly failure: NodeFailure | undefined;
}

/** Adds to the reason why a request has failed what the node knows about the cause. */
export function explainFailure({ id, configuration, peers, waiting }: NodeStatus, reason: string): string {
  // Before the cluster exists, the node knows better what is missing.
  // It has accepted no request then, so none has an unknown outcome.
  if (waiting !== undefined) return waiting;
  const isConnected = (node: NodeId): boolean => peers.some((peer) => peer.id === node && peer.connected);
  const absent = membersOf(configuration).filter((node) => node !== id && !isConnected(node));
  if (defaultRules.hasAnsweringMajority(configuration, absent)) return reason;
  return `${reason} ${id} reaches no majority, because it has no connection to ${listed(absent)}.`;
}

export function statusOf(
  { core, store, pendingCount }: NodeDriver,
  links: readonly (LinkStatus & Pick<PeerStatus, 'problem'>)[],
): Omit<
  NodeStatus,
  | 'id'
  | 'cluster'
  | 'clusterId'
  | 'disk'
  | 'waiting'
  | 'removed'
  | 'startedMs'
  | 'quotaBytes'
  | 'freeDiskBytes'
  | 'pendingRequests'
  | 'counts'
  | 'failure'
> {
  const { role, term, leader, votedFor, configuration, commitIndex, lastApplied, lastIndex, durableIndex } = core;
  const { snapshot } = core;
  return {
    role,
    term,
    leader,
    votedFor,
    configuration,
    commitIndex,
    lastApplied,
    lastIndex,
    firstIndex: core.log.base.index + 1,
    durableIndex,
    snapshot: snapshot && { index: snapshot.index, term: snapshot.term, bytes: snapshot.data.length },
    keys: store.size,
    sessions: store.sessionCount,
    storeBytes: store.bytes,
    proposals: pendingCount,
    transferTo: core.transfer?.to,
    peers: links.map((link) => {
      const { matchIndex, nextIndex, state } = core.progress(link.id) ?? {};
      return { ...link, matchIndex, nextIndex, replication: state };
    }),
  };
}

/** Counts a node's events and disk writes. */
export class NodeCounter {
  readonly counts = {
    /** Synced disk writes, the entries in them, and their total duration, milliseconds. */
    writes: 0,
    entriesWritten: 0,
    writeMs: 0,
    /** Entries applied to the store. */
    applied: 0,
    /** Messages to other nodes. `messagesLost` of them never left this node. */
    messagesSent: 0,
    messagesLost: 0,
    messagesReceived: 0,
    elections: 0,
    electionsWon: 0,
  };

  countWrite(entries: number, durationMs: number): void {
    this.counts.writes += 1;
    this.counts.entriesWritten += entries;
    this.counts.writeMs += durationMs;
  }

  countEvent(event: EventBody): void {
    if (event.type === 'applied') this.counts.applied += 1;
    else if (event.type === 'message-received') this.counts.messagesReceived += 1;
    else if (event.type === 'message-sent') {
      this.counts.messagesSent += 1;
      if (event.delivery !== 'sent') this.counts.messagesLost += 1;
    } else if (event.type === 'became-candidate') this.counts.elections += 1;
    else if (event.type === 'became-leader') this.counts.electionsWon += 1;
  }
}

/** A node's log. A pino logger fits. Messages never contain clients' values or tokens. */
export type NodeLogger = Readonly<
  Record<'debug' | 'info' | 'warn' | 'error', (fields: object, message: string) => void>
>;

const ignore = (): void => undefined;
export const silentLogger: NodeLogger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

export const MAX_RECENT_EVENTS = 10_000;
/** With more characters of keys and values in them, fewer events are kept. */
const MAX_RECENT_CHARACTERS = Math.min(4 * 1_048_576, MAX_WAITING_CHARACTERS / 2);

/** Receives the events since its last call, in order. It must not throw. */
export type EventListener = (events: readonly TimelineEvent[]) => void;

/** A node's latest events, which it publishes to its listeners after each turn, and earlier if they hold too much text. */
export class EventRing {
  /** The events before `#events`. Dropping them all at once is cheaper than dropping one at a time. */
  #older: readonly TimelineEvent[] = [];
  #events: TimelineEvent[] = [];
  /** The characters of keys and values in `#events`. A text counts for each event that holds it. */
  #characters = 0;
  #unpublished: TimelineEvent[] = [];
  #unpublishedCharacters = 0;
  readonly #listeners = new Set<EventListener>();

  add(event: TimelineEvent): void {
    this.#events.push(event);
    const characters = countEventCharacters(event.event);
    this.#characters += characters;
    if (this.#listeners.size > 0) {
      this.#unpublished.push(event);
      this.#unpublishedCharacters += characters;
      // One turn can apply a whole log, and each append in it makes a copy of its value.
      if (this.#unpublishedCharacters >= MAX_RECENT_CHARACTERS) this.publish();
    }
    if (this.#events.length < MAX_RECENT_EVENTS && this.#characters < MAX_RECENT_CHARACTERS) return;
    this.#older = this.#events;
    this.#events = [];
    this.#characters = 0;
  }

  /** The last {@link MAX_RECENT_EVENTS} events, oldest first. */
  recent(): readonly TimelineEvent[] {
    return [...this.#older, ...this.#events].slice(-MAX_RECENT_EVENTS);
  }

  /** Returns a function that unsubscribes. */
  subscribe(listener: EventListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  publish(): void {
    if (this.#unpublished.length === 0) return;
    const events = this.#unpublished;
    this.#unpublished = [];
    this.#unpublishedCharacters = 0;
    for (const listener of this.#listeners) listener(events);
  }
}

/** A follower is behind after this time without a reached target, milliseconds. A steady lag of half as much can suffice. */
export const MAX_LAG_MS = 2_000;

/** Compares the applied entries of a follower with the commit indexes that its leader sends. */
export class LagMonitor {
  #leaderCommit = 0;
  /** A commit index that the node has to reach next, and when the leader sent it. */
  #target = { index: 0, sentMs: -Infinity };
  /** When the leader sent the last target that the node has reached. */
  #currentAsOfMs = -Infinity;

  recordMessage(message: LinkMessage, lastApplied: number, nowMs: number): void {
    // A snapshot does not tell how far the leader is ahead of it.
    if (message.type === 'install-snapshot') this.#leaderCommit = Infinity;
    if (message.type !== 'append-entries') return;
    this.#leaderCommit = message.leaderCommit;
    if (lastApplied < Math.min(this.#target.index, this.#leaderCommit)) return;
    this.#currentAsOfMs = this.#target.sentMs;
    this.#target = { index: this.#leaderCommit, sentMs: nowMs };
  }

  isBehind(lastApplied: number, nowMs: number): boolean {
    return lastApplied < this.#leaderCommit && nowMs - this.#currentAsOfMs > MAX_LAG_MS;
  }
}
