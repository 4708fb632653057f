import type { Absence } from './absence.ts';
import type { IsolationHistory } from './isolations.ts';
import { isImmutable, type List, type Map as ImmutableMap, type OrderedMap } from 'immutable';
import type { RequestOutcome } from '../../kv/client-message.ts';
import type { Operation } from '../../kv/command.ts';
import type { Configuration, DiskId, Entry, LogPlace, NodeId, Role } from '../../raft/types.ts';
import type { ActorId, AnyMessage, PeerView, SnapshotProgress, SnapshotView, TimelineEvent } from '../events/event.ts';
import {
  doubtsOf,
  type Interruption,
  type LeaderChange,
  type Leadership,
  type Outage,
  type Sighting,
} from '../events/outage-types.ts';
import type { AppliedEntries } from './fold-applied.ts';
import type { StallRecord } from './stall-record.ts';
import type { TermHues } from './term-hues.ts';
import type { World } from '../../run/world.ts';
import type { SabotageName } from '../../raft/rules.ts';

export type { Interruption, LeaderChange, Leadership, Outage, Sighting };

/**
 * The state of a cluster at one moment: the fold of the timeline up to it. Immutable. Unchanged parts keep their identity, so
 * readers can compare with `===`.
 */
export interface View {
  /** Set if new leaders append no no-op. */
  readonly lacksNoOp?: true;
  /** The broken rules of the run. Some change what a quorum is. */
  readonly sabotages?: readonly SabotageName[];
  /** The virtual time of the last event folded in, microseconds. */
  readonly atUs: number;
  /** How many events have been folded in since the start of the run. */
  readonly eventCount: number;
  readonly world: World;
  readonly nodes: Readonly<Record<NodeId, NodeView>>;
  /**
   * Messages in flight by messageId, oldest first, at most {@link MAX_MESSAGES}. Lost messages and messages to a node that is
   * down stay for a while, so that they can be drawn.
   */
  readonly messages: OrderedMap<string, MessageView>;
  /** The last {@link MAX_REQUESTS} client requests, oldest first. */
  readonly requests: List<RequestView>;
  readonly leadership: Leadership;
  /** The entries that any node has committed, the last {@link MAX_COMMITTED_SPANS} spans, oldest first. */
  readonly committed: readonly CommittedSpan[];
  /** Absent while the events do not tell it. */
  readonly committedConfiguration?: CommittedConfiguration | undefined;
  /** Absent until an entry has changed a key. */
  readonly applied?: AppliedEntries | undefined;
  /** The last move by hand: its number, and the index of its first event. Switching it on is move 0. Absent on the running clock. */
  readonly move?: { readonly number: number; readonly index: number; readonly atUs: number } | undefined;
  /** For a node that is alone: its side just before that, if the events tell it. */
  readonly formerSides?: Readonly<Record<NodeId, readonly NodeId[]>> | undefined;
  /** Absent until a node is isolated. */
  readonly isolations?: IsolationHistory | undefined;
  readonly termHues: TermHues;
  /** The last {@link MAX_LEADER_CHANGES}, oldest first. */
  readonly leaderChanges: readonly LeaderChange[];
  /** The last {@link MAX_LEADER_CHANGES} outages after which the leader stayed: it had no majority, or its transfer timed out. */
  readonly interruptions: readonly Interruption[];
  /** The last outages of a real cluster that are neither: their end was out of sight, or the page has seen no election yet. */
  readonly otherOutages?: readonly Outage[] | undefined;
  /** Set once the events tell when the page lacked those of a node. See `contact.ts`. */
  readonly hasHearing?: true | undefined;
  /** The events come from a Raft trace, which need not show when a leader stops or loses its majority. */
  readonly isTrace?: true | undefined;
  /** Set from a reload of a real cluster's page until it has news of each node. See `absence.ts`. */
  readonly absence?: Absence | undefined;
  /**
   * The requests of all clients: how many have no outcome, and how many failed or ended with an unknown outcome since the
   * last outage began. `misdirected` names the last {@link MAX_MISDIRECTED} that went to the former leader first.
   */
  readonly traffic: { readonly pending: number; readonly failed: number; readonly misdirected: readonly string[] };
  readonly stalls: StallRecord;
}

/** The latest committed configuration, which has held since `index` or longer. */
interface CommittedConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
  /** The nodes that it lacks, and that an earlier committed configuration is known to have had. */
  readonly removed?: readonly NodeId[];
}

/** Committed entries of the same term. */
export interface CommittedSpan {
  readonly term: number;
  readonly from: number;
  readonly to: number;
}

export const MAX_COMMITTED_SPANS = 400;

export const MAX_LEADER_CHANGES = 400;
/** How long after an election a request to the former leader counts as delayed by the change. */
export const MISDIRECTED_WINDOW_US = 5_000_000;
/** As many as the largest load can have open. */
export const MAX_MISDIRECTED = 400;

/** Returns all outages, not in order. One may continue until `nowUs`. */
export function outagesIn(
  view: Pick<View, 'leaderChanges' | 'leadership' | 'interruptions' | 'otherOutages'>,
  nowUs: number,
): readonly Outage[] {
  const { leaderChanges, leadership, interruptions, otherOutages = [] } = view;
  const last = leaderChanges.at(-1);
  const open = last !== undefined && last.committedUs === undefined ? last : leadership;
  // A leader that was replaced before it committed anything is part of the next outage.
  const over = leaderChanges.flatMap((change) =>
    change.committedUs === undefined ? [] : [{ fromUs: change.lostUs, toUs: change.committedUs, ...doubtsOf(change) }],
  );
  const all = [...over, ...interruptions, ...otherOutages];
  return open.lostUs === undefined ? all : [...all, { fromUs: open.lostUs, toUs: nowUs, ...doubtsOf(open) }];
}

/** Returns when writes could commit again after that moment, across outages that overlap. Infinity if they still cannot. */
export function findOutageEndUs(view: Parameters<typeof outagesIn>[0], atUs: number): number {
  return outagesIn(view, Infinity)
    .toSorted((one, other) => one.fromUs - other.fromUs)
    .reduce((endUs, { fromUs, toUs }) => (fromUs < endUs ? Math.max(endUs, toUs) : endUs), atUs);
}

/** Returns the leader change of a `became-leader` event. Undefined for other events, and if the view has dropped it. */
export function leaderChangeAt({ leaderChanges }: View, { actor, event }: TimelineEvent): LeaderChange | undefined {
  if (event.type !== 'became-leader') return undefined;
  return leaderChanges.find(({ leader, term }) => leader === actor && term === event.term);
}

export const MAX_REQUESTS = 1_000;

export const MAX_MESSAGES = 8_192;

/** The state of a node. The status of its machine is in `world.machines`. */
export interface NodeView {
  readonly id: NodeId;
  readonly role: Role;
  /** The file does not tell its role at this moment. `role` is then that of a follower. */
  readonly isRoleUnknown?: boolean;
  /** The role that a later term has ended, until the event `became-follower` tells of it. */
  readonly formerRole?: Role | undefined;
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  readonly leader: NodeId | undefined;
  /**
   * The votes that a candidate received, its own included: true if granted. Pre-votes on a pre-candidate. A leader keeps the
   * votes of its election.
   */
  readonly votes: Readonly<Record<NodeId, boolean>>;
  /** The latest configuration in its log, committed or not. Without voters if it knows none. */
  readonly configuration: Configuration;
  /** The last entry that is compacted, or not loaded from a real node; index and term 0 if there is none. */
  readonly base: LogPlace;
  /** The entries after the base: entry i is at position i - base.index - 1. See `entryAt` and `lastIndexOf`. */
  readonly log: List<Entry>;
  /** The last snapshot that it took or installed. */
  readonly snapshot: SnapshotView | undefined;
  /** The snapshot that it is receiving from a leader. */
  readonly receiving: (SnapshotProgress & { readonly from: NodeId }) | undefined;
  /** How many snapshots have replaced its log since it last accepted an append, and when the last one did. Undefined if none has. */
  readonly installs: { readonly count: number; readonly lastUs: number } | undefined;
  /** The log is durable up to this index. A crash loses later entries. */
  readonly durableIndex: number;
  readonly commitIndex: number;
  readonly lastApplied: number;
  /** On a leader: its progress for each peer. Empty otherwise. */
  readonly progress: Readonly<Record<NodeId, PeerView>>;
  /** The election deadline or the next heartbeat, and when that timer was set. Microseconds. */
  readonly deadlineUs: number;
  readonly timerSetUs: number;
  /** On a leader: the target of a leadership transfer. */
  readonly transferTo: NodeId | undefined;
  /** How many reads that bypass the log wait on this node. */
  readonly waitingReads: number;
  readonly lease: LeaseView;
  /** The keys and values of its state machine. */
  readonly store: ImmutableMap<string, string>;
  /** The most keys that `store` lacks, because the last report or snapshot of a real node left them out. See `hasAllKeys`. */
  readonly omittedKeys: number;
  /** The last {@link MAX_OVERWRITTEN} entries deleted because of a conflict with the leader's log, newest last. */
  readonly overwritten: List<{ readonly entry: Entry; readonly atUs: number }>;
  /** The disk write in progress, and the log that it makes durable. */
  readonly diskWrite:
    | {
        readonly sequence: number;
        readonly startedUs: number;
        readonly dueUs: number;
        readonly base: LogPlace;
        readonly log: List<Entry>;
        readonly snapshot: SnapshotView | undefined;
      }
    | undefined;
  readonly halted: string | undefined;
  /** Since when the page lacks the events of this real node, and its last answer to a leader since then. `isLate`: they can still come. */
  readonly silence?: { readonly sinceUs: number; readonly answer?: Sighting; readonly isLate: boolean } | undefined;
  /** The last event of a real leader that has fallen silent, before the page gives up its connection. See `isSilentLeader`. */
  readonly silentSinceUs?: number | undefined;
  /** The members to which this real node reports no connection. */
  readonly lostPeers?: readonly NodeId[] | undefined;
  /** The name of its disk. Undefined for its first disk. */
  readonly diskId: DiskId | undefined;
  /** The node knows that it was removed from the cluster. */
  readonly isRemoved: boolean;
  /** The durable state, which survives a crash. */
  readonly disk: DiskView;
  /** The backup of its disk. */
  readonly diskCopy: DiskView | undefined;
  /** The disk states after acknowledged writes that are not durable, oldest first. */
  readonly unsynced: readonly DiskView[];
}

interface DiskView {
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  readonly base: LogPlace;
  readonly log: List<Entry>;
  readonly snapshot: SnapshotView | undefined;
}

/** The leases that a node knows (thesis 6.4.1). Virtual microseconds; undefined if there is none. */
export interface LeaseView {
  /** On a leader: the end of its lease, and when it was last extended. */
  readonly heldUntilUs: number | undefined;
  readonly extendedUs: number;
  /** The latest end of a lease that this node has acknowledged, maybe in the past, and the leader that holds it. */
  readonly promisedUntilUs: number | undefined;
  readonly promisedTo: NodeId | undefined;
  /** On a new leader: until when it commits nothing, because the previous leader may hold a lease. */
  readonly waitUntilUs: number | undefined;
}

export const MAX_OVERWRITTEN = 100;

export interface MessageView {
  readonly messageId: string;
  readonly from: ActorId;
  readonly to: ActorId;
  readonly sentUs: number;
  /** Infinity while it waits for a person. See `isWaiting`. */
  readonly dueUs: number;
  readonly isHeld?: boolean | undefined;
  /** The last change that an action has made to it. A `duplicate` is the copy. */
  readonly change?: 'delay' | 'duplicate' | 'hold';
  /**
   * `lost` by chance, `cut` by a cut link, or `down` because its receiver stopped, at `lostUs`. A message `lost` by chance is
   * drawn up to the middle of its link.
   */
  readonly delivery: 'sent' | 'lost' | 'cut' | 'down';
  readonly lostUs: number | undefined;
  readonly message: AnyMessage;
}

export interface RequestView {
  readonly requestId: string;
  readonly client: ActorId;
  readonly operation: Operation;
  readonly submittedUs: number;
  /** Undefined while the request is pending. */
  readonly outcome: RequestOutcome | undefined;
  readonly endedUs: number | undefined;
  /** The node of the last attempt, and the number of attempts. */
  readonly node: NodeId | undefined;
  readonly attempts: number;
  /** Why the last attempt was necessary, as a clause. Undefined for the first. */
  readonly retryReason: string | undefined;
  /** The leader to which that node forwarded the request. */
  readonly forwardedTo: NodeId | undefined;
}

/** The entry at `index`; undefined if it is compacted or does not exist yet. */
export function entryAt({ base, log }: Pick<NodeView, 'base' | 'log'>, index: number): Entry | undefined {
  // `List.get` counts negative positions from the end.
  return index > base.index ? log.get(index - base.index - 1) : undefined;
}

/** An entry up to the base need not be in a snapshot, because a real node reports only the end of its log. */
export function isInSnapshot({ snapshot }: Pick<NodeView, 'snapshot'>, index: number): boolean {
  return index <= (snapshot?.index ?? 0);
}

/** The index of the last entry, or of the base if the log is empty. */
export function lastIndexOf({ base, log }: Pick<NodeView, 'base' | 'log'>): number {
  return base.index + log.size;
}

/** Returns false for members of another program that does not tell the entries of its log. */
export function tellsLog(node: Pick<NodeView, 'base' | 'log' | 'commitIndex'>): boolean {
  return lastIndexOf(node) >= node.commitIndex;
}

/** Members of another program tell the votes of others only in the lines that they log. */
export function tellsVotes(node: NodeView): boolean {
  return tellsLog(node) || Object.values(node.votes).filter(Boolean).length !== 1;
}

/** The term of the entry at `index`, which may be the base; undefined if it is unknown. */
export function termAt(node: Pick<NodeView, 'base' | 'log'>, index: number): number | undefined {
  return index === node.base.index ? node.base.term : entryAt(node, index)?.term;
}

export type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

export type NodeDraft = Mutable<NodeView>;

/**
 * A view that a batch of events changes. The draft may change the objects in `owns` in place; all others belong to the original
 * view. Collections may be mutable copies until {@link closeDraft}.
 */
export interface Draft extends Mutable<View> {
  readonly owns: Set<object>;
  /** The latest messages, which `messages` lacks until `settleMessages`. */
  readonly unsettled: MessageView[];
}

/** It names each field, because a spread with a further field is slow, and an export opens a draft for each event. */
export function openDraft(view: View): Draft {
  const draft: Draft = {
    atUs: view.atUs,
    eventCount: view.eventCount,
    world: view.world,
    nodes: view.nodes,
    messages: view.messages,
    requests: view.requests,
    leadership: view.leadership,
    committed: view.committed,
    committedConfiguration: view.committedConfiguration,
    termHues: view.termHues,
    leaderChanges: view.leaderChanges,
    interruptions: view.interruptions,
    otherOutages: view.otherOutages,
    hasHearing: view.hasHearing,
    isTrace: view.isTrace,
    absence: view.absence,
    traffic: view.traffic,
    stalls: view.stalls,
    applied: view.applied,
    move: view.move,
    formerSides: view.formerSides,
    isolations: view.isolations,
    owns: new Set(),
    unsettled: [],
  };
  if (view.lacksNoOp !== undefined) draft.lacksNoOp = view.lacksNoOp;
  if (view.sabotages !== undefined) draft.sabotages = view.sabotages;
  return draft;
}

export function closeDraft(draft: Draft): View {
  for (const node of Object.values(draft.nodes)) {
    if (!draft.owns.has(node)) continue;
    // For an empty collection `asImmutable` returns another one. The original stays mutable, and later events would change this view.
    const closed = own(draft, node);
    closed.log = node.log.asImmutable();
    closed.store = node.store.asImmutable();
  }
  const { atUs, eventCount, world, nodes, leadership, committed, termHues, leaderChanges, interruptions, traffic } =
    draft;
  return {
    atUs,
    eventCount,
    world,
    nodes,
    messages: draft.messages.asImmutable(),
    requests: draft.requests.asImmutable(),
    leadership,
    committed,
    ...(draft.committedConfiguration && { committedConfiguration: draft.committedConfiguration }),
    termHues,
    leaderChanges,
    interruptions,
    ...(draft.otherOutages && { otherOutages: draft.otherOutages }),
    ...(draft.hasHearing && { hasHearing: true }),
    ...(draft.isTrace && { isTrace: true }),
    ...(draft.absence && { absence: draft.absence }),
    traffic,
    stalls: draft.stalls,
    ...(draft.applied && { applied: draft.applied }),
    ...(draft.move && { move: draft.move }),
    ...(draft.formerSides && { formerSides: draft.formerSides }),
    ...(draft.isolations && { isolations: draft.isolations }),
    ...(draft.lacksNoOp && { lacksNoOp: true }),
    ...(draft.sabotages && { sabotages: draft.sabotages }),
  };
}

/** Returns a copy that may be changed in place, or the object itself if it is such a copy. */
export function own<T extends object>(draft: Draft, value: T): Mutable<T> {
  if (draft.owns.has(value)) return value;
  const copy = { ...value };
  draft.owns.add(copy);
  return copy;
}

/** Returns the node, to be changed in place; undefined if the actor is not a node. */
export function nodeDraft(draft: Draft, id: NodeId): NodeDraft | undefined {
  const node = draft.nodes[id];
  if (node === undefined || draft.owns.has(node)) return node;
  const copy = own(draft, node);
  const nodes = own<Record<NodeId, NodeView>>(draft, draft.nodes);
  nodes[id] = copy;
  draft.nodes = nodes;
  return copy;
}

/** Returns a mutable copy of the collection, or the collection itself if it is mutable. */
export function opened<T extends { asMutable(): T }>(collection: T): T {
  return isImmutable(collection) ? collection.asMutable() : collection;
}
