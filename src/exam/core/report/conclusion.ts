import { pluralize } from '../../../core/base/text.ts';
import type { Check } from '../checks.ts';
import type { Gap, Outcome } from '../exam.ts';
import type { Stage } from '../subject.ts';

export type Status = Outcome['type'] | 'not-applicable' | 'not-judged' | 'waiting';

export function statusOf(outcome: Outcome | undefined): Status {
  if (outcome === undefined) return 'waiting';
  return ('reason' in outcome ? outcome.why : undefined) ?? outcome.type;
}

/** A reason why an exam is partial. */
export type Shortfall =
  | { readonly type: 'not-reached' | 'not-begun'; readonly stage: Stage; readonly checks: number; readonly of: number }
  | { readonly type: 'not-judged' | 'not-run'; readonly checks: number }
  | { readonly type: 'gap' };

interface ExamFacts {
  /** Those that were selected. */
  readonly checks: readonly Check[];
  readonly outcomes: ReadonlyMap<string, Outcome>;
  readonly gap: Gap | undefined;
  readonly isEnded: boolean;
}

export interface Conclusion {
  /** `open`: the exam still runs, or had nothing to examine. */
  readonly type: 'failed' | 'partial' | 'passed' | 'open';
  /** An exam that has failed can have some, too. */
  readonly shortfalls: readonly Shortfall[];
}

/**
 * What an exam proves so far, for the command and for the page.
 *
 * A correct design can evade a few scenarios, so a stage falls short only if more than half of its checks are not
 * reached. Each stage counts alone, because elections that pass say nothing about snapshots. Checks that do not apply
 * or have not begun are left out of that share. Those that still wait are not, so no later result takes a shortfall back.
 *
 * A single check that has not begun makes the exam partial, because an unfinished program looks like an unsafe one: a Raft
 * that never saves has not begun the crashes stage. After a failure it is no shortfall, because the failure can hide a stage.
 */
export function conclude({ checks, outcomes, gap, isEnded }: ExamFacts): Conclusion {
  const count = (among: readonly Check[], ...statuses: readonly Status[]): number =>
    among.filter(({ id }) => statuses.includes(statusOf(outcomes.get(id)))).length;
  const hasFailed = count(checks, 'failed') > 0;
  const shortfalls: Shortfall[] = [];
  for (const stage of new Set(checks.map((check) => check.stage))) {
    const own = checks.filter((check) => check.stage === stage);
    const missed = count(own, 'not-reached');
    const notBegun = count(own, 'not-begun');
    const applicable = own.length - count(own, 'not-applicable');
    const begun = applicable - notBegun;
    if (2 * missed > begun) shortfalls.push({ type: 'not-reached', stage, checks: missed, of: begun });
    if (notBegun > 0 && !hasFailed) shortfalls.push({ type: 'not-begun', stage, checks: notBegun, of: applicable });
  }
  if (gap !== undefined) shortfalls.push({ type: 'gap' });
  const unjudged = count(checks, 'not-judged');
  if (unjudged > 0) shortfalls.push({ type: 'not-judged', checks: unjudged });
  // Some failures end the exam on purpose, so the checks after them are no shortfall.
  if (hasFailed) return { type: 'failed', shortfalls };
  const waiting = count(checks, 'waiting');
  if (isEnded && waiting > 0) shortfalls.push({ type: 'not-run', checks: waiting });
  if (shortfalls.length > 0) return { type: 'partial', shortfalls };
  return { type: isEnded && count(checks, 'passed', 'warned') > 0 ? 'passed' : 'open', shortfalls };
}

/** A sentence that follows “The exam is partial”. */
export function describeShortfall(shortfall: Shortfall): string {
  switch (shortfall.type) {
    case 'not-reached':
      return `It could not reach ${shortfall.checks} of ${pluralize(shortfall.of, 'check')} in the ${shortfall.stage} stage.`;
    case 'not-begun':
      return shortfall.checks === shortfall.of
        ? `The program has not begun the ${shortfall.stage} stage.`
        : `${shortfall.checks} of ${shortfall.of} checks in the ${shortfall.stage} stage ${shortfall.checks === 1 ? 'needs' : 'need'} a stage that the program has not begun.`;
    case 'not-judged':
      return `It could not judge ${pluralize(shortfall.checks, 'check')}.`;
    case 'not-run':
      return `It ended with ${pluralize(shortfall.checks, 'check')} left to run.`;
    case 'gap':
      return 'It cannot read all messages of the nodes.';
  }
}
