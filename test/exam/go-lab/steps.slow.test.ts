import { basename } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import {
  type Answer,
  type Program,
  ProgramError,
  readAnswer,
  StandInError,
} from '../../../src/exam/core/program/protocol.ts';
import { type Files, hasGo, NO_GO, placeOf, subjectWith } from './labs.ts';
import { loadLab } from './load-lab.ts';

beforeEach(({ skip }) => skip(!hasGo(), NO_GO));

const nodes = ['n1', 'n2'] as const;

/** n1 wins an election, and gets a write. */
function play(program: Program, shouldLocate = false): Record<'ask' | 'vote' | 'win' | 'write', Answer> {
  const step = (node: 'n1' | 'n2', input: object): Answer =>
    readAnswer(program.step(node, JSON.stringify({ now: 1_000, ...input }), shouldLocate).answer, nodes);
  const bodyOf = ({ effects }: Answer): unknown => effects.find((effect) => effect.type === 'send')?.body;
  for (const id of nodes) step(id, { now: id === 'n1' ? 0 : 1_000, start: { id, nodes, seed: 1, disk: null } });
  const ask = step('n1', { wake: true });
  const vote = step('n2', { message: { from: 'n1', body: bodyOf(ask) } });
  const win = step('n1', { message: { from: 'n2', body: bodyOf(vote) } });
  return { ask, vote, win, write: step('n1', { propose: 'x=1' }) };
}

it('reports the results of Start, each flaw of the encoding once, and their places', async () => {
  const files = subjectWith([
    ['VoteGranted bool', 'VoteGranted, isSure, isUnused bool\nAt time.Time'],
    ['reply.VoteGranted = true', 'reply.VoteGranted, reply.isSure, reply.At = true, true, time.Now()'],
    ['var reply RequestVoteReply', 'reply := RequestVoteReply{Term: -1}'],
    ['Term, Vote, Base int', 'term, Vote, Base int'],
    ['saved.Term', 'saved.term'],
  ]);
  const at = (text: string): string => basename(placeOf(files, text));
  const { ask, vote, win, write } = play(await loadLab(files), true);
  const [call, handler] = [at('&args, &reply) {'), at(') RequestVote(')];
  expect(ask.effects).toMatchObject([
    { flaw: 'unexported-field', field: 'savedState.term', at: at('NewEncoder') },
    { type: 'save', at: at('.Save(') },
    { type: 'send', at: call },
  ]);
  expect(vote.effects.slice(3)).toMatchObject([{ field: 'RequestVoteReply.isSure' }, { type: 'send', at: handler }]);
  expect(win.effects[0]).toMatchObject({ flaw: 'reused-reply', field: 'RequestVoteReply.Term' });
  expect(write.effects[1]).toMatchObject({ type: 'proposed', command: 'x=1', index: 1, term: 1, isLeader: true });
  expect([vote.at, win.at, write.at]).toEqual([handler, call, at(') Start(')]);
});

/** The subject, whose Make runs this code. */
function running(code: string, imports = ''): Files {
  return {
    ...subjectWith([['go rf.ticker()', 'prepare()\ngo rf.ticker()']]),
    'raft1/prepare.go': `package raft\nimport (${imports})\nfunc prepare() { ${code} }\n`,
  };
}

const start = JSON.stringify({ now: 0, start: { id: 'n1', nodes, seed: 1, disk: null } });

it('names the caller of a wrapper, and changes no choice of select for that', async () => {
  const files = subjectWith([
    ['rf.peers[peer].Call("Raft.RequestVote",', 'rf.ask(peer,'],
    [
      'const nobody',
      'func (rf *Raft) ask(peer int, args, reply any) bool {\nok := rf.peers[peer].Call("Raft.RequestVote", args, reply)\nreturn ok\n}\n$&',
    ],
    [
      'rf.role = leader',
      '$&\nc := make(chan int)\nclose(c)\nfor i := 0; i < 30; i++ { select { case <-c: tester.AnnotateInfo("a", ""); case <-c: tester.AnnotateInfo("b", "") } }',
    ],
    ['"math/rand"', '$&\n"6.5840/tester1"'],
  ]);
  const program = await loadLab(files);
  const located = play(program, true);
  expect(located.ask.effects.at(-1)?.at).toBe(basename(placeOf(files, 'rf.ask(')));
  expect(located.write.at).toBeDefined();
  expect(JSON.stringify(located, (name, value: unknown) => (name === 'at' ? undefined : value))).toBe(
    JSON.stringify(play(program)),
  );
});

it('gives a node no second snapshot of the same entry, as in the course', async () => {
  const program = await loadLab(
    subjectWith([
      ['if index > rf.base {', 'tester.AnnotateInfo("", "")\nif false {'],
      ['type InstallSnapshotArgs', 'import "6.5840/tester1"\n$&'],
    ]),
  );
  const callsFor = (index: number): number => {
    const input = JSON.stringify({ now: 0, snapshot: { index, data: `x=1 after entry ${index}` } });
    return readAnswer(program.step('n1', input).answer, nodes).effects.length;
  };
  program.step('n1', start);
  expect([1, 1, 2].map(callsFor)).toEqual([1, 0, 1]);
});

it('says that a send on applyCh in Make never ends', async () => {
  const files = subjectWith([['go rf.ticker()', 'applyCh <- raftapi.ApplyMsg{}']]);
  const program = await loadLab(files);
  program.step('n1', start);
  const { state } = readAnswer(program.step('n1', '{"now":50,"wake":true}').answer, nodes);
  expect(state?.['waits']).toContain('reads applyCh only after Make has returned');
  expect(state?.['waitsAt']).toBe(basename(placeOf(files, 'applyCh <- raftapi')));
});

it.each<[string, Files]>([
  ['parameter 5 of Make', subjectWith([[') raftapi.Raft {', ', name string) raftapi.Raft {']])],
  [
    'cannot call Start',
    subjectWith([
      ['raftapi.Raft', '*Raft'],
      [') Start(', ') Submit('],
    ]),
  ],
  ['expects numbers', subjectWith([['currentTerm, command}', 'currentTerm, command.(int)}']])],
  ['operating system', running('if _, _, err := os.Pipe(); err != nil { panic(err) }', '"os"')],
  ['no file /absent.txt', running('if _, err := os.Open("/absent.txt"); err != nil { panic(err) }', '"os"')],
  ['too large', { ...running('os.Open("big")', '"os"'), 'raft1/big': 'x'.repeat(300_000) }],
  [
    'not registered since its start',
    running(
      `var saved bytes.Buffer
      var value any = Entry{}
      labgob.RegisterName("new", value)
      labgob.NewEncoder(&saved).Encode(&value)
      labgob.NewDecoder(bytes.NewReader(bytes.ReplaceAll(saved.Bytes(), []byte("new"), []byte("old")))).Decode(&value)`,
      '"bytes"; "6.5840/labgob"',
    ),
  ],
  ['own Go code', running('bridge.Unpack("?")', '"6.5840/whitewater/bridge"')],
])('does not blame the person for a limit of the exam: %s', async (words, files) => {
  const program = await loadLab(files);
  expect(() => play(program)).toThrow(StandInError);
  expect(() => play(program)).toThrow(words);
});

it.each<[string, Files]>([
  ['no exported method Vote', subjectWith([['Raft.RequestVote', 'Raft.Vote']])],
  ['without a pause', subjectWith([['go rf.ticker()', 'for i := 0; ; i++ { persister.Save(nil, nil) }']])],
  ['index out of range', running('text, _ := os.ReadFile("absent"); _ = []int{}[len(text)]', '"os"')],
  ['panics with "during a print"', running('go func() { panic("during a print") }(); fmt.Println("a")', '"fmt"')],
])('blames the person for a mistake that a stand-in meets: %s', async (words, files) => {
  const program = await loadLab(files);
  expect(() => play(program)).toThrow(ProgramError);
  expect(() => play(program)).toThrow(words);
});

const moved = (files: Files, from: string, to: string): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [path.replace(from, to), text]));

it.each<[string, Files]>([
  [
    'annotations of 2026',
    running(
      'tester.AnnotatePoint("", "", ""); tester.AnnotateInfoInterval(tester.GetAnnotatorTimestamp(), "", ""); _ = SnapShotInterval',
      '"6.5840/tester1"',
    ),
  ],
  [
    'helpers of the tester',
    {
      ...running('_ = twice(new(Raft).size())'),
      'raft1/config.go':
        'package raft\nimport "6.5840/labrpc"\nimport "strings"\nfunc make_config() { labrpc.MakeNetwork() }\nfunc twice(n int) string { return strings.Repeat("}", n*two) }',
      'raft1/raft_test.go':
        'package raft\nimport "testing"\nconst (\none = 1\ntwo = 2\n)\nfunc (*Raft) size() int { return one }\nfunc TestIt(t *testing.T) { make_config() }',
    },
  ],
  [
    'a log file, settings and flags',
    {
      ...running(
        `must := func(_ any, err error) { if err != nil { panic(err) } }
      must(0, os.RemoveAll("logs")); must(0, os.MkdirAll("logs/a", 0755)); must(os.Create("logs/a/b")); must(0, os.RemoveAll("logs"))
      must(os.Getwd()); must(os.ReadDir(".")); must(os.ReadFile("../settings/raft.json")); testing.Verbose()`,
        '"os"; "testing"',
      ),
      'settings/raft.json': '{}',
    },
  ],
  [
    'an embedded file',
    {
      ...subjectWith(),
      'raft1/a.txt': 'a',
      'raft1/a.go': 'package raft\nimport _ "embed"\n//go:embed a.txt\nvar a string',
    },
  ],
  [
    'go-deadlock and a vendored module',
    {
      ...running('new(deadlock.Mutex).Lock(); tool.Run()', '"github.com/sasha-s/go-deadlock"; "example.com/tool"'),
      'vendor/example.com/tool/tool.go': 'package tool\nfunc Run() {}',
    },
  ],
  ['a go.mod that is too new', { ...subjectWith(), 'go.mod': 'module 6.5840\ngo 1.99.1\n' }],
  ['a go.mod that is too old', { ...running('for range 3 {}'), 'go.mod': 'module 6.5840\ngo 1.15\n' }],
  ['a nested package', moved(subjectWith([['6.5840/lab', '6.5840/lib/lab']]), 'raft1', 'app/internal/consensus')],
  ['the package at the top', moved(subjectWith(), 'raft1/', '')],
  ['another year beside src', { ...moved(subjectWith(), '', 'src/'), ...moved(running('broken'), '', '2021/src/') }],
  ['a copy of the package', { ...subjectWith(), ...moved(running('broken'), 'raft1', 'raft_old') }],
  [
    'files from Windows',
    subjectWith([
      ['\n', '\r\n'],
      ['// Package raft', '\uFEFF$&'],
    ]),
  ],
])('runs a repository with %s', async (_name, files) => {
  expect(play(await loadLab(files)).write.effects).toMatchObject([
    { type: 'save' },
    { isLeader: true },
    { type: 'send' },
  ]);
});

it('names a module that is not downloaded', async () => {
  await expect(loadLab(running('tool.Run()', '"example.com/tool"'))).rejects.toThrow('It needs example.com/tool');
});
