import { atIndex } from '../../../timeline/describe-message.ts';
import { memo, useRef } from 'react';
import { useActions, usePlayground, useThrottledSelector } from '../../shell/hooks.ts';
import { missingLease, nameOf } from '../../../cluster/commands/run.ts';
import type { RequestOutcome } from '../../../kv/client-message.ts';
import type { KvCommand, Operation, OperationResult } from '../../../kv/command.ts';
import { parseCommand } from '../../../kv/limits.ts';
import type { LogPlace } from '../../../raft/types.ts';
import { type RequestView, termAt, type View } from '../../../timeline/view.ts';
import { durationOf } from '../../../timeline/words.ts';
import { useScrolledSpan } from '../events/scrolling.ts';
import type { TimelineEvent } from '../../../timeline/event.ts';
import { isLoadClient } from '../../../timeline/load.ts';
import type { Timeline } from '../../../timeline/timeline.ts';
import './requests.css';

export function RequestList() {
  const requests = usePlayground((playground) => playground.view.requests);
  const nowUs = useThrottledSelector(({ view, shownUs }) =>
    view.requests.some(({ outcome }) => outcome === undefined) ? shownUs : 0,
  );
  const scroller = useRef<HTMLDivElement>(null);
  const count = requests.size;
  const { from, to, onScroll } = useScrolledSpan(scroller, {
    direction: 'vertical',
    count,
    itemPx: REQUEST_PX,
    overscan: 2,
    canFollow: false,
  });
  const places = Array.from({ length: to - from }, (_, offset) => from + offset);
  return (
    <div
      ref={scroller}
      className="requests"
      // Scrolled by keyboard, so it takes the focus.
      // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
      tabIndex={0}
      role="region"
      aria-label="Requests, newest first"
      onScroll={onScroll}
    >
      {count === 0 ? (
        <NoRequests />
      ) : (
        <ul style={{ height: count * REQUEST_PX + NEWEST_EXTRA_PX }}>
          {places.map((place) => {
            const request = requests.get(count - 1 - place);
            if (request === undefined) return null;
            return (
              <RequestRow
                // By place, because a new row takes the browser longer than new texts in a row.
                key={place - from}
                request={request}
                top={place === 0 ? 0 : place * REQUEST_PX + NEWEST_EXTRA_PX}
                nowUs={request.outcome === undefined ? nowUs : 0}
                place={place + 1}
                count={count}
              />
            );
          })}
        </ul>
      )}
    </div>
  );
}

function NoRequests() {
  const hasLoad = usePlayground(({ liveTimeline }) =>
    liveTimeline.outline.actions.some(({ action }) => action.type === 'set-load'),
  );
  return (
    <p className="empty">
      {hasLoad
        ? 'The plot above sums up the requests of the load. “Leader changes” lists those that waited or failed. Your own requests appear here.'
        : 'Requests appear here with their outcome: committed, failed or unknown.'}{' '}
      Type <kbd>x=5</kbd> above to write a key.
    </p>
  );
}

export const OVERWRITTEN = 'unknown to the client; its entry was overwritten';

const REQUEST_PX = 44;
/** The newest request has room for a second line of its outcome. */
const NEWEST_EXTRA_PX = 18;

export interface RequestRowProps {
  readonly request: RequestView;
  readonly top: number;
  /** The shown moment while the request is pending, else 0. */
  readonly nowUs: number;
  /** Position in the whole list, from 1, and the length of the list. */
  readonly place: number;
  readonly count: number;
}

const RequestRow = memo(function RequestRow({ request, top, nowUs, place, count }: RequestRowProps) {
  const { outcome, operation, submittedUs, endedUs } = request;
  const isOverwritten = usePlayground(({ view, timeline }) => wasOverwritten(request, view, timeline));
  const copies = usePlayground(({ timeline }) => countCopies(request, timeline));
  const logged = copies > 1 ? `logged ${copies === 2 ? 'twice' : `${copies} times`}, applied once; ` : '';
  const actions = useActions();
  const showMoment = (): void => {
    const deletion = isOverwritten && outcome !== undefined ? searches.get(outcome)?.deletion : undefined;
    if (deletion === undefined) actions.playback.goTo(endedUs ?? submittedUs);
    else actions.rewind(deletion);
  };
  const name = nameOf(operation);
  const result = outcome?.type === 'committed' ? describeResult(operation, outcome.result) : '';
  const latency = endedUs === undefined ? Math.max(0, nowUs - submittedUs) : endedUs - submittedUs;
  return (
    <li
      className={`request ${outcome?.type ?? 'pending'}`}
      style={{ top }}
      aria-posinset={place}
      aria-setsize={count}
      title={`${titleOf(request, name)}${isOverwritten ? '\nIts entry was overwritten. The client cannot know that.' : ''}`}
    >
      <OutcomeMark outcome={outcome} />
      <span className="request-name one-line">{name}</span>
      <span className="request-result one-line">{result}</span>
      <button type="button" className="request-outcome" onClick={showMoment}>
        <span className="one-line">{isOverwritten ? OVERWRITTEN : logged + describeOutcome(request)}</span>
      </button>
      <span className="request-latency">{`${outcome === undefined ? 'for ' : ''}${durationOf(latency)}`}</span>
    </li>
  );
});

function OutcomeMark({ outcome }: { readonly outcome: RequestOutcome | undefined }) {
  return (
    <svg className="outcome-mark" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <circle cx="8" cy="8" r="6.5" strokeDasharray={outcome === undefined ? '2.5 2.6' : undefined} />
      {outcome?.type === 'committed' && <path d="M5 8.2 L7.2 10.4 L11 5.8" />}
      {outcome?.type === 'failed' && <path d="M5.5 5.5 L10.5 10.5 M10.5 5.5 L5.5 10.5" />}
      {outcome?.type === 'unknown' && <path d="M6.2 6.4 a1.8 1.8 0 1 1 2.6 1.6 q-0.8 0.4 -0.8 1.3 M8 11.2 v0.4" />}
    </svg>
  );
}

export function describeOutcome(request: RequestView): string {
  const { operation, outcome, node, attempts, retryReason, forwardedTo } = request;
  const forwarded = forwardedTo === undefined ? '' : `, forwarded by ${node}`;
  const count = attempts > 2 ? `${attempts} attempts, ` : '';
  const retried = `${forwarded}${retryReason === undefined ? '' : `; ${count}${retryReason}`}`;
  const by = forwardedTo ?? node ?? 'the cluster';
  const tries = attempts > 1 ? ` (${attempts} attempts)` : '';
  switch (outcome?.type) {
    case undefined:
      return node === undefined ? 'pending' : `pending, asking ${by}${retried}`;
    case 'committed':
      // A command that the log does not contain.
      if (outcome.result.type === 'refused' && outcome.index === 0) return `refused by ${by}${retried}`;
      if (outcome.via === undefined) return `committed${atIndex(outcome.index)} by ${by}${retried}`;
      if (outcome.via === 'stale') return `answered by ${node ?? 'one node'} alone; may be out of date`;
      return `read via ${outcome.via}${atIndex(outcome.index)} by ${by}${missingLease(operation, outcome)}${retried}`;
    case 'failed':
      return `failed: ${outcome.reason}${tries}`;
    case 'unknown':
      return `unknown: ${outcome.reason}${tries}`;
  }
}

const copyCounts = new WeakMap<RequestOutcome, number>();

/** The number of entries of a retried request that were committed when it ended, if only the first had an effect (§8). Otherwise at most 1. */
function countCopies(
  { operation, outcome, attempts, submittedUs, endedUs = 0 }: RequestView,
  timeline: Timeline,
): number {
  if (outcome?.type !== 'committed' || operation.type === 'get' || attempts < 2) return 0;
  const known = copyCounts.get(outcome);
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
  copyCounts.set(outcome, indexes.size);
  return indexes.size;
}

/** The entries that nodes have appended for a request, as far as the timeline has been searched. */
interface EntrySearch {
  readonly entries: (LogPlace & { readonly actor: string })[];
  /** The position of the first event that deleted one of them. */
  deletion?: number;
  command: KvCommand | undefined;
  /** The position of the next event. */
  next: number;
}

/** For requests whose outcome the client does not know. A node can append their entries later, too. */
const searches = new WeakMap<RequestOutcome, EntrySearch>();

/**
 * Returns true if the client does not know the outcome, but no log has the request's entries any more, and others were committed in
 * their place.
 */
export function wasOverwritten(
  { outcome, ...request }: RequestView,
  { committed, nodes }: View,
  timeline: Timeline,
): boolean {
  if (outcome?.type !== 'unknown') return false;
  const start = timeline.indexAt(request.submittedUs - 1) + 1;
  const search = searches.get(outcome) ?? { entries: [], command: undefined, next: start };
  // The timeline has dropped some of the events.
  if (search.next < timeline.first) return false;
  searches.set(outcome, search);
  findEntries(request.requestId, timeline, search);
  const isReplaced = ({ index, term }: LogPlace): boolean =>
    committed.some((span) => span.from <= index && index <= span.to && span.term !== term) &&
    Object.values(nodes).every((node) => termAt(node, index) !== term);
  return search.entries.length > 0 && search.entries.every(isReplaced);
}

/** Goes on with the search to the end of the timeline. */
function findEntries(requestId: string, timeline: Timeline, search: EntrySearch): void {
  for (; search.next < timeline.length; search.next += 1) {
    const { actor = '', event } = timeline.at(search.next) ?? {};
    if (
      event?.type === 'entries-truncated' &&
      search.entries.some((entry) => entry.actor === actor && entry.index >= event.fromIndex)
    ) {
      search.deletion ??= search.next;
    }
    if (event?.type === 'message-sent' && event.message.type === 'client-request') {
      if (event.message.requestId === requestId) search.command = parseCommand(event.message.command);
    }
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

function describeResult(operation: Operation, result: OperationResult): string {
  switch (result.type) {
    case 'ok':
      if (operation.type === 'delete') return 'deleted';
      if (operation.type === 'set' || operation.type === 'compare-and-set') return 'written';
      return result.value === undefined ? 'no such key' : truncate(result.value);
    case 'mismatch':
      return result.actual === undefined ? 'not written: no such key' : `not written: is ${truncate(result.actual)}`;
    case 'refused':
    case 'expired':
      return result.type;
  }
}

function truncate(value: string): string {
  if (value === '') return '""';
  return value.length > 60 ? `${value.slice(0, 59)}…` : value;
}

/** The full text, because the row may cut it. */
function titleOf(request: RequestView, name: string): string {
  const { outcome } = request;
  const refused =
    outcome?.type === 'committed' && outcome.result.type === 'refused' ? `\n${outcome.result.message}` : '';
  const value =
    outcome?.type === 'committed' && outcome.result.type === 'ok'
      ? `\n${(outcome.result.value ?? '').slice(0, 500)}`
      : '';
  return `${name}\n${describeOutcome(request)}${refused}${value}`;
}

/** The most ended requests that are remembered. Beyond it the oldest are dropped. */
export const MAX_ENDED_REQUESTS = 50_000;

interface EndedRequest {
  readonly submittedUs: number;
  readonly endedUs: number;
  /** It failed, or its outcome is unknown. */
  readonly hasFailed: boolean;
}

/** The requests of one span of virtual time. Times are in microseconds. */
export interface RequestSpan {
  readonly fromUs: number;
  /** How many requests failed, or ended with an unknown outcome. */
  readonly failed: number;
  /** The median of the latencies of those that succeeded. Undefined if none did. */
  readonly medianUs: number | undefined;
  /** The longest latency, or how long a request had waited at the end of the span, if that is longer. */
  readonly worstUs: number;
}

/** Reads the latencies of all requests from a timeline as it grows, once it has a load. */
export class RequestHistory {
  readonly #timeline: Timeline;
  readonly #pending = new Map<string, number>();
  /** In order of their ends. */
  #ended: EndedRequest[] = [];
  #next = 0;
  /** True if the timeline has requests of a load. */
  hasLoad = false;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  advance(): void {
    if (!this.hasLoad && !this.#findLoad()) return;
    // The timeline may have dropped the ends of pending requests.
    if (this.#timeline.first > this.#next) this.#pending.clear();
    for (const event of this.#timeline.slice(this.#next)) this.#see(event);
    this.#next = this.#timeline.length;
    if (this.#ended.length > MAX_ENDED_REQUESTS) this.#ended = this.#ended.slice(-MAX_ENDED_REQUESTS / 2);
  }

  /** `count` spans of `lengthUs`, the first from `fromUs`. Requests that are pending have waited until `nowUs`. */
  spans(fromUs: number, lengthUs: number, count: number, nowUs: number): readonly RequestSpan[] {
    const spans = Array.from({ length: count }, () => ({ latenciesUs: [] as number[], failed: 0, worstUs: 0 }));
    const placeOf = (us: number): number => Math.floor((us - fromUs) / lengthUs);
    const wait = (submittedUs: number, untilUs: number): void => {
      for (let place = Math.max(0, placeOf(submittedUs)); place < Math.min(count, placeOf(untilUs)); place += 1) {
        const span = spans[place];
        const waitedUs = fromUs + (place + 1) * lengthUs - submittedUs;
        if (span !== undefined && waitedUs > span.worstUs) span.worstUs = waitedUs;
      }
    };
    for (let position = this.#ended.length - 1; position >= 0; position -= 1) {
      const request = this.#ended[position];
      if (request === undefined || request.endedUs < fromUs) break;
      const { submittedUs, endedUs, hasFailed } = request;
      wait(submittedUs, endedUs);
      const span = spans[placeOf(endedUs)];
      if (span === undefined) continue;
      span.worstUs = Math.max(span.worstUs, endedUs - submittedUs);
      if (hasFailed) span.failed += 1;
      else span.latenciesUs.push(endedUs - submittedUs);
    }
    for (const submittedUs of this.#pending.values()) wait(submittedUs, nowUs);
    return spans.map(({ latenciesUs, failed, worstUs }, place) => ({
      fromUs: fromUs + place * lengthUs,
      failed,
      medianUs: medianOf(latenciesUs),
      worstUs,
    }));
  }

  /** Then the requests before it are read, too. */
  #findLoad(): boolean {
    const events = this.#timeline.slice(this.#next);
    this.hasLoad = events.some(({ actor, event }) => event.type === 'request-submitted' && isLoadClient(actor));
    this.#next = this.hasLoad ? this.#timeline.first : this.#timeline.length;
    return this.hasLoad;
  }

  #see({ atUs, event }: TimelineEvent): void {
    if (event.type === 'request-submitted') this.#pending.set(event.requestId, atUs);
    else if (event.type === 'request-ended') {
      const submittedUs = this.#pending.get(event.requestId);
      this.#pending.delete(event.requestId);
      if (submittedUs === undefined) return;
      this.#ended.push({ submittedUs, endedUs: atUs, hasFailed: event.outcome.type !== 'committed' });
    }
  }
}

export function medianOf(values: readonly number[]): number | undefined {
  return [...values].sort((one, other) => one - other)[Math.floor(values.length / 2)];
}
