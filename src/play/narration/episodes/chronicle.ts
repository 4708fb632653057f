import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { Entry, NodeId } from '../../../core/raft/types.ts';
import type { EventBody } from '../../../core/timeline/events/event.ts';
import type { Origin } from '../../../core/timeline/events/origin.ts';
import type { Action } from '../../../core/timeline/run/action.ts';
import { isLoadClient } from '../../../core/timeline/run/load.ts';
import { leadershipEvents } from '../../../core/timeline/view/fold-outages.ts';
import { firstWhere } from '../../../core/timeline/view/outline.ts';
import { entryAt, lastIndexOf, type NodeView, outagesIn, termAt, type View } from '../../../core/timeline/view/view.ts';
import { createNoiseTest, type Excerpt, type Row, rowsOf } from '../../../core/timeline/export/excerpt.ts';
import { doubtsOf } from '../../../core/timeline/events/outage-types.ts';
import { type BlindSpot, followBlindSpots } from './blind-spots.ts';
import { follow, isOpen, lengthOf, type Stretch } from './stretches.ts';
import { isInitialState } from './contact.ts';
import { type Cut, EpisodeCutter, type Start } from './episode-cuts.ts';
import { divideOutage, followPhase, noCause, type OutagePhase } from './outage-parts.ts';
import { RepairWatch } from './outage-repair.ts';
import { findLeaseWait } from '../../account/leases.ts';
import { isOutOfSight } from '../../../core/timeline/view/contact.ts';
import { FactReader } from '../facts/fact-reader.ts';
import { type Fact, type FactOf, isRoutine, listFacts, type Noted } from '../facts/fact.ts';
import { CommandParts } from '../facts/command-parts.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';
import { listLostLinks } from '../../../core/timeline/view/outside-faults.ts';

export interface Outage extends Stretch {
  /** Set for the wait for the first leader of the run. */
  readonly isFirstWait?: true;
  /** The time of its start is the old leader's last contact with a majority, which is before the event of that index. */
  readonly isEstimate?: true;
  /** The page lacked events at its start or at its end. */
  isLowerBound?: true;
  phases?: OutagePhase[];
}

export interface NotedAction extends Noted {
  readonly action: Exclude<Action, { readonly type: 'request' }>;
  readonly before: View;
  readonly command?: CommandTag;
}

export interface NotedRequest extends Stretch {
  readonly requestId: string;
  readonly operation: Operation;
  /** A steady load has sent it. */
  readonly isLoad: boolean;
  outcome: RequestOutcome | undefined;
}

/** A time in which a node did not run, or the page did not reach it. */
export interface Stop extends Stretch {
  readonly node: NodeId;
  readonly state: 'down' | 'shut down' | 'unreachable' | 'paused' | 'halted';
  /** The page found the node so when it attached. */
  readonly isInitial: boolean;
}

/** The facts, actions, requests and outages of an excerpt, in the order of time. */
export interface Chronicle {
  readonly actions: NotedAction[];
  readonly facts: Fact[];
  /** With those that were pending at the start. */
  readonly requests: NotedRequest[];
  /** The times in which no leader could commit a new write. The wait for the first leader is one of them. */
  readonly outages: Outage[];
  readonly blindSpots: BlindSpot[];
  readonly stops: Stop[];
  /** The times in which any link was cut. */
  readonly partitions: Stretch[];
  /** The times in which a real node reported a lost connection that no known stop explains. */
  readonly disconnections: Stretch[];
  /** The entries that nodes have applied, by index. More than one means that Raft's safety is broken. */
  readonly applied: Map<number, Entry[]>;
  readonly cuts: Cut[];
  /** The view after the last event. */
  after: View;
  /** The number of events that the filter leaves out only because they are heartbeats. */
  heartbeats: number;
}

/** As many of the last outages stay known as a late event can correct. */
const KEPT_OUTAGES = 64;

/** Reads the events of an excerpt once. It yields after each piece, so that the page can draw. */
export function* readChronicle(excerpt: Excerpt): Generator<string, Chronicle, void> {
  const { filter } = excerpt;
  const writer = new ChronicleWriter(excerpt);
  const { chronicle } = writer;
  const isNoise = createNoiseTest(excerpt);
  for (const rows of rowsOf({ ...excerpt, filter: { ...filter, heartbeats: true } })) {
    for (const row of rows) {
      const isQuiet = isNoise(row.event.event, row.before);
      const isLeftOut = row.isExported && isQuiet && filter.heartbeats !== true;
      if (isLeftOut) chronicle.heartbeats += 1;
      if (isQuiet && writer.awaits(row.event)) writer.see({ ...row, isExported: row.isExported && !isLeftOut }, false);
      else if (!isLeftOut) writer.see(row, isQuiet);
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
  readonly #facts: FactReader;
  readonly #parts = new CommandParts();
  readonly #repair = new RepairWatch();
  readonly #start: Noted;
  readonly #openRequests = new Map<string, NotedRequest>();
  readonly #openStops = new Map<NodeId, Stop>();
  /** The commands that a leader appended during each outage. */
  readonly #appendedDuring = new WeakMap<Outage, Set<string>>();
  /** The fact that has told the end of each outage. */
  readonly #outageFacts = new WeakMap<Outage, Fact>();
  /** The facts that late events have outdated, each with the one that replaces it, if any. */
  readonly corrected = new WeakMap<Fact, Fact | undefined>();
  /** The last index of the newest leader's log when it was elected. */
  #electedAfter: number;
  #hasLoad = false;
  /** The index of the last move by hand. */
  #movedIndex = -1;
  /** The leader whose commit has ended the last outage. */
  #committer: NodeId | undefined;

  constructor(excerpt: Start) {
    const { before, firstIndex, fromUs } = excerpt;
    this.#origin = excerpt.provenance.origin;
    this.#cutter = new EpisodeCutter(excerpt);
    this.#facts = new FactReader({ config: excerpt.config, origin: this.#origin }, before);
    this.chronicle = {
      actions: [],
      facts: this.#facts.facts,
      requests: [],
      outages: [],
      blindSpots: [],
      stops: [],
      partitions: [],
      disconnections: [],
      applied: new Map(),
      cuts: this.#cutter.cuts,
      after: before,
      heartbeats: 0,
    };
    const start = { index: firstIndex, atUs: fromUs };
    this.#start = start;
    const newest = before.nodes[before.leaderChanges.at(-1)?.leader ?? ''];
    this.#electedAfter = newest === undefined ? 0 : lastInheritedIndex(newest);
    follow(this.chronicle.blindSpots, before.leadership.state === 'unknown', start);
    this.#followWorld(before, start);
    if (this.#hasOutage(before)) {
      const isFirstWait = (before.leadership.lostUs ?? before.leaderChanges.at(-1)?.lostUs) === 0;
      this.chronicle.outages.push({ start, end: undefined, ...(isFirstWait && { isFirstWait }) });
      this.#followPhase(before, start);
    }
    for (const { requestId, client, operation, submittedUs, outcome } of before.requests) {
      if (outcome !== undefined) continue;
      this.#openRequest(requestId, client, {
        start: { index: firstIndex - 1, atUs: submittedUs },
        operation,
      });
    }
  }

  /** Returns true for an event that must be seen, even if it is only a heartbeat. */
  awaits(event: Row['event']): boolean {
    return event.correction !== undefined || this.#facts.awaits(event) || this.#repair.awaits(event);
  }

  see(row: Row, isQuiet: boolean): void {
    const { outages, blindSpots } = this.chronicle;
    const { atUs, event, correction, happenedUs } = row.event;
    const noted = { index: row.index, atUs };
    const hadOutage = isOpen(outages);
    const [count, wasInDoubt] = [outages.length, this.#repair.isInDoubt];
    if (isInitialState(event)) this.#followWorld(row.after, noted, true);
    else if (!isQuiet) this.#note(row, noted);
    if (correction !== undefined) this.#correctOutages(row, correction.fromUs);
    else if (happenedUs === undefined && canChangeOutage(event, hadOutage)) {
      this.#followOutage(row, this.#hasOutage(row.after));
      this.#followPhase(row.after, noted);
      const open = isOpen(outages) ? outages.at(-1) : undefined;
      if (open !== undefined && isLowerBoundAt(row.after, Infinity)) open.isLowerBound = true;
      followBlindSpots(blindSpots, row.after, noted, open?.start.atUs);
    }
    this.#followRepair(row, noted);
    const hasOutage = isOpen(outages);
    // A new outage after a repair has a cause of its own.
    const isInDoubt = wasInDoubt && outages.length === count;
    const isWithdrawn = outages.length < count;
    this.#cutter.see(row, { isQuiet, hadOutage, hasOutage, isInDoubt, isWithdrawn, hasLoad: this.#hasLoad });
  }

  /** Removes all that was over before that event, except the facts. */
  forgetBefore(index: number): void {
    const { actions, cuts, requests, outages, stops, partitions, blindSpots, disconnections } = this.chronicle;
    for (const list of [actions, cuts]) {
      takeWhere<{ readonly index: number }>(list, (one) => one.index < index);
    }
    const isOver = ({ end }: Stretch): boolean => end !== undefined && end.index < index;
    for (const list of [requests, stops, partitions, blindSpots, disconnections]) takeWhere<Stretch>(list, isOver);
    outages.splice(0, outages.length - KEPT_OUTAGES);
  }

  /** Removes and returns the requests that have ended, but the first few. Also forgets the entries that were applied. */
  takeAnswered(kept: number): readonly NotedRequest[] {
    this.chronicle.applied.clear();
    let count = 0;
    return takeWhere(this.chronicle.requests, ({ end }) => end !== undefined && (count += 1) > kept);
  }

  /** Removes the facts before an event, and those that a busy cluster repeats before another. */
  forgetFacts(allBefore: number, routineBefore: number): void {
    takeWhere(
      this.chronicle.facts,
      (fact) => fact.index < (isRoutine(fact) || fact.type === 'snapshot' ? routineBefore : allBefore),
    );
  }

  #followOutage(row: Row, hasOutage: boolean): void {
    const { outages, facts } = this.chronicle;
    const { atUs, actor, event } = row.event;
    const last = outages.at(-1);
    if (hasOutage === isOpen(outages)) return;
    const { isInDoubt } = this.#repair;
    this.#repair.stop();
    if (hasOutage && isInDoubt && last?.end !== undefined && last.end.atUs < atUs && isDeposal(row)) {
      last.phases?.push({ start: last.end, state: 'not-ready' });
      last.end = undefined;
      return;
    }
    // The state counts after all actions of one moment.
    const isOfAction = event.type === 'action' || event.type === 'started';
    if (!hasOutage && isOfAction && last?.start.atUs === atUs && last.isFirstWait !== true) {
      outages.pop();
      return;
    }
    if (hasOutage && last?.end?.atUs !== atUs && this.#openEstimatedOutage(row)) return;
    if (!hasOutage) this.#committer = event.type === 'commit-advanced' ? actor : undefined;
    else if ((this.#committer ?? actor) !== actor) {
      // That commit counts, even if another node times out at the same moment.
      outages.push({ start: { index: row.index, atUs }, end: undefined });
      return;
    }
    // An election ends an outage for no time, before its leader appends the no-op.
    if (hasOutage && last?.end?.atUs === atUs) {
      const recent = facts.splice(firstWhere(facts.length, (place) => (facts[place]?.atUs ?? 0) >= atUs));
      facts.push(...recent.filter(({ type }) => type !== 'outage' && type !== 'leader-stay'));
    }
    follow(outages, hasOutage, { index: row.index, atUs });
    if (hasOutage || last === undefined) return;
    if (isLowerBoundAt(row.after, atUs)) last.isLowerBound = true;
    // A member of etcd reports its no-op only after its election.
    const body = this.#describeOutage(row, last, this.#origin === 'real' && event.type === 'became-leader');
    if (body !== undefined) this.#noteOutage(last, body);
  }

  /** Takes over the outages of the view, as far as a late event has changed them. A fact keeps its place, so it is not told again. */
  #correctOutages(row: Row, fromUs: number): void {
    const { outages, facts } = this.chronicle;
    const { index, after } = row;
    const isRecent = ({ end, isFirstWait }: Outage): boolean =>
      isFirstWait !== true && (end?.atUs ?? Infinity) >= fromUs;
    const former = [...takeWhere(outages, isRecent)];
    const all = [...outagesIn(after, Infinity)].sort((one, other) => one.fromUs - other.fromUs);
    const first = outages.at(-1);
    if (first?.isFirstWait === true && first.end === undefined) {
      if (all.some((one) => one.fromUs === 0 && one.toUs === Infinity)) return;
      first.end = { index, atUs: row.event.atUs };
    }
    const replace = (outage: Outage | undefined, body?: OutageBody, endUs = 0): Fact | undefined => {
      const told = outage && this.#outageFacts.get(outage);
      const place = told === undefined ? -1 : facts.lastIndexOf(told);
      if (told === undefined || place < 0) return undefined;
      const fact = body && { ...body, index: told.index, atUs: told.atUs, happenedUs: endUs, evidence: told.evidence };
      facts.splice(place, 1, ...(fact === undefined ? [] : [fact]));
      this.corrected.set(told, fact);
      return fact;
    };
    for (const one of all.filter(({ toUs }) => toUs >= Math.max(fromUs, this.#start.atUs))) {
      if (one.fromUs === 0) continue;
      const startUs = Math.max(one.fromUs, outages.at(-1)?.end?.atUs ?? 0, this.#start.atUs);
      const [old, ...parts] = takeWhere(
        former,
        ({ start, end }) => start.atUs <= one.toUs && (end?.atUs ?? Infinity) > startUs,
      );
      for (const part of parts) replace(part);
      const isSame =
        old?.start.atUs === startUs &&
        (old.end?.atUs ?? Infinity) === one.toUs &&
        old.isLowerBound === one.isLowerBound;
      if (isSame) {
        outages.push(old);
        continue;
      }
      const start = { index: old?.start.index ?? index, atUs: startUs };
      const end = one.toUs === Infinity ? undefined : { index: old?.end?.index ?? index, atUs: one.toUs };
      // The phases are those that the page has followed, so they hold only for an outage that it has followed from its start.
      const phases = old?.start.atUs === startUs && old.end === undefined ? old.phases : undefined;
      const outage: Outage = { start, end, ...doubtsOf(one), ...(phases && { phases }) };
      outages.push(outage);
      if (end === undefined && phases === undefined) this.#followPhase(after, start);
      this.#repair.stop();
      const body = this.#describeOutage(row, outage, false);
      const fact = replace(old, body, one.toUs);
      if (fact !== undefined) this.#outageFacts.set(outage, fact);
      else if (body !== undefined)
        this.#noteOutage(outage, body, { index, atUs: row.event.atUs, happenedUs: one.toUs });
    }
    for (const old of former) replace(old);
    const { phases = [] } = outages.at(-1) ?? {};
    this.#followPhase(after, { index, atUs: Math.max(phases.at(-1)?.start.atUs ?? 0, after.leadership.sinceUs) });
  }

  /** `noted` is needed for a row that the readers of facts may have skipped. */
  #noteOutage(outage: Outage, body: OutageBody, noted?: Noted): void {
    const { facts } = this.chronicle;
    if (noted === undefined) this.#facts.note(body, [outage.start.index]);
    else facts.push({ ...body, ...noted, evidence: [...new Set([outage.start.index, noted.index])] });
    const fact = facts.at(-1);
    if (fact !== undefined) this.#outageFacts.set(outage, fact);
  }

  /** Undefined for an outage that is not told. `isEarly`: it may go on after its last event. */
  #describeOutage(row: Row, last: Outage, isEarly: boolean): OutageBody | undefined {
    const { atUs } = last.end ?? last.start;
    const { after } = row;
    if (last.isFirstWait === true || last.start.atUs === atUs || saysNothing(last, after)) return undefined;
    // The reading can begin between an election and its no-op.
    const { atUs: firstUs } = this.#start;
    const isCut = last.start.atUs === firstUs && after.leaderChanges.some(({ electedUs }) => electedUs === firstUs);
    const { isEstimate } = last;
    const mayLackEvents = after.hasHearing !== true && after.world.nodes.some((id) => isOutOfSight(after, id));
    const isLowerBound =
      last.isLowerBound ??
      (isEstimate ? last.start.atUs === firstUs : isEarly || isCut || last.start === this.#start || mayLackEvents);
    const causes = this.#hasOutage(after) ? noCause : divideOutage(last.phases ?? [], after, atUs);
    const isByHand = after.world.byHand === true || this.#movedIndex >= last.start.index;
    const isRepaired = after.interruptions !== row.before.interruptions && after.interruptions.at(-1)?.toUs === atUs;
    const awaitsLeader = isRepaired && !this.#hasOutage(after) && this.#repair.start(after);
    return {
      type: 'outage',
      lengthUs: atUs - last.start.atUs,
      isLowerBound,
      ...causes,
      ...(isEstimate && { isEstimate }),
      ...(isByHand && { isByHand }),
      ...(awaitsLeader && { awaitsLeader }),
    };
  }

  #followRepair(row: Row, noted: Noted): void {
    const stay = this.#repair.see(row);
    if (stay === undefined) return;
    const { facts } = this.chronicle;
    const outage = listFacts(facts, 'outage').at(-1);
    if (outage === undefined) return;
    facts.push({ type: 'leader-stay', ...stay, outage, ...noted, evidence: [...new Set([outage.index, noted.index])] });
  }

  /** Returns false unless the view has estimated the start of the outage that this row reveals. */
  #openEstimatedOutage({ index, after }: Row): boolean {
    const { outages } = this.chronicle;
    const { leadership, leaderChanges } = after;
    const loss = leadership.lostUs === undefined ? leaderChanges.at(-1) : leadership;
    if (loss?.isEstimate !== true) return false;
    const start = { index, atUs: Math.max(loss.lostUs ?? 0, (outages.at(-1)?.end ?? this.#start).atUs) };
    outages.push({ start, end: undefined, isEstimate: true });
    this.#followPhase(after, start);
    return true;
  }

  #note(row: Row, noted: Noted): void {
    this.#facts.see(row);
    const { chronicle } = this;
    const { actor, event } = row.event;
    switch (event.type) {
      case 'action': {
        if (event.action.type === 'request') return;
        if (row.before.world.byHand === true) this.#movedIndex = row.index;
        const { action, command } = event;
        this.#noteAction(row, { ...noted, action, before: row.before, ...(command && { command }) });
        this.#followWorld(row.after, noted);
        return;
      }
      case 'started':
      case 'halted':
      case 'node-left':
      case 'connections-changed':
      case 'stream-changed':
      case 'state-report':
        this.#followWorld(row.after, noted);
        return;
      case 'became-leader':
        if (row.after.leaderChanges.at(-1)?.leader === actor) this.#electedAfter = event.lastIndex;
        return;
      case 'commit-advanced': {
        const spot = chronicle.blindSpots.at(-1);
        if (spot === undefined || spot.end !== undefined || event.rule !== 'commit-majority') return;
        // A leader that has restarted commits its old log again.
        const leader = row.after.nodes[actor];
        const from =
          leader === undefined || termAt(leader, event.from + 1) === leader.term
            ? event.from
            : lastInheritedIndex(leader);
        spot.commits = (spot.commits ?? 0) + Math.max(0, event.commitIndex - Math.max(event.from, from));
        return;
      }
      case 'entries-appended': {
        const outage = chronicle.outages.at(-1);
        // An outage that has ended at this moment can still go on.
        if (event.from !== undefined || outage === undefined || (outage.end ?? noted).atUs < noted.atUs) return;
        const appended = this.#appendedDuring.get(outage) ?? new Set<string>();
        for (const { type, index, term } of event.entries) if (type === 'command') appended.add(`${index}/${term}`);
        this.#appendedDuring.set(outage, appended);
        return;
      }
      case 'applied': {
        const { index, term } = event.entry;
        const outage = chronicle.outages.at(-1);
        if (
          outage !== undefined &&
          row.event.happenedUs === undefined &&
          this.#appendedDuring.get(outage)?.has(`${index}/${term}`) === true
        ) {
          this.#interruptOutage(row, noted);
        }
        const known = chronicle.applied.get(index) ?? [];
        if (!known.some((one) => one.term === term)) chronicle.applied.set(index, [...known, event.entry]);
        return;
      }
      case 'request-submitted':
        this.#openRequest(event.requestId, actor, { start: noted, operation: event.operation });
        return;
      case 'request-ended': {
        const request = this.#openRequests.get(event.requestId);
        if (request !== undefined) Object.assign(request, { end: noted, outcome: event.outcome });
        this.#openRequests.delete(event.requestId);
        return;
      }
      default:
    }
  }

  /** A command that is complete replaces its parts. */
  #noteAction(row: Row, noted: NotedAction): void {
    const { actions, cuts } = this.chronicle;
    const whole = this.#parts.see(row);
    if (whole === 'late') return;
    actions.push(noted);
    if (typeof whole !== 'object') return;
    const { action, before, indexes } = whole;
    // An episode that has ended keeps its words.
    if (indexes.some((index) => index < (cuts.at(-1)?.index ?? 0))) return;
    const place = actions.findIndex(({ index }) => index === indexes[0]);
    const [first = noted] = takeWhere(actions, ({ index }) => indexes.includes(index));
    actions.splice(place, 0, { ...first, action, before });
  }

  #openRequest(
    requestId: string,
    client: string,
    { start, operation }: Pick<NotedRequest, 'start' | 'operation'>,
  ): void {
    // The clients of another program can have any name.
    const isLoad = this.#hasLoad && isLoadClient(client);
    const request = { start, operation, requestId, isLoad, end: undefined, outcome: undefined };
    this.chronicle.requests.push(request);
    this.#openRequests.set(requestId, request);
  }

  /** A write that was accepted during an outage can commit before a leader is ready again, such as during a transfer. */
  #interruptOutage(row: Row, noted: Noted): void {
    const { outages } = this.chronicle;
    if (!isOpen(outages)) return;
    this.#followOutage(row, false);
    outages.push({ start: noted, end: undefined });
    this.#followPhase(row.after, noted);
  }

  #followPhase(view: View, noted: Noted): void {
    const outage = this.chronicle.outages.at(-1);
    if (outage !== undefined && outage.end === undefined) followPhase((outage.phases ??= []), view, noted);
  }

  #followWorld(view: View, noted: Noted, isInitial = false): void {
    this.#hasLoad = view.world.load !== undefined;
    follow(this.chronicle.disconnections, listLostLinks(view).length > 0, noted);
    follow(this.chronicle.partitions, view.world.cuts.size > 0, noted);
    for (const node of new Set([...view.world.nodes, ...this.#openStops.keys()])) {
      const state = this.#stateOf(view, node);
      const open = this.#openStops.get(node);
      if (open?.state === state) continue;
      if (open !== undefined) open.end = noted;
      this.#openStops.delete(node);
      if (state === undefined) continue;
      const stop = { start: noted, end: undefined, node, state, isInitial };
      this.chronicle.stops.push(stop);
      this.#openStops.set(node, stop);
    }
  }

  #stateOf(view: View, node: NodeId): Stop['state'] | undefined {
    const { world, nodes } = view;
    if (view.hasHearing === true && isOutOfSight(view, node)) return 'unreachable';
    const status = world.machines[node]?.status;
    if (world.machines[node]?.isShutDown === true) return 'shut down';
    if (status === 'down') return world.machines[node]?.isUnreachable === true ? 'unreachable' : 'down';
    if (status === 'paused') return status;
    return nodes[node]?.halted === undefined ? undefined : 'halted';
  }

  /**
   * A new leader ends an outage when its no-op is committed. Without a no-op the election ends it, or the end of its wait
   * for a lease. The election also ends it for another program, which need not report its commits.
   */
  #hasOutage(view: View): boolean {
    const { leadership, leaderChanges, nodes } = view;
    if (leadership.lostUs !== undefined) return true;
    const last = leaderChanges.at(-1);
    if (this.#origin === 'program' || last === undefined || last.committedUs !== undefined) return false;
    const leader = nodes[last.leader];
    if (leader?.role !== 'leader' || leader.term !== last.term) return false;
    if (findLeaseWait({ view, nowUs: view.atUs }, leader.id) !== undefined) return true;
    const first = entryAt(leader, this.#electedAfter + 1);
    return first?.type === 'no-op' && leader.commitIndex < first.index;
  }
}

type OutageBody = Omit<FactOf<'outage'>, keyof Noted | 'evidence'>;

/** Returns true for a lower bound that is less than the error of an outage's start. */
export function saysNothing(outage: Outage, { world }: View): boolean {
  return outage.isLowerBound === true && lengthOf(outage, Infinity) < world.newTiming.heartbeatMs * 1_000;
}

/** Tells of the view's outage that ends at that time. */
function isLowerBoundAt(view: View, toUs: number): boolean {
  return (
    view.hasHearing === true && outagesIn(view, Infinity).some((one) => one.toUs === toUs && one.isLowerBound === true)
  );
}

/** A leader has no entry of its own term between its election and its no-op. */
function lastInheritedIndex(leader: NodeView): number {
  const own = leader.log.find(({ term }) => term === leader.term);
  return own === undefined ? lastIndexOf(leader) : own.index - 1;
}

/** Returns true if the nodes themselves end the leadership. An action or a halt would be a new fault. */
function isDeposal({ event: { event }, after }: Row): boolean {
  const { state } = after.leadership;
  return event.type !== 'action' && event.type !== 'halted' && (state !== 'leader' || event.type === 'became-leader');
}

/** An outage depends on the leadership, and on the no-op of a new leader and its wait for a lease. */
function canChangeOutage(event: EventBody, hasOutage: boolean): boolean {
  if (event.type === 'entries-appended') return event.entries.some(({ type }) => type === 'no-op');
  if (event.type === 'commit-advanced' || event.type === 'lease-wait-ended') return hasOutage;
  if (event.type === 'lease-wait-started') return true;
  if (event.type === 'action') return event.action.type !== 'request';
  return event.type === 'node-left' || leadershipEvents.has(event.type);
}

/** Removes items from the list, and returns them. */
function takeWhere<Item>(list: Item[], isTaken: (item: Item) => boolean): readonly Item[] {
  const taken: Item[] = [];
  for (const item of list.splice(0)) (isTaken(item) ? taken : list).push(item);
  return taken;
}
