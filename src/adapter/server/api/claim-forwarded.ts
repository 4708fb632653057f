import { isLoadClient } from '../../../core/run/load.ts';
import type { ActorId, TimelineEvent } from '../../../core/timeline/events/event.ts';

/**
 * A node does not tell its clients apart in its events. This names the client of a request that the node forwards for the page
 * `requester`, and gives the request the id that the page knows.
 */
export function claimForwarded(timed: TimelineEvent, requester: string): TimelineEvent {
  const { event } = timed;
  const findOwnId = (id: string): string | undefined =>
    id.startsWith(`${requester}.`) ? id.slice(requester.length + 1) : undefined;
  if (event.type === 'request-forwarded') {
    const requestId = findOwnId(event.requestId);
    return requestId === undefined ? timed : { ...timed, event: { ...event, requestId, client: clientOf(requestId) } };
  }
  if (event.type !== 'message-sent' || event.message.type !== 'client-request') return timed;
  // The message keeps its id, because the leader's reply has that one.
  const ownId = findOwnId(event.message.requestId);
  if (ownId === undefined) return timed;
  return { ...timed, event: { ...event, message: { ...event.message, forwardedFor: clientOf(ownId) } } };
}

/** The ids of a load begin with the name of their client. */
function clientOf(requestId: string): ActorId {
  const name = /^c[1-9]\d{2}(?=\.)/.exec(requestId)?.[0];
  return name !== undefined && isLoadClient(name) ? name : 'c1';
}
