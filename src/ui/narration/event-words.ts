import { describe, type EventDescription } from '../../timeline/describe/describe.ts';
import type { ActorId, TimelineEvent } from '../../timeline/events/event.ts';
import type { View } from '../../timeline/view/view.ts';
import { isByMachine } from '../../timeline/run/action.ts';

/** The client that sends the requests of the person at the screen. */
export const OWN_CLIENT: ActorId = 'c1';

/** Stands for the person while a text is built. Texts escape control characters, so no key or value can contain it. */
const YOU = '\u0001';

interface Wording {
  /** In an opened file the clients and the actions are not those of the person. */
  readonly isFile: boolean;
  /** The view just before the event, with which some texts say more. */
  readonly before?: View | undefined;
}

/** Describes an event as the screen does: the person is "you". Exported files keep the ids of {@link describe}. */
export function describeOnScreen(timed: TimelineEvent, { isFile, before }: Wording): EventDescription {
  if (isFile) return describe(timed, before);
  const description = describe(markPerson(timed), before);
  const { event } = timed;
  const { text } = description;
  // A client's own event describes a request.
  if (event.type === 'action' && event.action.type !== 'request' && !isByMachine(event.action)) {
    return { ...description, text: `You ${text.charAt(0).toLowerCase()}${text.slice(1)}` };
  }
  return text.includes(YOU) ? { ...description, text: addressPerson(text) } : description;
}

/** Replaces the id of the person's client in the fields that name actors, and nowhere else. */
function markPerson({ atUs, actor, event }: TimelineEvent): TimelineEvent {
  const mark = (id: ActorId): ActorId => (id === OWN_CLIENT ? YOU : id);
  const marked = { atUs, actor: mark(actor), event };
  if (event.type === 'message-sent') {
    const { message } = event;
    const isForwarded = 'forwardedFor' in message && message.forwardedFor === OWN_CLIENT;
    const forwarded = isForwarded ? { ...message, forwardedFor: YOU } : message;
    return { ...marked, event: { ...event, to: mark(event.to), message: forwarded } };
  }
  if (event.type === 'message-received') return { ...marked, event: { ...event, from: mark(event.from) } };
  if (event.type === 'request-forwarded') return { ...marked, event: { ...event, client: mark(event.client) } };
  if (event.type !== 'action' || event.action.type !== 'request') return marked;
  return { ...marked, event: { ...event, action: { ...event.action, client: mark(event.action.client) } } };
}

const openings: readonly (readonly [thirdPerson: string, secondPerson: string])[] = [
  [`${YOU}'s`, 'Your request'],
  [`${YOU} submits`, 'You submit request'],
  [`${YOU} has`, 'You have'],
  [`${YOU} learns that its`, 'You learn that your'],
];

function addressPerson(text: string): string {
  const opening = openings.find(([thirdPerson]) => text.startsWith(thirdPerson));
  const opened =
    opening === undefined
      ? text.replace(new RegExp(`^${YOU} (\\w+)s\\b`), 'You $1')
      : opening[1] + text.slice(opening[0].length);
  return opened.replaceAll(`${YOU}'s`, 'your').replaceAll(YOU, 'you');
}
