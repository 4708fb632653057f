import type { NodeId } from '../../../core/raft/types.ts';
import { commandIn, type Rpc } from './rpc.ts';

/**
 * Translates the indexes of a service that counts only writes into those of the log, which also has no-ops. All nodes of a cluster share
 * one translation, so two nodes that apply different commands at one index still disagree afterwards.
 */
export class ServiceNumbering {
  /** The log index of each command, by the leaders that have sent it. Leaders of different terms can get the same command. */
  readonly #sent = new Map<string | undefined, Map<NodeId, number>>();
  readonly #logIndexes = new Map<number, number>();

  noteSend(node: NodeId, rpc: Rpc): void {
    for (const entry of rpc.kind === 'append' ? rpc.entries : []) {
      const command = commandIn(entry);
      this.#sent.set(command, (this.#sent.get(command) ?? new Map<NodeId, number>()).set(node, entry.index));
    }
  }

  /** The first node that applies an index decides where it is in the log. */
  noteApply(node: NodeId, index: number, command: string | undefined): void {
    if (this.#logIndexes.has(index)) return;
    const senders = this.#sent.get(command);
    const sent = senders?.get(node) ?? [...(senders?.values() ?? [])].at(-1);
    this.#logIndexes.set(index, sent ?? this.logIndexOf(index - 1) + 1);
  }

  logIndexOf(index: number): number {
    return this.#logIndexes.get(index) ?? index;
  }
}
