import type { EventBody, TimelineEvent } from '../../../core/timeline/events/event.ts';

const mainTypes: ReadonlySet<EventBody['type']> = new Set([
  'started',
  'halted',
  'node-left',
  'torn-write-dropped',
  'became-pre-candidate',
  'became-candidate',
  'vote-cast',
  'became-leader',
  'became-follower',
  'transfer-started',
  'transfer-timed-out',
  'transfer-refused',
  'configuration-changed',
  'membership-refused',
  'removed',
  'lease-wait-started',
  'entries-truncated',
  'snapshot-installed',
  'snapshot-refused',
  'session-expired',
  'note',
]);

/** Returns true for elections, faults, requests and commits. All other events are the bookkeeping that leads to them. */
export function isMainEvent({ actor, event }: TimelineEvent): boolean {
  if (event.type === 'action') return event.action.type !== 'request';
  // Followers only learn of a commit.
  if (event.type === 'commit-advanced') return event.rule === 'commit-majority';
  if (event.type !== 'request-submitted' && event.type !== 'request-ended') return mainTypes.has(event.type);
  // A load has hundreds of requests a second. Only those that go wrong are news.
  const isOfLoad = event.requestId.startsWith(`${actor}.`);
  return !isOfLoad || (event.type === 'request-ended' && event.outcome.type !== 'committed');
}
