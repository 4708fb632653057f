import { expect, it } from 'vitest';
import type { Decision } from '../../../src/narration/decisions/decision.ts';
import { drawRun } from '../../../src/sim/fuzz/draw-run.ts';
import { checkRun, checkSeed } from './check-run.ts';

it.each([1, 7, 36, 49, 809, 845])('states and decisions agree with the nodes in seed %i', (seed) => {
  expect(checkSeed(seed, new Map())).toEqual([]);
});

it.each<[string, (decision: Decision) => Partial<Decision>]>([
  ['currentTerm', ({ before }) => ({ after: before })],
  ['the check term', ({ checks }) => ({ checks: [...checks].reverse() })],
  ['calls without a check', ({ checks }) => ({ checks: checks.filter(({ kind }) => kind !== 'up-to-date') })],
  ['the write', ({ effects }) => ({ effects: effects.filter(({ type }) => type !== 'save') })],
  ['the timer', ({ effects }) => ({ effects: effects.filter(({ type }) => type !== 'timer') })],
  ['a cause of unexplained', () => ({ verdict: 'unexplained' })],
])('the oracle reports a planted fault as "%s"', (subject, change) => {
  const faults = checkRun(drawRun(49), new Map(), 300, (decision) => ({ ...decision, ...change(decision) }));
  expect(faults.map((fault) => fault.split(':')[0])).toContain(subject);
});
