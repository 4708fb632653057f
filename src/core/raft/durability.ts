import type { NodeId } from './types.ts';

/** The maximum number of pending writes that are tracked separately. Beyond it, the newest ones are merged into one record. */
export const MAX_PENDING_WRITES = 1_000;

/** The state that a write makes durable. */
interface WriteContent {
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  /** The write holds the current log up to here. A later truncation lowers it. */
  lastIndex: number;
}

/** A write that the node requested and the disk has not confirmed. */
interface PendingWrite extends WriteContent {
  readonly sequence: number;
  /** For merged writes: the sequence of the first one, and what is durable at least once any of them is. */
  readonly merged?: { readonly from: number; readonly least: WriteContent };
}

/**
 * Tracks which of the node's writes are durable. Writes become durable in order. Until then the node tells its peers
 * nothing that depends on them (Figure 2: "updated on stable storage before responding to RPCs").
 */
export class Durability {
  /** The sequence of the last requested write. */
  sequence = 0;
  /** Every write up to this sequence is durable. */
  durableSequence = 0;
  /** The current log is durable up to this index. */
  durableIndex: number;
  /** The write that holds the current term and vote. */
  voteSequence = 0;
  /** In order of sequence, at most {@link MAX_PENDING_WRITES}. */
  private readonly pending: PendingWrite[] = [];

  constructor(durableIndex: number) {
    this.durableIndex = durableIndex;
  }

  /** The term or the vote changed. The write at the end of this turn will hold it. */
  onVoteChanged(): void {
    this.voteSequence = this.sequence + 1;
  }

  /** Registers a write of the current term, vote and log up to `lastIndex`. Returns its sequence. */
  begin(term: number, votedFor: NodeId | undefined, lastIndex: number): number {
    this.sequence += 1;
    const { pending, sequence } = this;
    const newest = pending.length < MAX_PENDING_WRITES ? undefined : pending.pop();
    if (newest === undefined) pending.push({ sequence, term, votedFor, lastIndex });
    else pending.push({ sequence, term, votedFor, lastIndex, merged: mergeWith(newest, lastIndex) });
    return sequence;
  }

  /** Every write up to `sequence` is durable. Returns the last of them, or undefined if that was already known. */
  complete(sequence: number): Readonly<PendingWrite> | undefined {
    let last: PendingWrite | undefined;
    for (let first = this.pending[0]; first !== undefined && first.sequence <= sequence; first = this.pending[0]) {
      last = first;
      // Usually there is one write, and `pop` moves no elements.
      if (this.pending.length === 1) this.pending.pop();
      else this.pending.shift();
    }
    if (this.pending.length > 0) last = this.completeMerged(sequence) ?? last;
    if (last === undefined) return undefined;
    this.durableSequence = last.sequence;
    if (last.lastIndex > this.durableIndex) this.durableIndex = last.lastIndex;
    return last;
  }

  /** Some of several merged writes are durable. That proves only what each of them holds. */
  private completeMerged(sequence: number): PendingWrite | undefined {
    const first = this.pending[0];
    if (first?.merged === undefined || first.merged.from > sequence) return undefined;
    const { least } = first.merged;
    this.pending[0] = { ...first, merged: { from: sequence + 1, least } };
    return { sequence, ...least };
  }

  /**
   * The log was truncated from `index` on. Pending writes now count only up to there, so that their confirmation does not
   * make the entries that replace the removed ones look durable.
   */
  truncateFrom(index: number): void {
    const kept = index - 1;
    if (this.durableIndex > kept) this.durableIndex = kept;
    for (const write of this.pending) {
      if (write.lastIndex > kept) write.lastIndex = kept;
      if (write.merged !== undefined && write.merged.least.lastIndex > kept) write.merged.least.lastIndex = kept;
    }
  }

  /** The sequence of the write that makes the log up to `index` and the current term and vote durable. May be in the past. */
  sequenceHolding(index: number): number {
    return Math.max(this.voteSequence, this.logSequenceHolding(index));
  }

  private logSequenceHolding(index: number): number {
    if (index <= this.durableIndex) return 0;
    for (const write of this.pending) {
      if (write.lastIndex >= index) return write.sequence;
    }
    return this.sequence + 1;
  }
}

function mergeWith(write: PendingWrite, lastIndex: number): NonNullable<PendingWrite['merged']> {
  const { from, least } = write.merged ?? { from: write.sequence, least: write };
  const { term, votedFor } = least;
  return { from, least: { term, votedFor, lastIndex: Math.min(least.lastIndex, write.lastIndex, lastIndex) } };
}
