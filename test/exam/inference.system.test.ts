import { describe, expect, it } from 'vitest';
import type { Mapping } from '../../src/exam/core/program/dialect.ts';
import { examRules, type ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { studyProgram } from '../../src/exam/core/study.ts';
import { scaled } from '../support/scale.ts';
import { edited, type Edits, listOf, outcomesOf, programOf, withoutState } from './subjects.ts';
import { noOp, preVote, translated, variations } from './variations.ts';

const explained = Object.keys(examRules) as ExamRuleId[];
const checks = [
  'votes-once',
  'refuses-an-old-leader',
  'refuses-an-older-log',
  'repairs-a-conflict',
  'sends-a-snapshot',
];

const study = (edits: Edits, mapping: Mapping = {}) => studyProgram(programOf(edited(edits)), mapping);

function expectFullPass(edits: Edits): void {
  const outcomes = outcomesOf(programOf(edited(edits)), {
    checks: [...checks, 'random-faults'],
    randomRuns: scaled(10),
    explained,
  });
  expect(listOf(outcomes, 'failed')).toEqual([]);
  expect(listOf(outcomes, 'passed')).toEqual([...checks, 'random-faults']);
}

/** Replaces names of fields and of types at any depth of the messages. */
function renaming(names: Record<string, string>): Edits {
  const replace = (table: Record<string, string>): string =>
    `(message) => JSON.parse(JSON.stringify(message).replace(/"(\\w+)"/g, (all, name) => '"' + (${JSON.stringify(table)}[name] ?? name) + '"'))`;
  return translated(
    replace(names),
    replace(Object.fromEntries(Object.entries(names).map(([ours, own]) => [own, ours]))),
  );
}

const meaningless = Object.fromEntries(
  `term lastLogIndex lastLogTerm voteGranted prevLogIndex prevLogTerm entries leaderCommit success matchIndex retryIndex command data
  lastIncludedIndex lastIncludedTerm RequestVote RequestVoteReply AppendEntries AppendEntriesReply InstallSnapshot PreVote PreVoteReply`
    .split(/\s+/)
    .map((name, place) => [name, `f${place}`]),
);

const coded = (field: string, yes: unknown, no: unknown): Edits =>
  translated(
    `(message) => '${field}' in message ? { ...message, ${field}: message.${field} ? ${JSON.stringify(yes)} : ${JSON.stringify(no)} } : message`,
    `(message) => ({ ...message, ${field}: message.${field} === ${JSON.stringify(yes)} })`,
  );

describe('The exam recognises fields by their values', () => {
  it.each([
    ['term', 'epoch'],
    ['voteGranted', 'vote'],
    ['entries', 'newEntries'],
    ['prevLogIndex', 'prefixLen'],
    ['prevLogTerm', 'prefixTerm'],
    ['leaderCommit', 'commitLength'],
    ['success', 'ok'],
    ['lastLogIndex', 'logLength'],
    ['lastIncludedIndex', 'upTo'],
  ])('and says that it takes %s from %s', (name, own) => {
    const { notes, gap } = study(renaming({ [name]: own }));
    expect(gap).toBeUndefined();
    expect(notes).toEqual([expect.stringContaining(`Inferred from the messages: ${own} is ${name}`)]);
  });

  it.each<[string, Edits]>([
    ['no name means anything', renaming(meaningless)],
    ['no name means anything, and the node reports no state', [...renaming(meaningless), ...withoutState]],
    ['no name means anything, and the leader adds a no-op', [...renaming(meaningless), ...noOp]],
    ['no name means anything, and the node asks for pre-votes', [...preVote, ...renaming(meaningless)]],
    [
      'a name of the paper has another job',
      translated(
        '(m) => m.entries ? { ...m, prevLogIndex: 7, after: m.prevLogIndex } : m',
        '(m) => ({ ...m, prevLogIndex: m.after })',
      ),
    ],
    [
      'terms and commands are two lists',
      translated(
        '(m) => ({ ...m, entries: m.entries?.map((e) => e.command), terms: m.entries?.map((e) => e.term) })',
        '(m) => ({ ...m, entries: m.entries?.map((command, at) => ({ command, term: m.terms[at] })) })',
      ),
    ],
    ['0 means yes', coded('voteGranted', 0, 2)],
    ['a result is a string', coded('success', 'OK', 'ErrConflict')],
  ])('if %s', (_, edits) => expectFullPass(edits));

  it.each(variations.filter(({ name }) => !name.includes('names')))(
    'and infers nothing from the usual names: $name',
    ({ edits }) => {
      const { notes, gap } = study(edits);
      expect({ notes, gap }).toEqual({ notes: [], gap: undefined });
    },
  );

  it('unless a mapping file names them', () => {
    const edits = renaming({ prevLogIndex: 'a', leaderCommit: 'b' });
    expect(study(edits, { fields: { prevLogIndex: 'b', leaderCommit: 'a' } }).notes).toEqual([]);
  });
});

describe('A first entry that all nodes share', () => {
  const shared: Edits = [
    ['currentTerm = 0;', 'currentTerm = 1;'],
    ['log: Entry[] = [];', "log = [{ term: 1, command: 'members' }];"],
  ];

  it.each([[[]], [withoutState]])('is legal', (edits) => {
    expectFullPass([...shared, ...edits]);
    expect(study([...shared, ...edits]).notes).toEqual([expect.stringContaining('1 shared entry')]);
  });
});

it.each([-1, 0])('accepts a bare heartbeat with prevLogIndex %i', (index) => {
  expectFullPass([
    [
      'this.host.setTimer(HEARTBEAT_MS);',
      `for (const peer of this.host.peers) this.host.send(peer, { type: 'AppendEntries', term: this.currentTerm, prevLogIndex: ${index}, prevLogTerm: 0, entries: [], leaderCommit: 0 });
      this.host.setTimer(HEARTBEAT_MS);`,
    ],
  ]);
});

it('infers a role that is reported as a number, and says so', () => {
  const edits: Edits = [['return { currentTerm, role,', 'return { currentTerm, role: role.length,']];
  expectFullPass(edits);
  expect(study(edits).notes).toEqual([expect.stringContaining('The role is inferred')]);
});

it.each([
  '{ lastIndex: snapshot.index, lastTerm: snapshot.term }',
  '{ index: snapshot.index, epoch: snapshot.term }',
  'snapshot.data',
])('does not judge a reported log whose snapshot is reported as %s', (form) =>
  expectFullPass([['commitIndex, log, snapshot };', `commitIndex, log, snapshot: ${form} };`]]),
);

it('reads names of any alphabet in a mapping file', () => {
  const fields = { prevLogIndex: '前索引', prevLogTerm: '前任期' };
  const source = edited([])
    .replaceAll('prevLogIndex', fields.prevLogIndex)
    .replaceAll('prevLogTerm', fields.prevLogTerm);
  expect(studyProgram(programOf(source), { fields }).gap).toBeUndefined();
});

it.each([
  ['-1, and the first entry is 1', 'index || -1', 'Math.max(index, 0)'],
  ['0, and the first entry is 0 too', 'Math.max(index - 1, 0)', 'term === 0 ? 0 : index + 1'],
])('reads the indexes if an empty log ends at %s', (_, outward, inward) => {
  const changing = (change: string): string => `(message) => {
    const place = 'prevLogIndex' in message ? 'prevLog' : 'lastLog';
    const [index, term] = [message[place + 'Index'], message[place + 'Term']];
    return index === undefined ? message : { ...message, [place + 'Index']: ${change} };
  }`;
  expectFullPass([...translated(changing(outward), changing(inward)), ...withoutState]);
});

it.each<[string, Edits]>([
  ['swapped arguments', [['[this.lastIndex(), this.lastTerm()]', '[this.lastTerm(), this.lastIndex()]']]],
  ['a wrong index after a snapshot', [['apply(this.lastApplied,', 'apply(this.lastApplied + this.snapshot.index,']]],
])('does not take a mistake for a way to write messages: %s', (_, edits) => {
  const { notes, gap } = study(edits);
  expect({ notes, gap }).toEqual({ notes: [], gap: undefined });
});

it.each<[string, Edits]>([
  [
    'success',
    translated(
      '({ success, ...m }) => success === false ? { ...m, matchIndex: -1 } : m',
      '(m) => ({ ...m, success: m.matchIndex >= 0 })',
    ),
  ],
  [
    'voteGranted',
    translated(
      '({ voteGranted, ...m }) => voteGranted === undefined ? m : { ...m, choice: this.votedFor }',
      '(m) => ({ ...m, voteGranted: m.choice === this.host.id })',
    ),
  ],
])('does not guess if no single value means %s', (field, edits) => {
  const { notes, gap } = study(edits);
  expect(notes).toEqual([]);
  expect(gap?.reason).toContain(`has no ${field}.`);
});

it('reports an error that only the probe meets', () => {
  const edits: Edits = [
    ['if (index <= this.snapshot.index) return;', "if (this.role !== 'leader') throw new Error('follower');"],
  ];
  const outcomes = outcomesOf(programOf(edited(edits)), { checks: ['votes-once'], explained });
  expect(outcomes['votes-once']).toMatchObject({ rule: 'program-fails' });
});
