import {
  CircleCheck,
  CircleDashed,
  CircleHelp,
  CircleMinus,
  CircleSlash,
  CircleX,
  type LucideIcon,
  TriangleAlert,
} from 'lucide-react';
import type { Check } from '../../../exam/core/checks.ts';
import { type Status, statusOf } from '../../../exam/core/report/conclusion.ts';
import type { ExamState } from './exam-state.ts';

export const marks: Readonly<Record<Status, { readonly Icon: LucideIcon; readonly label: string }>> = {
  passed: { Icon: CircleCheck, label: 'Passed' },
  warned: { Icon: TriangleAlert, label: 'Passed with a warning' },
  failed: { Icon: CircleX, label: 'Failed' },
  'not-reached': { Icon: CircleMinus, label: 'Not reached' },
  'not-applicable': { Icon: CircleSlash, label: 'Does not apply' },
  'not-judged': { Icon: CircleHelp, label: 'Not judged' },
  'not-begun': { Icon: CircleDashed, label: 'Not begun' },
  waiting: { Icon: CircleDashed, label: 'Not run' },
};

/** The outcome of earlier code stands in, drawn pale, until the exam has got that far. */
export function markOf({ outcomes, earlier, isEnded }: ExamState, { id }: Check): Status {
  return statusOf(outcomes.get(id) ?? (isEnded ? undefined : earlier.get(id)));
}
