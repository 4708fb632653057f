import type { Action } from '../../../../core/run/action.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { operationOf } from '../../../../core/timeline/view/selectors.ts';

/** A page or a device causes these just by coming and going. A request and a load count by their writes. */
const harmlessActions: ReadonlySet<Action['type']> = new Set([
  'start-node',
  'change-membership',
  'revive',
  'resume',
  'heal',
  'request',
  'set-load',
]);

/** Returns true for a write of any client, and for a fault. A hosted recording with such an event never expires. */
export function isWriteOrFault({ event }: TimelineEvent): boolean {
  switch (event.type) {
    case 'request-submitted':
      return event.operation.type !== 'get';
    case 'entries-appended':
      return event.entries.some((entry) => (operationOf(entry)?.type ?? 'get') !== 'get');
    case 'action':
      return (
        event.isInitial !== true && event.command?.slowMotion === undefined && !harmlessActions.has(event.action.type)
      );
    default:
      return false;
  }
}

export function isLossOfContact({ event }: TimelineEvent): boolean {
  return event.type === 'action' && event.action.type === 'crash' && event.action.isUnreachable === true;
}
