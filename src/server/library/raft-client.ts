import { setTimeout as delay } from 'node:timers/promises';
import * as v from 'valibot';
import { errorMessage, isError } from '../../base/errors.ts';
import { fits } from '../../base/utf8.ts';
import type { RequestOutcome } from '../../kv/client-message.ts';
import { MAX_KEY_BYTES, type Operation } from '../../kv/command.ts';
import { MAX_LISTED_KEYS } from '../config/limits.ts';
import { NoResponseError } from '../net/http-client.ts';
import type { AsyncClient } from '../node/async-client.ts';
import { type ClientSettings, readClientOptions } from './client-options.ts';
import { ClusterConnections } from './cluster-connections.ts';
import { createSocketClerk } from './socket-clerk.ts';
import { invalidArgument, RaftStoreError } from './store-error.ts';
import { type CheckedRange, StoreMethods } from './store-methods.ts';

/** Options of {@link RaftClient.connect}. */
export interface RaftClientOptions {
  /** Addresses of nodes, as a list or separated by commas: `host:port`, or URLs with `http`, `https`, `ws` or `wss`. One that works is enough. */
  readonly endpoints: string | readonly string[];
  /** The `token` of the cluster. Default: the one in an endpoint that ends with `#token=TOKEN`, as `whitewater cluster` prints it. */
  readonly token?: string | undefined;
  /** Turns TLS on for all connections, as does an endpoint with `https` or `wss`. Each field is the path or the content of a PEM file. */
  readonly tls?: {
    /** The authority that signed the certificates of the nodes. Default: those that Node.js trusts. */
    readonly ca?: string | Uint8Array;
    /** The certificate of this client, for a cluster without a token. */
    readonly cert?: string | Uint8Array;
    /** The key of that certificate. */
    readonly key?: string | Uint8Array;
  };
  /** How operations are retried. */
  readonly client?: {
    /** How long an operation waits for a node before it goes to the next. Default: 1,000 ms. */
    readonly attemptTimeoutMs?: number;
    /** How long `connect` and each operation are tried in all. Default: 5,000 ms. */
    readonly deadlineMs?: number;
    /** The pause after a refusal. Default: 20 ms. */
    readonly retryDelayMs?: number;
  };
}

const pageSchema = v.object({ keys: v.array(v.string()), more: v.boolean() });

/** A client of a running cluster. It finds the leader, follows changes of the members, and applies each write once. */
export class RaftClient extends StoreMethods {
  readonly #settings: ClientSettings;
  readonly #connections: ClusterConnections;
  readonly #clerk: AsyncClient;
  readonly #pages = new Set<Promise<unknown>>();
  #closed: Promise<void> | undefined;

  private constructor(settings: ClientSettings, connections: ClusterConnections) {
    super();
    this.#settings = settings;
    this.#connections = connections;
    this.#clerk = createSocketClerk(connections, settings);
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
   * Refuses new operations, waits at most `client.deadlineMs` for those in progress, and closes the connections. An open client keeps its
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
  protected execute(operation: Operation): Promise<RequestOutcome> {
    return this.#clerk.submit(operation);
  }

  /** @internal */
  protected override errorOf(outcome: Exclude<RequestOutcome, { readonly type: 'committed' }>): RaftStoreError {
    const reason = [outcome.reason, ...this.#connections.problems].join(' ');
    // A write that may have happened stays unknown, whatever the nodes say now.
    if (outcome.type === 'failed' && this.#connections.isDenied) {
      return new RaftStoreError('WHITEWATER_UNAUTHORIZED', reason);
    }
    return super.errorOf({ ...outcome, reason });
  }

  /** @internal */
  protected async list({ prefix, after, limit }: CheckedRange): Promise<readonly string[]> {
    if (![prefix, after].every((text) => text.isWellFormed() && fits(text, MAX_KEY_BYTES))) {
      throw invalidArgument(`prefix and after must be valid Unicode of at most ${MAX_KEY_BYTES} bytes.`);
    }
    const all: string[] = [];
    for (;;) {
      const count = Math.min(limit - all.length, MAX_LISTED_KEYS);
      const query = new URLSearchParams({ prefix, after: all.at(-1) ?? after, limit: String(count) });
      const page = this.#getPage(`/kv?${query.toString()}`);
      this.#pages.add(page);
      const { keys, more } = await page.finally(() => this.#pages.delete(page));
      all.push(...keys);
      if (!more || all.length >= limit) return all;
      this.requireOpen();
    }
  }

  /** Asks the connected nodes in turn. Each attempt gets more time, because a large store needs long for a list. */
  async #getPage(path: string): Promise<v.InferOutput<typeof pageSchema>> {
    const { attemptTimeoutMs, deadlineMs, retryDelayMs } = this.#settings;
    const endMs = performance.now() + deadlineMs;
    const leftMs = (): number => Math.max(0, Math.ceil(endMs - performance.now()));
    let problem = 'No node is connected.';
    for (let attempt = 0; leftMs() > 0; attempt++) {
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
    throw this.errorOf({ type: 'failed', reason: `No node listed the keys within ${deadlineMs} ms. ${problem}` });
  }

  async #close(): Promise<void> {
    await Promise.allSettled([this.#clerk.waitForIdle(), ...this.#pages]);
    this.#clerk.close();
    this.#connections.close();
  }
}
