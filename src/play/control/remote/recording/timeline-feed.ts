import { EventMerge } from '../../../../core/timeline/events/event-merge.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { RecordingWriter } from './recording-writer.ts';
import type { ContinuedRecording } from './recording-opener.ts';

/** Takes the events of one attachment, for its view and for the storage. */
export class TimelineFeed {
  readonly merge: EventMerge;
  readonly writer: RecordingWriter;
  readonly continued: ContinuedRecording | undefined;

  constructor(continued?: ContinuedRecording) {
    const afterUs = continued?.claimed.head.untilUs;
    this.merge = new EventMerge(afterUs);
    this.writer = new RecordingWriter(afterUs);
    this.continued = continued;
    const reason = 'The stored timeline ends before its answer.';
    for (const [requestId, actor] of continued?.restored.openRequests ?? []) {
      const event = { type: 'request-ended', requestId, outcome: { type: 'unknown', reason } } as const;
      this.add(actor, [{ atUs: (afterUs ?? 0) + 1, actor, event }]);
    }
  }

  add(stream: string, events: readonly TimelineEvent[]): void {
    this.merge.add(stream, events);
    this.writer.add(stream, events);
  }
}
