import type { RequestEvent, RequestOutcome } from '../../kv/client-message.ts';
import type { Operation } from '../../kv/command.ts';
import type { Entry, NodeId } from '../../raft/types.ts';
import type { EventBody } from '../../timeline/events/event.ts';
import type { Origin } from '../../timeline/events/origin.ts';
import type { Action } from '../../timeline/run/action.ts';
import { leadershipEvents } from '../../timeline/view/fold.ts';
import { firstWhere } from '../../timeline/view/outline.ts';
import { isNoise } from '../../timeline/view/step.ts';
import { entryAt, type View } from '../../timeline/view/view.ts';
import { type Excerpt, type Row, rowsOf } from '../../timeline/export/excerpt.ts';
import { type Cut, EpisodeCutter, type Start } from './episode-cuts.ts';

/** The place of an event in the timeline. */
export interface Noted {
  readonly index: number;
  readonly atUs: number;
}

/** A stretch of time. `end` is undefined if it lasts beyond the last event. */
export interface Stretch {
  readonly start: Noted;
  end: Noted | undefined;
}

export interface Outage extends Stretch {
  /** Set for the wait for the first leader of the run. */
  readonly isFirstWait?: true;
}

export interface NotedAction extends Noted {
  readonly action: Exclude<Action, { readonly type: 'request' }>;
  readonly before: View;
}

export interface Election extends Noted {
  readonly leader: NodeId;
  readonly term: number;
  /** The other nodes whose votes it had when it won. Empty if the events do not say. */
  readonly voters: readonly NodeId[];
}

/** A node starts an election, or asks for pre-votes. */
export interface Candidacy extends Noted {
  readonly node: NodeId;
  readonly term: number;
  readonly isPreVote: boolean;
  /** How often it did so, until a leader was elected or the next episode began. */
  times: number;
}

export interface NotedRequest extends Stretch {
  readonly operation: Operation;
  /** The first and the last node that the client asked. */
  firstNode: NodeId | undefined;
  lastNode: NodeId | undefined;
  attempts: number;
  outcome: RequestOutcome | undefined;
}

/** A time in which the page saw too few nodes to tell whether a leader had a majority. */
export interface BlindSpot extends Stretch {
  /** The entries that a leader in sight committed meanwhile. */
  commits?: number;
}

/** A time in which a node did not run, or the page did not reach it. */
export interface Stop extends Stretch {
  readonly node: NodeId;
  readonly state: 'down' | 'unreachable' | 'paused' | 'halted';
}

/** A follower changes its log, or a node installs a snapshot. */
export interface Repair extends Noted {
  readonly node: NodeId;
  readonly type: 'truncated' | 'installed';
  readonly entries: number;
}

/** The actions, elections, requests and outages of an excerpt, in the order of time. */
export interface Chronicle {
  readonly actions: NotedAction[];
  readonly elections: Election[];
  readonly candidacies: Candidacy[];
  /** With those that were pending at the start. */
  readonly requests: NotedRequest[];
  /** The times in which no leader could commit a new write. The wait for the first leader is one of them. */
  readonly outages: Outage[];
  readonly blindSpots: BlindSpot[];
  readonly stops: Stop[];
  /** The times in which any link was cut. */
  readonly partitions: Stretch[];
  readonly repairs: Repair[];
  /** The entries that nodes have applied, by index. More than one means that Raft's safety is broken. */
  readonly applied: Map<number, Entry[]>;
  readonly cuts: Cut[];
  /** The view after the last event. */
  after: View;
  /** The number of events that the filter leaves out only because they are heartbeats. */
  heartbeats: number;
}

/** Reads the events of an excerpt once. It yields after each piece, so that the page can draw. */
export function* readChronicle(excerpt: Excerpt): Generator<string, Chronicle, void> {
  const { filter } = excerpt;
  const writer = new ChronicleWriter(excerpt);
  const { chronicle } = writer;
  for (const rows of rowsOf({ ...excerpt, filter: { ...filter, heartbeats: true } })) {
    for (const row of rows) {
      const isQuiet = isNoise(row.event.event, row.before);
      const isLeftOut = row.isExported && isQuiet && filter.heartbeats !== true;
      if (isLeftOut) chronicle.heartbeats += 1;
      else writer.see(row, isQuiet);
      chronicle.after = row.after;
    }
    yield '';
  }
  return chronicle;
}

/** It reads the views of a row only at the few events that need them, because a live reader has to fold them first. */
export class ChronicleWriter {
  readonly chronicle: Chronicle;
  readonly #origin: Origin;
  readonly #cutter: EpisodeCutter;
  readonly #openRequests = new Map<string, NotedRequest>();
  readonly #openStops = new Map<NodeId, Stop>();
  /** The commands that a leader appended during each outage. */
  readonly #appendedDuring = new WeakMap<Outage, Set<string>>();
  /** The last index of the newest leader's log when it was elected. */
  #electedAfter = 0;
  #hasLoad = false;

  constructor(excerpt: Start) {
    const { before, firstIndex, fromUs } = excerpt;
    this.#origin = excerpt.provenance.origin;
    this.#cutter = new EpisodeCutter(excerpt);
    this.chronicle = {
      actions: [],
      elections: [],
      candidacies: [],
      requests: [],
      outages: [],
      blindSpots: [],
      stops: [],
      partitions: [],
      repairs: [],
      applied: new Map(),
      cuts: this.#cutter.cuts,
      after: before,
      heartbeats: 0,
    };
    const start = { index: firstIndex, atUs: fromUs };
    follow(this.chronicle.blindSpots, before.leadership.state === 'unknown', start);
    this.#followWorld(before, start);
    if (this.#hasOutage(before)) {
      const isFirstWait = (before.leadership.lostUs ?? before.leaderChanges.at(-1)?.lostUs) === 0;
      this.chronicle.outages.push({ start, end: undefined, ...(isFirstWait && { isFirstWait }) });
    }
    for (const { requestId, operation, submittedUs, outcome, node, attempts } of before.requests) {
      if (outcome !== undefined) continue;
      this.#openRequest(requestId, {
        start: { index: firstIndex - 1, atUs: submittedUs },
        operation,
        firstNode: attempts === 1 ? node : undefined,
        lastNode: node,
        attempts,
      });
    }
  }

  see(row: Row, isQuiet: boolean): void {
    const { outages, blindSpots } = this.chronicle;
    const { atUs, actor, event } = row.event;
    const noted = { index: row.index, atUs };
    const hadOutage = isOpen(outages);
    if (!isQuiet) this.#note(row, noted);
    if (canChangeOutage(event, hadOutage)) {
      follow(outages, this.#hasOutage(row.after), noted);
      follow(blindSpots, row.after.leadership.state === 'unknown', noted);
    }
    this.#cutter.see(row, { isQuiet, hadOutage, hasOutage: isOpen(outages), hasLoad: this.#hasLoad });
    if (event.type === 'became-candidate' || event.type === 'became-pre-candidate') {
      const isPreVote = event.type === 'became-pre-candidate';
      this.#noteCandidacy({ ...noted, node: actor, term: event.term, isPreVote, times: 1 });
    }
  }

  /** Removes all that was over before that event. */
  forgetBefore(index: number): void {
    const { actions, elections, candidacies, repairs, cuts, requests, outages, stops, partitions } = this.chronicle;
    for (const list of [actions, elections, candidacies, repairs, cuts]) {
      takeWhere<{ readonly index: number }>(list, (one) => one.index < index);
    }
    const isOver = ({ end }: Stretch): boolean => end !== undefined && end.index < index;
    for (const list of [requests, stops, partitions, this.chronicle.blindSpots]) takeWhere<Stretch>(list, isOver);
    // The last outage goes on if another one begins at the moment of its end.
    outages.splice(0, outages.length - 2);
  }

  /** Removes and returns the requests that have ended, but the first few. Also forgets the entries that were applied. */
  takeAnswered(kept: number): readonly NotedRequest[] {
    this.chronicle.applied.clear();
    let count = 0;
    return takeWhere(this.chronicle.requests, ({ end }) => end !== undefined && (count += 1) > kept);
  }

  /** A node that is cut off campaigns without end, so its repeats are only counted. */
  #noteCandidacy(candidacy: Candidacy): void {
    const { candidacies, cuts, elections } = this.chronicle;
    const fromIndex = Math.max(cuts.at(-1)?.index ?? 0, elections.at(-1)?.index ?? 0);
    const recent = candidacies.slice(
      firstWhere(candidacies.length, (at) => (candidacies[at]?.index ?? 0) >= fromIndex),
    );
    const same = recent.find(({ node, isPreVote }) => node === candidacy.node && isPreVote === candidacy.isPreVote);
    if (same === undefined) candidacies.push(candidacy);
    else same.times += 1;
  }

  #note(row: Row, noted: Noted): void {
    const { chronicle } = this;
    const { actor, event } = row.event;
    switch (event.type) {
      case 'action': {
        if (event.action.type === 'request') return;
        chronicle.actions.push({ ...noted, action: event.action, before: row.before });
        this.#followWorld(row.after, noted);
        return;
      }
      case 'started':
      case 'halted':
      case 'state-report':
      case 'node-left':
        this.#followWorld(row.after, noted);
        return;
      case 'became-leader': {
        const { after } = row;
        const votes = Object.entries(after.nodes[actor]?.votes ?? {});
        const voters = votes.flatMap(([id, isGranted]) => (isGranted && id !== actor ? [id] : []));
        if (after.leaderChanges.at(-1)?.leader === actor) this.#electedAfter = event.lastIndex;
        const inOrder = after.world.nodes.filter((id) => voters.includes(id));
        chronicle.elections.push({ ...noted, leader: actor, term: event.term, voters: inOrder });
        return;
      }
      case 'commit-advanced': {
        const spot = chronicle.blindSpots.at(-1);
        if (spot === undefined || spot.end !== undefined || event.rule !== 'commit-majority') return;
        spot.commits = (spot.commits ?? 0) + event.commitIndex - event.from;
        return;
      }
      case 'entries-truncated': {
        const entries = event.lastIndex - event.fromIndex + 1;
        chronicle.repairs.push({ ...noted, node: actor, type: 'truncated', entries });
        return;
      }
      case 'snapshot-installed':
        if (!event.keepsLog) chronicle.repairs.push({ ...noted, node: actor, type: 'installed', entries: event.index });
        return;
      case 'entries-appended': {
        const outage = chronicle.outages.at(-1);
        if (event.from !== undefined || outage === undefined || outage.end !== undefined) return;
        const appended = this.#appendedDuring.get(outage) ?? new Set<string>();
        for (const { type, index, term } of event.entries) if (type === 'command') appended.add(`${index}/${term}`);
        this.#appendedDuring.set(outage, appended);
        return;
      }
      case 'applied': {
        const { index, term } = event.entry;
        const outage = chronicle.outages.at(-1);
        if (outage !== undefined && this.#appendedDuring.get(outage)?.has(`${index}/${term}`) === true) {
          this.#interruptOutage(noted);
        }
        const known = chronicle.applied.get(index) ?? [];
        if (!known.some((one) => one.term === term)) chronicle.applied.set(index, [...known, event.entry]);
        return;
      }
      case 'request-submitted':
      case 'request-attempted':
      case 'request-ended':
        this.#noteRequest(event, noted);
        return;
      default:
    }
  }

  #noteRequest(event: RequestEvent, noted: Noted): void {
    switch (event.type) {
      case 'request-submitted': {
        const { requestId, operation } = event;
        this.#openRequest(requestId, {
          start: noted,
          operation,
          firstNode: undefined,
          lastNode: undefined,
          attempts: 0,
        });
        return;
      }
      case 'request-attempted': {
        const request = this.#openRequests.get(event.requestId);
        if (request === undefined) return;
        if (request.attempts === 0) request.firstNode = event.node;
        request.lastNode = event.node;
        request.attempts = event.attempt;
        return;
      }
      case 'request-ended': {
        const request = this.#openRequests.get(event.requestId);
        if (request !== undefined) Object.assign(request, { end: noted, outcome: event.outcome });
        this.#openRequests.delete(event.requestId);
      }
    }
  }

  #openRequest(requestId: string, known: Omit<NotedRequest, 'end' | 'outcome'>): void {
    const request = { ...known, end: undefined, outcome: undefined };
    this.chronicle.requests.push(request);
    this.#openRequests.set(requestId, request);
  }

  /** A write that was accepted during an outage can commit before a leader is ready again, such as during a transfer. */
  #interruptOutage(noted: Noted): void {
    const { outages } = this.chronicle;
    if (!isOpen(outages)) return;
    follow(outages, false, noted);
    outages.push({ start: noted, end: undefined });
  }

  #followWorld(view: View, noted: Noted): void {
    this.#hasLoad = view.world.load !== undefined;
    follow(this.chronicle.partitions, view.world.cuts.size > 0, noted);
    for (const node of new Set([...view.world.nodes, ...this.#openStops.keys()])) {
      const state = this.#stateOf(view, node);
      const open = this.#openStops.get(node);
      if (open?.state === state) continue;
      if (open !== undefined) open.end = noted;
      this.#openStops.delete(node);
      if (state === undefined) continue;
      const stop = { start: noted, end: undefined, node, state };
      this.chronicle.stops.push(stop);
      this.#openStops.set(node, stop);
    }
  }

  #stateOf({ world, nodes }: View, node: NodeId): Stop['state'] | undefined {
    const status = world.machines[node]?.status;
    if (status === 'down') return world.machines[node]?.isUnreachable === true ? 'unreachable' : 'down';
    if (status === 'paused') return status;
    return nodes[node]?.halted === undefined ? undefined : 'halted';
  }

  /**
   * A new leader ends an outage when its no-op is committed. Without a no-op the election ends it. So it does for another
   * program, which need not report its commits.
   */
  #hasOutage({ leadership, leaderChanges, nodes }: View): boolean {
    if (leadership.lostUs !== undefined) return true;
    const last = leaderChanges.at(-1);
    if (this.#origin === 'program' || last === undefined || last.committedUs !== undefined) return false;
    const leader = nodes[last.leader];
    if (leader?.role !== 'leader' || leader.term !== last.term) return false;
    const first = entryAt(leader, this.#electedAfter + 1);
    return first?.type === 'no-op' && leader.commitIndex < first.index;
  }
}

/** An outage depends on the leadership, and on the no-op of a new leader. */
function canChangeOutage(event: EventBody, hasOutage: boolean): boolean {
  if (event.type === 'entries-appended') return event.entries.some(({ type }) => type === 'no-op');
  if (event.type === 'commit-advanced') return hasOutage;
  if (event.type === 'action') return event.action.type !== 'request';
  return event.type === 'node-left' || leadershipEvents.has(event.type);
}

/** Removes items from the list, and returns them. */
function takeWhere<Item>(list: Item[], isTaken: (item: Item) => boolean): readonly Item[] {
  const taken: Item[] = [];
  for (const item of list.splice(0)) (isTaken(item) ? taken : list).push(item);
  return taken;
}

function isOpen(stretches: readonly Stretch[]): boolean {
  const last = stretches.at(-1);
  return last !== undefined && last.end === undefined;
}

/** Opens or closes the last stretch. One that begins at the moment when the last one ended continues it. */
function follow(stretches: Stretch[], holds: boolean, noted: Noted): void {
  const last = stretches.at(-1);
  if (holds === isOpen(stretches)) return;
  if (last !== undefined && !holds) last.end = noted;
  else if (last !== undefined && last.end?.atUs === noted.atUs) last.end = undefined;
  else stretches.push({ start: noted, end: undefined });
}

/** The length of a stretch in microseconds. An open one lasts until `endUs`. */
export function lengthOf({ start, end }: Stretch, endUs: number): number {
  return (end?.atUs ?? endUs) - start.atUs;
}
