import type { Action } from '../run/action.ts';
import type { ActorId, EventBody, TimelineEvent } from '../events/event.ts';
import { linkKey } from '../run/links.ts';
import { spanAt } from '../view/outline.ts';
import { isHeartbeat } from '../view/step.ts';
import type { Timeline } from '../timeline.ts';

/** An event that follows from another one, by their indexes. */
export interface CausalLink {
  readonly cause: number;
  readonly effect: number;
}

/** An event with everything that led to it and that followed from it. The indexes are in the order of the timeline. */
export interface EventTrace {
  readonly index: number;
  readonly causes: readonly number[];
  readonly consequences: readonly number[];
  readonly links: readonly CausalLink[];
}

/** How far back the decision behind a message is searched, in events. */
const MAX_LOOK_BACK = 5_000;
/** The search for consequences ends after that many events without one. */
const MAX_SILENT_EVENTS = 3_000;
/** The most causes, and the most consequences. */
const MAX_TRACED = 2_000;

export function traceEvent(timeline: Timeline, index: number): EventTrace {
  const links: CausalLink[] = [];
  const causes = findCauses(timeline, index, links);
  return { index, causes, consequences: findConsequences(timeline, index, links), links };
}

/** All causes, back to actions of a person and the start of the run, as far as the timeline holds them. */
function findCauses(timeline: Timeline, index: number, links: CausalLink[]): readonly number[] {
  const found = new Set([index]);
  // The loop also visits the events that it adds.
  for (const effect of found) {
    if (found.size > MAX_TRACED) break;
    for (const cause of causesOf(timeline, effect)) {
      found.add(cause);
      links.push({ cause, effect });
    }
  }
  found.delete(index);
  return [...found].sort((one, other) => one - other);
}

/** Everything that followed, without the heartbeats that a leader sends for ever. */
function findConsequences(timeline: Timeline, index: number, links: CausalLink[]): readonly number[] {
  const found = new Set([index]);
  /** The messages and disk writes that followed. Other ones need no search for their causes. */
  const outputs = new Set<string>();
  let last = index - 1;
  for (let effect = index; effect < timeline.length && effect - last < MAX_SILENT_EVENTS; effect += 1) {
    const { actor = '', event } = timeline.at(effect) ?? {};
    const isSent = event?.type === 'message-sent';
    const output = isSent ? event.messageId : event?.type === 'disk-write-started' ? `${actor} ${event.sequence}` : '';
    if (effect === index) {
      outputs.add(output);
      continue;
    }
    if (isSent && isHeartbeat(event.message)) continue;
    if (event?.type === 'message-received' && !outputs.has(event.messageId)) continue;
    if (event?.type === 'durable' && !outputs.has(`${actor} ${event.sequence}`)) continue;
    const causes = causesOf(timeline, effect).filter((cause) => found.has(cause));
    if (causes.length === 0) continue;
    found.add(effect);
    outputs.add(output);
    links.push(...causes.map((cause) => ({ cause, effect })));
    last = effect;
    if (found.size > MAX_TRACED) break;
  }
  found.delete(index);
  return [...found];
}

/** The last of the events that an event follows from directly; undefined if there is none in the timeline. */
export function causeOf(timeline: Timeline, index: number): number | undefined {
  return causesOf(timeline, index).at(-1);
}

/** The events that an event follows from directly. Empty for actions, the start of the run and dropped events. */
function causesOf(timeline: Timeline, index: number): readonly number[] {
  const timed = timeline.at(index);
  if (timed === undefined || timed.event.type === 'action') return [];
  const { actor, event } = timed;
  const known = (found: number | undefined): readonly number[] => (found === undefined ? [] : [found]);
  const find = (fits: (event: EventBody) => boolean, by: ActorId = actor): readonly number[] =>
    known(findBefore(timeline, index, by, fits));
  const step = known(stepBefore(timeline, index) ?? actionBehind(timeline, index, actor));
  switch (event.type) {
    case 'message-received': {
      const { messageId, from } = event;
      return find((one) => one.type === 'message-sent' && one.messageId === messageId, from);
    }
    case 'disk-write-started': {
      const change = find((one) => storedTypes.has(one.type) || (one.type === 'vote-cast' && one.granted));
      return change.length > 0 ? change : step;
    }
    case 'durable':
      return find((one) => one.type === 'disk-write-started' && one.sequence === event.sequence);
    case 'message-sent': {
      const decision = findDecision(timeline, find, timed, event);
      return decision.length > 0 ? decision : step;
    }
    case 'became-candidate':
    case 'became-pre-candidate':
      return step.length > 0 ? step : findSilence(timeline, index, timed);
    case 'became-leader': {
      const { term } = event;
      const start = findBefore(timeline, index, actor, (one) => one.type === 'became-candidate' && one.term === term);
      const votes: number[] = [];
      for (let position = start ?? index; position < index; position += 1) {
        const vote = timeline.at(position);
        if (vote?.actor === actor && vote.event.type === 'vote-counted' && vote.event.granted) votes.push(position);
      }
      return [...known(start), ...votes];
    }
    case 'commit-advanced': {
      // A follower commits what its leader has committed.
      const received = findBefore(timeline, index, actor, ({ type }) => type === 'message-received');
      const message = timeline.at(received ?? -1)?.event;
      if (event.rule !== 'commit-from-leader' || message?.type !== 'message-received') return step;
      const isCommitted = (one: EventBody): boolean =>
        one.type === 'commit-advanced' && one.commitIndex >= event.commitIndex;
      return [...step, ...find(isCommitted, message.from)];
    }
    case 'entries-truncated':
    case 'entries-appended': {
      // A follower's acceptance is no cause of these: all three follow from the message.
      const before = timeline.at(step[0] ?? -1)?.event.type;
      if (before !== 'append-accepted' && before !== 'entries-truncated') return step;
      const received = find(({ type }) => type === 'message-received');
      return timeline.at(received[0] ?? -1)?.atUs === timed.atUs ? received : step;
    }
    case 'applied':
      return find((one) => one.type === 'commit-advanced' && one.commitIndex >= event.entry.index);
    default:
      return step;
  }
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

/** Events that follow from a step of a node, and to which no other step is due. */
const outputTypes: ReadonlySet<EventBody['type']> = new Set([
  'message-sent',
  'timer-set',
  'disk-write-started',
  'progress-changed',
  'lease-extended',
  'lease-promised',
]);

/** The step before this one that the same actor took at the same moment. */
function stepBefore(timeline: Timeline, index: number): number | undefined {
  const event = timeline.at(index);
  for (let position = index - 1; position >= timeline.first; position -= 1) {
    const before = timeline.at(position);
    if (before === undefined || before.actor !== event?.actor || before.atUs !== event.atUs) return undefined;
    if (!outputTypes.has(before.event.type)) return position;
  }
  return undefined;
}

/** The action of a person on that actor at the same moment. Actions come first. */
function actionBehind(timeline: Timeline, index: number, actor: ActorId): number | undefined {
  const atUs = timeline.at(index)?.atUs;
  for (let position = index - 1; position >= timeline.first; position -= 1) {
    const before = timeline.at(position);
    if (before?.atUs !== atUs) return undefined;
    if (before?.event.type === 'action' && concerns(before.event.action, actor)) return position;
  }
  return undefined;
}

function concerns(action: Action, actor: ActorId): boolean {
  const named = [
    'node' in action && action.node,
    'from' in action && action.from,
    'client' in action && action.client,
    ...('nodes' in action ? (action.nodes ?? []) : []),
  ];
  return named.includes(actor);
}

function findBefore(
  timeline: Timeline,
  index: number,
  actor: ActorId,
  fits: (event: EventBody) => boolean,
): number | undefined {
  const last = Math.max(timeline.first, index - MAX_LOOK_BACK);
  for (let position = index - 1; position >= last; position -= 1) {
    const before = timeline.at(position);
    if (before?.actor === actor && fits(before.event)) return position;
  }
  return undefined;
}

/** Finds the decision that caused the message. It can be much earlier, because messages wait for the disk. */
function findDecision(
  { outline, first }: Timeline,
  find: (fits: (event: EventBody) => boolean) => readonly number[],
  { actor }: TimelineEvent,
  { to, message }: Extract<EventBody, { readonly type: 'message-sent' }>,
): readonly number[] {
  switch (message.type) {
    case 'request-vote':
      return find((event) => event.type === 'became-candidate');
    case 'pre-vote':
      return find((event) => event.type === 'became-pre-candidate');
    case 'request-vote-reply':
      return find((event) => event.type === 'vote-cast' && event.candidate === to);
    case 'pre-vote-reply':
      return find((event) => event.type === 'pre-vote-cast' && event.candidate === to);
    case 'append-entries-reply':
      return find(
        (event) => (event.type === 'append-accepted' || event.type === 'append-refused') && event.from === to,
      );
    case 'append-entries': {
      const last = message.entries.at(-1)?.index;
      if (last !== undefined) {
        return find(
          (event) => event.type === 'entries-appended' && event.entries.some((entry) => entry.index === last),
        );
      }
      const election = outline.leaders.filter(({ node, term }) => node === actor && term === message.term).at(-1);
      return election === undefined || election.index < first ? [] : [election.index];
    }
    default:
      return [];
  }
}

/**
 * Why a node heard nothing from a leader until its election timer ran out: the action that stopped the leader or cut its link,
 * otherwise lost heartbeats, otherwise its last election or its own start.
 */
function findSilence(timeline: Timeline, index: number, { actor, atUs }: TimelineEvent): readonly number[] {
  const { outline } = timeline;
  const actionAt = (moment: number | undefined): readonly number[] => {
    const found = outline.actions.filter((action) => action.atUs === moment).at(-1);
    return found === undefined || found.index < timeline.first ? [] : [found.index];
  };
  const lastElection = findBefore(
    timeline,
    index,
    actor,
    ({ type }) => type === 'became-candidate' || type === 'became-pre-candidate' || type === 'started',
  );
  const leader = outline.leaders.filter(({ fromUs, node }) => fromUs < atUs && node !== actor).at(-1);
  if (leader !== undefined && leader.index > (lastElection ?? 0)) {
    const span = spanAt(outline.nodes.get(leader.node) ?? [], atUs);
    if (span !== undefined && span.status !== 'up') return actionAt(span.fromUs);
    const network = spanAt(outline.networks, atUs);
    if (network?.cuts.has(linkKey(leader.node, actor)) === true) return actionAt(network.fromUs);
    const isLost = (event: EventBody): boolean =>
      event.type === 'message-sent' && event.to === actor && event.delivery !== 'sent';
    const lost = findBefore(timeline, index, leader.node, isLost);
    if (lost !== undefined) return [lost];
  }
  return lastElection === undefined ? [] : [lastElection];
}
