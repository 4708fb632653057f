import { applyStep, canBeElected, type History, type Step } from './history.ts';
import { beginsWith, countShared, type Log, rankOf } from './typed-logs.ts';

// docs/internals/decisions/log-search.md has the argument.

/** The nodes that can become leaders, at once or after other leaders have overwritten logs. */
interface Contenders {
  readonly nodes: readonly number[];
  /** The number of first entries that they all share. */
  readonly shared: number;
  /** The rank of the oldest entry that follows the shared ones. A leader can cut other logs back to it. */
  readonly lowestFork: number;
}

/** Returns the number of first entries that every leader of every later term has. The logs must be possible. */
export function countSafe(logs: readonly Log[]): number {
  for (let contenders = findElectable(logs); ;) {
    const next = widen(logs, contenders);
    if (next === undefined) return contenders.shared;
    contenders = next;
  }
}

function describeContenders(logs: readonly Log[], nodes: readonly number[]): Contenders {
  const own = nodes.map((node) => logs[node] ?? []);
  const shared = Math.min(...own.map((log) => countShared(log, own[0] ?? [])));
  // A contender without further entries is older than every fork.
  const lowestFork = Math.min(...own.map((log) => rankOf(log, Math.min(log.length, shared + 1))));
  return { nodes, shared, lowestFork };
}

function findElectable(logs: readonly Log[]): Contenders {
  return describeContenders(
    logs,
    [...logs.keys()].filter((node) => canBeElected(logs, node)),
  );
}

/** Undefined if no further node can become a leader. */
function widen(logs: readonly Log[], { nodes, lowestFork }: Contenders): Contenders | undefined {
  const more = [...logs.keys()].filter((node) => !nodes.includes(node) && rankOf(logs[node] ?? []) >= lowestFork);
  return more.length === 0 ? undefined : describeContenders(logs, [...nodes, ...more]);
}

/**
 * Returns further terms, from `firstTerm` on, after which no log has the last entry of `doomed`. Undefined if that entry is safe.
 * The last leader lacks the entry, and overwrites it everywhere.
 */
export function findLoss(logs: readonly Log[], doomed: Log, firstTerm: number): History | undefined {
  const lacks = (node: number): boolean => !beginsWith(logs[node] ?? [], doomed);
  const contenders = findElectable(logs);
  const [winner] = contenders.nodes
    .filter(lacks)
    .sort((one, other) => rankOf(logs[other] ?? []) - rankOf(logs[one] ?? []));
  if (winner !== undefined) {
    const own = logs[winner] ?? [];
    // Only a conflict deletes entries, so a log that is a beginning of another needs a new entry.
    const appends = logs.some((log) => log.length > own.length && beginsWith(log, own)) ? 1 : 0;
    return [
      stepOf(logs, firstTerm, winner, appends, (log) =>
        appends === 0 && beginsWith(log, own) ? 0 : own.length + appends,
      ),
    ];
  }
  const newcomers = widen(logs, contenders)?.nodes.filter((node) => !contenders.nodes.includes(node));
  if (newcomers === undefined) return undefined;
  const { nodes, shared, lowestFork } = contenders;
  const cutter = nodes.find((node) => rankOf(logs[node] ?? [], shared + 1) === lowestFork) ?? 0;
  const forkWith = (node: number): number => describeContenders(logs, [cutter, node]).lowestFork;
  const next =
    newcomers.find(lacks) ?? newcomers.reduce((best, node) => (forkWith(node) < forkWith(best) ? node : best));
  const steps = cutBack(logs, contenders, cutter, next, firstTerm);
  const rest = findLoss(steps.reduce(applyStep, logs), doomed, firstTerm + steps.length);
  return rest && [...steps, ...rest];
}

/** Returns the terms in which the cutter, which has the lowest fork, cuts other logs back until the node `next` can win. */
function cutBack(
  start: readonly Log[],
  { nodes, shared }: Contenders,
  cutter: number,
  next: number,
  firstTerm: number,
): History {
  const fork = start[cutter]?.slice(0, shared + 1) ?? [];
  const blocks = (log: Log): boolean => rankOf(log) > rankOf(start[next] ?? []);
  const cut = (log: Log): number => (blocks(log) && !beginsWith(log, fork) ? fork.length : 0);
  const direct = stepOf(start, firstTerm, cutter, 0, cut);
  if (canBeElected(applyStep(start, direct), next)) return [direct];
  // Logs that continue the fork get shorter only by way of a conflict. The cutter must still win afterwards.
  const rival = nodes.find((node) => !beginsWith(start[node] ?? [], fork)) ?? 0;
  const isOvertaken = rankOf(start[rival] ?? [], fork.length) > rankOf(start[cutter] ?? []);
  const steps = isOvertaken ? [stepOf(start, firstTerm, cutter, 1, () => 0)] : [];
  const conflict = (log: Log, node: number): number =>
    node !== cutter && blocks(log) && beginsWith(log, fork) ? fork.length : 0;
  steps.push(stepOf(start, firstTerm + steps.length, rival, 0, conflict));
  return [...steps, stepOf(steps.reduce(applyStep, start), firstTerm + steps.length, cutter, 0, cut)];
}

function stepOf(
  logs: readonly Log[],
  term: number,
  leader: number,
  appends: number,
  countFor: (log: Log, node: number) => number,
): Step {
  return { term, leader, appends, copies: logs.map((log, node) => (node === leader ? 0 : countFor(log, node))) };
}
