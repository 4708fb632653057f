import { setTimeout as delay } from 'node:timers/promises';
import { pino } from 'pino';
import * as v from 'valibot';
import type { RequestOutcome } from '../../core/kv/client-message.ts';
import type { Operation } from '../../core/kv/command.ts';
import type { MembershipRefusal } from '../../core/raft/membership-change.ts';
import { type AsyncClient, type HeldWrites, localClient } from './node/async-client.ts';
import { HttpClient, type HttpRequest, type HttpResponse, NoResponseError } from './net/http-client.ts';
import { leavesOutcomeUnknown } from './net/problem.ts';
import type { ClusterConfig } from './config/cluster-config.ts';
import { buildConfig, checkExposure } from './config/read-config.ts';
import { KeyLister, LISTER_BUSY_MESSAGE } from './node/key-lister.ts';
import { explainFailure } from './node/node-status.ts';
import { invalidOption, RaftStoreError } from './library/store-error.ts';
import { type CheckedRange, StoreMethods } from './library/store-methods.ts';
import { NodeServer } from './node-server.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { copyText } from './node/copy-text.ts';
import type { NodeConfig } from './credentials/credentials.ts';
import { TlsFileError } from './credentials/resolve-credentials.ts';
import { formatHostPort } from './config/addresses.ts';

export { RaftClient, type RaftClientOptions } from './library/raft-client.ts';
export { RaftStoreError, type RaftStoreErrorCode, type RaftStoreOutcome } from './library/store-error.ts';
export type { ReadMode } from './library/store-methods.ts';

// Programs import this file. Public signatures may use only the types of the files in scripts/build/library-modules.ts.

/** Options of {@link RaftStore.start}. Times are in milliseconds. */
export interface RaftStoreOptions {
  /** The id of this node, which is `n` and a number. It must be one of `nodes`. */
  readonly id: string;
  /** The address of every node as `host:port`, or a list of its addresses. */
  readonly nodes: Readonly<Record<string, string | readonly string[]>>;
  /** The data folder. It is created if necessary, and has a folder for each node. */
  readonly folder: string;
  /** Nodes refuse connections from clusters with another name. Default: `whitewater`. */
  readonly cluster?: string | undefined;
  /** The voters of a new cluster. Default: all nodes. Other nodes join with {@link RaftStore.join}. */
  readonly members?: readonly string[] | undefined;
  /**
   * The node never creates a cluster, like `whitewater serve --join`. Set it when one of `members` has lost its disk. It has no effect
   * if the disk belongs to a cluster. Default: false.
   */
  readonly join?: boolean | undefined;
  /**
   * The secret of clients, at least 16 characters. If other machines can reach a node, it needs `token` and `peerSecret`, or `tls`.
   * Default without `tls`: one that the node derives from the peer secret, and writes to `client-token` in `folder`.
   */
  readonly token?: string | undefined;
  /** The secret by which the nodes recognise each other, at least 16 characters. Default: a random one in `folder`. */
  readonly peerSecret?: string | undefined;
  /** The paths of the PEM files with the node's certificate, its key and the certificate authority. `{id}` in a path stands for the node's id. */
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca: string } | undefined;
  /** A follower that hears no leader for a random time in this range starts an election. Default: 300 to 500 ms. */
  readonly electionTimeoutMs?: { readonly min: number; readonly max: number } | undefined;
  /** How often a leader contacts its followers. It must be below `electionTimeoutMs.min`. Default: 60 ms. */
  readonly heartbeatMs?: number | undefined;
  /**
   * Leaders hold leases, for the read mode `lease`. `durationMs` must exceed `heartbeatMs` plus the round trip to a majority.
   * `driftPpm` is the most that clocks drift, in millionths. All nodes need the same values. Default: no leases.
   */
  readonly leases?: { readonly durationMs: number; readonly driftPpm: number } | undefined;
  /** The limit for bytes in the store, beyond which writes are refused. Reads and deletes still work. Default and maximum: about a third of the heap, at most 2 GiB. */
  readonly quotaBytes?: number | undefined;
  /** When the log is replaced with a snapshot. */
  readonly snapshot?: {
    /** The number of entries since the last snapshot. Default: 10,000. The entries must also have twice the size of that snapshot. */
    readonly everyEntries?: number;
    /** The bytes of commands since the last snapshot. Default: 134,217,728 (128 MiB). At most a twentieth of the heap. */
    readonly everyBytes?: number;
    /** The entries that stay in the log, for followers that are a little behind. Default: 5,000. */
    readonly keepEntries?: number;
  };
  /** How operations are retried. */
  readonly client?: {
    /** How long an operation waits for a node before it is sent again. Default: 1,000 ms. */
    readonly attemptTimeoutMs?: number;
    /** How long an operation is tried in total, from its call or from the last successful write to its key. Default: 5,000 ms. */
    readonly deadlineMs?: number;
    /** The pause after a refusal. Default: 20 ms. */
    readonly retryDelayMs?: number;
  };
}

/** The listeners of {@link RaftStore.on}, by event. */
export interface RaftStoreEvents {
  /** This node knows a new leader, or none (undefined). */
  readonly leader: (leader: string | undefined, term: number) => void;
  /**
   * A key changed in this node's store. `value` is undefined if it was deleted. A restarted node reports each key of its snapshot, and
   * then the changes of its log again, so old values come first.
   */
  readonly change: (key: string, value: string | undefined, index: number) => void;
  /**
   * A snapshot replaced this node's store: its own after a restart, or the leader's because the node was far behind. After the leader's,
   * any key may have changed without a `change`.
   */
  readonly restore: (index: number) => void;
  /** Something needs attention, such as a nearly full store, or a peer with another secret. `whitewater serve` logs the same messages. */
  readonly warning: (message: string) => void;
  /** The node stopped itself and cannot continue. Await `close()` before you exit, because it may still be saving its data. */
  readonly failure: (message: string) => void;
}

const configurationSchema = v.object({
  voters: v.array(v.string()),
  joining: v.optional(v.array(v.string()), []),
  disks: v.optional(v.record(v.string(), v.string()), {}),
});
const logLineSchema = v.object({ msg: v.fallback(v.string(), 'The node logged an error without a message.') });

/** How often a node that joins or leaves checks for a connection, milliseconds. */
const PEER_POLL_MS = 20;

/** How long it waits after a temporary refusal, milliseconds. */
const RETRY_MS = 100;

/** The refusals that end when the change or election in progress ends. */
const temporaryRefusals: ReadonlySet<unknown> = new Set<MembershipRefusal>([
  'not-leader',
  'transferring',
  'change-pending',
  'nothing-committed',
  'in-joint',
  'voter-behind',
]);

/**
 * A node of a replicated key-value store in this process. It also serves the HTTP API at its addresses. Keys have 1 to 256 bytes,
 * values up to 65,536. Writes to one key take effect in the order of their calls, because each waits for the outcome of the one before.
 *
 * Up to 1,024 writes and 500 linearizable reads run at once, and 10,000 more of each can wait. Further ones fail with `WHITEWATER_UNAVAILABLE`.
 * Reads through the log count as writes here. Appends, and commands on longer values, have limits of their own. Fewer operations can wait if their keys
 * and values take more than a twentieth of the heap. Keys with few or no waiting writes have further room, so that a busy key cannot keep them out.
 * The node shares the event loop with the program. If the program blocks it for an election timeout, the other nodes elect a new leader.
 * Checking and copying long values takes time too, so start at most about 10 MB of writes in one turn.
 */
export class RaftStore extends StoreMethods {
  readonly #server: NodeServer;
  readonly #client: AsyncClient;
  readonly #config: NodeConfig;
  readonly #listeners: { readonly [Name in keyof RaftStoreEvents]: Set<RaftStoreEvents[Name]> } = {
    leader: new Set(),
    change: new Set(),
    restore: new Set(),
    warning: new Set(),
    failure: new Set(),
  };
  readonly #lister: KeyLister;
  readonly #unsubscribe: () => void;
  #leader: string | undefined;
  /** Entries up to this index are part of the state that listeners learn at the start, and get no events of their own. */
  #startIndex = 0;
  /** Why the store accepts no more operations. */
  #end: RaftStoreError | undefined;
  #closed: Promise<void> | undefined;

  private constructor(server: NodeServer) {
    super();
    // JavaScript has no private constructors.
    if (!(server instanceof NodeServer)) {
      throw invalidOption('Create a store with await RaftStore.start(options), not with new.');
    }
    this.#server = server;
    this.#config = server.config;
    this.#client = localClient(server.node, server.config);
    this.#lister = new KeyLister(server.node);
    if (server.node.store.lastApplied > 0) {
      this.#startIndex = Infinity;
      // The caller adds its listeners first.
      setImmediate(() => this.#reportStartState());
    }
    this.#unsubscribe = server.node.subscribe((events) => {
      for (const { event } of events) {
        if (event.type === 'store-restored' && event.index > this.#startIndex) {
          this.#emit('restore', (listener) => listener(event.index));
        }
        if (event.type !== 'applied' || event.change === undefined || event.entry.index <= this.#startIndex) continue;
        const { key, value } = event.change;
        this.#emit('change', (listener) => listener(key, value, event.entry.index));
      }
      this.#reportLeader();
    });
    server.node.onFailure(({ message }) => {
      this.#end = new RaftStoreError('WHITEWATER_STOPPED', message);
      this.#client.close();
      this.#reportLeader();
      this.#emit('failure', (listener) => listener(message));
    });
  }

  /** Starts a node. Resolves when it listens, which can be before a leader exists. Rejects with a {@link RaftStoreError}, like all methods below. */
  static async start(options: RaftStoreOptions): Promise<RaftStore> {
    // npm only warns of `engines`. An older version would load the package, and then mishandle requests that offer HTTP/2,
    // or reject the certificates of IPv6 addresses.
    const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
    if (major < 26 || (major === 26 && minor < 6)) {
      const message = `Whitewater needs Node.js 26.6 or newer; this is ${process.versions.node}.`;
      throw new RaftStoreError('WHITEWATER_START_FAILED', message);
    }
    const config = readOptions(options);
    const { id } = options;
    if (!config.nodes.has(id)) {
      throw invalidOption(`id must be one of ${[...config.nodes.keys()].join(', ')}, but is ${id}.`);
    }
    const exposure = checkExposure(config, id);
    if (exposure !== undefined) throw invalidOption(exposure);
    const earlyWarnings: string[] = [];
    let warn = (message: string): void => void earlyWarnings.push(message);
    const logger = pino({ level: 'warn' }, { write: (line) => warn(v.parse(logLineSchema, JSON.parse(line)).msg) });
    const joins = options.join === true || !config.members.includes(id);
    const server = await NodeServer.start({
      config,
      id,
      logger,
      joins,
      version: '',
      supervision: undefined,
    }).catch((cause: unknown) => {
      if (cause instanceof TlsFileError) throw invalidOption(cause.message);
      throw new RaftStoreError('WHITEWATER_START_FAILED', errorMessage(cause), { cause });
    });
    const store = new RaftStore(server);
    // Deferred, so that the caller can add its listeners first, and no listener runs during a turn of the node.
    warn = (message) => void setImmediate(() => store.#emit('warning', (listener) => listener(message)));
    for (const message of earlyWarnings) warn(message);
    return store;
  }

  /** The id of this node. */
  get id(): string {
    return this.#server.node.id;
  }

  /** The leader that this node knows. Undefined once the store is closed or has stopped itself. Do not use it as a lock: two nodes can both believe that they lead. */
  get leader(): string | undefined {
    return this.#end === undefined ? this.#server.node.leader : undefined;
  }

  /**
   * Adds this node to the cluster. Resolves when the leader has started the change. Changes nothing if the node has joined with that role
   * before. Waits up to `client.deadlineMs` for a leader, and for the end of another change.
   */
  async join(role: 'voter' | 'learner' = 'voter'): Promise<void> {
    if (await this.#hasJoinedAs(role)) return;
    const address = this.#config.nodes.get(this.id)?.addresses.map(formatHostPort);
    const body = JSON.stringify({ node: this.id, role, address });
    const answer = await this.#askPeers({ method: 'POST', path: '/members', body }, 'nothing-changes');
    // This node's copy of the configuration lacks the node until it has caught up, so it asks a peer.
    if (answer('reason') !== undefined) await this.#requireMembership(role);
    // A node that was removed refuses operations until the leader has contacted it.
    const deadlineMs = performance.now() + this.#config.run.client.deadlineMs;
    while (this.#server.node.removal !== undefined && performance.now() < deadlineMs) {
      this.requireOpen();
      await delay(PEER_POLL_MS);
    }
  }

  /** Removes this node from the cluster. Resolves when the leader has started the change. Waits like {@link RaftStore.join}. */
  async leave(): Promise<void> {
    await this.#askPeers({ method: 'DELETE', path: `/members/${this.id}` });
  }

  /**
   * Adds a listener for an event. Returns a function that removes it. An error that a listener throws becomes an uncaught exception;
   * the node continues. Throws a RangeError if the event is unknown. To miss no event, add listeners right after `start`, before any other `await`.
   */
  on<Name extends keyof RaftStoreEvents>(name: Name, listener: RaftStoreEvents[Name]): () => void {
    if (!Object.hasOwn(this.#listeners, name)) {
      throw new RangeError(
        `Unknown event ${JSON.stringify(name)}. The events are leader, change, restore, warning and failure.`,
      );
    }
    const given: unknown = listener;
    if (typeof given !== 'function') throw new RangeError(`The listener for ${name} must be a function.`);
    this.#listeners[name].add(listener);
    return () => {
      this.#listeners[name].delete(listener);
    };
  }

  /**
   * Stops the node. Waits until all operations in progress have ended, which takes at most `client.deadlineMs` after the last successful write. A leader then transfers
   * its leadership.
   */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** The same as {@link RaftStore.close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#end ??= new RaftStoreError('WHITEWATER_CLOSED', `${this.id} is closed.`);
    await this.waitForWrites();
    await this.#client.waitForIdle();
    this.#unsubscribe();
    this.#reportLeader();
    this.#client.close();
    await this.#server.close().catch((cause: unknown) => {
      throw new RaftStoreError('WHITEWATER_STOPPED', errorMessage(cause), { cause });
    });
  }

  /** @internal */
  protected findOverload(operation: Operation, held: HeldWrites): string | undefined {
    return this.#client.findOverload(operation, held);
  }

  /** @internal */
  protected async execute(operation: Operation, waitedMs?: number): Promise<RequestOutcome> {
    const { node } = this.#server;
    const { removal } = node;
    if (removal !== undefined) return { type: 'failed', reason: removal };
    const outcome = await this.#client.submit(copyOperation(operation), undefined, waitedMs);
    if (outcome.type !== 'committed') return { ...outcome, reason: explainFailure(node.status(), outcome.reason) };
    // Other reads need a leader, so only a stale one gets an answer from a node outside the cluster.
    const exclusion = operation.type === 'get' && operation.mode === 'stale' ? node.exclusion : undefined;
    return exclusion === undefined ? outcome : { type: 'failed', reason: exclusion };
  }

  /** @internal */
  protected async list(range: CheckedRange): Promise<readonly string[]> {
    // This node answers the read when its own store is recent enough, so the list is too.
    await this.get('-', 'follower');
    const keys = await this.#lister.list(range);
    if (keys === undefined) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', LISTER_BUSY_MESSAGE);
    return keys;
  }

  /** The node has loaded its snapshot before anyone could listen. */
  #reportStartState(): void {
    if (this.#end !== undefined) return;
    const { store } = this.#server.node;
    const index = store.lastApplied;
    this.#startIndex = index;
    this.#emit('restore', (listener) => listener(index));
    if (this.#listeners.change.size === 0) return;
    for (const [key, value] of store.entries()) this.#emit('change', (listener) => listener(key, value, index));
  }

  #reportLeader(): void {
    const { leader } = this;
    if (leader === this.#leader) return;
    this.#leader = leader;
    const { term } = this.#server.node.core;
    this.#emit('leader', (listener) => listener(leader, term));
  }

  /** @internal */
  protected requireOpen(): void {
    // A new error has the stack of the caller.
    if (this.#end !== undefined) throw new RaftStoreError(this.#end.code, this.#end.message);
  }

  async #hasJoinedAs(role: 'voter' | 'learner'): Promise<boolean> {
    const hasRole = (): boolean => {
      const { configuration, disk } = this.#server.node.core;
      const { voters, learners, joining = [], disks } = configuration;
      const isVoter = voters.includes(this.id) || joining.includes(this.id);
      return disks?.[this.id] === disk && (role === 'voter' ? isVoter : !isVoter && learners.includes(this.id));
    };
    if (!hasRole()) return false;
    // The members may have changed while this node was down. After a linearizable read its configuration is current.
    return this.get('-', 'follower').then(hasRole, () => false);
  }

  /** The leader also answers that nothing changes if this node has another disk, or if a voter asks to be a learner. */
  async #requireMembership(role: 'voter' | 'learner'): Promise<void> {
    const answer = await this.#askPeers({ method: 'GET', path: '/members' });
    const { id, core } = this.#server.node;
    const { voters, joining, disks } = v.parse(configurationSchema, answer('configuration'));
    if ((disks[id] ?? core.disk) !== core.disk) {
      const message = `${id} is a member already, but with another disk. Run whitewater member replace ${id}.`;
      throw new RaftStoreError('WHITEWATER_REFUSED', message);
    }
    // A peer that lags may not list this node at all.
    if (role === 'learner' && (voters.includes(id) || joining.includes(id))) {
      throw new RaftStoreError('WHITEWATER_REFUSED', `${id} has joined as a voter already.`);
    }
  }

  /**
   * Returns a function that reads a field of the answer. Repeats the request until its deadline while the refusal is temporary. Throws for
   * a refusal, unless it has `acceptedReason`.
   */
  async #askPeers(request: HttpRequest, acceptedReason?: MembershipRefusal): Promise<(field: string) => unknown> {
    const deadlineMs = performance.now() + this.#config.run.client.deadlineMs;
    for (;;) {
      const { response, answer } = await this.#sendToPeers(request, deadlineMs);
      const { status } = response;
      const [reason, detail] = [answer('reason'), answer('detail')];
      if (status < 300 || (acceptedReason !== undefined && reason === acceptedReason)) return answer;
      const message = typeof detail === 'string' ? detail : `Status ${status}.`;
      const isUnknown = request.method === 'GET' ? status === 504 : leavesOutcomeUnknown(response);
      if (isUnknown) throw new RaftStoreError('WHITEWATER_TIMEOUT', message);
      if (status !== 503 && !temporaryRefusals.has(reason)) throw new RaftStoreError('WHITEWATER_REFUSED', message);
      if (performance.now() >= deadlineMs) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', message);
      await delay(RETRY_MS);
    }
  }

  /** Prefers a node that is ready, because a frozen one can still be connected. */
  async #sendToPeers(
    request: HttpRequest,
    deadlineMs: number,
  ): Promise<{ readonly response: HttpResponse; readonly answer: (field: string) => unknown }> {
    this.requireOpen();
    const { token, tls } = this.#config;
    const scheme = tls === undefined ? 'http' : 'https';
    const urls = (await this.#findPeers(deadlineMs)).map((address) => `${scheme}://${address}`);
    const client = new HttpClient({ urls, token, tls, keepAlive: false, prefersReadyNode: true });
    const response = await client.send(request).catch((error: unknown) => {
      if (!(error instanceof NoResponseError)) throw error;
      throw new RaftStoreError(error.wasNeverSent ? 'WHITEWATER_UNAVAILABLE' : 'WHITEWATER_TIMEOUT', error.message);
    });
    return { response, answer: (field) => client.fieldOf(response, field) };
  }

  /**
   * The addresses of the connected nodes, and then of this one, which knows no cluster before it joins. The token must not get to
   * other programs at the address of a node, and only connected nodes have proved who they are.
   */
  async #findPeers(deadlineMs: number): Promise<readonly string[]> {
    const { node } = this.#server;
    for (;;) {
      const peers = node.transport.status().filter(({ connected }) => connected);
      const isLast = node.core.leader === this.id || this.#end !== undefined || performance.now() > deadlineMs;
      if (peers.length > 0 || isLast) {
        const own = this.#config.nodes.get(this.id)?.addresses.map(formatHostPort) ?? [];
        return [...peers.flatMap(({ addresses }) => addresses), ...own];
      }
      await delay(PEER_POLL_MS);
    }
  }

  /** Throws the error of a listener in a microtask, so that it affects neither the node nor the other listeners. */
  #emit<Name extends keyof RaftStoreEvents>(name: Name, call: (listener: RaftStoreEvents[Name]) => void): void {
    // A listener may add others.
    const listeners = [...this.#listeners[name]];
    for (const listener of listeners) {
      try {
        call(listener);
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}

/** Throws a {@link RaftStoreError} if an option is invalid. */
function readOptions(options: RaftStoreOptions): ClusterConfig {
  const given: unknown = options;
  if (typeof given !== 'object' || given === null) throw invalidOption('RaftStore.start needs an object of options.');
  const defined = Object.entries(given).filter(([name, value]) => name !== 'id' && value !== undefined);
  const { folder, join = false, ...rest }: Readonly<Record<string, unknown>> = Object.fromEntries(defined);
  if (typeof folder !== 'string' || folder === '') throw invalidOption('folder must be a string, and not empty.');
  if (typeof join !== 'boolean') throw invalidOption('join must be true or false.');
  if ('authority' in rest) throw invalidOption('authority is not an option. Name the files of the node in tls.');
  const read = buildConfig({ ...rest, data: folder }, process.cwd());
  if ('error' in read) throw invalidOption(read.error);
  return read.config;
}

function copyOperation(operation: Operation): Operation {
  const copy = { ...operation, key: copyText(operation.key) };
  if ('value' in copy) copy.value = copyText(copy.value);
  if ('expected' in copy && copy.expected !== undefined) copy.expected = copyText(copy.expected);
  return copy;
}
