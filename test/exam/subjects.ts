import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import { checks } from '../../src/exam/core/checks.ts';
import { examine, type ExamOptions, type Outcome } from '../../src/exam/core/exam.ts';
import type { Program } from '../../src/exam/core/program/protocol.ts';
import { scriptGlobals, ScriptProgram } from '../../src/exam/core/program/script-program.ts';
import { stripTypes } from '../../src/exam/core/program/strip-types.ts';
import { type ExamRuleId, examRules } from '../../src/exam/core/rules/exam-rules.ts';

export const example = readFileSync('examples/raft.ts', 'utf8');

/** Pairs of a text of the example and its replacement. White space does not matter. */
export type Edits = readonly (readonly [before: string, after: string])[];

export function edited(edits: Edits): string {
  return edits.reduce((source, [before, after]) => {
    const pattern = new RegExp(before.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll(/\s+/g, '\\s*'));
    if (!pattern.test(source)) throw new Error(`The example has no ${before}`);
    return source.replace(pattern, () => after);
  }, example);
}

/** The node reports nothing, so the exam sees only its messages. */
export const withoutState: Edits = [['state(): object {', 'hidden(): object {']];

export function programOf(source: string): Program {
  const stripped = stripTypes(source, 'raft.ts');
  if ('error' in stripped) throw new Error(stripped.error);
  const run = compileFunction(stripped.code, ['exports', ...scriptGlobals]);
  return new ScriptProgram({
    load: (globals) => {
      const exports = {};
      Reflect.apply(run, undefined, [exports, ...scriptGlobals.map((name) => globals[name])]);
      return exports;
    },
    placeOf: () => undefined,
  });
}

export const aimedAtLabs = checks.filter(({ scenario }) => scenario !== undefined).map(({ id }) => id);
export const holdingService = checks.filter(({ scenario }) => scenario?.holdsService).map(({ id }) => id);
/** The scenarios that apply to any program. */
export const aimed = aimedAtLabs.filter((id) => !holdingService.includes(id));

/** A clock that counts its readings, so the shrinker gets the same number of tries on any machine. */
export function countingClock(): () => number {
  let readings = 0;
  return () => (readings += 1);
}

/** The outcomes by the ids of the checks. By default the clock stands still, so no time limit ends anything. */
export function outcomesOf(
  program: Program,
  options: Partial<ExamOptions> = {},
  nowMs = (): number => 0,
): Record<string, Outcome> {
  const all = { seed: 1, mapping: {}, checks: aimed, randomRuns: 1, budgetMs: 1, explained: [], ...options };
  const outcomes: Record<string, Outcome> = {};
  for (const event of examine(program, all, nowMs)) {
    if (event.type === 'refused') throw new Error(event.message);
    if (event.type === 'result') outcomes[event.id] = event.outcome;
  }
  return outcomes;
}

/** The outcome of a check in which a program breaks that rule. */
export function outcomeFor(rule: ExamRuleId): { readonly type: Outcome['type']; readonly rule: ExamRuleId } {
  return { type: examRules[rule].kind === 'warning' ? 'warned' : 'failed', rule };
}

/** One line for each check of that type. */
export function listOf(outcomes: Record<string, Outcome>, type: Outcome['type']): string[] {
  return Object.entries(outcomes).flatMap(([id, outcome]) =>
    outcome.type === type ? ['rule' in outcome ? `${id}: ${outcome.rule}: ${outcome.what}` : id] : [],
  );
}
