import type { NodeId } from '../raft/types.ts';

/** Formats microseconds as `4000 ms`, without the comma of other texts, because saved runs replay with these words. */
export function plainMilliseconds(us: number): string {
  return `${us / 1_000} ms`;
}

export function unreachableClause(node: NodeId): string {
  return `${node} could not be reached`;
}

export function noAnswerClause(node: NodeId, timeoutUs: number): string {
  return `no answer from ${node} within ${plainMilliseconds(timeoutUs)}`;
}

/** A person repeats a request. */
export const RESENT_CLAUSE = 'no answer had arrived';

/**
 * Returns true if the reason for an attempt is one of the three clauses above. It has to read the words: the events of
 * saved runs and timelines have no other record of the reason, and must stay the same.
 */
export function isTimeoutClause(reason: string): boolean {
  return /^no answer|could not be reached/.test(reason);
}
