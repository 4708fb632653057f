import { countOf, listed } from '../../core/base/text.ts';

/** The terms of the entries of one log, from index 1. */
export type Log = readonly number[];

/** The logs of all nodes at one moment, as a person types them. Other types name a node by its place in `nodes`. */
export interface TypedLogs {
  readonly nodes: readonly TypedLogsNode[];
}

export interface TypedLogsNode {
  readonly name: string;
  /** Undefined if it is unknown. */
  readonly log: Log | undefined;
  /** It cannot vote in the next election. */
  readonly isDown: boolean;
  /** It leads its current term. It may not have heard of a later term, so several nodes can lead. The only leader is the newest one, unless it has a `term`. */
  readonly isLeader?: boolean;
  /** Its current term, if that is given. */
  readonly term?: number;
  /** The highest index that it knows to be committed, if that is given. */
  readonly commitIndex?: number;
}

/** An entry of the log of a node. Indexes count from 1. */
export interface EntryPlace {
  readonly node: number;
  readonly index: number;
}

export const MAX_NODES = 9;
export const MAX_ENTRIES = 30;
/** The most different terms of all entries. */
const MAX_TERMS = 15;
/** The highest term. A run needs one election for each term. */
export const MAX_TERM = 999;

/** Returns a sentence that names the limit which the logs exceed. */
export function findLimit({ nodes }: TypedLogs): string | undefined {
  if (nodes.length === 0) return 'There is no log. Write one line for each node, such as “n1: 1 1 2”.';
  if (nodes.length > MAX_NODES) return `There are ${countOf(nodes.length)} nodes, and the limit is ${MAX_NODES}.`;
  for (const { name, log = [] } of nodes) {
    if (log.length > MAX_ENTRIES) {
      return `The log of ${name} has ${countOf(log.length)} entries, and the limit is ${MAX_ENTRIES}.`;
    }
    const term = log.find((one) => !Number.isInteger(one) || one < 1 || one > MAX_TERM);
    if (term !== undefined) return `The log of ${name} has the term ${term}, but terms go from 1 to ${MAX_TERM}.`;
  }
  for (const { name, term = 0, commitIndex = 0 } of nodes) {
    if (!isUpTo(term, MAX_TERM)) return `${name} is in term ${term}, but a current term goes from 0 to ${MAX_TERM}.`;
    if (!isUpTo(commitIndex, MAX_ENTRIES)) {
      return `${name} has the commit index ${commitIndex}, but a commit index goes from 0 to ${MAX_ENTRIES}.`;
    }
  }
  const { length } = termsOf(nodes.map(({ log = [] }) => log));
  return length > MAX_TERMS ? `The logs have ${length} different terms, and the limit is ${MAX_TERMS}.` : undefined;
}

function isUpTo(value: number, highest: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= highest;
}

/** True if the typed logs say more than the entries and who is down. */
export function hasFacts({ nodes }: TypedLogs): boolean {
  return nodes.some(
    ({ isLeader = false, term, commitIndex }) => isLeader || term !== undefined || commitIndex !== undefined,
  );
}

export function nameNodes({ nodes }: TypedLogs, places: readonly number[], word: 'and' | 'or' = 'and'): string {
  return listed(
    places.map((place) => nodes[place]?.name ?? ''),
    word,
  );
}

/** The different terms of all entries, in rising order. */
export function termsOf(logs: readonly Log[]): readonly number[] {
  return [...new Set(logs.flat())].sort((one, other) => one - other);
}

/** The logs of all nodes. An unknown one is empty. */
export function logsOf({ nodes }: TypedLogs): readonly Log[] {
  return nodes.map(({ log = [] }) => log);
}

/** The number of first entries that two logs share. */
export function countShared(one: Log, other: Log): number {
  const place = one.findIndex((term, at) => term !== other[at]);
  return place === -1 ? one.length : place;
}

export function beginsWith(log: Log, prefix: Log): boolean {
  return countShared(prefix, log) === prefix.length;
}

/** Higher for a log that is more up to date (§5.4.1), of which only the first `length` entries count. */
export function rankOf(log: Log, length = log.length): number {
  return (log[length - 1] ?? 0) * 1_000 + length;
}
