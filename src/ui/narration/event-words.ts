import { describe, type EventDescription } from '../../timeline/describe/describe.ts';
import type { ActorId, TimelineEvent } from '../../timeline/events/event.ts';
import type { View } from '../../timeline/view/view.ts';

/** The client that sends the requests of the person at the screen. */
export const OWN_CLIENT: ActorId = 'c1';

interface Wording {
  /** In an opened file the clients and the actions are not those of the person. */
  readonly isFile: boolean;
  /** The view just before the event, with which some texts say more. */
  readonly before?: View | undefined;
}

/** Describes an event as the screen does: the person is "you". Exported files keep the ids of {@link describe}. */
export function describeOnScreen(timed: TimelineEvent, { isFile, before }: Wording): EventDescription {
  return describe(timed, before, isFile ? undefined : OWN_CLIENT);
}
