import type { Tallies } from '../../base/tally.ts';
import type { Rules } from '../../raft/rules.ts';
import { isVoter, membersOf, type NodeId } from '../../raft/types.ts';
import { isQuorum, tallyVoters } from '../../timeline/view/quorum.ts';
import { lastIndexOf, type NodeView, termAt } from '../../timeline/view/view.ts';
import { type CheckList, findEvent, type MessageOf, type TurnFacts } from './check-list.ts';
import type { Comparison, Verdict } from './decision.ts';
import { isVoteUnsaved } from './effects.ts';

// The checks of src/raft/election.ts, in its order.

export function checkVoteRequest(list: CheckList, from: NodeId, message: MessageOf<'request-vote'>): Verdict {
  const { node, config, rules } = list.turn;
  const answer = (isGranted: boolean): Verdict => {
    list.owe([from], 'request-vote-reply', isGranted);
    list.restartsTimer = isGranted;
    return isGranted ? 'grants-vote' : 'refuses-vote';
  };
  const comparison = list.compareTerms(message.term);
  if (comparison === 'stale') return list.answersStaleTerm() ? answer(false) : 'ignores';
  // Stickiness comes before the node adopts the term.
  const isSticky = config.leaderStickiness === true && message.transfer !== true;
  if (isSticky && !hasNoRecentLeader(list, false)) return 'ignores';
  const isNewTerm = comparison === 'higher';
  const votedFor = isNewTerm ? rules.voteAfterStepDown(node.votedFor, node.term, message.term) : node.votedFor;
  return answer(
    hasFreeVote(list, from, isNewTerm ? message.term : node.term, votedFor) && isUpToDate(list, from, message),
  );
}

export function checkPreVote(list: CheckList, from: NodeId, message: MessageOf<'pre-vote'>): Verdict {
  const { term, votedFor } = list.turn.node;
  const comparison = list.compareTerms(message.term, true);
  if (comparison === 'stale' && !list.answersStaleTerm()) return 'ignores';
  const isFree = comparison === 'current' ? hasFreeVote(list, from, term, votedFor) : comparison === 'higher';
  const isGranted = isFree && hasNoRecentLeader(list, true) && isUpToDate(list, from, message);
  list.owe([from], 'pre-vote-reply', isGranted);
  return isGranted ? 'grants-pre-vote' : 'refuses-pre-vote';
}

function hasNoRecentLeader(list: CheckList, isPreVote: boolean): boolean {
  const { node, events, timing } = list.turn;
  const result = !events.some((event) => 'rule' in event && event.rule === 'leader-heard');
  const timeoutMs = timing.electionTimeoutMs.min;
  return list.tell('no-recent-leader', { timeoutMs, isLeader: node.role === 'leader', isPreVote, result });
}

function hasFreeVote(list: CheckList, candidate: NodeId, term: number, votedFor: NodeId | undefined): boolean {
  const vote = list.judge('vote', (rules) => ({
    term,
    votedFor,
    candidate,
    result: rules.checkVote(votedFor, candidate),
  }));
  return vote !== 'vote-taken';
}

function isUpToDate(list: CheckList, candidate: NodeId, message: MessageOf<'request-vote' | 'pre-vote'>): boolean {
  const { node } = list.turn;
  const candidateEnd = { index: message.lastLogIndex, term: message.lastLogTerm };
  const ownEnd = { index: lastIndexOf(node), term: termAt(node, lastIndexOf(node)) ?? 0 };
  return list.judge('up-to-date', (rules) => ({
    candidate,
    candidateEnd,
    ownEnd,
    result: rules.isUpToDate(candidateEnd.term, candidateEnd.index, ownEnd.term, ownEnd.index),
  }));
}

export function checkVoteReply(
  list: CheckList,
  voter: NodeId,
  message: MessageOf<'request-vote-reply' | 'pre-vote-reply'>,
): Verdict {
  const { turn } = list;
  const { role, term, votes } = turn.node;
  if (message.removedAt !== undefined && isToldOfRemoval(turn)) {
    list.tell('removal', { from: voter, index: message.removedAt, result: false });
    return 'learns-removal';
  }
  // Any other term is a matter of the next check.
  if (turn.rules.compareTerms(message.term, term) === 'higher') {
    list.compareTerms(message.term);
    return 'adopts-term';
  }
  const isPreVote = message.type === 'pre-vote-reply';
  const replyTerm = isPreVote ? message.forTerm : message.term;
  const isCounted = votes[voter] !== undefined;
  const counts = list.judge('counts-vote', (rules) => ({
    voter,
    role,
    term: isPreVote ? term + 1 : term,
    replyTerm,
    isCounted,
    isPreVote,
    result: (isPreVote ? rules.countsPreVote : rules.countsVote)(role, term, replyTerm, isCounted),
  }));
  if (!counts) return 'ignores';
  // A broken rule credits a repeated vote to another voter.
  const all = { ...votes, [findEvent(turn, 'vote-counted')?.from ?? voter]: message.granted };
  if (!isPreVote) return checkElection(list, all);
  return hasMajority(list, all, true) ? startElection(list) : 'lacks-votes';
}

/** A node that accepts its removal neither counts nor ignores the reply. */
function isToldOfRemoval(turn: TurnFacts): boolean {
  return !turn.events.some(
    ({ type }) => type === 'vote-counted' || type === 'message-ignored' || type === 'term-advanced',
  );
}

/** A candidate has these votes. */
export function checkElection(list: CheckList, votes: Readonly<Record<NodeId, boolean>>): Verdict {
  if (!hasMajority(list, votes, false)) return 'lacks-votes';
  const { node, after, config } = list.turn;
  if (findEvent(list.turn, 'became-leader') === undefined && after.diskWrite !== undefined) {
    list.tell('own-vote-saved', { result: false }, 'vote-before-disk');
    return 'lacks-votes';
  }
  if (isVoteUnsaved(after)) list.require('save-before-sending', (rules) => rules.sendAfterWrite(1, 0) > 0);
  const lastIndex = lastIndexOf(node);
  list.require('keep-log', (rules) => rules.lastIndexAfterElection(lastIndex, node.commitIndex) === lastIndex);
  const kept = Math.max(0, ...Object.values(after.progress).map(({ matchIndex }) => matchIndex));
  list.require('reset-match-index', (rules) => rules.matchIndexAfterElection(kept) === 0);
  if (config.noOp !== false) list.require('append-no-op', (rules) => rules.appendsNoOp());
  return 'wins';
}

function hasMajority(list: CheckList, votes: Readonly<Record<NodeId, boolean>>, isPreVote: boolean): boolean {
  const voters = listCounted(list.turn).filter((id) => votes[id] === true);
  return list.judge('vote-majority', (rules) => {
    const tallies = tallyCounted(rules, list.turn.node, voters);
    return { voters, tallies, isPreVote, result: isQuorum(tallies) };
  });
}

/** A node that counts learners also takes the other old voters of a joint configuration for new ones. */
export function tallyCounted(rules: Rules, { id: self, configuration }: NodeView, nodes: readonly NodeId[]): Tallies {
  const learners = membersOf(configuration).filter((id) => id !== self);
  return tallyVoters(rules, { ...configuration, learners }, (id) => nodes.includes(id));
}

/** The members whose votes and copies this node counts. */
export function listCounted(turn: TurnFacts): readonly NodeId[] {
  const { id: self, configuration } = turn.node;
  return membersOf(configuration).filter((id) =>
    id === self ? findStanding(turn) === 'voter' : turn.rules.countsInQuorum(isVoter(configuration, id)),
  );
}

export function findStanding({
  node,
  rules,
}: Pick<TurnFacts, 'node' | 'rules'>): Comparison<'may-campaign'>['standing'] {
  const { id, configuration, diskId } = node;
  if (!membersOf(configuration).includes(id) || !rules.isDiskOfMember(configuration.disks?.[id], diskId)) {
    return 'outsider';
  }
  return isVoter(configuration, id) ? 'voter' : 'learner';
}

export function checkTimeout(list: CheckList, isTransfer = false): Verdict {
  const { turn } = list;
  const result = turn.events.some(({ type }) => type === 'became-candidate' || type === 'became-pre-candidate');
  const standing = turn.node.isRemoved && !result ? 'removed' : findStanding(turn);
  list.restartsTimer = true;
  if (!list.tell('may-campaign', { standing, result })) return 'stays-out';
  if (turn.config.preVote !== true) return startElection(list);
  if (isTransfer && list.require('skip-pre-vote', (rules) => rules.skipsPreVote())) return startElection(list);
  return hasMajority(list, { [turn.node.id]: true }, true) ? startElection(list) : 'starts-pre-vote';
}

function startElection(list: CheckList): Verdict {
  list.owe(
    listCounted(list.turn).filter((id) => id !== list.turn.node.id),
    'request-vote',
  );
  list.restartsTimer = true;
  return 'starts-election';
}

export function checkTimeoutNow(list: CheckList, { term }: MessageOf<'timeout-now'>): Verdict {
  if (list.compareTerms(term) === 'stale') return 'ignores';
  return findEvent(list.turn, 'message-ignored') === undefined && list.turn.events.length > 1
    ? checkTimeout(list, true)
    : 'unexplained';
}
