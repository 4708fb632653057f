import { membersOf, type NodeId } from '../../raft/types.ts';
import type { EventBody, TimelineEvent } from '../../timeline/events/event.ts';
import type { Provenance } from '../../timeline/export/provenance.ts';
import type { Action } from '../../timeline/run/action.ts';
import { waitOfMove } from '../../timeline/run/waiting.ts';
import { changeWorld, hasStoppedTimers, type World } from '../../timeline/run/world.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import { fold } from '../../timeline/view/fold.ts';
import { rulesIn } from '../../timeline/view/quorum.ts';
import { lastIndexOf, type View } from '../../timeline/view/view.ts';
import { CheckList, findEvent, type TurnFacts } from './check-list.ts';
import { type Decision, type Gap, type Input, isGap, type Verdict } from './decision.ts';
import { listEffects } from './effects.ts';
import {
  checkElection,
  checkPreVote,
  checkTimeout,
  checkTimeoutNow,
  checkVoteReply,
  checkVoteRequest,
  findStanding,
} from './election-checks.ts';
import { checkAppend, checkSnapshot } from './follower-checks.ts';
import { findKeptMatches } from './kept-matches.ts';
import { checkCommit, checkEndOfTurn, checkReply } from './leader-checks.ts';
import { checkCommand, checkRead } from './request-checks.ts';
import type { Turn } from '../../timeline/analysis/turns.ts';

/**
 * Derives the decision of a turn from the view before it, its input and its events. The checks call the rules of the run with the
 * values of that view, so they hold no Raft of their own. Their verdict counts only if the events bear it out.
 */
export function decide(timeline: Timeline, turn: Turn, { origin, isPartial = false }: Provenance): Decision {
  const { config } = timeline;
  const events = timeline.slice(turn.from, turn.to);
  const before = timeline.viewAfter(turn.from - 1);
  const after = fold(before, events);
  const isForeign = origin !== 'simulator' || isPartial;
  const input = turn.inputs > 1 ? other : findInput(timeline, turn, events, before, isForeign);
  const known = { turn, events, before, after, input };
  const gap = (verdict: Gap): Decision => ({ ...known, verdict, checks: [], deciding: undefined, effects: [] });
  const [node, nodeAfter, machine] = [
    before.nodes[turn.node],
    after.nodes[turn.node],
    before.world.machines[turn.node],
  ];
  if (isForeign || node === undefined || nodeAfter === undefined || machine === undefined) return gap('foreign');
  if (turn.inputs > 1) return gap('several-inputs');
  if (node.halted !== undefined) return gap('other-input');

  const list = new CheckList({
    node,
    after: nodeAfter,
    atUs: turn.atUs,
    events: events.map(({ event }) => event),
    config,
    timing: machine.timing,
    keptMatches: findKeptMatches(timeline, turn, before),
    rules: rulesIn(before),
  });
  const first = checkInput(list, input);
  if (isGap(first)) return gap(first);
  const verdict =
    (node.role === 'leader' && input.type !== 'wait'
      ? checkEndOfTurn(list, input.type === 'heartbeat-timer')
      : undefined) ?? first;
  if (!isBorneOut(verdict, list.turn)) return gap('unexplained');

  const effects = [...listEffects(list)];
  const restarts = list.restartsTimer || node.role === 'leader' || verdict === 'wins';
  const isFromPeer = input.type === 'message' && 'term' in input.message;
  if (nodeAfter.role !== 'leader' && verdict !== 'halts' && (restarts || isFromPeer)) {
    effects.push({ type: 'timer', restarts, isStopped: hasStoppedTimers(before.world) });
  }
  return { ...known, verdict, checks: list.checks, deciding: list.deciding, effects };
}

const other: Input = { type: 'other' };

const endsReads = (event: EventBody | undefined): boolean =>
  event?.type === 'reads-refused' && event.rule === 'read-ends';

function isTimeout(event: EventBody | undefined): boolean {
  return (
    event?.type === 'became-pre-candidate' || (event?.type === 'became-candidate' && event.rule === 'election-timeout')
  );
}

/**
 * Returns true if an action has changed the timers since the node last ran. A paused node gets such a change when it resumes, even if
 * it was made to time out in between.
 */
function resetsTimers(
  timeline: Timeline,
  { node, from }: Turn,
  types: readonly Action['type'][] = ['set-elections', 'set-timing', 'set-by-hand'],
): boolean {
  for (let index = from - 1; index >= timeline.first; index -= 1) {
    const timed = timeline.at(index);
    if (timed === undefined) return false;
    const isOwn = timed.actor === node && timed.event.type !== 'clock-changed';
    if (isOwn && timeline.viewAfter(index).world.machines[node]?.status !== 'paused') return false;
    if (timed.event.type !== 'action') continue;
    const { action } = timed.event;
    if (!types.includes(action.type)) continue;
    const { world } = timeline.viewAfter(index - 1);
    if (changesTimers(world, changeWorld(world, action, timed.atUs), node)) return true;
  }
  return false;
}

/** An action that repeats a setting, or is for other nodes, leaves the timers alone. */
function changesTimers(before: World, after: World, node: NodeId): boolean {
  return (
    before.machines[node]?.timing !== after.machines[node]?.timing ||
    before.leaseMs !== after.leaseMs ||
    (before.manualElections === true) !== (after.manualElections === true) ||
    (before.byHand === true) !== (after.byHand === true)
  );
}

function findInput(
  timeline: Timeline,
  turn: Turn,
  events: readonly TimelineEvent[],
  before: View,

  isForeign: boolean,
): Input {
  const [first] = events;
  if (first === undefined) return other;
  const { actor, atUs, event } = first;
  if (event.type === 'durable') return { type: 'disk' };
  if (event.type === 'message-received') {
    const { messageId, from } = event;
    const message = before.messages.get(messageId)?.message;
    return message === undefined ? other : { type: 'message', messageId, from, message };
  }
  const node = before.nodes[actor];
  if (isForeign || node === undefined) return other;
  if (before.move !== undefined) return findMovedTimer(timeline, turn, before, before.move);
  const previous = timeline.at(turn.from - 1);
  const action = previous?.atUs === atUs && previous.event.type === 'action' ? previous.event.action : undefined;
  const isForced = action?.type === 'time-out-now' && action.node === actor;
  const setsTimer = event.type === 'timer-set' || events.some((one) => endsReads(one.event));
  if (node.role === 'leader') {
    if (action?.type === 'heartbeat' && action.node === actor) return { type: 'heartbeat-timer', isForced: true };
    // A node that was paused for a whole stretch by hand has kept its timer.
    const hasKeptTimer =
      action?.type === 'resume' &&
      events.some(({ event: one }) => one.type === 'message-sent' && 'term' in one.message);
    const hasRestarted = !hasKeptTimer && resetsTimers(timeline, turn, ['set-by-hand']);
    return event.type === 'timer-set' && node.deadlineUs <= atUs && !hasRestarted
      ? { type: 'heartbeat-timer', isForced: false }
      : other;
  }
  const staysOut = node.isRemoved || findStanding({ node, rules: rulesIn(before) }) !== 'voter';
  // A timer that starts again also had a deadline in the past.
  const hasExpired =
    setsTimer &&
    staysOut &&
    (isForced || node.deadlineUs === atUs || (node.deadlineUs < atUs && !resetsTimers(timeline, turn)));
  return hasExpired || events.some((one) => isTimeout(one.event)) ? { type: 'election-timer', isForced } : other;
}

/** By hand no timer expires by itself, and none has an event. So the actions of the move tell the input. */
function findMovedTimer(
  timeline: Timeline,
  { node, atUs, from, to }: Turn,
  before: View,
  move: NonNullable<View['move']>,
): Input {
  if (
    timeline
      .slice(from, to)
      .some(({ event }) => isTimeout(event) || (endsReads(event) && before.nodes[node]?.role !== 'leader'))
  ) {
    return { type: 'election-timer', isForced: true };
  }
  const actions = timeline
    .slice(move.index, from)
    .flatMap(({ event }) => (event.type === 'action' ? event.action : []));
  const last = actions.at(-1);
  if (last === undefined || before.nodes[node]?.role !== 'leader') return other;
  if (atUs > move.atUs) {
    return atUs === move.atUs + waitOfMove(last, before.world, timeline.config) ? { type: 'wait' } : other;
  }
  return actions.some((one) => one.type === 'heartbeat' && one.node === node)
    ? { type: 'heartbeat-timer', isForced: true }
    : other;
}

function checkInput(list: CheckList, input: Input): Verdict {
  const { node } = list.turn;
  switch (input.type) {
    case 'message':
      return checkMessage(list, input);
    case 'election-timer':
      return checkTimeout(list);
    case 'heartbeat-timer':
      list.leads();
      return 'sends-heartbeats';
    case 'wait':
      return checkEndOfTurn(list, false) ?? 'other-input';
    case 'disk':
      if (node.role === 'leader' && lastIndexOf(node) > node.commitIndex) return checkCommit(list);
      return node.role === 'candidate' && checkElection(list, node.votes) === 'wins' ? 'wins' : 'has-saved';
    case 'other':
      return list.turn.events[0]?.type === 'message-received' ? 'unexplained' : 'other-input';
  }
}

function checkMessage(list: CheckList, { from, message }: Extract<Input, { readonly type: 'message' }>): Verdict {
  const ignored = findEvent(list.turn, 'message-ignored')?.rule;
  if (ignored === 'other-disk') {
    list.tell('sender', { from, result: 'other-disk' }, 'empty-disk-counted');
    return 'ignores';
  }
  if (ignored === 'not-understood' && !membersOf(list.turn.node.configuration).includes(from)) {
    list.tell('sender', { from, result: 'not-member' });
    return 'ignores';
  }
  switch (message.type) {
    case 'request-vote':
      return checkVoteRequest(list, from, message);
    case 'pre-vote':
      return checkPreVote(list, from, message);
    case 'request-vote-reply':
    case 'pre-vote-reply':
      return checkVoteReply(list, from, message);
    case 'timeout-now':
      return checkTimeoutNow(list, message);
    case 'append-entries':
      return checkAppend(list, from, message);
    case 'install-snapshot':
      return checkSnapshot(list, from, message);
    case 'append-entries-reply':
    case 'install-snapshot-reply':
      return checkReply(list, from, message);
    case 'client-request':
      return checkCommand(list, message);
    case 'client-read':
      return checkRead(list, message);
    case 'read-index':
    case 'read-index-reply':
    case 'client-reply':
    case 'named':
      return 'other-input';
  }
}

type Proof = (turn: TurnFacts) => boolean;

const has =
  (type: EventBody['type']): Proof =>
  (turn) =>
    findEvent(turn, type) !== undefined;
const lacks =
  (...types: readonly EventBody['type'][]): Proof =>
  ({ events }) =>
    events.every(({ type }) => !types.includes(type));
const both =
  (one: Proof, another: Proof): Proof =>
  (turn) =>
    one(turn) && another(turn);
const hasRule =
  (rule: string): Proof =>
  ({ events }) =>
    events.some((event) => 'rule' in event && event.rule === rule);
const casts =
  (type: 'vote-cast' | 'pre-vote-cast', isGranted: boolean): Proof =>
  (turn) =>
    findEvent(turn, type)?.granted === isGranted;

/** The events that each verdict needs, or rules out. A timeline of an earlier release, or an edited one, can have others. */
const proofs: Readonly<Record<Exclude<Verdict, Gap>, Proof>> = {
  halts: has('halted'),
  ignores: lacks(
    'vote-cast',
    'pre-vote-cast',
    'vote-counted',
    'append-accepted',
    'append-refused',
    'snapshot-chunk-received',
  ),
  'adopts-term': has('term-advanced'),
  'learns-removal': ({ after }) => after.isRemoved,
  'grants-vote': casts('vote-cast', true),
  'refuses-vote': casts('vote-cast', false),
  'grants-pre-vote': casts('pre-vote-cast', true),
  'refuses-pre-vote': casts('pre-vote-cast', false),
  'lacks-votes': both(has('vote-counted'), lacks('became-leader', 'became-candidate')),
  wins: has('became-leader'),
  'starts-pre-vote': both(has('became-pre-candidate'), lacks('became-candidate')),
  'starts-election': has('became-candidate'),
  'stays-out': lacks('became-pre-candidate', 'became-candidate'),
  'accepts-heartbeat': both(has('append-accepted'), lacks('commit-advanced')),
  'accepts-entries': both(has('entries-appended'), lacks('entries-truncated')),
  'replaces-entries': has('entries-truncated'),
  'has-entries': both(has('append-accepted'), lacks('entries-appended')),
  'refuses-append': has('append-refused'),
  'learns-nothing': lacks('commit-advanced'),
  'notes-match': both(hasRule('match-index'), lacks('commit-advanced')),
  commits: has('commit-advanced'),
  'does-not-commit': lacks('commit-advanced'),
  'goes-back': (turn) => hasRule('next-index-back-off')(turn) || hasRule('next-index-decrement')(turn),
  'refuses-snapshot': lacks('snapshot-chunk-received'),
  'keeps-chunk': both(has('snapshot-chunk-received'), lacks('snapshot-installed')),
  'installs-snapshot': has('snapshot-installed'),
  'continues-snapshot': has('message-sent'),
  'sends-heartbeats': lacks('commit-advanced'),
  'steps-down': has('became-follower'),
  'has-saved': lacks('became-leader', 'commit-advanced'),
  'appends-command': has('entries-appended'),
  'forwards-request': has('request-forwarded'),
  'refuses-request': has('message-sent'),
  'confirms-read': has('reads-ready'),
  'queues-read': has('read-queued'),
};

function isBorneOut(verdict: Verdict, turn: TurnFacts): boolean {
  return !isGap(verdict) && proofs[verdict](turn) && (verdict === 'halts' || turn.after.halted === undefined);
}
