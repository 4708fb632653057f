import type { Outcome } from '../../../src/exam/core/exam.ts';
import { examRules, type ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import { outcomesOf } from '../subjects.ts';
import type { Files } from './labs.ts';
import { loadLab } from './load-lab.ts';

/** Builds a lab and examines it in this process. No failure is shrunk, because that takes long. */
export async function examineLab(files: Files, checks: readonly string[]): Promise<Record<string, Outcome>> {
  return outcomesOf(await loadLab(files), { checks, explained: Object.keys(examRules) as ExamRuleId[] });
}
