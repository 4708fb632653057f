import type { NodeId } from '../raft/types.ts';
import type { ClientReply } from './client-message.ts';

/**
 * An attempt without a result. `refused`: the node was busy, full, behind, or in a transfer. `resent`: a person did not wait for the
 * answer.
 */
export interface Setback {
  readonly from: NodeId;
  readonly cause: 'no-answer' | 'resent' | 'redirect' | 'no-leader' | 'leadership-lost' | 'refused' | 'unknown';
}

/** The clerk's reason for a new attempt, or for the end of a request. A result can come from the node of an earlier attempt. */
export type AttemptResult = Setback | { readonly from: NodeId; readonly cause: 'result' };

/** Names the setback in a reply that the clerk acts on. */
export function classifyReply(from: NodeId, { outcome, answeredBy = from }: ClientReply): Setback['cause'] {
  // A node that passes a reply on has not decided it.
  if (answeredBy !== from || 'result' in outcome) return 'unknown';
  if (outcome.type === 'not-leader') return outcome.leader === undefined ? 'no-leader' : 'redirect';
  return outcome.type === 'leadership-lost' ? outcome.type : 'refused';
}
