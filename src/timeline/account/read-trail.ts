import type { NodeId } from '../../raft/types.ts';
import type { AnyMessage, TimelineEvent } from '../events/event.ts';
import type { RecordedCheck, TurnRecord } from '../events/turn-record.ts';
import type { Timeline } from '../timeline.ts';
import { MAX_REQUESTS, type RequestView } from '../view/view.ts';
import { beginVisit, continueVisit, type Observation, type Visit } from './read-steps.ts';

// Searches the timeline for the steps of a read outside the log. It reads each event once, and keeps each change for earlier moments.

export interface ReadTrail {
  /** A client that retries can leave its read on several nodes. */
  readonly visits: Readonly<Record<NodeId, Visit | undefined>>;
  /** The nodes record their checks. */
  readonly isRecorded: boolean;
}

class Search {
  readonly #requestId: string;
  /** The trail after the event at each position that has changed it. */
  readonly changes: { readonly position: number; readonly trail: ReadTrail }[] = [];
  /** The position of the next event. */
  next: number;
  hasEnded = false;
  #trail: ReadTrail = { visits: {}, isRecorded: false };
  /** The messages with the read, and the requests for a read index, by their ids. */
  readonly #messages = new Map<string, AnyMessage>();
  /** By `leader follower`: the token of the last request for a read index that has arrived. */
  readonly #tokens = new Map<string, number | undefined>();
  /** The followers that are known to have no open request for a read index. */
  readonly #idle = new Set<NodeId>();
  /** The current turn of each node, and how many messages it has received. */
  readonly #turns = new Map<NodeId, { readonly record: TurnRecord; received: number }>();

  constructor(requestId: string, next: number) {
    this.#requestId = requestId;
    this.next = next;
  }

  follow({ actor, event, turn, cause }: TimelineEvent): void {
    if (turn !== undefined) this.#turns.set(actor, { record: turn, received: 0 });
    if (event.type === 'request-ended' && event.requestId === this.#requestId) this.hasEnded = true;
    // A follower asks once its only read is queued, or once its earlier request is answered.
    if (event.type === 'read-queued' ? event.waiting === 1 : event.type === 'reads-ready') this.#idle.add(actor);
    const message = event.type === 'message-sent' ? event.message : undefined;
    const isOwn = message?.type === 'client-read' && message.requestId === this.#requestId;
    if (event.type === 'message-sent' && (isOwn || message?.type === 'read-index')) {
      this.#messages.set(event.messageId, event.message);
    }
    const seen: Observation = {
      actor,
      event,
      checks: this.#turns.get(actor)?.record.checks ?? [],
      beginsTurn: turn !== undefined,
      // A request that has waited for the disk may be older than the read.
      isNewRequest: message?.type === 'read-index' && this.#idle.delete(actor) && cause === undefined,
      tokenFrom: (node) => this.#tokens.get(`${actor} ${node}`),
    };
    for (const [node, visit] of Object.entries(this.#trail.visits)) {
      if (visit !== undefined) this.#change(node, continueVisit(visit, node, this.#requestId, seen));
    }
    if (event.type === 'message-received') this.#receive(actor, event);
  }

  #receive(node: NodeId, received: Extract<TimelineEvent['event'], { readonly type: 'message-received' }>): void {
    const checks = this.#takeChecks(node);
    const message = this.#messages.get(received.messageId);
    if (received.messageType === 'read-index') {
      this.#tokens.set(`${node} ${received.from}`, message?.type === 'read-index' ? message.token : undefined);
    }
    // One answer serves a read and its repeats.
    const isWaiting = (this.#trail.visits[node]?.step ?? 'answered') !== 'answered';
    if (message?.type === 'client-read' && !isWaiting) this.#change(node, beginVisit(message.mode, checks));
  }

  /** Returns the checks for the next message of the node's turn. */
  #takeChecks(node: NodeId): readonly RecordedCheck[] {
    const turn = this.#turns.get(node);
    if (turn === undefined) return [];
    const { inputs, checks } = turn.record;
    const place = inputs.flatMap((input, at) => (input === 'received' ? at : []))[turn.received];
    turn.received += 1;
    return checks.filter(({ input }) => input !== undefined && input === place);
  }

  #change(node: NodeId, visit: Visit | undefined): void {
    const { visits } = this.#trail;
    if (visits[node] === visit) return;
    this.#trail = { visits: { ...visits, [node]: visit }, isRecorded: this.#turns.size > 0 };
    this.changes.push({ position: this.next, trail: this.#trail });
  }
}

const searches = new WeakMap<Timeline, Map<string, Search>>();

/** Returns the trail before the event at `end`. Undefined if no node has received the read, or the timeline has dropped a part. */
export function findReadTrail(timeline: Timeline, request: RequestView, end: number): ReadTrail | undefined {
  const { requestId, submittedUs } = request;
  const known = searches.get(timeline) ?? new Map<string, Search>();
  searches.set(timeline, known);
  const key = `${submittedUs} ${requestId}`;
  const search = known.get(key) ?? new Search(requestId, timeline.indexAt(submittedUs - 1) + 1);
  if (!search.hasEnded && search.next < Math.min(timeline.first, end)) return undefined;
  known.set(key, search);
  if (known.size > MAX_REQUESTS) known.delete(known.keys().next().value ?? '');
  for (; !search.hasEnded && search.next < Math.min(end, timeline.length); search.next += 1) {
    const event = timeline.at(search.next);
    if (event !== undefined) search.follow(event);
  }
  return search.changes.filter(({ position }) => position < end).at(-1)?.trail;
}
