import { describe, expect, test } from 'vitest';
import type { Rules } from '../../../src/core/raft/rules.ts';
import { ManualCluster } from './manual-cluster.ts';
import {
  OneNode,
  appendEntries,
  entry,
  installSnapshot,
  logOf,
  preVote,
  preVoteReply,
  refusal,
  requestVote,
  success,
} from './one-node.ts';
import { LeaseScenario } from './lease-scenario.ts';

// Twelve bugs that other Raft implementations had. Each scenario runs twice: with the default rules, and with the rule broken
// that prevents the bug. The second run proves that the scenario detects the bug.

describe('Common bug 1, logs not compared by last term first and by length second:', () => {
  /** Returns true if a node with log [1, 1, 2] votes for a candidate whose log ends at that index and term. */
  function grantsVote(lastLogIndex: number, lastLogTerm: number, rules?: Partial<Rules>): boolean {
    const one = new OneNode({ term: 3, log: logOf(1, 1, 2), ...(rules && { rules }) });
    return one.receive('n2', requestVote(4, lastLogIndex, lastLogTerm)).event('vote-cast').granted;
  }

  test('a longer log with an older last term gets no vote', () => {
    expect(grantsVote(9, 1)).toBe(false);
    expect(grantsVote(9, 1, { isUpToDate: (_term, index, _ownTerm, ownIndex) => index >= ownIndex })).toBe(true);
  });

  test('a shorter log with a later last term gets the vote', () => {
    expect(grantsVote(1, 3)).toBe(true);
    const both: Rules['isUpToDate'] = (term, index, ownTerm, ownIndex) => term >= ownTerm && index >= ownIndex;
    expect(grantsVote(1, 3, { isUpToDate: both })).toBe(false);
  });

  test('with equal last terms the length decides, and an equal log is up to date', () => {
    expect(grantsVote(2, 2)).toBe(false);
    expect(grantsVote(3, 2)).toBe(true);
    expect(grantsVote(2, 2, { isUpToDate: (term, _index, ownTerm) => term >= ownTerm })).toBe(true);
  });
});

describe('Common bug 2, a vote sent before it is durable:', () => {
  /** A node votes for n2, crashes before the write is durable, and gets a vote request from n3 in the same term. */
  function votesTwice(rules?: Partial<Rules>): boolean {
    const one = new OneNode({ term: 1, ...(rules && { rules }) }).receive('n2', requestVote(2, 0, 0));
    const sentEarly = one.all('send').some(({ afterSequence }) => afterSequence === 0);
    const again = new OneNode({ term: 1, ...(rules && { rules }) }).receive('n3', requestVote(2, 0, 0));
    return sentEarly && again.event('vote-cast').granted;
  }

  test('a node sends its vote after the write, so that a crash cannot lead to a second vote in that term', () => {
    expect(votesTwice()).toBe(false);
    expect(votesTwice({ sendAfterWrite: () => 0 })).toBe(true);
  });

  test('a node that crashes after the write still knows its vote', () => {
    const one = new OneNode({ term: 1 }).receive('n2', requestVote(2, 0, 0));
    const { sequence, term, votedFor } = one.only('persist');
    expect(one.only('send').afterSequence).toBe(sequence);
    expect([term, votedFor]).toEqual([2, 'n2']);
    const again = new OneNode({ term, votedFor: votedFor ?? '' }).receive('n3', requestVote(2, 0, 0));
    expect(again.event('vote-cast')).toMatchObject({ granted: false, rule: 'vote-taken' });
  });

  test('a follower acknowledges entries only after they are durable', () => {
    const one = new OneNode({ term: 1 }).receive('n2', appendEntries(1, [0, 0], logOf(1)));
    expect(one.only('send').afterSequence).toBe(one.only('persist').sequence);
  });
});

describe('Common bug 3, a vote cleared by a step-down within the same term:', () => {
  /** A candidate of term 1 hears from the leader of term 1, and then from another candidate of term 1. */
  function votesAgain(rules?: Partial<Rules>): boolean {
    const one = new OneNode(rules && { rules })
      .timeOut()
      .flush()
      .receive('n2', appendEntries(1, [0, 0]));
    return one.receive('n3', requestVote(1, 0, 0)).event('vote-cast').granted;
  }

  test('a candidate that follows the leader of its term keeps its vote', () => {
    expect(votesAgain()).toBe(false);
    expect(votesAgain({ voteAfterStepDown: () => undefined })).toBe(true);
  });
});

describe('Common bug 4, matching entries truncated by a stale AppendEntries:', () => {
  /** The follower has acknowledged three entries. Then the first message, which contains one of them, arrives again. */
  function logAfterRepeat(rules?: Partial<Rules>): readonly number[] {
    const one = new OneNode({ term: 1, ...(rules && { rules }) });
    one.receive('n2', appendEntries(1, [0, 0], logOf(1))).receive('n2', appendEntries(1, [0, 0], logOf(1, 1, 1)));
    return one.flush().receive('n2', appendEntries(1, [0, 0], logOf(1))).terms;
  }

  test('a late message with fewer entries removes nothing', () => {
    expect(logAfterRepeat()).toEqual([1, 1, 1]);
    expect(logAfterRepeat({ conflicts: () => true })).toEqual([1]);
  });

  test('a late heartbeat removes nothing', () => {
    const one = new OneNode({ term: 1 }).receive('n2', appendEntries(1, [0, 0], logOf(1, 1, 1)));
    expect(one.receive('n2', appendEntries(1, [1, 1])).terms).toEqual([1, 1, 1]);
    expect(one.has('entries-truncated')).toBe(false);
  });

  test('the reply to a late message acknowledges only the entries in that message', () => {
    const one = new OneNode({ term: 1 }).receive('n2', appendEntries(1, [0, 0], logOf(1, 1, 1)));
    one.receive('n2', appendEntries(1, [0, 0], logOf(1)));
    expect(one.sent['n2']).toMatchObject({ success: true, matchIndex: 1 });
  });
});

describe('Common bug 5, a commit index past the last entry that the message confirms:', () => {
  /**
   * The follower's last two entries come from an old leader and conflict with the log of the new one. The heartbeat of the new
   * leader confirms only the first entry, and reports that three are committed.
   */
  function committed(rules?: Partial<Rules>): number {
    const one = new OneNode({ term: 2, log: logOf(1, 1, 1), ...(rules && { rules }) });
    return one.receive('n2', appendEntries(2, [1, 1], [], 3)).node.commitIndex;
  }

  test('a follower commits no entry that the message does not confirm', () => {
    expect(committed()).toBe(1);
    expect(
      committed({
        followerCommitIndex: (leaderCommit, _confirmedIndex, lastIndex) => Math.min(leaderCommit, lastIndex),
      }),
    ).toBe(3);
  });
});

describe('Common bug 6, an entry of an earlier term committed by counting replicas (Figure 8):', () => {
  /** Figure 8 (c): S1 leads term 4. A majority holds its entry of term 2, and no other node the one of term 4. */
  function leaderOfTermFour(rules?: Partial<Rules>): OneNode {
    const members = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const one = new OneNode({ members, term: 3, log: logOf(1, 2), ...(rules && { rules }) }).lead().flush();
    expect(one.node.term).toBe(4);
    return one.receive('n2', success(4, 2)).receive('n3', success(4, 2));
  }

  test('an entry of an earlier term is not committed although a majority holds it', () => {
    expect(leaderOfTermFour().node.commitIndex).toBe(0);
    expect(leaderOfTermFour({ canCommit: () => true }).node.commitIndex).toBe(2);
  });

  test("an entry of an earlier term is committed together with the first entry of the leader's own term", () => {
    const one = leaderOfTermFour().receive('n2', success(4, 3)).receive('n3', success(4, 3));
    expect(one.event('commit-advanced')).toMatchObject({ commitIndex: 3, from: 0, rule: 'commit-majority' });
  });

  test('an uncommitted entry on a majority can be overwritten, as in Figure 8 (d)', () => {
    const one = leaderOfTermFour().receive('n5', refusal(5, 2, 2));
    one.receive('n5', appendEntries(5, [1, 1], [entry(2, 3)]));
    expect(one.node.halted).toBeUndefined();
    expect(one.terms).toEqual([1, 3]);
  });
});

describe('Common bug 7, a membership change before a commit in the current term, or two changes at once:', () => {
  const all = ['n1', 'n2', 'n3', 'n4', 'n5'];
  /** The entries that n2 committed in term 2 and that n1, the leader of term 3, does not have. */
  const findLostEntries = (cluster: ManualCluster): readonly unknown[] => {
    const { log, commitIndex } = cluster.node('n2');
    return log.slice(1, commitIndex).filter(({ index, term }) => cluster.node('n1').log.termAt(index) !== term);
  };

  /**
   * Four nodes. n1 adds n5, and only n5 receives that. n2 is elected and removes n4, and only n3 receives that. Then n1 starts
   * an election.
   */
  function changeBeforeCommit(rules?: Partial<Rules>): ManualCluster {
    const cluster = new ManualCluster(all.slice(0, 4), ['n5'], rules);
    cluster.startElection('n1');
    cluster.settle(all.slice(0, 4));
    cluster.change('n1', { type: 'add-voter', node: 'n5', force: true });
    cluster.settle(['n1', 'n5']);
    cluster.startElection('n2');
    cluster.settle(['n2', 'n3', 'n4'], ['request-vote', 'request-vote-reply']);
    cluster.change('n2', { type: 'remove', node: 'n4' });
    cluster.propose('n2', 'x');
    cluster.heartbeat('n2');
    cluster.settle(cluster.refused.length === 0 ? ['n2', 'n3'] : ['n2', 'n3', 'n4']);
    cluster.startElection('n1');
    cluster.settle(['n1', 'n4', 'n5'], ['request-vote', 'request-vote-reply']);
    return cluster;
  }

  test('a leader refuses a change before it has committed an entry of its term, and no committed entry is lost', () => {
    const cluster = changeBeforeCommit();
    expect(cluster.refused).toEqual(['nothing-committed']);
    expect(cluster.node('n2').commitIndex).toBe(3);
    expect(cluster.node('n1').role).toBe('candidate');
  });

  test('without that rule, two majorities have no node in common, and committed entries are lost', () => {
    const cluster = changeBeforeCommit({ hasCommittedInTerm: () => true });
    expect(cluster.refused).toEqual([]);
    expect([cluster.node('n1').role, cluster.node('n1').term]).toEqual(['leader', 3]);
    expect(findLostEntries(cluster)).toMatchObject([
      { index: 2, type: 'no-op', term: 2 },
      { index: 3, type: 'configuration', term: 2 },
      { index: 4, type: 'command', command: 'x' },
    ]);
  });

  /** Three nodes. n1 adds n4, and then n5 before any node has received the first change. n4 and n5 follow n1. n3 elects n2. */
  function changeTwiceAtOnce(rules?: Partial<Rules>): ManualCluster {
    const cluster = new ManualCluster(all.slice(0, 3), ['n4', 'n5'], rules);
    cluster.startElection('n1');
    cluster.settle(all.slice(0, 3));
    cluster.change('n1', { type: 'add-voter', node: 'n4', force: true });
    cluster.change('n1', { type: 'add-voter', node: 'n5', force: true });
    cluster.propose('n1', 'x');
    cluster.heartbeat('n1');
    cluster.settle(['n1', 'n4', 'n5']);
    cluster.startElection('n2');
    cluster.settle(['n2', 'n3'], ['request-vote', 'request-vote-reply']);
    return cluster;
  }

  test('a leader refuses a second change until a majority has committed the first', () => {
    const cluster = changeTwiceAtOnce();
    expect(cluster.refused).toEqual(['change-pending']);
    expect([cluster.node('n1').commitIndex, cluster.node('n2').role]).toEqual([1, 'leader']);
  });

  test('without that rule, the old and the new members commit entries without each other', () => {
    const cluster = changeTwiceAtOnce({ isChangePending: () => false });
    expect([cluster.node('n1').commitIndex, cluster.node('n2').role]).toEqual([4, 'leader']);
    expect(cluster.node('n2').log.termAt(4)).toBeUndefined();
  });
});

describe('Common bug 8, a read before a commit in the current term, or one that a late acknowledgement confirms:', () => {
  const answeredIndexes = (one: OneNode): readonly number[] => one.all('read-ready').map(({ index }) => index);

  /** Two entries are committed, but the new leader does not know that. Returns the index with which it answers a read. */
  function readAfterElection(rules?: Partial<Rules>): readonly number[] {
    const one = new OneNode({ term: 1, log: logOf(1, 1), ...(rules && { rules }) }).lead().flush();
    return answeredIndexes(one.read('read-index', 7).receive('n2', { ...refusal(2, 2, 1), round: 1 }));
  }

  test('a leader answers no read before it has committed an entry of its term, because it does not know the commit index', () => {
    expect(readAfterElection()).toEqual([]);
    expect(readAfterElection({ canServeReads: () => true })).toEqual([0]);
  });

  /**
   * n1 starts a heartbeat round for a read, and the acknowledgement is slow. Meanwhile another leader could commit entries. n1
   * gets a second read, possibly with the same id, and then the acknowledgement of the first round. Returns true if that
   * acknowledgement also confirms the second read.
   */
  function answersSecondRead(readId: number, rules?: Partial<Rules>): boolean {
    const one = new OneNode(rules && { rules }).lead().flush().receive('n2', success(1, 1)).read('read-index', 7);
    const [first] = one.all('send').map(({ message }) => message);
    one.read('read-index', readId);
    one.receive('n2', { ...success(1, 1, 1), ...(first?.type === 'append-entries' && { round: first.round ?? 0 }) });
    return answeredIndexes(one).length === 2;
  }

  test('acknowledgements of an earlier round do not confirm a read, whatever id its caller gave it', () => {
    for (const readId of [7, 8]) {
      expect(answersSecondRead(readId)).toBe(false);
      expect(answersSecondRead(readId, { isReadConfirmed: () => true })).toBe(true);
    }
  });
});

describe('Common bug 9, a node stuck in a lower term by pre-vote and check-quorum together:', () => {
  const cautious = { preVote: true, checkQuorum: true, leaderStickiness: true };

  /** A node that reached term 9 alone replies to the leader of term 3, which all other nodes follow. Returns that leader. */
  function leaderAfterReply(rules?: Partial<Rules>): OneNode {
    const ahead = new OneNode({ term: 9, config: cautious, ...(rules && { rules }) });
    const leader = new OneNode({ term: 2, config: cautious }).receive('n3', preVoteReply(2, 3));
    leader
      .timeOut()
      .receive('n2', preVoteReply(2, 3))
      .flush()
      .receive('n2', { type: 'request-vote-reply', term: 3, granted: true });
    expect([leader.node.role, leader.node.term]).toEqual(['leader', 3]);
    const answers = ahead.receive('n2', appendEntries(3, [0, 0])).all('send');
    for (const { message } of answers) leader.receive('n3', message);
    return leader;
  }

  test('a node replies to a leader of a lower term, so that the leader learns the higher term', () => {
    const leader = leaderAfterReply();
    expect([leader.node.role, leader.node.term]).toEqual(['follower', 9]);
    expect(leaderAfterReply({ repliesToStaleTerm: () => false }).node.term).toBe(3);
  });

  test('a vote request does not spread the higher term, because nodes in contact with the leader ignore it', () => {
    const one = new OneNode({ term: 3, config: cautious }).receive('n2', appendEntries(3, [0, 0]));
    expect(one.receive('n3', requestVote(10, 0, 0)).node.term).toBe(3);
  });

  test('a pre-candidate of a lower term gets a reply and adopts the higher term', () => {
    /** The term of the pre-candidate after the reply. */
    const termAfter = (rules?: Partial<Rules>): number => {
      const ahead = new OneNode({ term: 9, config: cautious, ...(rules && { rules }) }).receive('n2', preVote(4, 0, 0));
      const behind = new OneNode({ term: 3, config: cautious }).timeOut();
      for (const { message } of ahead.all('send')) behind.receive('n2', message);
      return behind.node.term;
    };
    expect(termAfter()).toBe(9);
    expect(termAfter({ repliesToStaleTerm: () => false })).toBe(3);
  });
});

describe('Common bug 10, entries removed by a snapshot older than the log, or an outdated membership after a snapshot:', () => {
  /** A follower that has committed four entries receives an old snapshot of the first two. */
  function afterOldSnapshot(rules?: Partial<Rules>): OneNode {
    const one = new OneNode({ term: 1, ...(rules && { rules }) });
    one.receive('n2', appendEntries(1, [0, 0], logOf(1, 1, 1, 1), 4)).flush();
    return one.receive('n2', installSnapshot(1, [2, 1]));
  }

  test('a snapshot of committed entries changes nothing', () => {
    const one = afterOldSnapshot();
    expect([one.terms, one.node.commitIndex]).toEqual([[1, 1, 1, 1], 4]);
    expect([one.all('persist'), one.all('restore')]).toEqual([[], []]);
    const wiped = afterOldSnapshot({ isStaleSnapshot: () => false, keepsLogAfterSnapshot: () => false });
    expect([wiped.terms, wiped.node.commitIndex]).toEqual([[], 2]);
  });

  test('a snapshot that ends within the log keeps the entries after it', () => {
    /** Three acknowledged entries, none of which is known to be committed. */
    const termsAfter = (rules?: Partial<Rules>): readonly number[] => {
      const one = new OneNode({ term: 1, ...(rules && { rules }) });
      one.receive('n2', appendEntries(1, [0, 0], logOf(1, 1, 1))).flush();
      return one.receive('n2', installSnapshot(1, [2, 1])).terms;
    };
    expect(termsAfter()).toEqual([1, 1, 1]);
    expect(termsAfter({ keepsLogAfterSnapshot: () => false })).toEqual([]);
  });

  /** The voters according to a node that installed a snapshot in which n4 replaces n3. */
  function votersAfter(rules?: Partial<Rules>): readonly string[] {
    const one = new OneNode({ term: 1, ...(rules && { rules }) });
    return one.receive('n2', installSnapshot(1, [2, 1], {}, ['n1', 'n2', 'n4'])).node.configuration.voters;
  }

  test('a node uses the membership of the snapshot, also after a restart', () => {
    expect(votersAfter()).toEqual(['n1', 'n2', 'n4']);
    expect(votersAfter({ configurationAfterSnapshot: (_fromSnapshot, own) => own })).toEqual(['n1', 'n2', 'n3']);
    const one = new OneNode({ term: 1 }).receive('n2', installSnapshot(1, [2, 1], {}, ['n1', 'n2', 'n4']));
    const { snapshot, compactTo } = one.only('persist');
    const persisted = { ...(snapshot && { snapshot }), ...(compactTo && { base: compactTo }) };
    expect(new OneNode({ term: 1, persisted }).node.configuration.voters).toEqual(['n1', 'n2', 'n4']);
  });
});

describe('Common bug 11, a leadership transfer that outlives its term, or a pre-vote after TimeoutNow:', () => {
  /** A leader steps down during a transfer and is elected again. Returns true if it accepts proposals. */
  function acceptsProposals(rules?: Partial<Rules>): boolean {
    const one = new OneNode(rules && { rules }).lead().flush().turn({ type: 'transfer-leadership', to: 'n3' });
    one
      .receive('n2', requestVote(2, 1, 1))
      .flush()
      .turn({ type: 'time-out-now' })
      .flush();
    one.receive('n2', { type: 'request-vote-reply', term: 3, granted: true });
    expect([one.node.role, one.node.term]).toEqual(['leader', 3]);
    return one.propose(1).all('proposal-accepted').length === 1;
  }

  test('a node whose transfer ended with its term accepts proposals when it leads again', () => {
    expect(acceptsProposals()).toBe(true);
    expect(acceptsProposals({ transferAfterStepDown: (transfer) => transfer })).toBe(false);
  });

  test('a leader that loses its quorum during a transfer also ends the transfer', () => {
    const one = new OneNode({ config: { checkQuorum: true } }).lead().turn({ type: 'transfer-leadership', to: 'n3' });
    while (one.node.role === 'leader') one.timeOut();
    expect(one.node.transfer).toBeUndefined();
  });

  /** Returns true if the target of a transfer gets the vote of a follower with recent leader contact. */
  function isElected(rules?: Partial<Rules>): boolean {
    const config = { preVote: true, leaderStickiness: true };
    const options = { term: 3, config, ...(rules && { rules }) };
    const target = new OneNode(options)
      .receive('n2', appendEntries(3, [0, 0]))
      .receive('n2', { type: 'timeout-now', term: 3 });
    const voter = new OneNode(options).receive('n2', appendEntries(3, [0, 0]));
    target.receive('n2', appendEntries(3, [0, 0]));
    const request =
      target.node.role === 'candidate' ? { ...requestVote(4, 0, 0), transfer: true as const } : preVote(4, 0, 0);
    voter.receive('n3', request);
    for (const { message } of voter.all('send')) target.flush().receive('n3', message);
    return target.node.role === 'leader';
  }

  test('the target of a transfer is elected although all voters have recent contact with the leader', () => {
    const brokenRules = [
      { skipsPreVote: () => false },
      { ignoresVoteRequest: (hasRecentContact: boolean) => hasRecentContact },
    ];
    expect([undefined, ...brokenRules].map((rules) => isElected(rules))).toEqual([true, false, false]);
  });
});

describe('Common bug 12, a lease that ignores clock drift, or that survives a leadership transfer:', () => {
  test('the lease of a leader with a slow clock has expired when the next leader commits', () => {
    const isStale = (rules?: Partial<Rules>): boolean =>
      new LeaseScenario(rules).servesStaleReadAfterElection('n3', -100_000);
    expect(isStale()).toBe(false);
    const ignoresDrift = {
      heldLeaseUs: (durationUs: number) => durationUs,
      promisedLeaseUs: (durationUs: number) => durationUs,
    };
    expect(isStale(ignoresDrift)).toBe(true);
  });

  test('a leader gives up its lease in a transfer, because the next leader does not wait', () => {
    const isStale = (rules?: Partial<Rules>): boolean => new LeaseScenario(rules).servesStaleReadAfterTransfer('n2');
    expect(isStale()).toBe(false);
    expect(isStale({ givesUpLease: () => false })).toBe(true);
  });

  test('the lease of a leader whose voters restarted and forgot their promises has expired', () => {
    const isStale = (rules?: Partial<Rules>): boolean =>
      new LeaseScenario(rules).servesStaleReadAfterRestart(['n2', 'n3']);
    expect(isStale()).toBe(false);
    expect(isStale({ promiseAfterRestart: () => 0 })).toBe(true);
  });

  test('the old leader serves stale reads if the next leader does not wait for its lease', () => {
    const isStale = (rules?: Partial<Rules>): boolean => new LeaseScenario(rules).servesStaleReadAfterElection('n3', 0);
    expect(isStale({ isEarlierLeaseOver: () => true })).toBe(true);
  });
});
