import { describe, expect, it } from 'vitest';
import { fullOr, scaled, seedOr, shareOf } from '../support/scale.ts';
import { aimed, edited, type Edits, example, listOf, outcomesOf, programOf, withoutState } from './subjects.ts';
import { departures, lateReplies, noOp, variations } from './variations.ts';

const checks = [...aimed, 'random-faults'];

/**
 * The exam must infer the most about a node that reports no state, so such a node gets all checks. Another one gets the
 * `wanted` scenarios, random faults, and a share of the rest that differs with its row and with SEED.
 */
function chooseChecks(edits: Edits, row: number, wanted: readonly string[] = []): readonly string[] {
  if (withoutState.every((edit) => edits.includes(edit))) return checks;
  const chosen = new Set([...wanted, 'random-faults', ...shareOf(aimed, seedOr(0) + row)]);
  return checks.filter((id) => chosen.has(id));
}

it('the example reaches and passes every scenario, and random faults', () => {
  expect(listOf(outcomesOf(programOf(example), { checks, randomRuns: scaled(100) }), 'passed')).toEqual(checks);
});

// The lists of scenarios below hold for the usual seed, so only the random runs get a new one.
it.each(shareOf(variations))('random faults of another seed fail nothing: $name', ({ edits, mapping = {} }) => {
  const options = { checks: ['random-faults'], mapping, seed: seedOr(100), randomRuns: scaled(20) };
  expect(listOf(outcomesOf(programOf(edited(edits)), options), 'passed')).toEqual(options.checks);
});

describe('A legal variation of the example fails nothing, and reaches all scenarios but the listed ones', () => {
  for (const [place, { name, edits, mapping = {}, notReached = [] }] of variations.entries()) {
    it(name, { tags: place < 4 ? [] : ['slow'] }, () => {
      const options = { checks: chooseChecks(edits, place, notReached), mapping, randomRuns: scaled(20) };
      const outcomes = outcomesOf(programOf(edited(edits)), options);
      expect(listOf(outcomes, 'failed')).toEqual([]);
      expect(listOf(outcomes, 'warned')).toEqual([]);
      expect(listOf(outcomes, 'not-begun')).toEqual([]);
      expect(listOf(outcomes, 'not-reached')).toEqual(notReached);
    });
  }
});

describe.each([
  ['with', [], shareOf(departures)],
  ['without', withoutState, departures],
] as const)('A safe departure only warns, %s reported state', (_, state, played) => {
  for (const [rule, edits] of played) {
    it(rule, { tags: ['slow'] }, () => {
      const outcomes = outcomesOf(programOf(edited([...edits, ...state])), {
        checks,
        randomRuns: fullOr(60, 2),
        explained: [rule],
      });
      expect(listOf(outcomes, 'failed')).toEqual([]);
      expect(listOf(outcomes, 'warned').join()).toContain(rule);
    });
  }
});

it.each(['commits-only-confirmed', 'figure-8'])(
  '%s does not apply to a leader that sends all entries with its no-op',
  (id) => {
    const program = programOf(edited([...noOp, ['MAX_ENTRIES = 8', 'MAX_ENTRIES = 1e6']]));
    expect(outcomesOf(program, { checks: [id] })[id]).toMatchObject({ type: 'not-reached', why: 'not-applicable' });
  },
);

describe.each([
  ['with', true],
  ['without', false],
])('Replies that overtake each other break no rule, %s ids', (_ids, hasIds) => {
  for (const [name, state] of [
    ['with reported state', []],
    ['without it', withoutState],
  ] as const) {
    it(name, { tags: ['slow'] }, () => {
      const edits = [...lateReplies(hasIds), ...state];
      const options = { checks: chooseChecks(edits, Number(hasIds)), randomRuns: scaled(12) };
      const outcomes = outcomesOf(programOf(edited(edits)), options);
      expect([...listOf(outcomes, 'failed'), ...listOf(outcomes, 'warned')]).toEqual([]);
      expect(listOf(outcomes, 'passed')).toContain('random-faults');
    });
  }
});

// A goroutine whose sleep has ended runs in the same step as a handler.
it('a node may install a snapshot and start an election in one step', () => {
  const source = edited([['this.acknowledge(leader, index);', 'if (term === 1) this.startElection();']]);
  expect(listOf(outcomesOf(programOf(source), { checks: ['sends-a-snapshot'] }), 'failed')).toEqual([]);
});
