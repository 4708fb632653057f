import type { TabRequest, TabResult } from '../../protocol/tab-requests.ts';
import type { NodeId } from '../../../core/raft/types.ts';

const REPLY_TIMEOUT_MS = 4_000;

/** Sends a request to the page of a tab. */
type Sender = (id: number, request: TabRequest) => void;

/**
 * The tabs that run nodes and are connected to this node, and the requests that wait for their replies. A node in a tab has
 * no address, so any process passes commands on to its page.
 */
export class TabDirectory {
  readonly #senders = new Map<NodeId, Sender>();
  readonly #pending = new Map<
    number,
    { readonly node: NodeId; readonly end: (result: TabResult | undefined) => void }
  >();
  #requestCount = 0;

  /** Returns a function that removes the tab. */
  add(node: NodeId, send: Sender): () => void {
    this.#senders.set(node, send);
    return () => {
      if (this.#senders.get(node) !== send) return;
      this.#senders.delete(node);
      for (const pending of this.#pending.values()) if (pending.node === node) pending.end(undefined);
    };
  }

  has(node: NodeId | undefined): node is NodeId {
    return node !== undefined && this.#senders.has(node);
  }

  /** Resolves to undefined if the tab does not answer. It may have carried out the request. */
  ask(node: NodeId, request: TabRequest): Promise<TabResult | undefined> {
    const send = this.#senders.get(node);
    if (send === undefined) return Promise.resolve(undefined);
    this.#requestCount += 1;
    const id = this.#requestCount;
    return new Promise((resolve) => {
      const end = (result: TabResult | undefined): void => {
        clearTimeout(timer);
        this.#pending.delete(id);
        resolve(result);
      };
      const timer = setTimeout(() => end(undefined), REPLY_TIMEOUT_MS);
      this.#pending.set(id, { node, end });
      send(id, request);
    });
  }

  takeReply(node: NodeId, id: number, result: TabResult): void {
    const pending = this.#pending.get(id);
    if (pending?.node === node) pending.end(result);
  }
}

export function describeSilentTab(node: NodeId): string {
  return `The tab that runs ${node} does not answer. It may be closed or asleep.`;
}
