import { majorityOf } from '../../core/base/majority.ts';
import { withFittingLeaders } from './commit-leaders.ts';
import { findPossibilityWithFacts } from './possibility-with-facts.ts';
import { type History, playHistory, emptyLogs, votersOf } from './history.ts';
import { hasFacts, logsOf, type TypedLogs } from './typed-logs.ts';
import { findPossibility, type Possibility } from './possibility.ts';
import { countSafe, findLoss } from './safety.ts';

/** The answers to the three questions about typed logs. The last two exist only if the logs are possible and all are known. */
export interface Analysis {
  readonly possibility: Possibility;
  /** For each node, in the next election. */
  readonly chances?: readonly Chance[];
  /** The last index up to which every leader of every later term has the entries. That does not say that they are committed. */
  readonly safe?: number;
}

export interface Chance {
  /** The nodes that are not down and would vote for it, itself included. Empty for a node that is down. */
  readonly voters: readonly number[];
  readonly canWin: boolean;
}

/** The logs must be within the limits of `findLimit`. Without `maxTerm`, their history can use any later terms. */
export function analyze(typedLogs: TypedLogs, { maxTerm }: { readonly maxTerm?: number | undefined } = {}): Analysis {
  const { nodes } = typedLogs;
  const found = searchHistory(typedLogs, maxTerm);
  const possibility =
    found.type === 'possible' ? { ...found, history: withFittingLeaders(typedLogs, found.history) } : found;
  if (possibility.type !== 'possible' || nodes.some(({ log }) => log === undefined)) return { possibility };
  const logs = logsOf(typedLogs);
  const chances = nodes.map(({ isDown }, candidate) => {
    const voters = isDown ? [] : votersOf(logs, candidate).filter((node) => nodes[node]?.isDown === false);
    return { voters, canWin: voters.length >= majorityOf(nodes.length) };
  });
  return { possibility, chances, safe: countSafe(logs) };
}

/** Saved stories open with the history that this finds, so it must stay the same for the same logs. */
export function searchHistory(typedLogs: TypedLogs, maxTerm?: number): Possibility {
  const logs = typedLogs.nodes.map(({ log }) => log);
  return hasFacts(typedLogs) ? findPossibilityWithFacts(typedLogs, maxTerm) : findPossibility(logs, maxTerm);
}

/** Returns the terms after `history` in which an entry of that node is lost. Undefined if it is safe. */
export function lossAfter(typedLogs: TypedLogs, history: History, node: number, index: number): History | undefined {
  const logs = playHistory(emptyLogs(typedLogs.nodes.length), history)?.at(-1) ?? [];
  const lastTerm = Math.max(history.at(-1)?.term ?? 0, ...typedLogs.nodes.map(({ term = 0 }) => term));
  return findLoss(logs, logs[node]?.slice(0, index) ?? [], lastTerm + 1);
}
