import type { KvCommand } from '../../kv/command.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry, LogPlace, NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../events/event.ts';
import type { Timeline } from '../timeline.ts';
import { MAX_REQUESTS, type RequestView } from '../view/view.ts';

// A client does not know the log entries of its requests. This module finds them in the timeline.

/** An entry of a request. `leader` appended it first, with the event at `position`. */
export interface LoggedEntry extends LogPlace {
  readonly leader: NodeId;
  readonly position: number;
}

interface Attempt {
  readonly node: NodeId;
  readonly position: number;
  readonly atUs: number;
}

/** The way of a request through the cluster. */
export interface Trail {
  readonly entries: readonly LoggedEntry[];
  readonly attempts: readonly Attempt[];
  /** The position of the first event that deleted one of the entries. */
  readonly deletion: number | undefined;
}

/** A trail as far as the timeline has been searched. */
interface Search {
  readonly entries: LoggedEntry[];
  readonly attempts: Attempt[];
  deletion?: number;
  /** The nodes that have appended an entry, with its index. */
  readonly copies: (readonly [NodeId, number])[];
  command?: KvCommand | undefined;
  /** No other request was submitted after it so far. */
  isLatest?: boolean;
  /** The position of the next event. */
  next: number;
}

const searches = new WeakMap<Timeline, Map<string, Search>>();

/** Returns the trail before the event at `end`. Undefined if the timeline has dropped a part of it. */
export function findTrail(timeline: Timeline, request: RequestView, end: number): Trail | undefined {
  const { requestId, submittedUs } = request;
  const known = searches.get(timeline) ?? new Map<string, Search>();
  searches.set(timeline, known);
  const key = `${submittedUs} ${requestId}`;
  const search: Search = known.get(key) ?? {
    entries: [],
    attempts: [],
    copies: [],
    next: timeline.indexAt(submittedUs - 1) + 1,
  };
  if (search.next < Math.min(timeline.first, end)) return undefined;
  known.set(key, search);
  if (known.size > MAX_REQUESTS) known.delete(known.keys().next().value ?? '');
  for (; search.next < Math.min(end, timeline.length); search.next += 1) {
    const event = timeline.at(search.next);
    if (event !== undefined) follow(search, request, event);
  }
  const { entries, attempts, deletion = Infinity } = search;
  const isBefore = ({ position }: { readonly position: number }): boolean => position < end;
  return {
    entries: entries.filter(isBefore),
    attempts: attempts.filter(isBefore),
    deletion: deletion < end ? deletion : undefined,
  };
}

function follow(search: Search, { requestId, submittedUs }: RequestView, { actor, event, atUs }: TimelineEvent): void {
  switch (event.type) {
    case 'request-submitted':
      search.isLatest = event.requestId === requestId;
      return;
    case 'request-attempted':
      if (event.requestId === requestId) search.attempts.push({ node: event.node, position: search.next, atUs });
      return;
    case 'message-sent': {
      const { message } = event;
      if (message.type === 'client-request' && message.requestId === requestId) {
        search.command = parseCommand(message.command);
      }
      return;
    }
    case 'entries-appended':
      for (const entry of event.entries) takeEntry(search, actor, entry, atUs === submittedUs);
      return;
    case 'entries-truncated':
      if (search.copies.some(([node, index]) => node === actor && index >= event.fromIndex)) {
        search.deletion ??= search.next;
      }
      return;
    default:
  }
}

function takeEntry(search: Search, actor: NodeId, entry: Entry, isAtOnce: boolean): void {
  if (entry.type !== 'command') return;
  const { index, term } = entry;
  const isKnown = search.entries.some((known) => known.index === index && known.term === term);
  // The commands of a person's program are plain text, which names no request. Its leader appends one as soon as it is submitted.
  const isOwn =
    isKnown ||
    (typeof entry.command === 'string'
      ? isAtOnce && search.isLatest === true
      : isSameCommand(parseCommand(entry.command), search.command));
  if (!isOwn) return;
  search.copies.push([actor, index]);
  if (!isKnown) search.entries.push({ index, term, leader: actor, position: search.next });
}

function isSameCommand(one: KvCommand | undefined, other: KvCommand | undefined): boolean {
  return (
    one !== undefined &&
    one.client === other?.client &&
    one.session === other.session &&
    one.sequence === other.sequence
  );
}
