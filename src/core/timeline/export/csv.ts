import { csvCellOf } from '../../base/csv-cell.ts';
import type { Action } from '../../run/action.ts';
import type { ActorId, AnyMessage, EventBody } from '../events/event.ts';
import { describeRow, type Excerpt, type ExcerptRow, type RowPieces } from './excerpt.ts';
import { createLatencyMeter } from './request-latencies.ts';

/** Programs can read columns by their position, so a new one goes to the end. */
const HEADER = 'index,time_us,actor,kind,type,text,term,peer,log_index,request,outcome,latency_us';

/** A table with a row per event (RFC 4180). */
export function* writeCsv(excerpt: Excerpt, pieces: RowPieces): Generator<string, void, void> {
  yield `${HEADER}\r\n`;
  const measureLatency = createLatencyMeter(excerpt);
  for (const rows of pieces) {
    let piece = '';
    for (const row of rows) {
      // The filter can hide the sending of a request, so the meter sees all rows.
      const latencyUs = measureLatency(row.event);
      if (row.isExported) piece += lineOf(row, excerpt.knowsRoles, latencyUs);
    }
    yield piece;
  }
}

function lineOf(row: ExcerptRow, knowsTerms: boolean, latencyUs: number | undefined): string {
  const { atUs, actor, event } = row.event;
  const { text, kind } = describeRow(row);
  const term = knowsTerms ? row.after.nodes[actor]?.term : undefined;
  const cells = [
    row.index,
    atUs,
    actor,
    kind,
    event.type,
    text,
    term ?? '',
    peerOf(event) ?? '',
    logIndexOf(row) ?? '',
    requestOf(row) ?? '',
    event.type === 'request-ended' ? event.outcome.type : '',
    latencyUs ?? '',
  ];
  return `${cells.map(csvCellOf).join(',')}\r\n`;
}

/** The other node or client that the event names. */
function peerOf(event: EventBody): ActorId | undefined {
  if (event.type === 'commit-advanced') return undefined;
  if (event.type === 'action') return 'node' in event.action ? event.action.node : undefined;
  if ('to' in event) return event.to;
  if ('from' in event) return event.from;
  if ('peer' in event) return event.peer;
  if ('candidate' in event) return event.candidate;
  if ('leader' in event) return event.leader;
  if ('by' in event) return event.by;
  return 'node' in event ? event.node : undefined;
}

/** The index of the entry that the event is about. Of several it is the last, but of deleted ones the first. */
function logIndexOf({ event: { event }, before }: ExcerptRow): number | undefined {
  switch (event.type) {
    case 'message-sent':
      return logIndexIn(event.message);
    case 'message-received':
      return logIndexIn(before.messages.get(event.messageId)?.message);
    case 'entries-appended':
      return event.entries.at(-1)?.index;
    case 'entries-truncated':
      return event.fromIndex;
    case 'append-accepted':
    case 'progress-changed':
      return event.matchIndex;
    case 'append-refused':
      return event.prevLogIndex;
    case 'durable':
      return event.durableIndex;
    case 'commit-advanced':
      return event.commitIndex;
    case 'applied':
      return event.entry.index;
    case 'request-ended':
      return event.outcome.type === 'committed' ? event.outcome.index : undefined;
    default:
      return 'index' in event ? event.index : undefined;
  }
}

function logIndexIn(message: AnyMessage | undefined): number | undefined {
  if (message?.type === 'append-entries') return message.entries.at(-1)?.index;
  if (message?.type === 'append-entries-reply') return message.success ? message.matchIndex : message.prevLogIndex;
  if (message?.type === 'client-reply') return 'index' in message.outcome ? message.outcome.index : undefined;
  return message !== undefined && 'lastIndex' in message ? message.lastIndex : undefined;
}

/** The id of the request that the event, its action or its message names. */
function requestOf({ event: { event }, before }: ExcerptRow): string | undefined {
  if (event.type === 'action') return requestIn(event.action);
  if (event.type === 'message-sent') return requestIn(event.message);
  return requestIn(event.type === 'message-received' ? before.messages.get(event.messageId)?.message : event);
}

function requestIn(subject: EventBody | Action | AnyMessage | undefined): string | undefined {
  return subject !== undefined && 'requestId' in subject ? subject.requestId : undefined;
}
