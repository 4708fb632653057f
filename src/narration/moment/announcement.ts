import { describeRequestOutcome } from '../../timeline/describe/describe-message.ts';
import { describe } from '../../timeline/describe/describe.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { View } from '../../timeline/view/view.ts';
import { chipLabel } from '../names/followed-writes.ts';

/** Tells an event to a screen reader. A request has the name that the stage gives it, if the view still has it. */
export function tellAloud(told: TimelineEvent, { requests }: View): string {
  const { actor, event } = told;
  if (event.type !== 'request-ended') return withFullStop(describe(told).text);
  const request = requests.findLast(({ client, requestId }) => client === actor && requestId === event.requestId);
  const name = request === undefined ? 'A request' : `The request ${chipLabel(request.operation)}`;
  const { outcome } = event;
  const end =
    outcome.type === 'unknown' ? `has an unknown outcome. ${outcome.reason}` : describeRequestOutcome(outcome);
  return withFullStop(`${name} ${end}`);
}

function withFullStop(text: string): string {
  return text.endsWith('.') ? text : `${text}.`;
}
