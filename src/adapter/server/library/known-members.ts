import * as v from 'valibot';
import { membersOf, type NodeId } from '../../../core/raft/types.ts';
import { isLoopback, parseHostPort } from '../config/addresses.ts';
import { invalidOption, RaftStoreError } from './store-error.ts';

const texts = v.array(v.string());

/** The fields of `/status` that a client reads. */
export const statusSchema = v.object({
  id: v.string(),
  clusterId: v.nullish(v.string()),
  waiting: v.nullish(v.string()),
  removed: v.nullish(v.string()),
  leader: v.nullish(v.string()),
  commitIndex: v.number(),
  configuration: v.object({ voters: texts, learners: texts, outgoing: texts, autoLeave: v.boolean() }),
  peers: v.array(v.object({ id: v.string(), addresses: texts })),
});

/**
 * The members and the leader, as a client knows them. The first node that answers fixes the cluster. The members are those of the node that has
 * committed the most, so a node that lags or is cut off cannot bring back an old list.
 */
export class KnownMembers {
  leader: NodeId | undefined;
  #first: { readonly clusterId: string; readonly url: string } | undefined;
  #commitIndex = 0;
  #urls = new Map<NodeId, readonly string[]>();

  get urls(): readonly string[] {
    return [...this.#urls.values()].flat();
  }

  get clusterId(): string | undefined {
    return this.#first?.clusterId;
  }

  has(node: NodeId): boolean {
    return this.#urls.has(node);
  }

  /** Takes the status of the node at `url`. Throws a {@link RaftStoreError} if that node does not belong to the cluster. */
  learn(url: string, status: v.InferOutput<typeof statusSchema>): void {
    const { clusterId, waiting, commitIndex, configuration, peers } = status;
    if (typeof clusterId !== 'string') {
      throw new RaftStoreError('WHITEWATER_UNAVAILABLE', waiting ?? `${url} belongs to no cluster yet.`);
    }
    this.#first ??= { clusterId, url };
    if (clusterId !== this.#first.clusterId) {
      const first = url === this.#first.url ? 'before' : `the one that answered first at ${this.#first.url}`;
      throw invalidOption(`${url} belongs to another cluster than ${first}.`);
    }
    if (commitIndex < this.#commitIndex) return;
    this.#commitIndex = commitIndex;
    this.leader = status.leader ?? undefined;
    const told = new Map(peers.map(({ id, addresses }) => [id, urlsOf(addresses, new URL(url))]));
    this.#urls = new Map(membersOf(configuration).map((id) => [id, told.get(id) ?? this.#urls.get(id) ?? []]));
  }
}

/** They keep the scheme of their source. A loopback address of another machine is left out, because another program would get the token. */
function urlsOf(addresses: readonly string[], source: URL): readonly string[] {
  const isLocal = isLoopback(source.hostname.replace(/^\[(.*)\]$/, '$1'));
  return addresses.flatMap((address) => {
    const host = parseHostPort(address)?.host;
    return host === undefined || (isLoopback(host) && !isLocal)
      ? []
      : [new URL(`${source.protocol}//${address}`).origin];
  });
}
