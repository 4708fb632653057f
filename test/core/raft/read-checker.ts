import type { NodeId } from '../../../src/core/raft/types.ts';
import type { EffectOf } from './one-node.ts';

/** Checks that reads outside the log see everything that was committed before them (thesis 6.4). Throws if one does not. */
export class ReadChecker {
  readonly seen = { requested: 0, refused: 0, 'read-index': 0, lease: 0, follower: 0 };
  private readonly pending = new Map<number, { readonly node: NodeId; readonly committed: number }>();

  /** Records that the node gets a read, and returns an id for it. */
  onRead(node: NodeId, committed: number): number {
    this.seen.requested++;
    this.pending.set(this.seen.requested, { node, committed });
    return this.seen.requested;
  }

  onReady(node: NodeId, { readId, index, via }: EffectOf<'read-ready'>): void {
    const read = this.pending.get(readId);
    if (read?.node !== node) throw new Error(`${node} answers read ${readId}, but did not get that read.`);
    this.pending.delete(readId);
    this.seen[via]++;
    if (index >= read.committed) return;
    throw new Error(
      `Stale read: ${node} answers via ${via} as of ${index}, but ${read.committed} was committed before.`,
    );
  }

  onRefused({ readId }: EffectOf<'read-refused'>): void {
    this.pending.delete(readId);
    this.seen.refused++;
  }

  /** Forgets the pending reads of the node, because they get no answer. */
  onCrash(node: NodeId): void {
    for (const [readId, read] of this.pending) if (read.node === node) this.pending.delete(readId);
  }
}
