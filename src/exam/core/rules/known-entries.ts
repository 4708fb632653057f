import { majorityOf } from '../../../core/base/majority.ts';
import type { Entry, LogPlace, NodeId } from '../../../core/raft/types.ts';
import { commandIn } from '../program/rpc.ts';

/** An entry that some node has shown. An index and a term name one entry, so all logs are paths in one tree (§5.3). */
export interface KnownEntry extends LogPlace {
  /** The entry before it. Undefined if no message has shown this entry yet. */
  parent: KnownEntry | undefined;
  command: string | undefined;
  /** The nodes to which it was delivered. They can have lost it since. */
  readonly receivers: Set<NodeId>;
  /** Those that got it from the leader that created it. */
  readonly receiversInTerm: Set<NodeId>;
}

export interface Leader {
  readonly node: NodeId;
  /** The last entry of its log that it has shown. */
  last: KnownEntry;
}

/** The facts about entries that the messages of a run prove. Each answer errs on the side of the program. */
export class KnownEntries {
  readonly leaders = new Map<number, Leader>();
  readonly #entries = new Map<number, Map<number, KnownEntry>>();
  readonly root: KnownEntry = this.at({ index: 0, term: 0 });
  readonly #nodes: readonly NodeId[];
  /** The last index of a snapshot that was delivered to each node. */
  readonly #snapshots = new Map<NodeId, number>();
  /** The last entry of each term that has reached {@link safeCopies} nodes in that term, newest first. Every committed entry precedes the newest (§5.4.2). */
  #committable: readonly KnownEntry[] = [];
  /** The last entry that has reached all nodes. A leader may commit that in any term (§5.4.2). */
  #everywhere: KnownEntry = this.root;

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = nodes;
  }

  get majority(): number {
    return majorityOf(this.#nodes.length);
  }

  /** The fewest nodes that share one with every majority. Of an even number that is half, so a commit on half is safe. */
  get safeCopies(): number {
    return this.#nodes.length - this.majority + 1;
  }

  at({ index, term }: LogPlace): KnownEntry {
    const byTerm = this.#entries.get(index) ?? new Map<number, KnownEntry>();
    this.#entries.set(index, byTerm);
    const known = byTerm.get(term);
    if (known !== undefined) return known;
    const entry = {
      index,
      term,
      parent: undefined,
      command: undefined,
      receivers: new Set<NodeId>(),
      receiversInTerm: new Set<NodeId>(),
    };
    byTerm.set(term, entry);
    return entry;
  }

  /** Records entries that follow `prev`. Returns the first one that was known with another command, or after another entry. */
  add(prev: LogPlace, entries: readonly Entry[]): KnownEntry | undefined {
    let parent = this.at(prev);
    for (const shown of entries) {
      const [entry, command] = [this.at(shown), commandIn(shown)];
      if (entry.parent !== undefined && (entry.parent !== parent || entry.command !== command)) return entry;
      entry.parent = parent;
      entry.command = command;
      parent = entry;
    }
    return undefined;
  }

  deliver(node: NodeId, entries: readonly Entry[], inTerm: number): void {
    for (const shown of entries) {
      const entry = this.at(shown);
      entry.receivers.add(node);
      if (entry.term === inTerm) entry.receiversInTerm.add(node);
      const last = this.#committable.find(({ term }) => term === entry.term) ?? this.root;
      if (entry.receiversInTerm.size + 1 >= this.safeCopies && isNewer(entry, last)) {
        const others = this.#committable.filter((one) => one !== last);
        this.#committable = [entry, ...others].sort((one, other) => other.term - one.term);
      }
      if (this.holdersOf(entry).length === this.#nodes.length && isNewer(entry, this.#everywhere)) {
        this.#everywhere = entry;
      }
    }
  }

  deliverSnapshot(node: NodeId, index: number): void {
    this.#snapshots.set(node, Math.max(index, this.#snapshots.get(node) ?? 0));
  }

  /** Returns false if the node cannot have the entry, because it neither got nor created it. */
  mayHave(node: NodeId, place: LogPlace): boolean {
    if (place.index <= (this.#snapshots.get(node) ?? 0) || this.leaders.get(place.term)?.node === node) return true;
    return this.at(place).receivers.has(node);
  }

  holdersOf(place: LogPlace): readonly NodeId[] {
    return this.#nodes.filter((node) => this.mayHave(node, place));
  }

  /** The entry at that index, if any leader may have committed one. */
  committableAt(index: number): KnownEntry | undefined {
    for (const last of this.#committable) {
      if (last.index < index) break;
      // A leader can build on an entry that it has not sent yet. Then only an older term shows the entries before it.
      const entry = ancestorAt(last, index);
      if (entry !== undefined) return entry;
    }
    return ancestorAt(this.#everywhere, index);
  }

  /** The last entry that the logs with these ends are known to share. */
  commonEntry(one: KnownEntry, other: KnownEntry): KnownEntry {
    // One leader has created all entries of a term, one after the other.
    if (one.term === other.term) return one.index < other.index ? one : other;
    const index = Math.min(one.index, other.index);
    let [left, right] = [ancestorAt(one, index), ancestorAt(other, index)];
    while (left !== undefined && right !== undefined && left !== right) [left, right] = [left.parent, right.parent];
    return left !== undefined && left === right ? left : this.root;
  }
}

/** The entry at that index of the log that ends with `last`. Undefined if there is none, or if it is unknown. */
export function ancestorAt(last: KnownEntry, index: number): KnownEntry | undefined {
  let entry: KnownEntry | undefined = last;
  while (entry !== undefined && entry.index > index) entry = entry.parent;
  return entry?.index === index ? entry : undefined;
}

/** The order of §5.4.1: the later term, or else the higher index. */
export function isNewer(one: LogPlace, other: LogPlace): boolean {
  return one.term === other.term ? one.index > other.index : one.term > other.term;
}

export function nameEntry({ index, term }: LogPlace): string {
  return index === 0 ? 'no entry' : `entry ${index} of term ${term}`;
}
