import type { Outcome } from '../../../src/exam/core/exam.ts';
import { examRules, type ExamRuleId } from '../../../src/exam/core/rules/exam-rules.ts';
import { LabBuilder } from '../../../src/exam/node/go-lab/build-lab.ts';
import { loadGoProgram } from '../../../src/exam/node/go-lab/node-host.ts';
import { outcomesOf } from '../subjects.ts';
import { type Files, writeFolder } from './labs.ts';

/** Builds a lab and examines it in this process. No failure is shrunk, because that takes long. */
export async function examineLab(files: Files, checks: readonly string[]): Promise<Record<string, Outcome>> {
  const binary = await new LabBuilder(writeFolder(files)).build(new AbortController().signal);
  return outcomesOf(loadGoProgram(binary), { checks, explained: Object.keys(examRules) as ExamRuleId[] });
}
