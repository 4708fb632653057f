import type { Timeline } from '../../../core/timeline/timeline.ts';

/** After this many events the search checks that the message is still on its way. That needs a view, which is slow. */
const CHECK_EVENTS = 20_000;

/** Returns a function that gives the index at which the message of an event has arrived. Each call reads only the new events. */
export function watchReceipt(timeline: Timeline, index: number): () => number | undefined {
  const sent = timeline.at(index)?.event;
  if (sent?.type !== 'message-sent' || sent.delivery !== 'sent') return () => undefined;
  let next = index + 1;
  return () => {
    for (; next < timeline.length; next += 1) {
      const event = timeline.at(next)?.event;
      if (event?.type === 'message-received' && event.messageId === sent.messageId) return next;
      if ((next - index) % CHECK_EVENTS === 0 && !timeline.viewAfter(next).messages.has(sent.messageId)) {
        next = Infinity;
      }
    }
    return undefined;
  };
}
