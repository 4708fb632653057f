import type { NodeId } from '../../../core/raft/types.ts';
import { ClusterError } from '../cluster-control.ts';

/** How long nodes may take to accept a name, milliseconds. Older nodes send no reply. */
const REPLY_TIMEOUT_MS = 1_500;

/** Another node has the name. */
export class NameTakenError extends ClusterError {}

/** Asks all connected nodes to accept the name of the node in this page. */
export class NameClaim {
  #claim:
    | {
        readonly name: NodeId;
        readonly waitingFor: Set<NodeId>;
        readonly end: (refusal: string | undefined) => void;
      }
    | undefined;

  /** Resolves when all nodes have accepted the name or the time is up. Rejects with a {@link NameTakenError}. */
  async waitForReplies(name: NodeId, nodes: readonly NodeId[]): Promise<void> {
    if (nodes.length === 0) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const refusal = await new Promise<string | undefined>((resolve) => {
      this.#claim = { name, waitingFor: new Set(nodes), end: resolve };
      timer = setTimeout(() => resolve(undefined), REPLY_TIMEOUT_MS);
    });
    clearTimeout(timer);
    this.#claim = undefined;
    if (refusal !== undefined) throw new NameTakenError(refusal);
  }

  /** `refusal` is undefined if the node accepts the name. Returns false if no claim waits for this reply. */
  handleReply(node: NodeId | undefined, name: NodeId, refusal: string | undefined): boolean {
    const claim = this.#claim;
    if (node === undefined || claim?.name !== name) return false;
    claim.waitingFor.delete(node);
    if (refusal !== undefined || claim.waitingFor.size === 0) claim.end(refusal);
    return true;
  }
}
