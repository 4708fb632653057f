import type { OperationResult } from '../../kv/command.ts';
import { MAX_SESSIONS } from '../../kv/limits.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry, NodeId } from '../../raft/types.ts';
import {
  BoundedList,
  BoundedMap,
  type Checks,
  type EventOf,
  type Invariant,
  isSameEntry,
  MAX_REMEMBERED,
  type TrackedCluster,
} from './tracked-cluster.ts';
import type { KeptEvent, ViolationDetails } from './invariant-catalog.ts';
import { beginPeriod, Coverage, type SkippedPeriod } from './coverage.ts';

type Applied = Pick<EventOf<'applied'>, 'entry' | 'isDuplicate' | 'change' | 'result'>;

/** §5.4.3: no two nodes commit or apply different entries at one index, and an entry has the same effect on all nodes. */
export class StateMachineSafety implements Invariant {
  readonly name = 'state-machine-safety';
  readonly coverage = new Coverage();
  /** By index: the first node that applied an entry there. */
  readonly #applied = new BoundedList<Applied & { readonly node: NodeId; readonly at: KeptEvent }>(MAX_REMEMBERED);

  readonly checks: Checks = {
    'commit-advanced': ({ from, commitIndex }, at, cluster) => {
      const { id, log } = cluster.node(at.event.actor);
      if (log.lastIndex !== undefined && commitIndex > log.lastIndex) {
        const description = `${id} commits up to entry ${commitIndex}, but its log ends at entry ${log.lastIndex}.`;
        return { description, nodes: [id] };
      }
      for (
        let index = Math.max(from, log.base.index, commitIndex - MAX_REMEMBERED) + 1;
        index <= commitIndex;
        index += 1
      ) {
        const other = cluster.committed.get(index);
        const entry = log.entryAt(index);
        if (other === undefined || entry === undefined || other.entry.term === entry.term) continue;
        return conflict({ entry, node: id, verb: 'commits' }, { ...other, verb: 'committed' }, other.at);
      }
      return undefined;
    },
    applied: (applied, at, cluster) => {
      const { actor, atUs } = at.event;
      if (applied.isUnsure === true) return void this.coverage.skip({ type: 'unknown-state' }, atUs);
      const { entry, isDuplicate, change, result } = applied;
      const committed = cluster.committed.get(entry.index);
      const first = this.#applied.get(entry.index);
      if (this.#applied.hasForgotten(entry.index)) this.coverage.skip({ type: 'forgotten' }, atUs);
      else if ((committed ?? first) !== undefined) this.coverage.count();
      if (committed !== undefined && !isSameEntry(committed.entry, entry)) {
        return conflict({ entry, node: actor, verb: 'applies' }, { ...committed, verb: 'committed' }, committed.at);
      }
      if (first === undefined) {
        this.#applied.set(entry.index, { entry, isDuplicate, change, result, node: actor, at: cluster.keep(at) });
        return undefined;
      }
      if (!isSameEntry(first.entry, entry)) {
        return conflict({ entry, node: actor, verb: 'applies' }, { ...first, verb: 'applied' }, first.at);
      }
      if (hasSameEffect(first, applied)) return undefined;
      return {
        description: `Entry ${entry.index} has different effects: ${effectOf(first)} on ${first.node}, ${effectOf(applied)} on ${actor}.`,
        earlier: first.at,
        nodes: [first.node, actor],
        entries: [entry],
      };
    },
  };
}

interface EntryOnNode {
  readonly entry: Entry;
  readonly node: NodeId;
  readonly verb: 'commits' | 'applies' | 'committed' | 'applied';
}

function conflict({ entry, node, verb }: EntryOnNode, known: EntryOnNode, earlier: KeptEvent): ViolationDetails {
  const { term, index } = entry;
  const other = term === known.entry.term ? 'a different entry of that term' : `the entry of term ${known.entry.term}`;
  return {
    description: `${node} ${verb} the entry of term ${term} at index ${index}, but ${known.node} ${known.verb} ${other}.`,
    earlier,
    nodes: [known.node, node],
    entries: [known.entry, entry],
  };
}

function hasSameEffect(one: Applied, other: Applied): boolean {
  return (
    one.isDuplicate === other.isDuplicate &&
    one.change?.key === other.change?.key &&
    one.change?.value === other.change?.value &&
    isSameResult(one.result, other.result)
  );
}

function isSameResult(one: OperationResult | undefined, other: OperationResult | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  if (one.type === 'ok') return other.type === 'ok' && one.value === other.value;
  if (one.type === 'mismatch') return other.type === 'mismatch' && one.actual === other.actual;
  return one.type === other.type && one.message === other.message;
}

function effectOf({ change, isDuplicate, result }: Applied): string {
  if (isDuplicate) return 'none (a repeated command)';
  if (change === undefined) return result === undefined ? 'none' : `none (${result.type})`;
  return change.value === undefined ? `delete "${change.key}"` : `set "${change.key}" to "${change.value}"`;
}

/** The effect of an applied entry on the store; undefined for none. */
export type StoreChange = { readonly key: string; readonly value: string | undefined } | undefined;

type StoreEntries = readonly (readonly [key: string, value: string])[];

/** The last changes, at least this many, are kept. The store at an earlier index is unknown. */
export const MAX_KEPT_CHANGES = 20_000;

/** The store at each index, as the first node that applied each entry reported it. */
export class ReferenceStore {
  /** The store at `#baseIndex`; undefined while unknown. */
  #base: Map<string, string> | undefined;
  #baseIndex = 0;
  #changes: StoreChange[] = [];

  /** The store starts empty. If the first events are missing (`isPartial`), it is unknown until {@link reset}. */
  constructor(isPartial: boolean) {
    this.#base = isPartial ? undefined : new Map();
  }

  /** The last index with a known store. */
  get lastIndex(): number {
    return this.#baseIndex + this.#changes.length;
  }

  /** Ignores all but the first report of an index. */
  apply(index: number, change: StoreChange): void {
    if (this.#base === undefined || index !== this.lastIndex + 1) return;
    this.#changes.push(change);
    if (this.#changes.length <= 2 * MAX_KEPT_CHANGES) return;
    for (const one of this.#changes.splice(0, MAX_KEPT_CHANGES)) applyTo(this.#base, one);
    this.#baseIndex += MAX_KEPT_CHANGES;
  }

  /** The store after applying entry `index`, keys in order of insertion; undefined if unknown. */
  at(index: number): StoreEntries | undefined {
    if (this.#base === undefined || index < this.#baseIndex || index > this.lastIndex) return undefined;
    const store = new Map(this.#base);
    for (const change of this.#changes.slice(0, index - this.#baseIndex)) applyTo(store, change);
    return [...store];
  }

  reset(index: number, entries: StoreEntries): void {
    this.#base = new Map(entries);
    this.#baseIndex = index;
    this.#changes = [];
  }
}

function applyTo(store: Map<string, string>, change: StoreChange): void {
  if (change === undefined) return;
  if (change.value === undefined) store.delete(change.key);
  else store.set(change.key, change.value);
}

/**
 * §7: a snapshot equals the state after applying the log up to its last entry: the same keys and values, in the same order. It
 * covers only applied entries, and the log is compacted only up to its end.
 */
export class SnapshotEqualsLog implements Invariant {
  readonly name = 'snapshot-equals-log';
  readonly coverage = new Coverage();
  #store: ReferenceStore | undefined;

  readonly checks: Checks = {
    applied: ({ entry, change }, _, cluster) => {
      this.#storeOf(cluster).apply(entry.index, change);
      return undefined;
    },
    'store-restored': ({ index, entries, omitted = 0 }, { event: { actor, atUs } }, cluster) => {
      if (omitted > 0) return void this.coverage.skip({ type: 'unlisted-keys' }, atUs);
      const reference = this.#storeOf(cluster);
      const expected = reference.at(index);
      const isAhead = index > reference.lastIndex;
      if (expected === undefined && (cluster.isPartial || !isAhead)) {
        if (isAhead) reference.reset(index, entries);
        return void this.coverage.skip({ type: cluster.isPartial ? 'unknown-state' : 'forgotten' }, atUs);
      }
      this.coverage.count();
      const difference =
        expected === undefined
          ? `but no node has applied an entry after ${reference.lastIndex}`
          : compareStore(entries, expected);
      if (difference === undefined) return undefined;
      return { description: `${actor} restores a snapshot up to entry ${index}, ${difference}.`, nodes: [actor] };
    },
    'snapshot-taken': ({ index, term }, { event: { actor, atUs } }, cluster) => {
      const node = cluster.node(actor);
      const { lastApplied = index, log } = node;
      if ((node.lastApplied ?? log.termAt(index)) === undefined) this.coverage.skip({ type: 'unknown-state' }, atUs);
      else this.coverage.count();
      const snapshot = `${actor} takes a snapshot up to entry ${index}`;
      if (index > lastApplied) {
        return { description: `${snapshot}, but has applied only entries up to ${lastApplied}.`, nodes: [actor] };
      }
      const own = log.termAt(index) ?? term;
      if (own === term) return undefined;
      return { description: `${snapshot} of term ${term}, but that entry has term ${own}.`, nodes: [actor] };
    },
    'snapshot-installed': ({ index, term, from }, { event: { actor } }, cluster) => {
      const known = cluster.committed.get(index);
      if (known === undefined || known.entry.term === term) return undefined;
      return {
        description: `${actor} installs a snapshot from ${from} up to entry ${index} of term ${term}, but ${known.node} committed entry ${index} of term ${known.entry.term}.`,
        earlier: known.at,
        nodes: [known.node, from, actor],
        entries: [known.entry],
      };
    },
    'log-compacted': ({ index }, { event: { actor } }, cluster) => {
      const { snapshotIndex = index, lastApplied = index } = cluster.node(actor);
      if (index <= Math.min(snapshotIndex, lastApplied)) return undefined;
      const limit =
        index > snapshotIndex
          ? `its snapshot covers only entries up to ${snapshotIndex}`
          : `it has applied only entries up to ${lastApplied}`;
      return { description: `${actor} discards its log up to entry ${index}, but ${limit}.`, nodes: [actor] };
    },
  };

  #storeOf({ isPartial }: TrackedCluster): ReferenceStore {
    this.#store ??= new ReferenceStore(isPartial);
    return this.#store;
  }
}

/** The first difference between a restored store and the reference, if any. */
function compareStore(entries: StoreEntries, expected: StoreEntries): string | undefined {
  for (let position = 0; position < Math.max(expected.length, entries.length); position += 1) {
    const [own, other] = [shown(entries[position]), shown(expected[position])];
    if (own !== other) return `which holds ${own} where applying the log gives ${other}`;
  }
  return undefined;
}

function shown(pair: readonly [key: string, value: string] | undefined): string {
  return pair === undefined ? 'no further key' : `${JSON.stringify(pair[0])} = ${JSON.stringify(pair[1])}`;
}

/** The number of commands of a session, the last ones, that are remembered. A client repeats only commands without an answer. */
const MAX_COMMANDS = 1_000;

interface DoneCommand {
  readonly entry: Entry;
  readonly node: NodeId;
  readonly at: KeptEvent;
}

/**
 * §8, thesis 6.3: a command takes effect at one index only, on whichever node and however often the log contains it.
 *
 * A read that changes nothing has no effect, so the store may execute it again. It does so if the session had no room for the long
 * result. Both executions lie between the request and its answer, and the linearizability checker judges that answer.
 */
export class SessionExactlyOnce implements Invariant {
  readonly name = 'session-exactly-once';
  readonly coverage = new Coverage();
  /** The last commands of each client and session, by sequence number. */
  readonly #done = new BoundedMap<string, BoundedList<DoneCommand>>(MAX_SESSIONS);
  readonly #clients = new Set<string>();
  /** The highest index of a checked command. */
  #lastIndex = 0;
  /** With more clients than the store remembers, it may forget one and apply its command again. */
  #crowded: SkippedPeriod | undefined;

  readonly checks: Checks = {
    applied: ({ entry, isDuplicate, result, change }, at, cluster) => {
      if (isDuplicate || entry.type !== 'command' || (result?.type !== 'ok' && result?.type !== 'mismatch')) {
        return undefined;
      }
      const command = identifyCommand(entry.command);
      if (command === undefined) return undefined;
      const { actor, atUs } = at.event;
      const { client, session, sequence } = command;
      const isCrowded = this.#clients.size > MAX_SESSIONS;
      if (!isCrowded) this.#clients.add(client);
      if (change === undefined && isRead(entry.command)) return undefined;
      if (isCrowded) {
        this.#crowded ??= beginPeriod({ type: 'too-many-clients', limit: MAX_SESSIONS }, atUs);
        return void this.coverage.skipDuring(this.#crowded);
      }
      const key = `${client}/${session ?? ''}`;
      const commands = this.#done.get(key) ?? new BoundedList(MAX_COMMANDS);
      const done = commands.get(sequence);
      // A node that replays its log applies old commands at indexes that were checked before.
      if (!commands.hasForgotten(sequence)) this.coverage.count();
      else if (entry.index > this.#lastIndex) this.coverage.skip({ type: 'forgotten' }, atUs);
      this.#lastIndex = Math.max(this.#lastIndex, entry.index);
      if (done === undefined) {
        commands.set(sequence, { entry, node: actor, at: cluster.keep(at) });
        this.#done.set(key, commands);
      }
      if (done === undefined || done.entry.index === entry.index) return undefined;
      return {
        description: `Command ${sequence} of ${client} took effect at index ${done.entry.index} on ${done.node}, and again at index ${entry.index} on ${actor}.`,
        earlier: done.at,
        nodes: [done.node, actor],
        entries: [done.entry, entry],
      };
    },
  };
}

function identifyCommand(
  command: unknown,
): { readonly client: string; readonly session: number | undefined; readonly sequence: number } | undefined {
  if (typeof command !== 'object' || command === null || !('client' in command) || !('sequence' in command)) {
    return undefined;
  }
  const { client, sequence } = command;
  if (typeof client !== 'string' || typeof sequence !== 'number') return undefined;
  const session = 'session' in command && typeof command.session === 'number' ? command.session : undefined;
  return { client, session, sequence };
}

function isRead(command: unknown): boolean {
  return parseCommand(command)?.operation.type === 'get';
}
