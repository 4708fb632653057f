import type { ClusterControl } from '../../src/play/control/cluster-control.ts';
import type { TimelineEvent } from '../../src/core/timeline/events/event.ts';

/** The events as the screen has them. Unlike `control.events()`, they have the records of the nodes' turns. */
export async function readRecordedEvents(
  control: Pick<ClusterControl, 'status' | 'subscribe'>,
): Promise<readonly TimelineEvent[]> {
  // This waits for the calls that are in progress.
  await control.status();
  let events: readonly TimelineEvent[] | undefined;
  control.subscribe((update) => {
    if (update.type === 'started') events = update.timeline.slice();
  })();
  if (events === undefined) throw new Error('The cluster has not started.');
  return events;
}

export function hasRecord(timed: TimelineEvent): boolean {
  return 'turn' in timed || 'cause' in timed;
}
