import { compileFunction } from 'node:vm';
import type { Exchange } from '../src/exam/core/determinism.ts';
import { type ExamEvent, examine } from '../src/exam/core/exam.ts';
import { type Program, ProgramError } from '../src/exam/core/program/protocol.ts';
import { scriptGlobals, ScriptProgram } from '../src/exam/core/program/script-program.ts';
import { stripTypes } from '../src/exam/core/program/strip-types.ts';
import { type ExamRuleId, examRules } from '../src/exam/core/rules/exam-rules.ts';
import { addGuards } from '../src/exam/sandbox/add-guards.ts';
import { EndlessLoop, GUARD_NAME } from '../src/exam/sandbox/loop-guard.ts';

export interface Verdict {
  /** Only a failure is `caught`. `incomplete`: the exam is partial or refused, a stage is not begun, or a scenario is not reached. */
  readonly type: 'caught' | 'incomplete' | 'warned' | 'passed';
  readonly detail?: string;
}

/** A rule that counts as explained gets no shrinking and no report. */
const explained = Object.keys(examRules).filter((id): id is ExamRuleId => id in examRules);

/**
 * Returns a function that judges the mutants of a source, which must pass the checks.
 *
 * The exam is deterministic, and feeding recorded inputs to a program costs a sixth of a play. So a mutant that answers like the original
 * in the study and in a scenario passes that scenario without a play. If the study differs, all are played, those that differ first.
 */
export function createJudge(original: string, checks: readonly string[]): (mutant: string) => Verdict {
  const [study = [], ...plays] = recordExam(guardedProgramOf(original), checks);
  return (mutant) => {
    const program = guardedProgramOf(mutant);
    const changed = checks.filter((_, place) => !answersAlike(program, plays[place] ?? []));
    const needed = answersAlike(program, study) ? changed : [...new Set([...changed, ...checks])];
    return needed.length === 0 ? { type: 'passed' } : judge(program, needed);
  };
}

/** The clock stands still, so the verdict is the same on each machine. */
function examineQuickly(program: Program, checks: readonly string[]): Iterable<ExamEvent> {
  return examine(program, { seed: 1, mapping: {}, checks, randomRuns: 0, budgetMs: 1, explained }, () => 0);
}

/** The exchanges of the study, and then those of each check. */
function recordExam(program: Program, checks: readonly string[]): readonly (readonly Exchange[])[] {
  const parts: Exchange[][] = [];
  const exchanges: Exchange[] = [];
  const step: Program['step'] = (node, line) => {
    const output = program.step(node, line);
    exchanges.push({ node, line, answer: output.answer });
    return output;
  };
  for (const event of examineQuickly({ step }, checks)) {
    if (event.type === 'running') continue;
    const { type, detail } = verdictOf(event);
    if (type !== 'passed') throw new Error(`The unchanged program does not pass: ${detail}.`);
    parts.push(exchanges.splice(0));
  }
  return parts;
}

function answersAlike(program: Program, exchanges: readonly Exchange[]): boolean {
  try {
    return exchanges.every(({ node, line, answer }) => program.step(node, line).answer === answer);
  } catch (error) {
    if (error instanceof ProgramError) return false;
    throw error;
  }
}

/** Runs the checks until the first failure. */
function judge(program: Program, checks: readonly string[]): Verdict {
  const verdicts: Verdict[] = [];
  for (const event of examineQuickly(program, checks)) {
    if (event.type === 'running') continue;
    const verdict = verdictOf(event);
    if (verdict.type === 'caught') return verdict;
    verdicts.push(verdict);
  }
  const first = (type: Verdict['type']): Verdict | undefined => verdicts.find((verdict) => verdict.type === type);
  return first('incomplete') ?? first('warned') ?? first('passed') ?? { type: 'incomplete', detail: 'no scenario' };
}

function verdictOf(event: Exclude<ExamEvent, { readonly type: 'running' }>): Verdict {
  if (event.type === 'refused') {
    return { type: event.reason === 'does-not-start' ? 'caught' : 'incomplete', detail: event.reason };
  }
  if (event.type === 'surveyed') {
    return event.gap === undefined ? { type: 'passed' } : { type: 'incomplete', detail: 'partial' };
  }
  const { id, outcome } = event;
  if (outcome.type === 'failed') return { type: 'caught', detail: `${id}, ${outcome.rule}` };
  if (outcome.type === 'warned') return { type: 'warned', detail: `${id}, ${outcome.rule}` };
  if (outcome.type === 'passed' || outcome.why === 'not-applicable') return { type: 'passed' };
  return { type: 'incomplete', detail: `${id}, ${outcome.type}` };
}

/** In one step. The loops of the example go over a few dozen entries. */
const MAX_ROUNDS = 10_000;

/** A mutant can loop for ever, so its loops count their rounds as they do in the page. */
function guardedProgramOf(source: string): Program {
  const stripped = stripTypes(source, 'raft.ts');
  if ('error' in stripped) throw new Error(stripped.error);
  let rounds = 0;
  const countRound = (line: number): void => {
    rounds += 1;
    if (rounds > MAX_ROUNDS) throw new EndlessLoop(line);
  };
  const run = compileFunction(addGuards(stripped.code, false), ['exports', GUARD_NAME, ...scriptGlobals]);
  const program = new ScriptProgram({
    load: (globals) => {
      const exports = {};
      Reflect.apply(run, undefined, [exports, countRound, ...scriptGlobals.map((name) => globals[name])]);
      return exports;
    },
    placeOf: () => undefined,
  });
  return {
    step: (node, line) => {
      rounds = 0;
      return program.step(node, line);
    },
  };
}
