import { isFlooded } from '../../../core/timeline/view/busy.ts';
import { firstWhere } from '../../../core/base/first-where.ts';
import { readFacts, readOtherWrites } from '../episodes/shared-episodes.ts';
import { type Fact, isRoutine } from '../facts/fact.ts';
import type { OtherWrite } from '../facts/other-writes.ts';
import type { Narrated } from '../narrated.ts';
import { isAwaitedResult } from './fact-categories.ts';

/** The caption considers at most this many recent facts. */
const MAX_RECENT_FACTS = 60;

/**
 * The facts from the last action or request up to the moment shown. Before them are the earlier results that the person has not read.
 * The person has read the facts of the events before `unreadIndex`.
 */
export function findRecentFacts(narrated: Narrated, unreadIndex: number): readonly Fact[] {
  const facts = listLastFacts(narrated);
  const lastInput = facts.map(({ type }) => type === 'action' || type === 'submission').lastIndexOf(true);
  const isStillDue = (fact: Fact): boolean =>
    fact.index >= unreadIndex && (isAwaitedResult(fact) || isEstimatedOutage(fact));
  return facts.filter((fact, place) => place >= lastInput || isStillDue(fact));
}

/** The last write of another client up to the moment shown. */
export function findLastOtherWrite(narrated: Narrated): OtherWrite | undefined {
  const writes = readOtherWrites(narrated);
  return writes[firstWhere(writes.length, (place) => (writes[place]?.index ?? 0) >= narrated.view.eventCount) - 1];
}

/** Leaves out the routine facts of requests if those arrive faster than one can read. */
function listLastFacts(narrated: Narrated): readonly Fact[] {
  const { view } = narrated;
  const facts = readFacts(narrated);
  const end = firstWhere(facts.length, (place) => (facts[place]?.index ?? 0) >= view.eventCount);
  const last = facts.slice(Math.max(0, end - MAX_RECENT_FACTS), end);
  return isFlooded(view) ? last.filter((fact) => !isRoutine(fact)) : last;
}

/** The page gives up a silent leader just after such an outage, and records that as an action, which must not hide the outage. */
function isEstimatedOutage(fact: Fact): boolean {
  return fact.type === 'outage' && fact.isEstimate === true;
}
