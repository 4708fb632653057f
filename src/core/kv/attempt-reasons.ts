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

/** Recognizes the three clauses above. Only for events without the clerk's record: a file has nothing but these words. */
export function readTimeoutClause(reason: string): 'resent' | 'no-answer' | undefined {
  if (reason === RESENT_CLAUSE) return 'resent';
  return /^no answer|could not be reached/.test(reason) ? 'no-answer' : undefined;
}
