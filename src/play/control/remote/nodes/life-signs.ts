import type { NodeId } from '../../../../core/raft/types.ts';

/** Messages of a stopped node can still be on their way, and a page needs a moment to connect to a started one. */
const PROOF_US = 2_000_000;
/** A longer gap starts the count again, because a paused receiver handles old messages late. */
const MAX_GAP_US = 1_800_000;

/** Finds nodes that a page knows as stopped, but that run again where it cannot reach them: other nodes keep hearing from them. */
export class LifeSigns {
  readonly #heard = new Map<NodeId, { readonly firstUs: number; readonly lastUs: number }>();
  readonly #lastIds = new Map<NodeId, string>();

  /** Notes a message from a node that is known to run. */
  noteRunning(node: NodeId, messageId: string): void {
    this.#heard.delete(node);
    this.#lastIds.set(node, messageId);
  }

  /** Returns true if the message comes from a later process than the last one that the page has heard running, if any. */
  isFromNewProcess(node: NodeId, messageId: string): boolean {
    return findStartMs(messageId) > findStartMs(this.#lastIds.get(node) ?? '');
  }

  /** Notes a message from a stopped node. Returns true once the messages prove that it runs. */
  add(node: NodeId, atUs: number): boolean {
    const known = this.#heard.get(node);
    const firstUs = known !== undefined && atUs - known.lastUs <= MAX_GAP_US ? known.firstUs : atUs;
    this.#heard.set(node, { firstUs, lastUs: atUs });
    return atUs - firstUs >= PROOF_US;
  }
}

/** The id of a message names the start of its sender: see `NodeEnvelope`. 0 for a message of etcd. */
function findStartMs(messageId: string): number {
  return Number(/\.(\d+)\.\d+$/.exec(messageId)?.[1] ?? 0);
}
