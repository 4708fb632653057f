import type { Edits } from '../subjects.ts';
import { type Files, subjectWith } from './labs.ts';

/** A correct solution that differs from the subject. */
interface LegalLab {
  readonly name: string;
  readonly files: Files;
  /** The checks that must pass. */
  readonly passes: readonly string[];
  readonly notBegun?: readonly string[];
}

const WRITE = 'commits-a-write';
const CRASH = 'remembers-its-log';
const SNAPSHOT = 'restarts-from-a-snapshot';

const withoutTester: Edits = [
  ['\ttester "6.5840/tester1"\n', ''],
  ['tester.', ''],
];
const withoutPersister: Edits = [
  ['persister *tester.Persister, ', ''],
  ['persister: persister', 'persister: tester.MakePersister()'],
];

const persister = `package raft
type Persister struct {
  raftstate, snapshot []byte
  saves int
}
func (p *Persister) Save(state, data []byte) { p.raftstate, p.snapshot = state, data; p.saves++ }
func (p *Persister) ReadRaftState() []byte { return p.raftstate }
func (p *Persister) ReadSnapshot() []byte { return p.snapshot }
func (p *Persister) RaftStateSize() int { return len(p.raftstate) }
`;

const withOwnPersister = (edits: Edits): Files => ({
  ...subjectWith([...withoutTester, ...edits]),
  'raft1/persister.go': persister,
});

const withoutSnapshots: Edits = [
  ['\t"6.5840/raftapi"\n', ''],
  ['raftapi.Raft {', '*Raft {'],
  ['raftapi.ApplyMsg', 'ApplyMsg'],
  ['message = ApplyMsg{SnapshotValid', '// '],
];

/** Each leader appends a no-op. `Number` is the index for the service, which counts only writes. */
export const hiddenNoOps: Edits = [
  ['Command interface{}', '$&\nNumber int'],
  ['currentTerm, command}', 'currentTerm, command, rf.at(rf.lastIndex()).Number + 1}'],
  ['return rf.lastIndex(), rf', 'return rf.at(rf.lastIndex()).Number, rf'],
  [
    'go rf.heartbeats(',
    'rf.log = append(rf.log, Entry{rf.currentTerm, nil, rf.at(rf.lastIndex()).Number})\nrf.persist()\n$&',
  ],
  ['rf.lastApplied++', '$&\nif rf.at(rf.lastApplied).Command == nil { continue }'],
  ['CommandIndex: rf.lastApplied', 'CommandIndex: rf.at(rf.lastApplied).Number'],
  ['SnapshotIndex: rf.base', 'SnapshotIndex: rf.log[0].Number'],
  ['if index > rf.base {', 'number := index\nfor index = rf.base; rf.at(index).Number < number; index++ {}\n$&'],
  ['rf.at(index).Term, snapshot)', 'rf.at(index).Term, number, snapshot)'],
  ['LastIncludedTerm int', 'LastIncludedTerm, Number int'],
  ['args.LastIncludedTerm,', '$& args.Number,'],
  ['rf.log[0].Term, rf.snapshot}', 'rf.log[0].Term, rf.log[0].Number, rf.snapshot}'],
  ['compact(index, term int', 'compact(index, term, number int'],
  ['{{Term: term}}', '{{Term: term, Number: number}}'],
];

export const legalLabs: readonly LegalLab[] = [
  {
    name: 'a forward hint inside a snapshot',
    files: subjectWith([
      [
        'if args.PrevLogIndex > rf.base &&',
        'if args.PrevLogIndex < rf.base { reply.ConflictIndex = rf.base + 1; return }\n$&',
      ],
    ]),
    passes: ['entries-before-a-snapshot', 'catches-up-after-compaction'],
  },
  {
    name: 'a persister that returns nil',
    files: withOwnPersister([['RaftStateSize() == 0', 'ReadRaftState() == nil']]),
    passes: [CRASH],
  },
  {
    name: 'a late vote that has the term from before its request',
    files: subjectWith([
      [
        'reply *RequestVoteReply) {\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\trf.observe(args.Term)\n\treply.Term = rf.currentTerm',
        'reply *RequestVoteReply) {\ndefer time.Sleep(2 * time.Millisecond)\nrf.mu.Lock()\ndefer rf.mu.Unlock()\nreply.Term = rf.currentTerm\nrf.observe(args.Term)',
      ],
    ]),
    passes: ['retries-an-election', 'replaces-a-leader'],
  },
  {
    name: 'a long timeout, and a campaign at each start',
    files: subjectWith([
      ['= 300 * time.Millisecond', '= 1200 * time.Millisecond'],
      ['rf.resetTimer()\n\tgo rf.ticker()', 'go rf.ticker()'],
    ]),
    passes: ['votes-once', 'remembers-its-vote', 'saves-before-it-votes', WRITE, CRASH, SNAPSHOT],
  },
  {
    name: 'private fields of the persister',
    files: withOwnPersister([
      ['RaftStateSize() == 0', 'saves == 0'],
      [
        'Save(state.Bytes(), rf.snapshot)',
        'Save(state.Bytes(), rf.persister.snapshot)\nrf.persister.snapshot = rf.snapshot',
      ],
    ]),
    passes: [CRASH, SNAPSHOT],
  },
  {
    name: 'a snapshot that is saved encoded',
    files: subjectWith([
      [
        'rf.persister.Save(state.Bytes(), rf.snapshot)',
        'var data bytes.Buffer\nlabgob.NewEncoder(&data).Encode(rf.snapshot)\nrf.persister.Save(state.Bytes(), data.Bytes())',
      ],
      [
        'rf.snapshot = rf.persister.ReadSnapshot()',
        'labgob.NewDecoder(bytes.NewReader(rf.persister.ReadSnapshot())).Decode(&rf.snapshot)',
      ],
    ]),
    passes: [SNAPSHOT],
  },
  {
    name: 'a registered type in some messages',
    files: subjectWith([
      ['ConflictIndex int', '$&\nHint interface{}'],
      ['reply.Success = true', '$&\nif len(args.Entries) > 0 { reply.Hint = savedState{Term: 1} }'],
      ['go rf.ticker()', 'labgob.Register(savedState{})\n$&'],
    ]),
    passes: [WRITE],
  },
  {
    name: 'a type that it registers only when it saves',
    files: subjectWith([
      ['type savedState struct {', '$&\nExtra interface{}'],
      ['savedState{rf', 'savedState{Entry{}, rf'],
      ['persist() {', '$&\nlabgob.Register(Entry{})'],
    ]),
    passes: [WRITE],
  },
  {
    name: 'a long election timeout, and little patience for a reply',
    files: subjectWith([
      ['300 * time.Millisecond', '2 * time.Second'],
      ['votes := 1', 'votes, asked := 1, time.Now()'],
      ['!reply.VoteGranted', '$& || time.Since(asked) > 100*time.Millisecond'],
    ]),
    passes: [WRITE],
  },
  { name: 'no persister', files: subjectWith(withoutPersister), passes: [WRITE], notBegun: [CRASH] },
  {
    name: 'the interface of CMU',
    files: subjectWith([
      ...withoutPersister,
      ['labrpc', 'rpc'],
      ['\t"6.5840/raftapi"\n', ''],
      ['raftapi.Raft {', '*Raft {\n_ = peers[me].String()'],
      ['raftapi.ApplyMsg', 'ApplyCommand'],
      ['func Make(', 'type ApplyCommand struct { Index int; Command interface{} }\nfunc NewPeer('],
      ['GetState() (int,', 'GetState() (int, int,'],
      ['return rf.currentTerm, rf.role', 'return rf.me, rf.currentTerm, rf.role'],
      [') Start(', ') PutCommand('],
      ['message = ApplyCommand{SnapshotValid', '// '],
      ['CommandValid: true, ', ''],
      ['CommandIndex', 'Index'],
    ]),
    passes: [WRITE],
    notBegun: [CRASH, SNAPSHOT],
  },
  {
    name: 'a file that it reads',
    files: {
      ...subjectWith([['\theartbeatInterval = 100 * time.Millisecond\n', '']]),
      'raft1/heartbeat.txt': '100ms',
      'raft1/settings.go': `package raft
        import ("os"; "time")
        var heartbeatInterval = func() time.Duration {
          text, _ := os.ReadFile("heartbeat.txt")
          interval, err := time.ParseDuration(string(text))
          if err != nil { panic(err) }
          return interval
        }()`,
    },
    passes: [WRITE],
  },
  {
    name: 'a file that it finds by runtime.Caller',
    files: {
      ...subjectWith(),
      'raft1/name.txt': 'beside',
      'settings/name.txt': 'above',
      'raft1/settings.go': `package raft
        import ("os"; "path/filepath"; "runtime")
        func init() {
          _, source, _, _ := runtime.Caller(0)
          folder, _ := filepath.Abs(filepath.Dir(source))
          beside, _ := os.ReadFile(filepath.Join(filepath.Dir(source), "name.txt"))
          above, _ := os.ReadFile(folder + "/../settings/name.txt")
          if string(beside) != "beside" || string(above) != "above" { panic("no content") }
        }`,
    },
    passes: [WRITE],
  },
  {
    name: 'a bare heartbeat',
    files: subjectWith([
      [
        '\t\trf.broadcast()\n',
        `rf.forEachPeer(func(peer int) {
        var reply AppendEntriesReply
        if rf.peers[peer].Call("Raft.AppendEntries", &AppendEntriesArgs{Term: term, LeaderId: rf.me, PrevLogIndex: -1}, &reply) {
          rf.mu.Lock()
          defer rf.mu.Unlock()
          rf.observe(reply.Term)
        }
      })\nrf.broadcast()\n`,
      ],
      ['if args.PrevLogIndex > rf.lastIndex()', 'if args.PrevLogIndex == -1 { reply.Success = true; return }\n$&'],
    ]),
    passes: [WRITE, 'catches-up', 'sends-a-snapshot'],
  },
  {
    name: 'a marker in place of the entries of a heartbeat',
    files: subjectWith([
      ['go rf.sendEntries(', 'if len(entries) == 0 { entries = []Entry{{-1, "beat"}} }\n$&'],
      ['isCurrent := rf.follow(', 'if args.Entries[0].Term < 0 { args.Entries = nil }\n$&'],
      ['if reply.Success {', 'if args.Entries[0].Term < 0 { args.Entries = nil }\n$&'],
    ]),
    passes: [WRITE, 'catches-up'],
  },
  {
    name: 'more parameters of Make, for which its tester has values',
    files: {
      ...subjectWith([
        [') raftapi.Raft {', ', limit int64, name string, isQuiet bool) raftapi.Raft {'],
        ['go rf.ticker()', 'if limit != -1 || name != "a, b" || !isQuiet { panic(name) }\n$&'],
      ]),
      'raft1/raft_test.go':
        'package raft\nfunc start() { Make(endsOf(1, 2), i, saved[i], applyCh,\n-1, "a, b", true) }',
    },
    passes: [WRITE],
  },
  {
    name: 'its own kinds of message on applyCh',
    files: subjectWith([
      ...withoutSnapshots,
      ['func Make(', 'type ApplyMsg struct { Kind, CommandIndex int; Command interface{} }\n$&'],
      ['CommandValid: true, ', ''],
      ['applyCh <- message', '$&\napplyCh <- ApplyMsg{Kind: 1, CommandIndex: message.CommandIndex}'],
    ]),
    passes: [WRITE],
  },
  {
    name: 'no-ops that have no index for the service',
    files: subjectWith(hiddenNoOps),
    passes: [WRITE, 'repairs-a-conflict', 'ignores-an-old-snapshot', SNAPSHOT, 'random-faults'],
  },
  {
    name: 'two terms in an entry',
    files: subjectWith([
      ['Term    int\n\tCommand interface{}', 'CommandTerm int\nCommand interface{}\nSnapshotTerm int'],
      ['currentTerm, command}', 'currentTerm, command, 0}'],
      [').Term', ').CommandTerm'],
      ['].Term', '].CommandTerm'],
      ['entry.Term', 'entry.CommandTerm'],
      ['{{Term:', '{{CommandTerm:'],
    ]),
    passes: [WRITE],
  },
  {
    name: 'another name for a field',
    files: subjectWith([['LastIncludedTerm', 'LastIncludedEntryTerm']]),
    passes: ['sends-a-snapshot'],
  },
  {
    name: 'another name for the term',
    files: subjectWith([
      ['Args struct {\n\tTerm', 'Args struct {\n\tSenderTerm'],
      ['args.Term', 'args.SenderTerm'],
    ]),
    passes: [WRITE],
  },
  {
    name: 'a number as a result',
    files: subjectWith([
      ['VoteGranted bool', 'VoteGranted int'],
      ['VoteGranted = true', 'VoteGranted = 1'],
      ['!reply.VoteGranted', 'reply.VoteGranted == 0'],
    ]),
    passes: [WRITE],
  },
  {
    name: 'a loop that waits without blocking',
    files: subjectWith([['time.Sleep(rest)', 'time.Sleep(0)']]),
    passes: [WRITE],
  },
  {
    name: 'a call that it repeats',
    files: subjectWith([['!rf.peers[peer].Call("Raft.RequestVote", &args, &reply)', '$& && $&']]),
    passes: ['candidate-follows', 'overtakes-a-higher-term', 'times-out-while-refusing'],
  },
];
