import { findFactFlaw, listCommits } from './fact-flaws.ts';
import { absentIn, endsIn, type History } from './history.ts';
import { countShared, type Log, logsOf, type TypedLogs, type TypedLogsNode, rankOf, termsOf } from './typed-logs.ts';
import { findPossibility, type Possibility } from './possibility.ts';

// Typed logs can come with facts: which nodes lead, their current terms, and their commit indexes. `findPossibility` searches for a
// history that ends in the logs. This file makes that search respect the facts:
//
// 1. A leader without a stated term gets one. For a single leader, a few terms cover all cases. For several, the terms are guessed.
// 2. Each leader's log gets an entry of its term, a marker, so that the search must elect that leader.
// 3. A history that the search finds loses its markers and gains the commits. It counts only if it still ends in the logs.
//
// "Impossible" must be a proof, so a guess that fails gives "undecided". docs/internals/decisions/log-search.md has the argument.

/** The most guesses that are tried, of leaders' terms or of unknown logs. */
const MAX_GUESSES = 300;
/** More terms in a row without an entry than the search can use. */
const AMPLE_TERMS = 250;

/** Decides whether some history ends in the logs, with the stated leaders, current terms and commit indexes. */
export function findPossibilityWithFacts(typedLogs: TypedLogs, maxTerm = Infinity): Possibility {
  const { nodes } = typedLogs;
  const withoutFacts = findPossibility(
    nodes.map(({ log }) => log),
    maxTerm,
  );
  if (withoutFacts.type === 'impossible') return withoutFacts;
  const found = decideWithGivenTerms(typedLogs, maxTerm, maxTerm);
  const leaderWithoutTerm = nodes.findIndex(isLeaderWithoutTerm);
  // What is impossible with that node as a follower stays impossible if it leads.
  if (leaderWithoutTerm === -1 || found.type === 'impossible') return found;
  const isOnlyLeader = nodes.filter(({ isLeader = false }) => isLeader).length === 1;
  return isOnlyLeader
    ? decideNewestLeader(typedLogs, leaderWithoutTerm, maxTerm)
    : tryGuesses(guessLeaderTerms(typedLogs), maxTerm);
}

function isLeaderWithoutTerm({ isLeader = false, term }: TypedLogsNode): boolean {
  return isLeader && term === undefined;
}

function withTerm({ nodes }: TypedLogs, node: number, term: number): TypedLogs {
  return { nodes: nodes.map((one, place) => (place === node ? { ...one, term } : one)) };
}

/**
 * A single leader without a term is taken to be the newest leader. A higher term for it leaves more room for earlier leaders, and does
 * harm only when it passes the current term of a voter. So it is enough to try the nodes' current terms and one very high term. A few
 * low terms are tried too, because they give a shorter history.
 */
function decideNewestLeader(typedLogs: TypedLogs, node: number, maxTerm: number): Possibility {
  const lastLogTerm = termsOf(logsOf(typedLogs)).at(-1) ?? 1;
  const currentTerms = typedLogs.nodes.map(({ term = lastLogTerm }) => Math.max(term, lastLogTerm));
  const lowTerms = currentTerms.map((_, place) => lastLogTerm + place + 1);
  const highTerm = Math.min(maxTerm, Math.max(...currentTerms) + AMPLE_TERMS);
  const terms = termsOf([[lastLogTerm, highTerm], currentTerms, lowTerms]).filter((term) => term <= maxTerm);
  const refuted = [];
  for (const term of terms) {
    const found = decideWithGivenTerms(withTerm(typedLogs, node, term), maxTerm, term);
    if (found.type === 'possible') return found;
    if (found.type === 'impossible') refuted.push({ term, reason: found.reason, causes: found.causes });
  }
  if (refuted.length < terms.length) return { type: 'undecided' };
  // It cannot be the newest leader. The answer also says whether it can be a deposed one.
  const deposed = tryGuesses(guessLeaderTerms(typedLogs), maxTerm);
  const ownTerms = deposed.type === 'possible' ? deposed.history.filter(({ leader }) => leader === node) : [];
  const examples = refuted.slice(0, 2);
  return {
    type: 'impossible',
    reason: { type: 'not-newest-leader', node, cases: examples, deposedTerm: ownTerms.at(-1)?.term },
    causes: examples.flatMap(({ causes }) => causes),
  };
}

/** Yields the typed logs with likely terms for the leaders that have none. */
function* guessLeaderTerms(typedLogs: TypedLogs): Generator<TypedLogs, void, void> {
  const { nodes } = typedLogs;
  const node = nodes.findIndex(isLeaderWithoutTerm);
  if (node === -1) {
    yield typedLogs;
    return;
  }
  const known = [...logsOf(typedLogs).flat(), ...nodes.map(({ term = 0 }) => term)];
  for (const term of termsOf(known.map((one) => [one, one + 1, one + 2]))) {
    const isTaken = nodes.some((one) => one.isLeader === true && one.term === term);
    if (!isTaken && term >= (nodes[node]?.log?.at(-1) ?? 1)) yield* guessLeaderTerms(withTerm(typedLogs, node, term));
  }
}

/** Returns the first guess that is possible. Guesses that fail prove nothing, so the answer is never "impossible". */
function tryGuesses(guesses: Iterable<TypedLogs>, maxTerm: number, lastElection = maxTerm): Possibility {
  let tried = 0;
  for (const guess of guesses) {
    const found = decideWithGivenTerms(guess, maxTerm, lastElection);
    if (found.type === 'possible') return found;
    tried += 1;
    if (tried === MAX_GUESSES) break;
  }
  return { type: 'undecided' };
}

/** A leader without a term counts as a follower. No term after `lastElection` has a leader. */
function decideWithGivenTerms(typedLogs: TypedLogs, maxTerm: number, lastElection: number): Possibility {
  const flaw = findFactFlaw(typedLogs, maxTerm);
  if (flaw !== undefined) {
    return { type: 'impossible', reason: { type: 'fact', flaw }, causes: 'entry' in flaw ? [flaw.entry] : [] };
  }
  const { nodes } = typedLogs;
  const found = findPossibility(nodes.map(logWithMarkerOf), lastElection, {
    terms: nodes.map(({ term }) => term),
    leads: nodes.map(ledTermOf),
    finals: nodes.map(({ log }) => log),
    complete: (history) => addFacts(typedLogs, history),
  });
  if (found.type === 'impossible' || !nodes.some(needsGuessedLog)) return found;
  // An election or a commit index cannot be checked without the node's log. Give such nodes each of the known logs in turn.
  const newestFirst = logsOf(typedLogs).toSorted((one, other) => rankOf(other) - rankOf(one));
  const guesses = newestFirst.map((log) => ({
    nodes: nodes.map((node) => (needsGuessedLog(node) ? { ...node, log: guessLog(node, log) } : node)),
  }));
  return tryGuesses(guesses, maxTerm, lastElection);
}

function ledTermOf({ isLeader = false, term }: TypedLogsNode): number | undefined {
  return isLeader ? term : undefined;
}

/** Ends a leader's log with an entry of its term, which it can append at any moment. The search must then account for its election. */
function logWithMarkerOf(node: TypedLogsNode): Log | undefined {
  const { log } = node;
  const term = ledTermOf(node);
  return log === undefined || term === undefined || log.at(-1) === term ? log : [...log, term];
}

function needsGuessedLog(node: TypedLogsNode): boolean {
  return node.log === undefined && (ledTermOf(node) !== undefined || (node.commitIndex ?? 0) > 0);
}

/** The model without the entries after the node's term, extended to its commit index. */
function guessLog({ term = Infinity, commitIndex = 0 }: TypedLogsNode, model: Log): Log {
  const log = model.filter((one) => one <= term);
  return [...log, ...Array.from({ length: commitIndex - log.length }, () => log.at(-1) ?? 1)];
}

/** Takes the markers out of a history, and adds the commits. Undefined unless the result has the logs and the facts. */
function addFacts(typedLogs: TypedLogs, marked: History): History | undefined {
  const { nodes } = typedLogs;
  const finals = nodes.map(({ log }) => log);
  const terms = nodes.map(({ term }) => term);
  let history: History | undefined = marked.map((step) => {
    const hasMarker = nodes.some((node) => ledTermOf(node) === step.term && logWithMarkerOf(node) !== node.log);
    return { ...step, appends: hasMarker ? 0 : step.appends, absent: absentIn(step.term, terms) };
  });
  for (const [place, node] of nodes.entries()) {
    if (node.log === undefined) continue;
    const led = ledTermOf(node);
    if (led !== undefined && !marked.some(({ term, leader }) => term === led && leader === place)) return undefined;
    if ((node.commitIndex ?? 0) > 0) history &&= addCommit(history, finals, listCommits(typedLogs, place));
  }
  return history && endsIn(history, finals) ? history : undefined;
}

/**
 * Adds the first of the `commits` with which the history still ends in `finals`. The leader that appends its last entry copies it, in
 * that same term, to all nodes that have it in the end.
 */
function addCommit(
  history: History,
  finals: readonly (Log | undefined)[],
  commits: readonly Log[],
): History | undefined {
  for (const entries of commits) {
    const place = history.findIndex(({ term }) => term === entries.at(-1));
    const step = history[place];
    if (step === undefined) continue;
    const copies = step.copies.map((count, node) =>
      step.absent?.includes(node) === true ? 0 : Math.max(count, countShared(entries, finals[node] ?? entries)),
    );
    const next = history.with(place, { ...step, copies, commits: Math.max(step.commits ?? 0, entries.length) });
    if (endsIn(next, finals)) return next;
  }
  return undefined;
}
