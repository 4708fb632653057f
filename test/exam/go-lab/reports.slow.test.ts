import { basename } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { examine, type Outcome } from '../../../src/exam/core/exam.ts';
import type { ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import { countingClock, type Edits, outcomesOf } from '../subjects.ts';
import { failureOf, storyOf, untrueSteps } from '../untrue-steps.ts';
import { type Files, hasGo, NO_GO, placeOf, subjectWith } from './labs.ts';
import { loadLab } from './load-lab.ts';
import { asIn2021 } from './slow-service.ts';

beforeEach(({ skip }) => skip(!hasGo(), NO_GO));

async function outcomeOf(files: Files, check: string, budgetMs = 200): Promise<Outcome | undefined> {
  return outcomesOf(await loadLab(files), { checks: [check], budgetMs }, countingClock())[check];
}

interface Report {
  readonly name: string;
  readonly scenario: string;
  readonly rule: ExamRuleId;
  readonly edits: Edits;
  /** The heading has the line of this text, or no line. */
  readonly at?: string;
  readonly cause?: RegExp;
  readonly story: RegExp;
  readonly budgetMs?: number;
}

const emptiesLog: Edits[number] = ['rf.compact(args.LastIncludedIndex,', 'rf.log = rf.log[:1]\n$&'];

const skipsEntries: Edits[number] = [
  'for place, entry :=',
  'if args.PrevLogIndex <= rf.base && rf.base > 0 && args.PrevLogIndex+len(args.Entries) < rf.lastIndex() { reply.Success = true; return }\n$&',
];

const reports: readonly Report[] = [
  {
    name: 'entries that are acknowledged and not stored',
    scenario: 'repairs-a-conflict-after-compaction',
    rule: 'keeps-conflict',
    edits: [skipsEntries],
    at: ') AppendEntries(',
    story:
      /^(?![^]*(?:lost|n1 drops))[^]*\nn1 acknowledges entry \d+ of term \d without storing it\.\n(?![^]*without storing)/,
    cause: /success before it has stored/,
    budgetMs: -1,
  },
  {
    name: 'a saved snapshot that a late call replaces',
    scenario: 'ignores-a-late-snapshot-call',
    rule: 'snapshot-erased',
    edits: [['rf.at(index).Term, snapshot)\n\t}', '$& else { rf.snapshot = snapshot; rf.persist() }']],
    at: ') Snapshot(',
    story:
      /^(?![^]*(?:not saved|n3 stores entries 2))[^]*\nn3 replaces its saved snapshot up to entry \d with an older one/,
    cause: /late call of Snapshot/,
    budgetMs: -1,
  },
  {
    name: 'an applier that gives up a send',
    scenario: 'waits-for-its-service',
    rule: 'applies-out-of-order',
    edits: [['applyCh <- message', 'select {\ncase $&:\ncase <-time.After(40 * time.Millisecond):\n}']],
    story: /is held[^]*its service has not got entry/,
    cause: /busy service/,
    budgetMs: -1,
  },
  {
    name: 'a leader that leaves out the first of several entries',
    scenario: 'catches-up',
    rule: 'wrong-previous-entry',
    edits: [['go rf.sendEntries(', 'if len(entries) > 1 { entries = entries[1:] }\n$&']],
    at: 'go rf.sendEntries(',
    story: /sends "x=\d+" as entry \d+, but that is entry \d+ of its log/,
    cause: /slice of the log/,
    budgetMs: -1,
  },
  ...[0, 5].map((first): Report => ({
    name: `entries that are numbered from ${first}`,
    scenario: 'keeps-entries-after-a-snapshot',
    rule: 'snapshot-drops-entries',
    edits: [
      emptiesLog,
      ['\tCommand interface{}', '$&\nIndex int'],
      ['Entry{rf.currentTerm, command', `$&, rf.lastIndex() + ${first}`],
    ],
    at: ') InstallSnapshot(',
    story: /^(?![^]*n[12] drops)[^]*n1 (?:appends|sends) entry 2 of/,
  })),
  ...['', 'time.Sleep(time.Millisecond)'].map((pause): Report => ({
    name: `entries that CondInstallSnapshot drops ${pause === '' ? 'at once' : 'later'}`,
    scenario: 'keeps-entries-after-a-snapshot',
    rule: 'snapshot-drops-entries',
    edits: [
      ...asIn2021,
      ['rf.compact(index, term, data)', 'rf.log = rf.log[:1]\n$&'],
      ['rf.applyCh <-', `${pause}\n$&`],
    ],
    at: ') CondInstallSnapshot(',
    story: /drops entr/,
    budgetMs: -1,
  })),
  {
    name: 'entries that InstallSnapshot drops before a CondInstallSnapshot that only agrees',
    scenario: 'keeps-entries-after-a-snapshot',
    rule: 'snapshot-drops-entries',
    edits: [emptiesLog, ['func Make(', 'func (*Raft) CondInstallSnapshot(int, int, []byte) bool { return true }\n$&']],
    at: ') InstallSnapshot(',
    story: /drops entr/,
    budgetMs: -1,
  },
  {
    name: 'a handler that is a stub',
    scenario: 'keeps-entries-after-a-snapshot',
    rule: 'snapshot-drops-entries',
    edits: [
      emptiesLog,
      [
        'reply *InstallSnapshotReply) {',
        '$&\ndone := make(chan bool)\ngo func() { rf.install(args, reply); done <- true }()\n<-done\n}\nfunc (rf *Raft) install(args *InstallSnapshotArgs, $&',
      ],
    ],
    at: ') install(',
    story: /gets InstallSnapshot from n1, the node's state goes wrong/,
  },
  {
    name: 'a late entry that is appended again',
    scenario: 'keeps-entries-that-agree',
    rule: 'appends-wrongly',
    edits: [
      [
        'for place, entry :=',
        'if args.PrevLogIndex+len(args.Entries) < rf.lastIndex() { rf.log = append(rf.log, args.Entries...) }\n$&',
      ],
    ],
    at: ') AppendEntries(',
    story: /late\.\nWhen n\d gets AppendEntries from n\d, the node's state goes wrong/,
  },
  {
    name: 'a follower that refuses what follows its snapshot',
    scenario: 'sends-a-snapshot',
    rule: 'refuses-matching-entries',
    edits: [
      [
        'if args.PrevLogIndex > rf.base &&',
        'if args.PrevLogIndex == rf.base && args.PrevLogTerm != 0 { reply.ConflictIndex = rf.base; return }\n$&',
      ],
      ['rf.confirm(peer, args.LastIncludedIndex)', '$&\nrf.nextIndex[peer] = rf.matchIndex[peer] + 1'],
    ],
    at: ') AppendEntries(',
    story: /(n\d) gets InstallSnapshot[^]*\1 refuses AppendEntries from/,
  },
  {
    name: 'a held message whose receiver changes while the run is shrunk',
    scenario: 'ignores-an-applied-snapshot',
    rule: 'snapshot-goes-back',
    edits: [
      [
        'go rf.ticker()',
        'rf.deadline = time.Now().Add(electionTimeout + time.Duration(me%2*250+me)*time.Millisecond)\n$&',
      ],
      [
        'args.LastIncludedIndex > rf.commitIndex {',
        'args.LastIncludedIndex > rf.base {\nrf.lastApplied = 0\nrf.committed.Signal()',
      ],
    ],
    at: ') InstallSnapshot(',
    story: /holds back InstallSnapshot from n\d to (n\d)[^]*\1 gets InstallSnapshot/,
    budgetMs: 2_000,
  },
  {
    name: 'a panic in an accessor',
    scenario: 'entries-before-a-snapshot',
    rule: 'program-fails',
    edits: [['args.PrevLogIndex > rf.base && ', '']],
    at: 'rf.at(args.PrevLogIndex).Term',
    story: /panics .*raft\.go:\d+, called at .*replication\.go/,
  },
];

it.each(reports)(
  'gives the rule, the line and true steps for $name',
  async ({ scenario, rule, edits, at, story, cause = /./, budgetMs }) => {
    const files = subjectWith(edits);
    const failure = failureOf(await outcomeOf(files, scenario, budgetMs));
    expect([failure.rule, failure.clues?.place]).toEqual([rule, at && basename(placeOf(files, at))]);
    expect(failure.cause).toMatch(cause);
    expect(storyOf(failure)).toMatch(story);
    expect(untrueSteps(failure)).toEqual([]);
    expect(failure.prints.map(({ text }) => text)).toEqual((failure.clues?.stack ?? []).map((call) => `in ${call}`));
  },
);

it('warns of a RequestVote that returns before it sets the term of its reply', async () => {
  const files = subjectWith([['rf.observe(args.Term)', 'if args.Term < rf.currentTerm { return }\n$&']]);
  const checks = ['ignores-a-late-vote-refusal', 'refuses-an-old-candidate'];
  const options = { seed: 1, mapping: {}, checks, randomRuns: 1, budgetMs: -1, explained: [] };
  const events = [...examine(await loadLab(files), options, () => 0)];
  const rule = 'refusal-lacks-term';
  expect(events.filter(({ type }) => type === 'result')).toMatchObject([
    { outcome: { why: 'not-applicable' }, otherWarnings: [{ rule }] },
    { outcome: { type: 'warned', rule, clues: { place: basename(placeOf(files, ') RequestVote(')) } } },
  ]);
});

it('says that it cannot ask for a snapshot if the lab has its own interface', async () => {
  const files = subjectWith([
    ['raftapi.Raft', '*Raft'],
    [') Snapshot(', ') Compact('],
  ]);
  const outcome = await outcomeOf(files, 'sends-a-snapshot');
  expect(outcome).toMatchObject({ why: 'not-applicable' });
  expect(JSON.stringify(outcome)).toContain('only the interface since 2021');
});
