import { canTalk } from '../../account/network.ts';
import { isVoter, type NodeId } from '../../../core/raft/types.ts';
import { type EventBody, timeOf } from '../../../core/timeline/events/event.ts';
import { isReload } from '../../../core/timeline/describe/action-groups.ts';
import { continuesPowerFailure } from '../../../core/timeline/describe/joined-actions.ts';
import type { Action, TimedAction } from '../../../core/timeline/run/action.ts';
import { workingLeader } from '../../../core/timeline/view/membership.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { Excerpt, Row } from '../../../core/timeline/export/excerpt.ts';
import { isAside, isSmallMove } from '../facts/small-moves.ts';
import { type ContactChange, findContactChange, isInitialState } from './contact.ts';
import { type ConnectionChange, LostConnections } from './lost-connections.ts';
import type { OutageChange } from './outage-writer.ts';
import { RealSteps } from './real-steps.ts';
import { findOpenLinks } from '../../../core/timeline/events/open-links.ts';

/** The start of an episode. Every event belongs to the last episode that has started. */
export interface Cut {
  /**
   * `election`: the cluster elects a leader, or loses one, without an action as the cause. Only real clusters have the last two:
   * their members change, or connections are lost or back, or links are found open.
   */
  readonly cause: 'start' | 'action' | 'request' | 'election' | 'members' | 'connections';
  /** Set if it begins with the end of this node's stream. */
  silentNode?: NodeId;
  readonly index: number;
  readonly fromUs: number;
  /** When its first event happened. That is before `fromUs` if the event was late. */
  readonly startedUs: number;
  readonly before: View;
  /** The time of its last progress. Retries and elections that fail can go on long after it. */
  settledUs: number;
  /** The number of its events that the export contains. */
  events: number;
  /** The number of outages that began in it, or that it inherited. */
  outages: number;
  /** Undefined if there are none. */
  connections?: ConnectionChange[];
}

/** Where the reading of events begins. */
export type Start = Pick<Excerpt, 'before' | 'firstIndex' | 'fromUs' | 'config' | 'provenance'>;

interface Seen extends OutageChange {
  readonly isQuiet: boolean;
  readonly hasLoad: boolean;
}

/** Actions that follow each other this closely are one episode, because no message arrives between them. */
const BURST_US = 5_000;
/** A page notices within this time that its other connections have ended too, or work again. */
const CONTACT_BURST_US = 7_000_000;
/** The most changes of connections in one episode, because a bad link can fail and return without end. */
const MAX_CONNECTION_CHANGES = 1_000;
/** An election this many timeouts after an action is no longer told as its consequence. */
const CONSEQUENCE_TIMEOUTS = 4;

const progressEvents: ReadonlySet<EventBody['type']> = new Set([
  'action',
  'started',
  'halted',
  'became-leader',
  'entries-appended',
  'entries-truncated',
  'snapshot-installed',
  'commit-advanced',
  'request-submitted',
  'request-ended',
]);

/** An election is not the consequence of such an action, if it has left the leader its majority. */
const quietActions: ReadonlySet<Action['type']> = new Set([
  'snapshot',
  'copy-disk',
  'kill',
  'crash',
  'pause',
  'isolate',
]);

/** Decides at which events episodes start: at an action, at a request to a calm cluster, and at an election or a lost connection without a cause. */
export class EpisodeCutter {
  readonly cuts: Cut[];
  #current: Cut;
  readonly #timeoutMs: number;
  /** Undefined unless the cluster is real. */
  readonly #steps: RealSteps | undefined;
  readonly #connections: LostConnections | undefined;
  /** The current episode has an action that can lead to an election. */
  #canUnseat = false;
  #lastAction: TimedAction | undefined;
  /** Set if the current episode is about changes of contact or connections: the nodes that the page lost in it, and the time of the last change. */
  #gap: { readonly lost: Set<string>; lastUs: number } | undefined;

  constructor({ before, firstIndex: index, fromUs, config, provenance }: Start) {
    const outages = before.leadership.lostUs === undefined ? 0 : 1;
    this.#current = { cause: 'start', index, fromUs, startedUs: fromUs, before, settledUs: fromUs, events: 0, outages };
    this.cuts = [this.#current];
    this.#timeoutMs = config.electionTimeoutMs.max;
    this.#steps = provenance.origin === 'real' ? new RealSteps() : undefined;
    this.#connections = provenance.origin === 'real' ? new LostConnections(fromUs) : undefined;
  }

  see(row: Row, seen: Seen): void {
    const { index, event } = row;
    const body = event.event;
    const isOpening = findOpenLinks(body) !== undefined;
    const isAction = body.type === 'action' && body.action.type !== 'request' && !isOpening;
    const contact = isAction ? findContactChange(body.action, row.before) : undefined;
    if (contact?.isLoss === true && this.#explainsElection(contact, row, seen)) {
      this.#gap = { lost: this.#gap?.lost ?? new Set(), lastUs: event.atUs };
    }
    const step = this.#steps?.place(row);
    const changes = this.#connections?.see(row) ?? [];
    const continues =
      isInitialState(body) ||
      (isOpening && this.#explainsOpening(event.atUs)) ||
      (contact !== undefined && this.#continuesGap(contact, event.atUs));
    const begun =
      step ??
      (isOpening || this.#isNewFault(changes, event.atUs, seen) || this.#isNewSilence(row, seen)
        ? 'connections'
        : undefined);
    const cause = seen.isQuiet || continues || begun === 'same' ? undefined : (begun ?? this.#findCause(row, seen));
    if (isAction) this.#lastAction = { atUs: event.atUs, action: body.action };
    this.#steps?.note(row, cause !== undefined);
    if (cause !== undefined) {
      const isOfContact = contact !== undefined || body.type === 'stream-changed';
      this.#gap = isOfContact ? { lost: new Set(), lastUs: event.atUs } : undefined;
      this.#canUnseat = false;
      const outages = seen.hadOutage ? 1 : 0;
      // An excerpt can begin with an action, and then has no episode before it.
      if (this.#current.index === index) this.cuts.pop();
      const [fromUs, startedUs] = [event.atUs, timeOf(event)];
      this.#current = { cause, index, fromUs, startedUs, before: row.before, settledUs: startedUs, events: 0, outages };
      if (cause === 'connections' && body.type === 'stream-changed') this.#current.silentNode = event.actor;
      this.cuts.push(this.#current);
    }
    this.#canUnseat ||= isOpening;
    if (step !== undefined && body.type === 'configuration-changed') {
      this.#canUnseat = !body.configuration.voters.includes(event.actor);
    }
    if (isAction && !isSmallMove(body.action, row) && body.command?.slowMotion === undefined) {
      this.#canUnseat ||= !quietActions.has(body.action.type) || row.after.leadership.state !== 'leader';
    }
    if (contact !== undefined && this.#gap !== undefined) {
      this.#gap.lastUs = event.atUs;
      if (contact.isLoss) this.#gap.lost.add(contact.node);
    }
    const current = this.#current;
    if (changes.length > 0) this.#noteConnections(changes, event.atUs);
    // A leader appends a configuration just before the event that begins its episode.
    const isOfNext =
      this.#steps !== undefined && body.type === 'entries-appended' && body.entries[0]?.type === 'configuration';
    if (progressEvents.has(body.type) && !isOfNext) current.settledUs = Math.max(current.settledUs, timeOf(event));
    if (row.isExported) current.events += 1;
    if (seen.hasOutage && !seen.hadOutage && !(seen.isInDoubt && current.outages > 0)) current.outages += 1;
    if (seen.isWithdrawn) current.outages = Math.max(0, current.outages - 1);
  }

  /** A report of connections can come seconds after the election or the loss of contact that the same fault has caused. */
  #isNewFault(changes: readonly ConnectionChange[], atUs: number, { hadOutage, isInDoubt }: Seen): boolean {
    if (changes.length === 0 || hadOutage || isInDoubt) return false;
    const { cause, fromUs, connections = [] } = this.#current;
    const lastUs = this.#gap?.lastUs ?? (cause === 'election' ? fromUs : -Infinity);
    const isOwnReturn = ({ ends, isLoss }: ConnectionChange): boolean =>
      !isLoss && connections.some((one) => one.ends.join() === ends.join());
    return atUs - lastUs > CONTACT_BURST_US && !changes.every(isOwnReturn);
  }

  /** A fault from outside begins where the events of its node end. The page gives up that node only seconds later. */
  #isNewSilence(row: Row, { hadOutage, isInDoubt }: Seen): boolean {
    const { atUs, actor, event } = row.event;
    if (event.type !== 'stream-changed' || event.state !== 'lost' || hadOutage || isInDoubt) return false;
    const { cause, fromUs } = this.#current;
    const lastUs = this.#gap?.lastUs ?? (cause === 'start' || cause === 'request' ? -Infinity : fromUs);
    return atUs - lastUs > CONTACT_BURST_US && (row.before.nodes[actor]?.term ?? 0) > 0;
  }

  #noteConnections(changes: readonly ConnectionChange[], atUs: number): void {
    const current = this.#current;
    current.connections ??= [];
    const { connections } = current;
    connections.push(...changes);
    // The first losses and the last changes are told.
    connections.splice(MAX_CONNECTION_CHANGES / 2, Math.max(0, connections.length - MAX_CONNECTION_CHANGES));
    current.settledUs = Math.max(current.settledUs, ...changes.map((change) => change.atUs));
    // The page can lose or regain the same nodes.
    if (current.cause === 'election' || current.cause === 'connections') {
      this.#gap ??= { lost: new Set(), lastUs: atUs };
    }
    if (this.#gap !== undefined) this.#gap.lastUs = atUs;
  }

  /** The nodes replace a silent leader before the page gives it up. Both are one failure. */
  #explainsElection({ node }: ContactChange, row: Row, { hadOutage }: Seen): boolean {
    const { cause, before } = this.#current;
    const [was, is] = [before.nodes[node], row.before.nodes[node]];
    return cause === 'election' && (hadOutage || (was?.role === 'leader' && was.term === is?.term));
  }

  /** The page finds open links when it reaches a node again, so mostly just after an action or a change of contact. */
  #explainsOpening(atUs: number): boolean {
    const { cause, fromUs } = this.#current;
    return cause !== 'request' && atUs - (this.#gap?.lastUs ?? fromUs) <= CONTACT_BURST_US;
  }

  #continuesGap({ node, isLoss }: ContactChange, atUs: number): boolean {
    const gap = this.#gap;
    return gap !== undefined && (atUs - gap.lastUs <= CONTACT_BURST_US || (!isLoss && gap.lost.has(node)));
  }

  #continuesReload(next: TimedAction, row: Row): boolean {
    const last = this.#lastAction;
    if (last?.action.type !== 'power-failure') return false;
    return isReload([last, next]) || continuesPowerFailure(last, next, row.before.world);
  }

  #findCause(row: Row, { hadOutage, hasOutage, isInDoubt, hasLoad }: Seen): Cut['cause'] | undefined {
    const { atUs, actor, event } = row.event;
    const { cause, fromUs, outages } = this.#current;
    const sinceUs = atUs - fromUs;
    if (event.type === 'action' && event.action.type !== 'request') {
      if (isSmallMove(event.action, row) || isAside(event.action, row)) return undefined;
      if (this.#continuesReload({ atUs, action: event.action }, row)) return undefined;
      // Moves follow each other within microseconds.
      if (row.before.world.byHand === true && sinceUs > 0) return 'action';
      const isSetUp = cause === 'start' && hadOutage && sinceUs <= BURST_US;
      return isSetUp || (cause === 'action' && sinceUs <= BURST_US) ? undefined : 'action';
    }
    if (hadOutage || isInDoubt) return undefined;
    if (event.type === 'action' || event.type === 'request-submitted') {
      const isBusy = hasLoad || row.before.traffic.pending > 0;
      return isBusy || (cause === 'request' && sinceUs === 0) ? undefined : 'request';
    }
    const isCampaign =
      event.type === 'became-candidate' ||
      (event.type === 'became-pre-candidate' && this.#steps !== undefined && losesLeader(row.before, actor));
    if (!hasOutage && !(isCampaign && reachesLeader(row.before, actor))) return undefined;
    const isFromOutside = cause === 'election' || cause === 'connections';
    const canCause = isFromOutside || ((cause === 'action' || cause === 'members') && this.#canUnseat);
    // Slow motion lengthens the timeouts of a real cluster.
    const timeoutMs = this.#steps === undefined ? this.#timeoutMs : row.before.world.newTiming.electionTimeoutMs.max;
    const isExpected = canCause && outages === 0 && sinceUs < CONSEQUENCE_TIMEOUTS * timeoutMs * 1_000;
    // An election can end an outage for no time, before its leader appends the no-op or waits for a lease.
    return isExpected || event.type === 'entries-appended' || event.type === 'lease-wait-started'
      ? undefined
      : 'election';
  }
}

/** The elections of a node that is cut off change nothing, so they are no episodes. */
function reachesLeader(view: View, node: string): boolean {
  const leader = workingLeader(view);
  return leader !== undefined && canTalk(view.world, node, leader.id);
}

/** The first pre-vote of a voter can be the first sign of a fault from outside. A removed node gets no heartbeats anyway. */
function losesLeader(view: View, node: string): boolean {
  const leader = workingLeader(view);
  return leader !== undefined && view.nodes[node]?.leader !== undefined && isVoter(leader.configuration, node);
}
