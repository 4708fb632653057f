import { majorityOf } from '../../core/base/majority.ts';
import { beginsWith, type Log, rankOf } from './typed-logs.ts';

/** One term with a leader. A node's term never falls, so every history of Raft can be told in such steps. */
export interface Step {
  readonly term: number;
  readonly leader: number;
  /** The number of entries that the leader appends. */
  readonly appends: number;
  /** For each node, the number of first entries of the leader's log that reach it. */
  readonly copies: readonly number[];
  /** The nodes that never reach this term. They neither vote nor get entries. */
  readonly absent?: readonly number[];
  /** The leader commits the entries up to this index. Only the commits that the typed logs need are told. */
  readonly commits?: number;
}

export type History = readonly Step[];

/** The nodes whose logs allow them to vote for the candidate, itself included. */
export function votersOf(logs: readonly Log[], candidate: number): readonly number[] {
  const rank = rankOf(logs[candidate] ?? []);
  return logs.map((_, node) => node).filter((node) => rankOf(logs[node] ?? []) <= rank);
}

export function canBeElected(logs: readonly Log[], candidate: number): boolean {
  return votersOf(logs, candidate).length >= majorityOf(logs.length);
}

/** The nodes whose current terms are known, and below that term. */
export function absentIn(term: number, currentTerms: readonly (number | undefined)[]): readonly number[] {
  return currentTerms.flatMap((current = Infinity, node) => (current < term ? [node] : []));
}

/** The nodes that vote for the leader of the step, itself included. */
export function votersIn(logs: readonly Log[], { leader, absent }: Step): readonly number[] {
  const voters = votersOf(logs, leader);
  return absent === undefined ? voters : voters.filter((node) => !absent.includes(node));
}

/** Returns the logs after the step, whether or not its leader can be elected. */
export function applyStep(logs: readonly Log[], { term, leader, appends, copies }: Step): readonly Log[] {
  const own = [...(logs[leader] ?? []), ...Array.from({ length: appends }, () => term)];
  return logs.map((log, node) => {
    if (node === leader) return own;
    const prefix = own.slice(0, copies[node] ?? 0);
    return beginsWith(log, prefix) ? log : prefix;
  });
}

/** Returns the logs before each step and after the last one. Undefined if a leader lacks votes, or an absent node takes part. */
export function playHistory(start: readonly Log[], history: History): readonly (readonly Log[])[] | undefined {
  const moments = [start];
  let logs = start;
  for (const step of history) {
    if (votersIn(logs, step).length < majorityOf(logs.length)) return undefined;
    if (step.absent?.some((node) => node === step.leader || step.copies[node] !== 0) === true) return undefined;
    logs = applyStep(logs, step);
    moments.push(logs);
  }
  return moments;
}

export function emptyLogs(count: number): readonly Log[] {
  return Array.from({ length: count }, () => []);
}

/** Returns true if the history leads from empty logs to these. An unknown log can end as it likes. */
export function endsIn(history: History, wanted: readonly (Log | undefined)[]): boolean {
  const logs = playHistory(emptyLogs(wanted.length), history)?.at(-1);
  return logs?.every((log, node) => wanted[node] === undefined || log.join() === wanted[node].join()) === true;
}
