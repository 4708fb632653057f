import type { AttemptResult } from '../../kv/attempt-result.ts';
import type { ClientEvent, ClientRead, ClientReply, ClientRequest, ReadVia } from '../../kv/client-message.ts';
import type { OperationResult } from '../../kv/command.ts';
import type { Configuration, DiskId, Entry, LogPlace, NodeId, Role } from '../../raft/types.ts';
import type { RaftEvent } from '../../raft/event.ts';
import type { InstallSnapshot, Message } from '../../raft/message.ts';
import type { RuleId } from '../../raft/rule-catalog.ts';
import type { Action } from '../../run/action.ts';
import type { Progress } from '../../raft/state.ts';
import type { AcceptedRequest, TurnCause, TurnRecord } from './turn-record.ts';
import type { CommandTag } from './command-tag.ts';
import type { OutageCorrection } from './outage-types.ts';

/** A node (`n1`), a client (`c1`), or `cluster` for actions from outside. */
export type ActorId = NodeId;

/** Every message on a link, between nodes or between a client and a node. */
export type LinkMessage = Message | ClientRequest | ClientRead | ClientReply;

/** A snapshot chunk without its data, which would make timelines larger than all logs. */
export type ChunkSummary = Omit<InstallSnapshot, 'data'> & { readonly bytes: number };

/** A message in the trace of another program, of which only the name and maybe the term are known. */
export interface NamedMessage {
  readonly type: 'named';
  readonly name: string;
  readonly term?: number;
}

/** A message as it is in a timeline. */
export type AnyMessage = Exclude<LinkMessage, InstallSnapshot> | ChunkSummary | NamedMessage;

/** The keys and values of a store, in order. */
export interface ListedKeys {
  readonly entries: readonly (readonly [key: string, value: string])[];
  /** How many further keys a real node leaves out. */
  readonly omitted?: number;
}

/** The events of a node's host and state machine. Times are virtual microseconds. */
export type HostEvent =
  /**
   * The actor sent a message. `messageId` is unique in the run. `dueUs` is when it arrives, or would have arrived. `delivery`: `lost`
   * by the link, `cut` because the link is cut, or `sent`. A sent message is still lost if its receiver stops or the link is cut
   * before it arrives. `isDuplicate`: the link duplicated the message. `isByHand`: it waits until an action delivers it, so `dueUs` is
   * only the moment at which it was sent.
   */
  | {
      readonly type: 'message-sent';
      readonly messageId: string;
      readonly to: ActorId;
      readonly dueUs: number;
      readonly delivery: 'sent' | 'lost' | 'cut';
      readonly isDuplicate: boolean;
      readonly message: AnyMessage;
      readonly isByHand?: true;
    }
  /** The actor handles the message: at `dueUs`, or later if it was paused or is slow. */
  | {
      readonly type: 'message-received';
      readonly messageId: string;
      readonly from: ActorId;
      readonly messageType: AnyMessage['type'];
    }
  /** A paused or slow node dropped its oldest `count` messages unread, because too many waited. */
  | { readonly type: 'inbox-overflow'; readonly count: number }
  /** The node forwarded a client's request to the leader. */
  | {
      readonly type: 'request-forwarded';
      readonly requestId: string;
      readonly client: ActorId;
      readonly to: NodeId;
      readonly rule: RuleId;
    }
  /** The node dropped the oldest `count` messages that waited for its disk, because too many waited. */
  | { readonly type: 'outbox-overflow'; readonly count: number }
  /** The node replaced its store by the snapshot up to `index`. */
  | ({ readonly type: 'store-restored'; readonly index: number } & ListedKeys)
  /** The node's clock was changed, which moves its deadlines. Undefined: there is no such deadline. */
  | {
      readonly type: 'clock-changed';
      readonly deadlineUs: number;
      readonly heldUntilUs: number | undefined;
      readonly promisedUntilUs: number | undefined;
      readonly waitUntilUs: number | undefined;
    }
  /** The node answered a read from its store, which had applied `index`. `via` is the method that confirmed the read. */
  | {
      readonly type: 'read-answered';
      readonly requestId: string;
      readonly key: string;
      readonly value: string | undefined;
      readonly index: number;
      readonly via: ReadVia;
    }
  /** A text that another program wrote into its trace. It changes nothing. */
  | { readonly type: 'note'; readonly text: string }
  /** A trace does not tell the role of this node, until the node next starts or changes its role. It may lead. */
  | { readonly type: 'role-unknown' }
  /** Takes the index of a heartbeat that the archive lacks, while the screen shows that time. No file has it. */
  | { readonly type: 'heartbeat-omitted' }
  /** A node in a browser tab left the real cluster. */
  | { readonly type: 'node-left' }
  /** A real node has lost or regained a connection. `lost` lists all members to which it has none. */
  | { readonly type: 'connections-changed'; readonly lost: readonly NodeId[] }
  /**
   * The page notes how far it has the events of a real node. `late`: it goes on without the next ones, which can still come. `live`: they
   * have all come. `lost`: they are missing until the node's next state report.
   */
  | { readonly type: 'stream-changed'; readonly state: 'late' | 'live' | 'lost' }
  /** The complete state of a node whose earlier events are unknown. */
  | { readonly type: 'state-report'; readonly report: NodeStateReport }
  /** At its start the node dropped an incomplete write of entry `index` at the end of its log. */
  | { readonly type: 'torn-write-dropped'; readonly index: number }
  /** A disk write started. It is durable at `dueUs`, with a `durable` event. */
  | { readonly type: 'disk-write-started'; readonly sequence: number; readonly dueUs: number }
  /**
   * The node applied a committed entry. `change` is its effect on the store, undefined if there is none; a `value` of undefined
   * deletes the key. `more`: further keys that a transaction of etcd changed. `isDuplicate`: the session has applied the command
   * before, so it changed nothing.
   */
  | {
      readonly type: 'applied';
      readonly entry: Entry;
      readonly result: OperationResult | undefined;
      readonly change: { readonly key: string; readonly value: string | undefined } | undefined;
      readonly more?: readonly { readonly key: string; readonly value: string | undefined }[];
      readonly isDuplicate: boolean;
      /** Another program crashed before it reported its log, so it may have applied another entry at this index. */
      readonly isUnsure?: boolean;
    };

/** `restart`: the page saw the sender of the links end, and a node starts without cuts. */
export type OpenReason = 'restart' | 'unknown';

/** An action from outside. Its actor is `cluster`. */
export interface ActionEvent {
  readonly type: 'action';
  readonly action: Action;
  /** Of a `revive`: a page only hears a real node again, which may have run all the time. */
  readonly isContact?: true;
  /** Of a `heal`: a page has found these links of one real node open, and has heard of no heal. That is not an action of a person. */
  readonly openReason?: OpenReason;
  /** The action only describes the state in which a page has found a real cluster. */
  readonly isInitial?: true;
  /** The page was reloaded or closed at this moment, so it lost its nodes and ended its load. Nothing happened to the cluster. */
  readonly isPageAway?: true;
  readonly command?: CommandTag;
}

export type EventBody = RaftEvent | HostEvent | ClientEvent | ActionEvent;

/** One event of a timeline. Events are ordered by `atUs`, then by actor (`cluster`, nodes, clients), then as they happened. */
export interface TimelineEvent {
  readonly atUs: number;
  readonly actor: ActorId;
  readonly event: EventBody;
  /** The event of a real cluster reached the page after later events were shown. */
  readonly isLate?: true;
  /** When a late event happened, if `atUs` is only its place on a live timeline. Exports move the event to this time. */
  readonly happenedUs?: number;
  /** On an event of a real cluster that can start an outage. */
  readonly leaderContact?: LeaderContact;
  /** On a late event of a live timeline: the outages after it. */
  readonly correction?: OutageCorrection;
  /** On the first event of a turn, if the node records its turns. */
  readonly turn?: TurnRecord | undefined;
  /** With recorded turns: the turn that made a message that has waited for the disk, or the latest one that asked for a disk write. */
  readonly cause?: TurnCause | undefined;
  /** With recorded turns, on a leader's `entries-appended`: the requests that got an entry in that turn, except those of a steady load. */
  readonly accepted?: readonly AcceptedRequest[];
  /** On a client's further attempt and on the end of its request, if the client records it: what the clerk acted on. */
  readonly lastAttempt?: AttemptResult;
}

/** The last signs of the newest leader before an event. */
export interface LeaderContact {
  readonly leader: NodeId;
  /** When it last exchanged messages with a majority. */
  readonly majorityUs: number;
  /** Set if the page lacked events. `majorityUs` is then the latest possible time, and this is the latest that events prove. */
  readonly provenUs?: number;
  /** The time of its last event. */
  readonly heardUs: number;
}

/** Returns when the event happened. Use it for each time that a person reads. The outages of a view have such times already. */
export function timeOf({ atUs, happenedUs }: Pick<TimelineEvent, 'atUs' | 'happenedUs'>): number {
  return happenedUs ?? atUs;
}

/** Drops the records of a turn, which take more memory than the event. Only simulated events have them, and their only other record is `accepted`. */
export function withoutTurn(timed: TimelineEvent): TimelineEvent {
  if ((timed.turn ?? timed.cause) === undefined) return timed;
  const { atUs, actor, event, accepted } = timed;
  return accepted === undefined ? { atUs, actor, event } : { atUs, actor, event, accepted };
}

/** Returns the event as files and scripts get it. */
export function withoutRecord(timed: TimelineEvent): TimelineEvent {
  if ((timed.turn ?? timed.cause ?? timed.accepted ?? timed.lastAttempt ?? timed.correction) === undefined) {
    return timed;
  }
  const { atUs, actor, event, isLate, happenedUs, leaderContact } = timed;
  return {
    atUs,
    actor,
    event,
    ...(isLate && { isLate }),
    ...(happenedUs !== undefined && { happenedUs }),
    ...(leaderContact && { leaderContact }),
  };
}

/** Removes what the format of timelines does not have: the data of a snapshot chunk, `requestTerm` of its reply, and `forDisk`. */
export function summarizeMessage(message: LinkMessage): AnyMessage {
  if (message.type === 'append-entries-reply') {
    // This is the most frequent reply, and a rest pattern is slow.
    const { type, term, success, matchIndex, prevLogIndex, conflictIndex, conflictTerm, round } = message;
    if (round === undefined) return { type, term, success, matchIndex, prevLogIndex, conflictIndex, conflictTerm };
    return { type, term, success, matchIndex, prevLogIndex, conflictIndex, conflictTerm, round };
  }
  if (message.type === 'install-snapshot-reply') {
    const { requestTerm: _, forDisk: __, ...reply } = message;
    return reply;
  }
  if ('forDisk' in message) {
    const { forDisk: _, ...reply } = message;
    return reply;
  }
  if (message.type !== 'install-snapshot') return message;
  const { data, ...summary } = message;
  return { ...summary, bytes: data.length };
}

/** The state of a node between two turns, complete enough to start a fold with it. Times are microseconds, as in events. */
export interface NodeStateReport {
  readonly role: Role;
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  readonly leader: NodeId | undefined;
  readonly votes: Readonly<Record<NodeId, boolean>>;
  readonly configuration: Configuration;
  /** The name of the node's disk. Left out: its first disk. */
  readonly diskId?: DiskId;
  /** The node knows that it was removed from the cluster. Left out: no. */
  readonly isRemoved?: boolean;
  /** The place before the first of `entries`. A long log is not reported from its start. */
  readonly base: LogPlace;
  readonly entries: readonly Entry[];
  readonly snapshot: SnapshotView | undefined;
  readonly receiving: (SnapshotProgress & { readonly from: NodeId }) | undefined;
  readonly durableIndex: number;
  /** The term and vote on its disk, which also holds the log up to `durableIndex`. */
  readonly disk: { readonly term: number; readonly votedFor: NodeId | undefined };
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly progress: Readonly<Record<NodeId, PeerView>>;
  readonly deadlineUs: number;
  readonly transferTo: NodeId | undefined;
  readonly waitingReads: number;
  readonly lease: {
    readonly heldUntilUs: number | undefined;
    readonly promisedUntilUs: number | undefined;
    readonly waitUntilUs: number | undefined;
  };
  readonly store: readonly (readonly [key: string, value: string])[];
  readonly halted: string | undefined;
  /** How many entries and keys the report leaves out. */
  readonly omitted: { readonly entries: number; readonly keys: number };
}

/** A snapshot without its data: the last entry that it replaces, and its size. */
export interface SnapshotView extends LogPlace {
  readonly bytes: number;
}

/** How much of the snapshot up to `index` has arrived. */
export interface SnapshotProgress {
  readonly index: number;
  readonly heldBytes: number;
  readonly totalBytes: number;
}

/** A leader's progress for a peer. */
export interface PeerView extends Omit<Progress, 'sending'> {
  /** In state `snapshot`: the progress of the transfer. */
  readonly sending?: SnapshotProgress;
}
