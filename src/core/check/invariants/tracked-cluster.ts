import type { Configuration, DiskId, Entry, LogPlace, NodeId, Role } from '../../raft/types.ts';
import type { Action } from '../../run/action.ts';
import type { RunConfig } from '../../run/run.ts';
import { changeWorld, initialWorld, isSameData, type World } from '../../run/world.ts';
import type { EventRef, InvariantName, KeptEvent, ViolationDetails } from './invariant-catalog.ts';
import type { Coverage } from './coverage.ts';
import type { RaftEvent } from '../../raft/event.ts';
import type { EventBody, NodeStateReport, TimelineEvent } from '../../timeline/events/event.ts';

/** A property of Raft that holds at every moment of a run, checked over the events of its timeline. */
export interface Invariant {
  readonly name: InvariantName;
  /** An invariant proves nothing about what it has not compared. */
  readonly coverage: Coverage;
  readonly checks: Checks;
}

/** For each event type that matters, the check of such an event. `cluster` is the state just before the event. */
export type Checks = {
  readonly [Type in EventBody['type']]?: (
    event: EventOf<Type>,
    at: EventRef,
    cluster: TrackedCluster,
  ) => ViolationDetails | undefined;
};

export type EventOf<Type extends EventBody['type']> = Extract<EventBody, { readonly type: Type }>;

/** The number of indexes, terms, votes and commands, the last ones of each, that are remembered. */
export const MAX_REMEMBERED = 20_000;

/** The number of lost disks, the last ones, that are remembered. */
const MAX_LOST_DISKS = 64;

/** An entry as the first node committed it. */
interface CommittedEntry {
  readonly entry: Entry;
  /** The term of that node then: leaders of later terms must hold the entry. */
  readonly inTerm: number;
  readonly node: NodeId;
  readonly at: KeptEvent;
}

/** Returns the event at an index of the run; undefined if it is dropped. */
export type FindEvent = (index: number) => TimelineEvent | undefined;

/** The state of the cluster as the events so far report it. */
export class TrackedCluster {
  readonly config: RunConfig;
  /** True if the first events of the run are missing, so that some state is unknown. */
  isPartial: boolean;
  readonly committed = new BoundedList<CommittedEntry>(MAX_REMEMBERED);
  /** The highest index that any node has committed. */
  lastCommitted = 0;
  world: World;
  readonly #nodes = new Map<NodeId, TrackedNode>();
  /** Nodes as they were when they lost their disks, by `node/disk`. */
  readonly #lost = new BoundedMap<string, TrackedNode>(MAX_LOST_DISKS);
  readonly #findEvent: FindEvent | undefined;

  constructor(config: RunConfig, isPartial: boolean, world: World = initialWorld(config), findEvent?: FindEvent) {
    this.config = config;
    this.isPartial = isPartial;
    this.world = world;
    this.#findEvent = findEvent;
  }

  keep(at: EventRef): KeptEvent {
    return this.#findEvent === undefined ? at : at.index;
  }

  recall(kept: KeptEvent): EventRef | undefined {
    if (typeof kept !== 'number') return kept;
    const event = this.#findEvent?.(kept);
    return event && { index: kept, event };
  }

  node(id: NodeId): TrackedNode {
    const known = this.#nodes.get(id);
    if (known !== undefined) return known;
    const node = new TrackedNode(id);
    if (!this.isPartial) {
      node.log.reset({ index: 0, term: 0 });
      node.disk.log.reset({ index: 0, term: 0 });
      node.disk.term = 0;
    }
    this.#nodes.set(id, node);
    return node;
  }

  apply(at: EventRef): void {
    const { actor, event, atUs } = at.event;
    if (event.type === 'action') return this.#applyAction(event.action, atUs);
    const node = this.node(actor);
    switch (event.type) {
      case 'started':
        return node.restart(event);
      case 'state-report':
        this.isPartial = true;
        return node.applyReport(event.report);
      case 'term-advanced':
        node.term = event.term;
        node.votedFor = undefined;
        return;
      case 'became-pre-candidate':
        node.role = 'pre-candidate';
        return;
      case 'became-candidate':
        node.role = 'candidate';
        node.term = event.term;
        node.votedFor = actor;
        return;
      case 'became-follower':
      case 'role-unknown':
        node.role = 'follower';
        return;
      case 'became-leader':
        node.role = 'leader';
        node.term = event.term;
        return;
      case 'vote-cast':
        if (event.granted) node.votedFor = event.candidate;
        return;
      case 'configuration-changed':
        node.configuration = event.configuration;
        return;
      case 'entries-appended':
        return node.log.append(event.entries);
      case 'entries-truncated':
        return node.log.truncateFrom(event.fromIndex);
      case 'commit-advanced':
        return this.#commit(at, node, event.from, event.commitIndex);
      case 'applied':
        node.lastApplied = event.entry.index;
        return;
      case 'snapshot-taken':
        node.snapshotIndex = event.index;
        return;
      case 'snapshot-installed':
        node.snapshotIndex = event.index;
        if (!event.keepsLog) node.replaceLog({ index: event.index, term: event.term });
        return;
      case 'log-compacted':
        return node.log.compactTo({ index: event.index, term: event.term });
      case 'disk-write-started':
        return node.startWrite(event.sequence);
      case 'durable':
        return node.completeWrites(event);
      default:
        return;
    }
  }

  #commit(at: EventRef, node: TrackedNode, from: number, commitIndex: number): void {
    node.commitIndex = commitIndex;
    if (commitIndex <= this.lastCommitted) return;
    const kept = this.keep(at);
    // Earlier entries would be forgotten at once.
    for (
      let index = Math.max(from, this.lastCommitted, commitIndex - MAX_REMEMBERED) + 1;
      index <= commitIndex;
      index += 1
    ) {
      const entry = node.log.entryAt(index);
      if (entry !== undefined) this.committed.set(index, { entry, inTerm: node.term, node: node.id, at: kept });
    }
    this.lastCommitted = commitIndex;
  }

  /** The state of a member with the disk that a configuration names, even if the node has lost that disk. Undefined if unknown. */
  member({ disks }: Configuration, id: NodeId): TrackedNode | undefined {
    const node = this.node(id);
    return node.diskId === disks?.[id] ? node : this.#lost.get(`${id}/${disks?.[id] ?? ''}`);
  }

  /** The node has another disk. It is empty, or the node's next start tells what it holds. */
  #replaceDisk(id: NodeId): void {
    const lost = this.node(id);
    this.#lost.set(`${id}/${lost.diskId ?? ''}`, lost);
    this.#nodes.delete(id);
    this.node(id).diskId = this.world.machines[id]?.diskId;
  }

  #applyAction(action: Action, atUs: number): void {
    const before = this.world;
    this.world = changeWorld(before, action, atUs);
    if (this.world === before) return;
    if (action.type === 'empty-disk' || action.type === 'restore-copy') {
      const { node } = action;
      if (this.world.machines[node]?.diskId !== before.machines[node]?.diskId) this.#replaceDisk(node);
    }
    for (const [id, machine] of Object.entries(this.world.machines)) {
      const isStopped = machine.status === 'down' || machine.incarnation !== before.machines[id]?.incarnation;
      if (machine !== before.machines[id] && isStopped) this.node(id).stop();
    }
  }
}

const emptyLog: LogPlace = { index: 0, term: 0 };

/** A write in flight, with the log that it makes durable. */
interface TrackedWrite {
  readonly sequence: number;
  readonly log: TrackedLog;
}

/** The state of a node and its disk, as events report it. Undefined fields are unknown because the first events are missing. */
export class TrackedNode {
  readonly id: NodeId;
  /** The name of its disk. Undefined for its first disk. */
  diskId: DiskId | undefined = undefined;
  /** Also undefined while the node is down. */
  role: Role | undefined = undefined;
  term = 0;
  votedFor: NodeId | undefined = undefined;
  readonly log = new TrackedLog();
  commitIndex: number | undefined = undefined;
  lastApplied: number | undefined = undefined;
  configuration: Configuration | undefined = undefined;
  /** The last entry that its snapshot covers; 0 without a snapshot. */
  snapshotIndex: number | undefined = undefined;
  readonly disk = {
    term: undefined as number | undefined,
    votedFor: undefined as NodeId | undefined,
    log: new TrackedLog(),
  };
  /** In order of sequence. A host has one write in flight at a time, but a core may request many. */
  #writes: TrackedWrite[] = [];
  /** After a report, a write can end whose start no event has told. */
  #canHaveUntoldWrite = false;

  constructor(id: NodeId) {
    this.id = id;
  }

  restart(event: Extract<RaftEvent, { readonly type: 'started' }>): void {
    const { term, votedFor, lastIndex, base = emptyLog, configuration, snapshot } = event;
    const { disk } = this;
    this.diskId = event.disk;
    this.stop();
    if (disk.log.lastIndex !== lastIndex || disk.log.base.index !== base.index) disk.log.resetUnknown(base, lastIndex);
    this.log.copyFrom(disk.log);
    Object.assign(disk, { term, votedFor });
    this.role = 'follower';
    this.term = term;
    this.votedFor = votedFor;
    this.configuration = configuration;
    this.snapshotIndex = snapshot?.index ?? 0;
    this.commitIndex = this.snapshotIndex;
    this.lastApplied = this.snapshotIndex;
  }

  applyReport(report: NodeStateReport): void {
    this.stop();
    const { role, term, votedFor, configuration, snapshot, commitIndex, lastApplied } = report;
    const { base, entries, durableIndex, disk } = report;
    this.diskId = report.diskId;
    this.#canHaveUntoldWrite = true;
    this.log.reset(base);
    this.disk.log.reset(base);
    this.log.append(entries);
    this.disk.log.append(entries.filter(({ index }) => index <= durableIndex));
    Object.assign(this.disk, disk);
    const snapshotIndex = snapshot?.index ?? 0;
    Object.assign(this, { role, term, votedFor, configuration, snapshotIndex, commitIndex, lastApplied });
  }

  /** The node crashes and keeps only its disk. */
  stop(): void {
    this.role = undefined;
    this.#writes = [];
    this.#canHaveUntoldWrite = false;
  }

  /** An installed snapshot replaces the log. Everything up to `base` is committed and applied. */
  replaceLog(base: LogPlace): void {
    this.log.reset(base);
    this.commitIndex = base.index;
    this.lastApplied = base.index;
  }

  startWrite(sequence: number): void {
    const log = new TrackedLog();
    log.copyFrom(this.log);
    this.#writes.push({ sequence, log });
  }

  completeWrites({ sequence, term, votedFor, durableIndex }: Extract<RaftEvent, { readonly type: 'durable' }>): void {
    Object.assign(this.disk, { term, votedFor });
    if (this.#canHaveUntoldWrite && !this.#writes.some((write) => write.sequence <= sequence)) {
      this.disk.log.resetUnknown(this.log.base, durableIndex);
    }
    for (let [write] = this.#writes; write !== undefined && write.sequence <= sequence; [write] = this.#writes) {
      this.#writes.shift();
      this.disk.log.copyFrom(write.log);
    }
  }
}

/** The last entries of a log, at least this many, are remembered. Earlier ones count as unknown. */
export const MAX_TRACKED_ENTRIES = 20_000;

/** A log, in memory or on disk, as events report it. */
export class TrackedLog {
  /** The entry before the first one of the log (§7). */
  base: LogPlace = emptyLog;
  /** Undefined if unknown. */
  lastIndex: number | undefined = undefined;
  /** A node's log, its disk and the writes in flight share this list, which can continue after the last entry of a log. */
  #entries: Entry[] = [];
  #count = 0;
  /** The index of the first remembered entry. */
  #first = 1;

  /** Undefined if there is no such entry, or if it is unknown. */
  termAt(index: number): number | undefined {
    return this.entryAt(index)?.term ?? (index === this.base.index ? this.base.term : undefined);
  }

  entryAt(index: number): Entry | undefined {
    const place = index - this.#first;
    return place < this.#count ? this.#entries[place] : undefined;
  }

  /** Empties the log, which now starts after `base`. */
  reset(base: LogPlace): void {
    this.resetUnknown(base, base.index);
  }

  /** The log now has entries from `base` to `lastIndex`, which are unknown. */
  resetUnknown(base: LogPlace, lastIndex: number): void {
    this.base = base;
    this.lastIndex = lastIndex;
    this.#entries = [];
    this.#count = 0;
    this.#first = lastIndex + 1;
  }

  append(entries: readonly Entry[]): void {
    const [first] = entries;
    if (first === undefined) return;
    // Missing events leave a gap. The entries before it are forgotten.
    if (first.index !== this.#first + this.#count) {
      this.#entries = [];
      this.#count = 0;
      this.#first = first.index;
    }
    if (this.#entries.length > this.#count) this.#entries = this.#entries.slice(0, this.#count);
    for (const entry of entries) this.#entries.push(entry);
    this.#count += entries.length;
    this.lastIndex = first.index + entries.length - 1;
    if (this.#count > 2 * MAX_TRACKED_ENTRIES) this.#forgetTo(this.lastIndex - MAX_TRACKED_ENTRIES);
  }

  /** Removes the entry at `index` and all later ones. */
  truncateFrom(index: number): void {
    this.#count = Math.min(this.#count, Math.max(0, index - this.#first));
    this.lastIndex = index - 1;
  }

  /** Removes the entries up to `base`. */
  compactTo(base: LogPlace): void {
    if (base.index <= this.base.index) return;
    this.base = base;
    // A trace can begin with a log that continues a snapshot.
    if (this.lastIndex !== undefined) this.lastIndex = Math.max(this.lastIndex, base.index);
    this.#forgetTo(base.index);
  }

  copyFrom(other: TrackedLog): void {
    this.base = other.base;
    this.lastIndex = other.lastIndex;
    this.#entries = other.#entries;
    this.#count = other.#count;
    this.#first = other.#first;
  }

  #forgetTo(index: number): void {
    const count = index + 1 - this.#first;
    if (count <= 0) return;
    this.#entries = this.#entries.slice(count, Math.max(count, this.#count));
    this.#count = this.#entries.length;
    this.#first += count;
  }
}

/**
 * The values of consecutive numbers, such as the indexes of a log. Keeps at least the last `limit` numbers, and at most twice as
 * many. A map would need five times the memory.
 */
export class BoundedList<Value> {
  readonly #limit: number;
  #values: (Value | undefined)[] = [];
  /** The number of the first value. */
  #first = 0;
  /** The values of lower numbers were dropped. */
  #keptFrom = -Infinity;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get(number: number): Value | undefined {
    return this.#values[number - this.#first];
  }

  /** Returns true if the number is so old that the list has dropped its value. */
  hasForgotten(number: number): boolean {
    return number < this.#keptFrom && this.get(number) === undefined;
  }

  set(number: number, value: Value): void {
    if (this.#values.length === 0) this.#first = number;
    if (this.#first + this.#values.length - number > 2 * this.#limit) return;
    const missing = this.#first - number;
    if (missing > 0) {
      this.#values = [...Array.from({ length: missing }, () => undefined), ...this.#values];
      this.#first = number;
    }
    this.#values[number - this.#first] = value;
    const extra = this.#values.length - this.#limit;
    if (extra <= this.#limit) return;
    this.#values = this.#values.slice(extra);
    this.#first += extra;
    this.#keptFrom = this.#first;
  }
}

/** A map that keeps the last `limit` keys, in order of first insertion. Setting a key again does not renew it. */
export class BoundedMap<Key, Value> {
  readonly #limit: number;
  readonly #map = new Map<Key, Value>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  set(key: Key, value: Value): void {
    this.#map.set(key, value);
    if (this.#map.size <= this.#limit) return;
    const oldest = this.#map.keys().next();
    if (oldest.done !== true) this.#map.delete(oldest.value);
  }

  /** Oldest first. */
  entries(): IterableIterator<[Key, Value]> {
    return this.#map.entries();
  }
}

/** Compares everything in two entries. In one thread, a replicated entry is the same object, which is compared fast. */
export function isSameEntry(one: Entry, other: Entry): boolean {
  if (one === other) return true;
  return one.index === other.index && one.term === other.term && one.type === other.type && isSameData(one, other);
}
