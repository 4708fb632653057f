import { capitalize, countOf, oneLine } from '../../core/base/text.ts';
import type { Condition } from '../conditions/condition.ts';
import { describeCondition } from '../conditions/describe-condition.ts';
import { parseCondition } from '../conditions/parse-condition.ts';

/** An item of `goal`, as docs/learn/challenges.md describes it. */
export interface GoalPart {
  readonly condition: Condition;
  /** It starts with `then`, so it counts only after the parts before it. */
  readonly isNextStage: boolean;
  /** How long it must be true without a break, virtual microseconds. */
  readonly forUs: number;
}

const MAX_HOLD_MS = 60_000;

export function parseGoalPart(written: string): GoalPart | { readonly error: string } {
  const [, then, text = '', amount = '0', unit] = /^(then\s+)?(.*?)(?:\s+for\s+(\d+) ?(ms|s))?$/s.exec(written) ?? [];
  const forMs = Number(amount) * (unit === 's' ? 1_000 : 1);
  if (forMs > MAX_HOLD_MS || /\sfor\s[\w .,-]*$/.test(text)) {
    return { error: `“${oneLine(written)}” needs a duration such as for 2000ms, up to ${countOf(MAX_HOLD_MS)} ms.` };
  }
  const condition = parseCondition(text);
  return 'error' in condition ? condition : { condition, isNextStage: then !== undefined, forUs: forMs * 1_000 };
}

export function describeGoalPart({ condition, isNextStage, forUs }: GoalPart): string {
  const words = describeCondition(condition) + (forUs === 0 ? '' : ` for ${countOf(forUs / 1_000)} ms`);
  return isNextStage ? `Then ${words}` : capitalize(words);
}
