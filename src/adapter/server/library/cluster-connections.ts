import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../core/base/errors.ts';
import type { ClientReply } from '../../../core/kv/client-message.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { ClientSettings } from './client-options.ts';
import { Endpoint } from './endpoint.ts';
import { KnownMembers, statusSchema } from './known-members.ts';
import { NodeSocket } from './node-socket.ts';
import { RaftStoreError, type RaftStoreErrorCode } from './store-error.ts';

/** The time between two rounds of visits, and the same while something is missing. */
const ROUND_MS = 1_000;
const HURRIED_ROUND_MS = 100;
const STATUS_TIMEOUT_MS = 3_000;
/** After this many attempt timeouts without any reply, a socket is replaced even by one to the same node. */
const UNANSWERED_TIMEOUTS = 5;
/** A replaced socket stays open for this many attempt timeouts, because its node may only be slow. */
const DRAIN_TIMEOUTS = 8;

interface ConnectionListener {
  readonly onReply: (from: NodeId, reply: ClientReply) => void;
  readonly onProgress: (node: NodeId, offset: number | undefined) => void;
  readonly onConnected: (node: NodeId) => void;
  readonly onDisconnected: (node: NodeId) => void;
}

/**
 * Keeps one socket open to each member of a cluster. Each round visits the addresses of the members without a socket, and one member
 * that has one. A visit reads `/status`, which names the node, its cluster and the members. So no request goes to a node of another
 * cluster, and an idle client learns of new members too. The given endpoints are never forgotten, because a name can get a new node.
 */
export class ClusterConnections {
  listener: ConnectionListener | undefined;
  /** Every known address has answered for another cluster, and no node has been connected since. */
  isReplaced = false;
  onReplacedChange: (() => void) | undefined;
  readonly #settings: ClientSettings;
  readonly #members = new KnownMembers();
  readonly #endpoints = new Map<string, Endpoint>();
  readonly #connected = new Map<NodeId, Endpoint>();
  /** Replaced sockets that are still open. Their request ids are valid only for the listener of that time. */
  readonly #draining = new Map<NodeSocket, ConnectionListener | undefined>();
  readonly #timer = setInterval(() => this.#startRound(), ROUND_MS);
  #hurryTimer: NodeJS.Timeout | undefined;
  #rounds = 0;

  constructor(settings: ClientSettings) {
    this.#settings = settings;
  }

  /** The connected nodes, the leader first. */
  get nodes(): readonly NodeId[] {
    const { leader } = this.#members;
    return [...this.#connected.keys()].sort((one, other) => Number(other === leader) - Number(one === leader));
  }

  /** No node is connected, and at least one refuses the credentials. */
  get isDenied(): boolean {
    return this.#connected.size === 0 && this.#findProblem('WHITEWATER_UNAUTHORIZED') !== undefined;
  }

  /** A sentence for each address whose node is not connected. */
  get problems(): readonly string[] {
    return this.#missing().map(({ url, problem }) => problem?.message ?? `${url} has not answered.`);
  }

  /** Undefined if the node is not connected. */
  endpointOf(node: NodeId): Endpoint | undefined {
    return this.#connected.get(node);
  }

  /** Resolves when a member is connected. All endpoints get the time of an attempt, because one may belong to another cluster. */
  async open(): Promise<void> {
    const { urls, attemptTimeoutMs, deadlineMs } = this.#settings;
    const endMs = performance.now() + deadlineMs;
    this.#updateEndpoints();
    const visits = urls.flatMap((url) => this.#endpoints.get(url)?.visit ?? []);
    await Promise.race([Promise.all(visits), delay(Math.min(attemptTimeoutMs, deadlineMs), undefined, { ref: false })]);
    for (;;) {
      const foreign = this.#findProblem('WHITEWATER_INVALID_OPTION', urls);
      if (foreign !== undefined) throw foreign;
      if (this.#connected.size > 0) return;
      const hasTlsMismatch = this.#endpoints.values().every((endpoint) => endpoint.hasTlsMismatch);
      if (this.isDenied || hasTlsMismatch || performance.now() >= endMs) {
        const code = this.isDenied ? 'WHITEWATER_UNAUTHORIZED' : 'WHITEWATER_UNAVAILABLE';
        throw new RaftStoreError(code, ['Cannot connect to the cluster.', ...this.problems].join(' '));
      }
      this.hurry();
      await delay(HURRIED_ROUND_MS);
    }
  }

  /** Dials the address of a node that serves nothing, because a load balancer may choose another. If that fails, the old socket stays. */
  redial(node: NodeId): void {
    const endpoint = this.#connected.get(node);
    if (endpoint !== undefined) this.#dial(endpoint, node).catch(() => this.hurry());
  }

  /** Starts a round soon. */
  hurry(): void {
    this.#hurryTimer ??= setTimeout(() => {
      this.#hurryTimer = undefined;
      this.#startRound();
    }, HURRIED_ROUND_MS).unref();
  }

  close(): void {
    this.listener = undefined;
    this.onReplacedChange = undefined;
    clearInterval(this.#timer);
    clearTimeout(this.#hurryTimer);
    for (const endpoint of this.#endpoints.values()) endpoint.close();
    for (const socket of this.#draining.keys()) socket.close();
    this.#endpoints.clear();
    this.#connected.clear();
  }

  get #statusTimeoutMs(): number {
    return Math.max(STATUS_TIMEOUT_MS, this.#settings.attemptTimeoutMs);
  }

  #findProblem(
    code: RaftStoreErrorCode,
    urls: readonly string[] = [...this.#endpoints.keys()],
  ): RaftStoreError | undefined {
    return urls.map((url) => this.#endpoints.get(url)?.problem).find((problem) => problem?.code === code);
  }

  #missing(): readonly Endpoint[] {
    return [...this.#endpoints.values()].filter(({ node }) => node === undefined || !this.#connected.has(node));
  }

  #startRound(): void {
    const connected = [...this.#connected.values()].filter(({ visit }) => visit === undefined);
    const next = connected[this.#rounds++ % connected.length];
    if (next !== undefined) this.#startVisit(next);
    for (const endpoint of this.#missing()) this.#startVisit(endpoint);
  }

  #startVisit(endpoint: Endpoint): void {
    endpoint.visit ??= this.#visit(endpoint)
      .catch((cause: unknown) => {
        const message = `${endpoint.url} opens no WebSocket (${errorMessage(cause)}).`;
        endpoint.problem =
          cause instanceof RaftStoreError ? cause : new RaftStoreError('WHITEWATER_UNAVAILABLE', message);
      })
      .finally(() => {
        endpoint.visit = undefined;
        this.#updateReplaced();
      });
  }

  /** An address that is silent or refuses the token proves nothing: a member may return there, and tell where the others are. */
  #updateReplaced(): void {
    const areAllForeign = this.#endpoints
      .values()
      .every(({ problem }) => problem?.code === 'WHITEWATER_INVALID_OPTION');
    const isReplaced = this.nodes.length === 0 && (this.isReplaced || areAllForeign);
    if (isReplaced === this.isReplaced) return;
    this.isReplaced = isReplaced;
    this.onReplacedChange?.();
  }

  async #visit(endpoint: Endpoint): Promise<void> {
    const status = await endpoint.get('/status', statusSchema, this.#statusTimeoutMs);
    if (endpoint.isClosed) return;
    this.#members.learn(endpoint.url, status);
    this.#updateEndpoints();
    if (typeof status.removed === 'string' || !this.#members.has(status.id)) {
      endpoint.socket?.close();
      throw new RaftStoreError('WHITEWATER_UNAVAILABLE', `${status.id} at ${endpoint.url} is not a member.`);
    }
    if (endpoint.socket === undefined) await this.#connect(endpoint, status.id);
    endpoint.problem = undefined;
  }

  async #connect(endpoint: Endpoint, node: NodeId): Promise<void> {
    endpoint.node = node;
    if (!this.#connected.has(node)) await this.#dial(endpoint, node);
  }

  /** The new socket replaces that of the endpoint only if it may do better, because all open requests are then sent again. */
  async #dial(endpoint: Endpoint, expected: NodeId): Promise<void> {
    if (!endpoint.isClosed) await endpoint.checkAddress(this.#statusTimeoutMs);
    if (endpoint.isClosed || endpoint.dialled !== undefined) return;
    let node = expected;
    const socket: NodeSocket = new NodeSocket(endpoint.dialledUrl, this.#settings, {
      onReply: (reply) => {
        if (endpoint.socket === socket) this.listener?.onReply(node, reply);
        else this.#onDrainedReply(endpoint, socket, reply);
      },
      onProgress: (offset) => {
        if (endpoint.socket === socket) this.listener?.onProgress(node, offset);
      },
    });
    endpoint.dialled = socket;
    socket.opened.catch(() => endpoint.forgetAddress());
    await socket.opened.finally(() => (endpoint.dialled = undefined));
    const { identity } = socket;
    if (identity === undefined) {
      socket.close();
      const advice =
        'Update Whitewater on that node. If a proxy is in between, it must pass on the Whitewater headers.';
      throw new RaftStoreError(
        'WHITEWATER_UNAVAILABLE',
        `${endpoint.url} opens a WebSocket without the headers that this client needs. ${advice}`,
      );
    }
    node = identity.node;
    if (identity.clusterId !== this.#members.clusterId || !this.#members.has(node)) {
      socket.close();
      throw new RaftStoreError('WHITEWATER_UNAVAILABLE', `${node} at ${endpoint.url} is not a member of this cluster.`);
    }
    const old = endpoint.socket;
    const isOldSilent = (old?.unansweredMs ?? 0) >= UNANSWERED_TIMEOUTS * this.#settings.attemptTimeoutMs;
    const mayDoBetter = !this.#connected.has(node) || (isOldSilent && node === expected);
    if (this.#endpoints.get(endpoint.url) !== endpoint || !mayDoBetter) {
      socket.close();
      return;
    }
    if (old !== undefined) {
      this.#drain(old);
      this.#onClosed(endpoint, expected, old);
    }
    endpoint.node = node;
    endpoint.socket = socket;
    void socket.closed.then(() => this.#onClosed(endpoint, node, socket));
    this.#connected.set(node, endpoint);
    this.listener?.onConnected(node);
  }

  #drain(socket: NodeSocket): void {
    this.#draining.set(socket, this.listener);
    const timer = setTimeout(() => socket.close(), DRAIN_TIMEOUTS * this.#settings.attemptTimeoutMs);
    void socket.closed.finally(() => {
      clearTimeout(timer);
      this.#draining.delete(socket);
    });
  }

  /** A result is true whichever attempt it answers, unlike a refusal. It gets the name of the new node, which the clerk should ask next. */
  #onDrainedReply(endpoint: Endpoint, socket: NodeSocket, reply: ClientReply): void {
    if (endpoint.socket === undefined || endpoint.node === undefined) return;
    const isResult = reply.outcome.type === 'applied' || reply.outcome.type === 'read';
    if (isResult && this.#draining.get(socket) === this.listener) this.listener?.onReply(endpoint.node, reply);
  }

  #onClosed(endpoint: Endpoint, node: NodeId, socket: NodeSocket): void {
    if (endpoint.socket !== socket) return;
    endpoint.socket = undefined;
    for (const other of this.#endpoints.values()) if (other.node === node) other.forgetAddress();
    if (this.#connected.get(node) !== endpoint) return;
    this.#connected.delete(node);
    this.listener?.onDisconnected(node);
    this.hurry();
  }

  #updateEndpoints(): void {
    for (const [node, { socket }] of this.#connected) if (!this.#members.has(node)) socket?.close();
    const urls = new Set([...this.#settings.urls, ...this.#members.urls]);
    for (const [url, endpoint] of this.#endpoints) {
      if (urls.has(url) || endpoint.socket !== undefined) continue;
      endpoint.close();
      this.#endpoints.delete(url);
    }
    for (const url of urls) {
      if (this.#endpoints.has(url)) continue;
      const endpoint = new Endpoint(url, this.#settings);
      this.#endpoints.set(url, endpoint);
      this.#startVisit(endpoint);
    }
  }
}
