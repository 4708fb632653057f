import type { Entry, NodeId } from '../../raft/types.ts';
import {
  BoundedList,
  type Checks,
  type Invariant,
  isSameEntry,
  MAX_REMEMBERED,
  type TrackedNode,
} from './tracked-cluster.ts';
import type { EventRef, KeptEvent, ViolationDetails } from './invariant-catalog.ts';
import { Coverage } from './coverage.ts';

interface AppendedEntry {
  readonly entry: Entry;
  /** The term of the previous entry; undefined if unknown. */
  readonly prevTerm: number | undefined;
  readonly node: NodeId;
  readonly at: KeptEvent;
  /** An entry of another term at the same index. */
  readonly other: AppendedEntry | undefined;
}

/**
 * §5.3: entries with the same index and term are equal, and so are the terms of the entries before them. By induction, the logs
 * are identical up to there. A log has no gaps, and its terms never decrease.
 */
export class LogMatching implements Invariant {
  readonly name = 'log-matching';
  readonly coverage = new Coverage();
  /** By index: the first entry of each term, as a chain. */
  readonly #appended = new BoundedList<AppendedEntry>(MAX_REMEMBERED);

  readonly checks: Checks = {
    'entries-appended': ({ entries }, at, cluster) => {
      const { id, log } = cluster.node(at.event.actor);
      let last = log.lastIndex ?? (entries[0]?.index ?? 1) - 1;
      let prevTerm = log.termAt(last);
      const kept = cluster.keep(at);
      for (const entry of entries) {
        const { index, term } = entry;
        if (this.#appended.hasForgotten(index)) this.coverage.skip({ type: 'forgotten' }, at.event.atUs);
        else this.coverage.count();
        if (index !== last + 1) {
          const description = `${id} appends entry ${index}, but its log ends at entry ${last}.`;
          return { description, nodes: [id], entries: [entry] };
        }
        if (prevTerm !== undefined && term < prevTerm) {
          const description = `${id} appends entry ${index} of term ${term} after an entry of term ${prevTerm}.`;
          return { description, nodes: [id], entries: [entry] };
        }
        const violation = this.#compare({ entry, prevTerm, node: id, at: kept });
        if (violation !== undefined) return violation;
        last = index;
        prevTerm = term;
      }
      return undefined;
    },
  };

  #compare({ entry, prevTerm, node, at }: Omit<AppendedEntry, 'other'>): ViolationDetails | undefined {
    const { index, term } = entry;
    const known = this.#appended.get(index);
    let other = known;
    while (other !== undefined && other.entry.term !== term) other = other.other;
    if (other === undefined) {
      this.#appended.set(index, { entry, prevTerm, node, at, other: known });
      return undefined;
    }
    const evidence = { earlier: other.at, nodes: [other.node, node], entries: [other.entry, entry] };
    if (!isSameEntry(other.entry, entry)) {
      const description = `${other.node} and ${node} hold different entries with index ${index} and term ${term}.`;
      return { ...evidence, description };
    }
    if (prevTerm === undefined || other.prevTerm === undefined || prevTerm === other.prevTerm) return undefined;
    const description = `${other.node} and ${node} hold the same entry ${index} of term ${term}, but the entry before it has term ${other.prevTerm} on ${other.node} and term ${prevTerm} on ${node}.`;
    return { ...evidence, description };
  }
}

/** §5.3: a leader never overwrites or deletes entries in its log. Compaction into a snapshot is no deletion (§7). */
export class LeaderAppendOnly implements Invariant {
  readonly name = 'leader-append-only';
  readonly coverage = new Coverage();
  readonly #elections = new Map<NodeId, EventRef>();

  readonly checks: Checks = {
    'became-leader': (_, at) => {
      this.#elections.set(at.event.actor, at);
      return undefined;
    },
    'entries-appended': ({ from }, at, cluster) => {
      const node = cluster.node(at.event.actor);
      if (node.role === 'leader') this.coverage.count();
      return from === undefined ? undefined : this.#violationBy(node, `accepts entries from ${from}`);
    },
    'entries-truncated': ({ fromIndex, lastIndex, by }, at, cluster) =>
      this.#checkRemoval(
        at,
        cluster.node(at.event.actor),
        `deletes its entries ${fromIndex} to ${lastIndex} because of a message from ${by}`,
        fromIndex,
      ),
    'snapshot-installed': ({ keepsLog, from }, at, cluster) =>
      keepsLog
        ? undefined
        : this.#checkRemoval(at, cluster.node(at.event.actor), `replaces its log with a snapshot from ${from}`),
  };

  #checkRemoval(at: EventRef, node: TrackedNode, action: string, index?: number): ViolationDetails | undefined {
    if (node.role === undefined) return void this.coverage.skip({ type: 'unknown-state' }, at.event.atUs);
    return this.#violationBy(node, action, index);
  }

  #violationBy(node: TrackedNode, action: string, index?: number): ViolationDetails | undefined {
    if (node.role !== 'leader') return undefined;
    const entry = index === undefined ? undefined : node.log.entryAt(index);
    return {
      description: `${node.id}, the leader of term ${node.term}, ${action}.`,
      earlier: this.#elections.get(node.id),
      nodes: [node.id],
      entries: entry ? [entry] : [],
    };
  }
}

/**
 * §5.4: an entry committed in a term is in the logs of the leaders of all later terms. Only the last such entry is compared:
 * Log Matching covers the entries before it.
 */
export class LeaderCompleteness implements Invariant {
  readonly name = 'leader-completeness';
  readonly coverage = new Coverage();

  readonly checks: Checks = {
    'became-leader': (event, at, cluster) => {
      const { id, log } = cluster.node(at.event.actor);
      let isUnknown = false;
      // Compacted entries were committed and are in the leader's snapshot.
      for (let index = cluster.lastCommitted; index > log.base.index; index -= 1) {
        const committed = cluster.committed.get(index);
        if (committed === undefined) return void this.coverage.skip({ type: 'unknown-state' }, at.event.atUs);
        if (committed.inTerm >= event.term) continue;
        const term = log.termAt(index);
        const isPastEnd = log.lastIndex !== undefined && index > log.lastIndex;
        if (!isPastEnd && term === undefined) {
          isUnknown = true;
          continue;
        }
        if (isUnknown) this.coverage.skip({ type: 'unknown-state' }, at.event.atUs);
        else this.coverage.count();
        if (term === committed.entry.term) return undefined;
        const own = log.entryAt(index);
        const found = own === undefined ? '' : `; it holds an entry of term ${own.term} there`;
        return {
          description: `${id} is elected in term ${event.term} without entry ${index} of term ${committed.entry.term}, which ${committed.node} committed in term ${committed.inTerm}${found}.`,
          earlier: committed.at,
          nodes: [committed.node, id],
          entries: own === undefined ? [committed.entry] : [committed.entry, own],
        };
      }
      if (isUnknown) this.coverage.skip({ type: 'unknown-state' }, at.event.atUs);
      return undefined;
    },
  };
}
