// Some mistakes break a rule whose usual cause is in other code. The earlier steps of the play point to them, but prove
// nothing. So the report names what was seen, and keeps the usual cause as the other possibility.

import { listed } from '../../../core/base/text.ts';
import { endOf } from '../program/node-state.ts';
import { rpcIn, sendsOf, snapshotIn, type Step } from '../program/step.ts';
import { type ExamRuleId, examRules, type Finding } from './exam-rules.ts';
import { nameEntry } from './known-entries.ts';
import { withCause } from './usual-cause.ts';

const ofTornDisks: ReadonlySet<ExamRuleId> = new Set([
  'snapshot-not-saved',
  'snapshot-not-restored',
  'log-not-saved',
  'wrong-snapshot-data',
  'wrong-snapshot-term',
  'wrong-last-entry',
  'appends-wrongly',
  'applies-out-of-order',
  'applies-other-command',
]);

const ofFailedRepairs: ReadonlySet<ExamRuleId> = new Set([
  'never-backs-off',
  'never-catches-up',
  'never-sends-snapshot',
  'refuses-matching-entries',
]);

function withSuspicion(finding: Finding, cause: string): Finding {
  return withCause(finding, `${cause} Otherwise: ${examRules[finding.rule].cause}`);
}

/** The code that shows such a mistake can be correct. */
function withoutLine(finding: Finding): Finding {
  return { ...finding, clues: { ...finding.clues, place: undefined } };
}

function suspectTwoSaves(finding: Finding, own: readonly Step[]): Finding {
  const crashes = own.filter(({ crash }) => crash !== undefined && crash.save > 1);
  const advice = crashes.some((step) => snapshotIn(step) !== undefined || rpcIn(step)?.kind === 'snapshot')
    ? 'If the log and the snapshot are saved one after the other, save both in one call.'
    : finding.rule === 'log-not-saved' && crashes.some((step) => rpcIn(step)?.kind === 'append')
      ? 'If the log is saved after it is cut and again after it is extended, save it only at the end.'
      : undefined;
  if (advice === undefined) return finding;
  const cause = `${finding.node} has crashed between two saves. ${advice}`;
  return withoutLine(withSuspicion(finding, cause));
}

/** A node that reports its term fails in the step that lowers it. */
function suspectLateReply(finding: Finding, own: readonly Step[]): Finding {
  const last = own.at(-1);
  const term = last?.reported.term === undefined && last !== undefined ? rpcIn(last)?.term : undefined;
  const isLate = (step: Step): boolean => {
    const rpc = rpcIn(step);
    return rpc !== undefined && rpc.kind.endsWith('-reply') && rpc.term === term && rpc.term < step.before.term;
  };
  if (!own.some(isLate)) return finding;
  const cause = `${finding.node} has got a late reply of term ${term}, and may have gone back to that term. Compare the term of a reply with currentTerm.`;
  return withoutLine(withSuspicion(finding, cause));
}

/** A snapshot ends with a committed entry, so some message has carried that entry. */
function suspectSnapshotTerm(finding: Finding, steps: readonly Step[]): Finding {
  const highestTerms = new Map<number, number>();
  for (const { from, rpc } of steps.flatMap(sendsOf)) {
    for (const { index, term } of rpc.kind === 'append' ? rpc.entries : []) {
      highestTerms.set(index, Math.max(term, highestTerms.get(index) ?? 0));
    }
    if (rpc.kind !== 'snapshot' || rpc.last.term <= (highestTerms.get(rpc.last.index) ?? Infinity)) continue;
    const cause = `${from} says that its snapshot ends with ${nameEntry(rpc.last)}, but no leader has sent that entry. A snapshot needs the term of its last entry, and not currentTerm.`;
    return withoutLine(withSuspicion(finding, cause));
  }
  return finding;
}

function suspectTextOrder(finding: Finding, steps: readonly Step[]): Finding {
  const ends = [...new Map(steps.map(({ node, after }) => [node, endOf(after.log).index])).values()];
  const sorted = ends.sort((one, other) => one - other).map(String);
  const isSameAsText = sorted.every((index, place) => (sorted[place - 1] ?? '') <= index);
  const isGoLab = steps[0]?.outputs.some(({ type }) => type === 'service') === true;
  if (isSameAsText || isGoLab) return finding;
  return withSuspicion(
    finding,
    `The logs end at ${listed(sorted)}. In JavaScript, sort() without a comparator orders them as text, with 10 before 9. If matchIndex is sorted, use sort((a, b) => a - b).`,
  );
}

export function weighCircumstances(finding: Finding, steps: readonly Step[]): Finding {
  const { rule } = finding;
  const own = steps.filter(({ node }) => node === finding.node);
  if (ofTornDisks.has(rule)) return suspectTwoSaves(finding, own);
  if (ofFailedRepairs.has(rule)) return suspectSnapshotTerm(finding, steps);
  if (rule === 'stale-append') return suspectLateReply(finding, own);
  return rule === 'commit-without-majority' || rule === 'never-commits' ? suspectTextOrder(finding, steps) : finding;
}
