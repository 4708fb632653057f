import { finishSteps } from '../../base/steps.ts';
import { momentOf } from '../../base/text.ts';
import { isClientActor } from '../../run/client-actor.ts';
import type { NodeId } from '../../raft/types.ts';
import { describe, type EventDescription, type EventKind, kindOf } from '../describe/describe.ts';
import { type ActorId, type TimelineEvent, timeOf } from '../events/event.ts';
import { ViewCursor } from '../view/view-cursor.ts';
import type { Run, RunConfig } from '../../run/run.ts';
import type { NodeSpan, ViolationMark } from '../view/outline.ts';
import { isNoise } from '../view/step.ts';
import type { TermHues } from '../view/term-hues.ts';
import type { Timeline } from '../timeline.ts';
import type { View } from '../view/view.ts';
import { restoreOwnTimes } from './own-times.ts';
import type { Provenance } from './provenance.ts';
import { type HandMessage, listHandMessages } from '../branches/hand-messages.ts';
import type { Spacing } from '../view/spacing.ts';

/** Selects the events to export. A field that is left out selects all. */
export interface ExportFilter {
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
  /** Nodes, clients and `cluster`; `clients` stands for all clients. */
  readonly actors?: readonly ActorId[] | undefined;
  readonly kinds?: readonly EventKind[] | undefined;
  /** Left out: without heartbeats, their replies and timers. */
  readonly heartbeats?: boolean | undefined;
  /** Only the beginnings and ends of the requests for this key. */
  readonly key?: string | undefined;
  /** The node of a format that describes one. Left out: the first. */
  readonly node?: NodeId | undefined;
}

/** The coverage of the checks of a timeline. Their violations are in its outline. */
export interface Checked {
  /** The number of invariants that the events can test. */
  readonly invariants: number;
  /** These are all invariants, and the events begin with the run. */
  readonly areAll: boolean;
  /** Each of them that skipped a comparison, with the start of its first skip. The description names it, and says when and why. */
  readonly skipped: readonly { readonly fromUs: number; readonly description: string }[];
  /** The answers of the clients were checked, and are linearizable. */
  readonly isLinearizable: boolean;
}

/** The facts that an export needs besides the events. */
export interface ExportContext {
  readonly seed: number;
  /** Left out: a whole run of the simulator. */
  readonly provenance?: Provenance;
  /** The end of the run, if time has passed after its last event. */
  readonly untilUs?: number | undefined;
  /** Left out: a report says that nothing was checked. */
  readonly checked?: Checked | undefined;
  /** The address that opens the run in the playground. */
  readonly link?: string | undefined;
  /** A report without a link holds the run itself, so that it can be opened again. */
  readonly run?: Run | undefined;
  /** The name that the person gave to the run. */
  readonly runName?: string | undefined;
}

/** A stretch of a timeline to export. It does not change while the timeline grows. */
export interface Excerpt extends ExportContext {
  readonly provenance: Provenance;
  readonly config: RunConfig;
  /** All nodes of the run, in order. */
  readonly nodes: readonly NodeId[];
  /** All events of the stretch, chosen or not. */
  readonly events: readonly TimelineEvent[];
  /** The index of the first of them, counted from 0 since the run began. */
  readonly firstIndex: number;
  /** Reads the events before the stretch, the latest first. */
  readonly readEarlier: () => Iterator<TimelineEvent, void>;
  /** The start and the end of the stretch. */
  readonly fromUs: number;
  readonly toUs: number;
  /** The roles of each node in the stretch. */
  readonly spans: ReadonlyMap<NodeId, readonly NodeSpan[]>;
  readonly knowsRoles: boolean;
  /** The violations up to the end of the stretch, in order. */
  readonly violations: readonly ViolationMark[];
  /** How many events of the run, the oldest, the timeline had dropped. */
  readonly dropped: number;
  /** Set if the chosen time begins among those. The excerpt then lacks the time up to this moment. */
  readonly missingUntilUs: number | undefined;
  /** Set if the stretch begins among events that lack routine heartbeats. Those are complete after this moment. */
  readonly thinnedUntilUs: number | undefined;
  /** The view before the first event. */
  readonly before: View;
  /** The view after the last event. */
  readonly after: View;
  /** The hues of all terms of the run. */
  readonly termHues: TermHues;
  /** The moves by hand of the whole run. */
  readonly spacing: Spacing;
  /** The messages of the stretch whose arrival a person decided, with their fates at its end. */
  readonly handMessages: readonly HandMessage[];
  readonly filter: ExportFilter;
}

/** `timeline` is the result of {@link restoreOwnTimes}. */
export function excerptOf(
  shown: Timeline,
  filter: ExportFilter,
  context: ExportContext,
  timeline = finishSteps(restoreOwnTimes(shown)),
): Excerpt {
  const { view } = timeline;
  const { outline } = shown.dropped > 0 ? shown : timeline;
  const follow = (violation: ViolationMark): ViolationMark => {
    const timed = timeline === shown ? undefined : shown.at(violation.index);
    return timed === undefined
      ? violation
      : { ...violation, atUs: timeOf(timed), index: Math.max(timeline.first, timeline.indexAt(timeOf(timed))) };
  };
  const firstIndex = firstIndexFrom(timeline, filter.fromUs ?? -Infinity);
  const events = timeline.slice(firstIndex, timeline.indexAt(filter.toUs ?? Infinity) + 1);
  const before = timeline.viewAfter(firstIndex - 1);
  const droppedUs = timeline.viewAfter(timeline.first - 1).atUs;
  const endUs = Math.max(view.atUs, context.untilUs ?? 0);
  const fromUs = Math.max(before.atUs, Math.min(filter.fromUs ?? 0, endUs));
  const toUs = Math.max(fromUs, Math.min(filter.toUs ?? Infinity, endUs));
  // The outline changes its open spans in place.
  const copy = (all: readonly NodeSpan[]): readonly NodeSpan[] =>
    all.filter((span) => span.toUs > fromUs && span.fromUs <= toUs).map((span) => ({ ...span }));
  return {
    provenance: { origin: 'simulator' },
    ...context,
    config: timeline.config,
    nodes: view.world.nodes,
    events,
    fromUs,
    toUs,
    spans: new Map([...outline.nodes].map(([node, all]) => [node, copy(all)])),
    knowsRoles: outline.knowsRoles,
    violations: shown.outline.violations
      .map(follow)
      .filter(({ index }) => index < firstIndex + events.length)
      .sort((one, other) => one.index - other.index),
    firstIndex,
    readEarlier: () => readBackwards(timeline, firstIndex - 1),
    dropped: timeline.dropped,
    missingUntilUs: timeline.dropped > 0 && (filter.fromUs ?? 0) <= droppedUs ? droppedUs : undefined,
    thinnedUntilUs: fromUs <= (timeline.thinnedUntilUs ?? -1) ? timeline.thinnedUntilUs : undefined,
    before,
    after: timeline.viewAfter(firstIndex + events.length - 1),
    termHues: view.termHues,
    spacing: { moves: [...outline.moves], lastUs: view.atUs },
    handMessages: listHandMessages(timeline, firstIndex + events.length).filter(
      ({ end }) => (end?.index ?? Infinity) >= firstIndex,
    ),
    filter,
  };
}

/** A sentence for each place that has room for one. Undefined if the excerpt has all of the chosen time. */
export function describeMissingTime({ missingUntilUs }: Pick<Excerpt, 'missingUntilUs'>): string | undefined {
  if (missingUntilUs === undefined) return undefined;
  return `The first ${momentOf(missingUntilUs, 3)} are missing, because the run has too many events.`;
}

/** Undefined unless heartbeats were asked for, and some of them are missing. */
export function describeOldHeartbeats({ thinnedUntilUs, filter }: Excerpt): string | undefined {
  if (thinnedUntilUs === undefined || filter.heartbeats !== true) return undefined;
  return `Heartbeats are complete only from ${momentOf(thinnedUntilUs, 3)} on. Before that, routine heartbeats are left out.`;
}

function* readBackwards(timeline: Timeline, from: number): Generator<TimelineEvent, void, void> {
  for (let index = from; index >= timeline.first; index -= 1) {
    const timed = timeline.at(index);
    if (timed !== undefined) yield timed;
  }
}

function firstIndexFrom(timeline: Timeline, fromUs: number): number {
  let index = timeline.indexAt(fromUs);
  while (index >= timeline.first && timeline.at(index)?.atUs === fromUs) index -= 1;
  return index + 1;
}

/** An event of an excerpt, with the views just before and after it. */
export interface Row {
  readonly index: number;
  readonly event: TimelineEvent;
  readonly before: View;
  readonly after: View;
  readonly isExported: boolean;
}

/** A row of {@link rowsOf}. Its views are folded only if they are read, which is quick until the next row is taken. */
export class ExcerptRow implements Row {
  readonly index: number;
  readonly event: TimelineEvent;
  isExported = false;
  readonly #views: ViewCursor;
  readonly #position: number;
  #before: View | undefined;
  #after: View | undefined;

  constructor(views: ViewCursor, position: number, index: number, event: TimelineEvent) {
    this.#views = views;
    this.#position = position;
    this.index = index;
    this.event = event;
  }

  get before(): View {
    this.#before ??= this.#views.take(this.#position);
    return this.#before;
  }

  get after(): View {
    // The cursor cannot return to the view before.
    this.#before ??= this.#views.take(this.#position);
    this.#after ??= this.#views.take(this.#position + 1);
    return this.#after;
  }

  /** As `before`, but without a copy. See {@link ViewCursor.peek}. */
  peekBefore(): View {
    return this.#before ?? this.#views.peek(this.#position);
  }
}

/** The rows of an excerpt in pieces. A reader takes all rows of a piece before the next piece. */
export type RowPieces = Iterable<Iterable<ExcerptRow>>;

/** Events per piece. The page draws between two pieces. */
const PIECE_EVENTS = 500;

/** The events of the excerpt in pieces, chosen or not: some formats need the others to know what caused what. */
export function* rowsOf(excerpt: Excerpt, onExported?: () => void): RowPieces {
  const { events, firstIndex, before } = excerpt;
  const isExported = createMatcher(excerpt);
  const views = new ViewCursor(before, events);
  const readPiece = function* (from: number): Generator<ExcerptRow, void, void> {
    let position = from;
    for (const event of events.slice(from, from + PIECE_EVENTS)) {
      const row = new ExcerptRow(views, position, firstIndex + position, event);
      row.isExported = isExported(row);
      if (row.isExported) onExported?.();
      yield row;
      position += 1;
    }
  };
  for (let from = 0; from < events.length; from += PIECE_EVENTS) {
    // Otherwise a reader that needs few views would fold many pieces without a pause.
    views.peek(from);
    yield readPiece(from);
  }
}

/** The words for an action depend on caches by view, so they need one that stays. */
export function describeRow(row: ExcerptRow): EventDescription {
  return describe(row.event, row.event.event.type === 'action' ? row.before : row.peekBefore());
}

export function isActorExported({ actors }: ExportFilter, actor: ActorId): boolean {
  if (actors === undefined || actors.includes(actor)) return true;
  return actors.includes('clients') && isClientActor(actor);
}

/** As `isNoise`, but a heartbeat counts once a person decides on it. */
export function createNoiseTest({ handMessages, events, firstIndex }: Excerpt): (row: ExcerptRow) => boolean {
  const ids = new Set(handMessages.map(({ messageId }) => messageId));
  for (const { sent } of handMessages) {
    const original = events[sent.index - firstIndex]?.event;
    if (original?.type === 'message-sent') ids.add(original.messageId);
  }
  return (row) => {
    const { event } = row.event;
    return isNoise(event, row.peekBefore()) && !(ids.size > 0 && 'messageId' in event && ids.has(event.messageId));
  };
}

/** The ids of the duplicates that a person made, by the index of the event that sent their original. No event sends them. */
export function findCopies({ handMessages }: Excerpt): ReadonlyMap<number, readonly string[]> {
  const copies = new Map<number, readonly string[]>();
  for (const { isCopy, sent, messageId } of handMessages) {
    if (isCopy) copies.set(sent.index, [...(copies.get(sent.index) ?? []), messageId]);
  }
  return copies;
}

function createMatcher(excerpt: Excerpt): (row: ExcerptRow) => boolean {
  const { filter } = excerpt;
  const { kinds, heartbeats = false, key } = filter;
  if (key !== undefined) return createKeyMatcher(key);
  const isIdle = createNoiseTest(excerpt);
  const chosenKinds = kinds && new Set(kinds);
  return (row) =>
    isActorExported(filter, row.event.actor) &&
    chosenKinds?.has(kindOf(row.event.event)) !== false &&
    (heartbeats || !isIdle(row));
}

function createKeyMatcher(key: string): (row: Row) => boolean {
  const open = new Set<string>();
  return ({ event: { event } }) => {
    if (event.type === 'request-ended') return open.delete(event.requestId);
    if (event.type !== 'request-submitted' || event.operation.key !== key) return false;
    open.add(event.requestId);
    return true;
  };
}

/** The ids of the messages that were received. A message that was sent and is not among them was lost, or is still in flight. */
export function receivedMessages(events: readonly TimelineEvent[]): ReadonlySet<string> {
  const received = new Set<string>();
  for (const { event } of events) if (event.type === 'message-received') received.add(event.messageId);
  return received;
}
