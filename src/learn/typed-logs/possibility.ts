import { BackwardSearch, type LostElection, type NodeTerms } from './backward-search.ts';
import type { FactFlaw } from './fact-flaws.ts';
import { findFlaw, type Flaw } from './flaws.ts';
import { applyStep, emptyLogs, endsIn, type History } from './history.ts';
import { countShared, type EntryPlace, type Log } from './typed-logs.ts';
import { addVanishedEntries } from './vanished-entries.ts';

export type Possibility =
  | { readonly type: 'possible'; readonly history: History }
  /** A proof. `causes` are the entries that the reason names. */
  | { readonly type: 'impossible'; readonly reason: Reason; readonly causes: readonly EntryPlace[] }
  /** The search found neither a history nor a proof. */
  | { readonly type: 'undecided' };

export type Reason =
  | Flaw
  | { readonly type: 'fact'; readonly flaw: FactFlaw }
  /** `cases` are the lowest terms that the node could lead. With `deposedTerm` there is a history in which a later leader exists. */
  | {
      readonly type: 'not-newest-leader';
      readonly node: number;
      readonly cases: readonly { readonly term: number; readonly reason: Reason }[];
      readonly deposedTerm: number | undefined;
    }
  /** `maxTerm` is set if the proof rests on it. */
  | ({ readonly type: 'too-few-votes'; readonly maxTerm: number | undefined } & LostElection);

interface Facts extends NodeTerms {
  /** Makes a history with all facts out of one that the search has found, if it can. */
  readonly complete: (history: History) => History | undefined;
  /** The logs in which that history ends. */
  readonly finals: readonly (Log | undefined)[];
}

/** The most plans of one search that are tried. */
const MAX_PLANS = 200;

/** Decides whether some history of Raft ends in these logs, without a term above `maxTerm`. An unknown log can be anything. */
export function findPossibility(finals: readonly (Log | undefined)[], maxTerm = Infinity, facts?: Facts): Possibility {
  const flaw = findFlaw(
    finals.map((log = []) => log),
    maxTerm,
  );
  if (flaw !== undefined) return { type: 'impossible', reason: flaw, causes: flaw.causes };
  const searchWith = (maxSilentTerms: number, allowsVanishedEntries: boolean): BackwardSearch =>
    new BackwardSearch(finals, { maxTerm, maxSilentTerms, allowsVanishedEntries, facts });
  const plain = searchWith(Infinity, false);
  if (plain.plans().next().done !== true) {
    // The history with the fewest elections. Each silent term copies entries to at least one node.
    for (const silentTerms of finals.keys()) {
      const found = tryPlans(searchWith(silentTerms, false), finals, facts);
      if (found?.type === 'possible') return found;
    }
  }
  const relaxed = searchWith(Infinity, true);
  const found = tryPlans(relaxed, finals, facts);
  if (found !== undefined) return found;
  const lost = plain.lostElection;
  if (relaxed.hasGivenUp || lost === undefined) return { type: 'undecided' };
  const needsLimit = maxTerm < Infinity && findPossibility(finals, Infinity, facts).type !== 'impossible';
  const reason = { type: 'too-few-votes', maxTerm: needsLimit ? maxTerm : undefined, ...lost } as const;
  return { type: 'impossible', reason, causes: [lost.entry, ...lost.newer] };
}

/** Undefined if the search has no plan. */
function tryPlans(
  search: BackwardSearch,
  finals: readonly (Log | undefined)[],
  facts: Facts | undefined,
): Possibility | undefined {
  let plans = 0;
  for (const plan of search.plans()) {
    const found = plan.some(({ needsVanishedEntry }) => needsVanishedEntry)
      ? addVanishedEntries(plan, finals)
      : plan.map(({ term, leader, appends, copies }) => ({ term, leader, appends, copies }));
    const history = found && facts ? facts.complete(found) : found;
    if (history !== undefined) return { type: 'possible', history: copyEarly(history, facts?.finals ?? finals) };
    plans += 1;
    if (plans === MAX_PLANS) break;
  }
  return plans === 0 ? undefined : { type: 'undecided' };
}

/** The search copies entries as late as it can. A teacher would copy them at once, unless a later election needs a node without them. */
function copyEarly(late: History, finals: readonly (Log | undefined)[]): History {
  let history = late;
  let logs = emptyLogs(finals.length);
  for (const [place, first] of history.entries()) {
    let step = first;
    const own = applyStep(logs, step)[step.leader] ?? [];
    for (const [node, final = []] of finals.entries()) {
      const count = countShared(own, final);
      const eager = { ...step, copies: step.copies.with(node, count) };
      if (count > (step.copies[node] ?? 0) && endsIn(history.with(place, eager), finals)) step = eager;
      history = history.with(place, step);
    }
    // Copies of what a node already has are left out.
    const [before, after] = [logs, applyStep(logs, step)];
    const copies = step.copies.map((count, node) =>
      node === first.leader || after[node] === before[node] ? 0 : count,
    );
    history = history.with(place, { ...step, copies });
    logs = after;
  }
  return history;
}
