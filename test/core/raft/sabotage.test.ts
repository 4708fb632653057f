import { describe, expect, it, test } from 'vitest';
import { defaultRules, rulesOf, sabotageNames } from '../../../src/core/raft/rules.ts';
import { sabotageCatalog } from '../../../src/core/raft/sabotage.ts';

describe('The sabotage', () => {
  it.each(sabotageNames)('%s replaces a rule, and is described by one sentence with a section', (name) => {
    expect(rulesOf([name])).not.toEqual(defaultRules);
    const { description, section } = sabotageCatalog[name];
    expect(description).toMatch(/^[A-Z][^.]*\.$/);
    expect(section).toMatch(/^((variant of )?thesis )?§\d|^Figure \d|^thesis errata$/);
  });
});

test('the sabotages cover all twelve common bugs and at least eight others', () => {
  const commonBugs = Object.values(sabotageCatalog).map(({ commonBug }) => commonBug);
  expect(new Set(commonBugs.filter((commonBug) => commonBug !== undefined))).toEqual(
    new Set(Array.from({ length: 12 }, (_, n) => n + 1)),
  );
  expect(commonBugs.filter((commonBug) => commonBug === undefined).length).toBeGreaterThanOrEqual(8);
});

test('several sabotages replace their rules together, and without sabotage the default rules apply', () => {
  const rules = rulesOf(['figure-8', 'retry-applied-twice', 'half-is-majority']);
  expect([rules.canCommit(1, 2), rules.majoritySize(4), rules.isUpToDate]).toEqual([true, 2, defaultRules.isUpToDate]);
  expect(rules.resultOfRepeat({ type: 'ok' })).toBeUndefined();
  expect(rulesOf([])).toBe(defaultRules);
});
