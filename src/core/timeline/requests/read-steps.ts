import type { Tallies } from '../../base/tally.ts';
import type { ReadVia } from '../../kv/client-message.ts';
import type { NodeId } from '../../raft/types.ts';
import type { AnyMessage, TimelineEvent } from '../events/event.ts';
import type { RecordedCheck } from '../events/turn-record.ts';

// Follows a read outside the log through the node that has received it (thesis §6.4).
//
// The events of a node count reads, and do not name them. The order still identifies a read. It is queued in the turn that receives
// it, unless that turn replies. The next round that starts covers all queued reads, and so does a follower's next new request for
// a read index. Several rounds can be open, so a read counts as confirmed only if the leader has recorded that for its round, or
// if no read remains. The confirmations come from the recorded checks alone, because a leader ignores some replies.

/** The reason why a leader did not answer by lease. `unknown`: the node has not recorded it. */
export type Fallback = 'off' | 'given-up' | 'none' | 'expired' | 'earlier-lease' | 'first-commit' | 'unknown';

export interface Round {
  readonly number: number;
  /** The peers whose replies the leader has counted. */
  readonly confirmedBy: readonly NodeId[];
  /** The count with which the leader confirmed the round, if it has recorded that. */
  readonly finalCount?: Tallies | undefined;
}

/** The stay of a read on one node. */
export interface Visit {
  readonly via: ReadVia;
  readonly fallback?: Fallback | undefined;
  readonly step:
    | 'received'
    /** A follower needs a read index, and no leader has its request. */
    | 'ask-leader'
    /** The leader has not committed an entry of its term. */
    | 'first-commit'
    | 'next-round'
    | 'round'
    /** The leader has confirmed the read index, and the follower does not have it yet. */
    | 'index-sent'
    | 'apply'
    | 'answered';
  /** The node that confirms the read. */
  readonly leader?: NodeId | undefined;
  readonly round?: Round | undefined;
  /** The read index. */
  readonly index?: number | undefined;
  /** Of a follower's request for the read index. */
  readonly token?: number | undefined;
}

/** An event, with the facts about it that only earlier events tell. */
export interface Observation extends Pick<TimelineEvent, 'actor' | 'event'> {
  /** The checks of its turn. */
  readonly checks: readonly RecordedCheck[];
  readonly beginsTurn: boolean;
  /** The event sends a request for a read index that is not a repeat. */
  readonly isNewRequest: boolean;
  /** The token of the last request for a read index that the actor has received from a node. */
  readonly tokenFrom: (node: NodeId) => number | undefined;
}

/** `checks` are those that the node made for the message with the read. */
export function beginVisit(via: ReadVia, checks: readonly RecordedCheck[]): Visit {
  return { via, step: 'received', fallback: via === 'lease' ? findFallback(checks) : undefined };
}

function findFallback(checks: readonly RecordedCheck[]): Fallback | undefined {
  for (const { kind, values } of checks) {
    if (kind === 'lease' && !values.result) return values.state === 'granted' ? 'expired' : values.state;
    if (kind === 'earlier-lease' && !values.result) return 'earlier-lease';
    if (kind === 'knows-commit' && !values.result) return 'first-commit';
  }
  return undefined;
}

/** Returns the same object if the event does not concern the visit, and undefined if the node no longer has the read. */
export function continueVisit(visit: Visit, node: NodeId, requestId: string, seen: Observation): Visit | undefined {
  const { actor, event } = seen;
  if (visit.step === 'answered') return visit;
  if (actor === node) {
    if (event.type === 'started') return undefined;
    if (event.type === 'read-answered' && event.requestId === requestId) {
      return { ...visit, via: event.via, step: 'answered' };
    }
    if (event.type === 'message-sent' && isReplyTo(event.message, requestId)) return undefined;
    if (visit.step === 'received') return admit(visit, seen);
  }
  if (visit.step === 'apply' || visit.step === 'received') return visit;
  if (visit.via === 'follower') return continueAtFollower(visit, node, seen);
  return actor === node ? continueAtLeader(visit, seen, 'apply') : visit;
}

function isReplyTo(message: AnyMessage, requestId: string): boolean {
  return message.type === 'client-reply' && message.requestId === requestId;
}

function admit(visit: Visit, { actor, event, checks }: Observation): Visit {
  if (visit.via === 'stale') return visit;
  if (event.type === 'reads-ready' && event.via === 'lease' && visit.via === 'lease' && visit.fallback === undefined) {
    return { ...visit, step: 'apply', leader: actor, index: event.index };
  }
  if (event.type !== 'read-queued' || event.from !== undefined) return visit;
  if (event.rule === 'read-forwarded') return visit.via === 'follower' ? { ...visit, step: 'ask-leader' } : visit;
  // The recorded checks have let it use the lease, so this is another read of the same turn.
  if (visit.via === 'lease' && visit.fallback === undefined && checks.length > 0) return visit;
  const fallback = visit.via === 'lease' ? (visit.fallback ?? 'unknown') : undefined;
  return { via: 'read-index', fallback, step: queuedStep(event.rule), leader: actor };
}

function queuedStep(rule: string | undefined): Visit['step'] {
  return rule === 'read-own-term' ? 'first-commit' : 'next-round';
}

function continueAtFollower(visit: Visit, node: NodeId, seen: Observation): Visit {
  const { actor, event } = seen;
  const { via, token } = visit;
  const message = event.type === 'message-sent' ? event.message : undefined;
  if (token === undefined) {
    const isOwn = actor === node && message?.type === 'read-index' && seen.isNewRequest;
    return isOwn ? { ...visit, token: message.token } : visit;
  }
  if (actor === node) {
    return event.type === 'reads-ready' && event.via === 'follower'
      ? { ...visit, step: 'apply', index: event.index }
      : visit;
  }
  const asking: Visit = { via, token, step: 'ask-leader' };
  if (event.type === 'read-queued' && event.from === node) {
    if (seen.tokenFrom(node) === token) return { via, token, step: queuedStep(event.rule), leader: actor };
    // A leader keeps one request of each follower.
    return actor === visit.leader && visit.step !== 'index-sent' ? asking : visit;
  }
  if (actor !== visit.leader || visit.step === 'index-sent') return visit;
  if (event.type === 'started' || (event.type === 'reads-refused' && event.rule === 'read-ends')) return asking;
  if (event.type === 'message-sent' && event.to === node && message?.type === 'read-index-reply') {
    if (message.token !== token) return visit;
    return message.index === undefined ? asking : confirm({ ...visit, index: message.index }, seen, 'index-sent');
  }
  return continueAtLeader(visit, seen, 'index-sent');
}

function continueAtLeader(visit: Visit, seen: Observation, next: 'apply' | 'index-sent'): Visit {
  const { event, checks } = seen;
  const { round } = visit;
  if (round === undefined) {
    if (event.type === 'commit-advanced' && visit.step === 'first-commit') return { ...visit, step: 'next-round' };
    if (event.type !== 'read-round-started') return visit;
    return { ...visit, step: 'round', index: event.index, round: { number: event.round, confirmedBy: [] } };
  }
  if (event.type === 'reads-ready' && event.via === 'read-index') {
    const isOwn = checks.some(
      ({ kind, values }) => kind === 'read-round' && values.round === round.number && values.result,
    );
    return isOwn || event.waiting === 0 ? confirm(visit, seen, next) : visit;
  }
  if (!seen.beginsTurn) return visit;
  const peers = checks.flatMap(({ kind, values }) =>
    kind === 'round-reply' && values.result && values.round >= round.number ? values.peer : [],
  );
  if (peers.length === 0) return visit;
  return { ...visit, round: { ...round, confirmedBy: [...new Set([...round.confirmedBy, ...peers])] } };
}

function confirm(visit: Visit, { checks }: Observation, step: Visit['step']): Visit {
  const { round } = visit;
  if (round === undefined) return { ...visit, step };
  const [finalCount] = checks.flatMap(({ kind, values }) =>
    kind === 'round-majority' && values.result && values.round >= round.number ? [values.tallies] : [],
  );
  return { ...visit, step, round: { ...round, finalCount } };
}
