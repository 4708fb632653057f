import type { Rules } from '../../raft/rules.ts';
import type { NodeId } from '../../raft/types.ts';
import { isQuorum } from '../../timeline/view/quorum.ts';
import { lastIndexOf, termAt } from '../../timeline/view/view.ts';
import { type CheckList, findEvent, type MessageOf, type TurnFacts } from './check-list.ts';
import type { Comparison, Verdict } from './decision.ts';
import { listCounted, tallyCounted } from './election-checks.ts';

// The checks of src/raft/progress.ts, leader.ts, snapshot-sender.ts and commit.ts, in their order.

export function checkReply(
  list: CheckList,
  peer: NodeId,
  message: MessageOf<'append-entries-reply' | 'install-snapshot-reply'>,
): Verdict {
  const { node, rules: own, events } = list.turn;
  const comparison = list.compareTerms(message.term);
  if (comparison !== 'current') return comparison === 'higher' ? 'adopts-term' : 'ignores';
  // That a leader leads is not worth a line.
  if (!own.actsAsLeader(node.role) && !list.leads()) return 'ignores';
  const progress = node.progress[peer];
  if (progress === undefined) return 'unexplained';
  const { nextIndex, matchIndex: known, state } = progress;

  if (message.type === 'append-entries-reply' && !message.success) {
    const { prevLogIndex } = message;
    const isFresh = list.judge('refusal', (rules) => ({
      peer,
      prevLogIndex,
      nextIndex,
      matchIndex: known,
      isKept: list.turn.keptMatches.has(peer),
      getsSnapshot: state === 'snapshot',
      result: rules.isFreshRefusal(prevLogIndex, nextIndex, matchIndexBy(rules, list.turn, peer), state),
    }));
    return isFresh ? 'goes-back' : 'ignores';
  }
  if (message.type === 'install-snapshot-reply' && message.matchIndex === 0) {
    const result = !events.some((event) => event.type === 'message-ignored' && event.rule === 'late-reply');
    return list.tell('awaited-chunk', { offset: message.offset, result }) ? 'continues-snapshot' : 'ignores';
  }

  const reported = message.matchIndex;
  if (reported > lastIndexOf(node)) return 'unexplained';
  const match = list.judge(
    'match-index',
    (rules) => ({
      peer,
      reported,
      known,
      result: rules.compareMatchIndex(reported, known),
    }),
    known === 0 && reported > 0 ? 'match-index-kept' : undefined,
  );
  if (match !== 'higher') return match === 'lower' ? 'ignores' : 'learns-nothing';
  if (own.raisesCommitIndex(reported, node.commitIndex)) return checkCommit(list, { [peer]: reported });
  const { deciding } = list;
  list.judge('uncommitted', (rules) => ({
    index: reported,
    commitIndex: node.commitIndex,
    result: rules.raisesCommitIndex(reported, node.commitIndex),
  }));
  list.deciding = deciding;
  return 'notes-match';
}

/** The matchIndex that the leader would have if it had started its term by these rules. */
function matchIndexBy(rules: Rules, { node, keptMatches }: TurnFacts, peer: NodeId): number {
  const known = node.progress[peer]?.matchIndex ?? 0;
  return Math.max(keptMatches.get(peer) ?? known, rules.matchIndexAfterElection(known));
}

/** Figure 2, the last rule for leaders. `learned` has the match indexes that this turn has raised. */
export function checkCommit(list: CheckList, learned: Readonly<Record<NodeId, number>> = {}): Verdict {
  const { turn } = list;
  const { node, atUs } = turn;
  const { waitUntilUs } = node.lease;
  // A read of this turn can have asked already.
  if (waitUntilUs !== undefined && !list.checks.some(({ kind }) => kind === 'earlier-lease')) {
    const remainingUs = waitUntilUs - atUs;
    if (
      !list.judge('earlier-lease', (rules) => ({ remainingUs, result: rules.isEarlierLeaseOver(atUs, waitUntilUs) }))
    ) {
      return 'does-not-commit';
    }
  }

  const counted = listCounted(turn);
  const durableIndex = findEvent(turn, 'durable')?.durableIndex ?? node.durableIndex;
  const matchOf = (rules: Rules, id: NodeId): number =>
    id === node.id
      ? rules.ownMatchIndex(durableIndex, lastIndexOf(node))
      : (learned[id] ?? matchIndexBy(rules, turn, id));
  const count = (rules: Rules, index: number): Comparison<'replicas'> => {
    const holders = counted.filter((id) => matchOf(rules, id) >= index);
    const tallies = tallyCounted(rules, node, holders);
    const isOwnUnsaved = counted.includes(node.id) && durableIndex < index && index <= lastIndexOf(node);
    const kept = holders.filter((id) => (turn.keptMatches.get(id) ?? index) < index);
    return { index, holders, kept, tallies, isOwnUnsaved, result: isQuorum(tallies) };
  };
  // The last entry on a quorum. If that is committed, the next one shows what is missing.
  const onQuorum = counted.map((id) => matchOf(turn.rules, id)).filter((match) => count(turn.rules, match).result);
  const index = Math.max(node.commitIndex + 1, ...onQuorum);
  if (!list.judge('replicas', (rules) => count(rules, index))) return 'does-not-commit';

  const entry = { index, term: termAt(node, index) ?? 0 };
  const { term } = node;
  return list.judge('own-term', (rules) => ({ entry, term, result: rules.canCommit(entry.term, term) }))
    ? 'commits'
    : 'does-not-commit';
}

/** A leader checks at the end of each turn whether it may go on. Returns the verdict if that changes something. */
export function checkEndOfTurn(list: CheckList, isHeartbeat: boolean): Verdict | undefined {
  const { turn } = list;
  const { node, config, timing } = turn;
  const ending = findEvent(turn, 'became-follower')?.rule;
  if (ending === 'quorum-lost' || (isHeartbeat && config.checkQuorum === true)) {
    list.tell('quorum-contact', { timeoutMs: timing.electionTimeoutMs.max, result: ending !== 'quorum-lost' });
  }
  if (ending === 'lease-lost') list.tell('lease-renewed', { result: false });
  if (ending === 'quorum-lost' || ending === 'lease-lost') return 'steps-down';
  const hasWaited = findEvent(turn, 'lease-wait-ended') !== undefined && lastIndexOf(node) > node.commitIndex;
  return hasWaited && !list.checks.some(({ kind }) => kind === 'replicas') ? checkCommit(list) : undefined;
}
