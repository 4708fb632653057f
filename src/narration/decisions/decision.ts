import type { ClientReply } from '../../kv/client-message.ts';
import type { Rules, SabotageName } from '../../raft/rules.ts';
import type { LogPlace, NodeId, Role } from '../../raft/types.ts';
import type { ActorId, AnyMessage, TimelineEvent } from '../../timeline/events/event.ts';
import type { Tallies } from '../../base/tally.ts';
import type { View } from '../../timeline/view/view.ts';
import type { Turn } from '../../timeline/analysis/turns.ts';

/** The reaction of a node to one input, with its reasons. `words/decision-words.ts` puts it into words. */
export interface Decision {
  readonly turn: Turn;
  readonly events: readonly TimelineEvent[];
  readonly before: View;
  readonly after: View;
  readonly input: Input;
  readonly verdict: Verdict;
  /** In the order in which the node makes them. Empty, like `effects`, if the verdict is a {@link Gap}. */
  readonly checks: readonly Check[];
  /** The check from which the verdict follows. */
  readonly deciding: Check | undefined;
  readonly effects: readonly Effect[];
}

export type Input =
  | { readonly type: 'message'; readonly messageId: string; readonly from: ActorId; readonly message: AnyMessage }
  /** `isForced`: an action made the timer expire. */
  | { readonly type: 'election-timer' | 'heartbeat-timer'; readonly isForced: boolean }
  | { readonly type: 'disk' }
  /** By hand, a move has let time pass. */
  | { readonly type: 'wait' }
  /** A start, an action, a snapshot, several inputs, or a message whose fields are unknown. */
  | { readonly type: 'other' };

/**
 * Why a decision has only its events. `foreign`: the node is not one of the simulator, or events are missing. `unexplained`: the
 * checks do not lead to the events.
 */
export type Gap = (typeof gaps)[number];

const gaps = ['several-inputs', 'other-input', 'foreign', 'unexplained'] as const;

export function isGap(verdict: Verdict): verdict is Gap {
  return gaps.some((gap) => gap === verdict);
}

export type Verdict =
  | Gap
  | 'halts'
  | 'ignores'
  | 'adopts-term'
  | 'learns-removal'
  | 'grants-vote'
  | 'refuses-vote'
  | 'grants-pre-vote'
  | 'refuses-pre-vote'
  | 'lacks-votes'
  | 'wins'
  | 'starts-pre-vote'
  | 'starts-election'
  | 'stays-out'
  | 'accepts-heartbeat'
  | 'accepts-entries'
  | 'replaces-entries'
  | 'has-entries'
  | 'refuses-append'
  | 'learns-nothing'
  | 'notes-match'
  | 'commits'
  | 'does-not-commit'
  | 'goes-back'
  | 'refuses-snapshot'
  | 'keeps-chunk'
  | 'installs-snapshot'
  | 'continues-snapshot'
  | 'sends-heartbeats'
  | 'steps-down'
  | 'has-saved'
  | 'appends-command'
  | 'forwards-request'
  | 'refuses-request'
  | 'confirms-read'
  | 'queues-read';

type ResultOf<Name extends keyof Rules> = ReturnType<Rules[Name]>;

/** Steps that are no choice in Raft. They are checks only where a broken rule leaves them out. */
export type Duty =
  | 'answer-stale-term'
  | 'keep-vote'
  | 'save-vote'
  | 'save-term'
  | 'save-before-sending'
  | 'save-before-acknowledging'
  | 'keep-log'
  | 'reset-match-index'
  | 'append-no-op'
  | 'skip-pre-vote'
  | 'end-transfer';

/** For each kind of check, the values that a rule of `src/raft/rules.ts` compares, and its result. */
interface RuledChecks {
  term: { messageTerm: number; currentTerm: number; isPreVote: boolean; result: ResultOf<'compareTerms'> };
  vote: { term: number; votedFor: NodeId | undefined; candidate: NodeId; result: ResultOf<'checkVote'> };
  'up-to-date': { candidate: NodeId; candidateEnd: LogPlace; ownEnd: LogPlace; result: boolean };
  /** `term` is the term of its election, and `replyTerm` the term for which the voter has answered. */
  'counts-vote': {
    voter: NodeId;
    role: Role;
    term: number;
    replyTerm: number;
    isCounted: boolean;
    isPreVote: boolean;
    result: boolean;
  };
  'vote-majority': { voters: readonly NodeId[]; tallies: Tallies; isPreVote: boolean; result: boolean };
  'prev-log': {
    leader: NodeId;
    prev: LogPlace;
    ownTerm: number | undefined;
    lastIndex: number;
    result: ResultOf<'matchesPrevLog'> | 'compacted';
  };
  /** `next` is the first entry that the node takes from the message, and `ownTerm` the term of its own entry there. */
  entries: {
    leader: NodeId;
    first: number;
    last: number;
    next: LogPlace | undefined;
    ownTerm: number | undefined;
    /** `rewritten`: a broken rule takes a matching entry for a conflict. */
    result: 'new' | 'known' | 'conflict' | 'rewritten';
  };
  /** `confirmed` is the last entry that the message confirms. The result is the commit index afterwards. */
  'leader-commit': { leaderCommit: number; commitIndex: number; confirmed: number; result: number };
  leads: { role: Role; term: number; leader: NodeId | undefined; isRequest: boolean; result: boolean };
  'match-index': { peer: NodeId; reported: number; known: number; result: ResultOf<'compareMatchIndex'> };
  refusal: {
    peer: NodeId;
    prevLogIndex: number;
    nextIndex: number;
    matchIndex: number;
    /** A broken rule has kept `matchIndex` from an earlier term. */
    isKept: boolean;
    getsSnapshot: boolean;
    result: boolean;
  };
  uncommitted: { index: number; commitIndex: number; result: boolean };
  'earlier-lease': { remainingUs: number; result: boolean };
  /** `holders` have the entry, as far as the leader knows. `isOwnUnsaved`: its own copy is not on its disk yet. */
  replicas: {
    index: number;
    holders: readonly NodeId[];
    /** The holders that count only by a matchIndex of an earlier term. */
    kept: readonly NodeId[];
    tallies: Tallies;
    isOwnUnsaved: boolean;
    result: boolean;
  };
  'own-term': { entry: LogPlace; term: number; result: boolean };
  'new-snapshot': { lastIndex: number; commitIndex: number; result: boolean };
  'next-chunk': { offset: number; heldBytes: number; result: boolean };
  'snapshot-log': { last: LogPlace; ownTerm: number | undefined; result: boolean };
  lease: { remainingUs: number; result: boolean };
  'knows-commit': { committed: LogPlace; term: number; result: boolean };
  duty: { duty: Duty; result: boolean };
}

/** These checks compare something that no view has, such as the moment of a last contact. The node's events tell the result. */
interface ToldChecks {
  sender: { from: NodeId; result: 'other-disk' | 'not-member' };
  removal: { from: NodeId; index: number; result: false };
  'no-recent-leader': { timeoutMs: number; isLeader: boolean; isPreVote: boolean; result: boolean };
  'own-vote-saved': { result: false };
  'may-campaign': { standing: 'voter' | 'learner' | 'removed' | 'outsider'; result: boolean };
  'awaited-chunk': { offset: number; result: boolean };
  'quorum-contact': { timeoutMs: number; result: boolean };
  'lease-renewed': { result: false };
  admission: { result: 'repeat' | Extract<ClientReply['outcome']['type'], 'busy' | 'full' | 'transferring'> };
}

type Checks = RuledChecks & ToldChecks;
export type CheckKind = keyof Checks;
export type Comparison<Kind extends CheckKind> = Readonly<Checks[Kind]>;

export type CheckOf<Kind extends CheckKind> = {
  readonly [One in Kind]: {
    readonly kind: One;
    readonly values: Comparison<One>;
    /** The result by the rules of Raft, if a broken rule has led to another one. */
    readonly demanded?: Comparison<One>['result'];
    /** A way to break the rule of this check. If there is one that changes this result, it is that one. */
    readonly sabotage: SabotageName | undefined;
  };
}[Kind];

export type Check = CheckOf<CheckKind>;

export interface IndexRange {
  readonly first: number;
  readonly last: number;
}

export type Effect =
  | { readonly type: 'role'; readonly role: Role; readonly term: number }
  | ({ readonly type: 'delete' | 'commit' | 'apply' } & IndexRange)
  | { readonly type: 'next-index'; readonly peer: NodeId; readonly from: number; readonly to: number }
  /** The node asks its disk for a write. `vote` is the candidate of a new vote. */
  | {
      readonly type: 'save';
      readonly term: number | undefined;
      readonly vote: NodeId | undefined;
      readonly entries: IndexRange | undefined;
      readonly snapshot: number | undefined;
    }
  | { readonly type: 'send'; readonly to: ActorId; readonly message: AnyMessage }
  /** The message leaves once a write is durable. `agrees` is the answer of a reply that says yes or no. */
  | {
      readonly type: 'send-after-save';
      readonly to: readonly NodeId[];
      readonly messageType: AnyMessage['type'];
      readonly agrees: boolean | undefined;
    }
  /** The election timer. While it `isStopped`, `restarts` says what it would do if it ran. */
  | { readonly type: 'timer'; readonly restarts: boolean; readonly isStopped: boolean }
  /** A change of members, leases, reads or snapshots, by its place in the events of the decision. */
  | { readonly type: 'event'; readonly place: number };
