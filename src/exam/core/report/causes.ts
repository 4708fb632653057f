import type { Outcome } from '../exam.ts';
import { examRules, type ResultKind, resultKinds } from '../rules/exam-rules.ts';

type Finding = Extract<Outcome, { readonly rule: unknown }>;

/** The failures or warnings that break one rule. A shared place joins no rules, because one handler can have several bugs. */
export interface Cause {
  readonly kind: ResultKind;
  /** The check that shows the cause best, and its outcome. */
  readonly id: string;
  readonly outcome: Finding;
  /** The other checks with this cause. */
  readonly otherIds: readonly string[];
}

/** Groups the results of checks by their cause, the worst first. */
export function groupByCause(results: Iterable<readonly [id: string, outcome: Outcome]>): readonly Cause[] {
  const all = [...results].flatMap(([id, outcome]): Cause[] =>
    'rule' in outcome ? [{ kind: examRules[outcome.rule].kind, id, outcome, otherIds: [] }] : [],
  );
  all.sort((one, other) => rankOf(one) - rankOf(other));
  const merged: Cause[] = [];
  for (const cause of all) {
    const known = merged.find(({ outcome }) => isSameRule(outcome, cause.outcome));
    if (known === undefined) merged.push(cause);
    else merged[merged.indexOf(known)] = { ...known, otherIds: [...known.otherIds, cause.id] };
  }
  return merged;
}

/** Within a kind, an outcome with its run comes first. */
function rankOf({ kind, outcome }: Cause): number {
  return 2 * resultKinds.indexOf(kind) + Number(outcome.failure === undefined);
}

/** One rule at two places has two causes. Often only its first outcome has a place. */
function isSameRule(one: Finding, other: Finding): boolean {
  const [place, otherPlace] = [one.clues?.place, other.clues?.place];
  return one.rule === other.rule && (place === otherPlace || place === undefined || otherPlace === undefined);
}
