import { findFactFlaw, listCommits } from './fact-flaws.ts';
import { absentIn, endsIn, type History } from './history.ts';
import { countShared, type Log, logsOf, type TypedLogs, type TypedLogsNode, rankOf, termsOf } from './typed-logs.ts';
import { findPossibility, type Possibility } from './possibility.ts';

// docs/internals/decisions/log-search.md has the argument.

/** The most ways to give terms to several leaders that are tried. */
const MAX_GUESSES = 300;
/** More silent terms in a row than the search can use. */
const AMPLE_TERMS = 250;

/** Decides whether some history ends in the logs, with the stated leaders, current terms and commit indexes. */
export function findFactPossibility(typedLogs: TypedLogs, maxTerm = Infinity): Possibility {
  const { nodes } = typedLogs;
  const ofLogs = findPossibility(
    nodes.map(({ log }) => log),
    maxTerm,
  );
  if (ofLogs.type === 'impossible') return ofLogs;
  const found = decide(typedLogs, maxTerm, maxTerm);
  const leader = nodes.findIndex(lacksTerm);
  if (leader === -1 || found.type === 'impossible') return found;
  return nodes.filter(({ isLeader = false }) => isLeader).length === 1
    ? decideNewestLeader(typedLogs, leader, maxTerm)
    : findFirst(guessTerms(typedLogs), maxTerm);
}

function lacksTerm({ isLeader = false, term }: TypedLogsNode): boolean {
  return isLeader && term === undefined;
}

function withTerm({ nodes }: TypedLogs, node: number, term: number): TypedLogs {
  return { nodes: nodes.map((one, place) => (place === node ? { ...one, term } : one)) };
}

/**
 * The only leader has no term, so it is the newest one. A higher term for it leaves more room for earlier leaders, and does harm
 * only when it passes the current term of a voter. So those terms and a very high one decide. The low ones give a short history.
 */
function decideNewestLeader(typedLogs: TypedLogs, node: number, maxTerm: number): Possibility {
  const first = termsOf(logsOf(typedLogs)).at(-1) ?? 1;
  const given = typedLogs.nodes.map(({ term = first }) => Math.max(term, first));
  const low = given.map((_, place) => first + place + 1);
  const highest = Math.min(maxTerm, Math.max(...given) + AMPLE_TERMS);
  const terms = termsOf([[first, highest], given, low]).filter((term) => term <= maxTerm);
  const cases = [];
  for (const term of terms) {
    const found = decide(withTerm(typedLogs, node, term), maxTerm, term);
    if (found.type === 'possible') return found;
    if (found.type === 'impossible') cases.push({ term, reason: found.reason, causes: found.causes });
  }
  if (cases.length < terms.length) return { type: 'undecided' };
  const deposed = findFirst(guessTerms(typedLogs), maxTerm);
  const led = deposed.type === 'possible' ? deposed.history.filter(({ leader }) => leader === node) : [];
  const told = cases.slice(0, 2);
  return {
    type: 'impossible',
    reason: { type: 'not-newest-leader', node, cases: told, deposedTerm: led.at(-1)?.term },
    causes: told.flatMap(({ causes }) => causes),
  };
}

/** Yields the typed logs with likely terms for the leaders that have none. */
function* guessTerms(typedLogs: TypedLogs): Generator<TypedLogs, void, void> {
  const { nodes } = typedLogs;
  const node = nodes.findIndex(lacksTerm);
  if (node === -1) {
    yield typedLogs;
    return;
  }
  const known = [...logsOf(typedLogs).flat(), ...nodes.map(({ term = 0 }) => term)];
  for (const term of termsOf(known.map((one) => [one, one + 1, one + 2]))) {
    const isTaken = nodes.some((one) => one.isLeader === true && one.term === term);
    if (!isTaken && term >= (nodes[node]?.log?.at(-1) ?? 1)) yield* guessTerms(withTerm(typedLogs, node, term));
  }
}

/** Guesses prove nothing if they fail. */
function findFirst(guesses: Iterable<TypedLogs>, maxTerm: number, lastElection = maxTerm): Possibility {
  let tried = 0;
  for (const guess of guesses) {
    const found = decide(guess, maxTerm, lastElection);
    if (found.type === 'possible') return found;
    tried += 1;
    if (tried === MAX_GUESSES) break;
  }
  return { type: 'undecided' };
}

/** A leader without a term counts as a follower. No term after `lastElection` has a leader. */
function decide(typedLogs: TypedLogs, maxTerm: number, lastElection: number): Possibility {
  const flaw = findFactFlaw(typedLogs, maxTerm);
  if (flaw !== undefined) {
    return { type: 'impossible', reason: { type: 'fact', flaw }, causes: 'entry' in flaw ? [flaw.entry] : [] };
  }
  const { nodes } = typedLogs;
  const found = findPossibility(nodes.map(markedLogOf), lastElection, {
    terms: nodes.map(({ term }) => term),
    leads: nodes.map(ledTermOf),
    finals: nodes.map(({ log }) => log),
    complete: (history) => addFacts(typedLogs, history),
  });
  if (found.type === 'impossible' || !nodes.some(needsLog)) return found;
  const newestFirst = logsOf(typedLogs).toSorted((one, other) => rankOf(other) - rankOf(one));
  const guesses = newestFirst.map((log) => ({
    nodes: nodes.map((node) => (needsLog(node) ? { ...node, log: guessLog(node, log) } : node)),
  }));
  return findFirst(guesses, maxTerm, lastElection);
}

function ledTermOf({ isLeader = false, term }: TypedLogsNode): number | undefined {
  return isLeader ? term : undefined;
}

/** A leader can append an entry at any moment. With that mark in its log, the search has to account for its election. */
function markedLogOf(node: TypedLogsNode): Log | undefined {
  const [{ log }, term] = [node, ledTermOf(node)];
  return log === undefined || term === undefined || log.at(-1) === term ? log : [...log, term];
}

function needsLog(node: TypedLogsNode): boolean {
  return node.log === undefined && (ledTermOf(node) !== undefined || (node.commitIndex ?? 0) > 0);
}

function guessLog({ term = Infinity, commitIndex = 0 }: TypedLogsNode, model: Log): Log {
  const log = model.filter((one) => one <= term);
  return [...log, ...Array.from({ length: commitIndex - log.length }, () => log.at(-1) ?? 1)];
}

/** Takes the marks out of a history, and adds the commits. Undefined unless the result has the logs and the facts. */
function addFacts(typedLogs: TypedLogs, marked: History): History | undefined {
  const { nodes } = typedLogs;
  const [finals, terms] = [nodes.map(({ log }) => log), nodes.map(({ term }) => term)];
  let history: History | undefined = marked.map((step) => {
    const isMark = nodes.some((node) => ledTermOf(node) === step.term && markedLogOf(node) !== node.log);
    return { ...step, appends: isMark ? 0 : step.appends, absent: absentIn(step.term, terms) };
  });
  for (const [place, node] of nodes.entries()) {
    if (node.log === undefined) continue;
    const led = ledTermOf(node);
    if (led !== undefined && !marked.some(({ term, leader }) => term === led && leader === place)) return undefined;
    if ((node.commitIndex ?? 0) > 0) history &&= addCommit(history, finals, listCommits(typedLogs, place));
  }
  return history && endsIn(history, finals) ? history : undefined;
}

/** Lets the leader that appends the last entry of one of the `commits` copy it at once to all that have it in the end. */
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
