import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterNode, type ClusterNodeOptions } from '../../../../src/adapter/server/node/cluster-node.ts';
import { PEER_PATH } from '../../../../src/adapter/server/peers/handshake.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { eventually } from '../../../support/eventually.ts';
import type { ClientReply } from '../../../../src/core/kv/client-message.ts';
import { NodeDisk } from '../../../../src/adapter/server/disk/node-disk.ts';

/** Handles upgrade requests that are not from peers. Returns false if it does not accept one. */
export type OtherUpgrade = (id: NodeId, request: IncomingMessage, socket: Duplex, head: Buffer) => boolean;

/** A loopback port that keeps its address while its node restarts. */
interface Port {
  readonly server: Server;
  readonly address: string;
  /** The connections that it has accepted. */
  readonly sockets: Duplex[];
  node: ClusterNode | undefined;
}

async function openPort(id: NodeId, other: OtherUpgrade | undefined): Promise<Port> {
  const server = createServer((_request, response) => response.writeHead(404).end());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const port: Port = {
    server,
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    sockets: [],
    node: undefined,
  };
  server.on('upgrade', (request, socket, head) => {
    port.sockets.push(socket);
    if (request.url === PEER_PATH && port.node !== undefined) port.node.transport.handleUpgrade(request, socket, head);
    else if (other?.(id, request, socket, head) !== true) socket.destroy();
  });
  return port;
}

/** The nodes of a cluster in this process. Each has its own port and folder. */
export class ListeningNodes {
  readonly ports = new Map<NodeId, Port>();
  readonly nodes = new Map<NodeId, ClusterNode>();
  folder = '';
  readonly #options: Partial<ClusterNodeOptions>;
  readonly #members: readonly NodeId[];
  readonly #other: OtherUpgrade | undefined;

  constructor(members: readonly NodeId[], options: Partial<ClusterNodeOptions> = {}, other?: OtherUpgrade) {
    this.#other = other;
    this.#members = members;
    this.#options = options;
  }

  /** Opens the ports of all members. */
  async open(): Promise<void> {
    this.folder = await mkdtemp(join(tmpdir(), 'whitewater-nodes-'));
    for (const id of this.#members) this.ports.set(id, await openPort(id, this.#other));
  }

  /** Opens the ports, starts all members and waits until they have created their cluster. */
  async startAll(): Promise<void> {
    await this.open();
    await Promise.all(this.#members.map((id) => this.start(id)));
    await eventually('the cluster is created', () =>
      [...this.nodes.values()].every((node) => node.status().clusterId !== undefined) ? true : undefined,
    );
  }

  async start(id: NodeId, options: Partial<ClusterNodeOptions> = {}): Promise<ClusterNode> {
    let port = this.ports.get(id);
    if (port === undefined) {
      port = await openPort(id, this.#other);
      this.ports.set(id, port);
    }
    const all: ClusterNodeOptions = {
      id,
      cluster: 'test',
      peerSecret: 'a secret of the tests',
      members: this.#members,
      addresses: new Map(Array.from(this.ports, ([name, { address }]) => [name, [address]])),
      config: defaultRunConfig,
      folder: join(this.folder, id),
      ...this.#options,
      ...options,
    };
    const node = await ClusterNode.open(all, await NodeDisk.open(all.folder, { cluster: all.cluster, node: all.id }));
    port.node = node;
    this.nodes.set(id, node);
    return node;
  }

  async stop(id: NodeId): Promise<void> {
    await this.nodes.get(id)?.close();
    this.nodes.delete(id);
  }

  async end(): Promise<void> {
    await Promise.all([...this.nodes.keys()].map((id) => this.stop(id)));
    for (const { server } of this.ports.values()) {
      server.closeAllConnections();
      server.close();
    }
    await rm(this.folder, { recursive: true, force: true });
  }

  findLeader(): ClusterNode | undefined {
    return [...this.nodes.values()]
      .filter(({ core }) => core.role === 'leader')
      .sort((one, other) => other.core.term - one.core.term)[0];
  }
}

export function writeKey(node: ClusterNode, key: string, value = 'written'): Promise<ClientReply['outcome']> {
  const operation = { type: 'set', key, value } as const;
  const command = { client: `test ${key}`, sequence: 1, firstUnanswered: 1, operation };
  return new Promise((resolve) => node.request({ type: 'client-request', requestId: key, command }, resolve));
}
