import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { Server as SecureServer } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import { type AsyncClient, localClient } from '../node/async-client.ts';
import type { Supervision } from '../node/supervised-process.ts';
import { addClusterRoutes } from './cluster-routes.ts';
import { addEventStream } from './event-stream.ts';
import { addGuards } from './guards.ts';
import { addKvRoutes } from './kv-routes.ts';
import { type Listeners, openListeners } from '../net/listeners.ts';
import { buildOpenApi } from './openapi.ts';
import type { PageHandler } from './page.ts';
import type { ServedNode } from '../node/served-node.ts';
import { RequestScheduler } from '../net/request-scheduler.ts';
import { LISTEN_BACKLOG } from '../config/limits.ts';
import { ConnectionLimiter } from '../net/connection-limiter.ts';
import { addMetrics } from './metrics.ts';
import { createApp, type HttpOptions, tlsProtocol } from './http-server.ts';
import { addBackupRoute } from './backup-route.ts';
import { addSupervisionRoutes } from './supervision-routes.ts';
import type { TlsCredentials } from '../config/tls-files.ts';

interface ApiServerOptions extends HttpOptions {
  readonly node: ServedNode;
  /** The version in the OpenAPI description. */
  readonly version: string;
  readonly supervision: Supervision | undefined;
  readonly handlePage: PageHandler | undefined;
}

interface ApiServerParts {
  readonly app: FastifyInstance;
  readonly client: AsyncClient;
  readonly routes: readonly string[];
  readonly listeners: Listeners;
  readonly limiter: ConnectionLimiter;
}

/** The server of a node: the HTTP API, the files of the playground, and the WebSockets of peers, clients and playgrounds. */
export class ApiServer {
  readonly #app: FastifyInstance;
  readonly #client: AsyncClient;
  readonly #listeners: Listeners;
  readonly #limiter: ConnectionLimiter;
  /** Such as `GET /kv/:key`. */
  readonly routes: readonly string[];

  private constructor({ app, client, routes, listeners, limiter }: ApiServerParts) {
    this.#app = app;
    this.#client = client;
    this.routes = routes;
    this.#listeners = listeners;
    this.#limiter = limiter;
  }

  /** Listens at all addresses of the node. Rejects if one of them is not available. */
  static async listen(options: ApiServerOptions): Promise<ApiServer> {
    const { node, config } = options;
    const addresses = config.nodes.get(node.id)?.listenAddresses;
    if (addresses === undefined) throw new RangeError(`The configuration has no address for ${node.id}.`);
    const scheduler = new RequestScheduler();
    const client = localClient(node, config, {
      // An open connection has one request at a time. Further ones are left from clients that have gone, and only take memory.
      maxQueued: Math.min(config.limits.waiting, config.limits.connections),
      schedule: (attempt) => scheduler.runAttempt(attempt),
    });
    // Requests in progress would wait until their deadline.
    node.onFailure(() => client.close());
    const limiter = new ConnectionLimiter(config.limits.connections);
    const app = createApp(options, limiter);
    app.server.on('connection', () => scheduler.countConnection());
    const routes: string[] = [];
    app.addHook('onRoute', ({ method, url }) => {
      routes.push(...[method].flat().map((one) => `${one} ${url}`));
    });
    addGuards(app, config, limiter, options.handlePage);
    addKvRoutes(app, node, client, scheduler);
    addClusterRoutes(app, node, config.tls);
    addBackupRoute(app, node, client, config);
    addEventStream(app, node);
    addSupervisionRoutes(app, options.supervision);
    addMetrics(app, node, client);
    const openApi = JSON.stringify(buildOpenApi(options.version));
    app.get('/openapi.json', (_request, reply) => reply.type('application/json').send(openApi));
    const [first, ...others] = addresses;
    // Fastify does not know that a server from our factory has TLS.
    const listenTextResolver = (url: string): string =>
      `Server listening at ${config.tls === undefined ? url : url.replace('http:', 'https:')}`;
    await app.listen({ ...first, backlog: LISTEN_BACKLOG, listenTextResolver });
    const listeners = await openListeners(app.server, others).catch(async (error: unknown) => {
      await app.close();
      throw error;
    });
    return new ApiServer({ app, client, routes, listeners, limiter });
  }

  /** The first address at which it listens. */
  get address(): AddressInfo {
    const address = this.#app.server.address();
    if (address === null || typeof address === 'string') throw new Error('The server is not listening.');
    return address;
  }

  /** All IP addresses at which it listens. `localhost` can stand for two. */
  get addresses(): readonly AddressInfo[] {
    return [...this.#app.addresses().filter((one) => typeof one !== 'string'), ...this.#listeners.addresses];
  }

  /** New connections use these certificates. */
  setCertificates(tls: TlsCredentials): void {
    const { server } = this.#app;
    if (server instanceof SecureServer) server.setSecureContext({ ...tls, ...tlsProtocol });
  }

  /** Refuses new reads and writes, and waits at most `maxMs` for those in progress, so that their clients learn the outcome. */
  async drain(reason: string, maxMs: number): Promise<void> {
    this.#client.refuseRequests(reason);
    await Promise.race([this.#client.waitForIdle(), delay(maxMs, undefined, { ref: false })]);
  }

  /** Stops accepting requests, waits for those in progress, and frees the port. */
  async close(): Promise<void> {
    this.#client.close();
    this.#listeners.close();
    this.#limiter.close();
    await this.#app.close();
  }
}
