import type { RequestOutcome } from '../../kv/client-message.ts';
import type { KvCommand } from '../../kv/command.ts';
import type { Entry, LogPlace } from '../../raft/types.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import { MAX_REQUESTS, type RequestView, termAt, type View } from '../../timeline/view/view.ts';
import { parseCommand } from '../../kv/parse-command.ts';

// A client does not know the log entries of its requests. These functions find them in the timeline.

/** An entry, and a node that has appended it. */
interface AppendedEntry extends LogPlace {
  readonly actor: string;
}

/** The entries that nodes have appended for a request, as far as the timeline has been searched. */
interface EntrySearch {
  readonly entries: AppendedEntry[];
  /** The position of the first event that deleted one of them. */
  deletion?: number;
  command: KvCommand | undefined;
  /** No other request was submitted after it so far. */
  isLatest?: boolean;
  /** The position of the next event. */
  next: number;
}

const searches = new WeakMap<Timeline, Map<string, EntrySearch>>();

/** Searches up to the event before `end`. Returns undefined if the timeline has dropped some of the events. */
function searchEntries(request: RequestView, timeline: Timeline, end: number): EntrySearch | undefined {
  const { requestId, submittedUs } = request;
  const known = searches.get(timeline) ?? new Map<string, EntrySearch>();
  searches.set(timeline, known);
  const key = `${submittedUs} ${requestId}`;
  const search = known.get(key) ?? { entries: [], command: undefined, next: timeline.indexAt(submittedUs - 1) + 1 };
  if (search.next < timeline.first) return undefined;
  known.set(key, search);
  if (known.size > MAX_REQUESTS) known.delete(known.keys().next().value ?? '');
  findEntries(request, timeline, search, end);
  return search;
}

/** Continues the search up to the event before `end`. */
function findEntries(
  { requestId, submittedUs }: RequestView,
  timeline: Timeline,
  search: EntrySearch,
  end: number,
): void {
  for (; search.next < end; search.next += 1) {
    const { actor = '', event, atUs } = timeline.at(search.next) ?? {};
    if (
      event?.type === 'entries-truncated' &&
      search.entries.some((entry) => entry.actor === actor && entry.index >= event.fromIndex)
    ) {
      search.deletion ??= search.next;
    }
    if (event?.type === 'message-sent' && event.message.type === 'client-request') {
      if (event.message.requestId === requestId) search.command = parseCommand(event.message.command);
    }
    if (event?.type === 'request-submitted') search.isLatest = event.requestId === requestId;
    if (event?.type === 'entries-appended') findProgramEntries(search, actor, event.entries, atUs === submittedUs);
    const { command } = search;
    if (event?.type !== 'entries-appended' || command === undefined) continue;
    for (const entry of event.entries) {
      const written = entry.type === 'command' ? parseCommand(entry.command) : undefined;
      if (written?.client === command.client && written.sequence === command.sequence) {
        search.entries.push({ ...entry, actor });
      }
    }
  }
}

/** The commands of a person's program are plain text, which names no request. Its leader appends one as soon as it is submitted. */
function findProgramEntries(search: EntrySearch, actor: string, entries: readonly Entry[], isAtOnce: boolean): void {
  for (const entry of entries) {
    if (entry.type !== 'command' || typeof entry.command !== 'string') continue;
    const isCopy = search.entries.some(({ index, term }) => index === entry.index && term === entry.term);
    if (isCopy || (isAtOnce && search.isLatest === true)) search.entries.push({ ...entry, actor });
  }
}

/** The latest entry of a request that is in a log at the moment of the view, with the leader that appended it. */
export function findLoggedEntry(request: RequestView, view: View, timeline: Timeline): AppendedEntry | undefined {
  const entries = searchEntries(request, timeline, Math.min(view.eventCount, timeline.length))?.entries ?? [];
  const latest = [...entries].reverse().find(({ actor, index, term }) => {
    const node = view.nodes[actor];
    return node !== undefined && termAt(node, index) === term;
  });
  return latest && entries.find(({ index, term }) => index === latest.index && term === latest.term);
}

/**
 * Returns true if the client does not know the outcome, but no log has the request's entries any more, and others were committed in
 * their place.
 */
export function wasOverwritten(request: RequestView, { committed, nodes }: View, timeline: Timeline): boolean {
  if (request.outcome?.type !== 'unknown') return false;
  // A node can append an entry after the client has given up.
  const entries = searchEntries(request, timeline, timeline.length)?.entries ?? [];
  const isReplaced = ({ index, term }: LogPlace): boolean =>
    committed.some((span) => span.from <= index && index <= span.to && span.term !== term) &&
    Object.values(nodes).every((node) => termAt(node, index) !== term);
  return entries.length > 0 && entries.every(isReplaced);
}

/** The position of the event that first deleted an entry of an overwritten request. Undefined for other requests. */
export function findDeletion(request: RequestView, view: View, timeline: Timeline): number | undefined {
  return wasOverwritten(request, view, timeline)
    ? searchEntries(request, timeline, timeline.length)?.deletion
    : undefined;
}

const loggings = new WeakMap<RequestOutcome, number>();

/** The number of entries of a retried request that were committed when it ended, if only the first had an effect (§8). Otherwise at most 1. */
export function countLoggings(
  { operation, outcome, attempts, submittedUs, endedUs = 0 }: RequestView,
  timeline: Timeline,
): number {
  if (outcome?.type !== 'committed' || operation.type === 'get' || attempts < 2) return 0;
  const known = loggings.get(outcome);
  if (known !== undefined) return known;
  const indexes = new Set<number>();
  const start = Math.max(timeline.first, timeline.indexAt(submittedUs));
  let answered: KvCommand | undefined;
  for (let position = timeline.indexAt(endedUs); position >= start; position -= 1) {
    const event = timeline.at(position)?.event;
    if (event?.type !== 'applied' || event.entry.type !== 'command') continue;
    const command = parseCommand(event.entry.command);
    if (event.entry.index === outcome.index) {
      if (!event.isDuplicate) break;
      answered = command;
    }
    if (answered !== undefined && command?.client === answered.client && command.sequence === answered.sequence) {
      indexes.add(event.entry.index);
    }
  }
  loggings.set(outcome, indexes.size);
  return indexes.size;
}
