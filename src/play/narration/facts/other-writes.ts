import type { Operation } from '../../../core/kv/command.ts';
import { parseCommand } from '../../../core/kv/parse-command.ts';
import type { LogPlace, NodeId } from '../../../core/raft/types.ts';
import { type EventBody, timeOf } from '../../../core/timeline/events/event.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { termAt, type View } from '../../../core/timeline/view/view.ts';
import type { Noted } from './fact.ts';
import { OwnCommands } from './own-commands.ts';
import { findUnseenWrites } from './unseen-writes.ts';

/** A write of another client, at the first event that applied it. */
export interface OtherWrite extends Noted {
  readonly entryIndex: number;
  readonly operation: Operation;
}

/** Committed writes of the other clients of a real cluster. */
export interface OtherWrites {
  readonly all: number;
  /** There can be more, because the page has missed entries. */
  readonly isLowerBound: boolean;
  /** The earliest few that may be named. */
  readonly first: readonly OtherWrite[];
  /** When the page learned of the last. */
  readonly lastUs: number;
}

/** No title or summary names more. */
const MAX_NAMED_WRITES = 3;

export const noOtherWrites: OtherWrites = { all: 0, isLowerBound: false, first: [], lastUs: 0 };

export function addOtherWrites(one: OtherWrites, next: OtherWrites): OtherWrites {
  return {
    all: one.all + next.all,
    isLowerBound: one.isLowerBound || next.isLowerBound,
    first: [...one.first, ...next.first].slice(0, MAX_NAMED_WRITES),
    lastUs: Math.max(one.lastUs, next.lastUs),
  };
}

/**
 * Finds the writes of the other clients of a real cluster. Nodes report no messages of those, so only the applied entries show them.
 *
 * All nodes apply the same entries in the same order, and apply them again after a restart. So one index divides the entries that were
 * read from those that are new. It begins at the commit index that the nodes report first. If it later jumps, the page has missed the
 * entries in between, and reads them from the log of that node.
 *
 * These writes are no facts, because a busy cluster has so many that they would push all others out of a caption's reach.
 */
export class OtherWriteReader {
  /** The entries have commands of our store. Those of etcd name neither a client nor an operation. */
  hasSeenCommands = false;
  readonly #own: OwnCommands;
  #applied: number;
  /** Until the first new entry or loss of contact, the first report of a node tells what was there before the recording. */
  #isStarting: boolean;
  readonly #reporters = new Set<NodeId>();
  /** The ends of the first logs whose nodes did not know how much of them was committed. */
  readonly #oldEnds: LogPlace[] = [];

  constructor(before: View) {
    const applied = Object.values(before.nodes).map(({ lastApplied }) => lastApplied);
    this.#applied = Math.max(before.committed.at(-1)?.to ?? 0, ...applied);
    this.#isStarting = this.#applied === 0;
    this.#own = new OwnCommands(before, this.#applied);
  }

  /** Returns the writes that the event shows, if any. Only one that it applies itself is among `first`. */
  see(row: Row): OtherWrites | undefined {
    const { event } = row.event;
    this.#own.see(row.event);
    if (this.#isStarting && this.#seeStart(row)) return undefined;
    if (event.type === 'state-report') return this.#countMissed(row, event.report.lastApplied);
    if (event.type !== 'applied' || event.entry.index <= this.#applied) return undefined;
    const missed = this.#countMissed(row, event.entry.index - 1);
    const seen = this.#readApplied(row, event);
    return missed && seen ? addOtherWrites(missed, seen) : (missed ?? seen);
  }

  /** Returns true if the event only shows what was there before the recording. */
  #seeStart(row: Row): boolean {
    const { actor, event } = row.event;
    const isLoss =
      event.type === 'action'
        ? event.action.type === 'crash' && this.#reporters.has(event.action.node)
        : event.type === 'stream-changed' && event.state === 'lost' && this.#reporters.has(actor);
    const isNew = event.type === 'applied' && event.entry.index > this.#applied && !this.#isOld(event.entry);
    // A recording without reports can begin in the middle of the log.
    if (isNew && this.#reporters.size === 0) this.#applied = event.entry.index - 1;
    if (isLoss || isNew) this.#isStarting = false;
    if ((event.type !== 'state-report' && event.type !== 'started') || this.#reporters.has(actor)) return false;
    this.#reporters.add(actor);
    if (event.type === 'started') {
      this.#oldEnds.push({ index: event.lastIndex, term: event.lastTerm });
      return true;
    }
    const { base, entries, commitIndex, term } = event.report;
    this.#applied = Math.max(this.#applied, commitIndex);
    const committed = entries.find(({ index }) => index === commitIndex) ?? base;
    if (committed.term !== term) this.#oldEnds.push(entries.at(-1) ?? base);
    return true;
  }

  #isOld({ index, term }: LogPlace): boolean {
    return this.#oldEnds.some((end) => index <= end.index && term <= end.term);
  }

  #readApplied(row: Row, { entry, change }: Extract<EventBody, { readonly type: 'applied' }>): OtherWrites | undefined {
    this.#applied = entry.index;
    const command = entry.type === 'command' ? parseCommand(entry.command) : undefined;
    if (command === undefined) return undefined;
    this.hasSeenCommands = true;
    if (change === undefined || this.#isOld(entry) || this.#own.claim(command)) return undefined;
    const { atUs, happenedUs } = row.event;
    const noted = { index: row.index, atUs, ...(happenedUs !== undefined && { happenedUs }) };
    const write = { ...noted, entryIndex: entry.index, operation: command.operation };
    return { all: 1, isLowerBound: false, first: [write], lastUs: timeOf(write) };
  }

  #countMissed(row: Row, upTo: number): OtherWrites | undefined {
    const after = this.#applied;
    if (upTo <= after) return undefined;
    this.#applied = upTo;
    const { before } = row;
    const node = row.after.nodes[row.event.actor];
    if (node === undefined) return undefined;
    const { writes, isLowerBound } = findUnseenWrites(node, after, upTo, before);
    this.hasSeenCommands ||= writes.length > 0;
    const { length: all } = writes.filter(
      ({ index, command }) =>
        !this.#isOld({ index, term: termAt(node, index) ?? 0 }) && !this.#own.claimMissed(command),
    );
    // A count of none would claim to know the writes, also among the entries of etcd.
    if (all === 0 && !isLowerBound) return undefined;
    return { all, isLowerBound, first: [], lastUs: all === 0 ? 0 : timeOf(row.event) };
  }
}
