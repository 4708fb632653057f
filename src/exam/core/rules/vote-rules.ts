import type { NodeId } from '../../../core/raft/types.ts';
import type { Finding } from './exam-rules.ts';
import { type StepContext, finding, lostInRestart, noteUnsaved, judge } from './node-record.ts';
import { causedIn, suspectedIn } from './places.ts';
import { withOtherCause } from './usual-cause.ts';

// The rule of one vote in a term. A vote that can elect no one any more may be forgotten without harm.

/** The winner of that term, if it has reached the node. */
export function knownWinner({ record, entries }: StepContext, term: number): NodeId | undefined {
  return record.leaderTerm >= term ? entries.leaders.get(term)?.node : undefined;
}

/** Figure 2 has a candidate vote for itself, but a safe program need not. So that vote is only assumed unless its state shows it. */
export function noteCandidacy(context: StepContext, term: number): void {
  const { record, step } = context;
  if (record.votes.has(term)) return;
  const isShown = record.shownVote?.term === term && record.shownVote.candidate === step.node;
  record.votes.set(term, { candidate: step.node, life: record.life, step, isAssumed: !isShown });
  record.hasAnsweredUnsaved = step.isCutShort;
}

/** The node may have voted for the candidate in that term. */
export function noteUnsureVote(context: StepContext, term: number, candidate: NodeId): void {
  const { unsureVotes } = context.record;
  unsureVotes.set(term, (unsureVotes.get(term) ?? new Set<NodeId>()).add(candidate));
  noteUnsureRival(context, term, candidate);
}

function noteUnsureRival({ record, leaveUnjudged }: StepContext, term: number, candidate: NodeId): void {
  const unsure = record.unsureVotes.get(term);
  if (unsure === undefined) return;
  const candidates = new Set([...unsure, candidate, record.votes.get(term)?.candidate ?? candidate]);
  if (candidates.size > 1) leaveUnjudged('votes-twice', 'vote-not-saved', 'answers-before-saving');
}

/** The node grants its vote, or counts it for itself. */
export function checkVote(context: StepContext, term: number, candidate: NodeId): Finding | undefined {
  const { record, step } = context;
  const earlier = record.votes.get(term);
  noteUnsureRival(context, term, candidate);
  if (earlier?.candidate === candidate && !earlier.isAssumed) return undefined;
  // Many programs keep the leader in votedFor, and so grant its late request.
  if (candidate !== step.node && knownWinner(context, term) === candidate) return undefined;
  record.votes.set(term, { candidate, life: record.life, step, isAssumed: false });
  if (earlier?.isAssumed === true && candidate !== step.node) {
    judge(context, 'forgets-spent-vote', `asks for votes in term ${term}, and then votes for ${candidate} in it.`);
  }
  if (earlier === undefined || earlier.isAssumed) {
    record.hasAnsweredUnsaved = step.isCutShort;
    if (candidate !== step.node) noteUnsaved(context);
    return undefined;
  }
  const [first, second] = [earlier.candidate, candidate].map((id) => (id === step.node ? 'itself' : id));
  const hasRestarted = earlier.life !== record.life;
  const what = hasRestarted
    ? `votes for ${first} in term ${term}, restarts, and votes for ${second} in the same term.`
    : `votes for ${first} and then for ${second} in term ${term}.`;
  const { shownVote } = record;
  const shown = shownVote?.term === term && shownVote.candidate === earlier.candidate ? shownVote : undefined;
  const trace = (found: Finding): Finding => {
    if (shown?.clearedIn !== undefined) return causedIn(found, shown.clearedIn, shown.clearedIn.at);
    // A node that keeps its vote and ignores it has had no wrong state.
    return shown === undefined ? suspectedIn(found, earlier.step) : found;
  };
  if (candidate !== step.node && isSpent(context, term, earlier.candidate)) {
    context.warn(trace(finding(context, 'forgets-spent-vote', what)));
    return undefined;
  }
  if (hasRestarted && shown?.clearedIn === undefined) {
    const lost = finding(context, lostInRestart(context, 'vote-not-saved'), what);
    return 'vote' in context.drawn ? lost : withOtherCause(lost, 'the handler does not set or check votedFor');
  }
  const twice = candidate === step.node ? `votes for ${first} in term ${term}, and also counts its own vote.` : what;
  return trace(finding(context, 'votes-twice', twice));
}

/** Follows the vote in the state of a node. That only explains a finding, so a drawn vote is good enough. */
export function watchVote({ step, record, drawn }: StepContext, term: number): void {
  const state = 'vote' in step.reported ? step.reported : drawn;
  if (!('vote' in state)) return;
  const { shownVote } = record;
  if (shownVote?.term !== term) {
    if (state.vote !== undefined) record.shownVote = { term, candidate: state.vote };
  } else if (state.vote !== shownVote.candidate && shownVote.clearedIn === undefined) {
    // A restart without the vote is a matter of the disk.
    if (step.input.type === 'start') delete record.shownVote;
    else shownVote.clearedIn = step;
  }
}

/** Checks the vote that a node reports at its start. */
export function checkSavedVote(context: StepContext, term: number): Finding | undefined {
  const { step, record } = context;
  const earlier = record.votes.get(term);
  if (earlier === undefined || earlier.isAssumed) return undefined;
  const { candidate } = earlier;
  // A vote that the restart has brought back was saved, so a second one has another cause.
  if ((step.reported.vote ?? context.drawn.vote) === candidate) {
    record.votes.set(term, { ...earlier, life: record.life });
  }
  if (!('vote' in step.reported)) return undefined;
  const { vote } = step.after;
  if (vote === candidate || (vote !== undefined && vote === knownWinner(context, term))) return undefined;
  const what = `restarts without its vote for ${candidate === step.node ? 'itself' : candidate} in term ${term}.`;
  if (isSpent(context, term, candidate)) return judge(context, 'forgets-spent-vote', what);
  return finding(context, lostInRestart(context, 'vote-not-saved'), what);
}

/** Another node has won, or the node may have given up its own candidacy. If it leads after all, that is its second vote. */
function isSpent(context: StepContext, term: number, candidate: NodeId): boolean {
  const { step, entries } = context;
  if (entries.leaders.get(term)?.node === candidate) return false;
  return knownWinner(context, term) !== undefined || (candidate === step.node && step.reported.role !== 'candidate');
}
