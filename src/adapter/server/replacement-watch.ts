import * as v from 'valibot';
import type { TlsCredentials } from './config/tls-files.ts';
import { HttpClient, NoResponseError } from './net/http-client.ts';
import type { ClusterNode } from './node/cluster-node.ts';

/** The time between two checks, and the time limit of a peer's answer, milliseconds. */
const CHECK_MS = 1_000;

const statusSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    clusterId: v.string(),
    role: v.string(),
    configurationIndex: v.number(),
    configuration: v.object({ disks: v.optional(v.record(v.string(), v.string()), {}) }),
  }),
);
type PeerStatus = v.InferOutput<typeof statusSchema>;

interface Credentials {
  readonly token: string | undefined;
  readonly tls: TlsCredentials | undefined;
}

/**
 * Finds out whether a node that is not ready runs with a disk that the cluster has replaced. Returns a function that ends the watch.
 *
 * Raft does not tell it. The leader ignores the replies of that disk, so it never sends the entry of the replacement. So the node reads
 * `GET /status` of its connected peers, and believes the leader, or else the latest configuration. Without an answer it learns nothing.
 */
export function watchReplacement(node: ClusterNode, credentials: Credentials): () => void {
  const check = async (): Promise<void> => {
    const { clusterId } = node.status();
    const isOtherDisk = (named: string | undefined): boolean => named !== undefined && named !== node.core.disk;
    const isReady = node.leader !== undefined && !node.isCatchingUp;
    if (isReady && !isOtherDisk(node.core.configuration.disks?.[node.id])) return node.setReplaced(false);
    if (clusterId === undefined) return;
    // The token goes only to nodes that have proved who they are.
    const peers = node.transport.status().filter(({ connected }) => connected);
    const answers = await Promise.all(peers.map(({ addresses }) => fetchStatus(addresses, credentials)));
    const [best] = answers
      .filter((answer): answer is PeerStatus => answer?.clusterId === clusterId)
      .sort((one, other) => rankRole(other) - rankRole(one) || other.configurationIndex - one.configurationIndex);
    if (best === undefined || best.configurationIndex < node.core.configurationIndex || node.isStopped) return;
    node.setReplaced(isOtherDisk(best.configuration.disks[node.id]));
  };
  const timer = setInterval(() => void check(), CHECK_MS).unref();
  return () => clearInterval(timer);
}

function rankRole({ role }: PeerStatus): number {
  return role === 'leader' ? 1 : 0;
}

async function fetchStatus(addresses: readonly string[], { token, tls }: Credentials): Promise<PeerStatus | undefined> {
  const urls = addresses.map((address) => `${tls === undefined ? 'http' : 'https'}://${address}`);
  const client = new HttpClient({ urls, token, tls, keepAlive: false, timeoutMs: CHECK_MS });
  try {
    const read = v.safeParse(statusSchema, (await client.send({ method: 'GET', path: '/status' })).body);
    return read.success ? read.output : undefined;
  } catch (error) {
    if (error instanceof NoResponseError) return undefined;
    throw error;
  }
}
