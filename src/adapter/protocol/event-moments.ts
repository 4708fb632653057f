import type { EventBody, NodeStateReport, TimelineEvent } from '../../core/timeline/events/event.ts';

type Convert = (momentUs: number) => number;

/** Converts every time in the event from one clock to another. */
function mapMoments(event: EventBody, convert: Convert): EventBody {
  switch (event.type) {
    case 'state-report': {
      const { deadlineUs, lease } = event.report;
      // 0 means that no timer runs.
      const timerUs = deadlineUs === 0 ? 0 : convert(deadlineUs);
      return {
        ...event,
        report: { ...event.report, deadlineUs: timerUs, lease: mapLease(lease, convert) },
      };
    }
    case 'clock-changed':
      return { ...event, deadlineUs: convert(event.deadlineUs), ...mapLease(event, convert) };
    default:
      if ('deadlineUs' in event) return { ...event, deadlineUs: convert(event.deadlineUs) };
      if ('untilUs' in event) return { ...event, untilUs: convert(event.untilUs) };
      if ('dueUs' in event) return { ...event, dueUs: convert(event.dueUs) };
      return event;
  }
}

/** The same, with the time at which the event happened. */
export function mapTimes(timed: TimelineEvent, convert: Convert): TimelineEvent {
  const { atUs, event, cause } = timed;
  return {
    ...timed,
    atUs: convert(atUs),
    event: mapMoments(event, convert),
    ...(cause && { cause: { ...cause, atUs: convert(cause.atUs) } }),
  };
}

function mapLease(lease: NodeStateReport['lease'], convert: Convert): NodeStateReport['lease'] {
  const convertIfAny = (momentUs: number | undefined): number | undefined =>
    momentUs === undefined ? undefined : convert(momentUs);
  return {
    heldUntilUs: convertIfAny(lease.heldUntilUs),
    promisedUntilUs: convertIfAny(lease.promisedUntilUs),
    waitUntilUs: convertIfAny(lease.waitUntilUs),
  };
}
