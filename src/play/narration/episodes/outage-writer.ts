import type { NodeId } from '../../../core/raft/types.ts';
import type { EventBody } from '../../../core/timeline/events/event.ts';
import type { Origin } from '../../../core/timeline/events/origin.ts';
import { doubtsOf, type Outage as ViewOutage } from '../../../core/timeline/events/outage-types.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { isOutOfSight } from '../../../core/timeline/view/contact.ts';
import { leadershipEvents } from '../../../core/timeline/view/fold-outages.ts';
import { lastInheritedIndex } from '../../../core/timeline/view/selectors.ts';
import { entryAt, outagesIn, type View } from '../../../core/timeline/view/view.ts';
import { findLeaseWait } from '../../cluster-state/leases.ts';
import type { Fact, Noted } from '../facts/fact.ts';
import type { FactReader } from '../facts/fact-reader.ts';
import { type OutageBody, OutageFacts } from './outage-facts.ts';
import { divideOutage, followPhase, noCause, type OutagePhase } from './outage-parts.ts';
import { RepairWatch } from './outage-repair.ts';
import { follow, isOpen, lengthOf, type Stretch, takeWhere } from './stretches.ts';

export interface Outage extends Stretch {
  /** Set for the wait for the first leader of the run. */
  readonly isFirstWait?: true;
  /** The moment in that wait at which the cluster lost its quorum, or a leader that was not ready yet. The rest is an outage. */
  setback?: Noted | undefined;
  /** The time of its start is the old leader's last contact with a majority, which is before the event of that index. */
  readonly isEstimate?: true;
  /** The page lacked events at its start or at its end. */
  isLowerBound?: true;
  phases?: OutagePhase[];
}

/** The effect of an event on the outages. */
export interface OutageChange {
  readonly hadOutage: boolean;
  readonly hasOutage: boolean;
  /** An outage was repaired, but its leader has not heard a majority since. An election now belongs to that outage. */
  readonly isInDoubt: boolean;
  /** An action has ended the last outage at the moment of its start, so it does not count. */
  readonly isWithdrawn: boolean;
  /** The event is on time, and can have changed the leadership. */
  readonly hasFollowed: boolean;
}

/** As many of the last outages stay known as a late event can correct. */
const KEPT_OUTAGES = 64;

/**
 * Keeps the narrator's list of outages, and decides what the fact at the end of each says. See docs/internals/decisions/outages.md.
 *
 * The fold (`fold-outages.ts`) decides whether a leader can commit. A view has only the times of its last outages. The narrator also
 * needs the events at both ends, the phases between them, and all outages of an excerpt. So this class reads the view after each
 * event, and keeps a list of its own. Only the last outage of that list can be open.
 *
 * An event that is on time goes to `#followOutage`, which opens or closes the last outage. There the list departs from the view's:
 * - It joins two outages if the second starts at the moment when the first ends.
 * - It reopens a repaired outage if the nodes depose the leader before it has committed or heard a majority (`RepairWatch`).
 * - It withdraws an outage that an action ends at the moment of its start.
 * - It splits an outage if a write that was appended during it commits (`#interruptOutage`).
 *
 * An event with a `correction` goes to `#correctOutages` instead. The view after it has other outages for the last seconds, and they
 * replace the recent part of the list. Only the first rule applies to them again. A late event without a correction opens and
 * closes nothing, because its place in the timeline is not the time at which it happened.
 */
export class OutageWriter {
  readonly outages: Outage[] = [];
  readonly #facts: OutageFacts;
  readonly #origin: Origin;
  readonly #start: Noted;
  readonly #repair = new RepairWatch();
  /** The commands that a leader appended during each outage. */
  readonly #appendedDuring = new WeakMap<Outage, Set<string>>();
  /** The last index of the newest leader's log when it was elected. */
  #electedAfter: number;
  /** The index of the last move by hand. */
  #movedIndex = -1;
  /** The leader whose commit has ended the last outage. */
  #committer: NodeId | undefined;

  constructor(facts: FactReader, origin: Origin, before: View, start: Noted) {
    this.#facts = new OutageFacts(facts);
    this.#origin = origin;
    this.#start = start;
    const newest = before.nodes[before.leaderChanges.at(-1)?.leader ?? ''];
    this.#electedAfter = newest === undefined ? 0 : lastInheritedIndex(newest);
    if (!this.#hasOutage(before)) return;
    const isFirstWait = (before.leadership.lostUs ?? before.leaderChanges.at(-1)?.lostUs) === 0;
    this.outages.push({ start, end: undefined, ...(isFirstWait && { isFirstWait }) });
    this.#followPhase(before, start);
  }

  /** The facts that late events have outdated, each with the one that replaces it, if any. */
  get corrected(): WeakMap<Fact, Fact | undefined> {
    return this.#facts.corrected;
  }

  /** Returns true for an event that must be seen, even if it is only a heartbeat. */
  awaits(event: Row['event']): boolean {
    return event.correction !== undefined || this.#repair.awaits(event);
  }

  /** `isNoted`: the event is more than a heartbeat or an initial state. */
  see(row: Row, isNoted: boolean): OutageChange {
    const { outages } = this;
    const { atUs, event, correction, happenedUs } = row.event;
    const noted = { index: row.index, atUs };
    const [hadOutage, count, wasInDoubt] = [isOpen(outages), outages.length, this.#repair.isInDoubt];
    const isOnTime = happenedUs === undefined;
    if (isNoted) this.#note(row, noted, isOnTime);
    const hasFollowed = isOnTime && correction === undefined && canChangeOutage(event, hadOutage);
    if (correction !== undefined) this.#correctOutages(row, correction.fromUs);
    if (hasFollowed) {
      this.#followOutage(row, this.#hasOutage(row.after));
      this.#followPhase(row.after, noted);
      const open = isOpen(outages) ? outages.at(-1) : undefined;
      if (open !== undefined && this.#isOpenLowerBound(row.after)) open.isLowerBound = true;
    }
    // A stay is the proof that a repaired leader has kept its office.
    const stay = this.#repair.see(row);
    if (stay !== undefined) this.#facts.noteStay(stay, noted);
    // A new outage after a repair has a cause of its own.
    const isInDoubt = wasInDoubt && outages.length === count;
    return { hadOutage, hasOutage: isOpen(outages), isInDoubt, isWithdrawn: outages.length < count, hasFollowed };
  }

  forgetOld(): void {
    this.outages.splice(0, this.outages.length - KEPT_OUTAGES);
  }

  #note(row: Row, noted: Noted, isOnTime: boolean): void {
    const { actor, event } = row.event;
    const outage = this.outages.at(-1);
    if (event.type === 'action') {
      if (event.action.type !== 'request' && row.before.world.byHand === true) this.#movedIndex = row.index;
    } else if (event.type === 'became-leader') {
      if (row.after.leaderChanges.at(-1)?.leader === actor) this.#electedAfter = event.lastIndex;
    } else if (event.type === 'entries-appended') {
      // An outage that has ended at this moment can still go on.
      if (event.from !== undefined || outage === undefined || (outage.end ?? noted).atUs < noted.atUs) return;
      const appended = this.#appendedDuring.get(outage) ?? new Set<string>();
      for (const { type, index, term } of event.entries) if (type === 'command') appended.add(`${index}/${term}`);
      this.#appendedDuring.set(outage, appended);
    } else if (event.type === 'applied' && isOnTime && outage !== undefined) {
      const { index, term } = event.entry;
      if (this.#appendedDuring.get(outage)?.has(`${index}/${term}`) !== true) return;
      // By the error of its clock, a real follower can seem to apply an entry before the commit that ends the outage.
      if (this.#origin !== 'real' || row.after.nodes[actor]?.role === 'leader') this.#interruptOutage(row, noted);
    }
  }

  /** Opens or closes the last outage, so that the list agrees with `hasOutage`. */
  #followOutage(row: Row, hasOutage: boolean): void {
    const { outages } = this;
    const { atUs, actor, event } = row.event;
    const last = outages.at(-1);
    if (last?.isFirstWait === true && last.end === undefined && row.after.leadership.isLowerBound === true) {
      // The first report shows an outage that began before the page opened.
      last.end = { index: row.index, atUs };
      outages.push({ start: last.end, end: undefined });
    }
    if (hasOutage === isOpen(outages)) return;
    const { isInDoubt } = this.#repair;
    this.#repair.stop();
    if (hasOutage && isInDoubt && last?.end !== undefined && last.end.atUs < atUs && isDeposal(row)) {
      last.phases?.push({ start: last.end, state: 'not-ready' });
      last.end = undefined;
      return;
    }
    // A later action of the same moment takes the setback back, such as a revival just after a kill.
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
    if (hasOutage && last?.end?.atUs === atUs) this.#facts.withdrawAt(atUs);
    follow(outages, hasOutage, { index: row.index, atUs });
    if (hasOutage || last === undefined) return;
    // Without the record of what the page has heard, `#describeOutage` judges the end.
    if (row.after.hasHearing === true && isLowerBoundAt(row.after, atUs)) last.isLowerBound = true;
    // A member of etcd reports its no-op only after its election.
    const body = this.#describeOutage(row, last, this.#origin === 'real' && event.type === 'became-leader');
    if (body !== undefined) this.#facts.note(last, body);
  }

  /** Takes over the outages of the view, as far as a late event has changed them. A fact keeps its place, so it is not told again. */
  #correctOutages(row: Row, fromUs: number): void {
    const { outages } = this;
    const { index, after } = row;
    const isRecent = ({ end, isFirstWait }: Outage): boolean =>
      isFirstWait !== true && (end?.atUs ?? Infinity) >= fromUs;
    const former = [...takeWhere(outages, isRecent)];
    const all = listJoinedOutages(after);
    const first = outages.at(-1);
    if (first?.isFirstWait === true && first.end === undefined) {
      if (all.some((one) => one.fromUs === 0 && one.toUs === Infinity)) return;
      first.end = { index, atUs: row.event.atUs };
    }
    for (const one of all.filter(({ toUs }) => toUs >= Math.max(fromUs, this.#start.atUs))) {
      if (one.fromUs === 0) continue;
      const startUs = Math.max(one.fromUs, outages.at(-1)?.end?.atUs ?? 0, this.#start.atUs);
      const [old, ...parts] = takeWhere(
        former,
        ({ start, end }) => start.atUs <= one.toUs && (end?.atUs ?? Infinity) > startUs,
      );
      for (const part of parts) this.#facts.remove(part);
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
      if (body === undefined) this.#facts.remove(old);
      else if (!this.#facts.replace(old, outage, body, one.toUs)) {
        this.#facts.note(outage, body, { index, atUs: row.event.atUs, happenedUs: one.toUs });
      }
    }
    for (const old of former) this.#facts.remove(old);
    const { phases = [] } = outages.at(-1) ?? {};
    this.#followPhase(after, { index, atUs: Math.max(phases.at(-1)?.start.atUs ?? 0, after.leadership.sinceUs) });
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

  /** Returns false unless the view has estimated the start of the outage that this row reveals. */
  #openEstimatedOutage({ index, after }: Row): boolean {
    const { outages } = this;
    const { leadership, leaderChanges } = after;
    const loss = leadership.lostUs === undefined ? leaderChanges.at(-1) : leadership;
    if (loss?.isEstimate !== true) return false;
    const start = { index, atUs: Math.max(loss.lostUs ?? 0, (outages.at(-1)?.end ?? this.#start).atUs) };
    outages.push({ start, end: undefined, isEstimate: true });
    this.#followPhase(after, start);
    return true;
  }

  /** A write that was accepted during an outage can commit before a leader is ready again, such as during a transfer. */
  #interruptOutage(row: Row, noted: Noted): void {
    const { outages } = this;
    if (!isOpen(outages)) return;
    this.#followOutage(row, false);
    outages.push({ start: noted, end: undefined });
    this.#followPhase(row.after, noted);
  }

  #followPhase(view: View, noted: Noted): void {
    const outage = this.outages.at(-1);
    if (outage === undefined || outage.end !== undefined) return;
    followPhase((outage.phases ??= []), view, noted);
    // Only a simulation shows the state of all nodes from its start.
    if (outage.isFirstWait !== true || this.#origin !== 'simulator') return;
    if (hasSetback(view)) outage.setback ??= noted;
    // The state counts after all actions of one moment.
    else if (outage.setback?.atUs === noted.atUs) outage.setback = undefined;
  }

  /** Until a leader commits, the view counts an earlier outage as open. For another program, the election has ended that one. */
  #isOpenLowerBound(view: View): boolean {
    return this.#origin === 'program' ? view.leadership.isLowerBound === true : isLowerBoundAt(view, Infinity);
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

/** Returns true for a lower bound that is less than the error of an outage's start. */
export function saysNothing(outage: Outage, { world }: View): boolean {
  return outage.isLowerBound === true && lengthOf(outage, Infinity) < world.newTiming.heartbeatMs * 1_000;
}

/** For a view in which no leader has been ready yet: returns true if there is no quorum, or if an elected leader does not work. */
function hasSetback({ leadership: { state }, leaderChanges }: View): boolean {
  const workingLeaders = state === 'leader' ? 1 : 0;
  return state === 'no-quorum' || leaderChanges.length > workingLeaders;
}

/** Returns the view's outages in order. One that starts at the moment of a repair continues the repaired one. */
function listJoinedOutages(view: View): readonly ViewOutage[] {
  const joined: ViewOutage[] = [];
  for (const one of outagesIn(view, Infinity).toSorted((first, second) => first.fromUs - second.fromUs)) {
    const last = joined.at(-1);
    if (last?.toUs === one.fromUs && view.interruptions.some(({ toUs }) => toUs === one.fromUs)) {
      joined[joined.length - 1] = { ...last, toUs: one.toUs, ...(one.isLowerBound && { isLowerBound: true }) };
    } else joined.push(one);
  }
  return joined;
}

/** Tells of the view's outage that ends at that time. */
function isLowerBoundAt(view: View, toUs: number): boolean {
  return outagesIn(view, Infinity).some((one) => one.toUs === toUs && one.isLowerBound === true);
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
