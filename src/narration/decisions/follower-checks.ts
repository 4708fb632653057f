import { countKnown } from '../../raft/follower.ts';
import type { NodeId } from '../../raft/types.ts';
import { lastIndexOf, termAt } from '../../timeline/view/view.ts';
import { type CheckList, findEvent, type MessageOf } from './check-list.ts';
import type { Comparison, Verdict } from './decision.ts';

// The checks of src/raft/follower.ts and install-snapshot.ts, in their order.

export function checkAppend(list: CheckList, leader: NodeId, message: MessageOf<'append-entries'>): Verdict {
  const { node, after } = list.turn;
  const refuse = (): Verdict => {
    list.owe([leader], 'append-entries-reply', false);
    return 'refuses-append';
  };
  if (list.compareTerms(message.term) === 'stale') return list.answersStaleTerm() ? refuse() : 'ignores';
  if (!follows(list)) return 'halts';

  const prev = { index: message.prevLogIndex, term: message.prevLogTerm };
  const ownTerm = termAt(node, prev.index);
  const match = list.judge('prev-log', (rules) => ({
    leader,
    prev,
    ownTerm,
    lastIndex: lastIndexOf(node),
    result: rules.isCompacted(prev.index, node.base.index) ? 'compacted' : rules.matchesPrevLog(prev.term, ownTerm),
  }));
  if (match === 'log-too-short' || match === 'log-conflict') return refuse();

  const confirmed = prev.index + message.entries.length;
  // A follower whose snapshot is behind takes only the heartbeat of an append.
  if (findEvent(list.turn, 'append-accepted')?.matchIndex !== confirmed) return 'unexplained';
  const consistency = list.deciding;
  const entries = message.entries.length === 0 ? undefined : compareEntries(list, leader, message);
  if ((entries === 'conflict' || entries === 'rewritten') && findEvent(list.turn, 'entries-truncated') === undefined) {
    return 'halts';
  }
  const deciding = entries === 'new' ? consistency : list.deciding;

  const { leaderCommit } = message;
  const { commitIndex } = node;
  const committed = list.judge('leader-commit', (rules) => {
    const index = rules.followerCommitIndex(leaderCommit, confirmed, lastIndexOf(after));
    return {
      leaderCommit,
      commitIndex,
      confirmed,
      result: rules.raisesCommitIndex(index, commitIndex) ? index : commitIndex,
    };
  });
  if (committed > lastIndexOf(after)) return 'halts';
  list.owe([leader], 'append-entries-reply', true);
  if (entries !== undefined || leaderCommit === commitIndex) list.deciding = deciding;
  if (entries === undefined) return committed > commitIndex ? 'commits' : 'accepts-heartbeat';
  return verdictsOfEntries[entries];
}

const verdictsOfEntries = {
  new: 'accepts-entries',
  known: 'has-entries',
  conflict: 'replaces-entries',
  rewritten: 'replaces-entries',
} as const;

/** Returns false if the node halts at once, because it knows another leader of that term. */
function follows(list: CheckList): boolean {
  list.restartsTimer = list.turn.events[1]?.type !== 'halted';
  return list.restartsTimer;
}

function compareEntries(
  list: CheckList,
  leader: NodeId,
  message: MessageOf<'append-entries'>,
): Comparison<'entries'>['result'] {
  const { node } = list.turn;
  const { prevLogIndex, entries } = message;
  const log = { base: node.base, termAt: (index: number) => termAt(node, index) };
  return list.judge('entries', (rules) => {
    const entry = entries[countKnown(rules, log, entries)];
    const next = entry && { index: entry.index, term: entry.term };
    const ownTerm = next && termAt(node, next.index);
    const deletion = ownTerm === next?.term ? 'rewritten' : 'conflict';
    const change = ownTerm === undefined ? 'new' : deletion;
    const range = { first: prevLogIndex + 1, last: prevLogIndex + entries.length };
    return { leader, ...range, next, ownTerm, result: next === undefined ? 'known' : change };
  });
}

export function checkSnapshot(list: CheckList, leader: NodeId, message: MessageOf<'install-snapshot'>): Verdict {
  const { node } = list.turn;
  const isStale = list.compareTerms(message.term) === 'stale';
  if (isStale && !list.answersStaleTerm()) return 'ignores';
  list.owe([leader], 'install-snapshot-reply');
  if (isStale) return 'refuses-snapshot';
  if (!follows(list)) return 'halts';

  const { lastIndex, offset } = message;
  const { commitIndex, receiving } = node;
  const isNew = list.judge('new-snapshot', (rules) => ({
    lastIndex,
    commitIndex,
    result: !rules.isStaleSnapshot(lastIndex, commitIndex),
  }));
  if (!isNew) return 'ignores';

  const continues = receiving?.from === leader && receiving.index === lastIndex && message.term === node.term;
  const heldBytes = continues ? receiving.heldBytes : 0;
  if (!list.judge('next-chunk', (rules) => ({ offset, heldBytes, result: rules.isNextChunk(offset, heldBytes) }))) {
    return 'ignores';
  }
  if (!message.done) return 'keeps-chunk';

  const last = { index: lastIndex, term: message.lastTerm };
  const ownTerm = termAt(node, lastIndex);
  list.judge('snapshot-log', (rules) => ({ last, ownTerm, result: rules.keepsLogAfterSnapshot(last.term, ownTerm) }));
  return 'installs-snapshot';
}
