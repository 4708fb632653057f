import { countOf, pluralize } from '../../../core/base/text.ts';
import { invariantCatalog, type InvariantName } from '../../../core/check/invariants/invariant-catalog.ts';
import type { InvariantChecker } from '../../../core/check/invariants/invariant-checker.ts';
import { tellSkips } from '../../../core/check/invariants/skip-words.ts';
import {
  type LinearizabilityChecker,
  MAX_WATCHED_REQUESTS,
} from '../../../core/check/linearizability/linearizability-checker.ts';

interface SkippedCheck {
  /** Its key in the JSON output. */
  readonly name: InvariantName | 'linearizability';
  readonly title: string;
  /** Says what was not checked, and why. */
  readonly text: string;
}

/** Lists the checks of a run or a trace that have left something out. */
export function listSkippedChecks(
  invariants: readonly InvariantName[],
  checker: Pick<InvariantChecker, 'skipsOf'>,
  clients: LinearizabilityChecker,
): readonly SkippedCheck[] {
  const checks: readonly SkippedCheck[] = [
    ...invariants.map((name) => ({
      name,
      title: invariantCatalog[name].title,
      text: tellSkips(checker.skipsOf(name)),
    })),
    { name: 'linearizability', title: 'Linearizability', text: tellUnjudgedRequests(clients) },
  ];
  return checks.filter(({ text }) => text !== '');
}

/** Empty if all requests were judged, or if they are not linearizable. */
function tellUnjudgedRequests(clients: LinearizabilityChecker): string {
  const verdict = clients.verdict();
  if (verdict.type === 'unknown') {
    return `Not checked for the key ${JSON.stringify(verdict.key)}: its requests have too many orders.`;
  }
  const { missed } = clients.history;
  if (verdict.type === 'not-linearizable' || missed === 0) return '';
  return `Not checked for ${pluralize(missed, 'request')}: the check remembers only ${countOf(MAX_WATCHED_REQUESTS)}.`;
}
