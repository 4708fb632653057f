import type { EventBody } from './event.ts';

export const isFromLeader = (type: string): boolean => type === 'append-entries' || type === 'install-snapshot';

/** Returns true for the events of a heartbeat that changes nothing, on both of its sides. */
export function isIdle(event: EventBody): boolean {
  switch (event.type) {
    case 'timer-set':
    case 'lease-extended':
    case 'lease-promised':
    case 'state-report':
    case 'heartbeat-omitted':
      return true;
    case 'message-sent':
      return isFromLeader(event.message.type) || event.message.type === 'append-entries-reply';
    case 'message-received':
      return event.messageType === 'append-entries' || event.messageType === 'append-entries-reply';
    case 'append-accepted':
      return event.entries === 0;
    default:
      return false;
  }
}
