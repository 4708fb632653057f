import { WebSocket } from 'ws';
import { AttachableClusterNode } from '../../../../src/adapter/server/api/attachable-cluster-node.ts';
import type { ClusterNodeOptions } from '../../../../src/adapter/server/node/cluster-node.ts';
import type { SupervisedNode, Supervision } from '../../../../src/adapter/server/node/supervised-process.ts';
import type { FrameSource } from '../../../../src/play/control/run/clock.ts';
import { ATTACH_PATH } from '../../../../src/adapter/protocol/attach-protocol.ts';
import { RemoteCluster, type RemoteClusterOptions } from '../../../../src/play/control/remote/remote-cluster.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { ListeningNodes } from '../node/listening-nodes.ts';
import { defaultRun } from '../../../../src/core/driver/real-node-config.ts';
import { AttachServer } from '../../../../src/adapter/server/api/attach-server.ts';
import { BY_CERTIFICATE } from '../../../../src/adapter/server/api/attached-page.ts';

const timerFrames: FrameSource = (callback) => {
  const timer = setInterval(() => callback(performance.now()), 10);
  return () => clearInterval(timer);
};

/** Clients give up late, because the machine may be busy. */
const patientConfig = {
  ...defaultRunConfig,
  // The links and disks of real nodes.
  network: defaultRun.network,
  disk: defaultRun.disk,
  client: { attemptTimeoutMs: 200, deadlineMs: 60_000, retryDelayMs: 30 },
};

/** For tests that wait until a client gives up. */
export const impatientConfig = { ...patientConfig, client: { ...patientConfig.client, deadlineMs: 5_000 } };

export interface AttachedNodesOptions {
  readonly token?: string;
  readonly isSupervised?: boolean;
  readonly node?: Partial<ClusterNodeOptions>;
}

/** Real nodes in this process that playgrounds can attach to. Their supervisor stops and starts nodes instead of processes. */
export class AttachedNodes {
  readonly nodes: ListeningNodes;
  readonly servers = new Map<NodeId, AttachServer>();
  readonly #options: AttachedNodesOptions;
  readonly #members: readonly NodeId[];
  readonly #controls: RemoteCluster[] = [];
  readonly #listeners = new Set<() => void>();
  readonly #status = new Map<NodeId, SupervisedNode['status']>();

  constructor(members: readonly NodeId[], options: AttachedNodesOptions = {}) {
    this.#members = members;
    this.#options = options;
    this.nodes = new ListeningNodes(
      members,
      { faults: true, config: patientConfig, ...options.node },
      (id, request, socket, head) => {
        const server = this.servers.get(id);
        if (request.url !== ATTACH_PATH || server === undefined) return false;
        server.handleUpgrade(request, socket, head);
        return true;
      },
    );
  }

  async startAll(): Promise<void> {
    await this.nodes.startAll();
    for (const id of this.#members) this.#serve(id);
  }

  addressOf(id: NodeId): string {
    return `ws://${this.nodes.ports.get(id)?.address ?? ''}`;
  }

  async attach(
    id: NodeId = 'n1',
    token: string | undefined = this.#options.token,
    more: Partial<RemoteClusterOptions> = {},
  ): Promise<RemoteCluster> {
    const control = await RemoteCluster.attach({
      address: this.addressOf(id),
      token,
      frames: timerFrames,
      openSocket: (url) => new WebSocket(url),
      nowUs: () => Math.floor((performance.timeOrigin + performance.now()) * 1_000),
      clientName: `page-${crypto.randomUUID()}`,
      ...more,
    });
    this.#controls.push(control);
    return control;
  }

  async stop(id: NodeId): Promise<void> {
    this.#setStatus(id, 'down');
    this.servers.get(id)?.close();
    this.servers.delete(id);
    await this.nodes.stop(id);
  }

  async start(id: NodeId, members: readonly NodeId[] = this.#members): Promise<void> {
    await this.nodes.start(id, { members });
    this.#serve(id);
  }

  async end(): Promise<void> {
    for (const control of this.#controls) await control.dispose();
    for (const server of this.servers.values()) server.close();
    await this.nodes.end();
  }

  #serve(id: NodeId): void {
    const node = this.nodes.nodes.get(id);
    if (node === undefined) throw new Error(`${id} does not run.`);
    const { token, isSupervised = true } = this.#options;
    const supervision = isSupervised ? this.#supervision : undefined;
    this.servers.set(
      id,
      new AttachServer({
        node: new AttachableClusterNode(node, supervision),
        token: token ?? BY_CERTIFICATE,
        supervision,
      }),
    );
    this.#setStatus(id, 'up');
  }

  #setStatus(id: NodeId, status: SupervisedNode['status']): void {
    this.#status.set(id, status);
    for (const listener of this.#listeners) listener();
  }

  get #supervision(): Supervision {
    return {
      states: () => [...this.#status].map(([node, status]) => ({ node, status, pid: undefined })),
      subscribe: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
      kill: (id) => this.stop(id),
      revive: (id) => this.start(id),
      restart: async (id) => {
        await this.stop(id);
        await this.start(id);
      },
      // A node in this process cannot be suspended. Only its status changes.
      pause: async (id) => this.#setStatus(id, 'paused'),
      resume: async (id) => this.#setStatus(id, 'up'),
      start: async (id) => {
        await this.start(id, []);
        for (const [other, node] of this.nodes.nodes) {
          if (other !== id) node.setAddresses(id, [this.nodes.ports.get(id)?.address ?? '']);
        }
      },
    };
  }
}
