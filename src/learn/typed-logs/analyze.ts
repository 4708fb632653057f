import { majorityOf } from '../../core/base/majority.ts';
import { withFittingLeaders } from './commit-leaders.ts';
import { findFactPossibility } from './fact-possibility.ts';
import { type History, playHistory, emptyLogs, votersOf } from './history.ts';
import { hasFacts, logsOf, type Position } from './position.ts';
import { findPossibility, type Possibility } from './possibility.ts';
import { countSafe, findLoss } from './safety.ts';

/** The answers to the three questions about a position. The last two exist only if it is possible and all logs are known. */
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

/** The position must be within the limits of `findLimit`. Without `maxTerm`, its history can use any later terms. */
export function analyze(position: Position, { maxTerm }: { readonly maxTerm?: number | undefined } = {}): Analysis {
  const { nodes } = position;
  const found = searchHistory(position, maxTerm);
  const possibility =
    found.type === 'possible' ? { ...found, history: withFittingLeaders(position, found.history) } : found;
  if (possibility.type !== 'possible' || nodes.some(({ log }) => log === undefined)) return { possibility };
  const logs = logsOf(position);
  const chances = nodes.map(({ isDown }, candidate) => {
    const voters = isDown ? [] : votersOf(logs, candidate).filter((node) => nodes[node]?.isDown === false);
    return { voters, canWin: voters.length >= majorityOf(nodes.length) };
  });
  return { possibility, chances, safe: countSafe(logs) };
}

/** Saved stories open with the history that this finds, so it must stay the same for each position. */
export function searchHistory(position: Position, maxTerm?: number): Possibility {
  const logs = position.nodes.map(({ log }) => log);
  return hasFacts(position) ? findFactPossibility(position, maxTerm) : findPossibility(logs, maxTerm);
}

/** Returns the terms after `history` in which an entry of that node is lost. Undefined if it is safe. */
export function lossAfter(position: Position, history: History, node: number, index: number): History | undefined {
  const logs = playHistory(emptyLogs(position.nodes.length), history)?.at(-1) ?? [];
  const lastTerm = Math.max(history.at(-1)?.term ?? 0, ...position.nodes.map(({ term = 0 }) => term));
  return findLoss(logs, logs[node]?.slice(0, index) ?? [], lastTerm + 1);
}
