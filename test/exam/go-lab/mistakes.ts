import type { ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import type { Edits } from '../subjects.ts';
import { hiddenNoOps } from './legal-labs.ts';

export interface Mistake {
  readonly name: string;
  readonly scenario: string;
  readonly rule: ExamRuleId;
  readonly edits: Edits;
  /** The failure gives the file and the line of this text. */
  readonly at?: string;
}

export const secondVote: Mistake = {
  name: 'a second vote in a term',
  scenario: 'votes-once',
  rule: 'votes-twice',
  edits: [['rf.votedFor == nobody || rf.votedFor == args.CandidateId', 'true']],
};

const locksTwiceToCampaign: Edits[number] = [
  'rf.currentTerm, rf.votedFor, rf.role = rf.currentTerm+1,',
  'term, _ := rf.GetState()\n\trf.currentTerm, rf.votedFor, rf.role = term+1,',
];

/** The text after `rf.observe(reply.Term)` in the code that reads each reply. */
export const afterReply = { vote: '\n\t\tif rf.role', append: '\n\tif !rf.leads', snapshot: '\n\tif rf.leads' };

const COMPACT = 'rf.log, rf.base, rf.snapshot = kept, index, snapshot';

export const mistakes: readonly Mistake[] = [
  ...['1', 'rf.base'].map((hint): Mistake => ({
    name: `the hint ${hint} inside a snapshot`,
    scenario: 'entries-before-a-snapshot',
    rule: 'stuck-inside-snapshot',
    edits: [
      [
        'if args.PrevLogIndex > rf.base &&',
        `if args.PrevLogIndex < rf.base { reply.ConflictIndex = ${hint}; return }\n$&`,
      ],
      ['reply.ConflictIndex\n\t\trf.replicate(peer)', 'reply.ConflictIndex'],
    ],
  })),
  secondVote,
  {
    name: 'votes of an earlier term, in nodes that campaign at their start',
    scenario: 'ignores-old-votes',
    rule: 'leads-without-majority',
    edits: [
      ['rf.currentTerm != args.Term || !reply.VoteGranted', '!reply.VoteGranted'],
      ['rf.resetTimer()\n\tgo rf.ticker()', 'go rf.ticker()'],
    ],
  },
  {
    name: 'an ignored reply to a snapshot, which the next election hides',
    scenario: 'sends-a-snapshot',
    rule: 'never-sends-snapshot',
    edits: [
      ['if rf.follow(args.Term) &&', 'rf.observe(args.Term)\nif args.Term == rf.currentTerm &&'],
      ['rf.confirm(peer, args.LastIncludedIndex)', ''],
    ],
  },
  {
    name: 'a vote that a leader clears when it gives up',
    scenario: 'keeps-its-vote',
    rule: 'votes-twice',
    edits: [
      ['deadline    time.Time', 'deadline, answeredAt time.Time'],
      ['func Make(', 'func (rf *Raft) noteAnswer() { rf.answeredAt = time.Now() }\n$&'],
      ['rf.role = leader', '$&\nrf.noteAnswer()'],
      ['if reply.Success {', 'rf.noteAnswer()\n$&'],
      [
        'if !rf.leads(term) {',
        'if rf.leads(term) && time.Since(rf.answeredAt) > 2*electionTimeout { rf.role, rf.votedFor = follower, nobody; rf.resetTimer() }\n$&',
      ],
    ],
  },
  {
    name: 'old entries that stay after a replaced one',
    scenario: 'drops-entries-after-a-conflict',
    rule: 'keeps-conflict',
    edits: [
      [
        'if index > rf.lastIndex() || rf.at(index).Term != entry.Term {',
        'if index <= rf.lastIndex() { rf.log[index-rf.base] = entry; rf.persist() } else {',
      ],
    ],
  },
  {
    name: 'a search for the start of a term that passes the snapshot',
    scenario: 'repairs-a-conflict-after-compaction',
    rule: 'program-fails',
    edits: [['for index > rf.base+1 &&', 'for index > 1 &&']],
  },
  {
    name: 'a vote for a shorter log',
    scenario: 'refuses-a-shorter-log',
    rule: 'vote-for-older-log',
    edits: [[' && args.LastLogIndex >= rf.lastIndex()', '']],
  },
  {
    name: 'a cut log in a node whose first reply is late',
    scenario: 'keeps-entries-that-agree',
    rule: 'drops-matching-entries',
    edits: [
      ['\trf.readPersist()', '\ttime.Sleep(3 * time.Millisecond)\n\trf.readPersist()'],
      ['rf.at(index).Term != entry.Term {', 'rf.at(index).Term != entry.Term || index > rf.commitIndex {'],
    ],
  },
  {
    name: 'a vote that is not saved',
    scenario: 'remembers-its-vote',
    rule: 'vote-not-saved',
    edits: [['args.CandidateId\n\t\trf.persist()', 'args.CandidateId']],
  },
  {
    name: 'entries that are not saved',
    scenario: 'remembers-its-log',
    rule: 'log-not-saved',
    edits: [['rf.persist()\n\t\t\tbreak', 'break']],
  },
  {
    name: 'a late AppendEntries that cuts the log',
    scenario: 'keeps-entries-that-agree',
    rule: 'drops-matching-entries',
    edits: [['index > rf.lastIndex() || rf.at(index).Term != entry.Term', 'entry.Term > 0']],
  },
  {
    name: 'a cut log that the leader repairs at once',
    scenario: 'keeps-entries-that-agree',
    rule: 'drops-matching-entries',
    edits: [
      ['index > rf.lastIndex() || rf.at(index).Term != entry.Term', 'entry.Term > 0'],
      ['match <= rf.matchIndex[peer]', 'false'],
    ],
  },
  {
    name: 'a snapshot behind lastApplied',
    scenario: 'ignores-an-applied-snapshot',
    rule: 'snapshot-goes-back',
    edits: [
      [
        'args.LastIncludedIndex > rf.commitIndex {',
        'args.LastIncludedIndex > rf.base {\nrf.lastApplied = 0\nrf.committed.Signal()',
      ],
    ],
  },
  {
    name: 'a wrong index from Start',
    scenario: 'commits-a-write',
    rule: 'wrong-start-result',
    edits: [['return rf.lastIndex(), rf.currentTerm, true', 'return rf.lastIndex() + 1, rf.currentTerm, true']],
  },
  {
    name: 'a log index from Start, although the service counts only writes',
    scenario: 'no-commit-in-a-minority',
    rule: 'wrong-start-result',
    edits: [...hiddenNoOps, ['return rf.at(rf.lastIndex()).Number, rf', 'return rf.lastIndex(), rf']],
  },
  {
    name: 'a leader whose Start returns false',
    scenario: 'commits-a-write',
    rule: 'wrong-start-result',
    edits: [['rf.currentTerm, true', 'rf.currentTerm, false']],
  },
  {
    name: 'a commit to the end of the own log, with heartbeats that carry no entries',
    scenario: 'commits-only-confirmed',
    rule: 'commit-past-message',
    edits: [
      ['confirmed := args.PrevLogIndex + len(args.Entries)', 'confirmed := rf.lastIndex()'],
      [
        'entries, rf.commitIndex})',
        'entries, rf.commitIndex})\ngo rf.sendEntries(peer, &AppendEntriesArgs{rf.currentTerm, rf.me, previous, rf.at(previous).Term, nil, rf.commitIndex})',
      ],
    ],
  },
  {
    name: 'a send on applyCh in Make',
    scenario: 'elects-a-leader',
    rule: 'deadlock',
    edits: [['go rf.ticker()', 'applyCh <- raftapi.ApplyMsg{}\ngo rf.ticker()']],
    at: 'applyCh <- raftapi.ApplyMsg{}',
  },
  {
    name: 'a no-op',
    scenario: 'commits-a-write',
    rule: 'no-op-in-lab',
    edits: [
      ['go rf.heartbeats(', 'rf.log = append(rf.log, Entry{Term: rf.currentTerm})\nrf.persist()\ngo rf.heartbeats('],
    ],
  },
  {
    name: 'an unexported field in a reply',
    scenario: 'elects-a-leader',
    rule: 'lost-field-stalls',
    edits: [['VoteGranted', 'voteGranted']],
  },
  {
    name: 'an unexported field in the saved state',
    scenario: 'remembers-its-vote',
    rule: 'lost-field',
    edits: [
      ['Term, Vote, Base', 'Term, vote, Base'],
      ['saved.Vote', 'saved.vote - 1'],
    ],
  },
  {
    name: 'a commit of an entry of an earlier term',
    scenario: 'figure-8',
    rule: 'figure-8',
    edits: [[' && rf.at(index).Term == rf.currentTerm', '']],
  },
  {
    name: 'a gap in the applied entries',
    scenario: 'catches-up',
    rule: 'applies-out-of-order',
    edits: [['rf.lastApplied++', 'rf.lastApplied = rf.commitIndex']],
  },
  {
    name: 'a save that drops the snapshot',
    scenario: 'restarts-from-a-snapshot',
    rule: 'snapshot-erased',
    edits: [
      ['persist() {', 'persist() { rf.save(nil) }\n\nfunc (rf *Raft) save(snapshot []byte) {'],
      ['Save(state.Bytes(), rf.snapshot)', 'Save(state.Bytes(), snapshot)'],
      ['index, snapshot\n\trf.persist()', 'index, snapshot\n\trf.save(snapshot)'],
    ],
  },
  {
    name: 'a snapshot that is never saved',
    scenario: 'restarts-from-a-snapshot',
    rule: 'snapshot-not-saved',
    edits: [['Save(state.Bytes(), rf.snapshot)', 'Save(state.Bytes(), nil)']],
  },
  {
    name: 'a snapshot that never reaches applyCh',
    scenario: 'sends-a-snapshot',
    rule: 'snapshot-not-restored',
    edits: [['rf.lastApplied = rf.base\n\t\t\tmessage =', 'rf.lastApplied = rf.base\n\t\t\tcontinue\n\t\t\tmessage =']],
  },
  {
    name: 'a snapshot that drops the later entries',
    scenario: 'compacts-only-applied',
    rule: 'snapshot-drops-entries',
    edits: [['kept = append(kept, rf.log[index+1-rf.base:]...)', '']],
  },
  {
    name: 'a snapshot whose term is compared with the entry after it',
    scenario: 'keeps-a-later-term-after-a-snapshot',
    rule: 'snapshot-drops-entries',
    edits: [
      [
        'rf.compact(args.LastIncludedIndex,',
        'if i := args.LastIncludedIndex; i < rf.lastIndex() && rf.at(i+1).Term != args.LastIncludedTerm { rf.log = rf.log[:1] }\n$&',
      ],
    ],
  },
  {
    name: 'an index before the snapshot',
    scenario: 'entries-before-a-snapshot',
    rule: 'program-fails',
    edits: [['args.PrevLogIndex > rf.base && ', '']],
    at: 'return rf.log[index-rf.base]',
  },
  {
    name: 'a deadlock before the first vote',
    scenario: 'elects-a-leader',
    rule: 'deadlock',
    edits: [locksTwiceToCampaign],
    at: 'term, _ := rf.GetState()',
  },
  {
    name: 'a deadlock beside a polling goroutine',
    scenario: 'elects-a-leader',
    rule: 'deadlock',
    edits: [
      locksTwiceToCampaign,
      ['go rf.ticker()', 'go rf.ticker()\n\tgo func() { for { time.Sleep(time.Second / 4) } }()'],
    ],
    at: 'term, _ := rf.GetState()',
  },
  {
    name: 'an endless loop that holds the lock',
    scenario: 'elects-a-leader',
    rule: 'deadlock',
    edits: [['\tvotes := 1\n', '$&for votes == 1 {}\n']],
    at: 'for votes == 1',
  },
  {
    name: 'an entry that is applied again, before 2021',
    scenario: 'commits-a-write',
    rule: 'applies-again',
    edits: [
      ['\t"6.5840/raftapi"\n', ''],
      ['raftapi.', ''],
      [') Raft {', ') *Raft {'],
      ['func Make(', 'type ApplyMsg struct { CommandValid bool; CommandIndex int; Command interface{} }\n$&'],
      ['message = ApplyMsg{SnapshotValid', '// '],
      ['applyCh <- message', '$&\n$&'],
    ],
  },
  {
    name: 'an entry that is applied again, with the interface of 2021',
    scenario: 'commits-a-write',
    rule: 'applies-again',
    edits: [
      ['func Make(', 'func (*Raft) CondInstallSnapshot(int, int, []byte) bool { return true }\n$&'],
      ['applyCh <- message', '$&\n$&'],
    ],
  },
  {
    name: 'an entry that is applied again, in a later year',
    scenario: 'commits-a-write',
    rule: 'applies-out-of-order',
    edits: [['applyCh <- message', '$&\n$&']],
  },
  {
    name: 'a lock that is taken twice',
    scenario: 'commits-a-write',
    rule: 'deadlock',
    edits: [
      [
        'rf.log = append(rf.log, Entry{rf.currentTerm,',
        'term, _ := rf.GetState()\n\trf.log = append(rf.log, Entry{term,',
      ],
    ],
    at: 'term, _ := rf.GetState()',
  },
  {
    name: 'a lock that is held during a send on applyCh',
    scenario: 'compacts-only-applied',
    rule: 'deadlock',
    edits: [['rf.mu.Unlock()\n\t\tapplyCh <- message\n\t\trf.mu.Lock()', 'applyCh <- message']],
    at: 'applyCh <- message',
  },
  {
    name: 'a vote that a leader clears 50 ms before it campaigns again',
    scenario: 'keeps-its-vote',
    rule: 'votes-twice',
    edits: [
      ['deadline    time.Time', '$&\nunanswered int'],
      ['rf.role = leader', '$&\nrf.unanswered = 0'],
      ['if reply.Success {', 'rf.unanswered = 0\n$&'],
      [
        '\t\trf.broadcast()\n',
        `if rf.unanswered++; rf.unanswered > 6 {
          rf.role, rf.votedFor = follower, nobody
          rf.resetTimer()
          rf.mu.Unlock()
          time.Sleep(50 * time.Millisecond)
          rf.mu.Lock()
          if rf.currentTerm == term { rf.campaign() }
          rf.mu.Unlock()
          return
        }\n$&`,
      ],
    ],
  },
  ...Object.entries(afterReply).map(([kind, after]): Mistake => ({
    name: `a term that a late ${kind} reply lowers`,
    scenario: `ignores-a-late-${kind}-refusal`,
    rule: 'term-goes-back',
    edits: [
      [
        `rf.observe(reply.Term)${after}`,
        `if reply.Term > args.Term && reply.Term != rf.currentTerm {
          rf.currentTerm, rf.votedFor, rf.role = reply.Term, nobody, follower
          rf.persist()
        }${after}`,
      ],
    ],
  })),
  ...['its-own', 'an-installed'].flatMap((whose): Mistake[] => [
    {
      name: `a log that is saved before ${whose.replace('-', ' ')} snapshot`,
      scenario: `crashes-in-${whose}-snapshot`,
      rule: 'snapshot-not-saved',
      edits: [[COMPACT, 'rf.log, rf.base = kept, index\nrf.persist()\nrf.snapshot = snapshot']],
    },
    {
      name: `a log that is saved after ${whose.replace('-', ' ')} snapshot`,
      scenario: `crashes-in-${whose}-snapshot`,
      rule: 'applies-out-of-order',
      edits: [[COMPACT, 'rf.snapshot = snapshot\nrf.persist()\nrf.log, rf.base = kept, index']],
    },
  ]),
  {
    name: 'a search for the conflicting term in an empty log',
    scenario: 'backs-off-with-an-empty-log',
    rule: 'program-fails',
    edits: [
      ['ConflictIndex int', '$&\nConflictTerm int'],
      [
        'reply.ConflictIndex = rf.firstOfTerm(args.PrevLogIndex)',
        '$&\nreply.ConflictTerm = rf.at(args.PrevLogIndex).Term',
      ],
      [
        'rf.nextIndex[peer] = reply.ConflictIndex',
        'if reply.ConflictTerm > 0 && rf.log[1].Term == reply.ConflictTerm { reply.ConflictIndex = min(rf.base+1, args.PrevLogIndex) }\n$&',
      ],
    ],
    at: 'rf.log[1].Term',
  },
];
