import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { Entry, NodeId } from '../../../core/raft/types.ts';
import type { World } from '../../../core/run/world.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';
import { createNoiseTest, type Excerpt, type Row, rowsOf } from '../../../core/timeline/export/excerpt.ts';
import type { Action } from '../../../core/run/action.ts';
import { isLoadClient } from '../../../core/run/load.ts';
import { findAbsencePart, isAwaited, isAway } from '../../../core/timeline/view/absence.ts';
import { isOutOfSight } from '../../../core/timeline/view/contact.ts';
import { listLostLinks } from '../../../core/timeline/view/outside-faults.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { CommandParts } from '../facts/command-parts.ts';
import { type Fact, isRoutine, type Noted } from '../facts/fact.ts';
import { FactReader } from '../facts/fact-reader.ts';
import {
  addOtherWrites,
  noOtherWrites,
  type OtherWrite,
  OtherWriteReader,
  type OtherWrites,
} from '../facts/other-writes.ts';
import { type BlindSpot, countCommits, followBlindSpots } from './blind-spots.ts';
import { isInitialState } from './contact.ts';
import type { Cut } from './cut.ts';
import { EpisodeCutter, type Start } from './episode-cuts.ts';
import { type Outage, OutageWriter } from './outage-writer.ts';
import { type NotedStall, StallWriter } from './stall-writer.ts';
import { follow, isOpen, type Stretch, takeWhere } from './stretches.ts';

export interface NotedAction extends Noted {
  readonly action: Exclude<Action, { readonly type: 'request' }>;
  readonly before: View;
  readonly command?: CommandTag;
  /** Set for a command that real nodes have carried out: the world after the last of its parts. */
  readonly after?: World;
  /** Set if it stands for a time in which the page was away. */
  readonly absence?: Stretch;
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
  /** Set once all events are read. A live reader asks `ChronicleWriter.stalls`. */
  stalls: readonly NotedStall[];
  readonly blindSpots: BlindSpot[];
  /** The times in which the page was away. They are no stops. */
  readonly absences: Stretch[];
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
  /** Undefined until the entries of a real cluster show a command of our store. Each cut has its own share of them. */
  otherWrites: OtherWrites | undefined;
  /** The last of them that can be named, for the captions. */
  readonly recentWrites: OtherWrite[];
}

const MAX_RECENT_WRITES = 20_000;

/** Reads the events of an excerpt once. It yields after each piece, so that the page can draw. */
export function* readChronicle(excerpt: Excerpt): Generator<string, Chronicle, void> {
  const { filter } = excerpt;
  const writer = new ChronicleWriter(excerpt);
  const { chronicle } = writer;
  const isNoise = createNoiseTest(excerpt);
  let last: Row | undefined;
  for (const rows of rowsOf({ ...excerpt, filter: { ...filter, heartbeats: true } })) {
    for (const row of rows) {
      const isQuiet = isNoise(row);
      const isLeftOut = row.isExported && isQuiet && filter.heartbeats !== true;
      if (isLeftOut) {
        chronicle.heartbeats += 1;
        row.isExported = false;
      }
      if (isQuiet && writer.awaits(row.event)) writer.see(row, false);
      else if (!isLeftOut) writer.see(row, isQuiet);
      last = row;
    }
    yield '';
  }
  chronicle.after = last?.after ?? chronicle.after;
  chronicle.stalls = writer.stalls.list(chronicle.after);
  return chronicle;
}

/** It reads the views of a row only at the few events that need them, because a live reader has to fold them first. */
export class ChronicleWriter {
  readonly chronicle: Chronicle;
  readonly stalls: StallWriter;
  readonly #cutter: EpisodeCutter;
  readonly #facts: FactReader;
  readonly #parts = new CommandParts();
  readonly #outages: OutageWriter;
  readonly #openRequests = new Map<string, NotedRequest>();
  readonly #openStops = new Map<NodeId, Stop>();
  readonly #others: OtherWriteReader | undefined;
  /** A live reader has no filter. */
  readonly #isFiltered: boolean;
  #hasLoad = false;
  #absence: View['absence'];

  constructor(excerpt: Start & Partial<Pick<Excerpt, 'filter'>>) {
    const { before, firstIndex, fromUs } = excerpt;
    const { origin } = excerpt.provenance;
    this.#cutter = new EpisodeCutter(excerpt);
    this.#facts = new FactReader({ config: excerpt.config, origin }, before);
    this.#outages = new OutageWriter(this.#facts, origin, before, { index: firstIndex, atUs: fromUs });
    this.stalls = new StallWriter(excerpt.config, before, fromUs);
    this.#others = origin === 'real' ? new OtherWriteReader(before) : undefined;
    this.#isFiltered = excerpt.filter !== undefined;
    this.chronicle = {
      actions: [],
      facts: this.#facts.facts,
      requests: [],
      outages: this.#outages.outages,
      stalls: [],
      blindSpots: [],
      absences: [],
      stops: [],
      partitions: [],
      disconnections: [],
      applied: new Map(),
      cuts: this.#cutter.cuts,
      after: before,
      heartbeats: 0,
      otherWrites: undefined,
      recentWrites: [],
    };
    const start = { index: firstIndex, atUs: fromUs };
    followBlindSpots(this.chronicle.blindSpots, before, start);
    this.#followWorld(before, start);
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
    return this.#facts.awaits(event) || this.#outages.awaits(event);
  }

  /** The facts that late events have outdated, each with the one that replaces it, if any. */
  get corrected(): WeakMap<Fact, Fact | undefined> {
    return this.#outages.corrected;
  }

  see(row: Row, isQuiet: boolean): void {
    const { outages, blindSpots } = this.chronicle;
    const { atUs, event } = row.event;
    const noted = { index: row.index, atUs };
    const isNoted = !isQuiet && !isInitialState(event);
    if (isInitialState(event)) this.#followWorld(row.after, noted, true);
    else if (isNoted) this.#note(row, noted);
    if (!isQuiet) this.stalls.see(row);
    const change = this.#outages.see(row, isNoted);
    if (change.hasFollowed || row.event.correction !== undefined) {
      followBlindSpots(blindSpots, row.after, noted, change.hasOutage ? outages.at(-1)?.start.atUs : atUs);
    }
    const others = this.#others?.see(row);
    const seen = isOpen(blindSpots) ? undefined : others?.first[0];
    this.#cutter.see(row, { isQuiet, ...change, hasLoad: this.#hasLoad, isOtherWrite: seen !== undefined });
    if (this.#others?.hasSeenCommands === true) this.chronicle.otherWrites ??= noOtherWrites;
    // A report names no key or value of an event that its filter hides.
    if (others !== undefined) this.#noteOtherWrites(others, this.#isFiltered && !row.isExported ? undefined : seen);
  }

  /** Removes all that was over before that event, except the facts. */
  forgetBefore(index: number): void {
    const { actions, cuts, requests, stops, partitions, blindSpots, disconnections } = this.chronicle;
    for (const list of [actions, cuts]) {
      takeWhere<{ readonly index: number }>(list, (one) => one.index < index);
    }
    const isOver = ({ end }: Stretch): boolean => end !== undefined && end.index < index;
    takeWhere(this.chronicle.absences, isOver);
    for (const list of [requests, stops, partitions, blindSpots, disconnections]) takeWhere<Stretch>(list, isOver);
    this.#outages.forgetOld();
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

  #note(row: Row, noted: Noted): void {
    this.#facts.see(row);
    const { chronicle } = this;
    const { actor, event } = row.event;
    switch (event.type) {
      case 'action': {
        if (event.action.type === 'request') return;
        const { action, command, openReason } = event;
        this.#followWorld(row.after, noted);
        const part = findAbsencePart(event, row.before.absence);
        if (openReason !== undefined || part === 'later') return;
        const absence = part && chronicle.absences.at(-1);
        this.#noteAction(row, {
          ...noted,
          action,
          before: row.before,
          ...(command && { command }),
          ...(absence && { absence }),
        });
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
      case 'commit-advanced': {
        if (event.rule === 'commit-majority') countCommits(chronicle.blindSpots, row, event);
        return;
      }
      case 'applied': {
        const { index, term } = event.entry;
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

  #noteOtherWrites(found: OtherWrites, named: OtherWrite | undefined): void {
    const { chronicle } = this;
    const { cuts, recentWrites } = chronicle;
    const writes = { ...found, first: named === undefined ? [] : [named] };
    const cut = cuts.at(-1);
    if (cut !== undefined) cut.otherWrites = addOtherWrites(cut.otherWrites ?? noOtherWrites, writes);
    chronicle.otherWrites = addOtherWrites(chronicle.otherWrites ?? noOtherWrites, writes);
    recentWrites.push(...writes.first);
    if (recentWrites.length > MAX_RECENT_WRITES) recentWrites.splice(0, MAX_RECENT_WRITES / 2);
  }

  /** A command that is complete replaces its parts. */
  #noteAction(row: Row, noted: NotedAction): void {
    const { actions, cuts } = this.chronicle;
    const whole = this.#parts.see(row);
    const after = row.after.world;
    if (whole === 'late') {
      const place = actions.map(({ command }) => command?.id).lastIndexOf(noted.command?.id);
      const told = actions[place];
      if (told !== undefined && told.index >= (cuts.at(-1)?.index ?? 0)) actions[place] = { ...told, after };
      return;
    }
    actions.push(noted);
    if (typeof whole !== 'object') return;
    const { action, before, indexes } = whole;
    // An episode that has ended keeps its words.
    if (indexes.some((index) => index < (cuts.at(-1)?.index ?? 0))) return;
    const place = actions.findIndex(({ index }) => index === indexes[0]);
    const [first = noted] = takeWhere(actions, ({ index }) => indexes.includes(index));
    actions.splice(place, 0, { ...first, action, before, after });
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

  #followWorld(view: View, noted: Noted, isInitial = false): void {
    this.#hasLoad = view.world.load !== undefined;
    follow(this.chronicle.disconnections, listLostLinks(view).length > 0, noted);
    follow(this.chronicle.absences, isAway(view.absence), noted);
    follow(this.chronicle.partitions, view.world.cuts.size > 0, noted);
    const before = this.#absence;
    this.#absence = view.absence;
    for (const node of new Set([...view.world.nodes, ...this.#openStops.keys()])) {
      const state = this.#stateOf(view, node);
      const open = this.#openStops.get(node);
      if (open?.state === state) continue;
      if (open !== undefined) open.end = noted;
      this.#openStops.delete(node);
      if (state === undefined) continue;
      // A node that the page has awaited in vain was unreachable since the page's return.
      const since =
        state === 'unreachable' && isAwaited(before, node) ? this.chronicle.absences.at(-1)?.end : undefined;
      const stop = { start: since ?? noted, end: undefined, node, state, isInitial };
      this.chronicle.stops.push(stop);
      this.#openStops.set(node, stop);
    }
  }

  #stateOf(view: View, node: NodeId): Stop['state'] | undefined {
    const { world, nodes } = view;
    if (isAwaited(view.absence, node)) return undefined;
    // The wait for a node's first report is no loss of contact.
    const hasReported = (nodes[node]?.term ?? 0) > 0;
    if (view.hasHearing === true && hasReported && isOutOfSight(view, node)) return 'unreachable';
    const status = world.machines[node]?.status;
    if (world.machines[node]?.isShutDown === true) return 'shut down';
    if (status === 'down') return world.machines[node]?.isUnreachable === true ? 'unreachable' : 'down';
    if (status === 'paused') return status;
    return nodes[node]?.halted === undefined ? undefined : 'halted';
  }
}
