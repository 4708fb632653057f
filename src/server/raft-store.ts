import { setTimeout as delay } from 'node:timers/promises';
import { pino } from 'pino';
import * as v from 'valibot';
import type { RequestOutcome } from '../kv/client-message.ts';
import { type Operation, READ_MODES } from '../kv/command.ts';
import { checkOperation } from '../kv/limits.ts';
import type { MembershipRefusal } from '../raft/membership-change.ts';
import { type AsyncClient, localClient } from './node/async-client.ts';
import { HttpClient, type HttpRequest, NoResponseError } from './net/http-client.ts';
import type { ClusterConfig } from './config/cluster-config.ts';
import { buildConfig, checkExposure } from './config/read-config.ts';
import { KeyLister, LISTER_BUSY_MESSAGE } from './node/key-lister.ts';
import { explainFailure } from './node/node-status.ts';
import { checkWriteOptions } from './node/unsupported-options.ts';
import { NodeServer } from './node-server.ts';
import { errorMessage } from '../base/errors.ts';
import { copyText } from './node/copy-text.ts';
import { readTlsFiles, type TlsCredentials } from './config/tls-files.ts';
import { formatHostPort } from './config/addresses.ts';

// Programs get only the declarations of this file, so its public signatures must not use types of other modules.

/** Options of {@link RaftStore.start}. Times are in milliseconds. */
export interface RaftStoreOptions {
  /** The id of this node, which is `n` and a number. It must be one of `nodes`. */
  readonly id: string;
  /** The address of every node as `host:port`, or a list of its addresses. */
  readonly nodes: Readonly<Record<string, string | readonly string[]>>;
  /** The data folder. It is created if necessary, and has a folder for each node. */
  readonly folder: string;
  /** Nodes refuse connections from clusters with another name. Default: `whitewater`. */
  readonly cluster?: string;
  /** The voters of a new cluster. Default: all nodes. Other nodes join with {@link RaftStore.join}. */
  readonly members?: readonly string[];
  /**
   * The node never creates a cluster, like `whitewater serve --join`. Set it when one of `members` has lost its disk. It has no effect
   * if the disk belongs to a cluster. Default: false.
   */
  readonly join?: boolean;
  /** The secret of clients, at least 16 characters. If other machines can reach a node, it needs `token` and `peerSecret`, or `tls`. */
  readonly token?: string;
  /** The secret by which the nodes recognise each other, at least 16 characters. Default: a random one in `folder`. */
  readonly peerSecret?: string;
  /** The paths of the PEM files with the node's certificate, its key and the certificate authority. `{id}` in a path stands for the node's id. */
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca: string };
  /** A follower that hears no leader for a random time in this range starts an election. Default: 300 to 500 ms. */
  readonly electionTimeoutMs?: { readonly min: number; readonly max: number };
  /** How often a leader contacts its followers. It must be below `electionTimeoutMs.min`. Default: 60 ms. */
  readonly heartbeatMs?: number;
  /**
   * Leaders hold leases, for the read mode `lease`. `durationMs` must exceed `heartbeatMs` plus the round trip to a majority.
   * `driftPpm` is the most that clocks drift, in millionths. All nodes need the same values. Default: no leases.
   */
  readonly leases?: { readonly durationMs: number; readonly driftPpm: number };
  /** The limit for bytes in the store, beyond which writes are refused. Reads and deletes still work. Default and maximum: about a third of the heap, at most 2 GiB. */
  readonly quotaBytes?: number;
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
    /** How long an operation is tried in all. {@link RaftStore.close} waits for it, too. Default: 5,000 ms. */
    readonly deadlineMs?: number;
    /** The pause after a refusal. Default: 20 ms. */
    readonly retryDelayMs?: number;
  };
}

/** Read consistency. All modes except `stale` are linearizable. Default: `follower`. */
export type ReadMode =
  /** The read is an entry of the log, like a write. */
  | 'log'
  /** The leader answers after a majority has confirmed that it still leads. */
  | 'read-index'
  /** The leader answers alone while it holds a lease. Without a lease it is the same as `read-index`. */
  | 'lease'
  /** This node asks the leader for its commit index, and answers when it has applied the log up to there. */
  | 'follower'
  /** This node answers alone, so the value can be out of date. */
  | 'stale';

/** The listeners of {@link RaftStore.on}, by event. */
export interface RaftStoreEvents {
  /** This node knows a new leader, or none (undefined). */
  readonly leader: (leader: string | undefined, term: number) => void;
  /** A key changed in this node's store. `value` is undefined if it was deleted. */
  readonly change: (key: string, value: string | undefined, index: number) => void;
  /** A snapshot of the leader replaced this node's store, because the node was far behind. Any key may have changed without a `change`. */
  readonly restore: (index: number) => void;
  /** Something needs attention, such as a nearly full store, or a peer with another secret. `whitewater serve` logs the same messages. */
  readonly warning: (message: string) => void;
  /** The node stopped itself and cannot continue. Await `close()` before you exit, because it may still be saving its data. */
  readonly failure: (message: string) => void;
}

/** Says whether an operation that failed may have been executed. */
export type RaftStoreOutcome =
  /** It was not executed. */
  | 'not-executed'
  /** There was no answer in time. It may have been executed. */
  | 'unknown'
  /** The store or the leader refused it. Nothing was changed. */
  | 'refused';

/** The reason of a {@link RaftStoreError}. */
export type RaftStoreErrorCode =
  /** An option of {@link RaftStore.start} is invalid. */
  | 'WHITEWATER_INVALID_OPTION'
  /** The data folder or an address of the node cannot be used. */
  | 'WHITEWATER_START_FAILED'
  /** An argument is invalid, or a key or value is too long. */
  | 'WHITEWATER_INVALID_ARGUMENT'
  /** The store was closed. */
  | 'WHITEWATER_CLOSED'
  /** The node stopped itself, for example because its disk failed. */
  | 'WHITEWATER_STOPPED'
  /** The store has reached its quota, or no majority of the nodes has space on its disks. Reads and deletes still work. */
  | 'WHITEWATER_NO_SPACE'
  /** No node accepted the operation before its deadline. */
  | 'WHITEWATER_UNAVAILABLE'
  /** There was no answer before the deadline. */
  | 'WHITEWATER_TIMEOUT'
  /** The store or the leader refused the operation. */
  | 'WHITEWATER_REFUSED';

/** An operation or the start of a store failed. */
export class RaftStoreError extends Error {
  /** Always `RaftStoreError`. */
  override readonly name = 'RaftStoreError';
  /** Why it failed. Compare this and not the message, whose wording can change. */
  readonly code: RaftStoreErrorCode;
  /** Whether the operation may have been executed. Repeat an append only if this is not `unknown`. */
  readonly outcome: RaftStoreOutcome;

  /** Creates an error, for example in a mock of the store. `reason` is its code or its outcome. `not-taken` means `not-executed`. */
  constructor(
    reason: RaftStoreErrorCode | RaftStoreOutcome | 'not-taken',
    message: string,
    options?: { readonly cause: unknown },
  ) {
    super(message, options);
    this.code = toErrorCode(reason);
    this.outcome = outcomes[this.code] ?? 'not-executed';
  }
}

function toErrorCode(reason: ConstructorParameters<typeof RaftStoreError>[0]): RaftStoreErrorCode {
  if (reason === 'not-executed' || reason === 'not-taken') return 'WHITEWATER_UNAVAILABLE';
  if (reason === 'unknown') return 'WHITEWATER_TIMEOUT';
  return reason === 'refused' ? 'WHITEWATER_REFUSED' : reason;
}

/** All other errors leave the operation unexecuted. */
const outcomes: { readonly [Code in RaftStoreErrorCode]?: RaftStoreOutcome } = {
  WHITEWATER_INVALID_ARGUMENT: 'refused',
  WHITEWATER_REFUSED: 'refused',
  WHITEWATER_TIMEOUT: 'unknown',
};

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
 * values up to 65,536. Concurrent writes of one client can overtake each other, so await a write before the next one to the same key.
 *
 * Up to 1,024 writes and 500 linearizable reads run at once, and 10,000 more of each can wait. Further ones fail with `WHITEWATER_UNAVAILABLE`.
 * Reads through the log count as writes here. Appends, and commands on longer values, have limits of their own. Fewer can wait if their keys
 * and values take more than a twentieth of the heap.
 * The node shares the event loop with the program. If the program blocks it for an election timeout, the other nodes elect a new leader.
 * Checking and copying long values takes time too, so start at most about 10 MB of writes in one turn.
 */
export class RaftStore {
  readonly #server: NodeServer;
  readonly #client: AsyncClient;
  readonly #config: ClusterConfig;
  readonly #tls: TlsCredentials | undefined;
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
  /** Why the store accepts no more operations. */
  #end: RaftStoreError | undefined;
  #closed: Promise<void> | undefined;

  private constructor(server: NodeServer, config: ClusterConfig, tls: TlsCredentials | undefined) {
    this.#server = server;
    this.#config = config;
    this.#tls = tls;
    this.#client = localClient(server.node, config);
    this.#lister = new KeyLister(server.node);
    this.#unsubscribe = server.node.subscribe((events) => {
      for (const { event } of events) {
        if (event.type === 'store-restored') this.#emit('restore', (listener) => listener(event.index));
        if (event.type !== 'applied' || event.change === undefined) continue;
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
    const config = readOptions(options);
    const { id } = options;
    if (!config.nodes.has(id)) {
      throw invalidOption(`id must be one of ${[...config.nodes.keys()].join(', ')}, but is ${id}.`);
    }
    const exposure = checkExposure(config, id);
    if (exposure !== undefined) throw invalidOption(exposure);
    const credentials = config.tls === undefined ? { tls: undefined } : await readTlsFiles(config.tls, id);
    if ('error' in credentials) throw invalidOption(credentials.error);
    const { tls } = credentials;
    const earlyWarnings: string[] = [];
    let warn = (message: string): void => void earlyWarnings.push(message);
    const logger = pino({ level: 'warn' }, { write: (line) => warn(v.parse(logLineSchema, JSON.parse(line)).msg) });
    const joins = options.join === true || !config.members.includes(id);
    const server = await NodeServer.open({
      config,
      id,
      tls,
      logger,
      joins,
      version: '',
      supervision: undefined,
    }).catch((cause: unknown) => {
      throw new RaftStoreError('WHITEWATER_START_FAILED', errorMessage(cause), { cause });
    });
    const store = new RaftStore(server, config, tls);
    // Deferred, so that the caller can add its listeners first, and no listener runs during a turn of the node.
    warn = (message) => void setImmediate(() => store.#emit('warning', (listener) => listener(message)));
    for (const message of earlyWarnings) warn(message);
    return store;
  }

  /** The id of this node. */
  get id(): string {
    return this.#server.node.id;
  }

  /** The leader that this node knows. Undefined once the store is closed or has stopped itself. */
  get leader(): string | undefined {
    return this.#end === undefined ? this.#server.node.leader : undefined;
  }

  /** Reads a key. Resolves to undefined if it is absent. `mode` is the consistency of this read. Default: `follower`. */
  async get(key: string, mode?: ReadMode): Promise<string | undefined> {
    const { result } = await this.#submit({ type: 'get', key, ...(mode && { mode }) });
    // Other reads need a leader, so only a stale one gets an answer from a node outside the cluster.
    const exclusion = mode === 'stale' ? this.#server.node.exclusion : undefined;
    if (exclusion !== undefined) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', exclusion);
    return result.type === 'ok' ? result.value : undefined;
  }

  /**
   * Sets a key. Resolves when a majority of the nodes has the value on disk. Keys do not expire, and every write rejects
   * options of etcd or Consul such as `{ ttl }` or `{ prevExist }`.
   */
  async set(key: string, value: string): Promise<void> {
    await this.#submit({ type: 'set', key, value }, arguments[2]);
  }

  /** Deletes a key. Does nothing if it is absent. */
  async delete(key: string): Promise<void> {
    await this.#submit({ type: 'delete', key }, arguments[1]);
  }

  /**
   * Lists keys in the order of their UTF-16 code units: those that start with `prefix` and come after `after`, at most `limit`. Default:
   * all keys. The list is linearizable. Each call visits all keys, over several turns of the event loop. Set a limit if there are very many
   * keys, because sorting them blocks the node. Rejects with `WHITEWATER_UNAVAILABLE` if earlier calls delay it for more than 5 s.
   */
  async keys(
    range: { readonly prefix?: string; readonly after?: string; readonly limit?: number } = {},
  ): Promise<readonly string[]> {
    const given: unknown = range;
    if (typeof given !== 'object' || given === null || Array.isArray(given)) {
      const found = Array.isArray(given) ? 'a list' : describeValue(given);
      throw invalidArgument(`The range must be an object such as { prefix: 'a' }, but is ${found}.`);
    }
    const { prefix = '', after = '', limit = Infinity } = range;
    const invalid = [prefix, after].find((text: unknown) => typeof text !== 'string');
    if (invalid !== undefined) throw invalidArgument(`A prefix must be a string, but is ${describeValue(invalid)}.`);
    if (!(limit >= 1)) throw invalidArgument(`The limit must be a number from 1, but is ${describeValue(limit)}.`);
    // This node answers the read when its own store is recent enough, so the list is too.
    await this.#submit({ type: 'get', key: '-', mode: 'follower' });
    const keys = await this.#lister.list({ prefix, after, limit: Math.floor(limit) });
    if (keys === undefined) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', LISTER_BUSY_MESSAGE);
    return keys;
  }

  /**
   * Appends to the value of the key. Returns the new value. A nearly full store keeps no long value for a retry, so after a change of
   * leader this can reject with `WHITEWATER_TIMEOUT` although it has appended. Read the key before you repeat it.
   */
  async append(key: string, value: string): Promise<string> {
    const { result } = await this.#submit({ type: 'append', key, value }, arguments[2]);
    if (result.type === 'ok' && result.value !== undefined) return result.value;
    // A store with very large sessions answers a retry without the value.
    throw new RaftStoreError(
      'WHITEWATER_TIMEOUT',
      'The text was appended, but the answer with the new value was lost.',
    );
  }

  /** Sets the key if it has the expected value, or if `expected` is undefined and the key is absent. Returns true if it did. */
  async cas(key: string, expected: string | undefined, value: string): Promise<boolean> {
    const { result } = await this.#submit({ type: 'compare-and-set', key, expected, value }, arguments[3]);
    return result.type === 'ok';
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
      this.#requireOpen();
      await delay(PEER_POLL_MS);
    }
  }

  /** Removes this node from the cluster. Resolves when the leader has started the change. Waits like {@link RaftStore.join}. */
  async leave(): Promise<void> {
    await this.#askPeers({ method: 'DELETE', path: `/members/${this.id}` });
  }

  /**
   * Adds a listener for an event. Returns a function that removes it. An error that a listener throws becomes an uncaught exception;
   * the node continues. Throws a RangeError if the event is unknown.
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
   * Stops the node. Waits until all operations in progress have ended, which takes at most `client.deadlineMs`. A leader then transfers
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
    await this.#client.waitForIdle();
    this.#unsubscribe();
    this.#reportLeader();
    this.#client.close();
    await this.#server.close().catch((cause: unknown) => {
      throw new RaftStoreError('WHITEWATER_STOPPED', errorMessage(cause), { cause });
    });
  }

  /** `extra` is an argument beyond the signature of a write, which a program in JavaScript can pass. */
  async #submit(
    operation: Operation,
    extra?: unknown,
  ): Promise<Extract<RequestOutcome, { readonly type: 'committed' }>> {
    this.#requireOpen();
    const invalid =
      checkArguments(operation) ??
      checkOperation(operation) ??
      checkWriteOptions(extra, operation.type === 'delete', 'cas(key, expected, value)');
    if (invalid !== undefined) throw invalidArgument(invalid);
    const { removal } = this.#server.node;
    const outcome: RequestOutcome =
      removal === undefined ? await this.#client.submit(copyOperation(operation)) : { type: 'failed', reason: removal };
    if (outcome.type === 'failed') {
      // A refusal can come at once. A caller that retries without a pause would then block the event loop, and so the node.
      await delay(0);
      throw new RaftStoreError(
        outcome.isFull === true ? 'WHITEWATER_NO_SPACE' : 'WHITEWATER_UNAVAILABLE',
        removal ?? explainFailure(this.#server.node.status(), outcome.reason),
      );
    }
    if (outcome.type === 'unknown') {
      throw new RaftStoreError('WHITEWATER_TIMEOUT', explainFailure(this.#server.node.status(), outcome.reason));
    }
    const { result } = outcome;
    if (result.type !== 'refused' && result.type !== 'expired') return outcome;
    throw new RaftStoreError('WHITEWATER_REFUSED', result.message);
  }

  #reportLeader(): void {
    const { leader } = this;
    if (leader === this.#leader) return;
    this.#leader = leader;
    const { term } = this.#server.node.core;
    this.#emit('leader', (listener) => listener(leader, term));
  }

  #requireOpen(): void {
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
    return this.#submit({ type: 'get', key: '-', mode: 'follower' }).then(hasRole, () => false);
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
      const { status, answer } = await this.#sendToPeers(request, deadlineMs);
      const [reason, detail] = [answer('reason'), answer('detail')];
      if (status < 300 || (acceptedReason !== undefined && reason === acceptedReason)) return answer;
      const message = typeof detail === 'string' ? detail : `Status ${status}.`;
      if (status === 504) throw new RaftStoreError('WHITEWATER_TIMEOUT', message);
      if (status !== 503 && !temporaryRefusals.has(reason)) throw new RaftStoreError('WHITEWATER_REFUSED', message);
      if (performance.now() >= deadlineMs) throw new RaftStoreError('WHITEWATER_UNAVAILABLE', message);
      await delay(RETRY_MS);
    }
  }

  /** Prefers a node that is ready, because a frozen one can still be connected. */
  async #sendToPeers(
    request: HttpRequest,
    deadlineMs: number,
  ): Promise<{ readonly status: number; readonly answer: (field: string) => unknown }> {
    this.#requireOpen();
    const scheme = this.#tls === undefined ? 'http' : 'https';
    const urls = (await this.#findPeers(deadlineMs)).map((address) => `${scheme}://${address}`);
    const { token } = this.#config;
    const client = new HttpClient({ urls, token, tls: this.#tls, keepAlive: false, prefersReadyNode: true });
    const response = await client.send(request).catch((error: unknown) => {
      if (!(error instanceof NoResponseError)) throw error;
      throw new RaftStoreError(error.wasNeverSent ? 'WHITEWATER_UNAVAILABLE' : 'WHITEWATER_TIMEOUT', error.message);
    });
    return { status: response.status, answer: (field) => client.fieldOf(response, field) };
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

const readModes: ReadonlySet<unknown> = new Set<ReadMode>(READ_MODES);

/** Checks the types of the arguments, because programs in JavaScript have no compiler that does. */
function checkArguments(operation: Operation): string | undefined {
  for (const [name, value] of Object.entries<unknown>(operation)) {
    if (name === 'mode') {
      if (!readModes.has(value)) {
        return `The read mode must be one of ${[...readModes].join(', ')}, but is ${describeValue(value)}.`;
      }
    } else if (typeof value !== 'string' && !(name === 'expected' && value === undefined)) {
      return `The ${name} must be a string, but is ${describeValue(value)}.`;
    }
  }
  return undefined;
}

function invalidOption(message: string): RaftStoreError {
  return new RaftStoreError('WHITEWATER_INVALID_OPTION', message);
}

function invalidArgument(message: string): RaftStoreError {
  return new RaftStoreError('WHITEWATER_INVALID_ARGUMENT', message);
}

function describeValue(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40));
  return typeof value === 'object' && value !== null ? 'an object' : String(value).slice(0, 40);
}

/** Throws a {@link RaftStoreError} if an option is invalid. */
function readOptions(options: RaftStoreOptions): ClusterConfig {
  const given: unknown = options;
  if (typeof given !== 'object' || given === null) throw invalidOption('RaftStore.start needs an object of options.');
  const defined = Object.entries(given).filter(([name, value]) => name !== 'id' && value !== undefined);
  const { folder, join = false, ...rest }: Readonly<Record<string, unknown>> = Object.fromEntries(defined);
  if (typeof folder !== 'string' || folder === '') throw invalidOption('folder must be a string, and not empty.');
  if (typeof join !== 'boolean') throw invalidOption('join must be true or false.');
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
