// An event gets a cause only if the timeline proves it. There are two kinds of proof:
// - The event names its cause: an arrival has the id of its message, and a vote names the candidate whose request its turn received.
// - The node has recorded the turn. If that has one input, each step follows from the step before it. The other steps of a batch follow
//   from its inputs together. A message that has waited for the disk names the turn that made it.

import type { LogPlace } from '../../raft/types.ts';
import type { ActorId, AnyMessage, EventBody, TimelineEvent } from '../events/event.ts';
import type { RecordedInput } from '../events/turn-record.ts';
import type { Action } from '../../run/action.ts';
import type { Timeline } from '../timeline.ts';
import { firstWhere } from '../../base/first-where.ts';
import { eventAt, type EventTest, findLast, findSending, listAll, type Stretch } from './earlier-events.ts';
import { findTimeoutCause } from './timeout-cause.ts';
import { findCausingTurn, type Turn, turnAt } from './turns.ts';

/** The events that an event follows from directly, by their indexes. */
export interface DirectCauses {
  /** The one that set it off. */
  readonly cause?: number | undefined;
  /** Those that it also needed, such as earlier votes. Or the inputs of a batch, if none of them can be singled out. */
  readonly others?: readonly number[];
}

/** An event, and where its causes can be. */
interface Effect {
  readonly timeline: Timeline;
  readonly actor: ActorId;
  readonly event: EventBody;
  /** All earlier events that count. */
  readonly before: Stretch;
  /** The turn that made it, and the events which that turn had by then. */
  readonly turn: Turn;
  readonly inTurn: Stretch;
}

type Sent = Extract<EventBody, { readonly type: 'message-sent' }>;

/** The caller needs no causes before the index `first`. Actions have none. */
export function findDirectCauses(timeline: Timeline, index: number, first: number): DirectCauses {
  const timed = timeline.at(index);
  if (timed === undefined || timed.event.type === 'action') return {};
  const { actor, event } = timed;
  if (event.type === 'message-received') return { cause: findSending(timeline, index, first) };
  const before = { timeline, from: first, to: index };
  const turn = turnAt(timeline, index);
  if (turn === undefined) return findClientCauses(before, timed);
  const effect = { timeline, actor, event, before, turn, inTurn: { timeline, from: turn.from, to: index } };
  return event.type === 'message-sent' ? findMessageCauses(effect, event, timed) : findStepCauses(effect);
}

function findStepCauses(effect: Effect): DirectCauses {
  const { timeline, actor, event, before, inTurn } = effect;
  switch (event.type) {
    case 'disk-write-started': {
      // A write takes all changes since the one before it.
      const previous = findLast(before, actor, ({ type }) => type === event.type || type === 'started');
      const changes = listAll({ ...before, from: previous ?? before.from }, actor, isStored);
      return { cause: changes.at(-1), others: changes };
    }
    case 'durable':
      return findNamed(before, actor, (one) => one.type === 'disk-write-started' && one.sequence === event.sequence);
    case 'applied':
      return findNamed(before, actor, commits(event.entry.index));
    case 'became-leader':
      return findVotes(effect, 'became-candidate');
    case 'became-pre-candidate':
    case 'became-candidate': {
      if (event.rule === 'pre-vote-tally') return findVotes(effect, 'became-pre-candidate');
      const order = findLast(inTurn, actor, (one) => isArrival(one, ['timeout-now'])) ?? findAction(effect);
      return { cause: order ?? findTimeoutCause(before, actor) };
    }
    case 'commit-advanced': {
      if (event.rule !== 'commit-from-leader') {
        const cause = findLast(inTurn, actor, ({ type }) => type === 'durable' || type === 'lease-wait-ended');
        if (cause !== undefined) return { cause };
        break;
      }
      const { cause, others = [] } = findAppend(effect) ?? findInTurn(effect);
      const arrival = eventAt(timeline, cause);
      const byLeader =
        arrival?.type === 'message-received' ? findLast(before, arrival.from, commits(event.commitIndex)) : undefined;
      return { cause, others: withOptional(others, byLeader) };
    }
    case 'term-advanced':
      // A trace need not show the message that brought the term.
      if (event.from === undefined) return {};
      break;
    case 'entries-truncated':
      return findAppend(effect) ?? findInTurn(effect);
    case 'entries-appended': {
      if (event.from !== undefined) return findAppend(effect) ?? findInTurn(effect);
      const isFirst = event.entries[0]?.type === 'no-op';
      const win = isFirst ? findLast(inTurn, actor, ({ type }) => type === 'became-leader') : undefined;
      if (win !== undefined) return { cause: win };
      break;
    }
    default:
  }
  return findArrival(effect) ?? findInTurn(effect);
}

/** Looks up an event that the effect names. Indexes and sequence numbers repeat after a restart, so the search ends there. */
function findNamed(before: Stretch, actor: ActorId, fits: EventTest): DirectCauses {
  const found = findLast(before, actor, (event) => fits(event) || event.type === 'started');
  return eventAt(before.timeline, found)?.type === 'started' ? {} : { cause: found };
}

function commits(index: number): EventTest {
  return (event) => event.type === 'commit-advanced' && event.from < index && index <= event.commitIndex;
}

function isStored(event: EventBody): boolean {
  return storedTypes.has(event.type) || (event.type === 'vote-cast' && event.rule === 'vote-free');
}

/** Events that change what a node keeps on its disk. */
const storedTypes: ReadonlySet<EventBody['type']> = new Set([
  'term-advanced',
  'became-candidate',
  'entries-appended',
  'entries-truncated',
  'snapshot-taken',
  'snapshot-installed',
  'log-compacted',
]);

/** A win needs its campaign and all granted votes. The last vote sets it off, or the write of the node's own vote. */
function findVotes(
  { actor, before, inTurn }: Effect,
  campaign: 'became-candidate' | 'became-pre-candidate',
): DirectCauses {
  const isGranted: EventTest = (event) => event.type === 'vote-counted' && event.granted;
  const { timeline } = before;
  const { cause: start } = findNamed({ ...before, from: timeline.first }, actor, ({ type }) => type === campaign);
  const votes = start === undefined ? [] : listAll({ ...before, from: start }, actor, isGranted);
  const cause = findLast(
    inTurn,
    actor,
    (event) => isGranted(event) || event.type === 'durable' || event.type === campaign,
  );
  return { cause, others: withOptional(votes, start) };
}

/** A follower accepts an append before it changes its log or commits, so all of these follow from the same message. */
function findAppend(effect: Effect): DirectCauses | undefined {
  const { timeline, actor, inTurn } = effect;
  const to = findLast(inTurn, actor, ({ type }) => type === 'append-accepted');
  const event = eventAt(timeline, to);
  return to === undefined || event === undefined
    ? undefined
    : findArrival({ ...effect, event, inTurn: { ...inTurn, to } });
}

/** The messages to which an event can be the reaction. `from` is undefined if the event does not name their sender. */
interface Reaction {
  readonly from: ActorId | undefined;
  readonly types: readonly string[];
  /** A message has at most one such event. */
  readonly isAnswer?: true;
}

function reactionOf(event: EventBody): Reaction | undefined {
  switch (event.type) {
    case 'vote-cast':
      return { from: event.candidate, types: ['request-vote'], isAnswer: true };
    case 'pre-vote-cast':
      return { from: event.candidate, types: ['pre-vote'], isAnswer: true };
    case 'vote-counted':
      return { from: event.from, types: ['request-vote-reply', 'pre-vote-reply'], isAnswer: true };
    case 'append-accepted':
    case 'append-refused':
      return { from: event.from, types: ['append-entries'], isAnswer: true };
    case 'snapshot-chunk-received':
      return { from: event.from, types: ['install-snapshot'], isAnswer: true };
    case 'message-ignored':
      return { from: event.from, types: [event.messageType], isAnswer: true };
    case 'snapshot-installed':
      return { from: event.from, types: ['install-snapshot'] };
    case 'leader-known':
      return { from: event.leader, types: ['append-entries', 'install-snapshot'] };
    case 'term-advanced':
    case 'removed':
      return { from: event.from, types: [] };
    case 'entries-appended':
      return event.entries[0]?.type === 'command' ? { from: undefined, types: ['client-request'] } : undefined;
    case 'commit-advanced':
      return { from: undefined, types: ['append-entries-reply'] };
    default:
      return undefined;
  }
}

/** An empty list of types stands for all. */
function isArrival(event: EventBody, types: readonly string[], from?: ActorId): boolean {
  if (event.type !== 'message-received' || (from !== undefined && event.from !== from)) return false;
  return types.length === 0 || types.includes(event.messageType);
}

/** A node handles a batch in order. So if each of several messages has its answer, the n-th answer belongs to the n-th message. */
function findArrival({ timeline, actor, event, turn, inTurn }: Effect): DirectCauses | undefined {
  const reaction = reactionOf(event);
  if (reaction === undefined) return undefined;
  const { from, types } = reaction;
  const arrivals = listAll(inTurn, actor, (one) => isArrival(one, types, from));
  if (arrivals.length === 0) return undefined;
  if (arrivals.length === 1) return { cause: arrivals[0] };
  const answers = listAll({ timeline, from: turn.from, to: turn.to }, actor, (one) => {
    const other = reactionOf(one);
    return other?.isAnswer === true && other.from === from && other.types.some((type) => types.includes(type));
  });
  const cause = answers.length === arrivals.length ? arrivals[answers.indexOf(inTurn.to)] : undefined;
  return cause === undefined ? { others: arrivals } : { cause };
}

/** Events that follow from a step of a node, and to which no other step is due. */
const outputTypes: ReadonlySet<EventBody['type']> = new Set([
  'message-sent',
  'timer-set',
  'disk-write-started',
  'progress-changed',
  'lease-extended',
  'lease-promised',
]);

/** Finds the causes of an event that names none, as far as the record of its turn proves it. */
function findInTurn(effect: Effect): DirectCauses {
  const { actor, turn, inTurn } = effect;
  if (turn.record === undefined) return { cause: findAction(effect) };
  if (turn.record.inputs.length > 1) return { others: listAll(inTurn, actor, (event) => isArrival(event, [])) };
  return { cause: findLast(inTurn, actor, ({ type }) => !outputTypes.has(type)) ?? findAction(effect) };
}

/** A message follows from the turn that made it, and from the disk write for which it has waited. */
function findMessageCauses(sending: Effect, sent: Sent, { cause: held }: TimelineEvent): DirectCauses {
  const { timeline, actor, before } = sending;
  const write = findLast(sending.inTurn, actor, ({ type }) => type === 'durable');
  let effect = sending;
  if (held !== undefined) {
    const turn = findCausingTurn(timeline, before.to, held);
    if (turn === undefined) return { others: withOptional([], write) };
    effect = { ...sending, turn, inTurn: { timeline, from: turn.from, to: turn.from + held.place } };
  }
  const decides = decisionOf(sent);
  const isUnknown = effect.turn.record === undefined && write !== undefined;
  const decision =
    findLast(effect.inTurn, actor, decides) ?? (isUnknown ? findOnlyVote(effect, sent, decides) : undefined);
  const { cause, others = [] }: DirectCauses = decision === undefined ? findInTurn(effect) : { cause: decision };
  const hasEntries =
    decision === undefined && sent.message.type === 'append-entries' && sent.message.entries.length > 0;
  const entries = hasEntries ? findNamed(before, actor, decides).cause : undefined;
  return { cause, others: withOptional(withOptional(others, entries), write) };
}

/** Returns a test for the event in which the sender decides on the message. That event comes before the message, in the same turn. */
function decisionOf({ to, message }: Sent): EventTest {
  return (event) => {
    switch (event.type) {
      case 'became-candidate':
        return message.type === 'request-vote' && message.term === event.term;
      case 'became-pre-candidate':
        return message.type === 'pre-vote';
      case 'vote-cast':
        return message.type === 'request-vote-reply' && event.candidate === to && isSameVote(event, message);
      case 'pre-vote-cast':
        return message.type === 'pre-vote-reply' && event.candidate === to && isSameVote(event, message);
      case 'message-ignored':
        // A removed candidate is told so, although its request is ignored.
        return (
          message.type === 'request-vote-reply' &&
          'removedAt' in message &&
          event.from === to &&
          event.rule === 'leader-heard'
        );
      case 'append-accepted':
      case 'append-refused':
        return message.type === 'append-entries-reply' && event.from === to;
      case 'entries-appended':
        return hasLastEntry(event.entries, message);
      case 'applied':
        return (
          message.type === 'client-reply' &&
          message.answeredBy === undefined &&
          message.outcome.type === 'applied' &&
          message.outcome.index === event.entry.index
        );
      case 'read-answered':
        return message.type === 'client-reply' && message.requestId === event.requestId;
      case 'request-forwarded':
        return message.type === 'client-request' && message.requestId === event.requestId;
      default:
        return false;
    }
  };
}

interface Vote {
  readonly term: number;
  readonly granted: boolean;
}

const isSameVote = (one: Vote, other: Vote): boolean => one.term === other.term && one.granted === other.granted;

function hasLastEntry(entries: readonly LogPlace[], message: AnyMessage): boolean {
  const last = message.type === 'append-entries' ? message.entries.at(-1) : undefined;
  return last !== undefined && entries.some(({ index, term }) => index === last.index && term === last.term);
}

/** Without records, a vote or a request for one that has waited for the disk is known only if its term has no other event like it. */
function findOnlyVote({ timeline, actor, before }: Effect, { message }: Sent, decides: EventTest): number | undefined {
  if (message.type !== 'request-vote' && message.type !== 'request-vote-reply' && message.type !== 'pre-vote-reply') {
    return undefined;
  }
  const start = findLast(before, actor, (event) => {
    if (event.type === 'started') return true;
    return (event.type === 'term-advanced' || event.type === 'became-candidate') && event.term <= message.term;
  });
  const found = start === undefined ? [] : listAll({ timeline, from: start, to: before.to }, actor, decides);
  return found.length === 1 ? found[0] : undefined;
}

/** Returns the action that gave the node the input of this turn. Actions come before all other events of their moment. */
function findAction({ timeline, actor, event, turn }: Effect): number | undefined {
  const inputs = turn.record?.inputs ?? [];
  const { actions } = timeline.outline;
  // By hand, time can pass between the action and the timeout.
  const earliestUs = inputs.includes('time-out-now') ? 0 : turn.atUs;
  const count = firstWhere(actions.length, (place) => (actions[place]?.index ?? 0) > turn.from);
  for (let place = count - 1; ; place -= 1) {
    const mark = actions[place];
    if (mark === undefined || mark.atUs < earliestUs || mark.index < timeline.first) return undefined;
    if (orders(mark.action, actor, event.type, inputs)) return mark.index;
  }
}

function orders(action: Action, node: ActorId, type: EventBody['type'], inputs: readonly RecordedInput[]): boolean {
  switch (action.type) {
    case 'revive':
    case 'restart':
    case 'start-node':
      return action.node === node && type === 'started';
    case 'power-return':
      return action.nodes.includes(node) && type === 'started';
    case 'time-out-now':
      return (
        action.node === node &&
        (inputs.includes(action.type) || type === 'became-candidate' || type === 'became-pre-candidate')
      );
    case 'heartbeat':
      return action.node === node && inputs.includes('heartbeat-now');
    case 'snapshot':
      return action.node === node && (type === 'snapshot-taken' || type === 'snapshot-refused');
    case 'transfer':
      return action.from === node && (type === 'transfer-started' || type === 'transfer-refused');
    case 'change-membership':
      return action.from === node && (inputs.includes(action.type) || type === 'membership-refused');
    default:
      return false;
  }
}

/** Clients record no turns, but their events and messages name their request. */
function findClientCauses(before: Stretch, { atUs, actor, event }: TimelineEvent): DirectCauses {
  const { timeline, to } = before;
  const requestId = requestOf(event);
  if (requestId === undefined) return {};
  const now = { timeline, from: timeline.indexAt(atUs - 1) + 1, to };
  const isOrder: EventTest = (one) =>
    one.type === 'action' && 'requestId' in one.action && one.action.requestId === requestId;
  const isStep: EventTest = (one) => one.type !== 'message-sent' && requestOf(one) === requestId;
  if (event.type === 'request-submitted') return { cause: findLast(now, 'cluster', isOrder) };
  if (event.type === 'message-sent') return { cause: findLast(now, actor, isStep) };
  const previous = findLast(before, actor, isStep);
  const since = { ...now, from: Math.max(now.from, previous ?? 0) };
  const reply = listAll(since, actor, (one) => isArrival(one, [])).find(
    (arrival) => requestOf(eventAt(timeline, findSending(timeline, arrival, timeline.first))) === requestId,
  );
  return { cause: reply ?? findLast(since, 'cluster', isOrder) ?? previous, others: withOptional([], previous) };
}

function requestOf(event: EventBody | undefined): string | undefined {
  const named = event?.type === 'message-sent' ? event.message : event;
  return named !== undefined && 'requestId' in named ? named.requestId : undefined;
}

function withOptional(indexes: readonly number[], index: number | undefined): readonly number[] {
  return index === undefined ? indexes : [index, ...indexes];
}
