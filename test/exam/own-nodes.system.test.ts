import { describe, expect, it } from 'vitest';
import { examRules, type ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { type SabotageName, sabotageNames } from '../../src/core/raft/rules.ts';
import { sabotageCatalog } from '../../src/core/raft/sabotage.ts';
import { scaled } from '../support/scale.ts';
import { OwnNodes, type OwnOptions } from './own-nodes.ts';
import { aimed, listOf, outcomeFor, outcomesOf } from './subjects.ts';

describe('Our own nodes fail nothing', () => {
  // Our leader goes back exactly to the conflict, so no message confirms only a part of the follower's log.
  // Its no-op is a second reason to refuse another candidate of its term.
  // It sends each entry without waiting for the reply to the one before, so it does not send the two together.
  const neverReached = ['commits-only-confirmed', 'crashes-in-resent-entries', 'keeps-its-vote-as-a-leader'];
  const expectNoFailure = (options: OwnOptions, notReached: readonly string[]): void => {
    const outcomes = outcomesOf(new OwnNodes(options), { checks: [...aimed, 'random-faults'], randomRuns: scaled(20) });
    expect(listOf(outcomes, 'failed')).toEqual([]);
    expect(listOf(outcomes, 'warned')).toEqual([]);
    expect(listOf(outcomes, 'not-begun')).toEqual([]);
    expect(new Set(listOf(outcomes, 'not-reached'))).toEqual(new Set(notReached));
  };

  it('without options', () => expectNoFailure({}, neverReached));

  it('with pre-vote', () => {
    // These need a candidate that a pre-vote would stop.
    expectNoFailure({ preVote: true }, [
      ...neverReached,
      'keeps-its-vote-when-behind',
      'remembers-its-candidacy',
      'keeps-its-vote-when-behind-after-compaction',
    ]);
  });

  it('with one entry for each append, and a leader that saves late', { tags: ['slow'] }, () => {
    expectNoFailure({ entriesPerAppend: 1, savesLate: true }, [...neverReached, 'keeps-a-later-term-after-a-snapshot']);
  });
});

const catches: readonly (readonly [SabotageName, scenario: string, ExamRuleId, OwnOptions?])[] = [
  ['longer-log-wins', 'refuses-an-older-log', 'vote-for-older-log'],
  ['vote-before-disk', 'saves-before-it-votes', 'answers-before-saving'],
  // Without pre-vote only a candidate that has lost steps down here, and its vote elects no one.
  ['vote-cleared-on-step-down', 'keeps-its-vote-when-behind', 'forgets-spent-vote'],
  ['vote-cleared-on-step-down', 'keeps-its-vote', 'votes-twice', { preVote: true }],
  ['removes-what-agrees', 'keeps-entries-that-agree', 'drops-matching-entries'],
  ['commit-past-message', 'commits-only-confirmed', 'commit-past-message'],
  ['figure-8', 'figure-8', 'figure-8'],
  // Without pre-vote the term spreads with the next RequestVote, so the silence does no harm.
  ['stale-term-unanswered', 'overtakes-a-higher-term', 'no-answer', { preVote: true }],
  ['old-snapshot-wipes-log', 'ignores-an-old-snapshot', 'snapshot-goes-back'],
  ['old-snapshot-wipes-log', 'keeps-entries-after-a-snapshot', 'snapshot-drops-entries'],
  ['votes-counted-twice', 'counts-a-vote-once', 'leads-without-majority'],
  ['old-votes-counted', 'ignores-old-votes', 'leads-without-majority'],
  ['half-is-majority', 'needs-a-majority', 'leads-without-majority'],
  ['votes-for-everyone', 'votes-once', 'votes-twice'],
  ['vote-not-on-disk', 'remembers-its-vote', 'vote-not-saved'],
  ['term-not-on-disk', 'remembers-its-vote', 'term-not-saved'],
  ['old-leader-obeyed', 'refuses-an-old-leader', 'stale-append'],
  ['previous-term-unchecked', 'repairs-a-conflict', 'accepts-gap'],
  ['new-leader-drops-tail', 'keeps-uncommitted-entries', 'leader-rewrites-log'],
  ['match-index-kept', 'forgets-old-progress', 'commit-without-majority'],
  ['acknowledged-before-disk', 'saves-before-it-acknowledges', 'answers-before-saving'],
  // A leader that saves in the step of the write has no undurable entries when a reply arrives.
  ['undurable-entries-counted', 'saves-before-it-commits', 'log-not-saved', { savesLate: true }],
  // Our node halts before it commits past the end of its log, so the exam sees only that.
  ['commit-past-log', 'catches-up', 'program-fails'],
  ['log-committed-at-start', 'forgets-its-commit-index', 'commit-at-start'],
  ['compacts-past-applied', 'keeps-entries-after-a-snapshot', 'snapshot-not-restored'],
];

describe('A sabotage of our own nodes is caught by its scenario, which names the rule', () => {
  /** No failure is shrunk. */
  const explained = Object.keys(examRules) as ExamRuleId[];

  for (const [sabotage, scenario, rule, options] of catches) {
    it(`${sabotage} breaks ${rule}`, () => {
      const program = new OwnNodes({ ...options, sabotages: [sabotage] });
      expect(outcomesOf(program, { checks: [scenario], explained })[scenario]).toMatchObject(outcomeFor(rule));
    });
  }

  it('the list has all sabotages of Figures 2 and 13', () => {
    const concerned = sabotageNames.filter((name) => {
      const { kind, needs, section } = sabotageCatalog[name];
      const isTransfer = section === 'thesis §3.10';
      return ['elections', 'replication', 'snapshots'].includes(kind) && !needs.includes('membership') && !isTransfer;
    });
    expect(new Set(catches.map(([name]) => name))).toEqual(new Set(concerned));
  });
});
