import { describe, expect, it } from 'vitest';
import { examRules, type Finding } from '../../../src/exam/core/rules/exam-rules.ts';
import { Referee } from '../../../src/exam/core/rules/referee.ts';
import { explainStall } from '../../../src/exam/core/rules/stall.ts';
import { playCases } from './play-cases.ts';
import { stallCases } from './stall-cases.ts';
import { stepCases } from './step-cases.ts';
import { type Move, nodes, stepsOf } from './steps.ts';

function findingsOf(moves: readonly Move[]): readonly Finding[] {
  const referee = new Referee(nodes, 0);
  return stepsOf(moves).flatMap((step) => referee.see(step) ?? []);
}

it('each rule of the exam has a case in which it fires', () => {
  const tested = new Set<string>([...stepCases, ...stallCases, ...playCases].map(({ rule }) => rule));
  expect(Object.keys(examRules).filter((rule) => !tested.has(rule))).toEqual([]);
});

describe('The referee', () => {
  for (const { rule, mistake, after, wrong, right } of stepCases) {
    it(`finds ${rule} if ${mistake}, and accepts the right step`, () => {
      expect(findingsOf([...after, right].flat())).toEqual([]);
      expect(findingsOf([...after, wrong])).toMatchObject([{ rule, node: wrong.node }]);
    });
  }
});

describe('A stall', () => {
  for (const { rule, mistake, moves, blamed } of stallCases) {
    it(`is explained as ${rule} if ${mistake}`, () => {
      const stall = { steps: stepsOf(moves), nodes: ['n1', 'n2'], majority: 2, commands: new Set(['x=1']) };
      expect(explainStall(stall)).toMatchObject({ rule, node: blamed });
    });
  }
});

describe('A play', () => {
  for (const { rule, mistake, play } of playCases) {
    it(`ends with ${rule} if ${mistake}, and not otherwise`, () => {
      expect(play(false)).toBeUndefined();
      expect(play(true)).toBe(rule);
    });
  }
});
