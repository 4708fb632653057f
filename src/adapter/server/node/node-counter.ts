import type { EventBody } from '../../../core/timeline/events/event.ts';

/** Counts a node's events and disk writes. */
export class NodeCounter {
  readonly counts = {
    /** Synced disk writes, the entries in them, and their total duration, milliseconds. */
    writes: 0,
    entriesWritten: 0,
    writeMs: 0,
    /** Entries applied to the store. */
    applied: 0,
    /** Messages to other nodes. `messagesLost` of them never left this node. */
    messagesSent: 0,
    messagesLost: 0,
    messagesReceived: 0,
    elections: 0,
    electionsWon: 0,
  };

  countWrite(entries: number, durationMs: number): void {
    this.counts.writes += 1;
    this.counts.entriesWritten += entries;
    this.counts.writeMs += durationMs;
  }

  countEvent(event: EventBody): void {
    if (event.type === 'applied') this.counts.applied += 1;
    else if (event.type === 'message-received') this.counts.messagesReceived += 1;
    else if (event.type === 'message-sent') {
      this.counts.messagesSent += 1;
      if (event.delivery !== 'sent') this.counts.messagesLost += 1;
    } else if (event.type === 'became-candidate') this.counts.elections += 1;
    else if (event.type === 'became-leader') this.counts.electionsWon += 1;
  }
}
