import type { ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import type { Edits } from './subjects.ts';
import { chunked } from './variations.ts';

export interface Mistake {
  readonly name: string;
  readonly edits: Edits;
  /** The scenario that aims at it. */
  readonly scenario: string;
  readonly rule: ExamRuleId;
  /** The rule that is named if the node reports no state, where it is another. `null`: its messages do not show the mistake there. */
  readonly unreported?: ExamRuleId | null;
}

const mistake = (
  name: string,
  scenario: string,
  rule: ExamRuleId,
  edits: Edits,
  unreported?: ExamRuleId | null,
): Mistake => ({
  name,
  scenario,
  rule,
  edits,
  ...(unreported !== undefined && { unreported }),
});

const upToDate = 'lastLogTerm === this.lastTerm() ? lastLogIndex >= this.lastIndex() : lastLogTerm > this.lastTerm()';
const staleCheck = 'if (term < this.currentTerm) return this.refuse(leader, 0);';
const enterTerm = 'if (message.term > this.currentTerm) this.enterTerm';
const fitsAlready = 'if (index <= this.snapshot.index || this.termAt(index) === entry.term) continue;';
const keepsTail = 'this.termAt(index) === lastIncludedTerm ? this.entriesAfter(index) : []';
const voteReply = "this.host.send(candidate, { type: 'RequestVoteReply', term: this.currentTerm, voteGranted });";

/** The node adopts the term of such a reply if it is higher than that of the first request, even if the node is past it. */
const adoptsLateTerm = (reply: string, request: string): Edits => [
  [request, `this.askedIn ??= this.currentTerm; ${request}`],
  [
    'switch (message.type)',
    `if (message.type === '${reply}' && this.askedIn < message.term && message.term < this.currentTerm) this.enterTerm(message.term);
    switch (message.type)`,
  ],
];

const commitsBySort = (index: string): Edits => [
  [
    'advanceCommit(): void {',
    `advanceCommit(): void { const index = ${index}; if (this.termAt(index) === this.currentTerm) this.commit(index); }
    commitByCount(): void {`,
  ],
];

const ownSnapshot = 'this.snapshot = { index, term, data };';
const leadersSnapshot = 'this.snapshot = { index, term: lastIncludedTerm, data };';

/** Single mistakes in examples/raft.ts. */
export const mistakes: readonly Mistake[] = [
  mistake('the same timeout on all nodes', 'elects-a-leader', 'split-votes', [
    ['ELECTION_MS * (1 + this.host.random())', 'ELECTION_MS'],
  ]),
  mistake(
    'a vote in a term that is not adopted',
    'elects-a-leader',
    'ignores-higher-term',
    [
      [enterTerm, "if (message.type !== 'RequestVote' && message.term > this.currentTerm) this.enterTerm"],
      ['const isCurrent = term === this.currentTerm;', 'const isCurrent = term >= this.currentTerm;'],
    ],
    null,
  ),
  mistake('no reply to RequestVote', 'elects-a-leader', 'no-answer', [[voteReply, '']]),
  mistake('a majority of all nodes', 'replaces-a-leader', 'never-leads', [
    ['if (this.isMajority(this.votes.size))', 'if (this.votes.size > this.host.peers.length)'],
  ]),
  mistake('a vote that is never cleared', 'replaces-a-leader', 'refuses-vote', [
    ['this.currentTerm = term; this.votedFor = null;', 'this.currentTerm = term;'],
  ]),
  mistake('no second election', 'retries-an-election', 'no-election', [
    ['else this.startElection();', "else if (this.role === 'follower') this.startElection();"],
  ]),
  mistake('one heartbeat only', 'keeps-its-leader', 'no-heartbeats', [
    ['this.host.setTimer(HEARTBEAT_MS);', 'this.host.setTimer(1e6);'],
  ]),
  mistake('heartbeats that leave the timer running', 'keeps-its-leader', 'timer-not-reset', [
    ["follow(): void { this.role = 'follower'; this.resetElectionTimer();", "follow(): void { this.role = 'follower';"],
  ]),
  mistake('half as a majority', 'needs-a-majority', 'leads-without-majority', [['2 * count >', '2 * count >=']]),
  mistake('no look at votedFor', 'votes-once', 'votes-twice', [['isCurrent && isFree &&', 'isCurrent &&']]),
  mistake('a candidate that does not note its own vote', 'votes-once', 'votes-twice', [
    ['this.votedFor = this.host.id;', 'this.votedFor = null;'],
  ]),
  mistake('a vote that a heartbeat clears', 'keeps-its-vote', 'votes-twice', [
    ['follow(): void {', 'follow(): void { this.votedFor = null;'],
  ]),
  mistake(
    'a vote that a leader clears when it gives up',
    'keeps-its-vote',
    'votes-twice',
    [
      ['follow(): void {', "follow(): void { if (this.role !== 'follower') this.votedFor = null;"],
      [
        'onTimer(): void {',
        "onTimer(): void { if (this.role === 'leader' && Date.now() > this.answeredAt + 2 * ELECTION_MS) return this.follow();",
      ],
      ['switch (message.type)', 'this.answeredAt = Date.now(); switch (message.type)'],
    ],
    null,
  ),
  mistake('votes that are counted, not collected', 'counts-a-vote-once', 'leads-without-majority', [
    ['this.votes.add(voter);', 'this.votes.add(voter + this.votes.size);'],
  ]),
  mistake('votes of an earlier term', 'ignores-old-votes', 'leads-without-majority', [
    ["!== 'candidate' || term !== this.currentTerm", "!== 'candidate'"],
  ]),
  mistake('a vote for an old candidate', 'refuses-an-old-candidate', 'outdated-vote', [
    ['isCurrent && isFree', 'isFree'],
  ]),
  mistake(
    'a vote for an old candidate, in its term',
    'refuses-an-old-candidate',
    'stale-vote',
    [
      ['isCurrent && isFree', 'isFree'],
      ['term: this.currentTerm, voteGranted', 'term: voteGranted ? term : this.currentTerm, voteGranted'],
    ],
    'forgets-spent-vote',
  ),
  mistake('AppendEntries of an old leader', 'refuses-an-old-leader', 'stale-append', [[staleCheck, '']]),
  mistake('no look at the term of replies', 'refuses-an-old-leader', 'keeps-old-term', [
    [enterTerm, "if (message.term > this.currentTerm && !message.type.endsWith('Reply')) this.enterTerm"],
  ]),
  mistake(
    'a leader that stays one in a new term',
    'refuses-an-old-leader',
    'ignores-higher-term',
    [["this.votedFor = null; this.role = 'follower';", 'this.votedFor = null;']],
    null,
  ),
  mistake('a candidate that ignores the winner', 'candidate-follows', 'candidate-ignores-leader', [
    ['follow(): void {', "follow(): void { if (this.role === 'candidate') return;"],
  ]),
  mistake(
    'a follower that appends writes',
    'commits-a-write',
    'follower-takes-write',
    [
      [
        "if (this.role !== 'leader') return; this.log.push({ term: this.currentTerm, command }); this.save();",
        "this.log.push({ term: this.currentTerm, command }); this.save(); if (this.role !== 'leader') return;",
      ],
    ],
    null,
  ),
  mistake('a commit that skips entries', 'commits-a-write', 'applies-out-of-order', [
    [
      'this.host.apply(this.lastApplied, command);',
      'if (this.lastApplied !== 2) this.host.apply(this.lastApplied, command);',
    ],
  ]),
  mistake('followers that ignore leaderCommit', 'commits-a-write', 'never-applies', [
    ['this.commit(Math.min(leaderCommit, lastNewIndex));', ''],
  ]),
  mistake('a leader that does not count itself', 'commits-on-a-majority', 'never-commits', [
    ['const copies = 1 +', 'const copies ='],
  ]),
  mistake('a commit on two nodes', 'no-commit-in-a-minority', 'commit-without-majority', [
    ['this.isMajority(copies)', 'copies >= 2'],
  ]),
  mistake('a commit that is always one entry behind', 'commits-a-write', 'never-commits', [
    ['success ? matchIndex : 0', 'success ? matchIndex - 1 : 0'],
  ]),
  mistake('a hint from the term of the next entry', 'repairs-several-terms', 'never-backs-off', [
    ['this.firstIndexOfTermAt(prevLogIndex)', 'this.firstIndexOfTermAt(prevLogIndex + 1)'],
  ]),
  mistake('votes only for a log of the same length', 'elects-a-longer-log', 'refuses-vote', [
    ['lastLogIndex >= this.lastIndex()', 'lastLogIndex === this.lastIndex()'],
  ]),
  mistake('a commitIndex that goes back', 'ignores-an-old-commit-index', 'commit-past-message', [
    ['if (index <= this.commitIndex) return;', ''],
  ]),
  mistake('no step back after a refusal', 'catches-up', 'never-backs-off', [
    ['Math.min(before, retryIndex)', 'before'],
  ]),
  mistake('votes by the last term alone', 'refuses-a-shorter-log', 'vote-for-older-log', [
    [upToDate, 'lastLogTerm >= this.lastTerm()'],
  ]),
  mistake('votes by the length alone', 'refuses-an-older-log', 'vote-for-older-log', [
    [upToDate, 'lastLogIndex >= this.lastIndex()'],
  ]),
  mistake('votes by term and length at once', 'refuses-an-older-log', 'refuses-vote', [
    [upToDate, 'lastLogTerm >= this.lastTerm() && lastLogIndex >= this.lastIndex()'],
  ]),
  mistake('currentTerm as lastLogTerm', 'refuses-a-shorter-log', 'wrong-last-entry', [
    ['[this.lastIndex(), this.lastTerm()]', '[this.lastIndex(), this.currentTerm]'],
  ]),
  mistake('a timer that each vote request restarts', 'times-out-while-refusing', 'timer-reset-by-refusal', [
    ['const isCurrent =', 'this.resetElectionTimer(); const isCurrent ='],
  ]),
  mistake('no look at prevLogTerm', 'repairs-a-conflict', 'accepts-gap', [
    ['this.termAt(prevLogIndex) !== prevLogTerm', 'false'],
  ]),
  mistake('conflicting entries that stay', 'repairs-a-conflict', 'keeps-conflict', [
    [fitsAlready, 'if (index <= this.lastIndex()) continue;'],
  ]),
  mistake('a log that every message cuts', 'keeps-entries-that-agree', 'drops-matching-entries', [
    [
      'for (const [position, entry]',
      'this.log.length = Math.max(0, prevLogIndex - this.snapshot.index); for (const [position, entry]',
    ],
  ]),
  mistake(
    'entries that are appended twice',
    'appends-once',
    'appends-wrongly',
    [[fitsAlready, 'if (this.termAt(index) === entry.term) { this.log.push(entry); continue; }']],
    'applies-other-command',
  ),
  mistake('matchIndex from the present log', 'reads-a-late-reply', 'commit-without-majority', [
    ['success ? matchIndex : 0', 'success ? this.lastIndex() : 0'],
  ]),
  mistake('matchIndex from an earlier term', 'forgets-old-progress', 'commit-without-majority', [
    ['this.matchIndex.set(peer, 0);', ''],
  ]),
  mistake('replies of an earlier term', 'ignores-an-old-reply', 'commit-without-majority', [
    ["!== 'leader' || term !== this.currentTerm", "!== 'leader'"],
  ]),
  mistake('a commit to the end of the own log', 'commits-only-confirmed', 'commit-past-message', [
    ['Math.min(leaderCommit, lastNewIndex)', 'Math.min(leaderCommit, this.lastIndex())'],
  ]),
  mistake('a new leader that drops its last entries', 'keeps-uncommitted-entries', 'leader-rewrites-log', [
    ['becomeLeader(): void {', 'becomeLeader(): void { this.log.length = this.commitIndex - this.snapshot.index;'],
  ]),
  mistake('Figure 8', 'figure-8', 'figure-8', [['&& this.termAt(index) === this.currentTerm', '']]),
  mistake('a term that is not saved', 'remembers-its-term', 'term-saved-late', [
    ["this.role = 'follower'; this.save();", "this.role = 'follower';"],
  ]),
  mistake('a vote that is not saved', 'remembers-its-vote', 'vote-not-saved', [
    ['this.votedFor = candidate; this.save();', 'this.votedFor = candidate;'],
  ]),
  mistake('a vote that is saved only with a new term', 'crashes-at-a-later-request', 'vote-not-saved', [
    [enterTerm, `this.isNew = message.term > this.currentTerm; ${enterTerm}`],
    ['this.votedFor = candidate; this.save();', 'this.votedFor = candidate; if (this.isNew) this.save();'],
  ]),
  ...Object.entries({ heartbeat: 'AppendEntries', request: 'RequestVote', refusal: 'AppendEntriesReply' }).map(
    ([name, type]) =>
      mistake(
        `a cleared vote that is saved before the term of a ${name}`,
        `crashes-at-a-later-${name}`,
        'vote-not-saved',
        [
          [
            enterTerm,
            `if (message.type === '${type}' && message.term > this.currentTerm) { this.votedFor = null; this.save(); } ${enterTerm}`,
          ],
        ],
      ),
  ),
  ...(
    [
      ['RequestVoteReply', 'keeps-its-vote-after-a-vote-refusal'],
      ['RequestVoteReply', 'votes-once-after-a-vote-refusal'],
      ['AppendEntriesReply', 'votes-once-after-an-append-refusal'],
      ['AppendEntriesReply', 'keeps-its-vote-as-a-leader'],
      ['AppendEntriesReply', 'keeps-its-vote-after-a-snapshot-refusal'],
    ] as const
  ).map(([type, scenario]) =>
    mistake(`a vote that a refusal of the same term clears, in ${scenario}`, scenario, 'votes-twice', [
      [
        enterTerm,
        `if (message.type === '${type}' && !message.success && !message.voteGranted && message.term === this.currentTerm) this.votedFor = null; ${enterTerm}`,
      ],
    ]),
  ),
  mistake('a vote that InstallSnapshot clears', 'keeps-its-vote-after-a-snapshot', 'votes-twice', [
    ['// Rules 6 and 7.', 'this.votedFor = null;'],
  ]),
  mistake('an own vote that is not saved', 'remembers-its-candidacy', 'vote-not-saved', [
    [
      'this.votedFor = this.host.id; this.votes = new Set([this.host.id]); this.save();',
      'this.votedFor = null; this.save(); this.votedFor = this.host.id; this.votes = new Set([this.host.id]);',
    ],
  ]),
  mistake('a vote that leaves before the save', 'saves-before-it-votes', 'answers-before-saving', [
    ['this.votedFor = candidate; this.save();', 'this.votedFor = candidate;'],
    [voteReply, `${voteReply} this.save();`],
  ]),
  mistake('a follower that does not save entries', 'remembers-its-log', 'log-not-saved', [
    ['if (entries.length > 0) this.save();', ''],
  ]),
  mistake('a leader that does not save entries', 'remembers-its-log', 'log-not-saved', [
    ['command }); this.save();', 'command });'],
  ]),
  mistake('an acknowledgement before the save', 'saves-before-it-acknowledges', 'answers-before-saving', [
    ['if (entries.length > 0) this.save();', ''],
    [
      'this.acknowledge(leader, lastNewIndex);',
      'this.acknowledge(leader, lastNewIndex); if (entries.length > 0) this.save();',
    ],
  ]),
  mistake('a whole log as committed at the start', 'forgets-its-commit-index', 'commit-at-start', [
    [
      'this.restoreSnapshot(); this.resetElectionTimer();',
      'this.restoreSnapshot(); this.commit(this.lastIndex()); this.resetElectionTimer();',
    ],
  ]),
  mistake('a snapshot that the service does not get', 'sends-a-snapshot', 'snapshot-not-restored', [
    ['this.host.restore(this.snapshot.index, this.snapshot.data);', ''],
  ]),
  mistake('a snapshot without its data', 'sends-a-snapshot', 'wrong-snapshot-data', [
    ['term: lastIncludedTerm, data }; this.save();', "term: lastIncludedTerm, data: '' }; this.save();"],
  ]),
  mistake('chunks of two snapshots in one file', 'switches-to-a-newer-snapshot', 'wrong-snapshot-data', [
    ...chunked,
    ['if (this.file?.id !== id) this.file =', 'this.file ??='],
  ]),
  mistake('a chunk that is added without a look at its offset', 'sends-a-snapshot', 'wrong-snapshot-data', [
    ...chunked,
    ['if (chunk.offset === this.file.data.length) this', 'this'],
    ['&& chunk.offset + chunk.data.length === this.file.data.length', ''],
  ]),
  mistake('a snapshot that is restored before its last chunk', 'sends-a-snapshot', 'wrong-snapshot-data', [
    ...chunked,
    ['if (chunk.done &&', 'if ('],
  ]),
  mistake('a snapshot that is not saved', 'restarts-from-a-snapshot', 'snapshot-not-saved', [
    ['this.save(); this.restoreSnapshot();', 'this.restoreSnapshot();'],
  ]),
  mistake('an own snapshot that empties the log', 'compacts-only-applied', 'snapshot-drops-entries', [
    ['this.log = this.entriesAfter(index);', 'this.log = [];'],
  ]),
  mistake('a snapshot that drops the entries after it', 'keeps-entries-after-a-snapshot', 'snapshot-drops-entries', [
    [keepsTail, '[]'],
  ]),
  mistake(
    'a snapshot whose term is compared with the entry after it',
    'keeps-a-later-term-after-a-snapshot',
    'snapshot-drops-entries',
    [['this.termAt(index) === lastIncludedTerm', 'this.termAt(index + 1) === lastIncludedTerm']],
    'log-not-saved',
  ),
  mistake('a snapshot that goes back', 'ignores-an-old-snapshot', 'snapshot-goes-back', [
    ['if (index > this.commitIndex) {', '{'],
  ]),
  mistake('a snapshot behind the applied entries', 'ignores-an-applied-snapshot', 'snapshot-goes-back', [
    ['if (index > this.commitIndex) {', 'if (index > this.snapshot.index) {'],
  ]),
  mistake('a snapshot that keeps conflicting entries', 'replaces-a-conflicting-log', 'snapshot-keeps-conflict', [
    [keepsTail, 'this.entriesAfter(index)'],
  ]),
  mistake('a snapshot of an old leader', 'refuses-an-old-leaders-snapshot', 'stale-snapshot', [
    [`${staleCheck} this.follow(); if (index`, 'this.follow(); if (index'],
  ]),
  mistake(
    'the term of a late refusal of a vote',
    'ignores-a-late-vote-refusal',
    'term-goes-back',
    adoptsLateTerm('RequestVoteReply', 'this.votes = new Set([this.host.id]);'),
    'stale-append',
  ),
  mistake(
    'the term of a late refusal of a heartbeat',
    'ignores-a-late-append-refusal',
    'term-goes-back',
    adoptsLateTerm('AppendEntriesReply', 'const leaderCommit ='),
    'stale-append',
  ),
  mistake(
    'the term of a late refusal of a snapshot',
    'ignores-a-late-snapshot-refusal',
    'term-goes-back',
    adoptsLateTerm('AppendEntriesReply', 'const { index: lastIncludedIndex,'),
    'stale-append',
  ),
  mistake(
    'a median of indexes that are sorted as text',
    'commits-past-index-10',
    'commit-without-majority',
    commitsBySort('[this.lastIndex(), ...this.matchIndex.values()].sort()[this.host.peers.length >> 1]'),
  ),
  mistake(
    'indexes of followers that are sorted as text',
    'commits-past-index-10',
    'never-commits',
    commitsBySort('[...this.matchIndex.values()].sort()[this.host.peers.length >> 1]'),
  ),
  mistake('a look at the first entry after a refusal', 'backs-off-with-an-empty-log', 'program-fails', [
    ['const matched =', 'if (!success) this.host.print(this.log[0].term); const matched ='],
  ]),
  mistake('a log that is saved before its own snapshot', 'crashes-in-its-own-snapshot', 'snapshot-not-saved', [
    [ownSnapshot, `this.save(); ${ownSnapshot}`],
  ]),
  mistake(
    'an own snapshot that is saved before its log',
    'crashes-in-its-own-snapshot',
    'appends-wrongly',
    [
      [
        `this.log = this.entriesAfter(index); ${ownSnapshot}`,
        `const kept = this.entriesAfter(index); ${ownSnapshot} this.save(); this.log = kept;`,
      ],
    ],
    'wrong-last-entry',
  ),
  mistake(
    'a log that is saved before the leader’s snapshot',
    'crashes-in-an-installed-snapshot',
    'snapshot-not-saved',
    [[leadersSnapshot, `this.save(); ${leadersSnapshot} this.save();`]],
  ),
];
