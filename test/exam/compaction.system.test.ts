import { describe, expect, it } from 'vitest';
import { examRules, type ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { edited, type Edits, outcomesOf, programOf, withoutState } from './subjects.ts';

/** No failure is shrunk. */
const explained = Object.keys(examRules) as ExamRuleId[];

function typesOf(edits: Edits, ...checks: readonly string[]): readonly string[] {
  return Object.values(outcomesOf(programOf(edited(edits)), { checks, explained })).map(({ type }) => type);
}

const cut = 'this.log.length = index - this.snapshot.index - 1;';

describe.each([
  ['with', []],
  ['without', withoutState],
] as const)('A node %s reported state', (_, state) => {
  it.each<[mistake: string, scenario: string, edit: Edits[number]]>([
    ['a candidate’s empty log has term 0', 'replaces-a-leader', ['this.lastTerm()];', 'this.log.at(-1)?.term ?? 0];']],
    [
      'a voter’s empty log has term 0',
      'refuses-an-older-log',
      ['> this.lastTerm();', '> (this.log.at(-1)?.term ?? 0);'],
    ],
    ['a voter’s length lacks the snapshot', 'refuses-a-shorter-log', ['>= this.lastIndex()', '>= this.log.length']],
    [
      'it saves no vote beside a snapshot',
      'remembers-its-vote',
      ['save({ currentTerm, votedFor,', 'save({ currentTerm, votedFor: snapshot.index > 0 ? null : votedFor,'],
    ],
    ['it cuts its log without the offset', 'repairs-a-conflict', [cut, 'this.log.splice(index - 1);']],
    [
      'it compares terms without the offset',
      'keeps-entries-that-agree',
      ['this.termAt(index) === entry.term', 'this.log[index - 1]?.term === entry.term'],
    ],
  ])('fails only after compaction if %s', (_mistake, id, edit) => {
    expect(typesOf([edit, ...state], id, `${id}-after-compaction`)).toEqual(['passed', 'failed']);
  });

  it.each<[mistake: string, scenario: string, edits: Edits]>([
    [
      'it acknowledges and drops entries that begin inside its snapshot',
      'entries-before-a-snapshot',
      [['if (index <= this.snapshot.index ||', 'if (prevLogIndex < this.snapshot.index ||']],
    ],
    [
      'it keeps the entries after a replaced one',
      'drops-entries-after-a-conflict',
      [[`${cut} this.log.push(entry);`, 'this.log[index - this.snapshot.index - 1] = entry;']],
    ],
    [
      'only an election ends its snapshots',
      'sends-a-snapshot',
      [
        ['this.follow(); if (index > this.commitIndex)', 'if (index > this.commitIndex)'],
        ['this.acknowledge(leader, index);', 'this.acknowledge(leader, 0);'],
      ],
    ],
  ])('fails if %s', (_mistake, id, edits) => {
    expect(typesOf([...edits, ...state], id)).toEqual(['failed']);
  });
});

it('a node that saves nothing yet is not restarted after compaction', () => {
  const edits: Edits = [['this.host.save({ currentTerm, votedFor, log, snapshot });', '']];
  expect(typesOf(edits, 'remembers-a-repair-after-compaction')).toEqual(['not-reached']);
});

it('the steps do not say that a node drops the tail that it wrongly keeps', { tags: ['slow'] }, () => {
  const id = 'drops-entries-after-a-conflict';
  const source = edited([[`${cut} this.log.push(entry);`, 'this.log[index - this.snapshot.index - 1] = entry;']]);
  const outcome = outcomesOf(programOf(source), { checks: [id] })[id];
  const story = outcome?.type === 'failed' ? outcome.failure?.steps.map(({ text }) => text).join(' ') : '';
  expect(story).toMatch(/replaces entry \d, but not entr/);
  expect(story).not.toContain('drops');
});
