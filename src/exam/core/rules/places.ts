import { rpcIn, type Step, type StepOutput } from '../program/step.ts';
import type { ExamRuleId, Finding } from './exam-rules.ts';
import type { StepContext } from './node-record.ts';

// Says where a mistake is: in the program, and among the steps.

/** Gives the finding that place in the program, unless it has one. */
export function placed(finding: Finding, place: string | undefined): Finding {
  if (place === undefined || finding.clues?.place !== undefined) return finding;
  return { ...finding, clues: { ...finding.clues, place } };
}

/** The state went wrong in that step. Give a `place` only if the mistake is certain to be there. */
export function causedIn(finding: Finding, { node, atUs }: Step, place?: string): Finding {
  return { ...placed(finding, place), origin: { node, atUs } };
}

const lossesInRestart: ReadonlySet<ExamRuleId> = new Set([
  'term-not-saved',
  'term-saved-late',
  'vote-not-saved',
  'log-not-saved',
  'snapshot-not-saved',
  'answers-before-saving',
]);

/** Locates a finding that a step, or one of its outputs, shows. The message that shows a loss is not to blame for it. */
export function locate(found: Finding, { step, record }: StepContext, output: StepOutput | undefined): Finding {
  // A no-op shows when it is due, long after it was appended.
  if (found.rule === 'no-op-in-lab') return found;
  // The term can be lost where it is set, saved, read or used.
  if (found.rule === 'wrong-snapshot-term') return found;
  if (lossesInRestart.has(found.rule)) {
    const { start, unsavedBeforeStart } = record.life;
    return start === undefined ? found : causedIn(found, start, unsavedBeforeStart?.at);
  }
  if (found.rule === 'drops-matching-entries' || found.rule === 'snapshot-drops-entries') {
    const { possibleTruncations } = record;
    const first = step.reported.log === undefined ? possibleTruncations[0] : (possibleTruncations[0] ?? step);
    if (first === undefined) return found;
    return causedIn(found, first, possibleTruncations.every(({ at }) => at === first.at) ? first.at : undefined);
  }
  const messageId = output?.type === 'send' ? output.flight?.messageId : undefined;
  const marked = messageId === undefined ? found : { ...found, clues: { ...found.clues, messageId } };
  // The votes are counted where the last one arrives, and not where the first heartbeat leaves.
  if (found.rule === 'leads-without-majority' && rpcIn(step)?.kind === 'vote-reply') {
    return placed(marked, step.at ?? output?.at);
  }
  return placed(marked, output?.at ?? step.at);
}
