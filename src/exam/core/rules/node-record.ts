import { inSentences } from './clues.ts';
import type { LogPlace, NodeId } from '../../../core/raft/types.ts';
import { type DrawnState, entryAt } from '../program/node-state.ts';
import type { Rpc } from '../program/rpc.ts';
import type { Step } from '../program/step.ts';
import { type ExamRuleId, examRules, type Finding } from './exam-rules.ts';
import type { KnownEntries, KnownEntry } from './known-entries.ts';
import { withOtherCause } from './usual-cause.ts';

interface Vote {
  readonly candidate: NodeId;
  readonly life: Life;
  readonly step: Step;
  /** The node has only asked for votes. Neither its state nor a win shows that it has voted for itself. */
  readonly isAssumed: boolean;
}

/** The facts about a node when a request reached it. */
export interface Arrival extends Pick<Life, 'before' | 'heardTerm'>, Pick<NodeRecord, 'entry'> {
  readonly step: Step;
  /** In {@link Life.requestSteps}. */
  readonly position: number;
}

/** The promises of a node to others, which a crash must not undo. */
export interface NodeRecord {
  /** The highest term in which it has voted, acknowledged or led. */
  term: number;
  /** The same without heartbeats, on which nothing depends. */
  bindingTerm: number;
  /** The highest term whose leader has reached it. */
  leaderTerm: number;
  readonly votes: Map<number, Vote>;
  /** By term, the candidates that a reply without a sure request may have voted for. */
  readonly unsureVotes: Map<number, Set<NodeId>>;
  /** The last index that a reply without a sure request may have acknowledged. */
  unsureIndex: number;
  /** The first vote that its state has shown in the latest term, and the step that has then cleared or replaced it. */
  shownVote?: { readonly term: number; readonly candidate: NodeId; clearedIn?: Step };
  /** The end of the log that it has acknowledged, as far as no later leader may have overwritten it. */
  entry: KnownEntry;
  /** The likeliest reason, if it turns out to lack that entry. */
  suspect: ExamRuleId;
  /** The steps that can have cut its log since it last showed that entry: restarts, snapshots and late messages. */
  possibleTruncations: Step[];
  /** The step in which it first promised that entry, or a later one. */
  promisedIn?: Step;
  /** Its log has agreed with a message, so it is read correctly. */
  hasShownEntries?: boolean;
  /** The last promised entry that its log has shown. An acknowledgement alone does not prove that it had the entry. */
  shownEntry?: KnownEntry;
  /** The first step since then after which its log has lacked a promised entry, and that entry. */
  lacked?: { readonly step: Step; readonly entry: KnownEntry } | undefined;
  /** Some programs answer each heartbeat with false. */
  hasAcceptedHeartbeat: boolean;
  /** The last index of a snapshot that it was given. */
  snapshotIndex: number;
  /** The end of the last snapshot of a leader that it has restored. */
  installed?: LogPlace & { readonly step: Step };
  /** It made its last promise in a step that a crash ended before the save. */
  hasAnsweredUnsaved: boolean;
  life: Life;
}

/** The facts that a node has shown since its last start. */
export interface Life {
  readonly start: Step | undefined;
  /** The steps in which it has got a request. */
  readonly requestSteps: Step[];
  readonly arrivals: Map<Rpc, Arrival>;
  /** The nodes whose votes have reached it since its last candidacy began. */
  readonly receivedVotes: Set<NodeId>;
  /** A step in which it has voted or acknowledged entries, with no save in it or since. */
  unsaved: Step | undefined;
  readonly unsavedBeforeStart: Step | undefined;
  /** It has accepted a heartbeat that does not fit its log. This is the cause if it then commits a wrong entry. */
  gap: Finding | undefined;
  /** It has been in this term or a higher one. */
  term: number;
  /** That term, and the promised one, before the present step. The threads of a node can send in any order within a step. */
  before: { readonly term: number; readonly promised: number };
  /** Its last candidacy. */
  campaign: { readonly term: number; readonly last: KnownEntry | undefined } | undefined;
  /** The highest term that it must adopt, and the step in which that arrived. */
  higherTerm: { readonly term: number; readonly from: NodeId; readonly step: Step } | undefined;
  /** The highest term in a message to it. */
  heardTerm: number;
  hasHeardLeader: boolean;
  /** Its clock when the last message arrived that could change its log. */
  heardMs: number;
  /** The last index of a snapshot that it was given before this start. */
  earlierSnapshotIndex: number;
  commit: number;
  applied: number;
  /** The last index of the latest snapshot that its service has restored. */
  restored?: number;
}

export function newLife(start?: Step, earlier?: Life): Life {
  return {
    start,
    requestSteps: [],
    arrivals: new Map(),
    receivedVotes: new Set(),
    unsaved: undefined,
    unsavedBeforeStart: earlier?.unsaved,
    gap: undefined,
    term: 0,
    before: { term: 0, promised: 0 },
    campaign: undefined,
    higherTerm: undefined,
    heardTerm: 0,
    hasHeardLeader: false,
    heardMs: -Infinity,
    earlierSnapshotIndex: 0,
    commit: 0,
    applied: 0,
  };
}

/** All that a rule needs to judge a step. */
export interface StepContext {
  readonly step: Step;
  readonly record: NodeRecord;
  readonly entries: KnownEntries;
  /** A guess at the state of a node that reports none. It can clear the node, but never convict it. */
  readonly drawn: DrawnState;
  /** Notes a departure. The rule then goes on with its records. */
  readonly warn: (warning: Finding) => void;
  /** Notes that the node may have broken these rules, and that only a sure pair could tell. */
  readonly leaveUnjudged: (...rules: readonly ExamRuleId[]) => void;
}

/** `what` continues the name of the node. If `details` follow, it has no full stop. */
export function finding({ step: { node } }: StepContext, rule: ExamRuleId, what: string, details?: string): Finding {
  const first = `${node} ${what}`;
  return { rule, node, ...(details === undefined ? { what: first } : inSentences(first, details)) };
}

/** Returns the failure. If the rule is only a warning, notes it and returns nothing. */
export function judge(context: StepContext, rule: ExamRuleId, what: string): Finding | undefined {
  const found = finding(context, rule, what);
  if (examRules[rule].kind !== 'warning') return found;
  context.warn(found);
  return undefined;
}

export function noteUnsaved({ record, step }: StepContext): void {
  const isInHandler = step.input.type === 'message' && !step.input.rpc.kind.endsWith('-reply');
  const isSaved = !step.isCutShort && step.outputs.some(({ type }) => type === 'save');
  if (isInHandler && !isSaved) record.life.unsaved = step;
}

export function seemsToKeepEntry({ drawn: { log }, record: { entry } }: StepContext): boolean {
  return log !== undefined && entryAt(log, entry.index)?.term === entry.term;
}

/**
 * A log with that end has kept conflicting entries after a snapshot. The node then votes and campaigns as if it had not got the snapshot.
 * That is safe, because a majority had the entries of the snapshot before.
 */
export function isLeftOver({ record: { installed, entry } }: StepContext, last: LogPlace): boolean {
  return (
    installed !== undefined &&
    entry.index <= installed.index &&
    last.index > installed.index &&
    last.term < installed.term
  );
}

/** The rule that a node breaks if a restart has undone a promise. */
export function lostInRestart({ record }: StepContext, rule: ExamRuleId): ExamRuleId {
  return record.hasAnsweredUnsaved ? 'answers-before-saving' : rule;
}

export function promiseEntry(context: StepContext, entry: KnownEntry, isSnapshot = false): void {
  const { record, step } = context;
  if (entry.index < record.entry.index) return;
  if (entry !== record.entry) {
    record.promisedIn = step;
    record.hasAnsweredUnsaved = step.isCutShort;
    noteUnsaved(context);
  }
  record.entry = entry;
  record.possibleTruncations = [];
  record.suspect = isSnapshot ? 'snapshot-not-saved' : 'drops-matching-entries';
}

/** The node shows where its log ends. If it may have acknowledged more, it may have lost entries. */
export function noteLogEnd({ record, leaveUnjudged }: StepContext, { index }: LogPlace): void {
  if (index >= record.unsureIndex) return;
  leaveUnjudged('drops-matching-entries', 'snapshot-drops-entries', 'log-not-saved', 'answers-before-saving');
}

/** The finding if the node accepts a request of that term although it has been in a later one. */
export function checkNotStale(
  context: StepContext,
  term: number,
  rule: ExamRuleId,
  action: string,
  { term: present, promised }: Life['before'] = context.record.life.before,
): Finding | undefined {
  if (term < present) return judge(context, rule, `${action} of term ${term}, although it is in term ${present}.`);
  if (term >= promised) return undefined;
  const what = `${action} of term ${term}, although it was in term ${promised} before its restart.`;
  const lost = checkLostTerm(context, term, what);
  return lost && withOtherCause(lost, 'the node still has its term, and the handler does not compare it');
}

/** A restart has put the node back into that term. */
export function checkLostTerm(context: StepContext, term: number, what: string): Finding | undefined {
  const { record } = context;
  if (term < record.bindingTerm) return finding(context, lostInRestart(context, 'term-not-saved'), what);
  record.term = term;
  return judge(context, 'term-saved-late', what);
}

export function promiseTerm({ record, step }: StepContext, term: number, isBinding = true): void {
  if (isBinding) record.bindingTerm = Math.max(record.bindingTerm, term);
  if (term > record.term) record.hasAnsweredUnsaved = step.isCutShort;
  record.term = Math.max(record.term, term);
  record.life.term = Math.max(record.life.term, term);
}
