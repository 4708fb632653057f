import { setTimeout as delay } from 'node:timers/promises';
import * as v from 'valibot';
import { errorMessage, isError } from '../../../core/base/errors.ts';
import { fits } from '../../../core/base/utf8.ts';
import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import { MAX_KEY_BYTES, type Operation } from '../../../core/kv/command.ts';
import { MAX_LISTED_KEYS } from '../config/limits.ts';
import { NoResponseError } from '../net/http-client.ts';
import type { AsyncClient, HeldWrites } from '../node/async-client.ts';
import { type ClientSettings, readClientOptions } from './client-options.ts';
import { ClusterConnections } from './cluster-connections.ts';
import { createSocketClerk } from './socket-clerk.ts';
import { invalidArgument, invalidOption, RaftStoreError } from './store-error.ts';
import { type CheckedRange, StoreMethods } from './store-methods.ts';

/** Options of {@link RaftClient.connect}. */
export interface RaftClientOptions {
  /** Addresses of nodes, as a list or separated by commas: `host:port`, or URLs with `http`, `https`, `ws` or `wss`. One that works is enough. */
  readonly endpoints: string | readonly string[];
  /** The `token` of the cluster. Default: the one in an endpoint that ends with `#token=TOKEN`, or in an invitation of `whitewater host`, or else that of your own node at a loopback address. */
  readonly token?: string | undefined;
  /** Turns TLS on for all connections, as does an endpoint with `https` or `wss`. `ca`, `cert` and `key` are paths or contents of PEM files. */
  readonly tls?: {
    /** The authority that signed the certificates of the nodes. Default: those that Node.js trusts. */
    readonly ca?: string | Uint8Array;
    /** The certificate of this client, for a cluster without a token. */
    readonly cert?: string | Uint8Array;
    /** The key of that certificate. */
    readonly key?: string | Uint8Array;
    /** The name or IP address that the certificate of every node must have, for example behind a tunnel. Default: the host of its address. */
    readonly servername?: string;
  };
  /** How operations are retried. */
  readonly client?: {
    /** How long an operation waits for a node before it goes to the next. Default: 1,000 ms. */
    readonly attemptTimeoutMs?: number;
    /** How long `connect` and each operation are tried in all. For a write it counts from the last success on its key, if that is later. Default: 5,000 ms. */
    readonly deadlineMs?: number;
    /** The pause after a refusal. Default: 20 ms. */
    readonly retryDelayMs?: number;
  };
}

/** Each page in flight needs an HTTP connection. */
const MAX_PAGES_IN_FLIGHT = 4;
const REPLACED =
  'All known addresses have answered for another cluster, as after a restore. Close this client and connect again.';

const pageSchema = v.object({ keys: v.array(v.string()), more: v.boolean() });
type Page = v.InferOutput<typeof pageSchema>;

/** A client of a running cluster. It finds the leader, follows changes of the members, and applies each write at most once. */
export class RaftClient extends StoreMethods {
  readonly #settings: ClientSettings;
  readonly #connections: ClusterConnections;
  #clerk: AsyncClient;
  readonly #lists = new Set<Promise<unknown>>();
  /** The ends of the latest pages, the oldest first. */
  readonly #pageEnds: Promise<unknown>[] = [];
  #closeByMs = Infinity;
  #closed: Promise<void> | undefined;

  private constructor(settings: ClientSettings, connections: ClusterConnections) {
    super();
    // JavaScript has no private constructors.
    if (!(connections instanceof ClusterConnections)) {
      throw invalidOption('Create a client with await RaftClient.connect(options), not with new.');
    }
    this.#settings = settings;
    this.#connections = connections;
    this.#clerk = createSocketClerk(connections, settings);
    connections.onReplacedChange = () => {
      // A closed clerk ends its calls at once, and sends none of them if the old cluster returns.
      connections.listener = undefined;
      if (connections.isReplaced) this.#clerk.close();
      else this.#clerk = createSocketClerk(connections, settings);
    };
  }

  /** Resolves when a member has accepted the client, even if there is no leader. Rejects with a {@link RaftStoreError}. */
  static async connect(options: RaftClientOptions): Promise<RaftClient> {
    const settings = await readClientOptions(options);
    const connections = new ClusterConnections(settings);
    try {
      await connections.open();
      return new RaftClient(settings, connections);
    } catch (error) {
      connections.close();
      throw error;
    }
  }

  /**
   * Refuses new operations, waits for those in progress, at most `client.deadlineMs` after the last successful write, and closes the connections. An open client keeps its
   * process running.
   */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** The same as {@link RaftClient.close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal */
  protected requireOpen(): void {
    if (this.#closed !== undefined) throw new RaftStoreError('WHITEWATER_CLOSED', 'The client is closed.');
  }

  /** @internal */
  protected execute(operation: Operation, waitedMs?: number): Promise<RequestOutcome> {
    return this.#clerk.submit(operation, undefined, waitedMs);
  }

  /** @internal */
  protected findOverload(operation: Operation, held: HeldWrites): string | undefined {
    return this.#clerk.findOverload(operation, held);
  }

  /** @internal */
  protected override errorOf(outcome: Exclude<RequestOutcome, { readonly type: 'committed' }>): RaftStoreError {
    if (this.#connections.isReplaced) {
      const isUnknown = outcome.type === 'unknown';
      const message = isUnknown ? `${REPLACED} The old cluster may have applied the write.` : REPLACED;
      const code = isUnknown ? 'WHITEWATER_TIMEOUT' : 'WHITEWATER_UNAVAILABLE';
      return new RaftStoreError(code, message, { mustReconnect: true });
    }
    const reason = [outcome.reason, ...this.#connections.problems].join(' ');
    // A write that may have happened stays unknown, whatever the nodes say now.
    if (outcome.type === 'failed' && this.#connections.isDenied) {
      return new RaftStoreError('WHITEWATER_UNAUTHORIZED', reason);
    }
    return super.errorOf({ ...outcome, reason });
  }

  /** @internal */
  protected list(range: CheckedRange): Promise<readonly string[]> {
    const list = this.#listPages(range);
    this.#lists.add(list);
    return list.finally(() => this.#lists.delete(list));
  }

  async #listPages({ prefix, after, limit }: CheckedRange): Promise<readonly string[]> {
    if (![prefix, after].every((text) => text.isWellFormed() && fits(text, MAX_KEY_BYTES))) {
      throw invalidArgument(`prefix and after must be valid Unicode of at most ${MAX_KEY_BYTES} bytes.`);
    }
    const all: string[] = [];
    for (;;) {
      const count = Math.min(limit - all.length, MAX_LISTED_KEYS);
      const query = new URLSearchParams({ prefix, after: all.at(-1) ?? after, limit: String(count) });
      const { keys, more } = await this.#queuePage(`/kv?${query.toString()}`);
      all.push(...keys);
      if (!more || all.length >= limit) return all;
    }
  }

  /** The wait counts towards the deadline. It cannot exceed it, because earlier pages have earlier deadlines. */
  #queuePage(path: string): Promise<Page> {
    const endMs = Math.min(performance.now() + this.#settings.deadlineMs, this.#closeByMs);
    const turn = this.#pageEnds.length < MAX_PAGES_IN_FLIGHT ? undefined : this.#pageEnds.shift();
    const page = Promise.resolve(turn).then(() => this.#getPage(path, endMs));
    this.#pageEnds.push(
      page.then(
        () => undefined,
        () => undefined,
      ),
    );
    return page;
  }

  /** Asks the connected nodes in turn. Each attempt gets more time, because a large store needs long for a list. */
  async #getPage(path: string, endMs: number): Promise<Page> {
    const { attemptTimeoutMs, deadlineMs, retryDelayMs } = this.#settings;
    const leftMs = (): number => Math.max(0, Math.ceil(endMs - performance.now()));
    let problem = leftMs() > 0 ? 'No node is connected.' : 'Earlier requests for keys took all that time.';
    for (let attempt = 0; leftMs() > 0 && !this.#connections.isReplaced; attempt++) {
      const { nodes } = this.#connections;
      const endpoint = this.#connections.endpointOf(nodes[attempt % nodes.length] ?? '');
      try {
        if (endpoint === undefined) this.#connections.hurry();
        else return await endpoint.get(path, pageSchema, Math.min(attemptTimeoutMs * (attempt + 1), leftMs()));
      } catch (error) {
        // A node without a majority is silent until its own deadline, although it works.
        const isSilent = isError(error) && error.cause instanceof NoResponseError && !error.cause.wasNeverSent;
        problem = isSilent ? 'A list needs a leader and a majority.' : errorMessage(error);
      }
      await delay(Math.min(retryDelayMs, leftMs()));
    }
    const failure = this.errorOf({
      type: 'failed',
      reason: `No node listed the keys within ${deadlineMs} ms. ${problem}`,
    });
    // A caller that retries without a pause must not block the event loop.
    await delay(0);
    throw endMs === this.#closeByMs && !failure.mustReconnect
      ? new RaftStoreError('WHITEWATER_CLOSED', 'The client was closed before the list was complete.')
      : failure;
  }

  async #close(): Promise<void> {
    this.#closeByMs = performance.now() + this.#settings.deadlineMs;
    await this.waitForWrites();
    await Promise.allSettled([this.#clerk.waitForIdle(), ...this.#lists]);
    this.#clerk.close();
    this.#connections.close();
  }
}
