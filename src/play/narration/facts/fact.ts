import type { Tallies } from '../../../core/base/tally.ts';
import type { Setback } from '../../../core/kv/attempt-result.ts';
import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { RaftEvent } from '../../../core/raft/event.ts';
import type { Configuration, Entry, LogPlace, NodeId } from '../../../core/raft/types.ts';
import type { AnyMessage } from '../../../core/timeline/events/event.ts';
import type { Action, DirectedLink } from '../../../core/run/action.ts';
import type { MessageView } from '../../../core/timeline/view/view.ts';
import type { OpenLinks } from '../../../core/timeline/events/open-links.ts';

/** The place of an event in the timeline. */
export interface Noted {
  readonly index: number;
  readonly atUs: number;
  /** The own time of a late event. See `timeOf`. */
  readonly happenedUs?: number;
}

/**
 * Something that has happened, at the event that completed it. A fact never changes, and uses no later event, so the past has the words
 * that it had live. `evidence` has the indexes of the events that show it, in order, and ends with `index`.
 *
 * A new kind does not compile without its wording in ../words, and fails test/play/narration/oracle without a check.
 */
export type Fact = FactBody & Noted & { readonly evidence: readonly number[] };

export type FactBody = ActionFact | ElectionFact | LogFact | MessageFact | RequestFact;
export type FactOf<Type extends Fact['type']> = Extract<Fact, { readonly type: Type }>;

/** Records a fact at the event that is being read. `earlier` are the indexes of other events that show it. */
export type NoteFact = (fact: FactBody, earlier?: readonly (number | undefined)[]) => void;

export type ActionFact =
  | {
      readonly type: 'action';
      readonly action: Exclude<Action, { readonly type: 'request' }>;
      /** Nobody revived the node: the page hears it again. */
      readonly isContact: boolean;
      /** It is a part of the page's absence: the loss of a node, or its return. */
      readonly isPageAway?: true;
      /** The message that the action changed. */
      readonly message: AnyMessage | undefined;
      /** The links of a heal that were cut, clogged or flapping. */
      readonly healed?: readonly DirectedLink[];
      readonly harm: Harm | undefined;
    }
  | ({ readonly type: 'open-links' } & OpenLinks)
  /** All running nodes have started at this moment, so none of them knows what is committed. */
  | { readonly type: 'restart-of-all'; readonly isReload: boolean }
  /** A node did not do what an action asked for. */
  | {
      readonly type: 'refusal';
      readonly node: NodeId;
      readonly event: Extract<
        RaftEvent,
        { readonly type: 'membership-refused' | 'snapshot-refused' | 'transfer-refused' }
      >;
    }
  | { readonly type: 'halt'; readonly node: NodeId; readonly reason: string };

/** An action stopped the leader, or the actions of one moment left it fewer voters that run, are connected to it and accept its term. */
export interface Harm {
  readonly leader: NodeId;
  readonly term: number;
  readonly reach: Tallies | 'stopped';
}

export type ToldMessage = Pick<MessageView, 'messageId' | 'from' | 'to' | 'message'> & {
  readonly change: MessageView['change'];
};

export type MessageFact =
  /** A message that a person has changed is received. A client has no `receiverTerm`. */
  | ({ readonly type: 'arrival'; readonly receiverTerm: number | undefined } & ToldMessage)
  /** A fault has lost such messages, or the end of By hand has lost waiting ones. */
  | { readonly type: 'message-loss'; readonly messages: readonly (ToldMessage & { readonly cause: 'down' | 'cut' })[] };

export type ElectionFact =
  /** Pre-votes and campaigns without a majority in reach repeat without end. Only a node's first after an action or election is a fact. */
  | {
      readonly type: 'campaign';
      readonly node: NodeId;
      readonly term: number;
      readonly isPreVote: boolean;
      readonly cause: 'timeout' | 'action' | 'transfer' | 'pre-vote' | 'unknown';
      readonly isInMinority: boolean;
      /** The vote of the term before was split. */
      readonly followsSplit: boolean;
    }
  /** All voters in reach have voted, and no candidate has a quorum. The best candidate is first. `needed` has a size for each set of voters. */
  | {
      readonly type: 'split-vote';
      readonly term: number;
      readonly shares: readonly { readonly candidate: NodeId; readonly votes: number }[];
      readonly needed: readonly number[];
      /** The time between the first and the last of these candidacies. */
      readonly spreadUs: number;
    }
  | {
      readonly type: 'election';
      readonly leader: NodeId;
      readonly term: number;
      /** The voters whose votes it had when it won, and their count. Both are empty if the events do not show a quorum. */
      readonly voters: readonly NodeId[];
      readonly votes: Tallies;
      /** The running nodes that still led an earlier term. */
      readonly oldLeaders: readonly NodeId[];
    }
  /** `term` is the one that the node led. */
  | { readonly type: 'step-down'; readonly node: NodeId; readonly term: number; readonly cause: StepDownCause }
  /** Nodes that asked for pre-votes are in reach again, and still in the term of the leader. */
  | { readonly type: 'quiet-return'; readonly nodes: readonly NodeId[]; readonly leader: NodeId; readonly term: number }
  /** Since the repair of an outage, its leader has heard a majority in its term. */
  | {
      readonly type: 'leader-stay';
      readonly leader: NodeId;
      readonly term: number;
      readonly outage: Noted & OutageBody;
    }
  | OutageBody;

/**
 * A time without a leader that was ready for writes has ended. The wait for the first leader is not one.
 * If the leader is deposed before it has heard a majority, a later fact with the same first evidence includes this one.
 */
interface OutageBody {
  readonly type: 'outage';
  readonly lengthUs: number;
  /** The start or the end was out of sight. */
  readonly isLowerBound: boolean;
  /** It counts from the old leader's last contact with a majority. */
  readonly isEstimate?: true;
  /** Time stood still in a part of it, so its length says nothing about Raft. */
  readonly isByHand?: true;
  /** A repair has ended it, and later events will show whether the leader stays. */
  readonly awaitsLeader?: true;
  /** Set by an episode that also has the `leader-stay` of this outage. */
  readonly hasStayed?: true;
  /** The cause of the whole outage. `unknown` if it has no single one. `leader-stayed`: it ended without an election. */
  readonly cause: 'new-leader' | 'same-leader' | 'no-quorum' | 'leader-stayed' | 'failed-transfer' | 'unknown';
  /** They add up to `lengthUs`. Empty if the cause of any time in it is not known. */
  readonly parts: readonly OutagePart[];
}

/** All the time of an outage that has one cause. An `election` lasts from the loss of a leader to the first commit of the next. */
export interface OutagePart {
  readonly cause: 'no-quorum' | 'election' | 'lease' | 'transfer' | 'unknown';
  readonly lengthUs: number;
}

export type StepDownCause =
  /** `by` came into reach with the higher `term`, while the leader had its majority (thesis §9.6). So did all of `returned`. */
  | { readonly type: 'return'; readonly by: NodeId; readonly term: number; readonly returned: readonly NodeId[] }
  /** `by` had won that term, or campaigned in it: as the target of a transfer, as a removed node, or otherwise. Else it only passed the term on. */
  | {
      readonly type: 'new-leader' | 'transfer' | 'removed-node' | 'candidate' | 'higher-term';
      readonly by: NodeId;
      readonly term: number;
    }
  /** The configuration in which it has no vote is committed. */
  | { readonly type: 'own-removal'; readonly isLearner: boolean }
  | { readonly type: 'quorum-lost' | 'lease-lost' | 'unknown' };

export type LogFact =
  /** A node that was away refuses its first append, because it lacks the entry before it, or has one of another term there (§5.3). */
  | {
      readonly type: 'log-mismatch';
      readonly node: NodeId;
      readonly leader: NodeId;
      readonly entryIndex: number;
      readonly isConflict: boolean;
      /** The leader takes no reply from the disk of this node, so no repair follows. */
      readonly isDiskUnknown: boolean;
    }
  /** `wasCommitted`: other nodes had committed one of the entries. */
  | {
      readonly type: 'truncation';
      readonly node: NodeId;
      readonly leader: NodeId;
      readonly fromIndex: number;
      readonly lastIndex: number;
      readonly entries: readonly Entry[];
      readonly wasCommitted: boolean;
    }
  /** A node has the `missed` entries that it lacked at its return, and has committed up to `upTo`, as the cluster had then. `others` did so since the same action. */
  | {
      readonly type: 'catch-up';
      readonly node: NodeId;
      readonly missed: number;
      readonly upTo: number;
      readonly others: readonly NodeId[];
    }
  | { readonly type: 'snapshot'; readonly node: NodeId; readonly upTo: number }
  /** The leader's snapshot replaced the log of the node. */
  | { readonly type: 'snapshot-install'; readonly node: NodeId; readonly leader: NodeId; readonly upTo: number }
  /** After a restart of all nodes, a leader knows again that the entries up to `upTo` are committed. */
  | { readonly type: 'recovery'; readonly leader: NodeId; readonly upTo: number }
  /** A leader has appended a configuration, or committed it. `voters` counts those of `to`. */
  | {
      readonly type: 'configuration';
      readonly leader: NodeId;
      readonly entryIndex: number;
      readonly from: Configuration;
      readonly to: Configuration;
      readonly voters: Tallies;
      readonly isCommitted: boolean;
    };

/** The requests of a steady load have no facts. */
export type RequestFact = { readonly requestId: string; readonly operation: Operation } & (
  | { readonly type: 'submission' }
  /** A node that does not lead has sent the name of its leader. */
  | { readonly type: 'redirect'; readonly node: NodeId; readonly leader: NodeId; readonly isFirstAttempt: boolean }
  /** The client asks again, and not because of a redirect. */
  | ({ readonly type: 'retry'; readonly to: NodeId } & Setback)
  /** A leader has appended a write. `isRetry`: an earlier attempt may have reached a log. `rank` is set while several nodes lead. */
  | {
      readonly type: 'append';
      readonly leader: NodeId;
      readonly entry: LogPlace;
      readonly isRetry: boolean;
      readonly rank: 'old' | 'new' | undefined;
    }
  /** A log has deleted the entry that `leader` appended, and no entry of the write so far can commit. `mayRetry`: its client still tries. */
  | { readonly type: 'overwrite'; readonly leader: NodeId; readonly entry: LogPlace; readonly mayRetry: boolean }
  /** The write was committed after its client had given up. With `isAwaited`: by hand in a later term, while its client still waited. */
  | ({ readonly type: 'late-commit'; readonly isAwaited?: true } & Commit)
  /** After the answer, a second entry of the write was applied without an effect (§8). */
  | { readonly type: 'duplicate'; readonly entryIndex: number; readonly firstIndex: number }
  /** The write has ended, and took effect after `by`, which was sent later. So its `value` is now that of their key. */
  | {
      readonly type: 'overtaking';
      readonly by: { readonly requestId: string; readonly operation: Operation };
      readonly value: string | undefined;
    }
  | {
      readonly type: 'outcome';
      readonly outcome: RequestOutcome;
      readonly lengthUs: number;
      /** Some of that time passed by hand, so its length says nothing. */
      readonly isByHand: boolean;
      /** The node that sent the result, if that is known. Without a result, the last node that the client asked. */
      readonly node: NodeId | undefined;
      /** Why the last attempt brought no result. */
      readonly lastSetback: Setback | undefined;
      /** An attempt that may have reached a log, and was repeated. */
      readonly doubt: Setback | undefined;
      /** The first entry of a write that the store has executed. */
      readonly commit: Commit | undefined;
      /** A second entry was applied before the answer, and changed nothing. */
      readonly isDuplicate: boolean;
      readonly isOverwritten: boolean;
      /** It failed, because its session had expired when its entry was applied. */
      readonly isExpired?: true;
      /** The write that this stale read has missed, although it was acknowledged before the read began. */
      readonly missed?: Operation;
    }
);

/** `author` appended the entry, and `by` applied it first. */
export interface Commit {
  readonly entry: LogPlace;
  readonly author: NodeId;
  readonly by: NodeId;
}

export function listFacts<Type extends Fact['type']>(facts: readonly Fact[], type: Type): readonly FactOf<Type>[] {
  return facts.filter((fact): fact is FactOf<Type> => fact.type === type);
}

/** Returns true for the steps that any request takes. Among many requests they are not worth telling. */
export function isRoutine(fact: Fact): boolean {
  if (fact.type === 'outcome') return fact.missed === undefined;
  return 'requestId' in fact && fact.type !== 'overwrite' && fact.type !== 'late-commit' && fact.type !== 'overtaking';
}
